dnl SPDX-License-Identifier: Apache-2.0
AC_PREREQ([2.71])
AC_INIT([seedbed],[0.4.0],[],[seedbed])
AC_CONFIG_SRCDIR([nodes/node.h])
AC_CONFIG_AUX_DIR([build-aux])
AC_CONFIG_HEADERS([config.h])
AM_INIT_AUTOMAKE([1.16 foreign subdir-objects -Wall -Wno-portability])
AM_SILENT_RULES([yes])
AM_MAINTAINER_MODE([enable])

AC_ARG_ENABLE([quick],
  [AS_HELP_STRING([--enable-quick],[build in a fraction of the time; the programs run somewhat slower])],
  [],[enable_quick=no])
AM_CONDITIONAL([QUICK],[test "x$enable_quick" = xyes])

dnl Unless told otherwise. -O3 is worth 4 % of a Raft run. A quick build takes
dnl its levels from Makefile.am.
AS_IF([test "x$enable_quick" = xyes],[: ${CFLAGS=""}],[: ${CFLAGS="-g -O3"}])

dnl The code is C23. Debian 12 has no GCC 16, but it has Clang 22.
seedbed_is_new() {
  printf '%s\n' '#if __GNUC__ < 16 && __clang_major__ < 22' '#error' '#endif' |
    $[]1 -E - >/dev/null 2>&1
}
for seedbed_cc in gcc gcc-16 clang clang-22; do
  test -z "$CC$host_alias" && seedbed_is_new $seedbed_cc && CC=$seedbed_cc
done
AC_USE_SYSTEM_EXTENSIONS
AC_PROG_CC
seedbed_is_new "$CC" ||
  AC_MSG_ERROR([$CC is too old: set CC to GCC 16 or Clang 22, or a later one (Debian package clang-22)])
AM_PROG_AR
AC_PROG_RANLIB
AC_CHECK_TOOL([OBJCOPY],[objcopy],[objcopy])
AC_PROG_MKDIR_P
AC_SYS_LARGEFILE
PKG_PROG_PKG_CONFIG([0.29])
AM_CONDITIONAL([NATIVE],[test "x$cross_compiling" != xyes])
AC_ARG_ENABLE([linux],
  [AS_HELP_STRING([--disable-linux],[leave out Linux programs, images, Compose and `seedbed test`])],
  [],[enable_linux=yes])
AM_CONDITIONAL([LINUX],[test "x$enable_linux" != xno])
dnl The kernel for unmodified programs knows only this machine.
AM_CONDITIONAL([LINUX_PROGRAMS],
  [test "x$enable_linux" != xno &&
   $CC -dumpmachine | grep -q '^x86_64-.*linux\(-gnu\)\?$'])

AC_ARG_ENABLE([bugs],
  [AS_HELP_STRING([--enable-bugs],[compile the planted bugs in, to be switched on one by one with --bug NAME])],
  [],[enable_bugs=no])
AS_IF([test "x$enable_bugs" = xyes],
  [AC_DEFINE([SEEDBED_BUGS],[1],[Planted bugs are compiled in])],
  [AC_DEFINE([SEEDBED_BUGS],[0],[Planted bugs are compiled in])])
AM_CONDITIONAL([BUGS],[test "x$enable_bugs" = xyes])

AC_ARG_ENABLE([sanitize],
  [AS_HELP_STRING([--enable-sanitize],[build with AddressSanitizer and UndefinedBehaviorSanitizer])],
  [],[enable_sanitize=no])
AC_ARG_ENABLE([fuzz],
  [AS_HELP_STRING([--enable-fuzz],[build the libFuzzer targets of tests/fuzz (needs clang), with the sanitizers])],
  [],[enable_fuzz=no])
SANITIZE_CFLAGS=
AS_IF([test "x$enable_fuzz" = xyes],[enable_sanitize=yes])
AS_IF([test "x$enable_sanitize" = xyes],
  [SANITIZE_CFLAGS="-fsanitize=address,undefined -fno-sanitize-recover=undefined -fno-omit-frame-pointer"
   AC_DEFINE([SEEDBED_SANITIZE],[1],[Built with sanitizers])],
  [AC_DEFINE([SEEDBED_SANITIZE],[0],[Built with sanitizers])])
AS_IF([test "x$enable_fuzz" = xyes],
  [SANITIZE_CFLAGS="$SANITIZE_CFLAGS -fsanitize=fuzzer-no-link"])
AC_SUBST([SANITIZE_CFLAGS])
AM_CONDITIONAL([SANITIZE],[test "x$enable_sanitize" = xyes])

dnl Many small functions in many files, and each of them at every event:
dnl optimising across files is worth 10 % of a Raft run. Objects are fat, so
dnl that tests, of which there are many, link them without.
AC_ARG_ENABLE([lto],
  [AS_HELP_STRING([--disable-lto],[do not optimise across files (default: do, where the compiler can, when it optimises at all)])],
  [],[enable_lto=auto])
LTO_CFLAGS=
LTO_OFF=
AS_IF([test "x$enable_sanitize" = xyes],
  [AS_IF([test "x$enable_lto" = xyes],
     [AC_MSG_ERROR([--enable-lto goes neither with --enable-sanitize nor with --enable-fuzz])])
   enable_lto=no])
AS_CASE([" $CFLAGS "],
  [*" -O0 "*|*" -Og "*],[seedbed_optimises=no],
  [*" -O"*],[seedbed_optimises=yes],
  [seedbed_optimises=no])
AS_IF([test "x$enable_lto" = xauto && test $seedbed_optimises = no],
  [enable_lto=no])
AS_IF([test "x$enable_lto" != xno],
  [AC_MSG_CHECKING([whether $CC makes fat objects for link-time optimisation])
   seedbed_save_cflags=$CFLAGS
   CFLAGS="$CFLAGS -Werror -flto=auto -ffat-lto-objects"
   AC_LINK_IFELSE([AC_LANG_PROGRAM([],[])],[seedbed_lto=yes],[seedbed_lto=no])
   CFLAGS=$seedbed_save_cflags
   AC_MSG_RESULT([$seedbed_lto])
   AS_IF([test "x$enable_lto$seedbed_lto" = xyesno],
     [AC_MSG_ERROR([--enable-lto needs a compiler that knows -flto=auto and -ffat-lto-objects, such as gcc])])
   enable_lto=$seedbed_lto])
AS_IF([test "x$enable_lto" = xyes],
  [LTO_CFLAGS="-flto=auto -ffat-lto-objects"
   LTO_OFF=-fno-lto])
AC_SUBST([LTO_CFLAGS])
AC_SUBST([LTO_OFF])

dnl SEEDBED_TRY_FLAGS(VARIABLE, ABILITY): empties it unless the compiler takes it.
AC_DEFUN([SEEDBED_TRY_FLAGS],
  [AC_MSG_CHECKING([whether $CC $2])
   seedbed_save_cflags=$CFLAGS
   CFLAGS="$CFLAGS -Werror $[]$1"
   AC_COMPILE_IFELSE([AC_LANG_PROGRAM([],[])],[AC_MSG_RESULT([yes])],
     [AC_MSG_RESULT([no])
      $1=])
   CFLAGS=$seedbed_save_cflags
   AC_SUBST([$1])])

dnl gcc copies and clears a struct of more than a few words with `rep movs` and
dnl `rep stos`, which take 30 cycles to begin: plain moves of 16 bytes are worth
dnl 13 % of a Raft run.
MOVES_CFLAGS="-mmemcpy-strategy=vector_loop:256:noalign,libcall:-1:noalign -mmemset-strategy=vector_loop:256:noalign,libcall:-1:noalign"
SEEDBED_TRY_FLAGS([MOVES_CFLAGS],[takes a strategy for small copies])

dnl In gcc, {0} clears only the first member of a union. But protobuf-c initialises
dnl each oneof with {0}, and then reads its other members.
UNION_CFLAGS=-fzero-init-padding-bits=unions
SEEDBED_TRY_FLAGS([UNION_CFLAGS],[can clear whole unions])

dnl For `make trained`: the compiler knows from a run what is hot, and what was
dnl not in that run it treats as usual.
TRAIN_CFLAGS="-fprofile-generate -fprofile-update=single"
TRAINED_CFLAGS="-fprofile-use -fprofile-partial-training -Wno-missing-profile -Wno-coverage-mismatch -Wno-maybe-uninitialized"
SEEDBED_TRY_FLAGS([TRAINED_CFLAGS],[can be trained])
test -n "$TRAINED_CFLAGS" || TRAIN_CFLAGS=
AC_SUBST([TRAIN_CFLAGS])

AS_IF([test "x$enable_fuzz" = xyes],
  [AC_MSG_CHECKING([whether $CC links -fsanitize=fuzzer])
   seedbed_save_cflags=$CFLAGS
   CFLAGS="$CFLAGS -fsanitize=fuzzer,address,undefined"
   AC_LINK_IFELSE([AC_LANG_SOURCE([[
#include <stddef.h>
#include <stdint.h>
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{ return data != 0 && size == 0; }]])],
     [AC_MSG_RESULT([yes])],
     [AC_MSG_RESULT([no])
      AC_MSG_ERROR([--enable-fuzz needs libFuzzer, which comes with clang:
   ../configure --enable-fuzz CC=clang-22
   (Debian packages: clang-22 libclang-rt-22-dev)])])
   CFLAGS=$seedbed_save_cflags])
AM_CONDITIONAL([FUZZ],[test "x$enable_fuzz" = xyes])

dnl One message for everything that is missing or too old, not one run of
dnl configure each. Makefile.am has the versions of GLib and json-glib, too.
missing=
old=
m4_define([SEEDBED_NEED],
  [PKG_CHECK_MODULES([$1],[$2],[],
     [seedbed_found=`$PKG_CONFIG --modversion "m4_bpatsubst([$2],[ .*])" 2>/dev/null`
      AS_IF([test -n "$seedbed_found"],
        [old="$old
       $3: found $seedbed_found, expected $2"],
        [missing="$missing $3"])])])
AC_CHECK_FUNC([posix_spawn_file_actions_addclosefrom_np],[],
  [old="$old
       libc6-dev: found an older C library, expected glibc >= 2.34"])
SEEDBED_NEED([GLIB],[glib-2.0 >= 2.68],[libglib2.0-dev])
SEEDBED_NEED([GMODULE],[gmodule-no-export-2.0],[libglib2.0-dev])
SEEDBED_NEED([PROTOBUFC],[libprotobuf-c >= 1.3],[libprotobuf-c-dev])
SEEDBED_NEED([PCAP],[libpcap >= 1.9],[libpcap-dev])
SEEDBED_NEED([YAML],[yaml-0.1],[libyaml-dev])
SEEDBED_NEED([LUA],[lua5.4],[liblua5.4-dev])
SEEDBED_NEED([XXHASH],[libxxhash >= 0.8],[libxxhash-dev])
SEEDBED_NEED([ARCHIVE],[libarchive >= 3.4],[libarchive-dev])
SEEDBED_NEED([ZSTD],[libzstd],[libzstd-dev])
SEEDBED_NEED([ZLIB],[zlib],[zlib1g-dev])
SEEDBED_NEED([SQLITE],[sqlite3 >= 3.33],[libsqlite3-dev])
SEEDBED_NEED([JSON],[json-glib-1.0 >= 1.6],[libjson-glib-dev])
SEEDBED_NEED([UV],[libuv >= 1.40],[libuv1-dev])
SEEDBED_NEED([OPENSSL],[openssl >= 3.0],[libssl-dev])
SEEDBED_NEED([CHECK],[check >= 0.15],[check])
DEFLATE_CFLAGS=
DEFLATE_LIBS=
AC_CHECK_HEADER([libdeflate.h],[],[missing="$missing libdeflate-dev"])
AC_CHECK_LIB([deflate],[libdeflate_crc32],[DEFLATE_LIBS=-ldeflate],[missing="$missing libdeflate-dev"])
AC_SUBST([DEFLATE_CFLAGS])
AC_SUBST([DEFLATE_LIBS])
dnl Debian has no pkg-config files for these three.
AC_CHECK_HEADER([http_parser.h],[],[missing="$missing libhttp-parser-dev"])
AC_CHECK_HEADER([wslay/wslay.h],[],[missing="$missing libwslay-dev"])
AM_COND_IF([LINUX],
  [AC_CHECK_DECL([ZydisDecoderDecodeInstruction],[AC_SUBST([ZYDIS_LIBS],[-lZydis])],
     [missing="$missing libzydis-dev"],[#include <Zydis/Zydis.h>])
   SEEDBED_NEED([BROTLI],[libbrotlidec],[libbrotli-dev])
   SEEDBED_NEED([NGHTTP2],[libnghttp2],[libnghttp2-dev])])
AC_PATH_PROG([PROTOC],[protoc])
AS_IF([test -z "$PROTOC"],[missing="$missing protobuf-compiler"])
AC_PATH_PROG([PROTOC_GEN_C],[protoc-gen-c])
AS_IF([test -z "$PROTOC_GEN_C"],[missing="$missing protobuf-c-compiler"])
AC_PATH_PROG([LOWDOWN],[lowdown])
AS_IF([test -z "$LOWDOWN"],[missing="$missing lowdown"])
missing=`for package in $missing; do echo " $package"; done | sort -u | tr -d '\n'`
AS_IF([test -n "$missing"],
  [missing="
   these Debian packages are missing:
      $missing
   install them with: apt-get install$missing
   or let ./autogen.sh check install them"])
AS_IF([test -n "$old"],
  [old="
   these libraries are too old (Debian 12 has newer ones):$old"])
AS_IF([test -n "$old$missing"],
  [AC_MSG_ERROR([cannot build Seedbed here$old$missing])])

# By which name the loader knows it: sim/capture/pcap_library.h loads it when needed.
AC_CACHE_CHECK([for the name of libpcap to the loader],[seedbed_cv_pcap_soname],
  [seedbed_save_libs=$LIBS
   LIBS="$LIBS $PCAP_LIBS"
   AC_LINK_IFELSE(
     [AC_LANG_PROGRAM([[#include <pcap/pcap.h>]],
        [[return pcap_open_dead(1, 1) == 0;]])],
     [seedbed_cv_pcap_soname=`objdump -p conftest$EXEEXT |
        sed -n 's/^ *NEEDED *\(libpcap[[^ ]]*\).*/\1/p'`])
   LIBS=$seedbed_save_libs])
AS_IF([test -z "$seedbed_cv_pcap_soname"],
  [AC_MSG_ERROR([libpcap is there, but not as a shared library])])
AC_DEFINE_UNQUOTED([PCAP_SONAME],["$seedbed_cv_pcap_soname"],
  [libpcap to the loader])

AC_PATH_PROG([GNUPLOT],[gnuplot],[no])
AC_PATH_PROG([TSHARK],[tshark],[no])

WARN_CFLAGS="-Wall -Wextra -Wconversion -Wshadow -Wstrict-prototypes"
AC_SUBST([WARN_CFLAGS])
AC_DEFINE_UNQUOTED([SEEDBED_CC],["`$CC --version 2>/dev/null | head -n 1 | tr -d '\"'`"],[The compiler])

AC_CONFIG_FILES([Makefile nodes/seedbed.pc nodes/service/seedbed-service.pc])
AC_CONFIG_FILES([nodes/broker/library/seedbed-client.pc])
dnl Compilers look for a precompiled header beside the header.
AS_IF([test "x$enable_quick" = xyes],
  [AC_CONFIG_LINKS([quick/nodes.h:nodes/precompiled.h
     quick/sim.h:nodes/precompiled.h quick/cold.h:nodes/precompiled.h])])
AC_OUTPUT

seedbed_gnuplot=$GNUPLOT
AS_IF([test "x$GNUPLOT" = xno],
  [seedbed_gnuplot="not found: no pictures (Debian package gnuplot-nox)"])
seedbed_tshark=$TSHARK
AS_IF([test "x$TSHARK" = xno],
  [seedbed_tshark="not found: tests of captures are skipped (Debian package tshark)"])

AC_MSG_NOTICE([

  Seedbed $PACKAGE_VERSION
    compiler       $CC $CFLAGS
    prefix         $prefix
    quick build    $enable_quick   (--enable-quick)
    Linux programs $enable_linux   (--disable-linux)
    planted bugs   $enable_bugs   (--enable-bugs)
    sanitizers     $enable_sanitize   (--enable-sanitize)
    link-time opt. $enable_lto   (--disable-lto)
    fuzz targets   $enable_fuzz   (--enable-fuzz CC=clang-22)
    gnuplot        $seedbed_gnuplot
    tshark         $seedbed_tshark

  Now: make, make check, make install; or make demo for a first look
])
