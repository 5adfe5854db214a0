#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The JUnit files that a client writes, and the failures that a fault excuses.
set -eu
. "${srcdir:-.}/tests/sim/linux/clients.sh"

client 1 <<'END'
sh junit.sh good 'a1=x &lt; 2' a2=wrong
END
says 'test at .*: k.a1: x < 2'
says '1 passed, 2 failed'
grep -q '"name" : "k.a2"' run/run.json || fail "run.json names no test"

# Only a lost connection near a fault is tolerated.
lost='sh junit.sh good "a=Connection refused"; exit 1'
echo "sleep 12; $lost" | client 0
says 'tolerated +k.a: Connection refused'
run 1 --set clients.0.tests.tolerate=none
run 1 --set clients.0.tests.recovery=5s
run 0 --set clients.0.tests.tolerate=refused
run 1 --set 'clients.0.log.violation=^never'
says 'client-exit at'
echo "sleep 2; ${lost%1}127" | client 1
says 'client-exit at'
echo "$lost" | client 1
echo "sleep 14; $lost" | client 1
echo 'sleep 30; TIME=20 sh junit.sh "a=timed out" good' | client 0
echo 'sleep 2; sh junit.sh good a=twice' | client 1
echo 'sleep 2; sh junit.sh good "a=TimeoutError: timed out waiting for mail"' | client 1

echo 'sleep 2; sh junit.sh "a=timed out"' | client 2
says 'has no test that passed'
echo 'sh junit.sh' | client 2
says 'ran no test'
echo 'echo "<testsuite><testcase name=\"a\"/>" >r.xml' | client 2
says 'has not reported all of its tests: .*r.xml'
echo 'sh junit.sh good; exit 3' | client 1
says 'client-exit at'
echo 'sh junit.sh a=wrong; sleep 99' | client 1
echo 'echo not ok 1' | client 0

# exit code, pattern: the client copies standard input to a file.
writes() {
    cat >r.xml
    echo 'sleep 2; cat r.xml >/tmp/r' |
        client "$1" --set 'clients.0.share=[c.sh, r.xml]'
    says "$2"
}
good='<testcase name="a"/>'
bad="<testsuite>$good<testcase name='b'><error message='oh'/></testcase></testsuite>"
for code in UTF-16 UTF-16LE UTF-16BE; do
    echo "$bad" | iconv -t $code | writes 1 'b: oh'
done
printf '<!-- <a> %9000s -->\n%s' '' "$bad" | writes 1 'b: oh'
echo "<testsuite>$good<error>oh</error></testsuite>" | writes 1 'itself: oh'
echo "<testsuite errors='4'>$good</testsuite>" | writes 2 'more failures than'
echo '<testsuite><testcase status="notrun"/></testsuite>' | writes 2 'ran no test'
echo "<testsuites errors='1'>$bad</testsuites>" | sed 's/oh/EPIPE/' |
    writes 0 '1 tolerated'
echo "$bad" | sed 's/<error/<flakyFailure/' | writes 1 'b: oh'
echo "<testsuites errors='1'>$bad</testsuites>" | sed 's/<error/<flakyError/; s/oh/EPIPE/' |
    writes 0 '2 passed, 0 failed, 1 tolerated'
echo 'sleep 2; sh junit.sh good "a=AssertionError: 50 after EPIPE"' | client 1
run 0 --set clients.0.tests.tolerate=EPIPE
