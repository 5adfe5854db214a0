#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# `seedbed check` on histories as people have them, and the hints it gives.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
cd "$folder"

# A register that begins with something else than null.
cat >starts.jsonl <<EOF
{"process":0,"type":"invoke","f":"read","value":null}
{"process":0,"type":"ok","f":"read","value":0}
{"process":1,"type":"invoke","f":"cas","value":[0,6]}
{"process":1,"type":"ok","f":"cas","value":[0,6]}
EOF
expect 1 "$seedbed" check -m cas-register starts.jsonl
says '^it is linearizable if the first value is 0: see --init$'
expect 0 "$seedbed" check -m cas-register starts.jsonl --init 0
expect 1 "$seedbed" check -m cas-register starts.jsonl --init 6
expect 254 "$seedbed" check starts.jsonl --init zero
complains "seedbed check: --init: found 'zero', expected a JSON value, such as 0 or '\"\"'"
expect 254 "$seedbed" check -m counter starts.jsonl --init 0
complains "seedbed check: --init: model counter has no value at the start"

# The first answer is not always what is wrong.
sed 's/\[0,6\]/[1,6]/' starts.jsonl >worse.jsonl
expect 1 "$seedbed" check -m cas-register worse.jsonl
if grep -q -e --init stdout; then
    fail "a hint that does not help"
fi

# What was written is known only afterwards.
cat >late.jsonl <<EOF
{"process":0,"type":"invoke","f":"write","value":null,"time":3}
{"process":0,"type":"ok","f":"write","value":5,"time":4}
{"process":1,"type":"invoke","f":"read","value":null,"time":1}
{"process":1,"type":"ok","f":"read","value":5,"time":2}
EOF
# The times say that the read saw a later write, and the lines that it did not.
expect 254 "$seedbed" check -m register late.jsonl
complains "seedbed check: late.jsonl:4: the operation ends at an earlier time than a line above its start; sort the lines by time, or remove times of different clocks"
sed 's/,"time":.//' late.jsonl >untimed.jsonl
expect 0 "$seedbed" check -m register untimed.jsonl
# A thread may read the clock, and write its line after those of others.
sed 's/"time":2/"time":4/' late.jsonl >threads.jsonl
expect 0 "$seedbed" check -m register threads.jsonl
says '^times run backwards on line 3: '

echo '{"process":0,"type":"invoke","f":"write","value":[3,1]}' >tuples.jsonl
expect 254 "$seedbed" check -m register tuples.jsonl
complains "seedbed check: tuples.jsonl:1: model register cannot do \"write\" with a list; expected read, or write with a value that is no list; if values are [key, value], add --independent"

# Letters are shown as they are, and of long values the end, too.
echo '{"process":0,"type":"invoke","f":"grüße"}' >letters.jsonl
expect 254 "$seedbed" check -m register letters.jsonl
grep -q 'cannot do "grüße" ' stderr || fail "letters: $(cat stderr)"
cat >long.edn <<EOF
{:process 0 :type :invoke :f :write :value 123456789012345678901234567890N}
{:process 0 :type :ok :f :write :value 123456789012345678901234567890N}
{:process 0 :type :invoke :f :read}
{:process 0 :type :ok :f :read :value 123456789012345678901234567891N}
EOF
expect 1 "$seedbed" check -m register long.edn
says ' read -> 1[.0-9]*891e29 '
says ' write 1[.0-9]*89e29 '

# A JSON array on one line, without an end of line.
printf '[%s,%s]' '{"process":0,"type":"invoke","f":"read","value":null}' \
    '{"process":0,"type":"ok","f":"read","value":null}' >array.json
expect 0 "$seedbed" check -m register array.json
says '1 operation on 1 key, '

# What a write was told counts, not what it was asked; so do numbers, and not
# how they are written.
cat >told.edn <<EOF
{:type :invoke, :process 0, :f :write, :value 1}
{:type :ok, :process 0, :f :write, :value 2}
{:type :invoke, :process 0, :f :read, :value nil}
{:type :ok, :process 0, :f :read, :value 2.0}
EOF
expect 0 "$seedbed" check told.edn
sed 's/2\.0/1/' told.edn >sent.edn
expect 1 "$seedbed" check sent.edn --svg sent.svg
# Without times there are only lines.
says '^    read -> 1 +process 0 +lines 3, 4$'
expect 1 "$seedbed" check sent.edn --svg new/sent.svg
test -s new/sent.svg
expect 255 "$seedbed" check sent.edn --svg sent.edn/sent.svg
says 'sent.edn: not linearizable'
grep -q '>line 3<' sent.svg || fail "the picture has no lines"
if grep -qE '[0-9] n?s<' sent.svg; then
    fail "the picture has times"
fi
expect 1 "$seedbed" check sent.edn --json
says 'was told `read -> 1` on line 4;'

# A keyword is no string, and may be the value at the start.
cat >keyword.edn <<'EOF'
{:process 0, :type :invoke, :f :read, :value nil}
{:process 0, :type :ok, :f :read, :value :idle}
EOF
expect 1 "$seedbed" check -m register keyword.edn
says '^it is linearizable if the first value is :idle: see --init$'
expect 0 "$seedbed" check -m register keyword.edn --init :idle
expect 1 "$seedbed" check -m register keyword.edn --init '"idle"'
for value in ':idle :busy' ':idle}' '{:a' zero; do
    expect 254 "$seedbed" check keyword.edn --init "$value"
done

# A process may have a name.
sed 's/:process 0/:process "c-1"/' sent.edn >named.edn
expect 1 "$seedbed" check named.edn --svg named.svg
says '^    read -> 1 +process c-1 +lines 3, 4$'
grep -q '>c-1<' named.svg || fail "the picture does not name the process"
sed 2d named.edn >open.edn
expect 254 "$seedbed" check open.edn
complains "seedbed check: open.edn:2: process c-1 invokes, and what it invoked on line 1 has not ended"

# Compressed files, whole and cut off, from a file, a pipe and standard input.
for i in $(seq 3000); do
    echo "{\"process\":0,\"type\":\"invoke\",\"f\":\"write\",\"value\":$i}"
    echo "{\"process\":0,\"type\":\"ok\",\"f\":\"write\",\"value\":$i}"
done >long.jsonl
for tool in gzip zstd; do
    $tool -c long.jsonl >packed
    expect 0 "$seedbed" check packed
    says '3000 operations'
    expect 0 sh -c 'cat packed | "$0" check -' "$seedbed"
    says '3000 operations'
    expect 0 sh -c '"$0" check - <packed' "$seedbed"
    says '3000 operations'
    head -c 2000 packed >part
    expect 254 "$seedbed" check part
    complains "seedbed check: part: $tool cannot unpack it: the file is damaged or cut off"
    # The rest is missing between two lines, and the caller ignores SIGCHLD.
    { cat packed && head -c 12 packed; } >part
    expect 254 env --ignore-signal=CHLD "$seedbed" check part
    expect 0 env --ignore-signal=CHLD "$seedbed" check packed
done
# A skippable frame of zstd comes first.
for first in P _; do
    { printf '%s*M\030\001\000\000\000x' $first && cat packed; } >skippable
    expect 0 "$seedbed" check skippable
    says '3000 operations'
done

# The memory limit covers reading: one long line, operations that never end, and
# names of processes. A long file of short lines needs little.
head -c 100000 /dev/zero | tr '\0' x >padding
for file in told.edn long.jsonl; do
    { cat $file && printf ';' && cat padding; } >padded
    expect 2 "$seedbed" check padded --memory-limit 2MiB
    says '^the memory limit was reached; the rest after line [0-9]+ was not read'
done
seq 200000 | sed 's/$/ :invoke :write 1/' >open.txt
expect 2 "$seedbed" check open.txt --memory-limit 1MiB
says 'the rest after line [0-9]{4} was not read'
for i in 1 2 3; do
    echo "p$i$(head -c 30000 padding) :invoke :write 1"
done >names.txt
expect 2 "$seedbed" check names.txt --memory-limit 1MiB
says 'the rest after line 2 was not read'
{ yes '{:process :nemesis :type :info :f :start}' | head -n 50000 && cat sent.edn; } >many.edn
expect 1 "$seedbed" check many.edn --memory-limit 1MiB

# The system refuses memory. A sanitizer cannot start with such a limit.
if ! "$seedbed" --version | grep -q sanitize; then
    # shellcheck disable=SC2016
    expect 255 sh -c 'ulimit -v 200000; { cat told.edn; tr "\0" ";" </dev/zero; } 2>/dev/null |
        "$0" check - --memory-limit 64GiB' "$seedbed"
    complains 'seedbed check: out of memory; the history was not judged (try a lower --memory-limit)'
fi

# The write that was read twice can't be at fault itself, but it is named.
cat >twice.jsonl <<'EOF'
{"process":2,"type":"invoke","f":"write","key":"x","value":"a"}
{"process":0,"type":"invoke","f":"read","key":"x","value":null}
{"process":0,"type":"ok","f":"read","key":"x","value":"a"}
{"process":0,"type":"invoke","f":"write","key":"x","value":"b"}
{"process":0,"type":"ok","f":"write","key":"x","value":"b"}
{"process":1,"type":"invoke","f":"read","key":"x","value":null}
{"process":1,"type":"ok","f":"read","key":"x","value":"a"}
EOF
expect 1 "$seedbed" check twice.jsonl
says '^  what they saw comes from:$'
says '^    write "a" +process 2 +line 1, no end$'

# Prints a history.txt with one line for each argument.
lines() {
    printf '%s\n' "$@"
}

# model, file, count: that many lines show the failure, and one less does not.
shortest() {
    head -n $(($3 - 1)) "$2" >fewer
    expect 0 "$seedbed" check -m "$1" fewer
    head -n "$3" "$2" >enough
    expect 1 "$seedbed" check -m "$1" enough
    expect 1 "$seedbed" check -m "$1" "$2" --json
    says "\"prefix_lines\" : $3,"
    expect 1 "$seedbed" check -m "$1" "$2"
    says "the first $3 lines of $2 are the shortest"
}

# A write is read and fails afterwards. The failure of another does not matter.
lines '0 :invoke :write 4' '0 :ok :write 4' '1 :invoke :write 6' \
    '3 :invoke :write 7' '2 :invoke :read nil' '2 :ok :read 6' \
    '1 :fail :write 6' '3 :fail :write 7' >failed.txt
for model in register kv-whole; do
    shortest $model failed.txt 7
    says 'would explain the last return, but it failed:$'
    says '^    write 6 .*lines 3, 7$'
    says_not 'comes from'
done
sed 's/:fail :write 6/:ok :write 5/' failed.txt >corrected.txt
shortest register corrected.txt 7
says_not 'it failed'
# It fails before it is read.
sed '3a 1 :fail :write 6' failed.txt | sed 8d >before.txt
shortest register before.txt 7
says '^    write 6 .*lines 3, 4$'
# A value that nobody wrote has no source.
sed 's/:read 6/:read 3/' failed.txt >nobody.txt
shortest register nobody.txt 6
says_not 'comes from|it failed'
says '^  the last change before the last return could be:$'

# After 50 rounds, a lock is taken while it is held. The end is shown.
{
    lines '0 :invoke :cas [nil 1]' '1 :invoke :cas [nil 1]' '0 :ok :cas nil'
    for i in $(seq 50); do
        lines "$((1 - i % 2)) :invoke :cas [1 nil]" \
            "$((1 - i % 2)) :ok :cas nil" \
            "$((1 - i % 2)) :invoke :cas [nil 1]" "$((i % 2)) :ok :cas nil"
    done
    lines '1 :ok :cas nil'
} >lock.txt
shortest cas-register lock.txt 204
says '^    \.\.\. 32 earlier, then:$'
says ' lines 198, 203$'
says ' lines 200, 201$'
says ' lines 202, 204$'

# A lone CR ends a line, and also a comment.
tr '\n' '\r' <nobody.txt >cr.txt
sed 's/^/INFO jepsen.util - /' nobody.txt | tr '\n' '\r' >cr.log
sed '2s/$/ ; a comment/' sent.edn | tr '\n' '\r' >cr.edn
{ head -n 4 nobody.txt && tail -n 4 nobody.txt | tr '\n' '\r'; } >mixed.txt
for file in cr.txt cr.log cr.edn mixed.txt; do
    expect 1 "$seedbed" check $file
done

# In columns, a part of a line can be valid. Only the line's end shows a cut.
printf '0 :invoke :write 12\n0 :ok :write 1' >cut.txt
refuses_cut() {
    expect 254 "$seedbed" check "${1%:*}"
    complains "seedbed check: $1: the last line has no end, so the file may be cut off; check a whole copy, or add the line end"
}
refuses_cut cut.txt:2
echo 2 >>cut.txt
sed 's/^/INFO jepsen.util - /' cut.txt >whole.log
for line in 20 'INFO [jepsen worker 0] ' 'INFO jepsen.ut' 'INFO jepsen.print: 0' \
    'INFO jepsen.util - 0 :invoke :write 1' 'INFO jepsen.core - Everything looks'; do
    { cat whole.log && printf %s "$line"; } >cut.log
    refuses_cut cut.log:3
done
for file in cut.txt whole.log; do
    expect 0 "$seedbed" check $file
    [ ! -s stderr ] || fail "a warning about a whole file"
done

# Each of two joined files may have a byte order mark.
mark=$(printf '\357\273\277')
for file in twice.jsonl sent.edn nobody.txt; do
    sed "1s/^/$mark/; 2s/^/$mark/" $file >joined
    expect 1 "$seedbed" check joined
done

# Porcupine says get and put, and reads "" if a key is absent.
cat >porcupine.edn <<'EOF'
{:process 0, :type :invoke, :f :put, :key "0", :value "x"}
{:process 0, :type :ok, :f :put, :key "0", :value "x"}
{:process 0, :type :invoke, :f :get, :key "5", :value nil}
{:process 0, :type :ok, :f :get, :key "5", :value ""}
{:process 0, :type :invoke, :f :get, :key "0", :value nil}
{:process 0, :type :ok, :f :get, :key "0", :value "x"}
EOF
expect 1 "$seedbed" check porcupine.edn
says '^it is linearizable if the first value is "": see --init$'
expect 0 "$seedbed" check porcupine.edn --init '""'

# However many labels crowd a row, none covers another.
for value in $(seq 100000000001 100000000012); do
    printf '{"process":0,"type":"%s","f":"enqueue","value":%s}\n' \
        invoke "$value" ok "$value"
done >"$folder/crowd.jsonl"
printf '{"process":0,"type":"%s","f":"dequeue","value":null}\n' invoke ok \
    >>"$folder/crowd.jsonl"
expect 1 "$seedbed" check "$folder/crowd.jsonl" --model queue \
    --svg "$folder/crowd.svg"
awk -F'"' '/^<text.*>enqueue/ {
        if ($4 in x && $2 - x[$4] < 140) covered = 1
        x[$4] = $2; labels++
    } END { exit covered || labels < 8 }' "$folder/crowd.svg" ||
    fail "labels overlap"

# The history of a run is judged as the run judged it.
expect 0 "$seedbed" run "$scenarios/counter-events.yaml" --out own
expect 0 "$seedbed" check own/history.jsonl
says 'linearizable by model lease'
says "^left out: $(grep -c '"invoke","f":"next"' own/history.jsonl) op.*\(next\)"
sed -i '$d' own/history.jsonl
expect 254 "$seedbed" check own/history.jsonl
grep -q 'events, expected at least .* run.json' stderr || fail "$(cat stderr)"
expect 0 "$seedbed" run "$scenarios/raft-partition.yaml" --out own \
    --set 'clients.1={program: members, rate: 1/s}' --set 'expect={}'
expect 0 "$seedbed" check own/history.jsonl
says '^left out: .*\(members\)'
cp own/history.jsonl history.jsonl
expect 254 "$seedbed" check history.jsonl
sed 's/"members"/"member"/' history.jsonl >own/history.jsonl
expect 254 "$seedbed" check own/history.jsonl
sed '/"ok","f":"read"/s/"value":"/&x/' history.jsonl >own/history.jsonl
expect 1 "$seedbed" check own/history.jsonl
