/* SPDX-License-Identifier: Apache-2.0 */
/* Another Raft than nodes/raft, to test how the simulator checks it. It has its
 * own messages and files, and only states the facts of nodes/probes.h. Its
 * leader proposes a random number now and then. The state is a hash of the
 * applied numbers. There are no snapshots. */
#include <stdlib.h>
#include <string.h>

#include "nodes/config.h"
#include "nodes/effects.h"
#include "nodes/probes.h"

enum { CHANNEL = 40, TIMER = 1, READ_VOTE = 1, READ_LOG = 2 };
enum { FOLLOWER = 0, CANDIDATE = 2, LEADER = 3 };
enum { ASK = 1, VOTE, APPEND, APPENDED };
enum { LOG_MAX = 4096, BATCH = 8, NODES_MAX = 9 };
/* Its bugs: a restart loses the vote; a leader commits entries that only it
 * has; a follower removes everything that the leader does not send again;
 * a follower waits for its leader for ever; a node halts when it restarts. */
enum { VOTE_LOST = 1, COMMITS_ALONE, REMOVES_COMMITTED, WAITS, HALTS };

/* This is also the format on disk and on the network. The chain is a hash of
 * all entries up to this one. It shows a restarting node where entries of an
 * older log follow a newer one. */
typedef struct Entry {
    uint64_t index, term, value, chain;
} Entry;

typedef struct Message {
    uint64_t sum; /* of everything below: packets may be damaged */
    uint64_t kind, term;
    uint64_t index, index_term; /* an entry of the sender's log */
    uint64_t good, commit, count;
    Entry entries[BATCH];
} Message;

typedef struct Raft {
    NodeId self;
    uint64_t node_count;
    uint64_t bug, silent; /* bits of the probes that it does not state */
    uint64_t termless;    /* it states PROBE_ROLE with term 0 */
    unsigned reads;       /* not ended; it takes part when there are none */
    uint64_t term, vote, role, leader;
    uint64_t last, commit, applied, state;
    uint64_t durable;    /* of its own log, while it leads */
    uint64_t votes;      /* bits */
    Token token, unsure; /* the last SYNC; the same until it is done, then 0 */
    Token led_since;
    uint64_t next[NODES_MAX + 1], match[NODES_MAX + 1];
    uint64_t stated[3], stated_commit;
    Entry log[LOG_MAX + 1];
} Raft;

static uint64_t
mix(uint64_t a, uint64_t b)
{
    a = (a ^ b) * UINT64_C(0x9fb21c651e98df25);
    return a ^ a >> 29;
}

static uint64_t
sum_of(const Message *message)
{
    uint64_t words[sizeof *message / 8], sum = 7;

    memcpy(words, message, sizeof *message);
    for (unsigned i = 1; i < sizeof *message / 8; i++) {
        sum = mix(sum, words[i]);
    }
    return sum;
}

static void
state(const Raft *raft, Effects *fx, uint32_t probe, uint64_t a, uint64_t b,
      uint64_t c)
{
    uint64_t values[] = {a, b, c};

    if ((raft->silent >> probe & 1) == 0) {
        effects_probe(fx, probe, values, 3, slice_of(NULL, 0));
    }
}

static void
state_recovered(const Raft *raft, Effects *fx)
{
    uint64_t values[] = {raft->term, raft->vote, 1, raft->last};

    if ((raft->silent >> PROBE_RAFT_RECOVER & 1) == 0) {
        effects_probe(fx, PROBE_RAFT_RECOVER, values, 4, slice_of(NULL, 0));
    }
}

/* Like a program that wraps a library, reads role and commit index at the end
 * of the step. So it states them after the facts of callbacks. */
static void
state_changes(Raft *raft, Effects *fx)
{
    uint64_t now[3] = {raft->role, raft->term, raft->leader};

    if (memcmp(now, raft->stated, sizeof now) != 0) {
        state(raft, fx, PROBE_RAFT_ROLE, now[0], now[1], now[2]);
        if (raft->termless != 0) {
            state(raft, fx, PROBE_ROLE, now[0], 0, now[2]);
        }
        memcpy(raft->stated, now, sizeof now);
    }
    if (raft->commit != raft->stated_commit) {
        raft->stated_commit = raft->commit;
        state(raft, fx, PROBE_RAFT_COMMIT, raft->commit, 0, 0);
    }
}

static void
sync_all(Raft *raft, Effects *fx)
{
    raft->unsure = ++raft->token << 16 | raft->last;
    effects_sync(fx, raft->unsure, (const char *[]){"vote", "log"}, 2);
}

static void
save_vote(Raft *raft, Effects *fx)
{
    uint64_t *words = effects_alloc(fx, 16);
    Slice part = slice_of(words, 16);

    words[0] = raft->term;
    words[1] = raft->bug == VOTE_LOST ? 0 : raft->vote;
    effects_write(fx, "vote", 0, &part, 1);
    sync_all(raft, fx);
}

static void
append(Raft *raft, Effects *fx, uint64_t term, uint64_t value)
{
    Entry *entry = &raft->log[raft->last + 1];
    Slice part = slice_of(entry, sizeof *entry);

    *entry = (Entry){raft->last + 1, term, value,
                     mix(mix(entry[-1].chain, term), value)};
    raft->last++;
    effects_write(fx, "log", (raft->last - 1) * sizeof *entry, &part, 1);
    state(raft, fx, PROBE_RAFT_APPEND, raft->last, term, value | 1);
}

/* Sends a message at once, or when everything written is durable. */
static void
send(const Raft *raft, Effects *fx, NodeId to, Message message, bool at_once)
{
    Message *copy = effects_alloc(fx, sizeof *copy);
    Slice part = slice_of(copy, sizeof *copy);

    message.term = raft->term;
    message.sum = sum_of(&message);
    *copy = message;
    effects_send(fx, link_datagram(to), CHANNEL, &part, 1)->after =
        at_once ? 0 : raft->unsure;
}

static void
send_entries(Raft *raft, Effects *fx, NodeId to)
{
    uint64_t before = raft->next[to] - 1;
    Message message = {.kind = APPEND,
                       .index = before,
                       .index_term = raft->log[before].term,
                       .commit = raft->commit};

    while (message.count < BATCH && before + message.count < raft->last) {
        message.entries[message.count] = raft->log[before + message.count + 1];
        message.count++;
    }
    send(raft, fx, to, message, true);
}

static void
set_timer(const Raft *raft, const Input *input, Effects *fx)
{
    uint64_t wait = 150 + dice_below(dice_u64(&input->dice, 0), 150);

    effects_timer(fx, TIMER,
                  input->now + (raft->role == LEADER ? 30 : wait) * SIM_MS);
}

static void
apply(Raft *raft, Effects *fx)
{
    while (raft->applied < raft->commit) {
        const Entry *entry = &raft->log[++raft->applied];

        raft->state = mix(raft->state, entry->value);
        state(raft, fx, PROBE_RAFT_APPLY, entry->index, entry->term,
              entry->value | 1);
        if (entry->index % 8 == 0) {
            state(raft, fx, PROBE_RAFT_STATE, entry->index, entry->term,
                  raft->state);
        }
    }
}

static void
count_replicas(Raft *raft, Effects *fx)
{
    uint64_t index = raft->last;

    for (; index > raft->commit; index--) {
        unsigned holders = raft->durable >= index;

        for (NodeId id = 1; id <= raft->node_count; id++) {
            holders += id != raft->self && raft->match[id] >= index;
        }
        if (holders > raft->node_count / 2 ||
            (raft->bug == COMMITS_ALONE && holders > 0)) {
            break;
        }
    }
    if (index > raft->commit && raft->log[index].term == raft->term) {
        raft->commit = index;
        apply(raft, fx);
    }
}

static void
on_timer(Raft *raft, const Input *input, Effects *fx)
{
    if (raft->role == LEADER) {
        if (raft->last < LOG_MAX) {
            append(raft, fx, raft->term, dice_u64(&input->dice, 1));
            sync_all(raft, fx);
        }
    } else if (raft->bug == WAITS && raft->leader != 0) {
        return;
    } else {
        raft->role = CANDIDATE;
        raft->leader = 0;
        raft->term++;
        raft->vote = raft->self;
        raft->votes = 1u << raft->self;
        state(raft, fx, PROBE_RAFT_VOTE, raft->term, raft->self, 0);
        save_vote(raft, fx);
    }
    for (NodeId id = 1; id <= raft->node_count; id++) {
        if (id != raft->self && raft->role == LEADER) {
            send_entries(raft, fx, id);
        } else if (id != raft->self) {
            send(raft, fx, id,
                 (Message){.kind = ASK,
                           .index = raft->last,
                           .index_term = raft->log[raft->last].term},
                 false);
        }
    }
    set_timer(raft, input, fx);
}

static void
on_ask(Raft *raft, NodeId from, const Message *message, Effects *fx)
{
    uint64_t own = raft->log[raft->last].term;
    bool complete = message->index_term > own || (message->index_term == own &&
                                                  message->index >= raft->last);

    if (message->term < raft->term || !complete ||
        (raft->vote != 0 && raft->vote != from)) {
        return;
    }
    if (raft->vote == 0) {
        raft->vote = from;
        state(raft, fx, PROBE_RAFT_VOTE, raft->term, from, 0);
        save_vote(raft, fx);
    }
    send(raft, fx, from, (Message){.kind = VOTE}, false);
}

static void
on_vote(Raft *raft, const Input *input, NodeId from, Effects *fx)
{
    raft->votes |= 1u << from;
    if (raft->role != CANDIDATE ||
        (unsigned)__builtin_popcountll(raft->votes) <= raft->node_count / 2) {
        return;
    }
    raft->role = LEADER;
    raft->leader = raft->self;
    raft->durable = raft->last;
    raft->led_since = raft->token;
    for (NodeId id = 1; id <= raft->node_count; id++) {
        raft->next[id] = raft->last + 1;
        raft->match[id] = 0;
    }
    on_timer(raft, input, fx);
}

static void
on_append(Raft *raft, const Input *input, NodeId from, const Message *message,
          Effects *fx)
{
    uint64_t index = message->index;
    bool wrote = false;

    raft->role = FOLLOWER;
    raft->leader = from;
    set_timer(raft, input, fx);
    if (index > raft->last || raft->log[index].term != message->index_term) {
        send(raft, fx, from,
             (Message){.kind = APPENDED,
                       .index = index < raft->last ? index : raft->last + 1},
             false);
        return;
    }
    for (unsigned i = 0; i < message->count; i++) {
        const Entry *entry = &message->entries[i];

        index++;
        if (index <= raft->last && raft->log[index].term == entry->term &&
            raft->bug != REMOVES_COMMITTED) {
            continue;
        }
        if (index <= raft->last) {
            raft->last = index - 1;
            state(raft, fx, PROBE_RAFT_TRUNCATE, index, 0, 0);
        }
        append(raft, fx, entry->term, entry->value);
        wrote = true;
    }
    if (wrote) {
        sync_all(raft, fx);
    }
    if (message->commit > raft->commit && index > raft->commit) {
        raft->commit = message->commit < index ? message->commit : index;
        apply(raft, fx);
    }
    send(raft, fx, from, (Message){.kind = APPENDED, .index = index, .good = 1},
         false);
}

static void
on_appended(Raft *raft, NodeId from, const Message *message, Effects *fx)
{
    if (raft->role != LEADER) {
        return;
    }
    if (message->good == 0) {
        uint64_t lower = raft->next[from] > 1 ? raft->next[from] - 1 : 1;

        raft->next[from] = message->index < lower ? message->index : lower;
        raft->next[from] += raft->next[from] == 0;
    } else if (message->index > raft->match[from]) {
        raft->match[from] = message->index;
        raft->next[from] = message->index + 1;
        count_replicas(raft, fx);
    }
}

static void
on_message(Raft *raft, const Input *input, Effects *fx)
{
    NodeId from = link_peer(input->message.link);
    Message message;

    if (input->message.bytes.size != sizeof message) {
        return;
    }
    memcpy(&message, input->message.bytes.data, sizeof message);
    if (message.sum != sum_of(&message)) {
        return;
    }
    if (message.term > raft->term) {
        raft->term = message.term;
        raft->vote = 0;
        raft->role = FOLLOWER;
        raft->leader = 0;
        save_vote(raft, fx);
    }
    if (message.kind == ASK) {
        on_ask(raft, from, &message, fx);
    } else if (message.term < raft->term) {
        return;
    } else if (message.kind == VOTE) {
        on_vote(raft, input, from, fx);
    } else if (message.kind == APPEND) {
        on_append(raft, input, from, &message, fx);
    } else {
        on_appended(raft, from, &message, fx);
    }
}

/* Any part that was not synced may be missing. */
static void
on_read(Raft *raft, const Input *input, Effects *fx)
{
    Slice bytes = input->read.bytes;

    if (input->read.token == READ_VOTE && bytes.size >= 16) {
        memcpy(&raft->term, bytes.data, 8);
        memcpy(&raft->vote, bytes.data + 8, 8);
    }
    while (input->read.token == READ_LOG && raft->last < LOG_MAX &&
           bytes.size >= (raft->last + 1) * sizeof(Entry)) {
        const Entry *before = &raft->log[raft->last];
        Entry entry;

        memcpy(&entry, bytes.data + raft->last * sizeof entry, sizeof entry);
        if (entry.index != raft->last + 1 ||
            entry.chain != mix(mix(before->chain, entry.term), entry.value)) {
            break;
        }
        raft->log[++raft->last] = entry;
        state(raft, fx, PROBE_RAFT_APPEND, entry.index, entry.term,
              entry.value | 1);
    }
    if (--raft->reads == 0) {
        state_recovered(raft, fx);
        set_timer(raft, input, fx);
    }
}

static void
step(void *node, const Input *input, Effects *fx)
{
    Raft *raft = node;

    if (input->kind == INPUT_START && raft->bug == HALTS &&
        input->start.incarnation > 1) {
        effects_halt(fx, "cannot read its log");
    } else if (input->kind == INPUT_START) {
        state(raft, fx, PROBE_RAFT_RESTORE, 0, 0, 0);
        effects_read(fx, READ_VOTE, "vote", 0, 16);
        effects_read(fx, READ_LOG, "log", 0, LOG_MAX * sizeof(Entry));
        raft->reads = 2;
    } else if (input->kind == INPUT_READ) {
        on_read(raft, input, fx);
    } else if (input->kind == INPUT_STOP) {
        effects_halt(fx, "told to stop");
    } else if (input->kind == INPUT_SYNCED && input->synced.error != 0) {
        effects_halt(fx, "the disk failed");
    } else if (raft->reads > 0) {
        return;
    } else if (input->kind == INPUT_TIMER) {
        on_timer(raft, input, fx);
    } else if (input->kind == INPUT_MESSAGE) {
        on_message(raft, input, fx);
    } else if (input->kind == INPUT_SYNCED) {
        raft->unsure = raft->unsure == input->synced.token ? 0 : raft->unsure;
        if (raft->role == LEADER &&
            input->synced.token >> 16 > raft->led_since) {
            raft->durable = input->synced.token & 0xffff;
            count_replicas(raft, fx);
        }
    }
    state_changes(raft, fx);
}

static void *
make(const NodeSetup *setup, char *error, size_t error_size)
{
    Raft *raft = calloc(1, sizeof *raft);
    const ConfigKey keys[] = {
        {"bug", CONFIG_COUNT, &raft->bug, 0, HALTS, "a mistake"},
        {"silent", CONFIG_COUNT, &raft->silent, 0, UINT32_MAX, "no such facts"},
        {"termless", CONFIG_COUNT, &raft->termless, 0, 1, "roles of term 0"},
    };

    if (!config_parse(setup->config, keys, 3, error, error_size)) {
        free(raft);
        return NULL;
    }
    raft->self = setup->self;
    raft->node_count = setup->node_count;
    return raft;
}

static const NodeProgram program = {
    NODE_ABI, "other-raft", "a small Raft of its own", make, step, free};

NODE_EXPORT const NodeProgram *
seedbed_node_program(void)
{
    return &program;
}
