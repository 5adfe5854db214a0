# SPDX-License-Identifier: Apache-2.0
seedbed_linux_SOURCES += %D%/base.c %D%/base.h %D%/base_string.c
seedbed_linux_SOURCES += %D%/border.c %D%/border.h
seedbed_linux_SOURCES += %D%/calls.def %D%/calls.h
seedbed_linux_SOURCES += %D%/credentials.c %D%/credentials.h
seedbed_linux_SOURCES += %D%/descriptor.c %D%/descriptor.h
seedbed_linux_SOURCES += %D%/extents.c %D%/extents.h
seedbed_linux_SOURCES += %D%/fifo.c %D%/fifo.h
seedbed_linux_SOURCES += %D%/real.c %D%/real.h
seedbed_linux_SOURCES += %D%/real_file.c %D%/real_file.h
seedbed_linux_SOURCES += %D%/refusal.c %D%/refusal.h
seedbed_linux_SOURCES += %D%/setting_readers.h
seedbed_linux_SOURCES += %D%/sys_descriptor.c %D%/sys_descriptor.h
seedbed_linux_SOURCES += %D%/thread.c %D%/thread.h %D%/thread_alarm.c %D%/thread_signal.c
seedbed_linux_SOURCES += %D%/user.c %D%/user.h

EXTRA_DIST += %D%/README.md
