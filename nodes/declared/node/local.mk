# SPDX-License-Identifier: Apache-2.0
libnodes_a_SOURCES += %D%/front.h
