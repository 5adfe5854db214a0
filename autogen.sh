#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# ./autogen.sh          make ./configure with autoreconf
# ./autogen.sh demo     install missing packages, build, run a scenario and draw
#                       its pictures
# ./autogen.sh check    install missing packages, build, and test every part
# ./autogen.sh check-all
#                       the same with the slow tests, which need more packages
# ./autogen.sh fastest  install missing packages, and build the fastest programs
#                       in build-fastest
# ./autogen.sh tarball  install missing packages, and make the relocatable
#                       tarball in build-full
# ./autogen.sh setup    only install missing packages (Debian; needs root or sudo),
#                       and each package whose name follows
set -eu

top=$(cd "$(dirname "$0")" && pwd)
cd "$top"

fail() {
    echo "autogen.sh: $*" >&2
    exit 1
}

has_gcc_16() {
    version=$(${CC:-gcc} -dumpfullversion 2>/dev/null) && [ "${version%%.*}" -ge 16 ]
}

# The packages of a list, demo, check or all, and others.
packages() {
    case $1 in
    demo) sed '/^# for /,$d' debian-packages ;;
    check) sed '/^# only for /,$d' debian-packages ;;
    *) cat debian-packages ;;
    esac | sed -e 's/#.*//' -e '/^[[:space:]]*$/d'
    shift
    [ $# = 0 ] || printf '%s\n' "$@"
}

# install_without_service PACKAGE SERVICE
# Tests and benchmarks start their own servers, but Debian would also start the
# service, now and at each boot. A temporary policy forbids the start, unless the
# machine has its own policy.
install_without_service() (
    policy=/usr/sbin/policy-rc.d
    if [ ! -e $policy ]; then
        trap '$sudo rm -f $policy' EXIT
        trap 'exit 1' HUP INT TERM
        printf '#!/bin/sh\ncase "$*" in *%s*) exit 101 ;; esac\n' "$2" |
            $sudo tee $policy >/dev/null
        $sudo chmod 755 $policy
    fi
    $apt_get install -y -qq --no-install-recommends "$1" >/dev/null ||
        fail "apt-get could not install: $1"
    if [ -e "/etc/init.d/$2" ]; then
        $sudo update-rc.d "$2" disable
        $sudo invoke-rc.d --quiet "$2" stop
    elif command -v systemctl >/dev/null; then
        $sudo systemctl --quiet disable "$2"
        [ ! -d /run/systemd/system ] || $sudo systemctl stop "$2"
    fi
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
        if [ "$package" = clang-22 ] && has_gcc_16; then
            continue
        fi
        # All versions share one service, which may be in use.
        if [ "$package" = postgresql ] && [ -e /etc/init.d/postgresql ]; then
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
    for package in $missing; do
        case $package in
        nats-server | postgresql | prometheus | redis-sentinel | redis-server | serf)
            install_without_service "$package" "$package"
            ;;
        etcd-server) install_without_service etcd-server etcd ;;
        mariadb-server) install_without_service mariadb-server mariadb ;;
        esac
    done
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

# Shows what is being done, in one line. Only a terminal sees that line change.
progress() {
    [ ! -t 1 ] || printf '\r\033[K%s' "$*"
}

# logged WHAT COMMAND...: runs a command with its output in $log, and counts the
# steps of make. Shows the end of $log if the command fails.
logged() {
    what=$1
    shift
    progress "$what"
    { "$@" 2>&1 || echo "autogen.sh: failed: $*"; } | tee -a "$log" | {
        count=0
        while IFS= read -r line; do
            last=$line
            case $line in
            "  CC "* | "  CCLD "*)
                count=$((count + 1))
                progress "$what: $count${steps:+ of $steps}"
                ;;
            esac
        done
        [ "${last:-}" != "autogen.sh: failed: $*" ]
    } && return
    progress ""
    tail -n 31 "$log" | sed '$d' >&2
    fail "$what failed; the whole output is in $log"
}

configure_in() (
    cd "$1" || exit
    moved=$(ls Makefile 2>/dev/null || true)
    MAKEFLAGS=-j$jobs ../configure --quiet "$2" || exit
    [ -z "$moved" ] || make -s clean
)

# build FOLDER OPTION TARGET...: configures the folder unless that was done, and
# makes the targets.
build() {
    folder=$1 option=$2 log=$top/$1/build.log began=$(date +%s) steps=
    shift 2
    mkdir -p "$folder"
    : >"$log"
    [ -t 1 ] || echo "building in $folder/"
    # make updates a ./configure that is older than its source.
    if [ ! -x configure ] || [ ! -f Makefile.in ]; then
        logged "making ./configure" make_configure
    fi
    # A checkout that was moved is built again. Users' files in the folder stay.
    if ! grep -qsxF "abs_top_builddir = $top/$folder" "$folder/Makefile"; then
        logged configuring configure_in "$folder" "$option"
    fi
    # A compiler that was killed leaves an empty file, which looks up to date.
    find "$folder" -name '*.o' -size 0 -exec rm -f {} +
    if [ -t 1 ] && [ "$1" != trained ]; then
        steps=$(make -n -C "$folder" "$@" 2>/dev/null | grep -c '"  CC' || true)
    fi
    logged compiling make -s -C "$folder" -j "$jobs" "$@"
    progress ""
    echo "built in $(($(date +%s) - began)) s; the compiler's output is in $log"
}

# run_tests TARGET: builds and runs the tests, and prints the slowest.
run_tests() {
    build build --enable-quick test-programs
    status=0
    # Many tests wait most of the time.
    make -s -C build -j "$((3 * jobs))" "$1" || status=$?
    sh tests/helpers/slowest.sh build -newer "$log"
    exit $status
}

[ "${1:-}" = setup ] || [ $# -le 1 ] || set -- "$*"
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
    build build --enable-quick simulator
    exec sh tests/demo.sh "$top" build
    ;;
check)
    install_missing check
    run_tests check
    ;;
check-all)
    install_missing all
    run_tests check-all
    ;;
fastest)
    has_gcc_16 || fail "this build needs GCC 16 or later, as gcc or in CC"
    install_missing demo
    build build-fastest --disable-quick trained
    echo "the program is $top/build-fastest/seedbed"
    ;;
tarball)
    has_gcc_16 || fail "this build needs GCC 16 or later, as gcc or in CC"
    install_missing demo patchelf
    # It ships no debug information and no static library, so machine code is made only
    # at the link. --enable-quick supplies the precompiled headers and the list of cold code.
    build build-tarball --enable-quick tarball LEVEL_nodes=-O3 LEVEL_sim=-O3 LEVEL_cold=-O1 \
        LTO_CFLAGS=-flto=auto LTO_LINK=-flto=auto LTO_OFF=-flinker-output=nolto-rel
    mkdir -p build-full
    mv build-tarball/seedbed-*-x86_64.tar.gz build-full
    ls "$top"/build-full/seedbed-*-x86_64.tar.gz
    ;;
-h | --help)
    sed -n '4,/^set /s/^# //p' "$top/autogen.sh"
    ;;
*)
    echo "autogen.sh: found '$1', expected demo, check, check-all, fastest, tarball, setup or nothing" >&2
    exit 254
    ;;
esac
