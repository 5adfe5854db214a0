# SPDX-License-Identifier: Apache-2.0
# The simulator. Folders are in the order in which they may include each other:
# each itself and those before it.

noinst_LIBRARIES += libsim.a
libsim_a_SOURCES =

# The core.
include sim/util/local.mk
include sim/scenario/local.mk
include sim/disk/local.mk
include sim/companion/local.mk
include sim/carriers/local.mk
include sim/engine/local.mk
include sim/history/local.mk
include sim/anomalies/local.mk
include sim/linearizability/local.mk
include sim/metrics/local.mk
include sim/checks/local.mk
include sim/capture/local.mk
include sim/trace/local.mk
include sim/protocols/local.mk
include sim/report/local.mk
include sim/run/local.mk
include sim/sweep/local.mk
include sim/nights/local.mk
include sim/search/local.mk
include sim/cmd/local.mk

if LINUX
# Linux programs, with images and Compose.
include sim/linux_util/local.mk
include sim/image/local.mk
include sim/compose/local.mk
include sim/hooks/local.mk
include sim/linux/local.mk
include sim/linux_carrier/local.mk
include sim/requests/local.mk
include sim/containers/local.mk
include sim/commands/local.mk
include sim/linux_run/local.mk
include sim/linux_cmd/local.mk

# `seedbed test`.
include sim/stores/local.mk
include sim/stacks/local.mk
include sim/tries/local.mk
include sim/findings/local.mk
include sim/test_cmd/local.mk
endif

# What a model built out of tree includes. Installed headers are where they are
# installed.
nobase_pkginclude_HEADERS += %D%/linear_model.h

EXTRA_DIST += %D%/README.md
