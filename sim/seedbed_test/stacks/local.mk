# SPDX-License-Identifier: Apache-2.0
libsim_a_SOURCES += %D%/stack_go.c %D%/stack_go.h
libsim_a_SOURCES += %D%/stack_jvm.c %D%/stack_jvm.h
libsim_a_SOURCES += %D%/stack_source.c %D%/stack_source.h
libsim_a_SOURCES += %D%/stacks.c %D%/stacks.h

EXTRA_DIST += %D%/README.md
