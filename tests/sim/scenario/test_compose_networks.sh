#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Ports, networks and names of a Compose project, and the faults of a platform.
# This machine's programs stand in for images.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
cd "$folder"
disable_tools gnuplot

echo '{duration: 1 ms, nodes: {count: 1, command: "true"}}' >true.yaml
if "$seedbed" run true.yaml --no-out 2>&1 | grep 'cannot run commands' ||
    ! /usr/bin/perl -MSocket -e 1; then
    exit 77
fi

mkdir app
# NAME PORT [ADDRESS]: answers each line and each datagram with NAME.
cat >app/serve <<'END'
#!/usr/bin/perl
$at = pack("SnC4x8", 2, $ARGV[1], split /\./, $ARGV[2]);
socket(S, 2, 1, 0); setsockopt(S, 1, 2, 1); socket(U, 2, 2, 0);
bind(S, $at) && listen(S, 9) && bind(U, $at) or die "bind: $!\n";
if (!fork) { while ($from = recv(U, $_, 99, 0)) { send(U, "$ARGV[0]\n", 0, $from) } }
while (1) {
    accept(C, S) or next;
    if (!fork) { syswrite(C, "$ARGV[0]\n") while <C>; exit }
    close C;
}
END
cat >app/functions <<'END'
ask() { (exec 3<>"/dev/$1" && echo >&3 && head -n 1 <&3) 2>&1; }
gives() { got=$(ask "$1"); [[ $got = *$2* ]] || { echo "$1: $got"; exit 1; }; }
END
chmod +x app/serve

# Standard input has the services besides the tests, and further keys. The
# argument has further keys of the tests, which run app/tests.
project() {
    cat - >rest.yaml
    cat - rest.yaml >compose.yaml <<END
name: shop
x-here: &here {image: none, volumes: ["./app:/srv:ro"], x-seedbed: {image: null}}
services:
  tests: {<<: *here, command: [bash, -c, '. /srv/functions; . /srv/tests'], $1}
END
}
# The exit code, the timed faults, and options.
run() {
    code=$1 faults=$2
    shift 2
    rm -rf run
    expect "$code" "$seedbed" run compose.yaml --tests tests --out run \
        --set "faults.timed=[$faults]" "$@"
}

cat >services.yaml <<'END'
  web:
    <<: *here
    command: /srv/serve web 80
    ports: ["8080:80", "127.0.0.1:8081:80", "9000-9002:79-81", 80, "[::1]:8082:80",
            {target: 80, published: 5300, protocol: udp}]
    networks: {front: {aliases: [app]}, back: {aliases: [inner]}}
  db:
    <<: *here
    command: /srv/serve db 80 172.28.0.5
    ports: [{target: 80, published: "5432"}]
    networks: {back: {aliases: [app], ipv4_address: 172.28.0.5}}
  pair: {<<: *here, command: sh -c '/srv/serve $$NODE_NAME 80', scale: 2, ports: ["7000-7005:80"], networks: [front]}
  hidden: {<<: *here, command: /srv/serve hidden 80, ports: ["8090:80"], networks: [closed]}
  one: {<<: *here, command: /srv/serve one 6001 127.0.0.1, network_mode: host}
  two: {<<: *here, command: /srv/serve two 6002, network_mode: host}
networks: {front: , back: , closed: {internal: true}}
END
project 'network_mode: host' <services.yaml
cat >app/tests <<'END'
for host in localhost 127.0.0.1 ::1 0.0.0.0; do
    gives tcp/$host/8080 web; gives udp/$host/5300 web
done
gives tcp/127.0.0.1/8081 web; gives tcp/::1/8081 refused
gives tcp/::1/8082 web; gives tcp/127.0.0.1/8082 refused
gives tcp/localhost/9001 web; gives tcp/localhost/9002 refused
gives tcp/localhost/5300 refused; gives tcp/localhost/8090 refused
gives tcp/localhost/5432 db; gives tcp/hidden/80 hidden
gives tcp/localhost/7000 n3; gives tcp/localhost/7001 n4
gives tcp/localhost/6001 one; gives tcp/localhost/6002 two
/srv/serve own 80 & sleep 0.1; gives tcp/localhost/80 own
/srv/serve own 8080 2>&1 | grep 'in use'
END
run 0 ''
run 2 '{at: 0 s, kind: kill, nodes: db, for: 5 s}'
says 'db:80 .* was refused'

project 'networks: [front], extra_hosts: ["outside:host-gateway", "old=10.0.0.1"]' <services.yaml
cat >app/tests <<'END'
for i in 1 2 3 4; do gives tcp/app/80 web; done
gives tcp/shop-pair-2/80 n4; gives tcp/old/80 web
gives tcp/db/80 'not known'; gives tcp/inner/80 'not known'
gives tcp/172.28.0.5/80 'No route'; gives tcp/localhost/8080 refused
gives tcp/outside/5432 db; gives tcp/outside/6002 two; gives udp/outside/5300 web
gives tcp/outside/8081 refused; gives tcp/outside/6001 refused
END
run 0 ''

project 'network_mode: none' <services.yaml
echo "gives tcp/web/80 'not known'; gives tcp/10.0.0.1/80 'No route'" >app/tests
run 0 ''

for keys in 'ports: ["1-3:1-2"]' 'ports: ["70000:1"]' 'ports: ["x:1:1"]' \
    'extra_hosts: [a]' 'extra_hosts: {a: "1.2.3.4\nb"}'; do
    project "$keys" <services.yaml
    run 254 ''
    grep -q 'compose.yaml:4:.*expected' "$folder/stderr" || fail "$keys"
done
