/* SPDX-License-Identifier: Apache-2.0 */
/* Requests and snapshots. A snapshot shares the packed cards of the board, so
 * it packs only the tasks that have changed. */
#include "nodes/scheduler/scheduler.h"

#include <string.h>

#include "nodes/bugs.h"
#include "nodes/scheduler/lifecycle.h"
#include "nodes/scheduler/listing.h"

typedef struct Frozen {
    GPtrArray *parts; /* Bytes */
    unsigned next;
    Slice unread; /* of the part before `next` */
} Frozen;

/* A task can read all files of its node. So a client that may run tasks may
 * also see those of others. */
static PermitRequest
permit_for(const TaskRequest *own)
{
    unsigned needs = own->verb <= TASK_NEXT     ? PERMIT_READ | PERMIT_RUN
                     : own->verb == TASK_SUBMIT ? PERMIT_RUN
                     : own->verb == TASK_CANCEL ? PERMIT_RUN | PERMIT_ADMINISTER
                                                : PERMIT_ADMINISTER;

    if (own->verb == TASK_OPEN) {
        return (PermitRequest){.needs = PERMIT_RUN,
                               .act = "open a session to submit tasks",
                               .scope = PERMIT_ANY};
    }
    /* Such a list has only the workers. The tool needs it to wait for a drain.
     */
    if (own->verb == TASK_LIST && own->task >= INT64_MAX) {
        needs |= PERMIT_ADMINISTER;
    }
    return (PermitRequest){.needs = needs,
                           .either = true,
                           .act = task_wire_verbs[own->verb],
                           .name = slice_text("(tasks)"),
                           .number = own->task};
}

static uint64_t
submitted(Slice answer)
{
    g_autoptr(TaskReceipt) receipt = task_wire_receipt(answer);

    return receipt != NULL ? receipt->task : 0;
}

static bool
decode(Slice bytes, ServiceRequest *request)
{
    g_autoptr(TaskRequest) own = task_wire_request(bytes);

    if (own == NULL) {
        return false;
    }
    *request = (ServiceRequest){.id = own->id,
                                .reads = own->verb <= TASK_GET,
                                .peeks = own->peek,
                                .subscribes = own->verb == TASK_NEXT,
                                .after = own->after,
                                .once = own->verb == TASK_OPEN ||
                                        (own->verb == TASK_SUBMIT &&
                                         own->session != 0 &&
                                         !BUG(TASK_SUBMITTED_TWICE)),
                                .session = own->session,
                                .serial = own->serial,
                                .acknowledged = own->acknowledged,
                                .permit = permit_for(own)};
    if (request->reads) {
        request->redaction = slice_text("\xd0\x02\x01"); /* Request.redact */
    }
    request->created = own->verb == TASK_SUBMIT ? submitted : NULL;
    request->urgent = own->verb >= TASK_START && own->verb != TASK_RENEW &&
                      !BUG(TASK_REPORTS_WAIT);
    request->revision = task_wire_is_recent(own->spec);
    return own->verb < TASK_RULES;
}

static void
apply(void *state, const ServiceCommand *command, ServiceReply *reply)
{
    g_autoptr(TaskRequest) request = task_wire_request(command->request);

    if (request != NULL && request->verb >= TASK_SUBMIT) {
        lifecycle_apply(state, request, command, reply);
    } else if (request != NULL && request->verb <= TASK_GET) {
        listing_answer(state, request, command, reply);
    } else {
        reply->status = SERVICE_INVALID;
    }
}

static void
rewind_crons(void *state, G_GNUC_UNUSED SimTime from, SimTime to)
{
    lifecycle_submit_rewind(state, to);
}

static void *
make(void)
{
    Board *board = g_new(Board, 1);

    board_init(board, NULL);
    return board;
}

static void
destroy(void *state)
{
    board_clear(state);
    g_free(state);
}

static uint64_t
digest(void *state)
{
    return board_digest(state);
}

static void *
freeze(void *state)
{
    TaskListing listing = SEEDBED__SCHEDULER__LISTING__INIT;
    Frozen *frozen = g_new0(Frozen, 1);
    Board *board = state;
    uint64_t hash = board_digest(board);

    g_assert(hash == board->sum + service_message_hash(board->head));
    listing.head = board->head;
    frozen->parts = g_ptr_array_new_with_free_func((GDestroyNotify)bytes_unref);
    g_ptr_array_add(frozen->parts, service_message_pack(&listing));
    BOARD_EACH (at, board->cards) {
        const Card *card = g_tree_node_value(at);

        g_ptr_array_add(frozen->parts, bytes_ref(card->packed));
    }
    return frozen;
}

static size_t
frozen_read(void *self, uint8_t *out, size_t size)
{
    Frozen *frozen = self;
    size_t done = 0;

    while (done < size &&
           (frozen->unread.size > 0 || frozen->next < frozen->parts->len)) {
        size_t count;

        if (frozen->unread.size == 0) {
            frozen->unread = slice_bytes(frozen->parts->pdata[frozen->next++]);
        }
        count = MIN(size - done, frozen->unread.size);
        memcpy(out + done, frozen->unread.data, count);
        frozen->unread = slice_sub(frozen->unread, count, SIZE_MAX);
        done += count;
    }
    return done;
}

static void
frozen_free(void *self)
{
    Frozen *frozen = self;

    g_ptr_array_unref(frozen->parts);
    g_free(frozen);
}

static bool
restore(void *state, Slice bytes)
{
    TaskListing *listing = task_wire_listing(bytes);
    Board *board = state;
    TaskPolicy policy = board->policy;
    uint64_t margin = board->drift_margin;

    if (listing == NULL) {
        return false;
    }
    board_clear(board);
    board_init(board, listing);
    board->policy = policy;
    board->drift_margin = margin;
    return true;
}

/* The attempts of the old nodes end, and the leader logs the new ones. */
static void
from_backup(void *state, uint64_t gap)
{
    Board *board = state;

    board->head->last_token += gap;
    for (size_t i = 0; i < board->head->n_workers; i++) {
        board_worker(board, board->head->workers[i]->node)->mode =
            TASK_MODE_GONE;
    }
    board_refile(board, board->cards);
}

const Service scheduler_service = {
    .name = "scheduler",
    .number = SERVICE_SCHEDULER,
    .channel = CHANNEL_SCHEDULER,
    .request_max = TASK_REQUEST_MAX,
    .make = make,
    .free = destroy,
    .decode = decode,
    .apply = apply,
    .digest = digest,
    .freeze = freeze,
    .frozen_read = frozen_read,
    .frozen_free = frozen_free,
    .restore = restore,
    .from_backup = from_backup,
    .lead = scheduler_lead,
    .steady = true,
    .rewind = rewind_crons,
    .inspect = board_inspect,
};
