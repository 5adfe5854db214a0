# SPDX-License-Identifier: Apache-2.0
UNIT_TESTS += %D%/test_platform_calls
EXTRA_DIST += %D%/replica.h
UNIT_TESTS += %D%/test_platform_random
