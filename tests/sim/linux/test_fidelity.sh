#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Each program in programs/ prints the same on real Linux and in the simulator,
# in whatever order its threads run, from an image, and across a snapshot.
# Arguments name some of them.
# shellcheck disable=SC2154  # $seedbed and others come from command.sh
set -eu
. "${srcdir:-.}/tests/sim/linux/commands.sh"

[ $# -gt 0 ] || set -- "$srcdir"/tests/sim/linux/programs/*.c
families=$(basename -a -s .c "$@")

# function: writes a scenario with a client for each program. The function prints
# the keys of number $client, which runs $family.
scenario() {
    printf '%s\n' 'duration: 120 s' 'nodes: {count: 1, command: sleep 999}' clients:
    client=1 idle=
    for family in $families; do
        client=$((client + 1))
        echo "  - {$($1)}"
        [ "$family" != tcp_sockets ] || idle=clients.$((client - 2))
    done
    # tcp_sockets also tries a connection that no other host answers.
    [ -z "$idle" ] || echo "expect: {may_idle: [$idle]}"
} >s.yaml

# options: runs the scenario, and writes each program's lines to FAMILY.simulated.
simulate() {
    run 0 "$@"
    awk -v names="$families" 'BEGIN { split(names, name) }
        match($0, /client [0-9]+ \|/) {
            family = name[substr($0, RSTART + 7) - 1]
            print substr($0, RSTART + RLENGTH + 1) >(family ".simulated")
        }' run/output.txt
}

# Writes FAMILY.real, which must be the same as FAMILY.simulated. A busy machine
# can disturb a real run, so one of many is enough.
run_on_linux() {
    for try in $(seq 50); do
        mkdir "real-$family-$try"
        (cd "real-$family-$try" && "../$family" </dev/null 3>/dev/null 2>&1 | cat) >"$family.real"
        ! cmp -s "$family.real" "$family.simulated" || return 0
    done
    fail "$family differs: < real, > simulated
$(diff "$family.real" "$family.simulated")"
}

# options: each program prints what it did on real Linux.
print_alike() {
    rm ./*.simulated
    simulate "$@"
    for family in $families; do
        diff "$family.real" "$family.simulated" || fail "$family differs with $*: < real, > simulated"
    done
}

# The image has this machine's shell and libraries, which the real runs use.
tools='/bin/sh /bin/mkdir /bin/cat /bin/true /bin/echo /bin/sleep'
{
    # shellcheck disable=SC2086  # several words
    for file in $tools $(ldd $tools | grep -o '/[^ ]*\.so[^ ]*' | sort -u); do
        echo "c 755 0 ${file#/} $file"
    done
    printf '%s\n' 'd 755 1000 home/node' 'd 1777 0 tmp'
} >entries
export XDG_CACHE_HOME="$folder/cache"

for family in $families; do
    compile "$srcdir/tests/sim/linux/programs/$family.c" "$family" -O0 -g0
    echo "c 755 0 home/node/$family $family" >>entries
done
python3 "$srcdir/tests/sim/linux/make_image.py" docker all.tar all:1 \
    '{"User": "1000:1000", "WorkingDir": "/home/node", "Env": ["HOME=/home/node"]}' \
    <entries >/dev/null

# This run also shows when the shared start of the last part prints each line.
copied() { echo "command: mkdir here; cd here; ~/$family 2>&1 | tee ~/got$1"; }
first() { echo "$(copied ''), share: [$family], start: 1 s"; }
scenario first
simulate --set shared_start.until=119s
cp run/output.txt timed.txt
for family in $families; do
    run_on_linux
    [ "$(wc -l <"$family.real")" -ge 10 ] || fail "$family says little: $(cat "$family.real")"
done

direct() { echo "command: mkdir here; cd here; ~/$family 2>&1, share: [$family]"; }
scenario direct
for seed in $(seq 2 "$(sample_or_all 2 30)"); do
    print_alike --seed "$seed"
done

from_image() { echo "command: mkdir here; cd here; ~/$family 2>&1, image: all.tar"; }
scenario from_image
for seed in $(seq "$(sample_or_all 1 5)"); do
    print_alike --seed "$seed"
done

# Each program starts so that it has printed $part of $parts of its lines at the
# snapshot. The second seed continues from it after the changes of the first
# were undone. A sweep keeps no output, so the client compares it.
aimed() {
    line=$(($(wc -l <"$family.real") * part / parts))
    start=$(grep "client $client |" timed.txt |
        awk -v line=$line 'NR == line { printf "%.9f", 61 - substr($0, 2) }')
    echo "$(copied "; diff ~/$family.real ~/got"), share: [$family, $family.real], start: $start s"
}
parts=$(sample_or_all 2 10)
for part in $(seq $((parts - 1))); do
    scenario aimed
    expect 0 "$seedbed" sweep s.yaml --seeds 1..2 --jobs 1 --no-out --set shared_start.until=60s
    says 'saved the start of 1 of 2 runs'
    says 'run twice .* always with the same digest'
done
