/* SPDX-License-Identifier: Apache-2.0 */
/* The life of a broker: its start, each step, new settings and its stop. */
#include "nodes/broker/broker_program.h"

#include "nodes/broker/broker_facts.h"
#include "nodes/broker/broker_client.h"
#include "nodes/broker/broker_cluster.h"
#include "nodes/broker/broker_metrics.h"
#include "nodes/broker/broker_pattern.h"
#include "nodes/broker/broker_topic.h"
#include "nodes/buggify.h"
#include "nodes/buggify_sites.h"
#include "nodes/member.h"
#include "nodes/service/service.h"

#define TIMER member_timer(CHANNEL_BROKER, 1)
/* It is due at once, so the host first looks at its other timers and inputs. */
#define CONTINUE_TIMER member_timer(CHANNEL_BROKER, 2)

static void
halt(Broker *broker, const char *reason)
{
    effects_halt(broker->turn.fx, reason);
    broker->halted = true;
}

static void
on_start(Broker *broker, const Input *input)
{
    bool clustered = broker->cluster != NULL;

    for (unsigned i = 0; i < input->start.file_count; i++) {
        if (g_str_has_prefix(input->start.files[i].name,
                             clustered ? JOURNAL_PREFIX : "raft-")) {
            halt(broker, clustered ? "broker: the files are those of a single "
                                     "broker, which cannot join a cluster"
                                   : "broker: the files are those of a "
                                     "cluster; list all its nodes as peers");
            return;
        }
    }
    broker->epochs = dice_u64(&input->dice, UINT64_MAX) >> 16;
    journal_recovery_begin(&broker->recovery, input);
    broker_tick(broker);
}

static void
on_config(Broker *broker, Slice bytes)
{
    g_autofree char *text =
        g_strndup(bytes.size > 0 ? (const char *)bytes.data : "", bytes.size);

    broker_reload(broker, text);
}

static void
on_message(Broker *broker, LinkId link, Slice bytes)
{
    if (link_is_stream(link)) {
        broker_client_bytes(broker, link, bytes);
    } else if (broker->cluster != NULL && broker->ready) {
        broker_cluster_compare(broker->cluster, link_peer(link), bytes);
    }
}

/* Returns false if the answer is for Raft. */
static bool
on_disk(Broker *broker, const Input *input)
{
    void *topic;

    if (broker->recovery.files.length > 0) {
        const char *reason = journal_recovery_read(&broker->recovery, input);

        if (reason != NULL) {
            halt(broker, reason);
        }
    } else if (!journal_answer(&broker->shelf, input, &topic)) {
        return false;
    } else if (topic != NULL && input->kind == INPUT_READ) {
        broker_wake_groups(topic);
    } else if (topic != NULL) {
        broker_wake_topic(topic);
    }
    return true;
}

/* Returns false if Raft has to get @input. */
static bool
handle(Broker *broker, const Input *input)
{
    switch (input->kind) {
    case INPUT_START:
        on_start(broker, input);
        return broker->halted;
    case INPUT_MESSAGE:
        if (input->message.channel == CHANNEL_RAFT) {
            return false;
        }
        on_message(broker, input->message.link, input->message.bytes);
        return true;
    case INPUT_LINK:
        if (link_channel(input->link.link) == CHANNEL_RAFT) {
            return false;
        }
        broker_client_link(broker, input->link.link, input->link.state);
        return true;
    case INPUT_TIMER:
        if (input->timer.id == CONTINUE_TIMER) {
            broker->continuing = false;
            broker_continue(broker);
            return true;
        }
        if (input->timer.id != TIMER) {
            return false;
        }
        broker->timer_at = SIM_NEVER;
        broker_tick(broker);
        return true;
    case INPUT_SYNCED:
    case INPUT_READ:
        return on_disk(broker, input);
    case INPUT_CONFIG:
        on_config(broker, input->config.bytes);
        return true;
    case INPUT_MEMORY:
        broker->memory_budget = input->memory.budget;
        return true;
    case INPUT_STOP:
        if (!broker->stopping) {
            broker->stopping = true;
            broker->stop_by = input->now + broker->settings.drain_timeout;
            broker_tick(broker);
        }
        return true;
    default:
        return true;
    }
}

/* Begins or ends serving clients, if that is due. */
static void
change_phase(Broker *broker)
{
    BrokerCluster *cluster = broker->cluster;

    if (!broker->ready && broker->recovery.files.length == 0 &&
        (cluster == NULL || broker_cluster_is_ready(cluster))) {
        broker->ready = true;
        effects_probe(broker->turn.fx, PROBE_READY, NULL, 0, slice_of(NULL, 0));
    }
    if (broker->serving && cluster != NULL && !broker_cluster_leads(cluster)) {
        broker_resign(broker);
    } else if (!broker->serving && broker->ready && !broker->stopping &&
               (cluster == NULL || broker_cluster_may_serve(cluster))) {
        broker->serving = true;
        broker_facts_serving(broker);
        LADDER_EACH (node, broker->topics) {
            broker_topic_resume(ladder_item(node));
        }
    }
}

/* After drain_timeout, clients must not keep the journals busy. */
static void
go_on_stopping(Broker *broker)
{
    bool drained = broker_is_drained(broker);

    if (broker->serving && (drained || broker->turn.now >= broker->stop_by)) {
        broker_resign(broker);
    }
    if (drained && broker->cluster != NULL) {
        broker_cluster_handle(broker->cluster, &(Input){.kind = INPUT_STOP});
    } else if (drained) {
        halt(broker, "stopped");
    }
}

/* Returns true if @site, which has this @name in buggify.def, fires. */
static bool
buggify(Broker *broker, const Input *input, uint64_t site, const char *name)
{
    bool fires = buggify_fires(broker->buggify, name, &input->dice, 0);

    if (fires) {
        effects_probe(broker->turn.fx, PROBE_BUGGIFY, &site, 1,
                      slice_of(NULL, 0));
    }
    return fires;
}

/* A short step has little of BROKER_WORK_MAX left, as with thousands of
 * topics. */
static void
choose_work(Broker *broker, const Input *input)
{
    broker->work_base =
        buggify(broker, input, BUGGIFY_BROKER_SHORT_STEP, "broker-short-step")
            ? BROKER_WORK_MAX - input->dice.counter % 24
            : 0;
    broker->request_work = MAX(broker->request_work, broker->work_base);
    broker->topic_work = MAX(broker->topic_work, broker->work_base);
}

static void
continue_later(Broker *broker, const Input *input)
{
    bool slow = broker->cluster != NULL &&
                broker_cluster_is_restoring(broker->cluster) &&
                buggify(broker, input, BUGGIFY_BROKER_SLOW_RESTORE,
                        "broker-slow-restore");

    broker->continuing = true;
    effects_timer(broker->turn.fx, CONTINUE_TIMER,
                  input->now + (slow ? 20 * SIM_MS : 0));
}

static void
step(void *node, const Input *input, Effects *fx)
{
    Broker *broker = node;
    BrokerCluster *cluster = broker->cluster;

    if (broker->halted) {
        return;
    }
    turn_begin(&broker->turn, input, fx);
    broker->turn.thorough = broker->stopping;
    choose_work(broker, input);
    if (cluster != NULL) {
        broker_cluster_begin(cluster, input);
    }
    if (!handle(broker, input) && cluster != NULL) {
        broker_cluster_handle(cluster, input);
    }
    if (broker->halted) {
        return;
    }
    change_phase(broker);
    broker_work(broker);
    if ((broker->ready || broker->recovery.failed) &&
        broker->tick_at != broker->timer_at) {
        broker->timer_at = broker->tick_at;
        effects_timer(fx, TIMER, broker->tick_at);
    }
    if (broker->stopping) {
        go_on_stopping(broker);
    }
    if (cluster != NULL) {
        broker_cluster_end(cluster);
    }
    if (!broker->continuing && !broker->halted && broker_is_behind(broker)) {
        continue_later(broker, input);
    }
}

static void
destroy(void *node)
{
    Broker *broker = node;
    BrokerClient *client;
    BrokerTopic *topic;

    while ((client = ladder_first(broker->clients)) != NULL ||
           (client = g_queue_pop_head(&broker->leaving_clients)) != NULL ||
           (client = g_queue_pop_head(&broker->closed_clients)) != NULL) {
        g_tree_steal(broker->clients, client);
        broker_client_free(client);
    }
    while ((topic = ladder_first(broker->topics)) != NULL) {
        broker_topic_free(topic);
    }
    topic_sweep(&broker->memory, UINT64_MAX);
    g_queue_clear_full(&broker->dropped_groups,
                       (GDestroyNotify)g_ptr_array_unref);
    g_clear_pointer(&broker->page, broker_metrics_free);
    g_clear_pointer(&broker->cluster, broker_cluster_free);
    journal_recovery_clear(&broker->recovery);
    g_tree_unref(broker->shelf.requests);
    g_tree_unref(broker->topics);
    g_tree_unref(broker->clients);
    g_tree_unref(broker->patterns);
    g_hash_table_unref(broker->instances);
    g_tree_unref(broker->producers);
    turn_clear(&broker->turn);
    broker_settings_clear(&broker->settings);
    broker_settings_clear(&broker->reload.fresh);
    g_free(broker);
}

static guint
hash_instance(const void *client)
{
    return g_int64_hash(&((const BrokerClient *)client)->instance);
}

/* A client replaces only the connections of its own identity. */
static gboolean
same_instance(const void *one, const void *other)
{
    const BrokerClient *a = one, *b = other;

    return a->instance == b->instance && a->owner == b->owner;
}

static int
compare_producers(const void *one, const void *other)
{
    const BrokerClient *a = one, *b = other;

    return ladder_compare(&a->producer, &b->producer, NULL)
               ?: ladder_compare(&a->owner, &b->owner, NULL);
}

static const char *
check_scope(G_GNUC_UNUSED const void *context, unsigned permission,
            const char *scope)
{
    size_t size = strcspn(scope, "/");
    Slice group = slice_sub(slice_text(scope), size + 1, SIZE_MAX);

    if (permission == PERMIT_RUN) {
        return "no scope with run";
    }
    return topic_name_check(slice_of(scope, size), TOPIC_NAME_PATTERN) ||
                   (group.size > 0 && topic_name_check(group, TOPIC_NAME_GROUP))
               ? "a pattern of topics, such as orders.> or orders.*/GROUP"
               : NULL;
}

static void *
make(const NodeSetup *setup, char *error, size_t error_size)
{
    Broker *broker = g_new0(Broker, 1);

    turn_init(&broker->turn, &broker->last_token);
    broker->monitor = setup->monitor;
    broker->memory_budget = UINT64_MAX;
    broker->topics = g_tree_new((GCompareFunc)strcmp);
    broker->buggify = setup->buggify;
    broker->clients = ladder_new();
    broker->patterns = topic_name_tree(broker_pattern_free);
    broker->instances = g_hash_table_new(hash_instance, same_instance);
    broker->producers = g_tree_new(compare_producers);
    broker->permits =
        permit_take(setup, PERMIT_READ | PERMIT_WRITE | PERMIT_ADMINISTER);
    if (broker->permits != NULL) {
        broker->permits->check_scope = check_scope;
    }
    broker->shelf = (JournalShelf){.turn = &broker->turn,
                                   .apply = broker_topic_apply,
                                   .requests = ladder_new()};
    broker->recovery = (JournalRecovery){
        .shelf = &broker->shelf, .adopt = broker_topic_adopt, .user = broker};
    if (!broker_settings_read(&broker->settings, setup->config, error,
                              error_size) ||
        (setup->node_count > 1 &&
         !broker_cluster_make(broker, setup, error, error_size))) {
        destroy(broker);
        return NULL;
    }
    inspect_add(setup, broker_inspect, broker);
    if (setup->services != NULL) {
        g_snprintf(setup->services, NODE_SERVICES_SIZE, "%d", SERVICE_BROKER);
    }
    if (setup->traits != NULL) {
        *setup->traits =
            (NodeTraits){.states_ready = true,
                         .watches_clients = true,
                         .serves_http = true,
                         .survives_full_disk = broker->cluster == NULL,
                         .checked_files = JOURNAL_PREFIX,
                         .scratch_files = JOURNAL_SCRATCH_PREFIX};
    }
    return broker;
}

const NodeProgram broker_program = {
    .abi = NODE_ABI,
    .name = "broker",
    .summary = "a message broker, single or on Raft",
    .make = make,
    .step = step,
    .free = destroy,
};
