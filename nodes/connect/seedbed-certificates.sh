#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Makes a CA, and certificates for nodes and clients; seedbed-certificates(1).
set -eu
export LC_ALL=C

usage="usage: seedbed-certificates FOLDER [--days N] [--node HOST[,HOST...]]... [--client NAME]..."

fail() {
    printf 'seedbed-certificates: %s\n' "$2" | tr -c '[:print:]\n' '?' >&2
    exit "$1"
}

# check OPTION VALUE PATTERN EXPECTED
check() {
    printf '%s' "$2" | grep -qzxE "$3" || fail 254 "$1: found '$2', expected $4"
}

# make_pair STEM SUBJECT [OPTION OF OPENSSL]...
make_pair() {
    stem=$1 subject=$2
    shift 2
    if [ -e "$stem.pem" ] || [ -e "$stem.key" ]; then
        public=$(openssl x509 -in "$stem.pem" -noout -pubkey 2>/dev/null) &&
            [ "$public" = "$(openssl pkey -in "$stem.key" -passin pass: -pubout 2>/dev/null)" ] ||
            fail 254 "$folder/$stem.pem or its key is missing or damaged; put it back, or delete both"
        echo "kept $folder/$stem.pem"
        return
    fi
    said=$(openssl req -x509 -config /dev/null -noenc -newkey ec \
        -pkeyopt ec_paramgen_curve:P-256 -subj "/CN=$subject" \
        -addext subjectKeyIdentifier=hash -addext authorityKeyIdentifier=keyid \
        -keyout "$new/key" -out "$new/pem" "$@" 2>&1) ||
        fail 255 "cannot make $stem.pem: $(printf '%s\n' "$said" | grep -m 1 '[a-z]')"
    chmod 644 "$new/pem"
    mv "$new/key" "$stem.key"
    mv "$new/pem" "$stem.pem"
    echo "made $folder/$stem.pem and $folder/$stem.key"
}

# issue STEM SUBJECT USES [OPTION OF OPENSSL]...
issue() {
    stem=$1 subject=$2 uses=$3
    shift 3
    make_pair "$stem" "$subject" -CA ca.pem -CAkey ca.key -days "$days" \
        -addext basicConstraints=critical,CA:FALSE \
        -addext "extendedKeyUsage=$uses" "$@"
}

host='[A-Za-z0-9:][A-Za-z0-9:.-]{0,199}'
byte='(25[0-5]|2[0-4][0-9]|1?[0-9]?[0-9])'
folder='' days=365 nodes='' clients=''
while [ $# -gt 0 ]; do
    case $1 in
    --help) echo "$usage" && exit ;;
    --days) check "$1" "${2-}" '[1-9][0-9]{0,3}' '1 to 9999' && days=$2 ;;
    --node)
        check "$1" "${2-}" "$host(,$host)*" 'IP addresses or host names'
        for name in $(echo "$2" | tr , ' '); do
            check "$1" "$name" "$byte(\\.$byte){3}|([0-9A-Fa-f]{0,4}:){2,7}[0-9A-Fa-f.]*|[^:]*[^:0-9.][^:]*" \
                'an IP address or a host name, without a port'
        done
        nodes="$nodes $2" ;;
    --client)
        check "$1" "${2-}" '[A-Za-z0-9][A-Za-z0-9._@-]{0,63}' 'at most 64 letters, digits and ._@-'
        case $2 in ca | node-*) fail 254 "$1: the name '$2' is reserved; choose another" ;; esac
        clients="$clients $2" ;;
    -* | '') fail 254 "$usage" ;;
    *) [ -z "$folder" ] || fail 254 "$usage"; folder=$1; shift; continue ;;
    esac
    shift 2
done
[ -n "$folder" ] || fail 254 "$usage"
command -v openssl >/dev/null || fail 255 "found no openssl; install it"

mkdir -p -- "$folder" 2>/dev/null && CDPATH='' cd -- "$folder" && [ -w . ] ||
    fail 254 "cannot use the folder $folder"
umask 077
exec 9<.
flock 9 # two commands at once would make two CAs
[ -e ca.pem ] || [ -e ca.key ] || [ -z "$(find . -maxdepth 1 -name '*.pem')" ] ||
    fail 254 "$folder has certificates, but no ca.pem; put it back, or use a new folder"
new=$(mktemp -d .new.XXXXXX)
trap 'rm -rf "$new"' EXIT
trap 'exit 255' HUP INT TERM

make_pair ca "Seedbed CA ${new#.new.}" -days $((days > 3650 ? days : 3650)) \
    -addext basicConstraints=critical,CA:TRUE,pathlen:0 \
    -addext keyUsage=critical,keyCertSign,cRLSign
# The subject of a node has a blank, so no client can have the same name.
for node in $nodes; do
    names=$(echo "$node" | tr , '\n' | sed -E 's/^([0-9.]+|.*:.*)$/IP:&/; t; s/^/DNS:/' | paste -sd,)
    file=node-${node%%,*}.pem
    for name in $(echo "$names" | tr , ' '); do
        case $name in IP:*) option=-checkip ;; *) option=-checkhost ;; esac
        ! openssl x509 -in "$file" -noout $option "${name#*:}" 2>/dev/null | grep -q ' NOT ' ||
            fail 254 "$folder/$file does not name ${name#*:}; delete it and its key first"
    done
    issue "node-${node%%,*}" "$(printf 'node %.59s' "${node%%,*}")" \
        serverAuth,clientAuth -addext "subjectAltName=$names"
done
for client in $clients; do
    issue "$client" "$client" clientAuth
done
