#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Tolerated tests hide no service that stays broken, and random faults aim at
# commits. This machine's programs stand in for images.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
cd "$folder"
disable_tools gnuplot

requires_commands

mkdir app
cat >app/all <<'END'
$| = 1; $SIG{PIPE} = "IGNORE"; $SIG{TERM} = sub { exit };
sub post {
    socket(my $s, 2, 1, 0);
    my $to = gethostbyname($_[0]) or return;
    connect($s, pack("Sna4x8", 2, 80, $to)) or return;
    syswrite $s, "POST /notes/$_[1] HTTP/1.0\r\nContent-Length: 0\r\n\r\n";
    sysread $s, $_, 999;
    / 200 / && !/errors/;
}
if ($ARGV[0] eq "tests") {
    print "1..6\n";
    for $n (1 .. 6) {
        print post("api", $ENV{SAME} || $n . "/tags" x ($ENV{TAGS} == $n)) ? "" : "not ", "ok $n - note $n\n";
        sleep 1;
    }
    exit;
}
socket(S, 2, 1, 0); setsockopt(S, 1, 2, 1);
bind(S, pack("Snx12", 2, 80)) && listen(S, 9) or die;
while (1) {
    accept(C, S) && sysread C, $request, 999 or next;
    $status = $ARGV[0] eq "db" || eval $ENV{API} ? 200 : 500;
    syswrite C, $request =~ /again/ ? "HTTP/1.0 409 X\r\nContent-Length: 9\r\n\r\nduplicate"
        : $status == 500 && $ENV{SOFT} ? "HTTP/1.0 200 X\r\nContent-Length: 29\r\n\r\n" . '{"errors":["internal error"]}'
        : "HTTP/1.0 $status X\r\nContent-Length: 0\r\n\r\n";
    close C;
}
END
cat >compose.yaml <<'END'
x-here: &here {image: none, volumes: ["./app:/srv/app:ro"], environment: [API, SAME, SOFT, TAGS], x-seedbed: {image: null}}
services:
  db: {<<: *here, command: perl /srv/app/all db}
  api: {<<: *here, command: perl /srv/app/all api}
  tests: {<<: *here, command: perl /srv/app/all tests}
x-seedbed: {compose: {tests: tests}}
END

# exit code, the code of the API with % for Perl's $, kind and target of a fault
run() {
    API=$(echo "$2" | tr % '$')
    export API
    expect "$1" "$seedbed" run compose.yaml --out run --set "faults.timed=[{at: 2.5 s, kind: ${3:-kill, nodes: db}, for: 4 s}]"
    says '3 passed, 0 failed, 3 tolerated'
}
run 1 '!(%broken |= !post("db"))'
says 'service-works.*api stays broken after the faults, when it calls db'
says 'POST /notes/# still fails'
expect 1 "$seedbed" replay run
says '^the same'
(export SOFT=1 && run 1 '!(%broken |= !post("db"))' && run 0 'post("db")')
# A circuit breaker may take minutes.
run 0 'time > %until && (post("db") || !(%until = time + 200))'
says_not 'still fails'
# The request fails only because it is a duplicate.
run 0 '!%seen{%request}++ && post("db")'
says 'not judged.*POST /notes/#'
# That does not excuse another route.
(export TAGS=6 && run 1 '%request =~ /tags/ ? !%seen++ && post("db") : !(%broken |= !post("db"))')
# It lacks the note of an earlier test.
run 0 'post("db") && (%request !~ m,/6, || -e "4") && (%request !~ m,/4, || mkdir("4"))'
says 'not judged.*POST /notes/#'
# A lock that outlasts a restart gives no pass.
run 2 'mkdir("lock") && post("db") && rmdir("lock")'
says 'POST /notes/# still fails .* and after a restart'
# The store rejects what it has already.
run 0 '-e "sent" ? post("db", "again") : post("db") || !mkdir("sent")'
says 'not judged.*POST /notes/#'
# No restart helps here, but the same request has worked before.
export SAME=1
run 1 'mkdir("lock") && post("db") && rmdir("lock")'
says 'api stays broken'
run 0 'post("db")' 'move, nodes: api'
says_not 'still fails'

# Many seeds hit the store while the tests use it, and none blames a correct API.
for seed in $(seq 12); do
    expect 0 "$seedbed" run compose.yaml --seed "$seed" --out "runs/$seed"
done
[ "$(grep -lE 'nodes: "?n1' runs/*/plan.yaml | wc -l)" -ge 4 ] || fail "few faults aim at the store"
expect 0 "$seedbed" replay runs/1

# A worker that dies with its connection is broken, too. One that comes back later is not.
requires redis-server
cat >compose.yaml <<'END'
x-here: &here {image: none, x-seedbed: {image: null}}
services:
  db: {<<: *here, command: redis-server --protected-mode no --hz 1 --save ""}
  worker:
    <<: *here
    command: sh -c 'sleep 1; while redis-cli -h db $POLL || sleep $REST; do sleep 1; done'
  tests:
    <<: *here
    command: sh -c 'echo 1..3; echo ok 1; sleep 5; redis-cli -h db get a >&2; echo "not ok 2 - job"; echo "# connection refused"; sleep 5; redis-cli -h db get a >&2; echo ok 3'
x-seedbed: {compose: {tests: tests}}
END
for POLL in 'blpop jobs 0' 'lpop jobs' 'subscribe jobs'; do
    for case in 0:100 1:9999; do
        expect "${case%:*}" env POLL="$POLL" REST="${case#*:}" "$seedbed" run compose.yaml --out run \
            --set 'faults.timed=[{at: 3.5 s, kind: kill, nodes: db, for: 4 s}]'
        says '1 tolerated'
    done
    case $POLL in
    sub*) says 'worker no longer listens to db' ;;
    *) says 'worker no longer asks db for work' ;;
    esac
done

# A subscription may be given up on purpose, get another name, or give way to polls.
cat >app/store <<'END'
$| = 1; $SIG{PIPE} = "IGNORE";
sub join_db { socket(S, 2, 1, 0); connect(S, pack("Sna4x8", 2, 6379, scalar gethostbyname "db")) }
sub ask { syswrite(S, sprintf "*2\r\n\$%d\r\n$_[0]\r\n\$1\r\n%s\r\n", length $_[0], $_[1] || "a") && sysread S, $_, 99 }
sleep 1; join_db;
if ($ARGV[0]) {
    ask("subscribe", "z") if $ENV{SAYS};
    ask("subscribe");
    ask("unsubscribe") && sleep if !$ENV{AGAIN};
    sysread S, $_, 99;
    sleep 9; join_db;
    sleep 9 while ask($ENV{AGAIN}, "b");
}
print "1..20\n";
for $n (1 .. 20) {
    print $n == 20 || ask("incr") || $ENV{AGAIN} && join_db && ask("incr") ? "ok $n\n" : "not ok $n\n# @{[$ENV{SAYS} || 503]}\n";
    sleep 1;
}
END
sed -i 's,image: none,&\, volumes: ["./app:/app:ro"]\, environment: [AGAIN\, SAYS],; s,sh -c .sleep 1.*,perl /app/store once,' compose.yaml
outage='faults.timed=[{at: 3.5 s, kind: kill, nodes: db, for: 4 s}]'
for way in '' subscribe lpop; do
    expect 0 env AGAIN=$way "$seedbed" run compose.yaml --out run --set "$outage"
    says '1 tolerated'
done
expect 1 env AGAIN=unsubscribe "$seedbed" run compose.yaml --out run --set "$outage"
says 'no longer listens'
# It has given up only one of two channels.
expect 1 env SAYS=more "$seedbed" run compose.yaml --out run --set "$outage"
says 'no longer listens'

# An application inside the tests must reconnect, too.
sed -i 's,sh -c .echo.*,perl /app/store,' compose.yaml
expect 0 env AGAIN=1 "$seedbed" run compose.yaml --without worker --out run --set "$outage"
says ' [1-9] tolerated'
expect 2 "$seedbed" run compose.yaml --without worker --out run --set "$outage"
says 'never reaches db again'
# The dead connection may also be that of a fixture.
expect 0 env SAYS='connection closed' "$seedbed" run compose.yaml --without worker --out run --set "$outage"
says ' 1[0-9] tolerated'

# Such an application meets a connection that was closed while it was idle, and answers 503.
sed -i 's/^print "1..20.*/ask("incr"); sleep 8; ask("incr"); print "1..2\\nnot ok 1 - $ENV{AGAIN}\\n# assert 503 == 200\\nok 2\\n"; exit;/' app/store
expect 0 env AGAIN=sells "$seedbed" run compose.yaml --without worker --out run --set "$outage"
says 'tolerated *sells'
# A file that pytest cannot import is no test, and need not pass in another run.
expect 0 env AGAIN=test_a.py "$seedbed" run compose.yaml --without worker --out run --set "$outage"
says 'tolerated *the command itself'

# The summary of red tests names a service that crashes at every start.
sed -i 's/command: redis-server.*}/restart: always, command: sh -c "echo typo; exit 1"}/; s,^    command: perl /app/store$,&\n    depends_on: [db],' compose.yaml
expect 1 "$seedbed" test --without worker --repeat 0 --record /dev/null
says 'failed to start.*typo'
