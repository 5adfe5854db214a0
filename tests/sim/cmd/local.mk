# SPDX-License-Identifier: Apache-2.0
SHELL_TESTS += %D%/test_check.sh
SHELL_TESTS += %D%/test_cli.sh
SHELL_TESTS += %D%/test_manual.sh
SHELL_TESTS += %D%/test_paths.sh
SHELL_TESTS += %D%/test_reference.sh
SHELL_TESTS += %D%/test_verify.sh
SHELL_TESTS += %D%/test_sbatch.sh
