# SPDX-License-Identifier: Apache-2.0
UNIT_TESTS += %D%/test_kv
UNIT_TESTS += %D%/test_kv_client
SHELL_TESTS += %D%/test_kv_addresses.sh
SHELL_TESTS += %D%/test_kv_transfer.sh
SHELL_TESTS += %D%/test_kv_refusals.sh
