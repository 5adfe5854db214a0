/* SPDX-License-Identifier: Apache-2.0 */
/* Follows the statements of the nodes, and the faults that hit them. */
#include "sim/protocols/membership/views/views.h"
#include "sim/protocols/membership/views/views_companion.h"

bool
views_right(const Views *views, NodeId member, const ViewsEntry *entry)
{
    const ViewsNode *node = &views->nodes[entry->address];

    if (!views_live(entry)) {
        return views->names[member].bearers == 0;
    }
    return entry->state == PROBE_VIEW_ALIVE && node->view != NULL &&
           node->name == member &&
           node->view[member].metadata == entry->metadata;
}

static void
change_truth(Views *views, NodeId member)
{
    if (views->before_change != NULL) {
        views->before_change(views->listener, member);
    }
    views->names[member].changed = checks_now(views->checks);
}

static void
end(Views *views, ViewsNode *node)
{
    if (node->view != NULL) {
        change_truth(views, node->name);
        g_clear_pointer(&node->view, g_free);
        g_clear_pointer(&node->pinged, g_free);
        views->names[node->name].bearers--;
    }
}

static void
begin(Views *views, ViewsNode *node, NodeId name, unsigned known)
{
    end(views, node);
    change_truth(views, name);
    views->stated = true;
    node->name = name;
    node->began = node->back = checks_now(views->checks);
    node->view = g_new0(ViewsEntry, views->node_count + 1);
    node->size = known;
    views->met |= known > (name == 1);
    for (unsigned member = 1; member <= known; member++) {
        node->view[member] = (ViewsEntry){.address = (uint16_t)member,
                                          .state = PROBE_VIEW_ALIVE};
    }
    views->names[name].bearers++;
}

/* Returns true if the accusation in views->change, in the view of node @id, has
 * a reason. News of a failure may travel for long after the member is back. */
static bool
has_reason(Views *views, NodeId id)
{
    const ViewsChange *change = &views->change;
    const ViewsEntry *before = &change->before, *after = &change->after;
    const SimTime *pinged = views->nodes[id].pinged;
    ViewsNode *accused = &views->nodes[after->address];
    bool goes_on =
        views_accuses(before) && before->incarnation == after->incarnation;

    if (views_away(accused) || (change->accuser == id && !goes_on &&
                                pinged != NULL && pinged[change->member] != 0 &&
                                pinged[change->member] <= accused->back)) {
        accused->excused = MAX(accused->excused, after->incarnation + 1);
        return true;
    }
    return (goes_on && !before->mistaken) ||
           after->incarnation < accused->excused;
}

static void
change_view(Views *views, NodeId id, const uint64_t *values)
{
    ViewsNode *node = &views->nodes[id];
    ViewsChange *change = &views->change;
    ViewsEntry *entry = &node->view[values[0]];
    SimTime now = checks_now(views->checks);

    change->member = (NodeId)values[0];
    change->accuser = (NodeId)values[4];
    change->before = *entry;
    change->after = (ViewsEntry){
        .address = (uint16_t)values[1],
        .incarnation = values[2],
        .metadata = (uint32_t)values[3],
        .state = (uint8_t)values[5],
        .changed = now,
        .right_until =
            now > entry->changed && views_right(views, change->member, entry)
                ? now
                : entry->right_until};
    if (change->member != node->name) {
        bool dropped = !views_live(&change->after) &&
                       (views_live(entry) || entry->mistaken);

        views->met = true;
        change->after.mistaken = (dropped || views_accuses(&change->after)) &&
                                 !has_reason(views, id);
    } else if (change->after.metadata != entry->metadata) {
        change_truth(views, node->name);
    }
    *entry = change->after;
    node->size = node->size + views_live(entry) - views_live(&change->before);
    if (change->member == node->name && !views_live(entry)) {
        node->excused = MAX(node->excused, entry->incarnation + 1);
        end(views, node);
    }
}

/* Returns what is wrong with the values of @probe, or NULL. */
static const char *
malformed(const Views *views, NodeId id, const uint64_t *values, uint32_t probe)
{
    if (values[0] == 0 || values[0] > views->node_count) {
        return "with a name that is no node's number";
    }
    if (probe == PROBE_VIEW_START) {
        return values[1] > views->node_count && values[1] != PROBE_VIEW_NOBODY
                   ? "with more members than nodes"
               : values[3] > CHANNEL_MAX ? "with a channel that does not exist"
                                         : NULL;
    }
    if (views->nodes[id].name == 0) {
        return "before view.start";
    }
    if (probe == PROBE_VIEW &&
        (values[1] == 0 || values[1] > views->node_count)) {
        return "with an address that is no node's number";
    }
    return probe == PROBE_VIEW && values[5] > PROBE_VIEW_LEFT
               ? "with a state that is no ProbeView"
               : NULL;
}

static void
on_probe(void *family, NodeId id, const uint64_t *values, uint32_t probe)
{
    Views *views = family;
    ViewsNode *node = &views->nodes[id];
    const char *wrong = malformed(views, id, values, probe);

    views->change.member = 0;
    /* Only incarnations give an invariant something to judge. */
    checks_discount_facts(views->checks, probe != PROBE_VIEW ||
                                             values[2] == PROBE_VIEW_UNORDERED);
    if (wrong != NULL) {
        checks_violate(views->checks, "view-facts", id, "stated %s %s",
                       probe == PROBE_VIEW         ? "view"
                       : probe == PROBE_VIEW_START ? "view.start"
                                                   : "view.ping",
                       wrong);
    } else if (probe == PROBE_VIEW_START) {
        node->period = values[2];
        node->watches = values[1] != PROBE_VIEW_NOBODY;
        begin(views, node, (NodeId)values[0],
              node->watches ? (unsigned)values[1] : 0);
    } else if (node->view != NULL && probe == PROBE_VIEW) {
        change_view(views, id, values);
    } else if (node->view != NULL) {
        if (node->pinged == NULL) {
            node->pinged = g_new0(SimTime, views->node_count + 1);
        }
        node->pinged[values[0]] = checks_now(views->checks);
    }
}

static void
on_start(void *family, NodeId id)
{
    ((Views *)family)->nodes[id].name = 0;
}

static void
on_fact(void *family, const Fact *fact)
{
    Views *views = family;

    if (fact->kind == FACT_CRASH || fact->kind == FACT_HALT) {
        /* Facts come before probes, but its last statements still count. */
        if (checks_last_said(views->checks, PROBE_VIEW) != NULL) {
            views->ending = fact->node;
            checks_settle(views->checks);
        } else {
            end(views, &views->nodes[fact->node]);
        }
        return;
    }
    if (fact->kind == FACT_BLOCK) {
        ViewsNode *node = &views->nodes[fact->node];

        node->blocked = fact->value != FACT_BLOCK_NONE;
        node->unhealthy = true;
        node->back = checks_now(views->checks);
        return;
    }
    for (NodeId id = 1; fact->fault_kind != 0 && fact->hosts != NULL &&
                        id <= views->node_count;
         id++) {
        ViewsNode *node = &views->nodes[id];
        unsigned before = node->pauses;
        bool frozen = views_frozen(node);

        if (!fact->hosts[id]) {
            continue;
        }
        if (fact->fault_kind == FAULT_HEAL_CORE) {
            node->pauses = 0;
            node->slow = 0;
        } else if (fact->fault_kind == FAULT_SLOW) {
            SimTime amount = (SimTime)fact->amount;

            node->slow = fact->kind == FACT_FAULT
                             ? node->slow + amount
                             : node->slow - MIN(amount, node->slow);
        } else if (fact->fault_kind == FAULT_PAUSE) {
            node->pauses =
                fact->kind == FACT_FAULT ? before + 1 : before - (before > 0);
        }
        node->unhealthy |= node->pauses > 0 || fact->fault_kind == FAULT_SLOW;
        if (frozen) {
            node->back = checks_now(views->checks);
        }
    }
}

static void
settle(void *family)
{
    Views *views = family;

    end(views, &views->nodes[views->ending]);
    views->ending = 0;
}

void *
views_new(Checks *checks)
{
    Views *views = g_new0(Views, 1);

    views->checks = checks;
    views->node_count = checks_node_count(checks);
    views->nodes = g_new0(ViewsNode, views->node_count + 1);
    views->names = g_new0(ViewsName, views->node_count + 1);
    return views;
}

void
views_free(void *shared)
{
    Views *views = shared;

    views->before_change = NULL;
    for (NodeId id = 1; id <= views->node_count; id++) {
        end(views, &views->nodes[id]);
    }
    g_free(views->nodes);
    g_free(views->names);
    g_free(views);
}

static void
totals(const void *family, MetricsEach function, void *data)
{
    const Views *views = family;
    unsigned members = 0, watchers = 0, smallest = views->node_count;

    for (NodeId id = 1; id <= views->node_count; id++) {
        members += views->nodes[id].view != NULL;
        if (views->nodes[id].view != NULL && views->nodes[id].watches) {
            watchers++;
            smallest = MIN(smallest, views->nodes[id].size);
        }
    }
    if (views->stated) {
        function(data, METRIC(group_size), members);
        function(data, METRIC(smallest_view), watchers > 0 ? smallest : 0);
    }
}

static void *
make(Checks *checks, void *shared)
{
    (void)checks;
    return shared;
}

static void
keep(void *family)
{
    (void)family;
}

const CheckFamily views_family = {
    .name = "views",
    .asked = checks_always,
    .make = make,
    .facts = VIEWS_FACTS,
    .fact = on_fact,
    .start = on_start,
    .probes = CHECK_PROBES(PROBE_VIEW_START, PROBE_VIEW, PROBE_VIEW_PING),
    .probe = on_probe,
    .settle = settle,
    .totals = totals,
    .free = keep,
};
