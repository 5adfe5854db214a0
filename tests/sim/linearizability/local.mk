# SPDX-License-Identifier: Apache-2.0
UNIT_TESTS += %D%/test_linear
SHELL_TESTS += %D%/test_linear.sh
TEST_MODULES += %D%/linear_lock.so
EXTRA_DIST += %D%/linear_lock.c
%D%/linear_lock.so: %D%/linear_lock.c
