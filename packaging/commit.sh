#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# Says which commit this source tree is. A checkout asks git; a tarball has the
# answer in the file `commit` beside this script.
#
#     commit.sh record            prints the content of that file for a tarball
#     commit.sh suffix            prints +git20300131080000.75ca445e, which
#                                 makes later packages newer; or nothing
#     commit.sh stamp PROGRAM...  writes the commit into linked programs
set -eu

top=$(dirname "$0")/..

# Prints the hash and the time of the commit, and "dirty" if files were changed
# since. Prints nothing if the commit is unknown.
record() {
    grep -E '^[0-9a-f]+ [0-9]+' "$top/packaging/commit" && return
    # Without .git here, git would answer for a project around this one.
    [ -e "$top/.git" ] || return 0
    head=$(git -C "$top" log -1 --no-show-signature --format='%H %ct' \
        2>/dev/null) || return 0
    changes=$(git -C "$top" --no-optional-locks status --porcelain -uno)
    echo "$head${changes:+ dirty}"
}

# Replaces the file in one step, because the program may be running. Keeps its
# time, so that make builds nothing again. nodes/host/stamp.c has the layout.
stamp() {
    text="@(#)seedbed commit $commit${dirty:+-dirty}"
    # With -z, the text must end where the program has a zero byte.
    LC_ALL=C grep -qz "$text\$" "$1" && return
    trap 'rm -f "$new" "$new.text"' EXIT
    new=$1.$$.partial
    printf '%s' "$text" | dd bs=64 conv=sync status=none of="$new.text"
    ${OBJCOPY:-objcopy} --update-section seedbed_stamp="$new.text" "$1" "$new"
    touch -r "$1" "$new"
    mv -f "$new" "$1"
    rm "$new.text"
}

read -r hash time dirty <<END
$(record)
END
commit=$(printf '%.12s' "$hash")

case ${1:-} in
record)
    echo "${hash:-unknown} $time${dirty:+ dirty}"
    ;;
suffix)
    [ -z "$hash" ] ||
        printf '+git%s.%.8s%s\n' "$(date -u -d "@$time" +%Y%m%d%H%M%S)" \
            "$hash" "${dirty:+.dirty}"
    ;;
stamp)
    shift
    [ -n "$hash" ] || exit 0
    for program; do
        stamp "$program"
    done
    ;;
*)
    echo "commit.sh: found '${1:-}', expected record, suffix or stamp" >&2
    exit 254
    ;;
esac
