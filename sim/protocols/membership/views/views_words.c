/* SPDX-License-Identifier: Apache-2.0 */
/* The notes of the chart, and the lines of `seedbed replay --until`. */
#include "sim/protocols/membership/views/views_words.h"

#define FAULT_TEXT_MAX  48u /* a longer text is replaced by the fault's kind */
#define MEMBERS_SHOWN   12u
#define OBSERVERS_SHOWN 5u

const char *const views_words_beliefs[] = {
    NULL,      "falsely dead", "falsely suspect", "dead",
    "suspect", "left",         "alive",           "unknown"};

static double
seconds(SimTime at)
{
    return (double)at / 1e9;
}

const char *
views_words_fault(const Fact *fact)
{
    FaultKind kind = (FaultKind)fact->fault_kind;

    switch (kind) {
    case FAULT_PAUSE:
        return "paused";
    case FAULT_BLOCK:
        return "blocked: hears no answers, and its own messages wait";
    case FAULT_BLOCK_SEND:
        return "blocked: its own messages wait";
    case FAULT_BLOCK_RECEIVE:
        return "blocked: hears no answers";
    default:
        return fault_kind_is(kind, FAULT_LINKS) &&
                       strlen(fact->text) <= FAULT_TEXT_MAX
                   ? fact->text
                   : fault_kind_name(kind);
    }
}

/* Appends "n3 (blocked)". */
static void
put_node(GString *out, NodeId id, const ViewsStep *truth)
{
    g_string_append_printf(out, "n%u ", id);
    if (truth->text != NULL) {
        g_string_append_printf(out, "(%.*s)", (int)strcspn(truth->text, " :"),
                               truth->text);
    } else {
        g_string_append(out, truth->state == TRUTH_RUNNING ? "(running)"
                             : truth->state == TRUTH_DOWN
                                 ? "(down)"
                                 : "(not in the group)");
    }
}

/* Appends what followed the first accusation, in the order of time. */
static void
put_course(GString *out, NodeId member, const ViewsCase *told)
{
    struct {
        SimTime at; /* 0: nothing is left to tell */
        const char *before;
        unsigned number;
        const char *after;
    } parts[] = {{told->most > 1 ? told->most_at : 0, "The accusation reaches ",
                  told->most, "views by"},
                 {told->declared > told->began ? told->declared : 0, "n",
                  told->declarer, "declares it dead at"},
                 {told->refuted, "n", member, "refutes at"}};

    for (;;) {
        unsigned next = 0;

        for (unsigned i = 1; i < G_N_ELEMENTS(parts); i++) {
            if (parts[next].at == 0 ||
                (parts[i].at != 0 && parts[i].at < parts[next].at)) {
                next = i;
            }
        }
        if (parts[next].at == 0) {
            return;
        }
        g_string_append_printf(out, " %s%u %s %.3f s.", parts[next].before,
                               parts[next].number, parts[next].after,
                               seconds(parts[next].at));
        parts[next].at = 0;
    }
}

void
views_words_case(GString *out, NodeId member, const ViewsCase *told)
{
    bool at_once = told->declared == told->began;

    g_string_append_printf(out, "At %.3f s ", seconds(told->began));
    put_node(out, told->accuser, &told->accuser_truth);
    g_string_append_printf(out, " %s%s ", told->mistaken ? "falsely " : "",
                           at_once ? "considers" : "suspects");
    put_node(out, member, &told->truth);
    g_string_append(out, at_once ? " dead." : ".");
    if (!told->mistaken && told->truth.state == TRUTH_RUNNING) {
        g_string_append_printf(out, " n%u was away earlier.", member);
    }
    put_course(out, member, told);
    if (told->most == 1) {
        g_string_append(out, " No other node agrees.");
    }
    if (told->ended != 0) {
        g_string_append_printf(out, " The last accusation ends at %.3f s.",
                               seconds(told->ended));
    } else {
        g_string_append(out, " It is still accused at the end.");
    }
}

/* Returns how many other nodes have @belief about the name @member. If @names
 * is not NULL, appends the first of them. */
static unsigned
believers(const Views *views, NodeId member, ViewsBelief belief, GString *names)
{
    unsigned count = 0;

    for (NodeId id = 1; id <= views->node_count; id++) {
        const ViewsNode *node = &views->nodes[id];

        if (node->view != NULL && node->name != member &&
            views_past_belief(&node->view[member]) == belief &&
            ++count <= OBSERVERS_SHOWN && names != NULL) {
            g_string_append_printf(names, " n%u", id);
        }
    }
    return count;
}

static void
put_beliefs(GString *out, const Views *views, NodeId member)
{
    const char *separator = "";

    for (ViewsBelief belief = BELIEF_FALSE_DEAD; belief <= BELIEF_UNKNOWN;
         belief++) {
        g_autoptr(GString) names = g_string_new(NULL);
        unsigned count = believers(views, member, belief, names);

        if (count > 0) {
            g_string_append_printf(out, "%s %s for%s", separator,
                                   views_words_beliefs[belief], names->str);
            separator = ";";
        }
        if (count > OBSERVERS_SHOWN) {
            g_string_append_printf(out, " and %u more",
                                   count - OBSERVERS_SHOWN);
        }
    }
}

void
views_words_waiting(const Views *views, CheckWaitEach each, void *data)
{
    for (NodeId member = 1, told = 0;
         views->stated && member <= views->node_count && told < MEMBERS_SHOWN;
         member++) {
        bool runs = views->names[member].bearers > 0;
        unsigned wrong = 0;

        for (ViewsBelief belief = BELIEF_FALSE_DEAD; belief <= BELIEF_UNKNOWN;
             belief++) {
            if (runs ? belief != BELIEF_ALIVE
                     : belief == BELIEF_ALIVE || belief == BELIEF_SUSPECT) {
                wrong += believers(views, member, belief, NULL);
            }
        }
        if (wrong > 0) {
            g_autoptr(GString) text =
                g_string_new(runs ? "runs, but is" : "is gone, but is");

            put_beliefs(text, views, member);
            for (NodeId id = 1, shown = 0; id <= views->node_count; id++) {
                const ViewsNode *node = &views->nodes[id];
                SimTime ping = node->pinged ? node->pinged[member] : 0;

                if (node->view != NULL &&
                    views_past_belief(&node->view[member]) ==
                        BELIEF_FALSE_DEAD &&
                    shown++ < 3) {
                    g_string_append_printf(
                        text, "\n%10sdead for n%u since %.3f s", "", id,
                        seconds(node->view[member].changed));
                    if (ping != 0) {
                        g_string_append_printf(
                            text, ", which last pinged it at %.3f s",
                            seconds(ping));
                    }
                }
            }
            each(data, "member", member, member, text->str);
            told++;
        }
    }
}

void
views_words_now(GString *out, const Views *views)
{
    g_autoptr(GString) lines = g_string_new(NULL);
    unsigned observers = 0, others = 0;

    if (!views->stated) {
        return;
    }
    for (NodeId id = 1; id <= views->node_count; id++) {
        observers += views->nodes[id].view != NULL;
    }
    if (observers == 0) {
        g_string_append(out, "  views     no node has a view\n");
        return;
    }
    for (NodeId member = 1; member <= views->node_count; member++) {
        unsigned bearers = views->names[member].bearers;

        if ((bearers == 0 ||
             believers(views, member, BELIEF_ALIVE, NULL) + bearers <
                 observers) &&
            ++others <= MEMBERS_SHOWN) {
            g_string_append_printf(lines, "            member %u%s:", member,
                                   bearers == 0 ? " (down or not in the group)"
                                                : "");
            put_beliefs(lines, views, member);
            g_string_append_c(lines, '\n');
        }
    }
    g_string_append_printf(
        out,
        "  views     %u of %u members take part and are alive in all views\n%s",
        views->node_count - others, views->node_count, lines->str);
    if (others > MEMBERS_SHOWN) {
        g_string_append_printf(out, "            ... and %u more member%s\n",
                               others - MEMBERS_SHOWN,
                               others - MEMBERS_SHOWN == 1 ? "" : "s");
    }
}
