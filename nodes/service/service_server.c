/* SPDX-License-Identifier: Apache-2.0 */
/* Requests that wait for Raft. It applies commands in the order in which they
 * were proposed, so the waiting requests are a queue. */
#include "nodes/service/service_server.h"

#include <string.h>

#include "nodes/bugs.h"
#include "nodes/probes.h"
#include "nodes/raft/raft_read.h"
#include "nodes/raft/raft_samples.h"
#include "nodes/service/call_facts.h"
#include "nodes/service/service_clients.h"
#include "nodes/service/service_clock.h"
#include "nodes/service/service_events.h"
#include "nodes/service/service_log.h"
#include "nodes/service/service_members.h"
#include "nodes/service/service_album.h"
#include "nodes/service/service_permit.h"
#include "nodes/service/service_reads.h"
#include "nodes/service/service_sessions.h"

/* A command that this node has proposed and not applied yet. */
typedef struct Pending {
    uint64_t index;
    uint64_t id;
    LinkId link;
    uint64_t serial; /* see service_clients_serial() */
    size_t size;
    SimTime proposed_at;
    char *audit;                      /* from permit_describe() */
    uint64_t (*created)(Slice value); /* as in ServiceRequest */
    ControllerRequest entry;
} Pending;

struct ServiceServer {
    const ServiceSettings *settings;
    Permits *permits;
    Raft *raft;
    ServiceClients *clients;
    ServiceReads *reads;
    Pending *pending; /* a ring buffer */
    uint64_t pending_mask, pending_first, pending_end;
    uint64_t pending_bytes;
    uint64_t pending_budget; /* its share of the node's memory */
    bool restored;           /* a snapshot was just restored; for
                              * KV_SKIP_AFTER_RESTART */
    GPtrArray *trash; /* the buffers with the values in this step's answers */
    ServiceGroup group;
};

static void on_bytes(ServiceServer *server, LinkId link, Slice bytes,
                     Effects *fx);
static void on_request(ServiceServer *server, LinkId link, Slice bytes,
                       Effects *fx);
static uint64_t propose(ServiceServer *server, ServiceNumber number,
                        const ServiceRequest *request, Slice bytes,
                        Effects *fx);
static void refuse(ServiceServer *server, LinkId link, ServiceReply *reply,
                   Effects *fx);
static bool may_read_past_log(const ServiceServer *server);
static bool apply(ServiceServer *server, ServicePart *part, uint64_t index,
                  const ServiceCommand *command, ServiceReply *reply);
COLD static void halt_lacking(ServiceServer *server, uint64_t number,
                              Effects *fx);
static void push(ServiceServer *server, Pending pending);

void
service_server_begin(ServiceServer *server)
{
    service_clients_begin(server->clients);
    if (server->trash->len > 0) {
        g_ptr_array_set_size(server->trash, 0);
    }
}

void
service_server_handle(ServiceServer *server, const Input *input, Effects *fx)
{
    if (input->kind == INPUT_MESSAGE &&
        input->message.channel != CHANNEL_RAFT &&
        link_is_stream(input->message.link)) {
        on_bytes(server, input->message.link, input->message.bytes, fx);
    } else if (input->kind == INPUT_LINK &&
               link_channel(input->link.link) != CHANNEL_RAFT) {
        service_clients_link(server->clients, input->link.link,
                             input->link.state, fx);
    } else if (input->kind == INPUT_MEMORY) {
        server->pending_budget = input->memory.budget / 4;
    } else if (input->kind == INPUT_LOCAL) {
        on_request(server, service_clients_local(input->local.from),
                   input->local.bytes, fx);
    }
}

static void
on_bytes(ServiceServer *server, LinkId link, Slice bytes, Effects *fx)
{
    Slice request;

    service_clients_feed(server->clients, link, bytes);
    while (service_clients_next(server->clients, link, &request, fx)) {
        on_request(server, link, request, fx);
    }
}

static void
read_state(ServiceServer *server, ServicePart *part, Slice request,
           ServiceReply *reply)
{
    apply(server, part, server->raft->applied_index,
          &(ServiceCommand){.request = request,
                            .time = server->group.time,
                            .steady = server->group.steady.time},
          reply);
    reply->index = server->raft->applied_index;
}

static bool
decode(const Service *service, Slice bytes, ServiceRequest *request)
{
    return service->decode != NULL
               ? service->decode(bytes, request)
               : service->decode_for(service, bytes, request);
}

/* Returns true, and fills in @reply, if a member is older than @revision. */
static bool
is_too_new(const ServiceServer *server, unsigned revision, ServiceReply *reply)
{
    const ServiceGroup *group = &server->group;
    char text[80];

    if (server->raft->host == NULL || server->raft->role != RAFT_LEADER) {
        return false;
    }
    for (const ServicePart *at = group->parts; at < group->parts + group->count;
         at++) {
        NodeId old = at->service->outdated != NULL
                         ? at->service->outdated(at->state, revision)
                         : 0;

        if (old != 0) {
            g_snprintf(text, sizeof(text),
                       "node %u is too old for this; upgrade or remove it",
                       old);
            reply->status = SERVICE_MISMATCH;
            reply->value = slice_keep(slice_text(text));
            return true;
        }
    }
    return false;
}

static uint64_t
heard_at(const Raft *raft, NodeId id)
{
    return id == raft->self ? raft->now : raft->peers[id].heard_at;
}

/* Clients stay with a busy node, so a leader that is cut off is not busy. */
static bool
may_be_busy(const Raft *raft)
{
    return raft->now - raft_quorum_value(raft, heard_at) <=
               raft->settings.election_timeout.high &&
           !BUG(KV_BACKLOG_GROWS);
}

/* Returns true if a request waits too long. With @of_clients, heartbeats and
 * leases of members do not count. They are never refused, so they would keep
 * clients out of a slow cluster. */
static bool
waits_too_long(const ServiceServer *server, bool of_clients)
{
    Raft *raft = server->raft;
    ControllerTime time = raft_samples_time(raft);
    SimTime fixed = server->settings->pending_wait;
    uint64_t arrived = 0;

    for (uint64_t i = server->pending_first; i != server->pending_end; i++) {
        const Pending *one = &server->pending[i & server->pending_mask];
        SimTime waited = raft->now - one->proposed_at;

        if (waited <= (fixed ?: time.timeout)) {
            break;
        }
        if (fixed == 0 && arrived == 0 && !BUG(KV_SHEDS_WITHOUT_BACKLOG)) {
            uint64_t later = server->pending_end - 1 - i;

            /* Thousands may wait only for a disk, so the loop skips them. */
            arrived = raft_samples_arrived(raft);
            i += later - MIN(later, raft->log.last_index - arrived);
        }
        if (one->index > arrived &&
            (!of_clients || link_is_stream(one->link))) {
            return may_be_busy(raft) &&
                   (fixed != 0 ||
                    controller_finds_backlog(&raft->controller, time, waited));
        }
    }
    return false;
}

bool
service_server_is_behind(const ServiceServer *server)
{
    return waits_too_long(server, false);
}

static bool
is_overloaded(ServiceServer *server)
{
    Raft *raft = server->raft;

    return (raft->role == RAFT_LEADER && server->settings->pending_wait == 0 &&
            (!controller_admits(&raft->controller, raft_samples_time(raft)) ||
             raft_samples_inherit_backlog(raft)) &&
            may_be_busy(raft)) ||
           waits_too_long(server, true);
}

/* As service_permit(). Appends request->redaction to @bytes if it applies. */
static bool
is_allowed(ServiceServer *server, const ServicePart *part, LinkId link,
           ServiceRequest *request, Slice *bytes, ServiceReply *reply)
{
    if (!service_permit(server->permits, server->raft, part, link, request,
                        reply)) {
        g_ptr_array_add(server->trash, reply->value.owner);
        return false;
    }
    if (request->redaction.size > 0 &&
        !permit_check(server->permits,
                      &(PermitRequest){link, PERMIT_RUN, "", .quiet = true})) {
        Bytes *both = bytes_new(bytes->size + request->redaction.size);

        memcpy(mempcpy(both->data, bytes->data, bytes->size),
               request->redaction.data, request->redaction.size);
        g_ptr_array_add(server->trash, both);
        *bytes = slice_bytes(both);
    }
    return true;
}

static void
on_request(ServiceServer *server, LinkId link, Slice bytes, Effects *fx)
{
    uint64_t serial = service_clients_serial(server->clients, link);
    ServiceRequest request = {0};
    ServiceReply reply = {0};
    uint64_t waiting =
        server->pending_bytes + service_reads_bytes(server->reads);
    uint64_t index, number;
    ServicePart *part;

    if (service_members_asked(bytes)) {
        service_members_answer(server->raft, server->group.owns_members,
                               server->permits, link, bytes, &reply, fx);
        if (reply.value.owner != NULL) {
            g_ptr_array_add(server->trash, reply.value.owner);
        }
        service_clients_answer(server->clients, link, &reply, fx);
        return;
    }
    part = service_group_route(&server->group, link, &bytes);
    if (part == NULL || !decode(part->service, bytes, &request)) {
        reply.status = SERVICE_INVALID;
    } else if (server->permits != NULL &&
               !is_allowed(server, part, link, &request, &bytes, &reply)) {
        /* @reply has the reason. */
    } else if (request.reads && may_read_past_log(server)) {
        apply(server, part, 0, &(ServiceCommand){.request = bytes}, &reply);
    } else if (waiting + bytes.size > server->settings->pending_max &&
               !BUG(KV_PENDING_UNBOUNDED)) {
        reply.status = SERVICE_BUSY;
        SOMETIMES(fx, KV_BUSY);
    } else if (waiting > 0 && waiting + bytes.size > server->pending_budget) {
        reply.status = SERVICE_BUSY;
        SOMETIMES(fx, MEMORY_SHORT);
    } else if (request.once && service_members_outdated(server->raft, &reply)) {
        g_ptr_array_add(server->trash, reply.value.owner);
    } else if (G_UNLIKELY(server->group.leads) &&
               (part->service->steady || request.once) &&
               server->raft->role == RAFT_LEADER &&
               !service_steady_leads(&server->group.steady, server->raft)) {
        reply.status = SERVICE_BUSY;
        reply.value = slice_text("the new leader has committed nothing yet");
    } else if (request.revision > 0 &&
               is_too_new(server, request.revision, &reply)) {
        g_ptr_array_add(server->trash, reply.value.owner);
    } else if (request.peeks && request.reads &&
               server->raft->role == RAFT_LEADER) {
        read_state(server, part, bytes, &reply);
    } else if (request.reads && (number = raft_read(server->raft)) != 0) {
        service_reads_add(
            server->reads,
            (ServiceRead){number, request.id, link, serial, bytes, part}, fx);
        return;
    } else if (link_is_stream(link) && is_overloaded(server)) {
        reply.status = SERVICE_BUSY;
        reply.value = slice_text("earlier requests wait too long for a commit");
        SOMETIMES(fx, KV_BUSY);
    } else if ((index = propose(server, part->service->number, &request, bytes,
                                fx)) != 0) {
        if (!BUG(KV_ANSWER_EARLY) || !request.blind) {
            ControllerKind kind = link_is_stream(link) ? CONTROLLER_CLIENT
                                  : request.urgent     ? CONTROLLER_URGENT
                                                       : CONTROLLER_OTHER;

            push(server,
                 (Pending){index, request.id, link, serial, bytes.size,
                           server->raft->now,
                           permit_describe(server->permits, &request.permit),
                           request.created,
                           controller_add(&server->raft->controller, kind,
                                          bytes.size)});
            return;
        }
    } else {
        refuse(server, link, &reply, fx);
    }
    reply.id = request.id;
    service_clients_answer(server->clients, link, &reply, fx);
}

/* Answers a request of an earlier step, unless its stream has ended. */
static void
answer_later(ServiceServer *server, LinkId link, uint64_t serial,
             ServiceReply *reply, Effects *fx)
{
    if (service_clients_serial(server->clients, link) == serial) {
        service_clients_answer(server->clients, link, reply, fx);
    }
}

static void
refuse(ServiceServer *server, LinkId link, ServiceReply *reply, Effects *fx)
{
    uint64_t value = link_peer(link);

    if (link_is_stream(link)) {
        effects_probe(fx, PROBE_RAFT_REFUSE, &value, 1, slice_of(NULL, 0));
    }
    reply->status = SERVICE_NOT_LEADER;
    /* A leader that is stopping must not send the client back to itself. */
    reply->leader =
        server->raft->leader == server->raft->self ? 0 : server->raft->leader;
    reply->value =
        service_permit_hint(server->permits, server->raft, link, reply->leader);
}

/* Gives a request to Raft. Returns the index of its entry, or 0 if this node is
 * not the leader. */
static uint64_t
propose(ServiceServer *server, ServiceNumber number,
        const ServiceRequest *request, Slice bytes, Effects *fx)
{
    ServiceCommand command;
    uint64_t index;
    Bytes *data;

    if (number == SERVICE_KV && !request->once) {
        return raft_propose(server->raft, RAFT_COMMAND, bytes, fx);
    }
    command = (ServiceCommand){
        .request = bytes,
        .session = request->session,
        .serial = request->serial,
        .subscribes = request->subscribes,
        .after = request->after,
        .once = request->once,
        .acknowledged = request->acknowledged,
        .time = service_clock_now(&server->group, server->raft)};
    if (server->group.by_number[number]->service->steady) {
        command.steady = server->group.steady.time;
        command.lifetime =
            request->subscribes ? server->settings->subscriber_timeout : 0;
    }
    if (request->once && request->session == 0) {
        command.lifetime = service_sessions_mark(
            server->settings->session_timeout, request->owner);
        command.sessions_max = server->settings->sessions_max;
    }
    if (request->revision > 0 && server->raft->host != NULL) {
        number += SERVICE_REVISED;
    }
    data = service_log_pack(number, &command);
    index = raft_propose(server->raft, RAFT_SERVICE, slice_bytes(data), fx);
    bytes_unref(data);
    return index;
}

/* Returns true if a read may be answered without the log. Only planted bugs do
 * that: the state of this node may be old. */
static bool
may_read_past_log(const ServiceServer *server)
{
    return BUG(KV_READ_LOCAL) ||
           (BUG(KV_READ_UNCONFIRMED) && server->raft->role == RAFT_LEADER);
}

static bool
admit(ServicePart *part, uint64_t index, ServiceCommand command,
      ServiceReply *reply)
{
    if (part->service->steady) {
        command.time = command.steady;
    }
    return service_sessions_admit(part->sessions, index, &command, reply);
}

/* Carries out the command at @index, and keeps the value of the answer for this
 * step. Returns false if the service has not got the command. */
static bool
apply(ServiceServer *server, ServicePart *part, uint64_t index,
      const ServiceCommand *command, ServiceReply *reply)
{
    bool applied = false;

    if (G_UNLIKELY(command->subscribes)) {
        service_events_answer(part->events, index, command, reply);
    } else if (!command->once || admit(part, index, *command, reply)) {
        part->service->apply(part->state, command, reply);
        applied = true;
    }
    if (G_UNLIKELY(reply->event != NULL)) {
        g_ptr_array_add(server->trash, bytes_ref(reply->event));
        service_events_add(part->events, index, reply->event);
    }
    if (reply->value.owner != NULL) {
        g_ptr_array_add(server->trash, reply->value.owner);
    }
    return applied;
}

/* Carries out a command of a service with steady time, and states it. Returns
 * the same as apply(). */
static bool
apply_steady(ServiceServer *server, ServicePart *part, uint64_t index,
             const ServiceCommand *command, ServiceReply *reply, Effects *fx)
{
    uint64_t values[6] = {part->service->number, index, [4] = command->steady,
                          command->time};
    bool applied;

    service_steady_follow(&server->group.steady, server->raft, command->steady);
    service_events_advance(part->events, command->steady);
    applied = apply(server, part, index, command, reply);
    if (applied && part->service->number == SERVICE_DECLARED &&
        server->raft->host == NULL) {
        uint64_t call[] = {hash_slice(&reply->value),
                           command->session,
                           command->serial,
                           index,
                           0,
                           CALL_FACT_APPLIED};

        effects_probe(fx, PROBE_CALL, call, 6, command->request);
    }
    if (reply->event != NULL) {
        effects_probe(fx, PROBE_SERVICE_EVENT, values, 2,
                      slice_bytes(reply->event));
    }
    values[2] = reply->status;
    values[3] = reply->index;
    effects_probe(fx, PROBE_SERVICE_COMMAND, values, 6, command->request);
    return applied;
}

/* Other nodes apply the command, so this one must not go on without it. */
static void
halt_lacking(ServiceServer *server, uint64_t number, Effects *fx)
{
    char *reason = effects_alloc(fx, RAFT_REASON_MAX);

    service_group_say_lacking("the log", number, reason, RAFT_REASON_MAX);
    raft_halt(server->raft, reason, fx);
}

/* @reply is NULL if the service has not got the command, as for a repetition.
 */
static void
audit(ServiceServer *server, const Pending *pending, const ServiceReply *reply)
{
    if (reply != NULL && reply->status == SERVICE_OK) {
        permit_log(server->permits, pending->audit,
                   pending->created ? pending->created(reply->value) : 0);
    } else {
        g_free(pending->audit);
    }
}

static void
machine_apply(void *self, uint64_t index, const RaftEntry *entry, Effects *fx)
{
    ServiceServer *server = self;
    ServiceCommand command;
    uint64_t number = service_group_plain(service_log_read(entry, &command),
                                          &server->group.revised);
    ServicePart *part = service_group_find(&server->group, number);
    ServiceReply reply = {0};
    Pending *pending;
    bool applied = false;

    if (G_UNLIKELY(server->raft->phase == RAFT_HALTED)) {
        return;
    }
    if (BUG(KV_SKIP_AFTER_RESTART) && server->restored) {
        server->restored = false;
        reply.status = SERVICE_INVALID;
    } else if (part != NULL) {
        server->group.time = command.time =
            MAX(server->group.time, command.time);
        if (BUG(SESSION_LOCAL_CLOCK) && command.once) {
            command.time = server->raft->input->wall;
        }
        if (G_UNLIKELY(part->service->steady)) {
            applied = apply_steady(server, part, index, &command, &reply, fx);
        } else {
            applied = apply(server, part, index, &command, &reply);
        }
        if (command.once) {
            service_sessions_answer(part->sessions, index, &command, &reply,
                                    fx);
        }
    } else if (number == SERVICE_CLOCK && server->group.rewinds) {
        service_clock_apply(&server->group, index, command.time, fx);
    } else if (number != UINT64_MAX) {
        halt_lacking(server, number, fx);
        return;
    } else {
        reply.status = SERVICE_INVALID; /* malformed: all nodes skip it */
    }
    if (server->pending_first == server->pending_end) {
        return;
    }
    pending = &server->pending[server->pending_first & server->pending_mask];
    if (pending->index != index) {
        g_assert(pending->index > index);
        return;
    }
    g_assert(server->pending_bytes >= pending->size);
    server->pending_first++;
    server->pending_bytes -= pending->size;
    controller_commit(
        &server->raft->controller, raft_samples_time(server->raft),
        pending->entry, server->raft->now - pending->proposed_at,
        server->pending_first == server->pending_end ||
            server->pending[server->pending_first & server->pending_mask]
                    .index > server->raft->commit_index);
    if (G_UNLIKELY(pending->audit != NULL)) {
        audit(server, pending, applied ? &reply : NULL);
    }
    reply.id = pending->id;
    reply.index = reply.index != 0 ? reply.index : index;
    answer_later(server, pending->link, pending->serial, &reply, fx);
}

/* Called when the role has changed. A node that no longer leads cannot know
 * what becomes of the commands it proposed, and tells the clients so. */
static void
machine_role(void *self, Effects *fx)
{
    ServiceServer *server = self;

    if (server->raft->role == RAFT_LEADER) {
        g_assert(server->pending_first == server->pending_end);
        return;
    }
    if (server->pending_first != server->pending_end) {
        SOMETIMES(fx, KV_OUTCOME_UNKNOWN);
    }
    if (BUG(KV_PENDING_FORGOTTEN)) {
        server->pending_first = server->pending_end;
        server->pending_bytes = 0;
    }
    while (server->pending_first != server->pending_end) {
        Pending *pending =
            &server->pending[server->pending_first++ & server->pending_mask];
        ServiceReply reply = {.id = pending->id,
                              .status = BUG(KV_UNKNOWN_IS_NO)
                                            ? SERVICE_NOT_LEADER
                                            : SERVICE_UNKNOWN};

        server->pending_bytes -= pending->size;
        permit_log(server->permits, pending->audit, 0);
        answer_later(server, pending->link, pending->serial, &reply, fx);
    }
    g_assert(server->pending_bytes == 0);
}

/* Carries out the reads up to @number in the state as it is now, or refuses
 * them. */
static void
machine_read(void *self, uint64_t number, bool good, Effects *fx)
{
    ServiceServer *server = self;
    uint64_t index = server->raft->applied_index;
    uint64_t values[2] = {number, index};
    ServiceRead read;

    if (good) {
        effects_probe(fx, PROBE_READ, values, 2, slice_of(NULL, 0));
    }
    while (service_reads_take(server->reads, number, &read)) {
        ServiceReply reply = {0};

        if (good) {
            read_state(server, read.part, read.request, &reply);
        } else {
            refuse(server, read.link, &reply, fx);
        }
        reply.id = read.id;
        answer_later(server, read.link, read.serial, &reply, fx);
        g_ptr_array_add(server->trash, read.request.owner);
    }
}

static void *
machine_freeze(void *self)
{
    ServiceServer *server = self;

    return service_album_new(&server->group);
}

static size_t
machine_frozen_read(void *frozen, uint8_t *out, size_t size)
{
    return service_album_read(frozen, out, size);
}

static void
machine_frozen_free(void *frozen)
{
    service_album_free(frozen);
}

static bool
machine_restore(void *self, Slice bytes)
{
    ServiceServer *server = self;
    ServiceGroup *group = &server->group;
    bool good = service_album_restore(group, bytes);
    SimTime steady = 0;

    server->restored = true;
    for (unsigned i = 0; i < group->count; i++) {
        steady = MAX(steady, service_events_time(group->parts[i].events));
    }
    if (steady > 0) {
        service_steady_follow(&group->steady, server->raft, steady);
    }
    return good;
}

static void
machine_from_backup(void *self, uint64_t gap)
{
    ServiceGroup *group = &((ServiceServer *)self)->group;

    for (unsigned i = 0; i < group->count; i++) {
        if (group->parts[i].service->from_backup != NULL) {
            group->parts[i].service->from_backup(group->parts[i].state, gap);
        }
    }
}

static void
machine_explain(void *self, Slice bytes, char *reason, size_t size)
{
    ServiceServer *server = self;

    service_album_explain(&server->group, bytes, reason, size);
}

static uint64_t
machine_digest(void *self)
{
    ServiceServer *server = self;

    return service_album_digest(&server->group);
}

const RaftMachine service_server_machine = {
    .apply = machine_apply,
    .role = machine_role,
    .read = machine_read,
    .freeze = machine_freeze,
    .frozen_read = machine_frozen_read,
    .frozen_free = machine_frozen_free,
    .restore = machine_restore,
    .from_backup = machine_from_backup,
    .explain = machine_explain,
    .digest = machine_digest,
};

static void
push(ServiceServer *server, Pending pending)
{
    uint64_t size = server->pending_mask + 1;

    if (server->pending_end - server->pending_first == size) {
        Pending *grown = g_new(Pending, size * 2);

        for (uint64_t i = server->pending_first; i < server->pending_end; i++) {
            grown[i & (size * 2 - 1)] =
                server->pending[i & server->pending_mask];
        }
        g_free(server->pending);
        server->pending = grown;
        server->pending_mask = size * 2 - 1;
    }
    server->pending[server->pending_end++ & server->pending_mask] = pending;
    server->pending_bytes += pending.size;
}

void
service_server_attach(ServiceServer *server, Raft *raft)
{
    server->raft = raft;
    if (raft->host != NULL) {
        service_clients_sign(server->clients, raft->self);
    }
}

ServiceGroup *
service_server_group(ServiceServer *server)
{
    return &server->group;
}

ServiceClients *
service_server_clients(ServiceServer *server)
{
    return server->clients;
}

ServiceServer *
service_server_new(const Service *const *services, unsigned count,
                   const ServiceSettings *settings, Permits *permits)
{
    ServiceServer *server = g_new0(ServiceServer, 1);

    service_group_init(&server->group, services, count);
    server->settings = settings;
    server->permits = permits;
    server->clients = service_clients_new(
        MAX(server->group.request_max, SERVICE_MEMBERS_MAX));
    server->reads = service_reads_new();
    server->pending = g_new(Pending, 64);
    server->pending_mask = 63;
    server->pending_budget = UINT64_MAX;
    server->trash = g_ptr_array_new_with_free_func((GDestroyNotify)bytes_unref);
    return server;
}

void
service_server_free(ServiceServer *server)
{
    for (uint64_t i = server->pending_first; i < server->pending_end; i++) {
        permit_log(server->permits,
                   server->pending[i & server->pending_mask].audit, 0);
    }
    service_clients_free(server->clients);
    service_reads_free(server->reads);
    g_ptr_array_unref(server->trash);
    g_free(server->pending);
    service_group_clear(&server->group);
    g_free(server);
}
