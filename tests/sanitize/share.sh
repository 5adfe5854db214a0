#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# share.sh NUMBER COUNT: divides its input's lines into COUNT shares, and prints
# share NUMBER modulo COUNT. A line stays in its share when others are added.
set -eu
while IFS= read -r line; do
    sum=$(echo "$line" | cksum)
    [ $((${sum% *} % $2)) != $(($1 % $2)) ] || echo "$line"
done
