# SPDX-License-Identifier: Apache-2.0
# `seedbed test`.
include %D%/stores/local.mk
include %D%/stacks/local.mk
include %D%/tries/local.mk
include %D%/findings/local.mk
include %D%/verbs/local.mk

EXTRA_DIST += %D%/README.md
