#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
#
# The rules of HACKING.md that a machine can judge. Prints one line for each
# mistake, `file:line: what`, and exits 1 when there was one.
#
#     tests/style/check_style.sh [SOURCE [BUILD]]
#
# SOURCE is the checkout. With BUILD, a folder in which it was built, the names
# that its object files export are judged too. If LINT_ONLY names a list of files,
# the slow rules about single files leave other files out.
set -u
export LC_ALL=C

command -v clang-format >/dev/null || {
    echo "check_style: found no clang-format; install the Debian package" \
        "clang-format" >&2
    exit 255
}
here=$(cd "$(dirname "$0")" && pwd)
source=${1:-$here/../..}
build=${2:-}
[ -z "$build" ] || build=$(cd "$build" && pwd) || exit 255
cd "$source" || exit 255
mistakes=0

# Each line of standard input is a mistake.
complain() {
    local line

    while IFS= read -r line; do
        echo "$line"
        mistakes=$((mistakes + 1))
    done
}

sources() {
    find proto nodes netmodel sim tests plots packaging docs .ci -type f "$@" \
        ! -name '*.pb-c.[ch]' 2>/dev/null | sort
}

c_sources() {
    sources \( -name '*.c' -o -name '*.h' \)
}

chosen() {
    if [ -n "${LINT_ONLY:-}" ]; then grep -xFf "$LINT_ONLY"; else cat; fi
}

has_spdx() {
    {
        sources \( -name '*.[ch]' -o -name '*.def' -o -name '*.mk' \
            -o -name '*.proto' -o -name '*.sh' -o -name '*.py' \
            -o -name '*.pl' -o -name '*.gp' -o -name '*.lua' -o -path '.ci/run' \)
        ls Makefile.am configure.ac autogen.sh 2>/dev/null
    } | chosen | while IFS= read -r file; do
        head -n 3 "$file" | grep -q 'SPDX-License-Identifier: Apache-2.0' ||
            echo "$file:1: found no SPDX line in the first three"
    done
}

# `make check` runs them as programs.
can_run() {
    sources -name 'test_*.sh' ! -perm -u+x |
        sed 's/$/:1: found no right to execute it; run chmod +x on it/'
}

# Tables that are wider say so to clang-format as well.
is_narrow() {
    c_sources | chosen | xargs -r awk '
        FNR == 1 { table = 0 }
        /clang-format off/ { table = 1 }
        /clang-format on/ { table = 0 }
        # Bytes that continue a UTF-8 character have no width.
        { line = $0; gsub(/[\200-\277]/, "", line) }
        !table && length(line) > 80 {
            print FILENAME ":" FNR ": found " length(line) " columns"
        }
        /\t/ { print FILENAME ":" FNR ": found a tab" }
        /[ \t]$/ { print FILENAME ":" FNR ": found a space at the end" }'
}

# Prints the layers of sim/: those of the core, then those of the two additions.
layers() {
    sed -n 's,^include \(sim/[a-z_/]*\)/local.mk,\1,p' sim/local.mk 2>/dev/null | xargs
}

# For awk, with `order` set to the layers. layer() is "" for a file outside of them.
layer_functions='
    function place(folder) { return index(" " order " ", " " folder " ") * (folder != "") }
    function layer(path) {
        while (!place(path) && sub(/\/?[^\/]+$/, "", path)) {}
        return path
    }'

# proto -> nodes -> netmodel -> sim. The folders of sim/ are layers, too, in the
# order of sim/local.mk; the headers directly in sim/ belong to the lowest. Only
# host files know the hosts.
is_layered() {
    sources \( -name '*.[ch]' -o -name '*.def' \) | xargs -r awk -v order="$(layers)" "$layer_functions"'
        BEGIN {
            rank["proto"] = 1; rank["nodes"] = 2; rank["netmodel"] = 3
            rank["sim"] = 4; rank["tests"] = 5
        }
        FNR == 1 && split(FILENAME, from, "/") > 2 && from[1] == "sim" && !layer(FILENAME) {
            print FILENAME ":1: found a folder that sim/local.mk lacks"
        }
        /^#include "/ {
            split($2, to, "\"")
            split(to[2], folder, "/")
            if (rank[folder[1]] > rank[from[1]] ||
                (from[1] == "sim" && place(layer(to[2])) > place(layer(FILENAME)))) {
                print FILENAME ":" FNR ": found " to[2] ", which is to the " \
                    "right of " (layer(FILENAME) ? layer(FILENAME) : from[1])
            }
            if (to[2] ~ /^nodes\/(host|live)\// && from[1] == "nodes" &&
                FILENAME !~ /\/(host|live|mycelium|tools?)\// &&
                FILENAME !~ /_process\.c$/) {
                print FILENAME ":" FNR ": found " to[2] " in a step program"
            }
        }'
}

# Prints "FILE NAME TYPE" for the global names of all objects, as nm does.
symbols() {
    [ -n "$build" ] || return
    (cd "$build" && find nodes netmodel sim -name '*.o' -print0 2>/dev/null |
        xargs -0 -r nm -gAP) |
        # Automake puts the program or library before a dash.
        sed -E 's,/([^/ ]*-)?([^/ ]*)\.o:,/\2.c,' |
        awk 'NR == FNR { exists[$1] = 1; next }
             $1 in exists { print $1, $2, $3 }' <(c_sources) - | sort -u
}

# A declaration of its own must not let a file use a later layer. Two files have
# names of the C library, and are not linked into the simulator.
links_in_layers() {
    symbols | grep '^sim/' | grep -vE '/clock_ahead.c|/base_string.c' |
        awk -v order="$(layers)" "$layer_functions"'
        { at = place(layer($1)) }
        $3 ~ /[UvVwW]/ { uses[$1 ":1: found " $2] = at }
        $3 ~ /[TDBR]/ && (!($2 in home) || at < rank[$2]) { home[$2] = layer($1); rank[$2] = at }
        END {
            for (use in uses) {
                split(use, word, " ")
                if (rank[word[3]] > uses[use]) {
                    print use " of " home[word[3]] ", which is to the right"
                }
            }
        }' | sort
}

# Prints "USER USED" for each two folders, by includes and by linked names. Two
# files are programs of their own.
folder_uses() {
    local programs='^tests/|/echo_process.c|/clock_ahead.c'

    c_sources | grep -vE "$programs" | xargs -r grep -oH '^#include "[^"]*/' |
        sed 's,/[^/]*:#include ", ,; s,/$,,'
    # The kernel's memcpy() is linked only into the kernel.
    symbols | grep -vE "$programs|/base_string.c" | awk '
        { sub(/\/[^\/]*$/, "", $1) }
        $3 == "U" { uses[$1, $2] = 1 }
        $3 ~ /[TDBR]/ { home[$2] = $1 }
        END {
            for (use in uses) {
                split(use, part, SUBSEP)
                if (part[2] in home) {
                    print part[1], home[part[2]]
                }
            }
        }'
}

has_no_cycle() {
    folder_uses | sort -u | tsort 2>&1 >/dev/null |
        sed -n '/input contains a loop/d; s/^tsort: //p' | sort -u |
        sed 's/$/:1: found a cycle of folders that use each other/'
}

# A stem is one noun in the whole project.
has_unique_stems() {
    c_sources | awk -F/ '
        {
            file = $0
            stem = $NF
            folder = substr(file, 1, length(file) - length(stem) - 1)
            sub(/\.[ch]$/, "", stem)
            # A program of tests/ may be called as what it tests.
            if (folder ~ /^tests/) {
                next
            }
            if (stem in where && where[stem] != folder) {
                print file ":1: found the stem of " where[stem] "/" stem
            }
            where[stem] = folder
        }'
}

# Every folder has a page.
is_on_the_map() {
    [ ! -f ARCHITECTURE.md ] || "$here/check_pages.sh"
}

# Without comments and texts, a statement at a time: two draws whose order the
# compiler may choose, and draws that MIN() and the like would repeat.
draws_in_order() {
    c_sources | chosen | grep -E '^(nodes|netmodel|sim)/' | xargs -r perl -0777 -ne '
        my $text = $_;
        # Keep newlines, so that lines can be counted.
        $text =~ s{(/\*.*?\*/|"(?:\\.|[^"\\])*")}
                  {my $gone = $1; $gone =~ s/[^\n]/ /g; $gone}gse;
        my $draw = qr/\b(?:stream_(?:u64|below)|dice_(?:u64|below)
                      |draw_\w+|\w+_draw)\s*\(/x;
        my $state = qr/\b(?:stream_(?:u64|below)|draw_\w+|\w+_draw)\s*\(/x;
        while ($text =~ /\b(MIN|MAX|CLAMP|ABS)\s*(\((?:[^()]++|(?2))*\))/g) {
            my ($macro, $inside, $at) = ($1, $2, $-[0]);
            next if $inside !~ $draw;
            my $line = 1 + (substr($text, 0, $at) =~ tr/\n//);
            print "$ARGV:$line: found a draw inside $macro()\n";
        }
        while ($text =~ /([^;{}]+)/g) {
            my ($statement, $at) = ($1, $-[0]);
            next if $statement =~ /^\s*#/m;
            # These have an order of their own.
            for my $part (split /&&|\|\||[?:]/, $statement) {
                my $count = () = $part =~ /$state/g;
                next if $count < 2;
                my $line = 1 + (substr($text, 0, $at) =~ tr/\n//);
                $line += ($statement =~ /^(\s*)/)[0] =~ tr/\n//;
                print "$ARGV:$line: found $count draws in one expression\n";
            }
        }'
}

# Comments and documents name only what exists.
names_exist() {
    [ -z "${LINT_ONLY:-}" ] || [ -s "$LINT_ONLY" ] || return
    {
        sources
        ls ./*.md Makefile.am configure.ac autogen.sh debian-packages 2>/dev/null
    } | perl "$here/check_names.pl"
}

# Addresses differ from run to run; nobody prints one.
prints_no_address() {
    c_sources | grep -E '^(nodes|netmodel|sim)/' |
        xargs -r grep -nE '"[^"]*%p' /dev/null |
        sed 's/^\([^:]*:[0-9]*\):.*/\1: found %p/'
}

# METRIC() cannot stand inside a text of SQL, so the names there are checked here.
sql_names_metrics() {
    c_sources | grep '^sim/sweep/' | xargs -r perl -ne '
        BEGIN {
            %known = map { /METRIC\w*\((\w+),/ ? ($1, 1) : () }
                qx(find sim -name "*metrics.def" -exec cat {} +);
        }
        for my $text (/^#include/ ? () : /"((?:\\.|[^"\\])*)"/g) {
            for my $name ($text =~ /(?|\{([a-z]\w+)\}|\bmetric_(\w*[a-z0-9])\b(?![*%]))/g) {
                print "$ARGV:$.: found no metric $name\n" if !$known{$name};
            }
        }
        close ARGV if eof;'
}

is_formatted() {
    c_sources | chosen | grep -v distribution_tables.c |
        xargs -r clang-format --dry-run -Werror 2>&1 |
        sed -n 's/^\([^ ]*:[0-9]*\):[0-9]*: error: .*/\1: not as clang-format/p' |
        awk -F: '!seen[$1]++ { print $0 " would have it; run clang-format -i " $1 }'
}

# A name that a file exports begins with the file's stem, or with the first
# word of it where a noun was split into several files. A line of exports.allow
# is a pattern for "FILE NAME".
exports_its_stem() {
    local file name stem allowed pattern

    mapfile -t allowed <"$here/exports.allow"
    symbols | awk '$3 ~ /[TDBRVW]/ { print $1, $2 }' | while read -r file name; do
        stem=${file##*/}
        stem=${stem%.c}
        # Instrumentation brings names of its own.
        case $name in
        main | __* | "$stem" | "${stem%%_*}"_*) continue ;;
        esac
        for pattern in "${allowed[@]}"; do
            # shellcheck disable=SC2053  # a pattern
            [[ "$file $name" != $pattern ]] || continue 2
        done
        echo "$file:1: found $name exported, expected ${stem}_..."
    done
}

for rule in has_spdx can_run is_narrow is_layered links_in_layers has_no_cycle \
    has_unique_stems is_on_the_map draws_in_order \
    names_exist prints_no_address sql_names_metrics is_formatted \
    exports_its_stem; do
    complain < <("$rule")
done
if [ "$mistakes" -gt 0 ]; then
    echo "check_style: $mistakes mistakes" >&2
    exit 1
fi
echo "check_style: no mistakes"
