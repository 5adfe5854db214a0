# shellcheck shell=sh disable=SC2154  # sourced by the tests
# SPDX-License-Identifier: Apache-2.0
# The image box:1 with BusyBox, for tests of Compose files.
. "${srcdir:-.}/tests/sim/linux/commands.sh"
available_busybox || exit 77
requires /usr/bin/python3
disable_tools docker podman skopeo
export XDG_CACHE_HOME="$folder/cache" SEEDBED_IMAGES="$folder/box"
{
    echo "c 755 0 bin/busybox $busybox"
    printf 'l 777 0 bin/%s busybox\n' sh sleep cat id grep nproc env chown true
    printf '%s\n' 'f 644 0 etc/passwd root:x:0:0::/:/bin/sh\napp:x:70:71::/:/bin/sh' \
        'f 644 0 etc/group app:x:71:\nmail:x:8:'
} | /usr/bin/python3 -S "$srcdir/tests/sim/linux/make_image.py" oci box box:1 \
    '{"Env": ["PATH=/bin", "NODE_NAME=own"], "StopSignal": "SIGRTMIN+3"}' >/dev/null
