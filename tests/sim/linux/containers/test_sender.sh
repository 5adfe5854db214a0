#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# A visit sends requests from the address of the tests, wherever those run.
set -eu
. "${srcdir:-.}/tests/sim/linux/commands.sh"

# A program looks for the kernel beside itself.
cp "$build/tests/sim/linux/containers/sender" "$build/seedbed-linux" .
mkdir app
cat >app/serve <<'END'
use IO::Socket::INET;
$| = 1;
$server = IO::Socket::INET->new(LocalPort => 80, Listen => 9);
while ($peer = $server->accept) {
    ($path) = <$peer> =~ m{/(\w+)};
    if ($path eq 'stop') { close $server; close $peer; sleep }
    $first ||= $peer->peerhost;
    next if fork;
    close $server;
    while (<$peer> =~ /: (\w+)/) { $size = $1 }
    $size = read($peer, $body, $size);
    sleep if $path eq 'hang';
    system 'bash /srv/ask db/80' if $path eq 'call';
    system 'od -An -N8 -tx8 /dev/urandom | sed s/^/drew/' if $path eq 'draw';
    $status = $peer->peerhost eq $first ? 200 : 403;
    print $peer "HTTP/1.1 $status X\r\nContent-Length: ", 8 * $size, "\r\n\r\n", $body x 8;
    print "closed after $size\n" if read($peer, $body, 1) eq 0;
    exit;
}
END
cat >app/ask <<'END'
sleep 0.1
exec 3<>"/dev/tcp/$1"
printf 'GET /ask HTTP/1.1\r\n\r\n' >&3
head -n 1 <&3
END
cat >compose.yaml <<'END'
x-here: &here {image: none, volumes: ["./app:/srv:ro"], x-seedbed: {image: null}}
services:
  api: {<<: *here, command: perl /srv/serve, ports: ["8080:80"]}
  db: {<<: *here, command: perl /srv/serve}
END
for path in call hang draw stop; do
    printf 'GET /%s HTTP/1.1\r\n\r\n' $path >$path
done
printf 'PUT /big HTTP/1.1\r\nContent-Length: 1048576\r\n\r\n%01048576d' 0 >big

send() {
    expect 0 ./sender s.yaml "$@"
}
works() {
    "$seedbed" translate compose.yaml "$@" >s.yaml
    send hang big wait call wait go wait stop wait draw wait
    says '^resent: GET /hang waits$'
    says '^resent: PUT /big answered200$'
    says '^closed after 1048576$'
    says '^GET /call: GET /ask answered200$'
    says '^resent: GET /stop broken$'
}

works -- bash app/ask 127.0.0.1/8080
works --run api -- sh -c 'bash /srv/ask api/80; sleep 9; bash /srv/ask api/80'
says '^test: GET /ask answered200$'
says '^resent: GET /draw refused$'

drawn() {
    ./sender s.yaml "$@" draw wait | grep drew
}
usual=$(drawn) shifted=$(drawn shift)
[ "$usual" = "$(drawn)" ] || fail "a visit does not repeat"
[ "$usual" != "$shifted" ] || fail "the same numbers after a shift"
