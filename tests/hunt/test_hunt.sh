#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# hunt.py sorts the failures of a small scenario, and refuses to run without its packages.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
hunt() { "$srcdir/tests/hunt/hunt.py" --from "$folder" --out "$folder/out" --jobs 1 "$@"; }

cat >"$folder/toy.yaml" <<'END'
# Needs:
nodes: {count: 1, script: 'print(choose{"red", "green", "blue", "black"}) assert(chance("70%"), "lost")'}
duration: 1 ms
END
printf -- '- {name: %s, message: lost, log: %s, reason: "%s"}\n' 1 red seen 2 green unchecked 3 pink seen \
    4 blue '(listed: later) seen' >"$folder/seedbed-known.yaml"
expect 0 hunt --seeds 60 --without clock --resume
says '^  toy 1 +[1-9][0-9]* finds  0 s \('
says '^  toy 3 +0 finds  missed'
says 'not counted, .*: perhaps 2$'
says 'not counted, .*: script-error: .*lost$'
says '^  toy 4 +[1-9].* \(listed: later\)$'
says '^1 of 3 bugs found, and 1 that were not listed in advance$'
echo '- {unles: red}' >>"$folder/seedbed-known.yaml"
expect 1 hunt
grep -q 'seedbed-known.yaml:5:11: unles: ' "$folder/stderr" || fail "a misspelt key"
sed -i '1s/$/ no-such-package/' "$folder/toy.yaml"
expect 1 hunt
complains 'hunt: packages are missing; install them with: ./autogen.sh setup no-such-package'

# show.py wants the named failure, and a control that passes.
show() {
    printf '# Shows: %s\n# Control: nodes.config.safe=%s\n%s\n' "$2" "$3" \
        '{duration: 1 ms, nodes: {count: 1, script: "assert(config.safe, [[lost]])"}}' >"$folder/toy.yaml"
    expect "$1" "$srcdir/tests/hunt/show.py" --from "$folder" --out "$folder/out" toy
    says "$4"
}
disable_tools gnuplot
show 0 lost true 'the bug shows; .* passes$'
show 1 stale true 'DOES NOT SHOW'
show 1 lost false 'FAILS$'

# The page's figures are those of the table.
grep '^| \[' "$srcdir/tests/hunt/newest/confirm/README.md" >"$folder/others"
for file in "$srcdir"/tests/hunt/findings/*.yaml; do
    grep -q "findings/${file##*/}" "$srcdir/docs/evidence/findings.md" || fail "no text for $file"
    sed -i "/($(basename "$file" .yaml).py)/d" "$folder/others"
done
grep -q "Of the other $(wc -l <"$folder/others"), $(grep -c '| no fault:' "$folder/others") need no fault" \
    "$srcdir/docs/evidence/findings.md" || fail "docs/evidence/findings.md has other figures than the table"
