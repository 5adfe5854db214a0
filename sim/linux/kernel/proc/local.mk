# SPDX-License-Identifier: Apache-2.0
seedbed_linux_SOURCES += %D%/proc.h
seedbed_linux_SOURCES += %D%/proc_machine.c
seedbed_linux_SOURCES += %D%/proc_memory.c
seedbed_linux_SOURCES += %D%/proc_network.c
seedbed_linux_SOURCES += %D%/proc_process.c
seedbed_linux_SOURCES += %D%/proc_sysctl.c
seedbed_linux_SOURCES += %D%/proc_sysfs.c

EXTRA_DIST += %D%/README.md
