# SPDX-License-Identifier: Apache-2.0
SHELL_TESTS += %D%/test_pub_sub.sh
SLOW_TESTS += %D%/test_pub_sub_tls.sh
SHELL_TESTS += %D%/test_pub_sub_outage.sh
SHELL_TESTS += %D%/test_pub_sub_topics.sh
EXTRA_DIST += %D%/brokers.sh
