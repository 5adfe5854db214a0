#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Usage: build.sh FOLDER
# Makes stand-ins for the images of compose.yaml from Debian's packages, without
# a container engine. They share one layer, in the OCI layout FOLDER/shop.
set -eu
here=$(dirname "$0")
layout=${1:?usage: build.sh FOLDER}/shop
root=$(mktemp --suffix=.tar)
trap 'rm -f "$root"' EXIT

mmdebstrap --quiet --variant=essential --include='curl netbase nodejs
    postgresql-15 redis-server python3-psycopg2 python3-pytest python3-redis
    python3-requests' --dpkgopt='path-exclude=/usr/share/doc/*' \
    --customize-hook="copy-in '$here/start-postgres' /usr/local/bin" \
    bookworm "$root"
mkdir -p "$1"
rm -rf "$layout"
umoci init --layout "$layout"
umoci new --image "$layout:debian"
umoci raw add-layer --image "$layout:debian" "$root"

image() {
    umoci config --image "$layout:debian" --tag "$@" --config.env \
        PATH=/usr/local/bin:/usr/sbin:/usr/bin:/usr/lib/postgresql/15/bin
}
image postgres:15 --config.cmd start-postgres \
    --config.env PGDATA=/var/lib/postgresql/data
# As in the official image, other hosts may connect without a password.
image redis:7 --config.workingdir /data --config.cmd redis-server \
    --config.entrypoint sh --config.entrypoint -c \
    --config.entrypoint 'exec "$0" "$@" --protected-mode no'
image node:26 --config.cmd node
image node:20 --config.cmd node # for the shop of earlier releases
image shop-worker:latest --config.cmd python3
image shop-tests:latest --config.cmd python3
