# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# For a test that cannot run on every machine; command.sh includes this file.
# driver.sh reports a test as skipped if it prints a line "skipped: REASON".

# REASON: a part of the test cannot run. The test goes on.
skip_part() {
    echo "skipped: $*" >&2
}

# REASON: ends the test.
skip() {
    skip_part "$@"
    exit 77
}

# PROGRAM...: fails, and skips a part of the test, if one of them is missing.
available() {
    for tool_needed; do
        command -v "$tool_needed" >/dev/null || {
            skip_part "needs $tool_needed"
            return 1
        }
    done
}

# PROGRAM...: ends the test if one of them is missing.
requires() {
    available "$@" || exit 77
}

# Like `available`, for a BusyBox that runs in an empty image. Sets $busybox.
available_busybox() {
    available busybox || return 1
    busybox=$(command -v busybox)
    ! ldd "$busybox" >/dev/null 2>&1 || {
        skip_part "needs a static busybox"
        return 1
    }
}
