#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Makes certificates and keys for tests, in the current folder.
set -eu

# make_pair NAME [OPTION]...
make_pair() {
    name=$1
    shift
    openssl req -x509 -noenc -newkey ed25519 -subj "/CN=$name" \
        -keyout "$name.key" -out "$name.pem" "$@" 2>/dev/null
}

# issue NAME CA EXTENSION
issue() {
    make_pair "$1" -CA "$2.pem" -CAkey "$2.key" -addext "$3" \
        -addext basicConstraints=CA:FALSE
}

make_pair ca
make_pair other-ca
issue node ca subjectAltName=IP:127.0.0.1
issue renewed ca subjectAltName=IP:127.0.0.1
issue elsewhere ca subjectAltName=IP:127.0.0.2
issue client ca extendedKeyUsage=clientAuth
issue foreign other-ca subjectAltName=IP:127.0.0.1
openssl x509 -in node.pem -key node.key -days 0 -out expired.pem
openssl pkey -in node.key -aes128 -passout pass:secret -out locked.key
