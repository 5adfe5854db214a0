#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The gateway's page in Chromium. SCREENSHOT names a PNG file
# to write.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
requires chromium node
. "$srcdir/tests/nodes/platform/live_gateway.sh"
peers=1

browse() {
    await_leader -u ann:pw
    timeout 300 node "$srcdir/tests/nodes/platform/browse.js" "$url" "$1" ||
        fail "the page is wrong with the services $1"
    stop 1
}

serve 1 "$SECRET" 'config.gateway_users = ann:pw:admin' 'config.services = events'
browse events
serve 1 "$SECRET" 'config.gateway_users = ann:pw:admin'
browse all
