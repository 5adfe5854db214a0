# SPDX-License-Identifier: Apache-2.0
libnodes_a_SOURCES += %D%/sandbox.h

EXTRA_DIST += %D%/README.md
