#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# A nightly test: the steps of the release workflow publish a tarball, with which
# those of the action test the shop. gh, apt-get and the engines are stand-ins.
# It needs the shop's images.
#
#     github.sh SHOP
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

steps=$srcdir/tests/packaging/github_steps.py
version=$("$seedbed" --version | cut -d ' ' -f 2)
export STORE="$folder/store" HOME="$folder/home" RUNNER_TEMP="$folder/runner temp" \
    GITHUB_STEP_SUMMARY="$folder/summary" GITHUB_SHA=0123456789abcdef0123456789abcdef01234567
unset XDG_CACHE_HOME GITHUB_HEAD_REF
mkdir -p "$STORE" "$HOME" "$RUNNER_TEMP" "$folder/bin" "$folder/work/.github/workflows"
cp -r "$1" "$folder/work/my shop"
cd "$folder/work"

# actionlint reads only workflows. So it gets the action's steps as one, and
# checks the action's inputs against the job of the manual.
if command -v actionlint >/dev/null; then
    git init -q
    cp "$srcdir/action.yml" .
    cp "$srcdir"/.github/workflows/* .github/workflows
    "$steps" workflow action.yml >.github/workflows/steps.yml
    sed -n '/^on: {pull_request/,/^```/{/^```/d; s,OWNER/seedbed@v'"$version"',./,; p}' \
        "$srcdir"/docs/test/ci.md >.github/workflows/manual.yml
    grep -q 'uses: \./' .github/workflows/manual.yml || fail "the manual does not use v$version"
    actionlint
else
    echo "not judged: actionlint is not installed"
fi

disable_tools docker podman skopeo
ln -s /bin/true "$folder/bin/apt-get"
cat >"$folder/bin/gh" <<'END'
#!/bin/sh -e
case "$GH_TOKEN $1 $2" in
"token release create") mkdir "$STORE/$3" && cp "$4" "$STORE/$3" ;;
"token release download") [ "$GH_REPO" = team/seedbed ] && cp "$STORE/$3/$5" "$7" ;;
*) exit 1 ;;
esac
END
chmod +x "$folder/bin/gh"
PATH=$folder/bin:$PATH

# exit code, inputs: runs the action on a new machine.
action() {
    rm -rf "$HOME/.cache" "${RUNNER_TEMP:?}"/* "$GITHUB_STEP_SUMMARY" "$STORE/seedbed"
    code=$1
    shift
    expect "$code" "$steps" run "$srcdir/action.yml" "working-directory=my shop" "$@"
}

summary_has() {
    grep -qF -- "$1" "$GITHUB_STEP_SUMMARY" || fail "the summary lacks '$1': $(cat "$GITHUB_STEP_SUMMARY")"
}

# Root can read this folder, too.
mkdir -m 0 pgdata
action 254
says 'set the input tarball'
expect 1 env -C "$srcdir" GITHUB_REF_NAME=v0.0.1 "$steps" run .github/workflows/release.yml
says 'not the version'
expect 0 env -C "$srcdir" GITHUB_REF_NAME="v$version" "$steps" run .github/workflows/release.yml

# shellcheck disable=SC2016  # must stay text
text='$(touch ran); `touch ran` *'
cp "$STORE/v$version"/* "$text"
action 254 "tarball=$text" "arguments=--for '$text'" "pack-images=$text"
summary_has "$text"
[ -z "$(find . -name ran)" ] || fail "an input ran as a command"

action 1 "arguments=--tests tests --for 5h --repeat 0" pack-images=true
summary_has '    BUG      POST /orders'
says '^::error file=.*\.js,line=[0-9]+,.*POST /orders'
rm -r "$HOME/.cache"
expect 1 env -C "$folder" -u SEEDBED_IMAGES "$RUNNER_TEMP"/*/bin/seedbed replay "$STORE"/seedbed/*doubled*.tar.gz
says '^the same'

# Suspects are uploaded, but pass. A pull request gets the images and the record
# of the failed job, even with another Dockerfile, and leaves the record alone.
# It tries only faults, because twins would find a bug.
export GITHUB_HEAD_REF=feature
touch Dockerfile
records=$(ls "$STORE"/seedbed-record-*)
touch "$folder/before"
action 0 "arguments=--for 5h --repeat 0 --run tests
    --set 'experiments={default: off, faults: on}'
    -- sh -c 'python3 -m pytest smoke_test.py'"
summary_has '    SUSPECT '
[ "$(ls "$STORE"/seedbed-record-*)" = "$records" ] || fail "a pull request has saved its record"
[ "$(sqlite3 "$RUNNER_TEMP"/*/test/results.sqlite 'SELECT min(new) FROM request_order')" = 0 ] ||
    fail "the record was not used"
expect 0 ls "$STORE"/seedbed/*.tar.gz "$STORE/seedbed/report.html"
expect 0 find "$HOME/.cache/seedbed/images" -type f -size +1M -newer "$folder/before"
[ ! -s "$folder/stdout" ] || fail "images were unpacked again: $(ls "$STORE"; head "$folder/stdout")"
