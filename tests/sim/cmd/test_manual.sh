#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The manual pages say what the programs do: options, files, tables and keys.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

reference=$srcdir/docs/reference
page=$reference/seedbed.1.md
cd "$folder"

# Prints the part of a page below a heading, up to the next one.
section() {
    awk -v heading="$2" '
        sub(/^###? /, "") { on = index($0, heading) == 1; next }
        on' "$1"
}

# Prints the terms that a part of a page explains, such as options and files.
terms() {
    sed -n 's/^- \(.*\)\\$/\1/p' | tr -d '`'
}

# Prints the options that a part of a page explains: "-s, --seed" and so on.
explained() {
    terms | grep -oE -- '(-[a-zA-Z], )?--[a-z-]+'
}

# Prints the verbs whose --help lacks an option: "plot and report".
verbs_without() {
    for verb in $verbs; do
        grep -q -- "$1" "$verb.help" || echo "$verb"
    done | sort | paste -s -d '&' | sed -E 's/&([a-z]*)$/ and \1/; s/&/, /g'
}

# Each verb has the options that the page explains for it, and no others.
"$seedbed" --help-all >help
verbs=$(sed -n 's/^  \([a-z]*\)  .*/\1/p' help)
[ "$(echo "$verbs" | wc -l)" -ge 12 ] || fail "verbs: $verbs"
for verb in $verbs; do
    "$seedbed" "$verb" --help >"$verb.help"
    grep -oE -- '^  (-[a-zA-Z], )?--[a-z-]+' "$verb.help" | sed 's/^  //' |
        grep -vE -- '--(json|quiet)$' | sort >options
    {
        section "$page" "seedbed $verb" | explained || true
        case $verb in
        run | verify | sweep | ask)
            section "$page" "Options of run, verify and sweep" | explained
            ;;
        script) explained <"$reference/seedbed-connect.7.md" ;;
        esac
    } | sort >explained
    diff options explained >difference ||
        fail "$verb: < only in --help, > only in seedbed(1):
$(cat difference)"
done
for option in --json --quiet; do
    section "$page" "Common options" | tr -s '\n ' ' ' |
        grep -q "option except $(verbs_without $option)\. " ||
        fail "seedbed(1) is wrong about the verbs without $option"
done

# The same for the client of live nodes, and for what `list` knows.
for tool in kv call cluster; do
    "$build/seedbed-$tool" --help | grep -oE -- '^  --[a-z-]+' |
        grep -v -- --help | sort >options
    section "$reference/seedbed-$tool.1.md" OPTIONS | cat - "$reference/seedbed-connect.7.md" |
        explained | sed 's/^/  /' | sort >explained
    diff options explained || fail "seedbed-$tool(1) has other options than --help"
done
section "$page" "seedbed list" >list
"$seedbed" list | awk '{ print $3 }' >subjects
[ -s subjects ] || fail "seedbed list explains nothing"
while read -r subject; do
    grep -qF "\`$subject\`" list ||
        fail "seedbed(1) does not name 'seedbed list $subject'"
done <subjects

# A run that crashes leaves every file there is, but for a few, and no file that
# the page does not name.
cat >crash.yaml <<YAML
duration: 4 s
nodes: {count: 3, config: {misdeed: 15},
        program: "$build/tests/sim/carriers/bad_module.so"}
YAML
expect 1 "$seedbed" run crash.yaml --out run --trace text --trace binary \
    --trace perfetto --trace shiviz --capture pcap --capture pcapng
section "$page" "RUN FOLDER" | terms |
    grep -oE '[a-z_*]+\.[a-z-]+(\.zst|\.gz)?|[a-z_]+/' | tr -d / | sort >named
for file in run/*; do
    grep -qxF "${file#run/}" named || fail "seedbed(1) does not name $file"
done
while read -r file; do
    case $file in
    # Only some runs leave these, and pictures need gnuplot.
    linearizability.* | companion | libraries | declared | host_files.txt) ;;
    host_names.bin | host_caches* | messages.txt | output_without_faults.txt) ;;
    kept | replayed | charts.csv | '*.dist' | '*.txt' | *.png | *.svg) ;;
    *) [ -e "run/$file" ] || fail "seedbed(1) names $file, which is not there" ;;
    esac
done <named

# Every table and column of a sweep, but for those of which there are many.
ask() {
    "$build/tests/sim/sweep/ask_sqlite" sweep/results.sqlite "$1"
}
expect 0 "$seedbed" sweep "$scenarios/echo-ring.yaml" --seeds 1..2 --out sweep
sweep=$reference/seedbed-sweep.5.md
tables=$(ask "SELECT name FROM sqlite_schema WHERE type = 'table'")
[ -n "$tables" ] || fail "the sweep has no tables"
for table in $tables; do
    section "$sweep" "$table" |
        sed -n 's/^| `\([a-z_]*\)` |.*/\1/p' | sort >explained
    if [ "$table" = sweep ]; then
        ask "SELECT name FROM sweep"
    else
        ask "SELECT name FROM pragma_table_info('$table')"
    fi | grep -vE '^(fault|metric)_' | sort >columns
    diff columns explained >difference ||
        fail "table $table: < only in the database, > only in seedbed-sweep(5):
$(cat difference)"
done

# The examples can be pasted. Those that take longest have tests of their own.
section "$page" EXAMPLES | sed -n '/^```/,/^```/p' |
    grep -vE '^(```|less)|seedbed (shrink|why|plot)' |
    sed 's/1\.\.100/1..2/' >examples
[ "$(wc -l <examples)" -ge 6 ] || fail "seedbed(1) has no examples"
seedbed() {
    "$seedbed" "$@"
}
SEEDBED_SCENARIOS=$scenarios
export SEEDBED_SCENARIOS
while read -r example; do
    got=0
    (eval "$example") >said 2>&1 </dev/null || got=$?
    # Some show a failure, or a difference.
    [ "$got" -le 1 ] || fail "an example of seedbed(1): $example: $(cat said)"
done <examples

# The keys of a live node's configuration.
sed -n 's/^    {"\([a-z_.]*\)", \(parse_\|"\).*/\1/p' \
    "$srcdir/nodes/live/config/live_config.c" \
    "$srcdir/nodes/live/config/live_access.c" >keys
[ "$(wc -l <keys)" -ge 9 ] || fail "live_config.c has another table of keys"
section "$reference/seedbed-node.1.md" CONFIGURATION | terms >configuration
while read -r key; do
    grep -qxF "$key" configuration ||
        fail "seedbed-node(1) does not explain $key"
done <keys

# The page about scenarios does not send readers to itself.
"$seedbed" list keys --man >page
grep -q 'See CRITERIA\.' page || fail "no CRITERIA"
if grep 'seedbed.*-scenario(5)' page; then
    fail "seedbed-scenario(5) names itself"
fi

# Companions bring the settings of their programs, and short names of metrics.
# test_reference.sh compares this page with the program.
scenario=$reference/seedbed-scenario.5.md
expect 0 section "$scenario" "SETTINGS OF raft-kv"
says '^  It must never change'
expect 0 section "$scenario" "SETTINGS OF swim"
says '^- `suspicion_factor`'
expect 0 section "$scenario" "SETTINGS OF cluster"
says 'default: 15 s'
expect 0 section "$scenario" METRICS
says '^- `all_know_max_ns, all-know`'
expect 0 "$seedbed" list metrics
says '^all_know_max_ns +all-know +ns '
says '^outage_max_ns +outage +ns '
nothing_left
