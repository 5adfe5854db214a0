# SPDX-License-Identifier: Apache-2.0
SHELL_TESTS += %D%/test_mycelium_config.sh
SHELL_TESTS += %D%/test_mycelium_live.sh
