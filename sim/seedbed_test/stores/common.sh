# shellcheck shell=sh disable=SC2154  # store_client.c sets the variables
# SPDX-License-Identifier: Apache-2.0
# The beginning of each client's script. It starts no process.

# Sets `value` to the first of these variables that is set, itself or by the path of a file.
first() {
    for name; do
        eval "value=\$$name file=\$${name}_FILE"
        [ -z "$value" ] && [ -r "$file" ] && IFS= read -r value <"$file"
        [ -z "$value" ] || return 0
    done
    return 1
}

# Sets `client` to the first of these programs that exists, or else to the last.
choose() {
    for client; do
        command -v "$client" >/dev/null && return
    done
}
PATH=${folder:+$folder:}$PATH
