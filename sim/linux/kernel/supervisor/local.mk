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

%D%/seedbed-replicas.sh.h: %D%/seedbed-replicas.sh
	$(AM_V_GEN)$(MKDIR_P) $(@D) && od -An -v -tu1 $< | sed 's/[0-9][0-9]*/&,/g' >$@.tmp && mv $@.tmp $@
sim/linux/kernel/boot/boot.$(OBJEXT): %D%/seedbed-replicas.sh.h
BUILT_SOURCES += %D%/seedbed-replicas.sh.h
CLEANFILES += %D%/seedbed-replicas.sh.h

EXTRA_DIST += %D%/README.md %D%/seedbed-replicas.sh
