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
printf '[toy %s]\nmessage = lost\nlog = %s\n%s\n' 1 red 'checked = yes' 2 green '' 3 pink 'checked = yes' \
    4 blue 'checked = yes
listed = later' >"$folder/bugs.ini"
expect 0 hunt --seeds 60 --without clock --resume
says '^  toy 1 +[1-9][0-9]* finds  0 s \('
says '^  toy 3 +0 finds  missed'
says 'not counted, .*: perhaps toy 2$'
says 'not counted, .*: script-error: .*lost$'
says '^  toy 4 +[1-9].* \(listed: later\)$'
says '^1 of 3 bugs found, and 1 that were not listed in advance$'
sed -i '1s/$/ no-such-package/' "$folder/toy.yaml"
expect 1 hunt
complains 'hunt: packages are missing; install them with: ./autogen.sh setup no-such-package'
echo 'unles = red' >>"$folder/bugs.ini"
expect 1 hunt
complains "hunt: $folder/bugs.ini: [toy 4] needs the key message, and may have only checked, listed, log, message, unless"
