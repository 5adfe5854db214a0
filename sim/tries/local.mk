# SPDX-License-Identifier: Apache-2.0
libsim_a_SOURCES += %D%/tries.h

EXTRA_DIST += %D%/README.md
