#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
# The tutorials and the guides with cheap commands work, and the links of all
# pages lead somewhere.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

(cd "$srcdir" && perl tests/docs/check_links.pl) || fail "links are broken"
(cd "$srcdir" && perl tests/docs/check_messages.pl) || fail "messages have changed"
# This also covers the examples that are not run.
! grep -rE '(listen\.(clients|peers)|peer\.[0-9]+) *= *"?tcp:[0-9[]' "$srcdir/README.md" \
    "$srcdir/docs" "$srcdir/nodes/live/node_main.c" || fail "an example is unsafe"
! grep -rE '(\.|build)/seedbed[a-z-]* ' "$srcdir/README.md" "$srcdir/docs" --include='*.md' ||
    fail "write commands without a folder, as in 'seedbed run'"
"$srcdir/tests/docs/test_docs.sh" README.md docs/{start/tutorial,concepts/README}.md \
    docs/simulate/{scenario,replay,test-plans,scripts,raft,broker,platform,live}.md
