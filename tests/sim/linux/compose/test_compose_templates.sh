#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Test templates whose commands are in several services.
set -eu
. "${srcdir:-.}/tests/sim/linux/compose/containers.sh"

# Replaces the commands by those named SERVICE/TEMPLATE/FILE.
commands() {
    rm -rf web tests
    mkdir web tests
    for path; do
        mkdir -p "${path%/*}"
        printf '#!/bin/sh\necho +%s; sleep 2; echo -%s\n' "$path" "$path" >"$path"
        chmod +x "$path"
    done
}
cat >s.yaml <<'END'
services:
  web:
    image: box:1
    scale: 2
    healthcheck: {test: "true", interval: 1s}
    volumes: ["./web:/opt/antithesis/test/v1:ro"]
    environment: {LINE: '{"antithesis_${EVENT:-setup}": {"status": "complete"}}'}
    command: [sh, -c, 'echo "$$LINE" >>$$ANTITHESIS_OUTPUT_DIR/sdk.jsonl; sleep 9999']
  tests:
    image: box:1
    profiles: [test]
    depends_on: {web: {condition: service_healthy}}
    volumes: ["./tests:/opt/antithesis/test/v1:ro"]
    command: [sh, -c, "${SUITE:-sleep 9999}"]
x-seedbed: {faults: {timed: []}}
END

commands web/a/first_w tests/a/first_t web/a/parallel_driver_w web/a/serial_driver_w \
    tests/a/parallel_driver_t web/a/finally_w web/b/singleton_driver_w tests/b/eventually_t
: >order
for seed in $(seq 14); do
    run 0 --tests tests --seed "$seed"
    grep -oE '[-+][a-z_/]+$' run/output.txt | tee -a order | awk -F '[/_]' '
        /^-/ { n[$3]--; all--; next }
        NR > 1 && ($2 != template || $3 ~ /first|singleton/) { bad = 1 }
        over || n["first"] || n["serial"] || ($3 != "parallel" && all) { bad = 1 }
        { template = $2; n[$3]++; all++; over = $3 ~ /ally/ }
        END { exit bad || !over || all }' || fail "seed $seed: $(cat run/output.txt)"
done
[ "$(grep '^+' order | sort -u | wc -l)" = 8 ] || fail "ran $(sort -u order)"

# The last command waits for a service that is down.
commands tests/a/singleton_driver_t web/a/finally_w web/a/finaly_x web/a/helper_h web/first_y
crash='faults.timed=[{at: 1 s, kind: crash, nodes: web, for: 5 s}]'
run 0 --tests tests --set "$crash"
printed_times 1 '-web/a/finally_w'
says 'never run.*: a/finaly_x, first_y$'
expect 0 "$seedbed" verify s.yaml --tests tests --set "$crash"

commands web/a/parallel_driver_w web/a/finally_w
echo 'exit 3' >>web/a/finally_w
run 1
says 'web:.*a/finally_w: ended with status 3'
run 1 --set nodes.groups.0.count=1 # a host without links
run 0 --set "$crash"
printed '^\[ *[6-9]\..*\+web/a/parallel'
says 'a restart has interrupted a template'
SUITE='sleep 1' run 0 --tests tests
says 'have not run to their end: node 1'
EVENT=other SUITE='sleep 1' run 0 --tests tests
says 'no program reported setup_complete: node 1'

commands web/a/parallel_driver_p tests/a/parallel_driver_p
run 0 --tests tests
printed '\+tests'
printed_times 0 '\+web'

commands tests/a/singleton_driver_t tests/b/singleton_driver_t
expect 0 "$seedbed" sweep s.yaml --tests tests --seeds 1..10 --jobs 1 --no-out
says_not 'never held'

# Seeds choose their own template, even in the first step of tests whose start is shared.
late() {
    expect 0 "$seedbed" sweep s.yaml --tests tests --seeds 1..10 --jobs 1 --no-out \
        --set shared_start.until=connect --set clients.0.start=1s
    says 'saved the start of 10 of 10'
    says_not 'never held'
}
late
# shellcheck disable=SC2016  # for the shell of the tests
EVENT=other SUITE='echo "{\"antithesis_setup\": {\"status\": \"complete\"}}" >>$ANTITHESIS_OUTPUT_DIR/sdk.jsonl; sleep 9999' late

# With only first_, the tests' own command is the workload.
commands tests/a/first_t
SUITE='sleep 40' run 0 --tests tests
SUITE='sleep 40; exit 1' run 1 --tests tests
run 2 --tests tests
says 'only its first_ command'
nothing_left
