#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Mounts of a project in which its developer works.
# shellcheck disable=SC2016  # the containers expand the scripts
set -eu
. "${srcdir:-.}/tests/sim/linux/compose/containers.sh"

# name, mounts, script
project() {
    mkdir -p "$folder/$1"
    cd "$folder/$1"
    echo "$3" >check
    cat >compose.yaml <<END
x-seedbed: {compose: {tests: tests}, faults: {nemesis: null}}
services:
  db: {image: "box:1", command: sleep 999, volumes: [.:/app]}
  tests: {image: "box:1", command: sh -e check, working_dir: /app, volumes: [.:/app, $2]}
END
}

# Names make no result. Results without a .gitignore are known by content.
project names '' 'cat a/retest.json b/run.json c/results.lock j.xml; rmdir out; test ! -e old'
mkdir a b c out
echo '{}' | tee a/retest.json b/run.json b/scenario.yaml b/plan.yaml >c/results.lock
printf '<?xml version="1.0"?>\n<testsuites>\n<testsuite name="mine">' >j.xml
expect 0 "$seedbed" run
cp -R out/compose/1 old && rm old/.gitignore
expect 0 "$seedbed" run

: >"$(echo old/declared/1/*.seedbed-index)"
"$seedbed" replay old 2>&1 | grep -q 'seedbed-index is damaged' || fail "damage is not named"
project missing ./none:/etc/group true
expect 2 "$seedbed" run
says '/etc/group cannot be mounted: .* if it is missing'

# The command $1 runs during a sweep of $3 seeds, whose exit code is $2.
meanwhile() {
    rm -rf ../swept
    mkdir -p built
    echo old | tee notes swap code built/class >a.log
    ln -sf nowhere lock
    (
        until [ -e ../swept/results.sqlite ]; do sleep 0.01; done
        eval "$1"
    ) &
    expect "$2" "$seedbed" sweep --seeds "1..$3" --jobs 1 --out ../swept
    wait
}
project edits '' 'ls -lR; echo run >>a.log; echo sees $(cat code built/* a.log; stat -c %s notes swap lock); false'
echo built >.gitignore
for change in 'echo more | tee -a notes >>a.log; rm swap lock' 'echo new | tee code >built/class' \
    'rm -r code built; echo rotated >a.log'; do
    meanwhile "$change" 1 20
    says_not changed
    for run in ../swept/failures/*/; do
        grep -q 'sees old old old run 4 4 7$' "$run/output.txt" || fail "a run saw a change"
        expect 1 "$seedbed" replay "$run"
        says '^the same'
    done
done

# That also holds for a file that only a try of `seedbed test` opens.
project late '' 'busybox wget -O- api/cgi-bin/x'
mkdir cgi-bin node_modules && echo hello | tee index.html late >node_modules/late
printf '#!/bin/sh\necho; busybox timeout 2 busybox wget -qO- db || cat ../late\n' >cgi-bin/x
chmod +x cgi-bin/x
sed -i '/^  db:/{s,sleep 999,busybox httpd -f -h /app,;p;s/db/api/}' compose.yaml
expect 0 "$seedbed" test --repeat 0 --jobs 1 --out ../calm
tried() {
    rm -rf ../tried
    (
        until [ -e ../tried/results.sqlite ]; do :; done
        echo HELLO >"$2"
    ) &
    expect "$1" "$seedbed" test --repeat 0 --jobs 1 --out ../tried
    wait
}
tried 0 late
# A package is copied only when it is opened, and then it is too late.
sed -i s,/late,/node_modules/late, cgi-bin/x
tried 254 node_modules/late
grep -q 'late: the file changed' ../stderr || fail "no reason: $(cat ../stderr)"
[ -z "$(find "$XDG_CACHE_HOME" -name 'pinned-copies*')" ] || fail "copies are left"

# Git works without the clone's tokens, and a replay without the clone.
if available /usr/bin/git; then
    project git '' 'cd /app; ls -a; git describe --tags --dirty; git remote -v; git tag new; grep -r . .git >/dev/null; cat .git/config'
    sed -i 's,check. working_dir: /app,/app/check\, x-seedbed: {image: null},' compose.yaml
    git init -q && git add . && git -c user.name=a -c user.email=a@b commit -qm one && git gc -q && git tag v7
    git remote add origin https://me:hush@example.test/a
    git config http.extraheader 'AUTHORIZATION: hush'
    git config url.https://hush@example.test/.insteadOf here:
    echo hush | tee -a .git/logs/HEAD >.git/credentials
    expect 0 "$seedbed" run --out ../run
    (cd .. && printed '| v7$' && printed 'origin.https://example.test/a')
    ! grep -r hush ../run || fail "a token is stored"
    [ "$(git tag)" = v7 ] || fail "the clone has changed"
    expect 0 "$seedbed" pack ../run
    grep -q 'Git history' "$folder/stderr" || fail "pack does not name the objects"

    # The same holds for a repository anywhere else, and for a worktree.
    git worktree add -q ../tree && git clone -q --bare . ../tree/bare
    git -C ../tree/bare config http.extraheader hush
    echo https://me:hush@example.test >../tree/bare/logins
    project tree "../git:/beside, ../git/.git:$folder/git/.git" \
        'for at in /app /app/bare /beside /shared; do git -c safe.directory=$at -C $at describe --tags; done; wc /app/bare/logins'
    git clone -q ../git ../shared && git -C ../shared remote add b https://hush@example.test
    sed -i 's|check. working_dir: /app|/app/check, x-seedbed: {image: null, share: {/shared: ../shared}}|' compose.yaml
    expect 0 "$seedbed" run --out ../others
    [ "$(grep -c '| v7$' ../others/output.txt)" = 4 ] || fail "a repository is missing"
    ! grep -r hush ../others || fail "a token of another repository is stored"
    expect 0 "$seedbed" replay ../others
    says '^the same'
    expect 0 "$seedbed" run --without tests -- git describe --tags
    cd ../git && rm -rf .git
    expect 0 "$seedbed" replay ../run.tar.gz
    says '^the same'
fi

# Root reads all files, unless it drops these capabilities.
set --
[ "$(id -u)" != 0 ] || set -- setpriv --bounding-set -dac_override,-dac_read_search
"$@" true || skip "root cannot drop its capabilities"
project closed ./pg:/data 'ls -l; touch /data/new; ! cat key'
mkdir -m 0 pg && echo secret >key && chmod 0 key
expect 0 "$@" "$seedbed" run
says 'pg .no permission'
expect 0 "$@" "$seedbed" replay out/compose/1
says '^the same'
says_not changed
