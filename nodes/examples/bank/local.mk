# SPDX-License-Identifier: Apache-2.0
bankexampledir = $(docdir)/examples/bank
dist_bankexample_DATA = %D%/bank.c %D%/bank.proto %D%/bank.yaml %D%/bank.lua

EXTRA_DIST += %D%/README.md
