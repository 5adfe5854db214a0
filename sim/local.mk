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
include sim/linux/util/local.mk
include sim/linux/image/local.mk
include sim/linux/compose/local.mk
include sim/linux/hooks/local.mk
include sim/linux/kernel/local.mk
include sim/linux/carrier/local.mk
include sim/linux/requests/local.mk
include sim/linux/containers/local.mk
include sim/linux/verdicts/local.mk
include sim/linux/run/local.mk
include sim/linux/verbs/local.mk

# `seedbed test`.
include sim/seedbed_test/stores/local.mk
include sim/seedbed_test/stacks/local.mk
include sim/seedbed_test/tries/local.mk
include sim/seedbed_test/findings/local.mk
include sim/seedbed_test/verbs/local.mk
endif

# What a model built out of tree includes. Installed headers are where they are
# installed.
nobase_pkginclude_HEADERS += %D%/linear_model.h

EXTRA_DIST += %D%/README.md %D%/linux/README.md %D%/seedbed_test/README.md
