# SPDX-License-Identifier: Apache-2.0
UNIT_TESTS += %D%/test_pubsub
%C%_test_pubsub_LDADD = $(LIBS_NODES) $(CHECK_LIBS)
