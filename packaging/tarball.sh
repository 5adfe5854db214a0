#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
#
# Makes NAME.tar.gz, which runs wherever it is unpacked. `make tarball` runs this
# in the build folder. The libraries and their licences are those of this Debian.
#
#     tarball.sh NAME
set -euo pipefail
export LC_ALL=C
umask 022

name=$1
top=$(cd "$(dirname "$0")/.." && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
root=$work/$name
libraries=$root/lib/seedbed
manual=$root/share/doc/seedbed

fail() {
    echo "tarball.sh: $*" >&2
    exit 1
}

# FILE OFFSET VALUE: overwrites a number of four bytes.
overwrite() {
    printf '%b' "$(printf '\\x%02x' $(($3 & 255)) $(($3 >> 8 & 255)) $(($3 >> 16 & 255)) $(($3 >> 24)))" |
        dd of="$1" bs=1 seek="$2" conv=notrunc status=none
}

# PROGRAM: see tarball_start.c. Unlike a RUNPATH, an RPATH also holds for the
# libraries of libraries, and comes before the user's LD_LIBRARY_PATH.
relocate() {
    local headers index entry

    # shellcheck disable=SC2016  # for the loader
    patchelf --force-rpath --set-rpath '$ORIGIN/../lib/seedbed' "$1"
    headers=$(od -An -j 32 -N 8 -t u8 "$1")
    index=$(readelf -lW "$1" | awk '$1 == "INTERP" { print n } $2 ~ /^0x/ { n++ }')
    entry=$(nm "$1" | sed -n 's/ t tarball_start$//p')
    overwrite "$1" $((headers + 56 * ${index:?})) 0
    overwrite "$1" 24 $((16#${entry:?}))
}

# FILE: prints its Debian package. dpkg may know the file without /usr.
package_of() {
    local path

    path=$(realpath "$1")
    { dpkg-query -S "$path" 2>/dev/null || dpkg-query -S "${path#/usr}"; } |
        sed -n '$s/: .*//p'
}

for tool in patchelf dpkg-query; do
    command -v $tool >/dev/null || fail "found no $tool; run ./autogen.sh tarball on Debian"
done
"${MAKE:-make}" -s install DESTDIR="$root" prefix= >/dev/null
rm -r "${root:?}"/{include,lib}
mkdir -p "$libraries" "$root/licenses"
mapfile -t programs < <(grep -IL . "$root"/bin/*)
strip --strip-debug "${programs[@]}" "$root"/libexec/seedbed/*

# Seedbed loads the first two when it needs them, and glibc the third. The
# machine's NSS modules must not get the others from another glibc.
for library in libarchive.so.13 "$(sed -n 's/.*PCAP_SONAME "\(.*\)"/\1/p' config.h)" \
    libgcc_s.so.1 libdl.so.2 libpthread.so.0 libresolv.so.2 librt.so.1; do
    late+=("/usr/lib/x86_64-linux-gnu/$library")
done
{
    printf '%s\n' "${late[@]}"
    # Another compiler may have put its own libraries before Debian's.
    LD_LIBRARY_PATH=/usr/lib/x86_64-linux-gnu ldd "${programs[@]}" "${late[@]}" |
        sed -n 's,^[^/]*\(/.*\) (0x.*,\1,p'
} | sort -u | while read -r library; do
    # If it has redirected Debian's link, take the versioned file that a package owns.
    for file in "$library" "$library".*; do
        ! package=$(package_of "$file" 2>/dev/null) || break
    done
    [ -n "$package" ] || fail "$library is from no Debian package, so its licence is unknown"
    cp "$file" "$libraries/${library##*/}"
    cp "/usr/share/doc/${package%:*}/copyright" "$root/licenses/${package%:*}"
    dpkg-query -W -f "${library##*/}"' ${Package} ${source:Package}=${source:Version}\n' "$package"
done | sort -u >"$work/index"
cat - "$work/index" >"$root/licenses/README" <<END
The files in lib/seedbed are unchanged from Debian $(cat /etc/debian_version), and you may replace them.
Each line has a library, the file with its licence, and the argument with which
"apt-get source" gets its source. The licences refer to texts in common-licenses.

END
cp -r /usr/share/common-licenses "$root/licenses"
cp "$top/LICENSE" "$root"
for program in "${programs[@]}"; do
    relocate "$program"
done

(cd "$top" && find tests/examples/shop \( -name node_modules -o -name out \) -prune -o \
    -type f -exec cp --parents -t "$manual" {} +)
tar -C "$work" -c --sort=name --owner=0 --group=0 --mode=u+w,go=rX "$name" |
    gzip -n >"$work/packed"
mv "$work/packed" "$name.tar.gz"
