#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Programs get the value of ${secret:NAME}, and no result has it. Other secrets are guessed.
# shellcheck disable=SC2154,SC2016  # command.sh sets the variables; Seedbed fills in the placeholders
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
requires_commands
disable_tools gnuplot

cd "$folder"
cat >s.yaml <<'END'
duration: 9 s
end_when: [clients]
nodes:
  count: 1
  variables: {API_TOKEN: "${secret:ONE}"}
  texts: {conf: "${secret:TWO}"}
  keep: [out*]
  command: 'echo "$API_TOKEN ${secret:TWO} $(cat conf)" | tee out | md5sum; cat out; base64 out; printf "\0%s" "$API_TOKEN" >out2; sync; sleep 99'
clients:
  - config: {word: "<${secret:ONE}>"}
    script: |
      assert(#config.word == 16)
      sleep("1 s")
      require("history").record("write", "key", config.word, function() end)
      send(1, config.word)
      sleep("1 s")
      error("refused " .. config.word)
faults: {timed: [{at: 500 ms, kind: config, nodes: n1, config: {OTHER: "${secret:TWO}"}}]}
END
export ONE='zebra"One 1&/x' TWO=zebra-Two2
expect 1 "$seedbed" run s.yaml --out run --trace text --verbose
cat stdout stderr >said
grep -q "$(echo "$ONE $TWO $TWO" | md5sum | cut -c 1-32)" run/output.txt || fail "the node lacks the values"
grep -q 'refused <\*\*\*>' run/run.json || fail "the client lacks the value"
[ -s "$(find run/kept -name out2)" ] || fail "no binary file was kept"
expect 1 "$seedbed" replay run --trace shiviz
says '^the same'
cat stdout stderr >>said
for option in --json --print-trace; do
    expect 1 "$seedbed" replay run $option
    cat stdout stderr >>said
done
expect 1 "$seedbed" replay run --show-secrets --print-trace
says 'write.*zebra-Two2'
grep -q '^the same' stderr || fail "$(cat stderr)"
expect 0 "$seedbed" shrink run --jobs 1
expect 1 "$seedbed" sweep s.yaml --seeds 1..2 --jobs 1 --out sweep --junit sweep.xml
expect 0 "$seedbed" pack run --out sent.tar.gz
tar -xzOf sent.tar.gz >unpacked
expect 1 "$seedbed" replay sent.tar.gz
says '^the same'
expect 1 grep -raoE 'zebra.{9}|emVicm' run sweep sweep.xml unpacked out said

for option in --trace=binary --capture=pcap; do
    expect 254 "$seedbed" replay run $option
    grep -q "would hold the scenario's secrets" stderr || fail "$(cat stderr)"
done
expect 254 env -u ONE TWO= "$seedbed" replay run
grep -q 'scenario.yaml takes secrets from the environment; set: TWO ONE$' stderr || fail "$(cat stderr)"
TWO=zebra-Two3 "$seedbed" replay run >stdout || :
says 'a secret has another value'
expect 0 env -u ONE "$seedbed" report run
expect 0 env -u ONE "$seedbed" pack run --no-secrets --out sent.tar.gz
grep -q 'not searched for the secret ONE' stderr || fail "$(cat stderr)"

# refuses TEXT VARIABLE [OPTION]
refuses() {
    expect 254 env "$2" "$seedbed" run s.yaml --no-out ${3:+"$3"}
    [ "$(grep -c -- "$1" stderr)/$(wc -l <stderr)" = 1/1 ] || fail "$(cat stderr)"
}
refuses 's.yaml:5:.*found ${secret:ONE}, but its value is so short' ONE=secret
refuses 'a value of one line' "ONE=zebra one
two"
refuses 'expected a secret only in command' A=1 '--set=clients.0.script=print("${secret:ONE}")'
refuses 'expected the name of a variable' A=1 '--set=nodes.variables.A=${secret:MY-TOKEN}'

# Other forms belong to the shell.
expect 0 env -u ONE "$seedbed" run s.yaml --no-out --set faults=null --set 'nodes={count: 1, script: return}' \
    --set 'clients=[{command: [bash, -c, "test ${secret:-x} = x && : ${secret:=abc} && i=1 && test ${secret:0:1}${secret:i:1} = ab"]}]'

# The driver http sends a secret in a header and in a template.
cat >http.yaml <<'END'
duration: 9 s
nodes: {count: 1, script: 'listen(function(stream) sleep("1 ms") error(select(2, stream:read():gsub("zebra%-Two2", "")) .. " times") end, ":80")'}
clients:
  - workload: inserts
    config: {driver: http, port: 80, header.X-A: "Bearer ${secret:TWO}", add: "PUT /{value} ${secret:TWO}", list: GET /}
END
expect 1 "$seedbed" run http.yaml --no-out
says ' 2 times'

expect 254 env 'TWO=zebra Two2' "$seedbed" run http.yaml --no-out '--set=clients.0.config.list=GET /?t=${secret:TWO}'
grep -q 'a blank, which ends the path' stderr || fail "$(cat stderr)"
expect 1 env 'TWO=zebra Two2' "$seedbed" run http.yaml --no-out

# Seedbed replaces, escapes and cuts bytes for display. Each step moves the cuts by 7 bytes.
cat >shown.yaml <<'END'
duration: 9 s
nodes:
  count: 1
  variables: {WORD: "${secret:WORD}", PAD: 0}
  command: 'sleep 1; printf "%${PAD}s %s %${PAD}s.\n" a "$WORD" b | tr -c "[:graph:]\n\200-\377" " " | sed "s/   /aaa/g"; exit 3'
clients:
  - config: {word: "${secret:WORD}"}
    script: |
      for pad = 0, 130, 7 do
        send(1, ("x"):rep(pad) .. config.word)
        require("history").record("write", "key", ("x"):rep(pad) .. config.word, function() end)
      end
  - config: {word: "${secret:WORD}", pad: 0}
    script: |
      sleep("2 s")
      error(("x"):rep(tonumber(config.pad)) .. config.word)
END
cat >stream.yaml <<'END'
duration: 9 s
nodes: {count: 1, script: 'listen(function(stream) while stream:read() do end end, ":80") sleep("1 s") error("end")'}
clients:
  - config: {word: "${secret:WORD}"}
    script: |
      local stream = connect("n1:80")
      for pad = 0, 130, 7 do
        stream:write(("x"):rep(pad) .. config.word)
        sleep("1 ms")
      end
END
# hides SCENARIO [OPTION...]
hides() {
    rm -rf shown
    expect 1 "$seedbed" run "$@" --out shown --trace text
    cat stdout stderr >said
    expect 0 "$seedbed" pack shown --out shown.tar.gz
    tar -xzOf shown.tar.gz >unpacked
    find shown -name '*.gz' -exec gunzip {} +
    ! grep -raoE '.{0,9}(Zq7p|5a 71 37 70|Kx91|91Wv).{0,20}' shown unpacked said || fail "$WORD is shown: $*"
}
for word in Zq7pässwörtKx91Wv 'üKx91  "a"  Zq7p-Wv' 'Zq7p-with-a-quote-'"'"'\Kx91Wv' Zq7p-plain-and-long-Kx91Wv; do
    export WORD="$word"
    hides stream.yaml
    hides shown.yaml --set nodes.variables.PAD=148
done
hides shown.yaml --set nodes.variables.PAD=100
hides shown.yaml --set 'nodes.command=sleep 9' --set clients.1.config.pad=485

# Output is a stream: a program may pause within a secret, and write elsewhere meanwhile. Two secrets may begin alike.
cat >paused.yaml <<'END'
duration: 20 s
nodes:
  count: 1
  variables: {WORD: "${secret:WORD}", LONGER: "${secret:LONGER}"}
  log: {violation: v and}
  command: 'printf "with %.10s" $WORD; sleep 2; echo other >&2; printf %.10s ${WORD#*plain}; sleep 2; echo "${WORD##*-} and more"; sleep 99'
END
export LONGER=Zq7p-plain-and-long-but-with-another-end
hides paused.yaml
[ "$(sed 's/.*| //' shown/output.txt | tr '\n' ,)" = 'with ***,other,***,*** and more,' ] || fail "$(cat shown/output.txt)"
# A mask changes no digest.
expect 1 "$seedbed" run paused.yaml --out paused
expect 1 "$seedbed" replay paused --show-secrets
says '^the same'
says 'Kx91Wv and more'

# The password of a login is secret, even if the scenario does not tell it.
cat >login.yaml <<'END'
duration: 9 s
nodes: {count: 1, script: 'listen(function(stream) while true do print(stream:read() or sleep("9 s")) end end, ":80")'}
clients:
  - command: sleep 9
  - script: |
      for _, login in ipairs{"*2\r\n$4\r\nauth\r\n$7\r\n%s1\r\n", "*3\r\n$4\r\nAUTH\r\n$8\r\nvisible1\r\n$7\r\n%s2\r\n",
          "*5\r\n$5\r\nHELLO\r\n$1\r\n3\r\n$4\r\nAUTH\r\n$8\r\nvisible2\r\n$7\r\n%s3\r\n", "p\0\0\0\12%s4\0", "AUTH PLAIN %s5\r\n",
          "*4\r\n$4\r\nHSET\r\n$4\r\nauth\r\n$1\r\na\r\n$8\r\nvisible3\r\n"} do
        connect("n1:80"):write(login:format("Zq7" .. "p-x"))
        sleep("10 ms")
      end
      error("refused " .. "Zq7" .. "p-x1")
END
hides login.yaml
[ "$(grep -oE 'visible[0-9]' shown/messages.txt | sort -u | wc -l)" = 3 ] || fail "too much is masked"

# A replay needs its input files as they are.
echo "$TWO" >input
expect 1 "$seedbed" run s.yaml --out shared --set 'nodes.share=[input]' --set 'nodes.command=cat input; sleep 99'
grep -q 'holds a secret, because the run needs the file input' stderr || fail "$(cat stderr)"

cat >guessed.yaml <<'END'
duration: 1 s
nodes:
  count: 1
  command: |
    exit 3
    mysql -u root -pzebraA1 db; mysql -p visible1; redis-cli -h n1 \
      -a zebraB2 get visible2; mongosh -p 'zebra C3'; sshpass -p zebraD4 ssh -p 2222visible n1
    curl -u visible3:zebraE5 -H 'Proxy-Authorization: Basic zebraF6' -d "{\"token\": \"zebraG7\"}"
    curl -d '{"key": "visible4", "a": {"apiKey":"zebra\"H8", "password": "{value}"}}'; mkdir -p visible5
    redis-server --masterauth zebraJ1
  texts:
    a.ini: "[a]\ndb.password = zebraK2\npassword: 'zebra L3'\nuser = visible6\n"
    a.conf: "masterauth zebraM4\n"
    a.lua: "login{password = \"zebraN5\"}\npassword = visible.field,\n"
clients: [{command: [echo, mosquitto_pub, -P, zebraI9, -p, 1883visible]}]
END
expect 1 "$seedbed" run guessed.yaml --out guessed
expect 0 "$seedbed" pack guessed
grep -q 'but others may stay' stderr || fail "pack promises too much"
tar -xzOf guessed.tar.gz >unpacked
expect 1 grep -aoE 'zebra.{4}' unpacked guessed/report.html
[ "$(grep -oE '[0-9]visible|visible[0-9]|visible.field|\{value\}' guessed/report.html | sort -u | wc -l)" = 10 ] || fail "too much is masked"

# A node cuts long values of its state, also in the middle of a secret.
cat >cut.yaml <<'END'
duration: 1 s
nodes:
  count: 1
  config: {token: "${secret:CUT_TOKEN}"}
  script: |
    inspect(function() return {line = ("x"):rep(380) .. config.token} end)
    sleep("10 ms")
    error("wrong")
END
export CUT_TOKEN=MadeUp4Cut7Token9WithALongEnd2Follow
expect 1 "$seedbed" run cut.yaml --out cut
expect 0 "$seedbed" replay cut --until 5ms
says 'xxxxxxxx'
says_not MadeUp4Cut
