# shellcheck shell=sh disable=SC2154  # sourced by the tests
# SPDX-License-Identifier: Apache-2.0
# What the tests of clients that run tests share.
. "${srcdir:-.}/tests/sim/linux/commands.sh"

# exit code, options: the client runs the script on standard input.
client() {
    cat >c.sh
    run "$@"
}

cat >s.yaml <<'END'
duration: 60 s
nodes: {count: 1, command: sleep 99}
clients: [{command: . ./c.sh, share: [c.sh, junit.sh]}]
faults: {timed: [{at: 1 s, kind: pause, nodes: n1, for: 2 s}]}
END
cat >junit.sh <<'END'
# Each argument is NAME or NAME=MESSAGE. The file is written in pieces.
printf '\357\273\277<?xml version="1.0"?>\r\n<testsuite>' >/tmp/any
for test; do
    echo "<testcase classname='k' name='${test%%=*}' time='${TIME:-0}'>"
    case $test in *=*) echo "<failure message='${test#*=}'/>" ;; esac
    echo '</testcase>'
done >>/tmp/any
echo '</testsuite>' >>/tmp/any
END
