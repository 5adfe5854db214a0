/* SPDX-License-Identifier: Apache-2.0 */
/* Sorts the messages of a group by what its cursor and their batches say. */
#include "nodes/broker/broker_group.h"

#include "nodes/broker/broker_facts.h"
#include "nodes/broker/broker_topic.h"

/* The memory that is charged for a BrokerRun in a tree. */
#define RUN_SIZE 96u
/* One call of fill() sorts about so many new batches. */
#define FILL_MAX (4 * BROKER_WORK_MAX)

/* Runs do not overlap, and shrink only at their start. */
static int
compare_ready(const void *left, const void *right, void *unused)
{
    const BrokerRun *a = left, *b = right;

    return a->priority != b->priority
               ? ladder_compare(&b->priority, &a->priority, unused)
               : ladder_compare(&a->end, &b->end, unused);
}

static int
compare_waiting(const void *left, const void *right, void *unused)
{
    const BrokerRun *a = left, *b = right;

    return a->due != b->due ? ladder_compare(&a->due, &b->due, unused)
                            : ladder_compare(&a->end, &b->end, unused);
}

static void
add_run(BrokerGroup *group, BrokerRun run)
{
    BrokerRun key = {.end = run.offset, .priority = run.priority};
    BrokerRun *before = g_tree_lookup(group->ready, &key);

    g_assert(run.offset < run.end);
    if (run.failures == CURSOR_DEAD) {
        g_queue_push_tail(&group->dead, g_memdup2(&run, sizeof run));
    } else if (run.due > group->topic->broker->turn.wall +
                             (BUG(BROKER_DELAY_EARLY) ? 50 * SIM_MS : 0)) {
        ladder_add(group->waiting, &run, sizeof run);
    } else if (before != NULL && before->failures == run.failures) {
        before->end = run.end;
    } else {
        ladder_add(group->ready, &run, sizeof run);
    }
}

/* Sorts the offsets from @offset to @end, also those without a message. It
 * stops after @most runs, and returns where. */
static uint64_t
enqueue(BrokerGroup *group, uint64_t offset, uint64_t end, uint64_t most)
{
    uint64_t count = 0;

    for (; offset < end && count < most; count++) {
        CursorRange range = cursor_at(group->cursor, offset);
        const TopicBatch *batch = topic_batch(group->topic->stored, offset);
        BrokerRun run = {offset, MIN(range.end, end), 0, range.failures,
                         range.due};

        if (range.done) {
            offset = range.end;
            continue;
        }
        if (batch != NULL && batch->offset > offset) {
            run.end = MIN(run.end, batch->offset);
        } else if (batch != NULL) {
            run.end = MIN(run.end, batch->end);
            run.priority =
                BUG(BROKER_PRIORITY_LOST) &&
                        group->topic->broker->recovery.journal != NULL
                    ? 0
                    : batch->priority;
            run.due = MAX(run.due, batch->due);
        }
        add_run(group, run);
        offset = run.end;
    }
    group->topic->broker->topic_work += count / 4;
    return offset;
}

/* Sorting costs memory and time. So a group without members sorts only as far
 * as messages were delivered, which may have to become dead letters. */
static void
fill(BrokerGroup *group)
{
    const CursorRange *last =
        ladder_item(g_tree_node_last(group->cursor->ranges));

    group->filled =
        enqueue(group, group->filled,
                last != NULL ? last->end : group->cursor->floor, UINT64_MAX);
    if (group->members->len > 0) {
        group->filled =
            enqueue(group, group->filled, group->topic->stored->end, FILL_MAX);
    }
}

BrokerGroup *
broker_group_new(BrokerTopic *topic, const char *name, uint64_t start)
{
    BrokerGroup *group = g_new0(BrokerGroup, 1);

    group->topic = topic;
    g_strlcpy(group->name, name, sizeof group->name);
    group->start = start;
    group->trim_ticket = topic->trim_ticket;
    group->stated_backlog = UINT64_MAX;
    group->members = g_ptr_array_new_with_free_func(g_free);
    group->takers = g_tree_new_with_data(ladder_compare, NULL);
    group->awake.link.data = group;
    group->ready = g_tree_new_full(compare_ready, NULL, NULL, g_free);
    group->waiting = g_tree_new_full(compare_waiting, NULL, NULL, g_free);
    g_ptr_array_add(topic->groups, group);
    broker_wake_group(group);
    if (broker_group_is_private(group)) {
        group->cursor = cursor_new();
        cursor_raise(group->cursor, start);
        if (BUG(BROKER_BATCH_REST_SKIPPED)) {
            const TopicBatch *batch = topic_batch(topic->stored, start);

            group->filled =
                batch != NULL && batch->offset < start ? batch->end : 0;
        }
    } else {
        g_tree_insert(topic->named, group->name, group);
        group->cursor = g_tree_lookup(topic->stored->cursors, name);
        if (BUG(BROKER_OFFSET_RESET) && group->cursor != NULL) {
            group->cursor->floor = topic->stored->first;
        }
    }
    if (group->cursor != NULL) {
        fill(group);
    } else {
        broker_group_propose(group, TOPIC_GROUP, (BrokerRun){0});
    }
    return group;
}

static void
set_runs_size(BrokerGroup *group, uint64_t size)
{
    g_assert(group->runs_size <= group->topic->runs_size);
    group->topic->runs_size += size - group->runs_size;
    group->topic->broker->runs_size += size - group->runs_size;
    group->runs_size = size;
}

void
broker_group_count_runs(BrokerGroup *group)
{
    set_runs_size(group, RUN_SIZE * (uint64_t)(g_tree_nnodes(group->ready) +
                                               g_tree_nnodes(group->waiting)));
}

void
broker_group_free(void *item)
{
    BrokerGroup *group = item;

    if (broker_group_is_private(group)) {
        cursor_free(group->cursor);
    }
    g_ptr_array_unref(group->members);
    g_tree_unref(group->takers);
    g_tree_unref(group->ready);
    g_tree_unref(group->waiting);
    g_queue_clear_full(&group->dead, g_free);
    g_queue_clear_full(&group->buried, g_free);
    g_free(group);
}

void
broker_group_remove(BrokerGroup *group)
{
    g_assert(group->members->len == 0);
    g_tree_remove(group->topic->named, group->name);
    set_runs_size(group, 0);
    broker_seat(&group->awake, NULL);
    g_ptr_array_remove(group->topic->groups, group);
}

void
broker_group_drop_all(BrokerTopic *topic)
{
    Broker *broker = topic->broker;

    g_assert(!broker->serving);
    g_queue_push_tail(&broker->dropped_groups, topic->groups);
    topic->groups = g_ptr_array_new_with_free_func(broker_group_free);
    g_tree_unref(topic->named);
    topic->named = g_tree_new((GCompareFunc)strcmp);
    g_queue_init(&topic->awake_groups);
    broker->runs_size -= topic->runs_size;
    topic->runs_size = 0;
}

void
broker_group_sweep(Broker *broker)
{
    GPtrArray *groups;

    for (uint64_t work = 0;
         work < BROKER_WORK_MAX &&
         (groups = g_queue_peek_head(&broker->dropped_groups)) != NULL;
         work++) {
        if (groups->len > 0) {
            const BrokerGroup *group = groups->pdata[groups->len - 1];

            work += (group->members->len + group->runs_size / RUN_SIZE) / 8;
            g_ptr_array_remove_index(groups, groups->len - 1);
        } else {
            g_ptr_array_unref(g_queue_pop_head(&broker->dropped_groups));
        }
    }
}

BrokerGroup *
broker_group_find(const BrokerTopic *topic, const char *name)
{
    return g_tree_lookup(topic->named, name);
}

BrokerMember *
broker_group_add_member(BrokerGroup *group, BrokerClient *client)
{
    BrokerMember *member = g_new(BrokerMember, 1);

    *member = (BrokerMember){.number = ++group->last_joined,
                             .client = client,
                             .group = group,
                             .told = UINT64_MAX,
                             .stalled.link.data = member};
    g_ptr_array_add(group->members, member);
    g_tree_insert(group->takers, member, member);
    broker_wake_group(group);
    return member;
}

void
broker_group_remove_member(BrokerMember *member)
{
    BrokerGroup *group = member->group;

    g_tree_remove(group->takers, member);
    broker_seat(&member->stalled, NULL);
    g_ptr_array_remove(group->members, member);
    broker_wake_group(group);
}

bool
broker_group_is_awaited(const BrokerTopic *topic)
{
    bool awaited = topic->settings.routing.chosen == BROKER_QUEUE;

    for (unsigned i = 0; awaited && i < topic->groups->len; i++) {
        awaited = ((const BrokerGroup *)topic->groups->pdata[i])->watching;
    }
    return awaited;
}

uint64_t
broker_group_floor(const BrokerGroup *group)
{
    return group->cursor != NULL ? group->cursor->floor : group->start;
}

uint64_t
broker_group_backlog(const BrokerGroup *group)
{
    uint64_t done = broker_group_floor(group) +
                    (group->cursor != NULL ? group->cursor->done : 0);

    return broker_excess(group->topic->end, MAX(done, group->topic->first));
}

/* ---- records ---- */

static void
miss(BrokerGroup *group, uint64_t count)
{
    group->missed += count;
    group->topic->counts.missed += count;
}

static void
follow(BrokerGroup *group, const TopicRecord *record)
{
    uint64_t end = record->offset + record->count;

    broker_wake_group(group);
    if (record->kind == TOPIC_GROUP) {
        group->cursor =
            g_tree_lookup(group->topic->stored->cursors, group->name);
        fill(group);
    } else if (record->kind == TOPIC_RETURN) {
        g_assert(group->cursor != NULL);
        group->returning--;
        miss(group,
             broker_excess(MIN(end, group->cursor->floor), record->offset));
        enqueue(group, record->offset, end, UINT64_MAX);
    } else if (record->kind == TOPIC_DELETE) {
        group->cursor = NULL; /* the record has freed it */
        group->start = group->topic->end;
        broker_facts_group(group, NULL, BROKER_GROUP_DELETED);
        broker_group_remove(group);
    }
}

void
broker_group_propose(BrokerGroup *group, TopicRecordKind kind, BrokerRun run)
{
    TopicRecord record = {.kind = kind,
                          .group = slice_text(group->name),
                          .floor = broker_group_floor(group),
                          .offset = run.offset,
                          .count = run.end - run.offset};

    g_assert(run.offset <= run.end);
    if (kind == TOPIC_RETURN) {
        record.failures = run.failures;
        record.due = run.due;
        group->returning++;
    }
    if (broker_group_is_private(group)) {
        cursor_apply(group->cursor, &record);
        follow(group, &record);
    } else {
        broker_topic_propose(group->topic, &record);
    }
}

void
broker_group_follow(BrokerTopic *topic, const TopicRecord *record)
{
    char name[TOPIC_NAME_SIZE];
    BrokerGroup *group =
        broker_group_find(topic, topic_name_copy(record->group, name));

    if (group != NULL) {
        follow(group, record);
        return;
    }
    for (unsigned i = 0; record->kind == TOPIC_TRIM && i < topic->groups->len;
         i++) {
        group = topic->groups->pdata[i];
        if (group->cursor != NULL) {
            broker_group_skip(group, record->floor);
        }
    }
}

/* Takes the offsets below @floor off @run. Returns true if it is empty then. */
static bool
clip(BrokerGroup *group, BrokerRun *run, uint64_t floor)
{
    uint64_t count = broker_excess(MIN(floor, run->end), run->offset);

    miss(group, count);
    run->offset += count;
    return run->offset == run->end;
}

/* Waiting runs further back are noticed when their time has come. */
void
broker_group_skip(BrokerGroup *group, uint64_t floor)
{
    BrokerRun *run = ladder_first(group->ready);

    cursor_raise(group->cursor, floor);
    miss(group, broker_excess(floor, group->filled));
    group->filled = MAX(group->filled, floor);
    while (run != NULL) {
        BrokerRun key = *run;

        if (clip(group, run, floor)) {
            g_tree_remove(group->ready, run);
        } else {
            key.end = UINT64_MAX; /* go on with the next priority */
        }
        run = ladder_item(g_tree_upper_bound(group->ready, &key));
    }
    while ((run = ladder_first(group->waiting)) != NULL &&
           clip(group, run, floor)) {
        g_tree_remove(group->waiting, run);
    }
}

/* ---- messages that leave ---- */

void
broker_group_release(BrokerGroup *group)
{
    Broker *broker = group->topic->broker;
    const Turn *turn = &broker->turn;
    BrokerRun *run;

    fill(group);
    while ((run = ladder_first(group->waiting)) != NULL &&
           run->due <= turn->wall) {
        add_run(group, *run);
        g_tree_remove(group->waiting, run);
    }
    if (run != NULL) {
        SimTime pause = CLAMP(run->due - turn->wall, SIM_MS, SIM_S);

        broker->tick_at = MIN(broker->tick_at, turn->now + pause);
    }
}

const TopicBatch *
broker_group_batch(BrokerGroup *group, BrokerRun *run)
{
    const TopicBatch *batch;

    if (clip(group, run, group->cursor->floor)) {
        return NULL;
    }
    batch = topic_batch(group->topic->stored, run->offset);
    if (batch == NULL || batch->offset > run->offset) {
        BrokerRun gone = *run;

        clip(group, run, batch != NULL ? batch->offset : UINT64_MAX);
        gone.end = run->offset;
        SOMETIMES(group->topic->broker->turn.fx, BROKER_GAP);
        broker_group_propose(group, TOPIC_DONE, gone);
    }
    if (batch == NULL || run->offset == run->end) {
        return NULL;
    }
    if (batch->frames.size == 0) {
        journal_load(group->topic->journal, batch);
        return NULL;
    }
    return batch;
}
