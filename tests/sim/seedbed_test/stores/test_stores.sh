#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The keys below `state`, the text of rows, files in volumes, and repeated visits.
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
. "${srcdir:-.}/tests/sim/seedbed_test/stores/reading.sh"

cat >s.yaml <<'END'
duration: 60 s
nodes:
  command: sleep 99
  groups:
    - name: a
      count: 2
      state:
        ignore: ["cache*"]
        command: |
          cat; echo z; printf 'b\377\0c\n'; printf 'cache 1\tx\n'
          printf 'times\t%s\t%s\n' $(date '+%s %s%3N %s%N %s.%N %FT%T.%NZ %FT%T+01:00')
          printf 'times\t1234567890 17672256001 x1767225600 2026-01-01\n'
          for hours in 0 3 720; do date -d "30 days $hours hours" '+until%t%s%3N,%FT%TZ,%Y%m%d%H%M%S'; done
          printf 'long\t%0410d %s\n' 1 1767225600 1 1767225601 2 1767225600
          seq 2001 | sed 's/^/many\t/'
    - {name: fails, count: 1, state: {command: echo half; exit 3}}
    - {name: down, count: 1, state: {command: echo row}}
    - {name: ignored, count: 1, state: {command: exit 1, ignore: ["*"]}}
    - {name: user, count: 1, command: "echo psql -U postgres; sleep 99"}
    - name: web
      count: 1
      mounts: {"/up[1]": volume=up, /code: volume=code, /scratch: tmpfs}
      share: {"@code/s.yaml": s.yaml}
      command: cd /up?1? && mkdir a tmp && touch a/b .c a/x.log tmp/d /scratch/e; sleep 99
    - {name: worker, count: 1, mounts: {/up: volume=up}}
faults: {timed: [{at: 0.5 s, kind: crash, nodes: down, for: 50 s}]}
END
long() { printf 'value=%0400d...#%.8s' 0 "$(printf '%0410d TIME' "$1" | md5sum)"; }
reads 1 <<END
$(printf '1 a long: %s\n' "$(long 1)" "$(long 1)" "$(long 2)" | sort)
1 a many has 2001 rows
1 a many has new sums: value
1 a state: value=b\xff c
1 a state: value=z
1 a times: value=1234567890 17672256001 x1767225600 2026-01-01
1 a times: value=TIME | value2=TIME
1 a times: value=TIME | value2=TIME
1 a times: value=TIME | value2=TIME
$(for days in 30 30 60; do echo "1 a until: value=TIME+$days days,TIME+$days days,TIME+$days days"; done)
1 web files /up[1]: path=.c
1 web files /up[1]: path=a/b
1 down is unread
1 fails is unread
END
says 'down is unread: the service is down'
says 'fails is unread: the command ended with status 3'

# Sums ignore the order of rows and times. They begin above 1,000 rows.
cat >s.yaml <<'END'
duration: 60 s
nodes:
  command: sleep 99
  groups:
    - name: a
      count: 1
      state:
        command: |
          seq 1000 | sed 's/^/small\t/'
          seq 1001 | shuf | sed "s/.*/t\tid=&\tat=$(date +%s%N)\tn=0/; /=7\t/s/0$/$(echo >>reads; wc -l <reads)/"
          seq 3000 | sed 's/.*/wide\tc&=1/'
END
only=' has ' reads 1 2 <<'END'
1 a t has new sums: at id n
1 a wide has 3000 rows
1 a wide has new sums: *
2 a t has new sums: n
2 a wide has 3000 rows
2 a wide has new sums:
END

# A command that takes too long is killed, and the service goes on.
cat >s.yaml <<'END'
duration: 60 s
nodes:
  groups:
    - name: a
      count: 1
      command: for i in 1 2 3; do sleep 9; echo $i >>rows; done
      state: {command: "cat rows || { sleep 7; echo late >>rows; }"}
END
reads 1 10 20 <<'END'
1 a is unread
10 a state: value=1
20 a state: value=1
20 a state: value=2
END
says 'has not ended after 5 s'

cat >compose.yaml <<'END'
services:
  a: {image: a, x-seedbed: {state: {command: ls, ignore: ["files *"]}}}
END
expect 0 "$seedbed" translate compose.yaml
says 'ignore:.*files \*'
expect 254 "$seedbed" run s.yaml --no-out --set 'nodes.groups.a.state.ignore=[[x]]'
grep -q 'expected a pattern for names of tables' stderr || fail "$(cat stderr)"
