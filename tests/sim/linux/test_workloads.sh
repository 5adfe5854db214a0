#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Each workload passes under faults, and fails if its server is wrong. Without `night`,
# only Redis gets all workloads, and PostgreSQL only logins and queries.
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
. "${srcdir:-.}/tests/sim/linux/servers.sh"

requires redis-server /usr/lib/postgresql/*/bin/postgres
workload=--set=clients.0.workload config=--set=clients.0.config options=--set=nodes.variables.OPTIONS
calm=--set=faults.nemesis=null
crash='--set=faults.timed=[{at: 1500 ms, kind: crash, nodes: all, for: 100 ms}]'
wrong='^  (linearizability|anomaly) at ' seed=1
for file in "$scenarios"/linux/workload-*.yaml; do
    [ "$(wc -l <"$file")" -le 25 ] || fail "$file has more than 25 lines"
done

# Bad settings, a run folder, and the user's own modules.
cp "$scenarios/linux/workload-redis.yaml" s.yaml
refused() {
    run 254 "$2"
    grep -q "$1" stderr || fail "$2: $(cat stderr)"
}
refused 'expected registers, appends, bank' $workload=bang
refused 'config.driver: .* expected postgres, mysql' "$config.driver=redis')--"
refused 'config.driver: found none' $config.driver=null
for key in adress isolation consistency; do
    refused "config.$key: found a key that registers on redis does not have" $config.$key=serializable
done
for setting in address=n1 address=http://n1:6379 finish=10 'think={choose: [soon]}'; do
    refused "config.${setting%%=*}: found .*, expected" "$config.$setting"
done
refused 'expected true or false' "$config={driver: etcd, serializable: no}"
refused 'expected read-uncommitted' "$config={driver: mysql, isolation: read_committed}"
run 0 $calm $config.finish=1s $config.password=012345 "$options=--requirepass 012345"
run 2 $calm $config.password=wrong
says 'could not begin.*WRONGPASS'
run 2 $calm "$options=--rename-command EVAL other"
says 'could not begin.*EVAL'
run 2 $calm $config.finish=1ns
says 'config.finish has passed'
run 0 $calm $config.finish=1s
echo 'return function(store) print("mine", store:call("PING")) end' >registers.lua
expect 0 "$seedbed" replay run
run 0 $calm $config.mine=1
printed 'mine.*PONG'
rm registers.lua

# Only time without a fault uses up the patience.
outage() {
    run "$1" $calm $config.finish=1s $config.patience=3s --set faults.stop=null \
        --set "faults.timed=[{at: 700 ms, kind: $2, nodes: all, for: $3}]"
}
outage 0 crash 10s
outage 0 pause 10s
outage 2 crash 100s

# later COMMAND: a further client sends COMMAND to Redis while the workload runs.
later() {
    sed "/^faults/i\\  - {start: 500 ms, script: \"require('resp').client('n1:6379', {password = 'secret'}):call($1)\"}" \
        "$scenarios/linux/workload-redis.yaml" >s.yaml
}
later "'ACL', 'SETUSER', 'default', '-eval'"
run 1 $calm $config.finish=1s
says 'config.patience.*NOPERM'
outage 1 pause 10s
says '^  workload at 1[3-4]\..*config.patience.*NOPERM'
later "'CONFIG', 'SET', 'maxmemory', 1"

for each in registers appends bank; do
    fails "$wrong|an account is lost" workload-redis $workload=$each $calm "$crash" "$options=--appendonly no"
    run 1 $workload=$each $calm $config.finish=1s
    says 'config.patience.*OOM'
    passes 1 workload-redis $workload=$each $calm --set expect.operations=120 \
        --set 'faults.timed=[{at: 50 ms, kind: pause, nodes: all, for: 15 s}]' --set faults.stop=20s
    passes 10 workload-redis $workload=$each
done

cat >sql.lua <<'END'
local driver = config.driver == "mysql" and require "mysql" or require "postgres"
local address = config.driver == "mysql" and "n1:3306" or "n1:5432"
local good, why = pcall(driver.connect, address, {user = config.user, password = "wrong"})
assert(not good and why:find("the server answers 28"), why)
for _, text in ipairs{"", "it's \\' %s é", ("x"):rep(300), ("x"):rep(70000)} do
  local connection <close> = driver.connect(address, config)
  assert(select(2, connection:query("SELEC")):find("^42"))
  local rows = assert(connection:query("SELECT NULL, " .. driver.quote(text) .. ", 7"))
  assert(rows.count == 1 and rows[1][1] == false and rows[1][2] == text and rows[1][3] == "7")
end
local store = driver.store()
assert(store:cas("a", nil, 1) and not store:cas("a", nil, 2) and store:cas("a", 1, 1) and not store:cas("a", 2, 3))
assert(store:get("a") == "1")
END
logs_in() { expect 0 "$seedbed" run "$@" --no-out $calm --set clients.0.count=1 --set clients.0.script_file=sql.lua; }
logs_in linux/workload-postgres
sql=postgres
if [ -n "$night" ] && available /usr/sbin/mariadbd; then
    sql='postgres mysql'
    logs_in linux/workload-mysql
fi

# OpenSSL decrypts a password for MySQL 8.
openssl genrsa -out key.pem 2048 2>/dev/null
echo "print('=' .. require('seedbed.bytes').base64(require 'rsa-oaep' ([[$(openssl pkey -in key.pem -pubout)]], 'secret')))" >rsa.lua
echo '{duration: 1 ms, nodes: {count: 1, script_file: rsa.lua}}' >s.yaml
run 0
[ "$(cut -d= -f2- run/output.txt | base64 -d |
    openssl pkeyutl -decrypt -inkey key.pem -pkeyopt rsa_padding_mode:oaep)" = secret ] || fail "RSA"

[ -n "$night" ] || exit 0
logs_in linux/workload-postgres --set nodes.variables.AUTH=md5
logs_in linux/workload-postgres --set nodes.variables.AUTH=password
for server in $sql; do
    unsafe=--synchronous_commit=off
    [ "$server" = postgres ] || unsafe=--innodb-flush-log-at-trx-commit=0
    fails wrong-total "workload-$server" $workload=bank $calm $config.isolation=read-committed
    fails 'G-single|G2-item' "workload-$server" $workload=appends $calm $config.isolation=read-committed
    fails "$wrong" "workload-$server" $workload=registers $calm "$crash" $options=$unsafe
done
requires etcd
fails "$wrong" workload-etcd $workload=registers $config.serializable=true
fails "$wrong" workload-etcd $workload=appends $config.serializable=true
fails 'an account is lost|nil-balance' workload-etcd $workload=bank $calm "$crash" --set nodes.variables.ETCD_DATA_DIR=/tmp/etcd
for server in $sql etcd; do
    for each in registers appends bank; do
        passes 3 "workload-$server" $workload=$each
    done
done
