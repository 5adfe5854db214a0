#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# A small version of `make papers`. With TEST_FULL=1, it has enough runs to notice
# a failover that is 4 % slower than published; otherwise 10 %.
set -- 150 40
[ "${TEST_FULL:-}" != 1 ] || set -- 1000 200
exec sh "${srcdir:-.}/tests/papers/papers.sh" "$@"
