#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Compiles SeedbedMockMvc.java once, with the tests' JDK. Each JVM starts this
# script, javac too, with the URL of MockMvc or `null`, and then its home.
classes=/dev/shm/.seedbed url=$1
[ ! -d $classes ] && [ -z "${SEEDBED_COMPILING:-}" ] || exit 0
shift
home=$*
mkdir $classes$$ && SEEDBED_COMPILING=1 "${home%/jre}/bin/javac" -J-XX:TieredStopAtLevel=1 -proc:none \
    -source 8 -target 8 -cp $classes$$ -d $classes$$ /.seedbed/SeedbedMockMvc.java && mv $classes$$ $classes ||
    [ "$url" = null ] || echo "#aside mockmvc: $home cannot compile the hook; use a JDK" >"$SEEDBED_MARKS"
