# shellcheck shell=sh disable=SC2154 # sourced after command.sh
# SPDX-License-Identifier: Apache-2.0
# Starts live nodes of $program, and reads their /metrics and /health.
requires curl
. "$srcdir/tests/nodes/live/live_nodes.sh"

# get NODE PATH: writes the body and then the status to the file `page`.
get() {
    curl -q -s --noproxy '*' --unix-socket "http$1" -w '# %{http_code}\n' \
        "http://localhost/$2" >page
}

await() {
    for _ in $(seq 600); do
        ! "$@" || return 0
        sleep 0.2
    done
    fail "$*: found $(grep -v '^# [HT]' page) $(tail -n 5 log?)"
}

# health NODE STATUS LINE
health() {
    get "$1" health && [ "$(cat page)" = "$3
# $2" ]
}

# shows NODE CONDITION: in awk. v("raft_role,leader") is the value of
# seedbed_raft_role{role="leader"}.
shows() {
    get "$1" metrics && sed 's/^seedbed_//; s/{[a-z]*="/,/; s/"}//' page | awk '
        function v(name) { if (!(name in all)) exit 1; return all[name] + 0 }
        { all[$1] = $2 }
        END { exit !('"$2"') }'
}

# begin NODE [LINE]...: a leader never steps down. Without lines, only node 1
# begins elections.
begin() {
    node=$1
    shift
    [ "$node" = 1 ] || [ $# -gt 0 ] || set -- 'config.election_timeout = 30..60 min'
    start "$node" "s|raft-kv|$program|; /^self/a $(printf '%s\\n' "$@" \
        'config.check_quorum = off')listen.http = unix:http$node"
}
