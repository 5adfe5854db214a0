#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
#
# Runs clang-tidy on all C files, shellcheck on all shell scripts, luacheck on
# all Lua scripts, pyflakes on those in Python, and eslint and tsc on those in
# JavaScript. The hooks in Python and the site also get mypy.
# The hooks in other languages go to javac, rubocop, phpcs and perl.
# Prints one line for each mistake, `file:line:column: what`,
# and exits 1 if there was one.
#
#     tests/style/lint.sh SOURCE [FLAG]...
#
# SOURCE is the checkout. The compiler's FLAGs name absolute paths; `make lint`
# passes them. If LINT_ONLY names a list of files, other files are left out.
set -u
export LC_ALL=C

for tool in clang-tidy-22 shellcheck luacheck pyflakes3 mypy eslint tsc; do
    package=${tool/luacheck/lua-check}
    command -v "$tool" >/dev/null || {
        echo "lint: found no $tool; install the Debian package" \
            "${package/tsc/node-typescript}" >&2
        exit 255
    }
done
settings=$(cd "$(dirname "$0")" && pwd)
cd "${1:?SOURCE is missing}" || exit 255
shift
export flags="$*"

all_sources() {
    find proto nodes netmodel sim tests plots packaging docs .ci autogen.sh \
        -type f "$@" ! -name '*.pb-c.c' 2>/dev/null | sort
}

sources() {
    all_sources "$@" | if [ -n "${LINT_ONLY:-}" ]; then grep -xFf "$LINT_ONLY"; else cat; fi
}

# Leaks are left to valgrind: the analyzer doesn't know that g_autofree frees.
# The analyzer follows 20000 states of a function, not 225000.
judge_c() {
    sources -name '*.c' |
        xargs -r -P "$(nproc)" -n 10 sh -c '
        { clang-tidy-22 --quiet "$@" -- $flags -Xclang -analyzer-config -Xclang max-nodes=20000 2>&1 ||
            echo "$1:1:1: error: clang-tidy fails on it or on the next nine"
        } | grep --line-buffered -E "^[^ ]+: (warning|error): "' lint |
        grep -vE ': Potential (leak of memory|memory leak)'
}

judge_shell() {
    sources \( -name '*.sh' -o -path .ci/run \) |
        xargs -r sh -c '
            shellcheck -x -S warning -f gcc "$@" || [ $? = 1 ] ||
                echo "$1:1:1: error: shellcheck fails on it or on the next ones"
        ' lint
}

# Wireshark's plugin has other global names.
judge_lua() {
    sources -name '*.lua' ! -path 'plots/*' |
        xargs -r sh -c '
            luacheck --formatter plain --codes "$@" || [ $? -le 2 ] ||
                echo "$1:1:1: error: luacheck fails on it or on the next ones"
        ' lint
}

judge_python() {
    sources -name '*.py' | xargs -r pyflakes3 2>&1
    sources \( -path 'sim/linux/hooks/*.py' -o -path 'docs/*.py' -o -name pacing.py -o -name rates.py \) | xargs -r mypy --strict --no-error-summary \
        --show-column-numbers --ignore-missing-imports --cache-dir /dev/null 2>&1
}

# Only Debian's own Node.js finds the modules of Debian's eslint by itself.
judge_javascript() {
    local files said

    # The files use each other's names, so they are read together.
    [ -n "$(sources -name '*js')" ] || return
    mapfile -t files < <(all_sources \( -name '*.js' -o -name '*.cjs' \) ! -path '*/node_modules/*')
    said=$(NODE_PATH=/usr/share/nodejs eslint --no-eslintrc -f unix \
        -c "$settings/eslint.json" "${files[@]}") ||
        grep '^/' <<<"$said" || echo "${files[0]}:1:1: error: eslint fails"
    # crash.js is wrong on purpose. The shop's API needs newer types than Debian's.
    mapfile -t files < <(printf '%s\n' "${files[@]}" | grep -vE '/crashes/|/shop/api/')
    said=$(tsc --allowJs --checkJs --noEmit --skipLibCheck --target es2020 \
        --moduleResolution node --typeRoots /nonexistent \
        "$settings/node.d.ts" "${files[@]}") ||
        sed -E 's/\(([0-9]+),([0-9]+)\):/:\1:\2:/' <<<"$said" | grep '^[^ ]' ||
        echo "${files[0]}:1:1: error: tsc fails"
}

# SUFFIX COMMAND...: runs the command on each hook with that suffix.
judge_hook() {
    local file said

    for file in $(sources -path "sim/linux/hooks/*.$1"); do
        said=$("${@:2}" "$file" 2>&1) || grep -F "$file:" <<<"$said" ||
            echo "$file:1:1: error: $2 fails: ${said//$'\n'/ }"
    done
}

judge_hooks() {
    local classes

    classes=$(mktemp -d)
    judge_hook java javac --release 8 -Xlint:all,-options -Werror -d "$classes"
    rm -r "$classes"
    judge_hook rb rubocop --cache false --only Lint,Security --format emacs
    judge_hook php php -l
    # Debian 13 has no phpcs.
    ! command -v phpcs >/dev/null ||
        judge_hook php phpcs --report=emacs --standard="$settings/phpcs.xml"
    judge_hook pl perl -Mwarnings=FATAL -c
}

mistakes=$({ judge_c; judge_shell; judge_lua; judge_python; judge_javascript; judge_hooks; } |
    sed "s,^$PWD/,," | sort -u)
if [ -n "$mistakes" ]; then
    echo "$mistakes"
    echo "lint: $(wc -l <<<"$mistakes") mistakes" >&2
    exit 1
fi
echo "lint: no mistakes"
