#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# services.random_calls{} finds mistakes in services that it does not know.
# shellcheck disable=SC2154  # $folder and others come from command.sh
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
disable_tools gnuplot addr2line

# sweep STATUS PROGRAM SEEDS [OPTION]...
sweep() {
    wanted=$1 program=$PWD/tests/nodes/declared/node/$2.so seeds=$3
    shift 3
    expect "$wanted" "$seedbed" sweep platform/random-calls --seeds "$seeds" --jobs 1 \
        --fail-fast 1 --no-out --set nodes.program="$program" "$@"
}
finds() {
    sweep 1 notes 1..20 --set nodes.config.notes_mistake="$1"
    says "$2"
}
# with STATUS LUA: runs this code, in which `calls` is the workload.
with() {
    sweep "$1" notes 1..1 --set clients.0.script="local calls = require('services').random_calls $2"
}

sweep 0 bank 1..1
sweep 1 broken_bank 1..1
says 'invariant.*money'

finds quota 'call-tenants.*notes.put depends on the rows of another tenant: t# gets error quota, but without them #$'
# A service without private_rows may have one quota for all tenants.
sweep 0 shared_notes 1..3 --set nodes.config.notes_mistake=quota \
    --set clients.0.script="require('services').random_calls{duration = '3 s'}"
finds event 'cluster.watch shows data of the tenant t# to t#: #$'
finds page 'notes.list has other items in pages of # than of #: item # is #, not #, for #$'

with 0 "assert(calls{duration = '1 s'}['notes.unlock'] == 0)"
with 0 "assert(calls{duration = '3 s', values = {text = {'sesame'}}}['notes.unlock'] > 0)"
with 254 "calls{tenant = 1}"
grep -q 'found tenant = 1, expected duration' "$folder/stderr" || fail "the key is not named"
with 254 "calls{services = 'bank'}"
grep -q 'the nodes have no service bank' "$folder/stderr" || fail "the service is not named"
