#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# What a container keeps when it is stopped, restarted or replaced, and which
# names and ports it shares.
set -eu
. "${srcdir:-.}/tests/sim/linux/compose/containers.sh"

mkdir app
# NAME PORT [ADDRESS]: answers with NAME, closes first, and lacks SO_REUSEADDR.
cat >app/serve <<'END'
#!/usr/bin/perl
$at = pack("SnC4x8", 2, $ARGV[1], split /\./, $ARGV[2]);
socket(S, 2, 1, 0); socket(U, 2, 2, 0);
bind(S, $at) && listen(S, 9) && bind(U, $at) or die "bind: $!\n";
defined shmget(7, 9, 03600) && defined semget(7, 1, 03600) or die "ipc: $!\n";
if (!fork) { while ($from = recv(U, $_, 99, 0)) { send(U, "$ARGV[0]\n", 0, $from) } }
while (accept(C, S)) { <C>; syswrite(C, "$ARGV[0]\n"); close C; exit 1 if $ENV{ONCE} }
END
# PROTOCOL/HOST/PORT ANSWER
cat >app/gives <<'END'
#!/bin/bash
got=$(timeout 0.5 bash -c "exec 3<>/dev/$1 && echo >&3 && head -n 1 <&3" 2>&1)
[ $? != 124 ] || got=silence
[[ ${got##*: } = *$2* ]] || { echo "$1: $got"; exit 70; }
END
chmod +x app/*

# The keys of the tests, the timed faults, and the parts that may idle. Standard
# input has the services.
run() {
    cat >compose.yaml <<END
name: shop
x-here: &here {image: none, volumes: ["./app:/srv:ro"], x-seedbed: {image: null}}
x-box: &box {image: "box:1", volumes: ["./app:/srv:ro"], init: true}
services:
  tests: {command: [sh, -ec, 'PATH=/srv:\$\$PATH; sleep 0.1; . /srv/tests; echo complete'], $1}
$(cat)
END
    rm -rf run
    expect 0 "$seedbed" run compose.yaml --tests tests --out run --set "faults.timed=[$2]" \
        ${3:+--set "expect.may_idle=[$3]"}
    printed complete
}
printed() { grep -q "$1\$" run/output.txt || fail "no '$1' in $(cat run/output.txt)"; }

# Only the machine answers for a stopped container, and a restart frees its
# ports and keys.
cat >app/tests <<'END'
gives tcp/once/80 once; sleep 0.5; gives tcp/once/80 once
gives tcp/web/80 web; gives tcp/web/81 refused; gives tcp/outside/8081 reset
sleep 1; gives tcp/10.0.0.1/80 silence; gives udp/10.0.0.1/80 silence
gives tcp/outside/8080 refused; gives tcp/outside/90 refused
sleep 2; gives tcp/web/80 web; gives tcp/outside/8080 web
END
for kind in kill stop; do
    run '<<: *here, extra_hosts: ["outside:host-gateway"]' "{at: 1 s, kind: $kind, nodes: [web, bare], for: 3 s}" <<'END'
  web: {<<: *here, command: /srv/serve web 80, ports: ["8080-8081:80-81"]}
  once: {<<: *here, command: /srv/serve once 80, environment: [ONCE=1], restart: always}
  bare: {<<: *here, command: /srv/serve bare 90, network_mode: host}
END
done

# Services in one network namespace share localhost, even in a partition.
cat >shared.yaml <<'END'
  Web.App: {<<: *here, command: /srv/serve web 80, ports: ["8081:81"]}
  side: {<<: *here, command: /srv/serve side 81, network_mode: "service:Web.App"}
  inner: {<<: *here, command: /srv/serve inner 82 127.0.0.1, network_mode: "service:side"}
END
cat >app/tests <<'END'
for way in tcp udp; do
    gives $way/localhost/80 web; gives $way/localhost/81 side; gives $way/localhost/82 inner
done
gives tcp/localhost/83 refused
END
run '<<: *here, network_mode: "service:Web.App"' '{at: 0 s, kind: partition, nodes: web-app, for: 9 s}' \
    faults.timed.0 <shared.yaml
cat >app/tests <<'END'
gives tcp/web.app/80 web; gives tcp/web.app/81 side; gives tcp/web.app/82 refused
gives tcp/localhost/8081 side; gives udp/web.app/80 web
sleep 2; gives tcp/web.app/81 refused
END
run '<<: *here, network_mode: host' '{at: 1 s, kind: kill, nodes: side}' <shared.yaml
for mode in service:missing service:side container:db; do
    sed "s/service:Web.App/$mode/" compose.yaml >bad.yaml
    expect 254 "$seedbed" run bad.yaml --tests tests --no-out
done

# Names and addresses are Docker's, and again so after a restart.
cat >app/edit <<'END'
echo "start $(cat /n): $({ cat /etc/hosts /etc/resolv.conf; ip address; hostname; } | grep -c 9.9.9.9)"
echo 2 >/n; echo 9.9.9.9 | tee -a /etc/hosts /etc/resolv.conf
ip address add 9.9.9.9/32 dev eth0; hostname 9.9.9.9; exec httpd -f
END
cat >app/tests <<'END'
cat /etc/hosts /etc/resolv.conf; echo "IPv6: $(ip address show eth0 | grep -c inet6)"
nslookup -type=a web.shop_default; nslookup 172.29.7.4; sleep 3
END
run '<<: *box, hostname: mail.example' '{at: 1 s, kind: kill, nodes: web, for: 1 s}' <<'END'
  web: {<<: *box, command: sh -e /srv/edit, privileged: true}
  db: {<<: *box, command: busybox httpd -f, networks: {default: {ipv4_address: 172.29.7.3}}}
networks: {default: {ipam: {config: [{subnet: 172.29.7.0/24}]}}}
END
for line in 'start 2: 0' '::1 localhost .*' '172.29.7.2 mail.example mail' 'nameserver 127.0.0.11' \
    'IPv6: 0' 'Address: 172.29.7.4' 'name = shop-web-1.shop_default'; do
    printed "$line"
done

# A new container has only the mounts of the old one, also after a power loss.
for version in 1 2; do
    /usr/bin/python3 -S "$srcdir/tests/sim/linux/make_image.py" oci box "api:$version" '{"Volumes": {"/own": {}}}' >/dev/null <<END
c 755 0 bin/busybox $busybox
l 777 0 bin/sh busybox
l 777 0 link data
f 644 0 changed $version
f 644 0 removed $version
f 644 0 data/first $version
END
done
mkdir bound
printf 0 | tee single >bound/log
cat >app/write <<'END'
for file in changed removed new/log data/first data/log data/moved/log own/log bound/log single; do
    printf '%s,' "$(cat $file 2>&- | tr -d '\n')"
done
echo; echo pid $$; mkdir -p new moved; rm -f removed
printf x | tee -a changed new/log data/log moved/log own/log bound/log single >/dev/null
[ -e data/moved ] || mv moved data
sync; exec sleep 99
END
echo 'sleep 6' >app/tests
run '<<: *box' '{at: 1 s, kind: replace, nodes: api, for: 0.1 s}, {at: 2 s, kind: crash, nodes: api, for: 0.1 s},
    {at: 3 s, kind: upgrade, nodes: api, program: new}, {at: 4 s, kind: kill, nodes: api, for: 0.1 s}' <<'END'
  api:
    image: api:1
    init: true
    command: sh /srv/write
    volumes: ["./app:/srv:ro", "data:/link", "./bound:/bound", "./single:/single"]
    post_start: [{command: sh -c 'echo hook'}]
    x-seedbed: {images: {new: "api:2"}}
volumes: {data: }
END
for line in 1,1,,1,x,x,x,0x,0x 1x,,x,1,xx,x,xx,0xx,0xx 2,2,,1,xxx,x,xxx,0xxx,0xxx 2x,,x,1,xxxx,x,xxxx,0xxxx,0xxxx; do
    printed " $line,"
done
printed ' 4\..* pid 100' # the ids begin anew after the kill
[ "$(grep -c 'hook$' run/output.txt)" = 3 ] || fail "post_start does not run once in each container"
expect 0 "$seedbed" replay run

# The kind alone decides which files stay.
for case in move:xx replace:x; do
    run '<<: *box' "{at: 1 s, kind: ${case%:*}, nodes: all, for: 0.1 s}" <<END
  plain: &log {<<: *box, restart: always, command: sh -c 'printf x >>/log; cat /log; echo; sleep 99'}
  store: {<<: *log, volumes: [/data]}
x-seedbed: {faults: {bursts: true}}
END
    printed "[1-9]\..*(plain:1) | ${case#*:}"
    printed "[1-9]\..*(store:1) | ${case#*:}"
done

# The default faults replace only a service that has a volume.
echo true >app/tests
for seed in 1 2 3 4 5 6 7 8; do
    expect 0 "$seedbed" run compose.yaml --tests tests --seed $seed --out drawn/$seed \
        --set 'faults.nemesis=[all]' --set faults.swarm=null
done
drawn=$(cat drawn/*/scenario.yaml | tr -d '"\n' | grep -oP 'kind: \K(move|replace)\b.*?nodes: \w+' | sed 's/\W.* /:/' | sort -u | xargs)
[ "$drawn" = 'move:plain replace:store' ] || fail "drawn: $drawn"
for seed in 1 2 3 4 5 6 7 8; do
    expect 0 "$seedbed" run compose.yaml --tests tests --seed $seed --out named/$seed --set 'faults.nemesis=[platform]'
done
drawn=$(cat named/*/scenario.yaml | tr -d '"\n' | grep -oP 'kind: \K(move|replace)\b.*?nodes: \w+' | sed 's/\W.* /:/' | sort -u | xargs)
[ "$drawn" = 'move:one replace:store' ] || fail "platform has drawn: $drawn"
