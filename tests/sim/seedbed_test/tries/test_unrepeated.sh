#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# `seedbed test` prints findings whose runs do not repeat, and marks them.
set -eu
. "${srcdir:-.}/tests/sim/linux/commands.sh"
requires /usr/bin/python3
grep -qw rdrand /proc/cpuinfo || skip "needs a CPU with rdrand"
cp "$srcdir/tests/sim/seedbed_test/tries/services.py" "$srcdir/tests/sim/seedbed_test/tries/lean.py" .

# No scan finds rdrand inside of another instruction.
cat >leak.c <<'END'
#include <stdio.h>
int main(void) {
    void *value;
    __asm__ volatile("lea 1f+1(%%rip), %0; test %0, %0; jz 1f; jmp *%0; 1: mov $0x90f0c70f, %%eax" : "=a"(value));
    return printf("%p\n", value) < 0;
}
END
compile leak.c leak
cat >s.yaml <<'END'
duration: 10 min
end_when: [clients]
experiments: {default: off, faults: on}
nodes:
  share: [services.py, lean.py, leak]
  variables: {FIRST: ./leak}
  groups:
    - {name: store, count: 1, command: $FIRST; touch rows; exec python3 -S services.py store, state: {command: cat rows}}
    - {name: api, count: 1, command: exec python3 -S services.py api, never_kill: true}
clients: [{command: python3 -S services.py tests, share: [services.py, lean.py], variables: {ROUTES: twice}}]
END

# exit code, number of marks, options
marks() {
    code=$1 count=$2 && shift 2
    expect "$code" "$seedbed" test s.yaml --repeat 0 --jobs 2 --for 1h --out out "$@"
    for file in stdout out/summary.json out/report.html; do
        [ "$(grep -o 'the run did not repeat' $file | wc -l)" = "$count" ] ||
            fail "$file has not $count marks: $(cat stdout)"
    done
}

marks 0 0 --set nodes.variables.FIRST=echo
says '^SUSPECT +POST /twice'
marks 0 1
says '^SUSPECT +POST /twice'
set -- --set 'clients.0.variables.ROUTES=twice swallow ship'
marks 1 3 "$@"
says '2 bugs, 1 suspect'
marks 1 3 "$@" --resume

# An error after the tries hides nothing either.
rm -r out/findings
touch out/findings
marks 255 3 "$@" --resume
rm -r out

# A crash in a random seed stays a bug.
marks 1 2 --repeat 1 --set 'faults.timed=[{at: 0.5 s, kind: kill, nodes: store, for: 0.1 s}]' \
    --set 'nodes.groups.0.command=./leak; mkdir once || kill -SEGV $$; touch rows; exec python3 -S services.py store'
says '^BUG .*SEGV'
