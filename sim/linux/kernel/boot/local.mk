# SPDX-License-Identifier: Apache-2.0
seedbed_linux_SOURCES += %D%/boot.c

EXTRA_DIST += %D%/README.md
