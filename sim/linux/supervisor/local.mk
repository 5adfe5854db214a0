# SPDX-License-Identifier: Apache-2.0
seedbed_linux_SOURCES += %D%/console.c %D%/console.h
seedbed_linux_SOURCES += %D%/container.c %D%/container.h
seedbed_linux_SOURCES += %D%/fault_order.c %D%/fault_order.h
seedbed_linux_SOURCES += %D%/health.c %D%/health.h
seedbed_linux_SOURCES += %D%/init.c %D%/init.h
seedbed_linux_SOURCES += %D%/packer.c %D%/packer.h
seedbed_linux_SOURCES += %D%/sdk_files.c %D%/sdk_files.h
seedbed_linux_SOURCES += %D%/snapshot.c %D%/snapshot.h
seedbed_linux_SOURCES += %D%/test_template.c %D%/test_template.h
seedbed_linux_SOURCES += %D%/visitor.c %D%/visitor.h
seedbed_linux_SOURCES += %D%/voidstar.c %D%/voidstar.h

EXTRA_DIST += %D%/README.md
