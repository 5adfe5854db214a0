#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
# Runs one scenario here and on emulated CPUs of both vendors, and compares
# output and digest. QEMU's user mode has no seccomp, so this boots a Linux whose
# memory holds the files of the run. For the night:
#   [KERNEL=vmlinuz] other_cpus.sh [MODEL...]
# Needs qemu-system-x86, cpio, and a kernel such as linux-image-cloud-amd64.
# shellcheck disable=SC2154  # $seedbed and others come from command.sh
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
. "$srcdir/tests/sim/linux/linux.sh"

kernels=(/boot/vmlinuz-*)
kernel=$(realpath -m "${KERNEL:-${kernels[0]}}")
[ -r "$kernel" ] && type qemu-system-x86_64 cpio >/dev/null || exit 77
[ $# -gt 0 ] || set -- Skylake-Client EPYC
cd "$folder"
cp "$seedbed" "$build/seedbed-linux" .
compile "$srcdir/tests/sim/linux/cpu/machine.c" machine
cat >s.yaml <<'END'
nodes: {count: 1, command: sleep 99}
clients:
  - share: [machine]
    command: ./machine
END
cat >show <<'END'
./seedbed run s.yaml --out out --json >result || exit
grep -o '"digest" *: *"[0-9a-f]*"' result | cat - out/output.txt
./seedbed replay out --print-trace | grep -o "\[pid.*"
END
sh show >here || fail "the run fails here: $(cat result)"
cat >init <<END
#!/bin/sh
export PATH=/usr/bin
mount -t proc proc /proc; mount -t devtmpfs dev /dev
cd $folder && sh show >/dev/ttyS1 || cat result
END
chmod +x init

# PATH: prints it, with all folders and links that lead to its content.
closure() {
    local parent=${1%/*} path link

    [ -z "$parent" ] || closure "$parent"
    path=$(realpath -s "$(realpath "$parent/")/${1##*/}")
    echo "$path"
    if link=$(readlink "$path"); then
        [[ $link == /* ]] || link=${path%/*}/$link
        closure "$link"
    fi
}

tools=("$folder/seedbed" /bin/{sh,mount,grep,cat})
{
    printf '%s\n' /proc /dev "$folder"/{init,show,s.yaml,machine,seedbed-linux} "${tools[@]}"
    sed -n 's/^[0-9a-f]* used //p' out/host_files.txt
    ldd "${tools[@]}" | grep -o '/[^ :]*'
} | sort -u | while read -r path; do closure "$path"; done >files
# The dynamic loader also looks at folders.
find /usr/lib -maxdepth 3 -type d >>files
sort -u files | cpio --quiet -o -H newc >root

# With SMAP, QEMU 7.2 wrongly refuses iretq in user mode.
for model; do
    timeout 1800 qemu-system-x86_64 -accel tcg -cpu "$model,-smap" -m 2G -nodefaults \
        -display none -no-reboot -serial file:console -serial file:there \
        -kernel "$kernel" -initrd root 2>errors \
        -append "console=ttyS0 quiet panic=-1 rdinit=$folder/init" ||
        fail "QEMU has failed: $(tail -n 3 errors)"
    tr -d '\r' <there | diff here - || fail "$model differs: $(head -n 20 console)"
    echo "$model: the same output and digest"
done
