#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The Build-Depends of debian/control are the tools and libraries of
# debian-packages, and the version is that of configure.ac.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

cd "$folder"
# Debian's policy forbids naming the parts of build-essential.
sed -e '/^# at run time/,$d' -e 's/ *#.*//' "$srcdir/debian-packages" |
    grep -vxE '|gcc|libc6-dev|make' | sort >listed
sed -n '/^Build-Depends:/,/^[^ ]/s/^ \([^ ,]*\).*/\1/p' "$srcdir/debian/control" |
    grep -vx debhelper-compat | sort >depends
[ -s listed ] || fail "debian-packages names no packages"
diff listed depends >difference ||
    fail "< only in debian-packages, > only in Build-Depends of debian/control:
$(cat difference)"

version=$(sed -n 's/^AC_INIT(\[seedbed\],\[\([^]]*\).*/\1/p' "$srcdir/configure.ac")
head -n 1 "$srcdir/debian/changelog" | grep -qF "($version)" ||
    fail "debian/changelog does not begin with version $version"
