# shellcheck shell=sh disable=SC2154  # sourced by the tests
# SPDX-License-Identifier: Apache-2.0
# Captures as tshark shows them with our profile. Sourced by tests that have
# $source, $folder and fail().

# The profile as it is installed, or a copy of $installed_profile.
if [ -n "${installed_profile:-}" ]; then
    cp -r "$installed_profile" "$folder/profile"
else
    mkdir -p "$folder/profile/protobuf/proto"
    cp "$source"/plots/wireshark/* "$folder/profile"
    cp "$source"/proto/*.proto "$folder/profile/protobuf/proto"
fi
WIRESHARK_CONFIG_DIR=$folder/profile
export WIRESHARK_CONFIG_DIR

# With only its Lua files, and no dictionaries of other protocols, tshark starts in
# half the time.
mkdir "$folder/data"
cp "$(dirname "$(command -v tshark)")"/../share/wireshark/*.lua "$folder/data" \
    2>/dev/null || true

# Wireshark 4.4 runs no Lua scripts for root, so root becomes nobody, who must be
# able to read the folder.
tshark() {
    if [ "$(id -u)" = 0 ]; then
        chmod -R a+rX "$folder"
        HOME=$folder setpriv --reuid 65534 --regid 65534 --clear-groups \
            tshark "$@"
    else
        command tshark "$@"
    fi
}

# file, arguments of tshark
read_capture() {
    file=$1
    shift
    WIRESHARK_DATA_DIR=$folder/data \
        tshark -X "lua_script:$folder/profile/seedbed.lua" -r "$file" "$@" \
        2>"$folder/stderr" || {
        cat "$folder/stderr" >&2
        fail "$file: tshark failed"
    }
    ! grep -iE 'protobuf|lua' "$folder/stderr" >&2 || fail "the profile has errors"
}

# tshark is slow, so `none` and `some` only note a filter, and `check_filters`
# checks all of them in one pass. A filter must not contain a comma.

# filter: no packet may match.
none() {
    printf 'none %s\n' "$1" >>"$folder/filters"
}

# filter: some packet must match.
some() {
    printf 'some %s\n' "$1" >>"$folder/filters"
}

# file, arguments of tshark: their output is left in $folder/packets. With -2,
# fragments are put together first. The capture needs two packets or more.
check_filters() {
    mv "$folder/filters" "$folder/checked"
    read_capture "$@" -2 -z "io,stat,0,$(cut -c 6- "$folder/checked" | paste -sd ,)" \
        >"$folder/output"
    sed '/^====/,$d' "$folder/output" >"$folder/packets"
    # The table's only row has the frames and the bytes of each filter.
    grep '^|.* <> ' "$folder/output" | tr '|' '\n' | sed -n '3~2p' | grep '[0-9]' |
        paste - "$folder/checked" >"$folder/matches"
    if grep -v -E '^ *(0\s+none|[1-9][0-9]*\s+some) ' "$folder/matches" >&2; then
        fail "$1: these filters match a wrong number of packets"
    fi
}
