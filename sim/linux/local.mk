# SPDX-License-Identifier: Apache-2.0
# Linux programs, with images and Compose.
include %D%/util/local.mk
include %D%/image/local.mk
include %D%/compose/local.mk
include %D%/hooks/local.mk
include %D%/kernel/local.mk
include %D%/carrier/local.mk
include %D%/requests/local.mk
include %D%/containers/local.mk
include %D%/verdicts/local.mk
include %D%/run/local.mk
include %D%/verbs/local.mk

EXTRA_DIST += %D%/README.md
