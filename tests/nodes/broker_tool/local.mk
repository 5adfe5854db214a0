# SPDX-License-Identifier: Apache-2.0
SHELL_TESTS += %D%/test_pub_sub.sh
EXTRA_DIST += %D%/brokers.sh
