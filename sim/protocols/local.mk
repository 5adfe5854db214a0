# SPDX-License-Identifier: Apache-2.0
libsim_a_SOURCES += %D%/companion_table.c
include sim/protocols/broker/local.mk
include sim/protocols/cluster/local.mk
include sim/protocols/counter/local.mk
include sim/protocols/duties/local.mk
include sim/protocols/external/local.mk
include sim/protocols/jobs/local.mk
include sim/protocols/kv/local.mk
include sim/protocols/raft/local.mk
include sim/protocols/scheduler/local.mk
include sim/protocols/steps/local.mk
include sim/protocols/swim/local.mk
include sim/protocols/views/local.mk

EXTRA_DIST += %D%/README.md
