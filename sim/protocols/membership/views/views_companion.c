/* SPDX-License-Identifier: Apache-2.0 */
/* The names and explanations of this folder's checks and metrics. */
#include "sim/protocols/membership/views/views_companion.h"

#include "sim/protocols/membership/views/views_past.h"

static const CompanionProbe probes[] = {
    {.probe = PROBE_VIEW, .words = trace_words_views}, {0}};

static const CheckFamily *const families[] = {
    &views_family,           &views_order_family,
    &views_agreement_family, &views_detection_family,
    &views_mistakes_family,  &views_load_family,
    &views_past_family,      NULL};

static const CheckGroup checks = {
    .families = families, .make = views_new, .free = views_free};

static const CompanionCheck check_names[] = {
    {"view-facts",
     "the facts about a view have possible values, and view.start comes first",
     "nodes/probes.h"},
    {"view-order",
     "a view of a member never goes back: alive, suspect, dead, left, then a "
     "higher incarnation",
     "SWIM section 4.2"},
    {"view-incarnation", "only a member itself raises its incarnation",
     "SWIM section 4.2"},
    {"view-wrong",
     "within expect.views_within, each view has the members that run, with "
     "their nodes and metadata, and no others",
     "SWIM section 4.3"},
    {0}};

static const CompanionMetric metrics[] = {
    {"group_size", "group-size", false, "members",
     "the nodes that have a view at the end, and have not left the group"},
    {"smallest_view", "smallest-view", false, "members",
     "the fewest members that any view has as alive or suspect at the end"},
    {"member_failures", "member-failures", false, "failures",
     "how often a member went down without leaving, or was paused or blocked, "
     "while a working member had it in its view"},
    {"failures_known", "failures-known", false, "failures",
     "failures that all other members detected before the member returned"},
    {"suspicion_mean_ns", "suspicion-mean", false, "ns",
     "the mean time from a member's failure until the first member suspected "
     "it"},
    {"suspicion_max_ns", "suspicion", false, "ns",
     "the longest time from a member's failure until the first member "
     "suspected it, it returned or the run ended"},
    {"unsuspected_mean_ns", "unsuspected-mean", false, "ns",
     "the mean time from a member's failure until the first member suspected "
     "it, it returned or the run ended"},
    {"failures_unsuspected", "failures-unsuspected", false, "failures",
     "failures that no member suspected; `suspicion-mean` leaves them out"},
    {"open_suspicion", "open-suspicion", false, "failures",
     "failures that keep `suspicion` from meeting a bound: it was not measured "
     "for any, or not for these when the run ended"},
    {"detection_mean_ns", "detection-mean", false, "ns",
     "the mean time from a member's failure until the first member considered "
     "it dead"},
    {"detection_max_ns", "detection", false, "ns",
     "the longest time from a member's failure until the first member "
     "considered it dead, it returned or the run ended"},
    {"undetected_mean_ns", "undetected-mean", false, "ns",
     "the mean time from a member's failure until the first member considered "
     "it dead, it returned or the run ended"},
    {"failures_undetected", "failures-undetected", false, "failures",
     "failures that no member detected; `detection-mean` leaves them out"},
    {"open_detection", "open-detection", false, "failures",
     "failures that keep `detection` from meeting a bound: it was not measured "
     "for any, or not for these when the run ended"},
    {"all_know_mean_ns", "all-know-mean", false, "ns",
     "the mean time from a member's failure until all working members "
     "considered it dead"},
    {"all_know_max_ns", "all-know", false, "ns",
     "the longest time from a member's failure until all working members "
     "considered it dead, it returned or the run ended"},
    {"not_all_know_mean_ns", "not-all-know-mean", false, "ns",
     "the mean time from a member's failure until all working members "
     "considered it dead, it returned or the run ended"},
    {"failures_unknown", "failures-unknown", false, "failures",
     "failures that not all members detected; `all-know-mean` leaves them out"},
    {"open_all_know", "open-all-know", false, "failures",
     "failures that keep `all-know` from meeting a bound: it was not measured "
     "for any, or not for these when the run ended"},
    {"false_suspicions", "false-suspicions", false, "accusations",
     "how often a member, by its own decision, began to accuse one that had "
     "not failed"},
    {"false_positives", "false-positives", false, "accusations",
     "how often a view dropped a member that had not failed; each view counts "
     "(Lifeguard's FP)"},
    {"false_positives_healthy", "false-positives-healthy", false, "accusations",
     "false positives in the views of members that had never been paused, "
     "blocked or slow (FP-)"},
    {"false_deaths", "false-deaths", false, "failures",
     "how often a member was declared dead for a pause or block, and came back "
     "without a restart"},
    {"accusations_unjudged", "accusations-unjudged", false, "accusations",
     "how often a view accused a running node that had never stated "
     "view.start"},
    {"pings", "pings", false, "probes", "the probes that members began"},
    {"messages_per_minute", "messages-per-minute", false, "messages",
     "the messages that a member of a failure detector sent in a minute, on "
     "average"},
    {"messages_per_1000_periods", "messages-per-1000-periods", false,
     "messages",
     "the messages that a member sent in 1,000 periods, on average"},
    {"period_bytes", "period-bytes", false, "bytes",
     "the bytes that a member sent in one period, on average and without the "
     "headers of packets"},
    {"steady_messages_per_minute", "steady-messages-per-minute", false,
     "messages",
     "the messages that a member sent in a minute, on average and from 5 "
     "periods after the start of the cluster, when its news has died down"},
    {"steady_period_bytes", "steady-period-bytes", false, "bytes",
     "the bytes that a member sent in one period, in the same time as "
     "`steady-messages-per-minute`"},
    {0}};

static const CompanionUnfinished unfinished[] = {
    {"false_", "accusations_unjudged",
     "an accused node has never stated view.start"},
    {"suspicion_", "open_suspicion", "a failure was not suspected"},
    {"detection_", "open_detection", "a failure was not detected"},
    {"all_know_", "open_all_know", "a failure was not known to all"},
    {"unsuspected_", "open_suspicion", "a failure was not suspected"},
    {"not_all_know_", "open_all_know", "a failure was not known to all"},
    {"undetected_", "open_detection", "a failure was not detected"},
    {0}};

static const CompanionTitle titles[] = {
    {"undetected_mean_ns", "Mean time for which a failure was undetected",
     true},
    {"false_positives", "False positives in a run", true},
    {"steady_messages_per_minute", "Messages per member and minute", true},
    {"group_size", "Members at the end", false},
    {"smallest_view", "Members in the smallest view at the end", false},
    {"member_failures", "Failures of members", false},
    {"failures_known", "Failures that all members detected", false},
    {"failures_unsuspected", "Failures that no member suspected", false},
    {"failures_undetected", "Failures that no member detected", false},
    {"failures_unknown", "Failures that not all members detected", false},
    {"open_suspicion", "Failures without a time of suspicion", false},
    {"open_detection", "Failures without a time of detection", false},
    {"open_all_know", "Failures without a time at which all knew", false},
    {"unsuspected_mean_ns", "Mean time for which a failure was unsuspected",
     false},
    {"not_all_know_mean_ns", "Mean time for which not all knew of a failure",
     false},
    {"suspicion_mean_ns", "Mean time to suspect, of suspected failures", false},
    {"detection_mean_ns", "Mean time to detect, of detected failures", false},
    {"all_know_mean_ns", "Mean time until all know, of known failures", false},
    {"suspicion_max_ns", "Longest time to suspect a failure", false},
    {"detection_max_ns", "Longest time to detect a failure", false},
    {"all_know_max_ns", "Longest time until all know of a failure", false},
    {"false_suspicions", "False suspicions in a run", false},
    {"false_positives_healthy", "False positives at healthy members", false},
    {"false_deaths", "Frozen members declared dead", false},
    {"accusations_unjudged", "Accusations that were not judged", false},
    {"pings", "Probes of all members", false},
    {"messages_per_minute", "Messages per member and minute, with the start",
     false},
    {"messages_per_1000_periods",
     "Messages per member in 1,000 periods, with the start", false},
    {"steady_period_bytes", "Bytes per member and period", false},
    {"period_bytes", "Bytes per member and period, with the start", false},
    {0}};

const Companion views_companion = {.name = "views",
                                   .probes = probes,
                                   .checks = &checks,
                                   .check_names = check_names,
                                   .unfinished = unfinished,
                                   .titles = titles,
                                   .metrics = metrics};
