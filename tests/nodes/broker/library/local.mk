# SPDX-License-Identifier: Apache-2.0
UNIT_TESTS += %D%/test_seedbed_client
%C%_test_seedbed_client_LDADD = $(LIBS_CLIENT) $(CHECK_LIBS)

# `make installcheck` runs it.
EXTRA_DIST += %D%/test_examples.sh
