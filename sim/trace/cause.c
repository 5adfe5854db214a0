/* SPDX-License-Identifier: Apache-2.0 */
/* Each input names what it answers: a message has its id, a timer its name, a
 * completion its token. */
#include "sim/trace/cause.h"

#include "sim/engine/tcp.h"

static Cause of_link(const Record *record);
static Cause of_facts(const Record *record);
static bool has_effect(const Record *record, const Cause *cause);
static bool has_fact(const Record *record, const Cause *cause);
static bool is_send(const Fact *fact, const Cause *cause);

Cause
cause_of(const Record *record)
{
    NodeId self = event_cell(record->event);
    const Input *input = record->input;

    if (input == NULL) {
        return of_facts(record);
    }
    switch (input->kind) {
    case INPUT_MESSAGE:
        return (Cause){CAUSE_SEND, record->peer, record->message};
    case INPUT_TIMER:
        return (Cause){CAUSE_TIMER, self, input->timer.id};
    case INPUT_SYNCED:
        return (Cause){CAUSE_SYNC, self, input->synced.token};
    case INPUT_READ:
        return (Cause){CAUSE_READ, self, input->read.token};
    case INPUT_CHILD:
        return (Cause){CAUSE_SPAWN, self, input->child.token};
    case INPUT_LINK:
        return of_link(record);
    case INPUT_ROOM:
        return (Cause){CAUSE_SENT, self, input->room.link};
    case INPUT_START:
        return input->start.incarnation > 1 ? (Cause){CAUSE_CRASH, self, 0}
                                            : (Cause){CAUSE_NONE, 0, 0};
    default:
        return of_facts(record);
    }
}

/* A stream comes up or goes down when a packet of the peer arrives. It is reset
 * by an action of the peer, or because this end gave up. */
static Cause
of_link(const Record *record)
{
    const Event *event = record->event;
    NodeId self = event_cell(event);
    LinkId link = record->input->link.link;
    CauseKind kind = CAUSE_RESET;

    if (event->kind == EVENT_STREAM_RESET && event_from(event) == self) {
        return (Cause){CAUSE_SENT, self, link};
    }
    if (record->input->link.state == LINK_UP) {
        kind = CAUSE_UP;
    } else if (record->input->link.state == LINK_DOWN) {
        kind = CAUSE_DOWN;
    }
    return (Cause){kind, link_peer(link), link_far_end(link, self)};
}

/* For records without an input: a dropped message, a completed sync, the end of
 * a fault, a stream that tries again. */
static Cause
of_facts(const Record *record)
{
    for (unsigned i = 0; i < record->fact_count; i++) {
        const Fact *fact = &record->facts[i];

        switch (fact->kind) {
        case FACT_DROP:
            return (Cause){CAUSE_SEND, link_peer(fact->link), fact->message};
        case FACT_DURABLE:
            return (Cause){CAUSE_SYNC, fact->node, fact->token};
        case FACT_HEAL:
            return (Cause){CAUSE_FAULT, 0, fact->value};
        case FACT_SEND:
            return (Cause){CAUSE_RETRY, fact->node, fact->link};
        default:
            break;
        }
    }
    return (Cause){CAUSE_NONE, 0, 0};
}

bool
cause_match(const Cause *cause, const Record *record)
{
    return cause->kind != CAUSE_NONE &&
           (has_fact(record, cause) ||
            (record->input != NULL &&
             event_cell(record->event) == cause->node &&
             has_effect(record, cause)));
}

static bool
has_effect(const Record *record, const Cause *cause)
{
    for (unsigned i = 0; i < record->fx->count; i++) {
        const Effect *effect = &record->fx->items[i];

        switch (effect->kind) {
        case EFFECT_TIMER:
            if (cause->kind == CAUSE_TIMER && effect->timer.id == cause->id &&
                effect->timer.at != SIM_NEVER) {
                return true;
            }
            break;
        case EFFECT_SYNC:
            if (cause->kind == CAUSE_SYNC && effect->sync.token == cause->id) {
                return true;
            }
            break;
        case EFFECT_READ:
            if (cause->kind == CAUSE_READ && effect->disk.token == cause->id) {
                return true;
            }
            break;
        case EFFECT_SPAWN:
            if (cause->kind == CAUSE_SPAWN &&
                effect->child.token == cause->id) {
                return true;
            }
            break;
        case EFFECT_OPEN:
        case EFFECT_CLOSE:
            if (cause->kind == CAUSE_RESET &&
                effect->stream.link == cause->id) {
                return true;
            }
            break;
        default:
            break;
        }
    }
    return false;
}

static bool
has_fact(const Record *record, const Cause *cause)
{
    for (unsigned i = 0; i < record->fact_count; i++) {
        const Fact *fact = &record->facts[i];

        switch (fact->kind) {
        case FACT_SEND:
            if (is_send(fact, cause)) {
                return true;
            }
            break;
        case FACT_CRASH:
            if ((cause->kind == CAUSE_CRASH || cause->kind == CAUSE_RESET) &&
                fact->node == cause->node) {
                return true;
            }
            break;
        case FACT_FAULT:
            if (cause->kind == CAUSE_FAULT && fact->value == cause->id) {
                return true;
            }
            break;
        default:
            break;
        }
    }
    return false;
}

static bool
is_send(const Fact *fact, const Cause *cause)
{
    bool ours = fact->node == cause->node && fact->link == cause->id;
    bool arrives = fact->fate.copy_count > 0;

    switch (cause->kind) {
    case CAUSE_SEND:
        return fact->message == cause->id;
    case CAUSE_UP:
        return ours && arrives &&
               (fact->value == CHUNK_SYN || fact->value == CHUNK_SYN_ACK);
    case CAUSE_DOWN:
        return ours && arrives && fact->value == CHUNK_FIN;
    case CAUSE_RESET:
        return ours && arrives && fact->value == CHUNK_RESET;
    case CAUSE_RETRY:
    case CAUSE_SENT:
        return ours;
    default:
        return false;
    }
}

const char *
cause_words(CauseKind kind)
{
    static const char *const words[] = {
        [CAUSE_NONE] = "caused by",         [CAUSE_SEND] = "sent by",
        [CAUSE_TIMER] = "timer set by",     [CAUSE_SYNC] = "sync issued by",
        [CAUSE_READ] = "read issued by",    [CAUSE_UP] = "stream touched by",
        [CAUSE_DOWN] = "stream touched by", [CAUSE_RESET] = "stream touched by",
        [CAUSE_RETRY] = "sent again after", [CAUSE_SENT] = "after sending in",
        [CAUSE_CRASH] = "crashed in",       [CAUSE_FAULT] = "fault of",
        [CAUSE_SPAWN] = "child started by"};

    return words[kind];
}
