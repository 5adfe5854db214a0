# SPDX-License-Identifier: Apache-2.0
SLOW_TESTS += %D%/test_points.sh
SLOW_TESTS += %D%/test_sender.sh
check_PROGRAMS += %D%/sender
