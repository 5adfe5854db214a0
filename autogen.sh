#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# ./autogen.sh          make ./configure with autoreconf
# ./autogen.sh demo     install missing packages, build, run a scenario and draw
#                       its pictures
# ./autogen.sh check    install missing packages, build, run all tests
# ./autogen.sh setup    only install missing packages (Debian; needs root or sudo),
#                       and those that are named behind it
set -eu

top=$(cd "$(dirname "$0")" && pwd)
cd "$top"

fail() {
    echo "autogen.sh: $*" >&2
    exit 1
}

# The packages of a list, all or demo, and others. The demo needs none below the
# line "# tests only".
packages() {
    case $1 in
    demo) sed '/^# tests only/,$d' debian-packages ;;
    *) cat debian-packages ;;
    esac | sed -e 's/#.*//' -e '/^[[:space:]]*$/d'
    shift
    [ $# = 0 ] || printf '%s\n' "$@"
}

# The tests need promtool, but Debian would also start the server in its package,
# now and at each boot. A temporary policy forbids the start, unless the machine
# has its own policy.
install_promtool() (
    policy=/usr/sbin/policy-rc.d
    if [ ! -e $policy ]; then
        trap '$sudo rm -f $policy' EXIT
        trap 'exit 1' HUP INT TERM
        printf '#!/bin/sh\ncase "$*" in *prometheus*) exit 101 ;; esac\n' |
            $sudo tee $policy >/dev/null
        $sudo chmod 755 $policy
    fi
    $apt_get install -y -qq --no-install-recommends prometheus >/dev/null ||
        fail "apt-get could not install: prometheus"
    $sudo update-rc.d prometheus disable
    $sudo invoke-rc.d --quiet prometheus stop
)

install_missing() {
    if ! command -v dpkg-query >/dev/null 2>&1; then
        echo "autogen.sh: this is not Debian; install these packages" \
            "yourself:" >&2
        packages "$@" | tr '\n' ' ' >&2
        echo >&2
        return 0
    fi
    missing=
    for package in $(packages "$@"); do
        if [ "$package" = prometheus ] && command -v promtool >/dev/null; then
            continue
        fi
        # config-files and half-installed packages are not installed.
        status=$(dpkg-query -W -f '${db:Status-Status}' "$package" \
            2>/dev/null || true)
        [ "$status" = installed ] || missing="$missing $package"
    done
    [ -n "$missing" ] || return 0
    sudo=
    if [ "$(id -u)" != 0 ]; then
        command -v sudo >/dev/null 2>&1 ||
            fail "packages are missing; run as root: apt-get install$missing"
        sudo=sudo
    fi
    echo "autogen.sh: installing$missing"
    apt_get="$sudo env DEBIAN_FRONTEND=noninteractive apt-get"
    $apt_get update -qq ||
        fail "apt-get update failed; these packages are missing:$missing"
    case "$missing " in *" prometheus "*) install_promtool ;; esac
    # shellcheck disable=SC2086  # a list of words
    $apt_get install -y -qq --no-install-recommends $missing >/dev/null ||
        fail "apt-get could not install:$missing"
}

jobs=$(nproc 2>/dev/null || echo 2)

make_configure() {
    command -v autoreconf >/dev/null 2>&1 ||
        fail "autoreconf is missing; run ./autogen.sh setup to install it"
    autoreconf -fi
}

build() {
    # make updates a ./configure that is older than its source.
    if [ ! -x configure ] || [ ! -f Makefile.in ]; then
        make_configure
    fi
    # Remove a build folder that was made for another path of this checkout.
    if [ -d build ] &&
        ! grep -qsxF "abs_top_builddir = $top/build" build/Makefile; then
        rm -rf build
    fi
    mkdir -p build
    if [ ! -f build/Makefile ]; then
        (cd build && ../configure --quiet)
    fi
    make -s -C build -j "$jobs"
}

case "${1:-}" in
"")
    make_configure
    ;;
setup)
    shift
    install_missing all "$@"
    ;;
demo)
    install_missing demo
    build
    exec sh tests/demo.sh "$top" build
    ;;
check)
    install_missing all
    build
    exec make -C build -j "$jobs" check
    ;;
*)
    echo "autogen.sh: found '$1', expected demo, check, setup or nothing" >&2
    exit 254
    ;;
esac
