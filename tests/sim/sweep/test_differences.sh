#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Each command that compares results shows all conditions that differ, and no
# others.
# shellcheck disable=SC2154  # $seedbed and others come from command.sh
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

cd "$folder"
disable_tools gnuplot addr2line
cat >s.yaml <<EOF
duration: 600 ms
nodes: {count: 3}
network: {links: "delay 1ms 100us distribution d.dist"}
clients: [{rate: 50/s}]
EOF
echo '-100 0 100' >d.dist
echo '- {n: 4, at: 500 ms, kind: pause, nodes: n1, for: 10 ms}' >plan.yaml

# file, pattern: the file has it.
has() {
    grep -qE -- "$2" "$1" || fail "$1 does not have '$2': $(tail -40 "$1")"
}

expect 0 "$seedbed" sweep s.yaml --seeds 1..3 --plan plan.yaml --out nights/1/s
expect 0 "$seedbed" run s.yaml --seed 1 --plan plan.yaml --out a

# Comments, layout and a default that is written out are no differences.
printf '# why\ndisk: {sync: "1 ms"}\n' >>s.yaml
expect 0 "$seedbed" sweep s.yaml --seeds 1..3 --plan plan.yaml --out same \
    --since nights/1/s
says_not 'differences|->'

sed -i 's/"1 ms"/"2 ms"/' s.yaml
sed -i 's/n1/n2/' plan.yaml
echo '-200 0 200' >d.dist
set -- s.yaml --plan plan.yaml --set 'clients.0.timeout=2 s' --explore-order 1

# file: it has what was just changed.
has_all() {
    has "$1" 'disk.sync: 1 ms -(>|&gt;) 2 ms'
    has "$1" 'clients.0.timeout: 1 s -(>|&gt;) 2 s'
    has "$1" 'content of d.dist: [0-9a-f]{16} -(>|&gt;) [0-9a-f]{16}'
    has "$1" 'plan #4: .*nodes: n1.*nodes: n2'
    has "$1" '--explore-order: 0 -(>|&gt;) 1'
    ! grep -E 'nodes.count:|build:|all files:' "$1" || fail "$1 has too much"
}

expect 0 "$seedbed" run "$@" --seed 2 --out b
expect 1 "$seedbed" bisect a b
has_all stdout
says '^  seed: 1 -> 2$'
expect 1 "$seedbed" bisect a b --json
says '"key" : "disk.sync"'

expect 0 "$seedbed" sweep "$@" --seeds 2..5 --out nights/2/s --since nights/1/s
has_all stdout
says '^    seeds: 1..3 -> 2..5$'
has nights/2/s/summary.json '"key" : "disk.sync"'

expect 0 "$seedbed" trend nights
has_all stdout
has_all nights/trend.html
has nights/trend.html 'seeds: 1..3 -&gt; 2..5'
expect 0 "$seedbed" trend nights --json
says '"key" : "disk.sync"'
expect 0 "$seedbed" trend nights --news
[ ! -s stdout ] || fail "differences alone are news"

expect 254 "$seedbed" merge all nights/2/s nights/1/s
has_all stderr
expect 254 "$seedbed" sweep "$@" --out nights/1/s --resume
has_all stderr
[ "$(wc -l <stderr)" = 1 ] || fail "more than one line: $(cat stderr)"

# Of parts that can be merged, the file that differs is named.
echo '-300 0 300' >d.dist
expect 0 "$seedbed" sweep "$@" --seeds 6..6 --out third
expect 2 "$seedbed" merge all nights/2/s third
says '^ +content of d.dist: [0-9a-f]{16} -> '

# --vary, a user's program, and a long input.
cp "$build/tests/helpers/unsteady.so" own.so
echo '{duration: 10 ms, nodes: {count: 3, program: ./own.so}}' >own.yaml
long=$(printf 'same %.0s' $(seq 100))
expect 0 "$seedbed" sweep own.yaml --seeds 1..1 --out own --set "title=$long old"
expect 0 "$seedbed" run own.yaml --out c
echo >>own.so
expect 0 "$seedbed" sweep own.yaml --seeds 1..1 --vary nodes.count=3,4 \
    --set "title=$long new" --out rebuilt --since own
says '^    content of nodes.program: [0-9a-f]{16} -> [0-9a-f]{16}$'
says '^    --vary nodes.count: none -> 3,4$'
says '^    title: \.\.\..* old -> \.\.\..* new$'
expect 0 "$seedbed" run own.yaml --out d
expect 0 "$seedbed" bisect c d
says '^  content of nodes.program: '
says '^the same$'

# Another build, and a sweep that has no hashes of single files.
cat >other <<EOF
#!/bin/sh
[ "\$1" != --version ] || exec echo seedbed 9.9
exec "$seedbed" "\$@"
EOF
chmod +x other
expect 0 "$seedbed" sweep s.yaml --seeds 1..1 --against ./other --out ab
says '^    build: seedbed .* -> seedbed 9.9$'
tar -xzf "$srcdir/tests/released/75ca445.tar.gz" sweep small.yaml
expect 1 "$seedbed" sweep small.yaml --seeds 1..2 --out today --since sweep
says '^    build: seedbed 0.1.0 c86c974c53512aaf .* -> '
says_not 'content of|commit:'

enable_tools
if available gnuplot; then
    expect 0 "$seedbed" plot nights/1/s nights/2/s -m events --out pictures
    # A caption has several lines.
    sed -n 's/.*<tspan[^>]*>\(.*\)<\/tspan>.*/\1/p; s/.*<text>\([^<]*\)<.*/\1/p' \
        pictures/paired-events.svg | tr '\n' ' ' >caption
    has_all caption

    # The older sweep has fewer columns, whether it comes first or second.
    expect 0 "$seedbed" plot today sweep --out pictures
    for order in 'today sweep' 'sweep today'; do
        # shellcheck disable=SC2086  # two folders
        expect 0 "$seedbed" plot $order -m availability --out "$order"
        sed 1d "$order/paired-availability.csv" | cut -d, -f6 >differences
        has differences '^-?[0-9]'
    done
    expect 254 "$seedbed" plot today sweep -m startup_ns --out pictures
    complains "seedbed plot: --metric: found 'startup_ns', which sweep does not measure as today does; expected a metric of both sweeps"
fi
