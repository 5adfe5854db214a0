# SPDX-License-Identifier: Apache-2.0
# What packages need: the commit in each program, completions for shells, and
# the files of debian/.

# The relocatable tarball. Its entry point runs before any library, so it gets
# none of the usual flags.
.PHONY: tarball
if LINUX_PROGRAMS
TARBALL_START = %D%/tarball_start.o
$(TARBALL_START): %D%/tarball_start.c
	$(AM_V_CC)$(MKDIR_P) $(@D) && $(CC) -O1 -fPIE -ffreestanding \
	  -fno-stack-protector $(WARN_CFLAGS) -c -o $@ $<
tarball: all
	$(AM_V_GEN)MAKE='$(MAKE)' $(srcdir)/%D%/tarball.sh $(distdir)-x86_64
else
tarball:
	@echo "make tarball: needs Linux on x86-64" >&2; exit 1
endif
CLEANFILES += $(TARBALL_START) $(distdir)-x86_64.tar.gz
EXTRA_DIST += %D%/tarball.sh %D%/tarball_start.c

# Each program gets its commit when it is linked, and again after each commit.
COMMIT_SH = OBJCOPY='$(OBJCOPY)' $(SHELL) $(srcdir)/%D%/commit.sh
$(bin_PROGRAMS): $(TARBALL_START)
$(bin_PROGRAMS): private LIBS += $(TARBALL_START) && $(COMMIT_SH) stamp $@
all-local: $(bin_PROGRAMS)
	@$(COMMIT_SH) stamp $(bin_PROGRAMS)
dist-hook: dist-sources
if !LINUX
	@echo "make dist: configure without --disable-linux" >&2; exit 1
endif
	rm -f $(distdir)/%D%/commit
	$(COMMIT_SH) record >$(distdir)/%D%/commit
EXTRA_DIST += %D%/commit %D%/commit.sh

# Automake puts DISTFILES into one argument, which Linux limits to 128 KiB.
override DISTFILES = $(DIST_COMMON) $(EXTRA_DIST)
.PHONY: dist-sources
dist-sources:
	$(file >$@.list,$(sort $(DIST_SOURCES)))
	(cd $(srcdir) && xargs cp -pf --parents -t '$(abspath $(distdir))') <$@.list
	rm $@.list

# A build for another kind of machine cannot run the programs, and lacks these.
bashdir = $(datadir)/bash-completion/completions
zshdir = $(datadir)/zsh/site-functions
fishdir = $(datadir)/fish/vendor_completions.d
if NATIVE
bash_DATA = $(bin_PROGRAMS:%=completions/bash/%)
zsh_DATA = $(bin_PROGRAMS:%=completions/zsh/_%)
fish_DATA = $(bin_PROGRAMS:%=completions/fish/%.fish)
endif
CLEANFILES += $(bash_DATA) $(zsh_DATA) $(fish_DATA)
COMPLETING = %D%/completions.sh %D%/read_help.awk %D%/pass_options.awk \
	%D%/write_bash.awk %D%/write_fish.awk %D%/write_zsh.awk
EXTRA_DIST += $(COMPLETING)
COMPLETE = $(AM_V_GEN)$(MKDIR_P) $(@D) && \
	$(SHELL) $(srcdir)/%D%/completions.sh $(notdir $(@D)) ./$* >$@.tmp && \
	mv $@.tmp $@
completions/bash/%: % $(COMPLETING)
	$(COMPLETE)
completions/zsh/_%: % $(COMPLETING)
	$(COMPLETE)
completions/fish/%.fish: % $(COMPLETING)
	$(COMPLETE)

install-data-hook:
	@test -n "$(DESTDIR)" || \
	  test "`$(PKG_CONFIG) --variable=pcfiledir seedbed 2>/dev/null`" \
	    -ef "$(pkgconfigdir)" || { \
	  echo "pkg-config does not search this installation. To build programs with it:"; \
	  echo "    export PKG_CONFIG_PATH=$(pkgconfigdir)"; }

EXTRA_DIST += debian/changelog debian/control debian/copyright debian/rules \
	debian/libseedbed-client0.install debian/libseedbed-dev.install \
	debian/seedbed.install debian/seedbed-doc.install \
	debian/seedbed.lintian-overrides debian/source/format

EXTRA_DIST += %D%/README.md
EXTRA_DIST += %D%/annotations.jq
