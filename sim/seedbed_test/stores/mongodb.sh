# shellcheck shell=sh disable=SC2154  # store_client.c sets the variables
# SPDX-License-Identifier: Apache-2.0
# The images have mongodump, which starts no JavaScript engine as their shells do.
if first MONGO_INITDB_ROOT_PASSWORD MONGODB_INITDB_ROOT_PASSWORD MONGODB_ROOT_PASSWORD; then
    set -- --password="$value" --authenticationDatabase=admin
    first MONGO_INITDB_ROOT_USERNAME MONGODB_INITDB_ROOT_USERNAME MONGODB_ROOT_USER
    set -- "$@" --username="${value:-root}"
fi
# The variables have no effect with another entry point.
[ "$attempt" = 0 ] || set --
[ "$tlsMode" != requireTLS ] || set -- "$@" --ssl --tlsInsecure --sslPEMKeyFile="$tlsCertificateKeyFile"
# With garbage collection, 100 collections take six times as long.
export GOMAXPROCS=1 GOGC=off GOMEMLIMIT=4GiB
exec mongodump --host=127.0.0.1 --port="${port:-${MONGODB_PORT_NUMBER:-27017}}" "$@" -j 1 --archive
