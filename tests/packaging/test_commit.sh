#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Programs name their commit. Another commit of the same code is the same build.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

requires git
cd "$folder"
mkdir -p tree/packaging bin
cp "$srcdir/packaging/commit.sh" tree/packaging
# shellcheck disable=SC2016  # git replaces it
echo '$Format:%H %ct$' >tree/packaging/commit
cp "$srcdir/.gitattributes" tree
cp "$seedbed" "$build/seedbed-node" bin

git() {
    GIT_COMMITTER_DATE=2030-01-31T08:00:00Z GIT_CONFIG_GLOBAL=/dev/null \
        command git -C tree -c user.name=A -c user.email=a@example.org "$@"
}

commit() {
    git add -A
    git commit -q --allow-empty -m "$1"
    hash=$(git rev-parse HEAD | cut -c 1-12)
}

# stamps TREE COMMIT: the programs get COMMIT from TREE.
stamps() {
    expect 0 sh "$1/packaging/commit.sh" stamp bin/seedbed bin/seedbed-node
    for program in seedbed seedbed-node; do
        expect 0 bin/$program --version
        says "^$program [0-9.]+ .*commit $2\$"
    done
}

sweep() {
    expect 0 bin/seedbed sweep "$scenarios/echo-ring.yaml" --isolation process \
        --against bin/seedbed --seeds 1..2 --out sweep --resume
}

# All programs of this build name the commit of this source.
own=$(sh "$srcdir/packaging/commit.sh" record | cut -c 1-12 | tr -d ' ')
for program in seedbed seedbed-node seedbed-kv seedbed-call seedbed-cluster \
    seedbed-pub seedbed-sub mycelium-broker; do
    expect 0 "$build/$program" --version
    says " commit $own(-dirty)?\$"
done

git init -q
commit first
stamps tree "$hash"
expect 0 bin/seedbed run "$scenarios/echo-ring.yaml" --isolation process --out run
grep -q "\"commit\" *: *\"$hash\"" run/run.json || fail "run.json has no commit"
sweep
grep -q "\"commit\" *: *\"$hash\"" sweep/summary.json ||
    fail "summary.json has no commit"

echo '# changed' >>tree/.gitattributes
stamps tree "$hash-dirty"
touch -r bin/seedbed before
commit second
stamps tree "$hash"
[ -z "$(find bin -type f -newer before -name seedbed)" ] ||
    fail "the stamp has changed the time of the program"
sweep
expect 0 bin/seedbed replay run
says_not 'another|changed'
expect 0 sh tree/packaging/commit.sh suffix
says "^\+git20300131080000\.$(echo "$hash" | cut -c 1-8)\$"

# A tarball keeps its commit, also inside of another repository.
commit third
third=$hash
git archive --prefix=unpacked/ HEAD | tar -x -m -C tree
commit fourth
stamps tree/unpacked "$third"
cp tree/packaging/commit tree/unpacked/packaging
expect 0 sh tree/unpacked/packaging/commit.sh record
says '^unknown'
[ "$(ls bin | wc -l)" -eq 2 ] || fail "left over: $(ls bin)"
