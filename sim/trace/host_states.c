/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/trace/host_states.h"

#include <inttypes.h>
#include <string.h>

#include "nodes/node_inspect.h"
#include "nodes/member.h"
#include "sim/companion/trace_words.h"
#include "sim/scenario/plan.h"
#include "sim/util/mask.h"

/* Stands for the names of files, which each SYNC makes durable. */
#define FOLDER "(folder)"

typedef struct Value {
    char *name, *text;
    uint64_t seen; /* the number of the last record that had it */
    GList link;
} Value;

typedef struct Write {
    const char *file; /* interned */
    uint64_t step, size;
    Token token; /* of the first SYNC that covers it, or 0 */
} Write;

/* A SYNC without an answer, or a timer that waits for one. */
typedef struct Awaited {
    Token token;
    bool is_timer;
    TimerId timer;
    SimTime at;
} Awaited;

typedef struct Host {
    GHashTable *by_name; /* Value; NULL until the host is used */
    GQueue values;
    GArray *writes;  /* Write */
    GArray *awaited; /* Awaited */
    SimTime clock;   /* at its last input; SIM_NEVER: it does not run */
} Host;

struct HostStates {
    Host hosts[NODE_ID_SIMULATED_MAX + 1];
    uint64_t step;
    HostStateVisit *changed;
    void *user;
};

static void
value_free(void *data)
{
    Value *value = data;

    g_free(value->name);
    g_free(value->text);
    g_free(value);
}

static Host *
host_of(HostStates *states, NodeId id)
{
    Host *host = &states->hosts[id];

    g_assert(id <= NODE_ID_SIMULATED_MAX);
    if (host->by_name == NULL) {
        host->by_name =
            g_hash_table_new_full(g_str_hash, g_str_equal, NULL, value_free);
        host->writes = g_array_new(FALSE, FALSE, sizeof(Write));
        host->awaited = g_array_new(FALSE, FALSE, sizeof(Awaited));
        host->clock = SIM_NEVER;
    }
    return host;
}

/* If @text is NULL, the value ends. */
static void
set(HostStates *states, NodeId id, const char *name, const char *text)
{
    Host *host = host_of(states, id);
    Value *value = g_hash_table_lookup(host->by_name, name);

    if (value == NULL && text != NULL) {
        value = g_new0(Value, 1);
        value->name = g_strdup(name);
        value->link.data = value;
        g_queue_push_tail_link(&host->values, &value->link);
        g_hash_table_insert(host->by_name, value->name, value);
    }
    if (value == NULL) {
        return;
    }
    value->seen = states->step;
    g_queue_unlink(&host->values, &value->link);
    g_queue_push_tail_link(&host->values, &value->link);
    if (g_strcmp0(value->text, text) == 0) {
        return;
    }
    if (states->changed != NULL) {
        states->changed(states->user, id, name, text);
    }
    g_free(value->text);
    value->text = g_strdup(text);
    if (text == NULL) {
        g_queue_unlink(&host->values, &value->link);
        g_hash_table_remove(host->by_name, name);
    }
}

/* Ends the values of this @kind that the current record has not set. */
static void
end_others(HostStates *states, NodeId id, char kind)
{
    for (GList *at = host_of(states, id)->values.head, *next; at != NULL;
         at = next) {
        const Value *value = at->data;

        next = at->next;
        if (value->name[0] == kind && value->seen != states->step) {
            set(states, id, value->name, NULL);
        }
    }
}

/* Any bytes are allowed, because another process may have sent them. */
static void
take_fields(HostStates *states, NodeId id, Slice lines)
{
    g_autofree char *text = g_strndup((const char *)lines.data, lines.size);
    g_autoptr(GString) name = g_string_new(NULL);
    char *rest = NULL;

    for (char *line = strtok_r(text, "\n", &rest); line != NULL;
         line = strtok_r(NULL, "\n", &rest)) {
        const char *tab = strrchr(line, '\t');
        g_autofree char *copy = NULL;
        const Value *first;
        Slice value;

        if (tab != NULL) {
            g_string_append_c(g_string_truncate(name, 0), HOST_STATE_FIELD);
            g_string_append_len(name, line, tab - line);
            first =
                g_hash_table_lookup(host_of(states, id)->by_name, name->str);
            if (first != NULL && first->seen == states->step) {
                g_string_append(name, " (again)");
            }
            /* The node may have cut the value in the middle of a secret. */
            value = mask_piece(slice_text(""), slice_text(tab + 1),
                               strlen(tab + 1) >= INSPECT_VALUE_MAX, &copy);
            set(states, id, name->str, (const char *)value.data);
        }
    }
    end_others(states, id, HOST_STATE_FIELD);
}

static void
set_timer(HostStates *states, NodeId id, TimerId timer, SimTime at)
{
    Channel channel = member_timer_channel(timer);
    bool named = channel != 0 && channel <= CHANNEL_MAX;
    char name[64], text[32];

    g_snprintf(name, sizeof name, "%c%s%stimer %" PRIu64, HOST_STATE_TIMER,
               named ? trace_words_channel(channel) : "", named ? " " : "",
               named ? timer - member_timer(channel, 0) : timer);
    g_snprintf(text, sizeof text, "%.6f s", (double)at / 1e9);
    set(states, id, name, at != SIM_NEVER ? text : NULL);
}

/* Sums up the writes of each file. */
static void
show_writes(HostStates *states, NodeId id)
{
    const GArray *writes = host_of(states, id)->writes;
    g_autoptr(GHashTable) shown = g_hash_table_new(NULL, NULL);

    for (unsigned i = 0; i < writes->len; i++) {
        const Write *first = &g_array_index(writes, Write, i);
        g_autofree char *name = NULL, *text = NULL;
        uint64_t size = 0;

        if (!g_hash_table_add(shown, (void *)first->file)) {
            continue;
        }
        for (unsigned k = i; k < writes->len; k++) {
            const Write *one = &g_array_index(writes, Write, k);

            size += one->file == first->file ? one->size : 0;
        }
        name = g_strdup_printf("%c%s", HOST_STATE_UNSYNCED, first->file);
        text = size > 0
                   ? g_strdup_printf("%" PRIu64 " bytes since step %" PRIu64,
                                     size, first->step)
                   : g_strdup_printf("changed in step %" PRIu64, first->step);
        set(states, id, name, text);
    }
    /* A change earlier in this record may have been shown. */
    for (GList *at = host_of(states, id)->values.head; at; at = at->next) {
        Value *value = at->data;

        if (value->name[0] == HOST_STATE_UNSYNCED &&
            !g_hash_table_contains(shown, g_intern_string(value->name + 1))) {
            value->seen = 0;
        }
    }
    end_others(states, id, HOST_STATE_UNSYNCED);
}

/* Writes to one file that no SYNC covers yet are merged. */
static void
add_write(HostStates *states, NodeId id, const char *file, uint64_t size)
{
    GArray *writes = host_of(states, id)->writes;
    Write write = {g_intern_string(file), states->step, size, 0};

    for (unsigned i = 0; i < writes->len; i++) {
        Write *old = &g_array_index(writes, Write, i);

        if (old->file == write.file && old->token == 0) {
            old->size += size;
            return;
        }
    }
    g_array_append_val(writes, write);
}

static bool
covers(const Fact *sync, const char *file)
{
    for (unsigned i = 0; i < sync->file_count; i++) {
        if (sync->files[i].size == strlen(file) &&
            memcmp(sync->files[i].data, file, strlen(file)) == 0) {
            return true;
        }
    }
    return strcmp(file, FOLDER) == 0;
}

/* Follows what a SYNC, its end, a rename, a removal or a power loss does to the
 * writes. */
static void
settle_writes(HostStates *states, const Fact *fact)
{
    GArray *writes = host_of(states, fact->node)->writes;

    for (unsigned i = writes->len; i-- > 0;) {
        Write *write = &g_array_index(writes, Write, i);
        bool named = g_strcmp0(fact->file, write->file) == 0;

        if (fact->kind == FACT_SYNC) {
            write->token = write->token == 0 && covers(fact, write->file)
                               ? fact->token
                               : write->token;
        } else if (fact->kind == FACT_RENAME) {
            write->file = named ? g_intern_string(fact->to) : write->file;
        } else if (fact->kind == FACT_DURABLE ? write->token == fact->token
                   : fact->kind == FACT_REMOVE
                       ? named
                       : fact->value == FACT_CRASH_POWER) {
            g_array_remove_index(writes, i);
        }
    }
}

static void
end_program(HostStates *states, NodeId id)
{
    for (GList *at = host_of(states, id)->values.head; at; at = at->next) {
        ((Value *)at->data)->seen = 0;
    }
    end_others(states, id, HOST_STATE_FIELD);
    end_others(states, id, HOST_STATE_TIMER);
    g_array_set_size(host_of(states, id)->awaited, 0);
    host_of(states, id)->clock = SIM_NEVER;
}

/* Only faults with a duration are in force. */
static void
take_fault(HostStates *states, const Fact *fact)
{
    FaultKind kind = (FaultKind)fact->fault_kind;
    bool lasts = fact->kind != FACT_HEAL && kind != FAULT_NONE &&
                 (fault_kind_needs(kind) & FAULT_FOR) != 0;
    g_autofree char *name =
        g_strdup_printf("%cfault %" PRIu64, HOST_STATE_FAULT, fact->value);
    g_autoptr(GString) text = g_string_new(NULL);

    if (lasts && fact->text != NULL) {
        trace_words_text(text, fact->text, strlen(fact->text));
    }
    set(states, 0, name, lasts ? text->str : NULL);
}

static void
take_fact(HostStates *states, const Fact *fact)
{
    switch (fact->kind) {
    case FACT_WRITE:
    case FACT_TRUNCATE:
    case FACT_ALLOCATE:
        add_write(states, fact->node, fact->file,
                  fact->kind == FACT_WRITE ? fact->bytes.size : 0);
        break;
    case FACT_RENAME:
    case FACT_REMOVE:
        settle_writes(states, fact);
        add_write(states, fact->node, FOLDER, 0);
        break;
    case FACT_CRASH:
        end_program(states, fact->node);
        settle_writes(states, fact);
        break;
    case FACT_SYNC:
        settle_writes(states, fact);
        return;
    case FACT_DURABLE:
        settle_writes(states, fact);
        break;
    case FACT_RESTART:
        /* After a kill, the host syncs all files before the program starts. */
        g_array_set_size(host_of(states, fact->node)->writes, 0);
        break;
    case FACT_HALT:
        end_program(states, fact->node);
        return;
    case FACT_FAULT:
    case FACT_HEAL:
    case FACT_RELEASE:
        take_fault(states, fact);
        return;
    default:
        return;
    }
    show_writes(states, fact->node);
}

static bool
is_awaited(const GArray *awaited, Token token)
{
    for (unsigned i = 0; token != 0 && i < awaited->len; i++) {
        if (g_array_index(awaited, Awaited, i).token == token) {
            return true;
        }
    }
    return false;
}

/* Sets or drops the timers that have waited for the SYNC of @input. */
static void
take_synced(HostStates *states, NodeId id, const Input *input)
{
    GArray *awaited = host_of(states, id)->awaited;

    for (unsigned i = 0; i < awaited->len;) {
        Awaited one = g_array_index(awaited, Awaited, i);

        if (one.token != input->synced.token) {
            i++;
            continue;
        }
        g_array_remove_index(awaited, i);
        if (one.is_timer && input->synced.error == 0) {
            set_timer(states, id, one.timer, one.at);
        }
    }
}

static void
take_timers(HostStates *states, NodeId id, const Record *record)
{
    const Input *input = record->input;
    GArray *awaited = host_of(states, id)->awaited;
    /* A timer ends when it is due, unless the step sets it again. */
    bool ends = input->kind == INPUT_TIMER;

    if (input->kind == INPUT_SYNCED) {
        take_synced(states, id, input);
    }
    for (unsigned i = 0; i < record->fx->count; i++) {
        const Effect *effect = &record->fx->items[i];
        Awaited one = {effect->after, true, effect->timer.id, effect->timer.at};

        if (effect->kind == EFFECT_SYNC) {
            one = (Awaited){.token = effect->sync.token};
            g_array_append_val(awaited, one);
        } else if (effect->kind != EFFECT_TIMER) {
            continue;
        } else if (is_awaited(awaited, effect->after)) {
            g_array_append_val(awaited, one);
        } else {
            set_timer(states, id, one.timer, one.at);
            ends = ends && one.timer != input->timer.id;
        }
    }
    if (ends) {
        set_timer(states, id, input->timer.id, SIM_NEVER);
    }
}

void
host_states_observe(HostStates *states, const Record *record,
                    HostStateVisit *changed, void *user)
{
    NodeId id = event_cell(record->event);

    states->step = record->number;
    states->changed = changed;
    states->user = user;
    if (record->input != NULL) {
        host_of(states, id)->clock = record->input->now;
        take_timers(states, id, record);
    }
    if (record->state.data != NULL) {
        take_fields(states, id, record->state);
    }
    for (unsigned i = 0; i < record->fact_count; i++) {
        take_fact(states, &record->facts[i]);
    }
}

void
host_states_each(const HostStates *states, HostStateVisit *visit, void *user)
{
    for (NodeId id = 0; id <= NODE_ID_SIMULATED_MAX; id++) {
        for (GList *at = states->hosts[id].values.head; at; at = at->next) {
            const Value *value = at->data;

            visit(user, id, value->name, value->text);
        }
        if (states->hosts[id].by_name != NULL &&
            states->hosts[id].clock != SIM_NEVER) {
            g_autofree char *text = g_strdup_printf(
                "%.6f s", (double)states->hosts[id].clock / 1e9);

            visit(user, id, HOST_STATE_CLOCK_NAME, text);
        }
    }
}

HostStates *
host_states_new(void)
{
    return g_new0(HostStates, 1);
}

void
host_states_free(HostStates *states)
{
    for (NodeId id = 0; states != NULL && id <= NODE_ID_SIMULATED_MAX; id++) {
        g_clear_pointer(&states->hosts[id].by_name, g_hash_table_unref);
        g_clear_pointer(&states->hosts[id].writes, g_array_unref);
        g_clear_pointer(&states->hosts[id].awaited, g_array_unref);
    }
    g_free(states);
}
