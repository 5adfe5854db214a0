# SPDX-License-Identifier: Apache-2.0
SHELL_TESTS += %D%/test_fidelity.sh
SHELL_TESTS += %D%/test_files.sh
SHELL_TESTS += %D%/test_loops.sh
SHELL_TESTS += %D%/test_kill.sh
SHELL_TESTS += %D%/test_maelstrom.sh
SHELL_TESTS += %D%/test_network.sh
SHELL_TESTS += %D%/test_power_loss.sh

EXTRA_DIST += %D%/linux.sh %D%/programs
EXTRA_DIST += %D%/network %D%/stories.c
SHELL_TESTS += %D%/test_core_file.sh
SHELL_TESTS += %D%/test_cpu.sh
EXTRA_DIST += %D%/cpu %D%/other_cpus.sh
EXTRA_DIST += %D%/loops
EXTRA_DIST += %D%/commands.sh
SHELL_TESTS += %D%/test_command_faults.sh
SHELL_TESTS += %D%/test_command_folders.sh
SHELL_TESTS += %D%/test_command_histories.sh
SHELL_TESTS += %D%/test_command_keys.sh
SHELL_TESTS += %D%/test_command_verdicts.sh
SHELL_TESTS += %D%/test_postgres.sh
EXTRA_DIST += %D%/servers.sh %D%/zookeeper.sh
SHELL_TESTS += %D%/test_processes.sh
SHELL_TESTS += %D%/test_servers.sh
SHELL_TESTS += %D%/test_repeat.sh
EXTRA_DIST += %D%/languages
