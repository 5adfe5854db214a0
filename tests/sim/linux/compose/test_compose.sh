#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Compose files: their translation, and their mistakes. The values below agree
# with `docker compose config`.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
disable_tools docker podman skopeo
unset COMPOSE_PROFILES COMPOSE_PROJECT_NAME
mkdir -p "$folder/My App/base" "$folder/My App/part" "$folder/My App/out"
cd "$folder/My App"

echo '{duration: 1 ms, nodes: {count: 1, command: "true"}}' >"$folder/true.yaml"

# Each line of standard input is a part of a line of the last output.
has() {
    while IFS= read -r part; do
        grep -qF -- "$part" "$folder/stdout" ||
            fail "no '$part' in: $(cat "$folder/stdout")"
    done
}

cat >compose.yaml <<'END'
include: [part/cache.yaml]
x-usual: &usual {restart: "on-failure:3", environment: {GONE: a, ONE: , UNSET: }}
services:
  Web.App:
    <<: *usual
    build: .
    command: sh -c 'echo "$$X"' a\ b "" "c\"d" && more
    env_file: [web.env, {path: none, required: false}]
    ports: ["80:80"]
    volumes: ["./base:/base:ro", "./part:/part"]
    deploy: {replicas: 2}
    links: ["db:database"]
    secrets: [key]
    configs: [{source: motd, target: /etc/motd}]
  db:
    extends: {file: base/base.yaml, service: db}
    environment: ["B=${ONE:+yes}${EMPTY:+no}${EMPTY-x}${EMPTY:-${SHELL_VALUE}}"]
    volumes: ["data:/data"]
    networks: {back: {aliases: [sql], ipv4_address: 172.28.0.5}}
    pid: host
    x-seedbed: {disk: {sync: 5 ms}}
  tests:
    image: tests
    profiles: [test]
    volumes: [".:/app:ro", "./results:/results"]
    depends_on: {db: {condition: service_healthy}}
  debug: {image: debug, profiles: [debug], network_mode: "container:db"}
volumes: {data: }
networks: {back: }
secrets: {key: {file: web.env}}
configs: {motd: {content: hello $ONE}}
END
cat >compose.override.yaml <<'END'
services:
  Web.App: {environment: {GONE: !reset null}, volumes: ["./base:/part:ro"]}
  db: {pid: !reset null, command: [new], tmpfs: !override [/new]}
x-seedbed: {faults: {stop: 20 s}}
END
cat >base/base.yaml <<'END'
services:
  root: {image: db, mem_limit: 1.5g, cpus: 1.5, volumes: ["./base.yaml:/conf"]}
  db:
    extends: root
    command: [old]
    tmpfs: /old
    environment: {A: 1, B: 2}
    healthcheck: {test: is ready, interval: 1m30s}
END
cat >web.env <<'END'
# a comment
SINGLE='It\'s $ONE'
DOUBLE="a\t\$ONE $ONE" # more
export PLAIN = a#b $SINGLE #c
END
printf '\357\273\277ONE=1\r\nEMPTY=\r\nSHELL_VALUE=file\r\n' >.env
echo 'services: {cache: {image: "cache:$ONE$OWN"}}' >part/cache.yaml
echo OWN=2 >part/.env

expect 0 env SHELL_VALUE=shell "$seedbed" translate compose.yaml --tests tests
has <<'END'
- name: "cache"
image: "cache:12"
networks: ["default"]
- name: "web-app"
  count: 2
image: "myapp-Web.App"
command: ["sh", "-c", "echo \"$X\"", "a b", "", "c\"d"]
variables: {SINGLE: "It's $ONE", DOUBLE: "a\t$ONE 1", PLAIN: "a#b It's $ONE", ONE: "1"}
/base: "ro,bind,nocopy,volume=bind+5/base"
/part: "ro,bind,nocopy,volume=bind+5/base"
share: {"@bind+5/base": "base", /run/secrets/key: "web.env"}
texts: {/etc/motd: "hello 1"}
aliases: ["myapp-Web.App-#.myapp_default", "Web.App.myapp_default", "Web.App", "myapp-Web.App-#"]
ports: ["80:80"]
after: {db: started}
restart_on: "failure"
restart_limit: 3
command: ["new"]
variables: {A: "1", B: "yesshell"}
/conf: "bind,nocopy,volume=bind+5/base/base.yaml"
volumes: ["/data"]
/new: "tmpfs,noexec"
aliases: ["myapp-db-#.myapp_back", "db.myapp_back", "sql.myapp_back", "myapp-db-#", "database", "sql"]
networks: ["back"]
addresses: ["172.28.0.5"]
health: {command: "is ready", interval: 1.5 min}
memory: 1.5 GiB
cpus: 2
disk: {sync: 5 ms}
stop: 20 s
nemesis: [all]
end_when: [clients]
after: {db: ready}
/results: "bind,nocopy,volume=bind+5/results"
share: {"@bind+5": "."}
END
says_not 'debug|/out|/old|random'
[ "$(grep -c never_kill "$folder/stdout")" -eq 1 ] || fail "never_kill"

expect 0 env SHELL_VALUE= "$seedbed" translate compose.yaml --tests tests --set compose.after_faults=9s
has <<'END'
after: {tests: exited}
after_faults: "9s"
END

while IFS='|' read -r written value; do
    printf 'services:\n a:\n  image: x\n  environment:\n   NO: NULL\n   V: %s\n' "$written" >x.yaml
    expect 0 "$seedbed" translate x.yaml
    echo "variables: {V: $value}" | has
done <<'END'
True|"true"
tRue|"tRue"
FALSE|"false"
yes|"yes"
0022|"18"
-0x1F|"-31"
0b101|"5"
089|"89"
+15551234567|"15551234567"
1_000|"1000"
_1|"_1"
1.10|"1.1"
1e3|"1000"
0.00001|"1e-05"
1234567.5|"1.2345675e+06"
123e4567|"123e4567"
18446744073709551615|"18446744073709551615"
18446744073709551616|"1.8446744073709552e+19"
12:30|"12:30"
2024-1-2|"2024-01-02 00:00:00 +0000 UTC"
2024-02-30|"2024-02-30"
2024-01-02T03:04:05.120+02:00|"2024-01-02 03:04:05.12 +0200 +0200"
2024-01-02 03:04:05|"2024-01-02 03:04:05 +0000 UTC"
2024-01-02T03:04:05|"2024-01-02T03:04:05"
!!str 1.10|"1.10"
"1.10"|"1.10"
${NO:-1.10}|"1.10"
END
printf '%s\n' 'services: {a: {image: x, command: a\tb 1 2>&1}}' >x.yaml
expect 0 "$seedbed" translate x.yaml
says 'command: \["a\\tb", "1"\]'

# A scenario changes the translation, and its own faults replace the mix.
cat >own.yaml <<'END'
compose: {files: [part/cache.yaml]}
nodes: {groups: [{name: cache, count: 3}, {name: more, count: 1, program: echo}]}
faults: {nemesis: [pause]}
END
expect 0 "$seedbed" translate own.yaml --set nodes.groups.cache.cpus=4
has <<'END'
count: 3
image: "cache:2"
aliases: ["part-cache-#.part_default", "cache.part_default", "part-cache-#"]
never_kill: true
cpus: 4
{name: more, count: 1, program: echo}
END
says_not 'random|compose|end_when'
for key in random nemesis; do
    echo "{compose: part/cache.yaml, faults: {$key: null}}" >own.yaml
    expect 0 "$seedbed" translate own.yaml
    says_not 'all\]|timed'
done

expect 254 env COMPOSE_PROFILES=debug "$seedbed" translate compose.yaml
complains 'seedbed translate: compose.yaml:27:44: services.debug.network_mode cannot be honoured: no other containers run; use bridge, host, none or service:NAME; if the tests do not need the service, add --without debug'
expect 254 "$seedbed" run compose.yaml --tests test
complains 'seedbed run: --set compose.tests=test: tests: found "test", expected one of the services cache Web.App db tests debug'
expect 254 "$seedbed" run compose.yaml --tests ''
complains 'seedbed run: --tests: found nothing, expected the name of one service'
expect 254 "$seedbed" run compose.yaml --tests tests --tests db
complains 'seedbed run: --tests: found two names, expected the name of one service'
expect 254 "$seedbed" translate compose.yaml --set 'compose.profiles=[tset]'
grep -q 'no service has the profile "tset"' "$folder/stderr" || fail "a profile"
expect 254 "$seedbed" translate compose.yaml --tests db --set 'compose.profiles=[test]'
grep -q 'services.db runs the tests' "$folder/stderr" || fail "healthy tests"
echo 'services: {a: {image: x}, t: {image: x, scale: 0}}' >x.yaml
expect 254 "$seedbed" run x.yaml --tests t
grep -q 'services.t: found 0 replicas' "$folder/stderr" || fail "no replicas"
expect 254 "$seedbed" run "$folder/true.yaml" --tests tests
grep -q "expected a Compose file" "$folder/stderr" || fail "--tests"
expect 254 "$seedbed" sweep own.yaml --vary compose.tests=a,b
grep -q 'translates its Compose files once' "$folder/stderr" || fail "--vary"

expect 0 "$seedbed" list compose
says '^services.expose +used' && says '^services.labels +ignored'

# A sweep names the lines of the Compose file too, not those of the translation.
while IFS='|' read -r services message; do
    printf 'volumes: {v: , e: {external: true}}\nservices: %s\n' "$services" >x.yaml
    expect 254 "$seedbed" sweep x.yaml
    complains "seedbed sweep: x.yaml:$message"
done <<'END'
{a: {imag: x}}|2:16: found the unknown key "imag"; did you mean "image"?
{a: {image: [x]}}|2:16: image: found a list, expected a text
{a: {}}|2:12: services.a: found no image and no build, expected one of them
{a: {image: "${NO:?set it}"}}|2:16: the variable NO needs a value: set it
{a: {image: "${NO"}}|2:16: found "${NO", expected ${NAME}, ${NAME:-default} or ${NAME:?message}; write $$ for a $
{a: {image: x, command: "a 'b"}}|2:26: command: found "a 'b", expected a command with closed quotes
{a: {image: x}, A: {image: x}}|2:27: services.a and services.A: found names that differ only in case or punctuation; rename one
{a: {extends: a}}|2:16: extends: the service "a" extends itself
{a: {image: x, env_file: no}}|2:36: env_file: cannot read no
{a: {image: x, depends_on: [b]}}|2:39: services.a depends on "b", which does not exist or is not in an active profile
{a: {image: x, mem_limit: 5x}}|2:26: mem_limit: found "5x", expected a size such as 512m or 2g
{a: {image: x, volumes_from: [a]}}|2:41: services.a.volumes_from: found "a", expected another service of the project, and no cycle
{a: {image: x, shm_size: big}}|2:26: found "big", expected a size such as 512m or 2g
{a: {image: x, volumes: ["/run/docker.sock:/s"]}}|2:36: services.a.volumes cannot be honoured: /run/docker.sock belongs to this machine, which a service cannot reach
{a: {image: x, working_dir: app}}|2:39: nodes.groups.0.workdir: found a relative path, expected one such as /app
END
echo 'include: [x.yaml]' >x.yaml
expect 254 "$seedbed" translate x.yaml
complains 'seedbed translate: x.yaml:1:11: include: a file includes itself'

mkdir -p named/inbox
touch named/inbox/.gitkeep
echo '{name: first, services: {a: {build: .}}}' >named/compose.yaml
echo 'name: last' >named/compose.override.yaml
expect 0 "$seedbed" translate named/compose.yaml
says 'last-a'
says 'nemesis: .all., bursts: true'
expect 0 "$seedbed" translate named/compose.yaml --set 'faults.timed=[{at: 1 s, kind: kill, nodes: a}]'
says_not 'nemesis|bursts'
says 'stop: 10 s'
echo 'services: {a: {scale: 2, volumes: ["./inbox:/in"]}}' >named/compose.override.yaml
expect 0 "$seedbed" translate named/compose.yaml
says '/in: "bind,nocopy,volume=bind.1"'
says 'without_effect: .*disk faults in /in'
# Files that one container has, or that nobody writes, are not shared.
cat >x.yaml <<'END'
services:
  a: {image: x, volumes: ["./base:/b", "./base/in:/b/in", "./part:/p:ro", "e:/e"]}
  b: {image: x, volumes: ["./part:/p:ro"]}
volumes: {e: {external: true}}
END
expect 0 "$seedbed" translate x.yaml
says 'copy: ./b: "base"'
says 'without_effect: "volumes.external"'
says_not volume=

requires_commands
printf 'services: {a: {build: .}}' >x.yaml
expect 254 env PATH=/nowhere "$seedbed" sweep x.yaml --quiet
complains 'seedbed sweep: x.yaml:1:23: nodes.groups.0.image: myapp-a: this machine lacks the image; try `docker compose -f x.yaml build a`'

# A sweep in the mounted folder, with this machine's programs in place of images.
# The tests need a variable with two lines, and see no results of Seedbed.
cat >x.yaml <<'END'
x-here: &here {image: none, x-seedbed: {image: null, volumes: null}}
services:
  server:
    <<: *here
    command: sh -c 'sleep 2; touch /tmp/up; sleep 999'
    healthcheck: {test: [CMD, test, -e, /tmp/up], interval: 1s}
  tests:
    <<: *here
    environment: {TEXT: "a\nb=c"}
    volumes: [".:/srv/app:ro"]
    command: [sh, -c, 'test -e /srv/app/.env -a -d /srv/app/out -a ! -e /srv/app/out/x && echo "$$TEXT" | grep -x b=c && exit 7']
    depends_on: {server: {condition: service_healthy}}
END
disable_tools gnuplot
expect 1 "$seedbed" sweep x.yaml --tests tests --seeds 1..2 --jobs 1 --for 10m
says '2 violated'
says 'its last line: b=c'
rm x.yaml
expect 1 "$seedbed" replay "$(find out/x/sweep/failures -mindepth 1 -maxdepth 1 | head -n 1)"

# exit code, command of the server, command of the tests, options
sweep() {
    cat >y.yaml <<END
x-here: &here {image: none, x-seedbed: {image: null}}
services:
  db: {<<: *here, command: [sh, -c, '$2']}
  n1: {<<: *here, command: [sh, -c, '$2'], restart: always}
  e2e: {<<: *here, command: [bash, -c, '$3']}
END
    code=$1
    shift 3
    expect "$code" "$seedbed" sweep y.yaml --seeds 1..4 --jobs 1 --no-out "$@"
}
# A closed port answers at once, unless its service is cut off.
knock='sleep 0.02; timeout 0.1 bash -c "</dev/tcp/n1/1"; [ $$? != 124 ]'
sweep 0 'sleep 99' "$knock" --tests e2e --set faults.random=null --set 'expect.may_idle=[clients.0]'
sweep 1 'sleep 99' "$knock" --tests e2e --set 'faults.timed=[{at: 0 s, kind: partition, nodes: s-n1}]' --set clients.e2e.tests.tolerate=none
sweep 1 'sleep 99' "$knock" --tests e2e --seeds 1..12 --set clients.e2e.tests.tolerate=none
sweep 1 'sleep 99' 'sleep 1; [ $$(date +%S) -lt 19 ]' --tests e2e --seeds 1..1 --set compose.after_faults=9s
says 'client-exit'
sweep 0 'sleep 99' true
grep -q 'warning: .* --tests e2e$' "$folder/stderr" || fail "no tests, and no warning"
sweep 2 true 'sleep 5' --tests e2e
says '4 unknown'
says 'no service stays up: node 1'
sweep 2 'sleep 99' 'exit 0' --tests e2e --set 'nodes.groups.db.health={command: "true", interval: 30 s}' \
    --set nodes.groups.db.optional=false
says 'the run ended before faults could begin; let the tests wait for node 1'
sweep 2 'sleep 99' 'exit 0' --tests e2e
says_not ' [1-9] violated'
sweep 2 'sleep 99' 'exit 0' --tests e2e --set 'faults.nemesis=[all]'
says 'the run ended before faults could begin, so many seeds'
sweep 2 'sleep 99' 'sleep 15' --tests e2e --set faults.random=null
says 'nothing happened once all services were ready'
sweep 2 'sleep 99' 'sleep 15' --tests e2e --seeds 1..12 --set 'faults.random=[{kind: kill, every: 10 s, for: 1 s}]'
says '12 passed'
says 'no fault met a test'
