#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Compose's options, and the tests as a command: on this machine, with --run and
# with --exec. This machine's programs stand in for images.
# shellcheck disable=SC2016  # the tests' shell expands these
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
unset COMPOSE_FILE COMPOSE_PROFILES COMPOSE_PROJECT_NAME
disable_tools gnuplot docker podman skopeo
export HOME="$folder/home"
mkdir -p "$HOME/my app/ci" "$HOME/tool/bin" "$HOME/options/ci"

cd "$HOME/options"
cat >compose.yaml <<'END'
services:
  db: {image: "db:${TAG:-none}"}
  api: {build: ., ports: ["80:80"], depends_on: [db], container_name: only}
  cli: {image: cli, profiles: [tools]}
END
echo 'services: {db: {user: override}}' >compose.override.yaml
echo 'services: {db: {user: second}}' >ci/test.yaml
echo TAG=dot >.env
echo TAG=given >ci/env
expect 0 "$seedbed" translate
says 'db:dot' && says override && says_not 'cli"'
for files in '-f compose.yaml -f ci/test.yaml' 'compose.yaml --file=ci/test.yaml'; do
    # shellcheck disable=SC2086
    expect 0 "$seedbed" translate $files --env-file ci/env --profile tools
    says 'db:given' && says second && says 'cli"'
done
expect 0 env COMPOSE_FILE=compose.yaml:ci/test.yaml "$seedbed" translate
says second
expect 0 env COMPOSE_FILE=compose.yaml:ci/test.yaml "$seedbed" translate -f compose.yaml
says_not 'second|override'
(cd ci && expect 0 "$seedbed" translate --env-file env && says 'db:given')
# Without -f, the .env of this folder comes first.
echo TAG=near >ci/.env
(cd ci && expect 0 "$seedbed" translate && says 'db:near')
(cd ci && expect 0 "$seedbed" translate -f ../compose.yaml && says 'db:dot')
mv compose.override.yaml docker-compose.override.yml
expect 0 env COMPOSE_PROJECT_NAME= "$seedbed" translate
says 'user: "override' && says '"options-api"'
touch shop
expect 0 env COMPOSE_PROJECT_NAME=other "$seedbed" translate -p shop
says '"shop-api"' && says 'docker compose -p shop '
for plan in shop none.yaml; do
    expect 254 "$seedbed" run -p $plan
    grep -qE "$plan(:|.: No such)" "$folder/stderr" || fail "no plan: $(cat "$folder/stderr")"
done
chmod +x shop && echo 'echo shop' >shop
expect 254 "$seedbed" run -p shop
grep -q shop-api "$folder/stderr" || fail "no project: $(cat "$folder/stderr")"
echo '{duration: 1 s, nodes: {count: 1, command: sleep 9}}' >plain.yaml
expect 254 "$seedbed" run plain.yaml -p none
grep -q 'none: no such file' "$folder/stderr" || fail "no plan: $(cat "$folder/stderr")"
expect 254 "$seedbed" run plain.yaml --set 'nodes.networks=["service:none"]'
grep -q 'networks: found service:none' "$folder/stderr" || fail "$(cat "$folder/stderr")"
expect 0 "$seedbed" translate -- compose.yaml
says_not '^clients'
expect 0 "$seedbed" translate --run api --without db -- pytest -f --json 'a, "b"'
says '"a, \\"b\\""' && says_not '"db'
[ "$(grep -c '"options-api"' "$folder/stdout")" = 2 ] || fail "no api beside the tests"
[ "$(grep -c '"only"' "$folder/stdout")" = 1 ] || fail "the tests have api's name"
expect 0 "$seedbed" translate --run cli -- make
[ "$(grep -c 'image: "cli"' "$folder/stdout")" = 1 ] || fail "cli runs twice"
for key in 'expose: [80]' 'restart: always'; do
    echo "services: {cli: {$key}}" >compose.override.yaml
    expect 0 "$seedbed" translate --run cli -- make
    [ "$(grep -c 'image: "cli"' "$folder/stdout")" = 2 ] || fail "$key: no cli beside the tests"
done
for wrong in '--exec api' '--run' '--run nobody -- x' '--tests api -- x' '--without nobody' '-p Shop' \
    '--run api --exec api -- x' '-f none.yaml' '--env-file none' '-- no-such-program' '-- A=1'; do
    # shellcheck disable=SC2086
    expect 254 "$seedbed" translate $wrong
    [ "$(wc -l <"$folder/stderr")" = 1 ] || fail "$wrong: not one line"
done
echo 'services: {ui: {image: ui, volumes: ["/run/none.sock:/s"]}}' >compose.override.yaml
expect 254 "$seedbed" translate
grep -q 'add --without ui$' "$folder/stderr" || fail "$(cat "$folder/stderr")"
expect 0 "$seedbed" translate --without ui
for day in 260305 490101; do
    { echo '-----BEGIN CERTIFICATE-----'; printf '0\036\027\015%s174906Z' $day | base64; } >ci/$day.crt
done
expect 0 "$seedbed" translate --without ui -- true
says '^date: "2026-03-06"'
printf '# Results of Seedbed, which may hold secrets.\n*\n' >ci/.gitignore
expect 0 "$seedbed" translate --without ui -- true
says_not '^date:'
rm ci/.gitignore
echo 'services: {db: {volumes: ["./data:/data", "./up:/up"]}}' >compose.override.yaml
mkdir true
expect 0 env DB_TOKEN=hidden DB_URL=pg://a:hidden@example.org "$seedbed" translate -- true
says '/up"?: "[a-z,]*volume=' && says_not '/data"?: "[a-z,]*volume=|hidden' && says 'sharing of db.s folder /data'
echo 'services: {api: {x-seedbed: {log: {violation: PANIC, leader: x}}}}' >compose.override.yaml
expect 0 "$seedbed" translate --exec api -- true
says PANIC && says 'x-seedbed.log.leader'

requires_commands

cd "$HOME/my app"
cat >ci/serve <<'END'
#!/usr/bin/perl
sleep 5; $| = 1; open(F, ">>/var/tmp/starts"); print F "x"; close F;
socket(S, 2, 1, 0); setsockopt(S, 1, 2, 1);
bind(S, pack("Snx12", 2, 7000)) && listen(S, 9) or die;
while (accept(C, S)) {
    print "--- FAIL: TestOfTheServer (0.00s)\n"; $_ = <C>; exit 0 if /quit/;
    print C "$ENV{WHO}\n"; close C;
}
END
cat >ci/ask <<'END'
#!/bin/bash
exec 3<>"/dev/tcp/$1" && echo "$2" >&3 && grep -x "$2" <&3
END
cat >"$HOME/tool/bin/check" <<'END'
#!/bin/sh -ex
ci/ask "$ADDRESS" db
test "$GIVEN,$API_TOKEN,$(cat ~/tool/data kept .git/HEAD | tr -d '\n')" = 1,,abc
echo changed >>kept; echo changed >>~/tool/data; mkdir ~/new new; rm ~/tool/bin/check
grep changed ~/tool/data
END
chmod +x ci/* "$HOME/tool/bin/check"
mkdir .git
echo a >"$HOME/tool/data" && echo b >kept && echo c >.git/HEAD
cat >compose.yaml <<'END'
x-here: &here {image: none, command: /srv/serve, volumes: ["./ci:/srv:ro"], x-seedbed: {image: null}}
services:
  db: {<<: *here, environment: {WHO: db}, ports: ["7001:7000"]}
  api: {<<: *here, environment: {WHO: api}, restart: "${RESTART:-no}", healthcheck: {test: test -e /var/tmp/starts, interval: 2s}}
  web: {<<: *here, environment: {WHO: web}, depends_on: {api: {condition: service_healthy}}}
END
calm=--set=faults.nemesis=null
export PATH="$HOME/tool/bin:$PATH" ADDRESS=localhost/7001 API_TOKEN=hidden

echo far >"$folder/outside" && ln -s "$folder/outside" link
expect 0 "$seedbed" run $calm --no-out -- sh -c 'test -L link && grep far link'
rm link

# A search of the project repeats without the repository.
expect 0 "$seedbed" run $calm --out "$folder/search" -- ls -laR
mv .git "$folder/git"
expect 0 "$seedbed" replay "$folder/search"
says '^the same'
mv "$folder/git" .git

expect 0 "$seedbed" run $calm -- GIVEN=1 check
[ "$(cat kept "$HOME/tool/data" | tr -d '\n')" = ba ] || fail "a real file has changed"
if [ -e new ] || [ -e "$HOME/new" ] || grep -r hidden out/compose/1/*.yaml; then
    fail "a new real file, or a stored secret"
fi
echo edited >kept
expect 0 "$seedbed" replay out/compose/1
expect 1 "$seedbed" run $calm -- GIVEN=1 check
expect 0 "$seedbed" verify $calm -- env

# The repository counts, its stale builds show, and Seedbed's results do not count.
touch -d yesterday a.o && touch a.c b.o
(
    cd ci
    for _ in 1 2; do
        expect 0 "$seedbed" sweep $calm --seeds 1..1 --resume --out parts/1 --junit j.xml -- test ../a.c -nt ../a.o
    done
    echo >../a.c
    expect 254 "$seedbed" sweep $calm --seeds 1..1 --resume --out parts/1 -- test ../a.c -nt ../a.o
    rm -r parts j.xml
)
expect 0 "$seedbed" run --set 'faults.timed=[{at: 0 s, kind: stop, nodes: api, for: 1 s}]' \
    --set 'expect.may_idle=[faults.timed.0]' --run web -- A=1 printenv A
grep -q 'amount: "10 s"' out/compose/1/plan.yaml || fail "not Docker's grace period"

expect 0 "$seedbed" run $calm -p ci --run api -- sh -c \
    'test $WHO = api -a ! -e /var/tmp/starts && /srv/ask api/7000 api && /srv/ask web/7000 web'
expect 0 "$seedbed" verify $calm --exec api -- sh -c \
    'test -e /var/tmp/starts && /srv/ask localhost/7000 api && /srv/ask web/7000 web'
expect 1 env RESTART=always "$seedbed" run $calm --exec api -- false
# The end of the server is no pass, and tests outlive its restart.
quit='/srv/ask localhost/7000 quit; sleep 9; grep xx /var/tmp/starts'
expect 1 env RESTART=on-failure "$seedbed" run $calm --exec api -- sh -c "$quit"
expect 0 env RESTART=always "$seedbed" run $calm --exec api -- sh -c "$quit"

# Faults meet the tests, also after a snapshot.
for way in '' --run=api --exec=api; do
    expect 1 "$seedbed" sweep $way --seeds 1..8 --out "out/sweep$way" --set clients.0.tests.tolerate=none -- \
        sh -c 'cd /srv; test -e ask || cd ~/my*/ci
            for i in $(seq 20); do timeout 0.2 ./ask ${ADDRESS:-db/7000} db || exit; sleep 0.3; done'
    says '[1-9] passed, [1-9] violated, 0 unknown'
    expect 1 "$seedbed" replay "$(find "out/sweep$way/failures" -mindepth 1 -maxdepth 1 | head -n 1)"
done
