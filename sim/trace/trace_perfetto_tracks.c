/* SPDX-License-Identifier: Apache-2.0 */
/* The tracks of a Perfetto trace. Of an open slice, only the name is kept. The
 * messages on their way are a heap of arrival times. */
#include <inttypes.h>

#include "sim/engine/clock.h"
#include "sim/trace/trace_perfetto_private.h"

/* A drifting clock gets a new value in its track each time its error has grown
 * by this much. */
#define CLOCK_STEP_US 100

static SimTime flight_pop(GArray *arrivals);

void
trace_perfetto_role(TracePerfetto *perfetto, NodeId node, const char *name,
                    uint64_t term)
{
    if (node >= 1 && node <= perfetto->node_count) {
        perfetto->hosts[node].now = (TracePerfettoRole){name, term, false};
        perfetto->changed = true;
    }
}

void
trace_perfetto_paused(TracePerfetto *perfetto, NodeId node, bool paused)
{
    if (node >= 1 && node <= perfetto->node_count) {
        perfetto->hosts[node].now.paused = paused;
        perfetto->changed = true;
    }
}

void
trace_perfetto_settle(TracePerfetto *perfetto)
{
    for (NodeId node = 1; perfetto->changed && node <= perfetto->node_count;
         node++) {
        TracePerfettoRole *open = &perfetto->hosts[node].open;
        TracePerfettoRole *now = &perfetto->hosts[node].now;
        bool other =
            g_strcmp0(open->name, now->name) != 0 || open->term != now->term;

        if (open->paused && (other || !now->paused)) {
            trace_perfetto_end(perfetto, TRACK_HOST, node);
            open->paused = false;
        }
        if (other && open->name != NULL) {
            trace_perfetto_end(perfetto, TRACK_HOST, node);
        }
        if (other && now->name != NULL) {
            g_string_assign(perfetto->name, now->name);
            if (now->term > 0) {
                g_string_append_printf(perfetto->name, ", term %" PRIu64,
                                       now->term);
            }
            trace_perfetto_begin(perfetto, TRACK_HOST, node, "role",
                                 perfetto->name->str);
        }
        if (now->paused && !open->paused) {
            trace_perfetto_begin(perfetto, TRACK_HOST, node, "fault", "paused");
        }
        *open = *now;
    }
    perfetto->changed = false;
}

void
trace_perfetto_last_index(TracePerfetto *perfetto, NodeId node, uint64_t index)
{
    if (perfetto->hosts[node].last_index != index) {
        perfetto->hosts[node].last_index = index;
        trace_perfetto_count(perfetto, TRACK_LOG, node, (int64_t)index);
    }
}

void
trace_perfetto_syncs(TracePerfetto *perfetto, NodeId node, int64_t syncs)
{
    /* A crash ends all syncs. Those that end after it are still reported. */
    syncs = MAX(syncs, 0);
    if (perfetto->hosts[node].syncs != syncs) {
        perfetto->hosts[node].syncs = syncs;
        trace_perfetto_count(perfetto, TRACK_SYNCS, node, syncs);
    }
}

void
trace_perfetto_clock(TracePerfetto *perfetto, NodeId node, SimTime wall)
{
    TracePerfettoNode *host = &perfetto->hosts[node];
    int64_t ahead_us =
        ((int64_t)wall - (int64_t)(perfetto->at + CLOCK_EPOCH)) / 1000;

    if (ABS(ahead_us - host->clock_us) < CLOCK_STEP_US) {
        return;
    }
    if (!host->has_clock) {
        g_string_truncate(perfetto->name, 0);
        trace_perfetto_host(perfetto, perfetto->name, node);
        g_string_append(perfetto->name, " clock ahead (us)");
        trace_perfetto_track(perfetto, TRACK_CLOCK, node, node,
                             perfetto->name->str);
        host->has_clock = true;
    }
    host->clock_us = ahead_us;
    trace_perfetto_count(perfetto, TRACK_CLOCK, node, ahead_us);
}

void
trace_perfetto_begin(TracePerfetto *perfetto, TracePerfettoKind kind,
                     uint64_t whose, const char *category, const char *name)
{
    PerfettoEvent event = {.at = perfetto->at,
                           .track = trace_perfetto_uuid(kind, whose),
                           .type = PERFETTO_SLICE_BEGIN,
                           .category = category,
                           .name = name};

    perfetto_writer_event(perfetto->writer, &event);
}

void
trace_perfetto_end(TracePerfetto *perfetto, TracePerfettoKind kind,
                   uint64_t whose)
{
    PerfettoEvent event = {.at = perfetto->at,
                           .track = trace_perfetto_uuid(kind, whose),
                           .type = PERFETTO_SLICE_END};

    perfetto_writer_event(perfetto->writer, &event);
}

void
trace_perfetto_count(TracePerfetto *perfetto, TracePerfettoKind kind,
                     uint64_t whose, int64_t value)
{
    PerfettoEvent event = {.at = perfetto->at,
                           .track = trace_perfetto_uuid(kind, whose),
                           .type = PERFETTO_COUNTER,
                           .value = value};

    perfetto_writer_event(perfetto->writer, &event);
}

void
trace_perfetto_track(TracePerfetto *perfetto, TracePerfettoKind kind,
                     uint64_t whose, NodeId host, const char *name)
{
    PerfettoTrack descriptor = {.uuid = trace_perfetto_uuid(kind, whose),
                                .name = name,
                                .rank = (unsigned)kind * TRACK_RANKS +
                                        (unsigned)MIN(whose, TRACK_RANKS - 1),
                                .counter = kind >= TRACK_COMMIT};

    if (kind != TRACK_RUN) {
        descriptor.parent =
            trace_perfetto_uuid(host != 0 ? TRACK_HOST : TRACK_RUN, host);
    }
    if (kind == TRACK_COMMIT || kind == TRACK_LOG) {
        descriptor.scale = "log index";
    }
    perfetto_writer_track(perfetto->writer, &descriptor);
}

void
trace_perfetto_host(const TracePerfetto *perfetto, GString *out, NodeId host)
{
    g_string_append_printf(
        out, host <= perfetto->node_count ? "n%" PRIu32 : "client %" PRIu32,
        host);
    g_string_append(out, trace_words_member(perfetto->groups, host));
}

void
trace_perfetto_sent(TracePerfetto *perfetto, SimTime arrival)
{
    GArray *heap = perfetto->arrivals;
    unsigned at = heap->len;

    g_array_append_val(heap, arrival);
    while (at > 0) {
        SimTime *parent = &g_array_index(heap, SimTime, (at - 1) / 2);

        if (*parent <= arrival) {
            break;
        }
        g_array_index(heap, SimTime, at) = *parent;
        at = (at - 1) / 2;
        g_array_index(heap, SimTime, at) = arrival;
    }
    trace_perfetto_count(perfetto, TRACK_FLIGHT, 0, heap->len);
}

void
trace_perfetto_until(TracePerfetto *perfetto, SimTime at)
{
    GArray *heap = perfetto->arrivals;

    if (at > perfetto->at) {
        trace_perfetto_settle(perfetto);
    }
    while (heap->len > 0 && g_array_index(heap, SimTime, 0) <= at) {
        perfetto->at = flight_pop(heap);
        trace_perfetto_count(perfetto, TRACK_FLIGHT, 0, heap->len);
    }
    perfetto->at = at;
}

static SimTime
flight_pop(GArray *arrivals)
{
    SimTime first = g_array_index(arrivals, SimTime, 0);
    SimTime last = g_array_index(arrivals, SimTime, arrivals->len - 1);
    unsigned at = 0;

    g_array_set_size(arrivals, arrivals->len - 1);
    while (2 * at + 1 < arrivals->len) {
        unsigned child = 2 * at + 1;

        if (child + 1 < arrivals->len &&
            g_array_index(arrivals, SimTime, child + 1) <
                g_array_index(arrivals, SimTime, child)) {
            child++;
        }
        if (g_array_index(arrivals, SimTime, child) >= last) {
            break;
        }
        g_array_index(arrivals, SimTime, at) =
            g_array_index(arrivals, SimTime, child);
        at = child;
    }
    if (arrivals->len > 0) {
        g_array_index(arrivals, SimTime, at) = last;
    }
    return first;
}

/* There are few numbers, and the same ones are needed again and again. */
TracePerfettoSlot *
trace_perfetto_slot(GArray *slots, uint64_t number, bool *fresh)
{
    TracePerfettoSlot slot = {.number = number};

    *fresh = false;
    for (unsigned i = 0; i < slots->len; i++) {
        if (g_array_index(slots, TracePerfettoSlot, i).number == number) {
            return &g_array_index(slots, TracePerfettoSlot, i);
        }
    }
    *fresh = true;
    g_array_append_val(slots, slot);
    return &g_array_index(slots, TracePerfettoSlot, slots->len - 1);
}

/* Describes the tracks that exist from the beginning. */
void
trace_perfetto_describe(TracePerfetto *perfetto, const TraceAbout *about)
{
    static const struct {
        TracePerfettoKind kind;
        const char *name;
    } tracks[] = {
        {TRACK_MESSAGES, "messages"},
        {TRACK_COMMIT, "commit index"},
        {TRACK_LOG, "last log index"},
        {TRACK_SYNCS, "syncs open"},
    };
    GString *name = perfetto->name;

    g_string_printf(name, "%s, seed %" PRIu64, about->scenario, about->seed);
    trace_perfetto_track(perfetto, TRACK_RUN, 0, 0, name->str);
    for (NodeId host = 1; host <= perfetto->host_count; host++) {
        bool is_node = host <= about->node_count;
        size_t length;

        g_string_truncate(name, 0);
        trace_perfetto_host(perfetto, name, host);
        trace_perfetto_track(perfetto, TRACK_HOST, host, 0, name->str);
        length = name->len;
        /* A pinned track hides its parent, so its name repeats that of the
         * host. */
        for (unsigned i = 0; i < G_N_ELEMENTS(tracks); i++) {
            if (is_node || tracks[i].kind == TRACK_MESSAGES) {
                g_string_truncate(name, length);
                g_string_append_printf(name, " %s", tracks[i].name);
                trace_perfetto_track(perfetto, tracks[i].kind, host, host,
                                     name->str);
            }
        }
    }
    trace_perfetto_track(perfetto, TRACK_FLIGHT, 0, 0, "messages on their way");
    /* The viewer counts time from the first event, so there must be one at
     * 0. */
    trace_perfetto_count(perfetto, TRACK_FLIGHT, 0, 0);
}
