#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# A small version of `make papers`. It has enough runs to notice a failover that
# is 4 % slower than published.
exec sh "${srcdir:-.}/tests/papers/papers.sh" 1000 200
