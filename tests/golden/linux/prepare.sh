# shellcheck shell=sh disable=SC2154  # sourced; command.sh sets the variables
# SPDX-License-Identifier: Apache-2.0
# Goes to a new folder with the program of bare.S, an image that has nothing
# else, and the scenarios alone.yaml and image.yaml.
. "${srcdir:-.}/tests/sim/linux/commands.sh"

here=$srcdir/tests/golden/linux
export XDG_CACHE_HOME="$folder/cache"
umask 022
${CC:-cc} -c "$here/bare.S"
objcopy -O binary -j .text bare.o bare
chmod 755 bare
echo 'c 755 0 bare bare' |
    python3 "$srcdir/tests/sim/linux/make_image.py" docker bare.tar bare:1 '{}' >/dev/null
cp "$here/alone.yaml" .
sed 's/share: \[bare\]/image: bare.tar/' alone.yaml >image.yaml
