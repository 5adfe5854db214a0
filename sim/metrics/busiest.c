/* SPDX-License-Identifier: Apache-2.0 */
/* A code has the kind, the peer and the host. The lowest bit of the last two is
 * set for a client. */
#include "sim/metrics/busiest.h"

#include "sim/engine/cell.h"

#define HOST_BITS (BUSIEST_KIND_SHIFT / 2)
#define HOST_MASK ((1u << HOST_BITS) - 1)

G_STATIC_ASSERT(2 * NODE_ID_SIMULATED_MAX < HOST_MASK);

static void
consider(Busiest *busiest, uint64_t kind, const Cell *cell, uint64_t peer,
         uint64_t ppb)
{
    busiest->kind_ppb[kind] = MAX(busiest->kind_ppb[kind], ppb);
    if (ppb > busiest->ppb) {
        peer = 2 * peer + (peer > cell->world->scenario->node_count);
        busiest->ppb = ppb;
        busiest->code = kind << BUSIEST_KIND_SHIFT | peer << HOST_BITS |
                        (2u * cell->id + cell->is_client);
    }
}

Busiest
busiest_find(const CellWorld *world, SimTime from, SimTime to, SimTime end)
{
    Busiest busiest = {0};

    for (unsigned id = 1; id <= world->host_count; id++) {
        const Cell *cell = world->cells[id];
        const CellLink *link;
        /* A CPU reports an input only when it has finished it. */
        SimTime known = end - MIN(cell->service_time, end);

        consider(&busiest, BUSIEST_CPU, cell, 0,
                 usage_ppb(&cell->cpu_usage, from, MIN(to, known)));
        consider(&busiest, BUSIEST_UPLINK, cell, 0,
                 usage_ppb(&cell->uplink.usage, from, to));
        consider(&busiest, BUSIEST_DOWNLINK, cell, 0,
                 usage_ppb(&cell->downlink_usage, from, to));
        if (cell->disk != NULL) {
            consider(&busiest, BUSIEST_DISK, cell, 0,
                     usage_ppb(disk_usage(cell->disk), from, to));
        }
        for (unsigned at = 0; (link = cell_link_next(cell, &at)) != NULL;) {
            consider(&busiest, BUSIEST_LINK, cell, link->peer,
                     usage_ppb(&link->link.usage, from, to));
        }
    }
    return busiest;
}

static void
append_host(GString *text, uint64_t bits)
{
    g_string_append_printf(text, "%s%u", bits % 2 != 0 ? "client " : "n",
                           (unsigned)(bits & HOST_MASK) / 2);
}

char *
busiest_name(uint64_t code)
{
    static const char *const kinds[BUSIEST_KINDS] = {
        "CPU of ", "disk of ", "uplink of ", "link from ", "downlink of "};
    uint64_t kind = (code >> BUSIEST_KIND_SHIFT) % BUSIEST_KINDS;
    GString *text = g_string_new(kinds[kind]);

    append_host(text, code);
    if (kind == BUSIEST_LINK) {
        append_host(g_string_append(text, " to "), code >> HOST_BITS);
    }
    return g_string_free(text, FALSE);
}

char *
busiest_text(uint64_t code, uint64_t ppb)
{
    g_autofree char *name = busiest_name(code);

    return g_strdup_printf("%s, %.0f %%", name, (double)ppb / 1e7);
}
