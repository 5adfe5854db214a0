#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
#
# Every rule of the style check and every banned name, broken once: a rule
# that cannot fire guards nothing.
set -u

top=${srcdir:-$(dirname "$0")/../..}
top=$(cd "$top" && pwd) || exit 99
. "$top/tests/helpers/skip.sh"
requires clang-format
compiler=${CC:-cc} # may be of several words, such as "ccache gcc"
work=$(mktemp -d) || exit 99
trap 'rm -rf "$work"' EXIT
passed=0
failed=0

report() {
    if [ "$1" = 0 ]; then
        passed=$((passed + 1))
    else
        failed=$((failed + 1))
        echo "FAIL: $2"
    fi
}

# Puts standard input into file $1 of a tree that is checked later. The check has
# to say $2. If that is empty, the file joins a tree that must have no mistakes.
expect() {
    local tree=$work/good

    if [ -n "$2" ]; then
        tree=$work/bad
        echo "$2" >>"$work/wanted"
    fi
    mkdir -p "$tree/${1%/*}"
    cat >"$tree/$1"
}

spdx='/* SPDX-License-Identifier: Apache-2.0 */'

cp "$top/.clang-format" "$work"
for tree in "$work/good" "$work/bad"; do
    mkdir -p "$tree/sim/engine"
    printf '%s\n' "$spdx" 'extern int queue_x;' >"$tree/sim/engine/queue.c"
    cp "$top/sim/local.mk" "$tree/sim"
done

expect nodes/good.c '' <<<"$spdx"
expect nodes/bad.c 'nodes/bad.c:1: found no SPDX line' <<<'/* Nothing. */'
expect plots/bad.gp 'plots/bad.gp:1: found no SPDX line' <<<'# Nothing.'
expect sim/metrics/metrics.def '' <<END
$spdx
RUN_METRIC(halts, 0)
END
expect sim/sweep/good_sql.c '' <<END
$spdx
static const char text[] = "{halts} + metric_halts";
END
expect sim/sweep/bad_sql.c 'sim/sweep/bad_sql.c:2: found no metric hatls' <<END
$spdx
static const char text[] = "{hatls} > 0";
END
expect nodes/wide.c 'nodes/wide.c:2: found 84 columns' <<END
$spdx
/* $(printf '%078d' 0) */
END
expect nodes/table.c '' <<END
$spdx
/* clang-format off */
/* $(printf '%078d' 0) */
/* clang-format on */
END
expect nodes/tab.c 'nodes/tab.c:2: found a tab' <<END
$spdx
/*$(printf '\t') */
END
expect nodes/space.c 'nodes/space.c:2: found a space at the end' <<END
$spdx
/* */ 
END
for line in 'proto/x.h nodes/a.h' 'nodes/x.h netmodel/a.h' \
    'nodes/y.h sim/a.h' 'netmodel/x.h sim/a.h' 'sim/x.h tests/a.h' \
    'sim/util/x.h sim/engine/a.h' 'sim/y.h sim/util/a.h' \
    'sim/cmd/x.h sim/linux/util/a.h' 'sim/engine/x.def sim/linux/image/a.h' \
    'sim/linux/image/x.h sim/linux/kernel/base/a.h' \
    'sim/linux/verbs/x.h sim/seedbed_test/stores/a.h'; do
    expect "${line% *}" "${line% *}:2: found ${line#* }, which is to the right" <<END
$spdx
#include "${line#* }"
END
done
expect sim/seedbed_test/verbs/last.h '' < <(echo "$spdx" && printf '#include "sim/%s/a.h"\n' cmd linux/run)
expect sim/linux/stray/y.h 'sim/linux/stray/y.h:1: found a folder that' <<<"$spdx"
expect sim/stray/x.h 'sim/stray/x.h:1: found a folder that sim/local.mk lacks' <<<"$spdx"
expect nodes/z.h 'found nodes/host/ring.h in a step program' <<END
$spdx
#include "nodes/host/ring.h"
END
expect sim/x.h '' <<END
$spdx
#include "nodes/host/ring.h"
END
expect nodes/queue.c 'found the stem of nodes/queue' <<<"$spdx"
expect sim/draws.c 'sim/draws.c:4: found 2 draws in one expression' <<END
$spdx
int x(void)
{
    return f(stream_u64(a), stream_below(a, 3));
}
END
expect sim/min.c 'found a draw inside MIN()' <<END
$spdx
int x = MIN(3,
            stream_u64(a));
END
expect sim/x.c '' <<END
$spdx
int x = stream_u64(a) > 3 && stream_u64(a) > 4;
END
expect sim/gone.c 'sim/gone.c:2: found queue_gone, which does not exist' <<END
$spdx
/* queue_gone */
END
expect sim/address.c 'sim/address.c:2: found %p' <<END
$spdx
const char *x = "%p";
END
expect sim/x.c 'sim/x.c:2: not as clang-format' <<END
$spdx
int   x;
END
said=$("$top/tests/style/check_style.sh" "$work/good" 2>&1)
grep -q '^check_style: no mistakes' <<<"$said"
report $? "expected no mistakes, found: $said"
said=$("$top/tests/style/check_style.sh" "$work/bad" 2>&1)
while IFS= read -r want; do
    [[ $said == *"$want"* ]]
    report $? "expected '$want', found: $said"
done <"$work/wanted"
said=$(PATH=$work "$BASH" "$top/tests/style/check_style.sh" "$top" 2>&1)
[ "$said" = "check_style: found no clang-format; install the Debian package \
clang-format" ]
report $? "without clang-format: $said"

# Pages of folders. Each line changes a sound tree; the check has to say the rest.
rm -rf "$work/tree" "$work/pages"
mkdir -p "$work/pages/sim/util" "$work/pages/sim/engine"
(
    cd "$work/pages" || exit 99
    printf 'include sim/%s/local.mk\n' util engine >sim/local.mk
    for folder in sim sim/util sim/engine; do
        echo 'EXTRA_DIST += %D%/README.md' >>$folder/local.mk
        echo "Layers up to \`netmodel\`, up to \`sim/util\`." >$folder/README.md
    done
    echo '[sim](sim/README.md)' >ARCHITECTURE.md
    printf '| [%s](%s/README.md) |\n' util util engine engine >>sim/README.md
)
while IFS='|' read -r change want; do
    cp -r "$work/pages" "$work/tree"
    said=$(cd "$work/tree" && eval "$change" && "$top/tests/style/check_pages.sh")
    [ "${said%%$'\n'*}" = "$want" ]
    report $? "expected '$want' after '$change', found: $said"
    rm -rf "$work/tree"
done <<'END'
true|
rm sim/util/README.md|sim/util/local.mk:1: found no README.md beside it
seq 80 >>sim/util/README.md|sim/util/README.md:81: found 81 lines, expected 80 at most
sed -i /EXTRA/d sim/util/local.mk|sim/util/local.mk:1: does not put README.md into EXTRA_DIST
sed -i 's,(sim/README.md),,' ARCHITECTURE.md|sim/README.md:1: found no link to it on a page above
sed -i 's,(util/README.md),,' sim/README.md|sim/util/README.md:1: found no link to it on a page above
sed -i s,sim/util,, sim/engine/README.md|sim/engine/README.md:1: does not say that it may include the layers up to `sim/util`
sort -o sim/README.md sim/README.md|sim/README.md:1: the order of the layers is not that of sim/local.mk
END

# Names in comments and documents: all that are called gone, and no others.
rm -rf "$work/tree"
mkdir -p "$work/tree/sim/engine" "$work/tree/tests/style"
(
    cd "$work/tree" || exit 99
    cat >sim/engine/queue.c <<'END'
/* gone_word, GONE_WORD, gone_KIND, gone(), queue_size(), gone.c,
 * sim/engine/gone.c, sim/queue.c, _gone(). */
int queue_size;
int queue_pop(void) { return sizeof "/* no_comment */ written.txt"; }
/* queue_size, no_comment, queue_KIND, queue_, _pop(), x_i, queue_pop(),
 * queue.c, engine/queue.c, sim/engine/queue.c, out/7/queue.c, written.txt,
 * PICTURE.svg, their_word, their.h. */
END
    cat >tests/x.sh <<'END'
echo "# no_comment" # gone.sh
END
    cat >README.md <<'END'
```c
example_of_its_own();
```
It calls `gone()`.
END
    echo 'gone-away.sh, *queue.c*, queue-KIND.txt' >sim/x.md
    printf '%s\n' 'their_word Linux' 'their.h Linux' >tests/style/names.allow
)
said=$(cd "$work/tree" && find . -type f | sort |
    perl "$top/tests/style/check_names.pl" |
    sed 's/: found / /; s/, which does not exist$//')
[ "$said" = "README.md:4 gone()
sim/engine/queue.c:1 gone_word
sim/engine/queue.c:1 GONE_WORD
sim/engine/queue.c:1 gone_KIND
sim/engine/queue.c:1 gone()
sim/engine/queue.c:1 queue_size()
sim/engine/queue.c:1 gone.c
sim/engine/queue.c:2 sim/engine/gone.c
sim/engine/queue.c:2 sim/queue.c
sim/engine/queue.c:2 _gone()
sim/x.md:1 gone-away.sh
tests/x.sh:1 gone.sh" ]
report $? "names that do not exist: $said"

# An object file that exports what is not its own.
rm -rf "$work/tree" "$work/built"
mkdir -p "$work/tree/sim/engine" "$work/built/sim/engine"
printf '%s\n' "$spdx" 'int pop;' 'int queue_x;' 'static int y;' \
    >"$work/tree/sim/engine/queue.c"
$compiler -c -o "$work/built/sim/engine/libsim_a-queue.o" \
    "$work/tree/sim/engine/queue.c" 2>/dev/null
said=$("$top/tests/style/check_style.sh" "$work/tree" "$work/built" 2>&1)
[ "$(grep -c 'found .* exported' <<<"$said")" = 1 ] &&
    grep -qF 'sim/engine/queue.c:1: found pop exported, expected queue_' <<<"$said"
report $? "an export that is not its own: $said"

# Folders that use each other: by an include, and by a name that is linked.
mkdir -p "$work/tree/sim/util" "$work/built/sim/util"
printf '%s\n' "$spdx" '#include "sim/util/pool.h"' >"$work/tree/sim/engine/cell.h"
cycle='sim/util:1: found a cycle of folders'
! "$top/tests/style/check_style.sh" "$work/tree" "$work/built" 2>&1 | grep "$cycle"
report $? "a cycle where there is none"
printf '%s\n' "$spdx" 'extern int queue_x;' 'int *pool_x = &queue_x;' \
    >"$work/tree/sim/util/pool.c"
$compiler -c -o "$work/built/sim/util/pool.o" "$work/tree/sim/util/pool.c"
"$top/tests/style/check_style.sh" "$work/tree" "$work/built" 2>&1 | grep -q "$cycle"
report $? "a cycle of folders is not noticed"

# The core calls an addition without its header, also through a weak name.
cp "$top/sim/local.mk" "$work/tree/sim"
mkdir -p "$work"/{tree,built}/sim/linux/image
echo 'int image_x;' >"$work/tree/sim/linux/image/image.c"
for weak in '' '__attribute__((weak))'; do
    echo "extern int image_x $weak; int *pool_x = &image_x;" >"$work/tree/sim/util/pool.c"
    for stem in sim/linux/image/image sim/util/pool; do
        $compiler -c -o "$work/built/$stem.o" "$work/tree/$stem.c"
    done
    "$top/tests/style/check_style.sh" "$work/tree" "$work/built" 2>&1 |
        grep -q '^sim/util/pool.c:1: found image_x of sim/linux/image, which is to the right'
    report $? "a name of a later layer is not noticed: $weak"
done

# The banned names: each stops the compiler, and none does so by itself.
flags=$(pkg-config --cflags glib-2.0)
# What the compiler says about standard input; nothing when it compiles.
compile() {
    # shellcheck disable=SC2086  # words
    LC_ALL=C $compiler $flags -include "$top/nodes/banned.h" -c \
        -o "$work/x.o" -x c - 2>&1
}
said=$(compile <<<'struct x { int time, clock, rand; };')
[ -z "$said" ]
report $? "a member called time has to compile: $said"
for name in time clock sleep rand random; do
    case $name in
    time | sleep) call="$name(0)" ;;
    *) call="$name()" ;;
    esac
    said=$(compile <<<"long x(void) { return (long)$call; }")
    grep -q "banned_${name}_" <<<"$said"
    report $? "$name has to be banned: $said"
done
# One name on each line. clang gives two errors for each, and stops after 20.
while read -ra names; do
    said=$(printf 'extern int %s;\n' "${names[@]}" | compile)
    for i in "${!names[@]}"; do
        grep -q "^<stdin>:$((i + 1)):.*poisoned" <<<"$said"
        report $? "${names[i]} has to be poisoned"
    done
done < <(sed -n 's/^#pragma GCC poison//p' "$top/nodes/banned.h" | xargs -n 9)

# The line that libcheck prints, so that one counter serves all tests.
echo "$((100 * passed / (passed + failed)))%: Checks: $((passed + failed))," \
    "Failures: $failed, Errors: 0"
[ "$failed" = 0 ]
