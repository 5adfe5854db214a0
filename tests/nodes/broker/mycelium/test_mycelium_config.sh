#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# mycelium-broker --check: both formats, the environment, and mistakes.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
broker=$build/mycelium-broker
cd "$folder"

cat >wanted <<'END'
listen.clients = unix:broker.sock
config.max_connections = 1000
config.connection_timeout = 5000 ms
config.topic.market_data.routing = fanout
config.topic.market_data.buffer_size = 100000
config.topic.market_data.max_message_size = 65536
config.topic.signals.routing = fanout
config.topic.signals.buffer_size = 50000
config.topic.signals.max_message_size = 32768
config.topic.execution.routing = queue
config.topic.execution.durable = no
config.topic.execution.buffer_size = 25000
config.topic.execution.max_message_size = 16384
# performance.worker_threads has no effect
# performance.channel_capacity has no effect
# performance.batch_size has no effect
# performance.flush_interval_ms has no effect
data = broker.sock.data
socket_mode = 0660
self = 1
program = broker
END
for file in broker.toml broker.yaml; do
    example=$srcdir/nodes/broker/mycelium/$file
    { printf '\357\273\277'; sed 's/$/\r/' "$example"; } >$file
    for form in "$example" $file; do
        expect 0 "$broker" --check --config "$form"
        diff wanted stdout || fail "$form gives other settings"
    done
done
[ ! -e broker.sock.data ] || fail "--check made the folder"

cat >f.toml <<'END'
[ server ] # a comment
bind_address = "127.0.0.1"
"socket_path" = "a#\u0062\\"
max_connections = +1_000
[[topics]]
durable = true
name = 'EU-orders.new'
[broker]
memory_limit = "256 MiB"
[node]
data = 'c\d'
socket_mode = "0600"
[[node.listen]]
clients = "unix:1"
[[node.listen]]
clients = "unix:2"
END
expect 0 "$broker" --config=f.toml --check
for line in 'without a port' 'unix:a#b[\]' 'connections = 1000' 'data = c[\]d' \
    'EU-orders.new.durable = yes' 'config.memory_limit = 256 MiB' 0600 unix:2; do
    says "$line\$"
done
expect 0 env 'MYCELIUM_SERVER__BIND_ADDRESS=[::1]:7' MYCELIUM_BROKER_PORT=x \
    MYCELIUM_TOPICS__EU_ORDERS__NEW__DURABLE=false "$broker" --config f.toml --check
says 'clients = tcp:\[::1\]:7$'
says 'EU-orders.new.durable = no'
for variable in MYCELIUM_BROKER__MAX_TOPICS MYCELIUM_TOPICS__OTHER__ROUTING; do
    expect 254 env $variable=queue "$broker" --config f.toml --check
    grep -q "^mycelium-broker: $variable: " stderr || fail "$(cat stderr)"
done
printf 'topics = []\nserver.socket_path = "s"' >f.toml
expect 0 "$broker" --config f.toml --check

# Lists, inline tables, other bases and strings of several lines.
cat >f.toml <<'END'
topics = [ # a comment
    {name = "a", buffer_size = 0x1_00}, {"name" = """b""", buffer_size = 1_000},
]
server = {socket_path = """
1_\
    0"""}
[node]
socket_mode = 0o660
allow_users = [0, '1']
listen.clients = ["unix:a", '''unix:b'''']
END
cat >f.yaml <<'END'
topics: [{name: a, buffer_size: 0x100}, {name: b, buffer_size: 1_000}]
server: {socket_path: 1_0}
node: {socket_mode: 0o660, allow_users: [0, 1], listen.clients: ["unix:a", "unix:b'"]}
END
cat >wanted <<'END'
config.topic.a.buffer_size = 256
config.topic.b.buffer_size = 1000
listen.clients = unix:1_0
socket_mode = 0660
allow_users = 0,1
listen.clients = unix:a
listen.clients = unix:b'
data = 1_0.data
self = 1
program = broker
END
for file in f.toml f.yaml; do
    expect 0 "$broker" --config $file --check
    diff wanted stdout || fail "$file gives other settings"
done

# file, its first lines. Each row of stdin: more lines | the start of the error.
refuses() {
    while IFS='|' read -r text start; do
        printf '%b\n' "$2" "$text" >"$1"
        expect 254 "$broker" --config "$1" --check
        case $(wc -l <stderr)$(cat stderr) in
        "1mycelium-broker: $1:$start"*) ;;
        *) fail "$text: expected $start, found $(cat stderr)" ;;
        esac
    done
}

refuses f.toml '[server]\nsocket_path = "s"' <<'END'
a = [1, [2.5e+3, {b = -inf}]]|3: server.a: found a list, expected one value
a = [1 2]|3: server.a: found '2]', expected , or ]
a = {b = 1,}|3: server.a: found '}', expected a key
a = {b = 1}\na.c = 2|4: server.a: found it twice
a.b = 1\n[server.a]|4: server.a: found it twice
[a.b]\n[a]\nb.c = 1|5: a.b: found it twice
[[a]]\n[a]|4: a: found it twice
a = 2024-02-29 23:59:60.5+01:00|3: server.a: found an unknown key
a = 2026-02-29|3: server.a: found '2026-02-29', expected a value
a = 0660|3: server.a: found '0660', expected a value
a = 1__0|3: server.a: found '1__0', expected a value
a = """\n\n"""\nb|6: server.b: found the end of the line, expected =
# \01|3: found the character U+0001
a = "\\ud800"|3: server.a: found '\ud800"', expected an escape
[node]\nsocket_mode = 432|4: node.socket_mode: found '432', expected an octal
[node]\nallow_users = []|4: node.allow_users: found an empty list
[[topics]]\nname = "a"\n[[topics.name2]]|5: topics.name2: found a list
a = "x|3: server.a: found the end of the line, expected a closing quote
a = "\\u0000"|3: server.a: found a zero byte
a = 1 MiB|3: server.a: found 'MiB', expected the end
a: 1|3: server.a: found ': 1', expected =
a = 1|3: server.a: found an unknown key
# \0351|3: found another encoding
[[topics]|3: topics: found ']', expected ]]
[server]|3: server: found it twice
socket_path = "t"|3: server.socket_path: found it twice
max_connections = 0|3: server.max_connections: found '0'
connection_timeout_ms = 1.5|3: server.connection_timeout_ms: found '1.5'
bind_address = "7400"|3: server.bind_address: found '7400', expected a numeric
[performance]\nworker_threads = 0|4: performance.worker_threads: found '0'
[topics]\nname = "a"|4: topics.name: found one table
[[topics]]\nrouting = "Queue"|3: topics.name: missing
[[topics]]\nname = "a b"\nbuffer_size = 9|4: topics.name: found 'a b'
[[topics]]\nname = "a"\nbuffer_size = 9\n[[topics]]\nname = "a"|7: topics.name: found 'a', expected a name
[[topics]]\nname = "a"\nrouting = "Ring"|5: topics.a.routing: found
[[topics]]\nname = "a"\ncolour = 1|5: topics.a.colour: found an unknown key
[[topics]]\nname = "a"\ndurable = true| node.data: missing; durable topics need
[[topics]]\nname = "a"\nrouting = "Queue"| node.data: missing; durable topics need
[broker]\ncolour = 1|4: broker.colour: found an unknown key
[node]\nlog_format = "xml"|4: node.log_format: found 'xml'
[node]\ndata = "a\\nself = 2"|4: node.data: found 'a?self = 2'
[node]\ndata = "a #b"|4: node.data: found 'a #b'
END
refuses f.yaml 'server:\n  socket_path: &s s' <<'END'
  socket_path: t|3: server.socket_path: found it twice
  bind_address: *s|3: server.bind_address: found an alias
 a: 1|3: invalid YAML
# \0351 a|3: invalid YAML
---|3: found a second document
node: {data: null}|3: node.data: found '', expected a value
node: {socket_mode: 432}|3: node.socket_mode: found '432', expected an octal
node: {allow_groups: []}|3: node.allow_groups: found an empty list
topics: [a]|3: topics.name: missing
topics:\n- name: [a]|4: topics.name: found a list
topics:\n- name: a\n  buffer_size: many|5: topics.a.buffer_size: found
END
refuses f.toml '' <<'END'
| server.socket_path: missing
node.data = "d"| server.socket_path: missing
END
expect 254 "$broker" --config absent.toml
expect 254 "$broker" --config
complains "mycelium-broker: --config FILE is missing; see mycelium-broker --help"
