# SPDX-License-Identifier: Apache-2.0
libsim_a_SOURCES += %D%/mongo_archive.c %D%/mongo_archive.h
libsim_a_SOURCES += %D%/store_client.c %D%/store_client.h
libsim_a_SOURCES += %D%/store_files.c %D%/store_files.h
libsim_a_SOURCES += %D%/store_rows.c %D%/store_rows.h
libsim_a_SOURCES += %D%/stores.c %D%/stores.h

# The scripts, as texts for C.
STORE_TEXTS = %D%/common.sh %D%/mongodb.sh %D%/mysql.sh %D%/postgres.sh %D%/redis.sh
BUILT_SOURCES += %D%/store_scripts.h
CLEANFILES += %D%/store_scripts.h
%D%/store_scripts.h: $(STORE_TEXTS)
	$(AM_V_GEN)$(MKDIR_P) %D% && for script in $^; do \
	  printf '#define STORE_SCRIPT_%s \\\n' "$$(basename "$$script" .sh)"; \
	  sed 's/[\\"]/\\&/g; s/^/"/; s/$$/\\n" \\/' "$$script"; \
	  echo '""'; \
	done >$@.tmp && mv $@.tmp $@
%D%/store_client.$(OBJEXT): %D%/store_scripts.h

EXTRA_DIST += %D%/README.md $(STORE_TEXTS)
