# SPDX-License-Identifier: Apache-2.0
# The manual, and the man pages that are made from its reference.

# The whole folder, so that a new page or picture needs no line here.
EXTRA_DIST += %D%

install-data-local:
	$(srcdir)/%D%/copy_manual.sh '$(DESTDIR)$(docdir)'
uninstall-local:
	$(srcdir)/%D%/copy_manual.sh | (cd '$(DESTDIR)$(docdir)' && xargs rm -f) || :

mostlyclean-local: clean-site
clean-site:
	rm -rf site
.PHONY: site clean-site
site:
	$(AM_V_GEN)$(srcdir)/%D%/site/build.sh site

man_MANS = man/seedbed.1 man/seedbed-node.1 man/seedbed-kv.1 \
	man/seedbed-call.1 man/seedbed-cluster.1 man/seedbed-pub.1 man/seedbed-sub.1 \
	man/mycelium-broker.1 man/seedbed-client.3 man/seedbed-tlv.3 \
	man/seedbed-scenario.5 man/seedbed-sweep.5 man/seedbed-broker.7 \
	man/seedbed-output.7 man/seedbed-platform.1 man/seedbed-certificates.1 \
	man/seedbed-connect.7 man/seedbed-lua.7 man/seedbed-compose.7 \
	man/seedbed-verdicts.7 man/seedbed-linux.7 man/seedbed-marks.7 \
	man/seedbed-test.7
CLEANFILES += $(man_MANS)
man/%: %D%/reference/%.md %D%/man_page.sh %D%/man_page.awk
	$(AM_V_GEN)$(MKDIR_P) $(@D) && \
	  LOWDOWN='$(LOWDOWN)' $(SHELL) $(srcdir)/%D%/man_page.sh $< >$@.tmp && \
	  mv $@.tmp $@

# The page of scenario keys comes from the tables that the parsers use. It is
# committed, so that it can be read without a build.
.PHONY: update-reference
update-reference: seedbed$(EXEEXT)
	$(AM_V_GEN)roff=`./seedbed list keys --man` && \
	  page=`printf '%s\n' "$$roff" | awk -f $(srcdir)/%D%/scenario_page.awk` && \
	  printf '%s\n' "$$page" >$(srcdir)/%D%/reference/seedbed-scenario.5.md
