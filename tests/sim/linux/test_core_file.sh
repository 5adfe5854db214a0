#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# replay --gdb shows the threads of a Linux program that has crashed, that is
# stuck, or that runs at --until. With --attach, it has breakpoints.
# shellcheck disable=SC2154  # $seedbed and others come from command.sh
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
. "$srcdir/tests/sim/linux/linux.sh"

requires gdb addr2line
cd "$folder"
# Neither the user's settings nor symbols of the C library, which take long.
export HOME="$folder" XDG_CONFIG_HOME="$folder/none"
unset DEBUGINFOD_URLS
# Long paths must not make gdb wrap its lines.
printf '%s\n' 'set debug-file-directory /none' 'set width 0' >.gdbinit
compile "$srcdir/tests/sim/linux/loops/loops.c" loops
echo 'duration: 3 s
nodes: {count: 2, command: sleep 100, share: [loops]}
clients: [{command: "true", copy: [loops]}]' >s.yaml

# EXIT-CODE COMMAND ARGUMENT...: types the command into gdb.
debug() {
    echo "$2" >commands
    code=$1
    shift 2
    expect "$code" sh -c '"$@" <commands 2>&1' sh "$seedbed" replay run "$@"
}

# The program is on the virtual disk, and its second thread crashes.
expect 1 "$seedbed" run s.yaml --out run --set 'clients.0.command=./loops crash'
says 'loops was killed by SIGSEGV in loops::crash_here at 0x'
debug 1 'thread apply 2 backtrace' --gdb
says '^gdb shows a core file of client 3 at 0\.10'
says 'terminated with signal SIGSEGV'
says '^#0 .*crash_here.* \(address=0x0\) at .*loops\.c'
says '^#1 .*libc\.so'
says '^#[1-9] .* in main \(argc=2'
says '^the same: VIOLATED'

expect 2 "$seedbed" run s.yaml --out run \
    --set 'nodes.command=test $NODE = 2 || exec ./loops forever; sleep 100'
debug 2 '' --gdb
says '^gdb shows a core file of node 1'
says '^#0 .*never_ends'

expect 0 "$seedbed" run s.yaml --out run --set 'nodes.command=./loops poll clock'
debug 0 'print began' --gdb 2 --until '1 s'
says '^gdb shows a core file of node 2 at 0\.99'
says '^#[1-9] .*wait_with_calls'

# A loop without calls makes the kernel use SIGTRAP, which gdb has to pass.
expect 0 "$seedbed" run s.yaml --out run --set nodes.count=1 \
    --set 'nodes.command=./loops attached'
debug 0 'break sleep_and_double if round == 2
continue
next
next
finish
continue' --gdb 1 --until '0.5 s' --attach loops
says '^Breakpoint 2, sleep_and_double \(round=.*2\)'
says '^Value returned is \$1 = 4'
says '^the same: PASS'
debug 254 '' --gdb 1 --until '0.5 s' --attach absent
says "found no process 'absent'"
debug 254 '' --gdb 1 --attach loops

# The libraries are those of the node's image.
export XDG_CACHE_HOME="$folder/cache"
{
    echo 'c 755 0 bin/sh /bin/sh'
    ldd /bin/sh | grep -o '/[^ ]*' | sed 's/.*/c 755 0 & &/'
} | python3 "$srcdir/tests/sim/linux/make_image.py" oci glibc 1 '{}' >/dev/null
echo '{duration: 1 s, nodes: {count: 1, image: ./glibc, command: [sh, -c, "read x </dev/ptmx"]}}' >s.yaml
expect 0 "$seedbed" run s.yaml --out run
debug 0 'info sharedlibrary' --gdb n1 --until 0.5
says 'Yes .*/images/layers/'
nothing_left
