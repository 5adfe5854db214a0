#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# Repeats the experiments of Das, Gupta and Motivala, "SWIM", DSN 2002. Exits 1
# if a figure is further off than chance explains. Run it in the build folder.
#
#     tests/papers/swim.sh [RUNS [SLOW]]
#
# RUNS (default 1500) is the number of seeds for all figures but the load,
# SLOW (default 100) that for the load.
set -eu

# shellcheck source=tests/papers/figures.sh
. "$(dirname "$0")/figures.sh"
runs=${1:-1500}
slow=${2:-100}
need_runs "$runs" "$slow"

formula() {
    awk "BEGIN { e = exp(1); printf \"%.3f\", $1 }"
}

# A probe fails one period after it began. With n members, none has begun after t
# periods with a chance of (1 - t / (n - 1))^(n - 1). So the mean wait is
# (n - 1) / n. The paper's figure is the limit for large groups, and else a bound.
detection() {
    periods='metric_suspicion_mean_ns / 2e9'
    simulate sweep swim-group --repeat "$runs" --set "nodes.count=$1" \
        --set "duration=30 s" \
        --set "faults.timed=[{at: 2 s, kind: crash, nodes: one}]"
    figure "$1 members, whole periods: e / (e - 1)" \
        "$(mean "max(ceil($periods - 1), 1)")" "$2" "$(formula "e / (e - 1)")"
    figure "$1 members, by the clock: 2 - 1 / n (derived)" \
        "$(mean "$periods")" = "$(formula "2 - 1 / $1")"
}

# In two periods each member ends exactly one probe. In a longer run, probes of
# members that are suspects already would fail without being counted.
false_positives() {
    arrives="(1 - $1 / 100)"
    fails="100 * (1 - $arrives ^ 2) * (1 - $arrives ^ 4) ^ $2"
    simulate sweep swim-group --repeat "$runs" --set "duration=4 s" \
        --set "network.links.loss=$1%" --set "nodes.config.helpers=$2"
    figure "$1 % loss, k = $2" \
        "$(mean "100.0 * metric_false_suspicions / metric_group_size /
            (1 - exp(-1))")" = "$(formula "$fails * e / (e - 1)")"
}

load() {
    simulate sweep swim-group --repeat "$slow" --set "nodes.count=$1"
    figure "$1 members" "$(mean "metric_messages_per_1000_periods / 1e3")" = 2.00
}

# Without suspicion the sizes vary widely, so they need at least 200 runs.
group_size() {
    repeat=$runs
    [ "$2" = on ] || repeat=$((runs > 200 ? runs : 200))
    simulate sweep swim-group --repeat "$repeat" --set nodes.count=17 \
        --set "duration=175 s" --set network.links.loss=10% \
        --set nodes.config.acquainted=1 --set "nodes.config.join_interval=5 s" \
        --set "nodes.config.multicast=$1" --set "nodes.config.suspicion=$2"
    mean metric_group_size
}

# Prints the difference of two means, less four standard errors.
gain() {
    echo "$1 $2" | awk '{ print $3 - $1 - 4 * sqrt($2 ^ 2 + $4 ^ 2), 0 }'
}

heading "SWIM: periods until a crash is first detected"
detection 8 '<='
detection 56 =

heading "SWIM: false positives in % per detection time"
false_positives 5 1
false_positives 10 1
false_positives 10 3
false_positives 17 3

heading "SWIM: messages that a member sends in a period"
for members in 8 28 56; do
    load "$members"
done

heading "SWIM: members left of 17 at 10 % loss"
# The paper shows one run of each variant, so only their order can be judged.
basic=$(group_size on off) gossip=$(group_size off off) suspicion=$(group_size off on)
figure "basic" "$basic" shown 2
figure "with gossip" "$gossip" shown 4
figure "with gossip and suspicion (not reproduced)" "$suspicion" shown 12
figure "gain by gossip, at least" "$(gain "$basic" "$gossip")" '>=' 0.00
figure "gain by suspicion, at least" "$(gain "$gossip" "$suspicion")" '>=' 8.00

verdict
