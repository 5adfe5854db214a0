#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# tshark reads what scripts send: on ports, to declared services, and by HTTP.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
requires tshark
disable_tools gnuplot
here=$srcdir/tests/nodes/scripts
cp tests/nodes/declared/node/bank.so "$here/modules/services.yaml" "$folder"
cd "$folder"

expect 0 "$seedbed" run "$here/ports.yaml" --out ports --capture pcapng
HOME=$folder tshark -r ports/*.pcapng -T fields -E separator=, -e ip.src -e udp.dstport \
    -e tcp.srcport -e tcp.flags.reset -e http.request.uri -e resp.bulk_string.length \
    -e _ws.malformed >packets 2>stderr
for line in '^10.0.0.3,4000,' '^10.0.0.1,,1,(1|True),' ',/a,' \
    '^10.0.0.1,,6379,(0|False),,4,'; do
    grep -qE "$line" packets || fail "tshark finds no packet like $line"
done
if grep -i malformed packets; then
    fail "tshark finds malformed packets"
fi

# shellcheck disable=SC2034  # tshark.sh reads it
source=$srcdir
. "$srcdir/tests/helpers/tshark.sh"
expect 0 "$seedbed" run services.yaml --out calls --capture pcap
expect 0 read_capture calls/*.pcap -c 400
says 'Calls .* bank.deposit \{"amount":1000,"name":"a"\}'
says 'Calls .* reply \{"name":"a","balance":1000,'
says_not 'damaged|Lua Error'

expect 0 "$seedbed" run "$srcdir/tests/nodes/web/broker-http.yaml" --out http --capture pcap
some 'http.request.uri == "/metrics"'
some 'http.response.code == 408'
check_filters http/*.pcap
