# SPDX-License-Identifier: Apache-2.0
# The kernel embeds HOOK_FILES, and HOOK_BUILT, which make builds.
HOOK_BUILT =
HOOK_FILES = %D%/sitecustomize.py %D%/seedbed_marks.py %D%/seedbed_rows.py
HOOK_FILES += %D%/seedbed_django.py %D%/seedbed_httpx.py %D%/fastify.cjs
HOOK_FILES += %D%/seedbed_sqlalchemy.py %D%/seedbed_werkzeug.py

HOOK_FILES += %D%/preload.cjs %D%/runners.cjs %D%/seedbed_runners.py

EXTRA_DIST += $(HOOK_FILES) %D%/hooks.def %D%/README.md

HOOK_FILES += %D%/rack.rb %D%/http_kernel.ini %D%/http_kernel.php \
	%D%/SeedbedMockMvc.java %D%/mockmvc.sh %D%/mysql.sql %D%/postgresql.sql
HOOK_BUILT += %D%/mockmvc.jar
EXTRA_DIST += %D%/mockmvc_jar.pl
CLEANFILES += %D%/mockmvc.jar
%D%/mockmvc.jar: %D%/mockmvc_jar.pl
	$(AM_V_GEN)$(MKDIR_P) $(@D) && perl $< >$@.new && mv $@.new $@

HOOK_FILES += %D%/seedbed_stack.py %D%/stack.cjs %D%/stack.php %D%/stack.rb
