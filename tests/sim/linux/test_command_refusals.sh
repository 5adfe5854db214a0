#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# A gap in Seedbed is named and excuses a program that gives up, but no true bug.
set -eu
. "${srcdir:-.}/tests/sim/linux/commands.sh"

# Each call has one row. Number 336 and those after 466 are newer than the table.
expect 0 "$seedbed" list calls
says '^read  *answered'
says '^modify_ldt  *refused  *ENOSYS'
"$seedbed" list calls | cut -d ' ' -f 1 | sort >rows
echo '#include <asm/unistd.h>' | gcc -E -dM - |
    awk 'sub(/^__NR_/, "", $2) && ($3 <= 335 || ($3 >= 424 && $3 <= 466)) { print $2 }' | sort >calls
[ "$(wc -l <calls)" -gt 300 ] || fail "the headers name too few calls"
wrong=$(comm -13 rows calls; uniq -d rows)
[ -z "$wrong" ] || fail "these calls need exactly one row: $wrong"

cat >does.c <<'C'
#include <errno.h>
#include <fcntl.h>
#include <netinet/tcp.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/xattr.h>
#include <unistd.h>
#define IS(word) (strcmp(*argv, word) == 0)
#define SET(level, name) \
    (setsockopt(socket(AF_INET, SOCK_STREAM, 0), level, name, &(int){500}, 4) ? perror("set"), exit(1) : (void)0)
static void set_rax(int number, siginfo_t *info, void *context) { ((ucontext_t *)context)->uc_mcontext.gregs[13] = -EPERM; }
int main(int argc, char **argv)
{
    while (*++argv != NULL) {
        if (IS("ask")) syscall(SYS_modify_ldt, 0, NULL, 0), perror("ask");
        else if (IS("probe")) syscall(SYS_modify_ldt, 0, NULL, 0), close(open("/sys/class/dmi/none", 0));
        else if (IS("pace")) SET(SOL_SOCKET, SO_MAX_PACING_RATE);
        else if (IS("peek")) SET(SOL_SOCKET, SO_PEEK_OFF);
        else if (IS("acl")) return setxattr(".", "system.posix_acl_access", (char[44]){2}, 44, 0), perror("."), 1;
        else if (IS("sctp")) return socket(AF_INET, SOCK_STREAM, 132), perror("listen"), 1;
        else if (IS("prctl")) syscall(SYS_prctl, 57, 0, 0, 0, 0);
        else if (IS("access")) return access("/usr/bin/env", W_OK);
        else if (IS("signal")) sigaction(SIGUSR1, &(struct sigaction){.sa_sigaction = set_rax, .sa_flags = SA_SIGINFO}, NULL), raise(SIGUSR1);
        else if (IS("beyond")) return syscall(999) != -1 || syscall(400) != -1 || errno != ENOSYS;
        else if (IS("nap")) usleep(100000);
        else if (IS("sleep")) sleep(2);
        else if (IS("work")) for (int i = 0; i < 3000; i++) getppid();
        else if (IS("read")) getchar();
        else if (IS("abort")) abort();
        else if (IS("fail")) return 1;
        else dprintf(2, "%s\n", *argv);
    }
}
C
compile does.c does
cat >s.yaml <<'YAML'
duration: 5 s
nodes: {count: 1, command: sleep 100, share: [does], log: {violation: corrupt}}
expect: {may_idle: [nodes.log.violation]}
YAML
# exit code, command, options
node() {
    code=$1 text=$2
    shift 2
    expect "$code" "$seedbed" run s.yaml --no-out --set "nodes.command='$text'" "$@"
}

node 0 './does beyond'
run 2 --set 'nodes.command=./does ask fail'
says 'Seedbed may be the cause: it lacks modify_ldt\(\), which does had just asked for'
says '^  refused     modify_ldt\(\) \(does on node 1 at 0.00. s\)'
grep -q '"what" *: "modify_ldt()"' run/run.json || fail "run.json lacks the refusal"
expect 0 "$seedbed" report run
grep -q '<dd>modify_ldt() .*does on node 1' run/report.html || fail "the report lacks the refusal"
grep -q 'cause: it lacks modify_ldt()' run/report.html || fail "the report lacks the verdict's reason"
node 2 './does ask nap abort'
node 2 './does ask "panic: no table" nap'
node 2 'sh -c "./does sleep ask fail || exit 3" && sleep 9'
node 2 './does ask fail' --set nodes.restart=700ms
says 'failed at every start.*Seedbed may be the cause'
node 2 './does "rseq failed" fail'
node 2 'cat /proc/kpageflags'
says '^  missing     /proc/kpageflags \(cat on'
node 0 './does ask fail; sleep 9'
says '^  refused     modify_ldt'
node 2 './does ask fail; sleep 2; exec ./does ask fail'
node 2 'mkdir /sys/fs/cgroup/x' --set nodes.user=root
says 'Read-only file system.*a change of control groups'
node 2 'fallocate -l 4100M /dev/shm/large'
says '^  refused     more than 4 GiB'
node 2 './does peek'
says '^  refused     SO_PEEK_OFF'
node 2 './does pace'
says '^  refused     SO_MAX_PACING_RATE'
node 1 'ulimit -s unlimited; exit 1' --set nodes.user=root
says '^  refused     a stack of more than 256 MiB'
node 2 'ln -s does alias; ./alias sctp'
says 'which alias had just asked for'
node 2 './does acl'
says '^  refused     access control lists'
node 1 'sed -i 1d "$(mktemp)"; cp -p does copy; exit 1'
says_not refused
node 2 './does "prctl failed" prctl fail'

# The last lines do not point to the refusal, or Linux lacks the file too.
for text in './does probe abort' './does probe "db: No such file or directory" fail' \
    'cat /proc/meminfoo' 'cat /dev/nul'; do
    node 1 "$text"
    says 'needs it, Seedbed may be the cause'
done

# The program has gone on, or another process has asked.
for text in 'ask sleep abort' 'ask work fail' 'ask sleep ask fail' 'ask corrupt' 'ask; exit 1' \
    'ask fail; ./does fail; exit 1' 'ask sleep & ./does nap abort'; do
    node 1 "./does $text"
    says '^  refused     modify_ldt'
done
node 1 'bash -c "test -e /sys/kernel/mm/none"'
says '^  missing     /sys/kernel/mm/none'
node 1 'cat /proc/999/stat /dev/shm/gone'
node 1 'test -e /sys/kernel/mm/none; sleep 2; exit 1'
says_not missing
node 1 './does ask nap listening nap abort' --set nodes.log.ready=listening
# A recovery fails, and a client gets a wrong answer.
node 1 'test -e old && exec ./does ask abort; : >old; sync; ./does ask sleep' \
    --set 'faults.timed=[{at: 300 ms, kind: crash, nodes: n1, for: 10 ms}]'
node 1 './does ask fail; test -e old && exec ./does abort; : >old; sync; sleep 9' \
    --set 'faults.timed=[{at: 300 ms, kind: crash, nodes: n1, for: 10 ms}]'
cat >client.yaml <<'YAML'
nodes:
  count: 1
  script: listen(function(client) sleep("100 ms"); client:write("wrong"); sleep("9 s") end, ":7000")
clients: [{start: 1 s, share: [does], command: "bash -c './does ask read fail </dev/tcp/n1/7000'"}]
YAML
expect 1 "$seedbed" run client.yaml --no-out
says '^  client-exit at 1.1'

# A refused connection says where the node listens, for both kinds of clients.
cat >closed.yaml <<'YAML'
duration: 3 s
nodes:
  count: 1
  command: |
    perl -MIO::Socket::INET -e '@all = map { IO::Socket::INET->new(LocalAddr => $_, Listen => 1) } @ARGV;
        sleep 9' 127.0.0.1:7000 0.0.0.0:7001
YAML
for client in "command: 'bash -c \"true </dev/tcp/n1/7000\"'" "script: 'assert(connect(\"n1:7000\"))'"; do
    expect 1 "$seedbed" run closed.yaml --no-out --set "clients=[{start: 1 s, $client}]"
    says '^  no listener 10.0.0.1:7000; n1 listens on 0.0.0.0:7001, 127.0.0.1:7000 \(node 1 at 1'
done
# A node that has not become ready yet is expected to refuse.
expect 1 "$seedbed" run closed.yaml --no-out --set 'nodes.command=sleep 2; echo up; sleep 9' --set nodes.log.ready=up \
    --set "clients=[{start: 1 s, script: 'connect(\"n1:7000\") sleep(\"1.5 s\") error(\"late\")'}]"
says_not 'no listener'

# Mistakes of the scenario get hints, which change no digest.
node 1 'chown 0 .'
says '^  denied  .*chown.*\(\.\) \(chown on'
says 'user: root'
node 1 './does signal access'
says_not denied
mkdir -p etc/private
: >etc/private/key
chmod 0 etc/private
as_user=
[ "$(id -u)" -ne 0 ] || as_user='setpriv --bounding-set -dac_override,-dac_read_search'
$as_user "$seedbed" run s.yaml --no-out --set "nodes.command=cat $folder/etc/private/key" >hidden || :
chmod 700 etc/private
grep -q 'it hides .*/private/key' hidden || fail "no hint at a private file: $(cat hidden)"
# A hidden file excuses a program that names it, or any if the file is private.
: >etc/public.conf
: >etc/secret.conf
chmod 644 etc/public.conf
chmod 640 etc/secret.conf
node 2 "cat $folder/etc/secret.conf 2>&-"
says 'it hides .*/secret.conf, which cat had just asked for; add it or a copy to the key share'
node 2 "cat $folder/etc/public.conf"
node 1 "cat $folder/etc/public.conf 2>&-"
node 1 "cat $folder/etc/none.conf"
node 1 "cat $folder/etc/secret.conf; sleep 2; exit 1"
node 1 "test -e old && exec cat $folder/does.c; : >old; sync; sleep 9" \
    --set 'faults.timed=[{at: 300 ms, kind: crash, nodes: n1, for: 10 ms}]'
text="cat $folder/sett\\ings sett\\ings"
digest=$("$seedbed" run s.yaml --no-out --set "nodes.command='$text'" | grep -e digest -e 'not shared')
: >settings
node 2 "$text"
says "^  not shared  $folder/settings"
says '^  not shared  settings'
[ "$(echo "$digest" | wc -l)" -eq 1 ] || fail "a file that does not exist is named: $digest"
says "$digest"
