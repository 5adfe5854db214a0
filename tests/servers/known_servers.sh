#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
# Runs each named scenario twice. Both runs must pass, with one digest. Prints
# the rows of the table in README.md. Start it in a build folder.
#
#     known_servers.sh NAME...
#     known_servers.sh --today           prints the names whose turn it is
#     known_servers.sh --needs NAME      prints its Debian packages
set -eu
known=$(cd "$(dirname "$0")/scenarios" && pwd)
each_night=3

needs() {
    sed -n '1s/^# Needs: //p' "$known/$1.yaml"
}

case ${1:?expected the names of scenarios, --today or --needs NAME} in
--today)
    all=("$known"/*.yaml)
    first=$(($(date +%s) / 86400))
    for ((i = 0; i < each_night; i++)); do
        basename "${all[(first * each_night + i) % ${#all[@]}]}" .yaml
    done
    exit
    ;;
--needs)
    needs "$2"
    exit
    ;;
esac

srcdir=$known/../../..
. "$srcdir/tests/helpers/command.sh"
cd "$folder"
cp "$known"/* .
PATH=$PATH:/usr/sbin
TIMEFORMAT='%U %S'

# The second run is timed, because the first also scans the programs.
try() (
    expect 0 timeout 1800 "$seedbed" run "$1.yaml" --no-out
    digest=$(grep '^  digest ' stdout) || fail "$1 has no digest"
    { time expect 0 timeout 1800 "$seedbed" run "$1.yaml" --no-out 2>&3; } 3>&2 2>cpu
    says "$digest"
    read -r package _ < <(needs "$1")
    echo "| \`$1\` | $package | $(dpkg-query -W -f '${source:Upstream-Version}' "$package")" \
        "| $(awk '$1 == "time" { printf "%.0f s", $2 }' stdout) | $(awk '{ printf "%.1f s", $1 + $2 }' cpu) |"
)

status=0
for server; do
    try "$server" || status=1
done
exit $status
