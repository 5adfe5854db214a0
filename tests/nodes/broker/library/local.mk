# SPDX-License-Identifier: Apache-2.0
UNIT_TESTS += %D%/test_seedbed_client
%C%_test_seedbed_client_LDADD = $(LIBS_CLIENT) $(CHECK_LIBS)
check_PROGRAMS += %D%/exit_client
%C%_exit_client_CFLAGS = $(AM_CFLAGS) $(OPENSSL_CFLAGS)
%C%_exit_client_LDADD = $(LIBS_CLIENT)

# `make installcheck` runs it.
EXTRA_DIST += %D%/test_examples.sh
