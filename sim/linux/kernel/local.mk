# SPDX-License-Identifier: Apache-2.0
# The kernel for Linux programs. It has no C library, so it takes none of the
# flags of the other programs. Its folders may include those before them.

EXTRA_DIST += %D%/compiled_python.h %D%/go_cache.h %D%/mailbox.h %D%/opcode.h \
	%D%/README.md
EXTRA_DIST += %D%/stack_wire.h %D%/tap_wire.h %D%/withheld.h
EXTRA_DIST += %D%/settings.def
seedbed_linux_SOURCES =
include %D%/base/local.mk
include %D%/files/local.mk
include %D%/network/local.mk
include %D%/calls/local.mk
include %D%/proc/local.mk
include %D%/supervisor/local.mk
include %D%/boot/local.mk

# The names of all errors, for traces.
CLEANFILES += linux_errors.def
linux_errors.def:
	$(AM_V_GEN)printf '#include <%s>\n' asm/errno.h | \
	  $(CC) -E -dM - | LC_ALL=C sort | sed -n \
	  -e 's/^#define \(E[A-Z0-9]*\) [0-9]*$$/ERROR_NAME(\1)/p' >$@
%D%/calls/strace.$(OBJEXT): linux_errors.def

# The files of sim/linux/hooks, for the assembler.
CLEANFILES += hook_files.inc
hook_files.inc: $(HOOK_FILES) $(HOOK_BUILT) sim/linux/hooks/local.mk
	$(AM_V_GEN)for file in $(filter-out %.mk,$^); do \
	  printf '.asciz "%s"; .long 2f - 1f; 1: .incbin "%s"; 2:\n' \
	    "$${file##*/}" "$$file"; done >$@
%D%/calls/hook_files.$(OBJEXT): hook_files.inc
%D%/calls/hook_files.$(OBJEXT): export CCACHE_DISABLE = 1

if LINUX_PROGRAMS
pkglibexec_PROGRAMS += seedbed-linux
EXTRA_seedbed_DEPENDENCIES += seedbed-linux
endif
%D%/%.o: AM_CPPFLAGS = -D_GNU_SOURCE -I$(top_srcdir) -I$(top_builddir)
%D%/%.o: AM_CFLAGS = $(DIALECT) $(WARN_CFLAGS)
%D%/%.o: override CPPFLAGS = -U_FORTIFY_SOURCE
%D%/%.o: override CFLAGS = -O2 -g -fPIE -fvisibility=hidden -ffreestanding \
	-fno-stack-protector -fno-strict-aliasing -fcf-protection=none \
	-mgeneral-regs-only -ffile-prefix-map=$(top_srcdir)/=
seedbed_linux_LINK = $(CC) -static -nostdlib -Wl,--no-relax \
	-Wl,-Ttext-segment=0x7ef000000000 -Wl,-z,noexecstack -Wl,-z,norelro \
	-Wl,--build-id -o $@
seedbed_linux_LDADD =
