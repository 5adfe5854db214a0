/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the faults of a run, and collects the sentences. */
#include "sim/linux/run/explanation.h"

#include <string.h>

#include "sim/linux/verdicts/commands_companion.h"

static void
add_fault(Explanation *self, const Fact *fact, SimTime at)
{
    ExplanationFault *fault = g_malloc(sizeof *fault + self->host_count + 1);
    g_autoptr(GString) hosts = g_string_new(NULL);

    fault->number = (unsigned)fact->value;
    fault->kind = (FaultKind)fact->fault_kind;
    fault->start = at;
    fault->end = fault_kind_is(fault->kind, FAULT_FOR) ? SIM_NEVER : at;
    memcpy(fault->hosts, fact->hosts, self->host_count + 1);
    for (NodeId id = 1; id <= self->host_count; id++) {
        if (fault->hosts[id] == 1) { /* of a partition, the first side */
            g_string_append_printf(hosts, " %s", explanation_host(self, id));
        }
    }
    g_snprintf(fault->text, sizeof fault->text, "fault %u (%s%s at %.3f s)",
               fault->number, fault_kind_name(fault->kind),
               hosts->len < 50 ? hosts->str : "", (double)at / 1e9);
    g_ptr_array_add(self->faults, fault);
}

void
explanation_observe(Explanation *self, const Record *record)
{
    for (unsigned i = 0; !record->plain_facts && i < record->fact_count; i++) {
        const Fact *fact = &record->facts[i];
        bool ends = fact->kind == FACT_HEAL || (fact->kind == FACT_RELEASE &&
                                                fact->fault_kind == FAULT_NONE);

        if (fact->kind == FACT_FAULT && fact->hosts != NULL &&
            fact->fault_kind != FAULT_NONE &&
            !fault_kind_is(fact->fault_kind, FAULT_STEERS)) {
            add_fault(self, fact, event_at(record->event));
        }
        for (unsigned k = 0; ends && k < self->faults->len; k++) {
            ExplanationFault *fault = self->faults->pdata[k];

            if (fault->number == fact->value) {
                fault->end = MIN(fault->end, event_at(record->event));
            }
        }
    }
}

const char *
explanation_host(const Explanation *self, NodeId id)
{
    const Scenario *scenario = self->scenario;
    const NodeGroup *group =
        node_group_of(scenario->hosts, scenario->host_group_count, id);
    g_autofree char *name =
        group == NULL || group->name[0] == '\0'
            ? g_strdup_printf("%c%u", id <= scenario->node_count ? 'n' : 'c',
                              id)
        : group->count > 1
            ? g_strdup_printf("%s:%u", group->name, id - group->first + 1)
            : g_strdup(group->name);

    return g_string_chunk_insert_const(self->texts, name);
}

const ExplanationFault *
explanation_last_fault(const Explanation *self, NodeId host, FaultKind kind)
{
    g_assert(host <= self->host_count);
    for (unsigned i = self->faults->len; i-- > 0;) {
        const ExplanationFault *fault = self->faults->pdata[i];

        if (fault->hosts[host] != 0 &&
            (kind == FAULT_NONE || kind == fault->kind)) {
            return fault;
        }
    }
    return NULL;
}

void
explanation_add(ExplanationText *result, const ExplanationFault *fault,
                const char *format, ...)
{
    g_autofree char *raw = NULL;
    char line[512];
    va_list arguments;

    va_start(arguments, format);
    raw = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    commands_companion_copy(line, sizeof line - 1, slice_text(raw));
    g_strlcat(line, "\n", sizeof line);
    if (strstr(result->lines, line) == NULL &&
        strlen(result->lines) + strlen(line) < sizeof result->lines) {
        g_strlcat(result->lines, line, sizeof result->lines);
        if (fault != NULL && result->fault == 0) {
            result->fault = fault->number;
        }
    }
}

Explanation *
explanation_new(const Scenario *scenario, unsigned host_count)
{
    Explanation self = {scenario, host_count,
                        g_ptr_array_new_with_free_func(g_free),
                        g_string_chunk_new(1024)};

    return g_memdup2(&self, sizeof self);
}

void
explanation_free(Explanation *self)
{
    g_ptr_array_unref(self->faults);
    g_string_chunk_free(self->texts);
    g_free(self);
}
