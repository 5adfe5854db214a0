#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Ports, networks and names of a Compose project, and the faults of a platform.
# This machine's programs stand in for images.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
cd "$folder"
disable_tools gnuplot

requires_commands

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
ask() { (exec 3<>"/dev/$1" && echo >&3 && head -n 1 <&3) 2>&1 | sed 's/.*: //'; }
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
  tests: {<<: *here, command: [bash, -c, '. /srv/functions; sleep 0.1; . /srv/tests'], $1}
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
gives tcp/localhost/9001 web; gives tcp/localhost/9002 reset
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
run 0 '' --set 'expect.may_idle=[clients.0]'

for keys in 'ports: ["1-3:1-2"]' 'ports: ["70000:1"]' 'ports: ["x:1:1"]' \
    'extra_hosts: [a]' 'extra_hosts: {a: "1.2.3.4\nb"}'; do
    project "$keys" <services.yaml
    run 254 ''
    grep -q 'compose.yaml:4:.*expected' "$folder/stderr" || fail "$keys"
done

# Names follow starts, ends and moves, also across a power loss.
project 'dns_search: example.org' <<'END'
  web: {<<: *here, command: sh -c '/srv/serve "$$NODE_IP $$(hostname -i)" 80 $$NODE_IP', restart: always}
  db: {<<: *here, command: /srv/serve db 80, networks: {default: {ipv4_address: 172.28.0.5}}}
  job: {<<: *here, command: "true"}
  proxy: {<<: *here, command: sh -c 'getent hosts web && /srv/serve proxy 80'}
networks: {default: {ipam: {driver: other}}}
END
cat >app/tests <<'END'
trap '[ $? = 0 ] || exit 70' EXIT
gives tcp/job/80 'not known'; gives tcp/shop-web-1/80 '10.0.0.1 10.0.0.1'
sleep 1.5; gives tcp/web/80 'not known'; gives tcp/proxy/80 proxy
sleep 1; gives tcp/web/80 '10.0.16.1 10.0.16.1'; gives udp/n1/80 10.0.16.1
gives tcp/172.28.0.5/80 db; gives tcp/10.0.0.2/80 db
gives tcp/10.0.0.1/80 'No route'; gives tcp/web/80 '10.0.16.1 10.0.16.1'
sleep 1; gives tcp/web/80 'Temporary failure'
sleep 1; gives tcp/web/80 10.0.16.1
END
moves='{at: 1 s, kind: move, nodes: [web, db], for: 1 s},
    {at: 1.1 s, kind: kill, nodes: proxy, for: 0.1 s},
    {at: 3 s, kind: crash, nodes: web, for: 1 s}, {at: 6 s, kind: dns, nodes: tests, for: 1 s}'
run 0 "$moves"
says 'networks.ipam'
says 'services.dns_search'
digest=$(grep digest "$folder/stdout")
run 0 "$moves" --workers 3 --isolation process
says "$digest"
expect 0 "$seedbed" replay run

# The proxy looks up web once, and keeps one connection until that fails.
cat >app/proxy <<'END'
#!/usr/bin/perl
$SIG{PIPE} = "IGNORE";
socket(S, 2, 1, 0); bind(S, pack("Snx12", 2, 80)); listen(S, 9);
while (accept(C, S)) {
    <C>;
    $ip = gethostbyname("web") if !$ip || $ENV{FRESH};
    $open ||= $ip && socket(W, 2, 1, 0) && connect(W, pack("Sna4x8", 2, 80, $ip));
    $open &&= syswrite(W, "\n") && sysread(W, $_, 99) && syswrite(C, $_);
    close C;
}
END
chmod +x app/proxy
project '' <<'END'
  web: {<<: *here, command: /srv/serve web 80, restart: always}
  proxy: {<<: *here, command: /srv/proxy, environment: [FRESH]}
END
# A test that passes, a pause, and a second test.
tests() {
    cat >app/tests <<END
echo 1..2; gives tcp/proxy/80 web; exec 4<>/dev/tcp/web/80; echo ok 1 first
sleep $1; ($2) >/dev/null 2>&1 && echo ok 2 second || { echo not ok 2 second; exit 1; }
END
}
tests 1.5 'gives tcp/web/80 web'
for fault in 'dns, nodes: tests' 'kill, nodes: web'; do
    run 0 "{at: 1 s, kind: $fault, for: 1 s}"
    says "to web at .* failed at the look-up of the name .fault 1: ${fault%,*}"
done
tests 1.5 'ask tcp/web/80; sleep 1; gives tcp/web/80 wrong'
run 1 '{at: 1 s, kind: dns, nodes: tests, for: 1 s}'

tests 80 'ask tcp/proxy/80; gives tcp/proxy/80 web'
run 1 '{at: 1 s, kind: move, nodes: web, for: 1 s}'
says '10.0.0.1:80; n1 has moved'
run 0 '{at: 1 s, kind: stop, nodes: web, for: 1 s}'
run 0 '{at: 1 s, kind: move, nodes: web, for: 1 s}' --set nodes.groups.proxy.variables.FRESH=1
says '2 passed'

idle='{at: 1 s, kind: drop-idle, nodes: web, amount: 0.5 s, for: 2 s}'
tests 1.5 'echo >&4; read -r <&4'
run 0 "$idle"
says 'lost its connection .fault 1: drop-idle'
says '3.00. s .* its command ended'
tests 300 'gives tcp/proxy/80 web'
run 0 "$idle"
says 'proxy:80 .*fault 1: drop-idle'
run 0 '{at: 1 s, kind: drop-idle, nodes: web, amount: 5 s, for: 2 s}' --set 'expect.may_idle=[faults.timed.0]'
says '2 passed'

# The sizes of the reads for one write of 14,000 bytes.
project '' <<'END'
  web: {<<: *here, command: sh -c '/srv/serve $$(printf %013999d 0) 80'}
END
cat >app/tests <<'END'
for i in $(seq "${COUNT:-1}"); do
    exec 3<>/dev/tcp/web/80; echo >&3
    perl -e 'while ($sum < 14000 && ($n = sysread STDIN, $_, 1e5)) { $sum += $n; print " $n" }
        print $n ? " all\n" : " $!\n"' <&3
done
END
reads() { grep -qE "$1" run/output.txt || fail "reads: $(cat run/output.txt)"; }
run 0 ''
reads ' 14000 all'
run 0 '{at: 0.3 s, kind: reset, nodes: web}' --set 'network.links=delay 1ms rate 300kbit'
reads ' 1448 1448 Connection reset'
run 0 '{at: 0 s, kind: segment, nodes: web, amount: 1000 B, for: 9 s}' --set clients.tests.variables.COUNT=30
reads '000 [0-9]+000 all'
reads '000 Connection reset'

# Only containers have the new packages in `all`.
echo true >app/tests
for containers in true false; do
    rm -rf run
    "$seedbed" run compose.yaml --tests tests --out run --set faults.swarm.on=100% \
        --set network.containers=$containers >/dev/null || :
    grep -q 'kind: partition' run/scenario.yaml || fail "no faults"
    grep -qE 'kind: (dns|segment)' run/scenario.yaml && has=true || has=false
    [ "$has" = $containers ] || fail "all, with containers: $containers"
done

# Replicas get a new image one by one. Only a node with a volume keeps files.
available_busybox || exit 77
export XDG_CACHE_HOME="$folder/cache" SEEDBED_IMAGES="$folder/images"
for version in 1 2; do
    /usr/bin/python3 -S "$srcdir/tests/sim/linux/make_image.py" oci images "api:$version" '{"Cmd": ["/start"]}' >/dev/null <<END
c 755 0 bin/busybox $busybox
l 777 0 bin/sh busybox
d 755 0 data
d 755 0 all
f 755 0 start #!/bin/sh\\nprintf $version >>/data/index.html; printf $version >>/all/log; echo \$(busybox cat /all/log); busybox sleep 2; exec busybox httpd -f -h /data
END
done
project '' <<'END'
  api: {image: "api:1", init: true, scale: 2, volumes: ["all:/all"], x-seedbed: {images: {new: "api:2"}}}
  db: {image: "api:1", init: true, volumes: ["data:/data"], x-seedbed: {images: {new: "api:2"}}}
volumes: {data: , all: }
END
cat >app/tests <<'END'
sleep 3; for i in 1 2 3 4 5 6 7 8; do
    for host in api-1 api-2 db; do printf '%s,' "$(busybox wget -qO- $host 2>&-)"; done
    printf ' '; sleep 2
done | tail -n 1
END
run 0 '{at: 4 s, kind: upgrade, nodes: all, program: new, for: 8 s}'
reads '1,1,1, ,1,1, 2,,1, 2,2,, 2,2,12, ,2,12, 1,,12, 1,1,, '
reads 112211
expect 0 "$seedbed" replay run
run 254 '' --set nodes.groups.db.images.new=./none.tar
grep -q 'images: .*none.tar' "$folder/stderr" || fail "a missing image"
