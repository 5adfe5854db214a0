# SPDX-License-Identifier: Apache-2.0
libnodes_a_SOURCES += %D%/script_program.c %D%/script_program.h

EXTRA_DIST += %D%/README.md
