# SPDX-License-Identifier: Apache-2.0
UNIT_TESTS += %D%/test_job_trace
SHELL_TESTS += %D%/test_jobs.sh %D%/test_job_table.sh
SLOW_TESTS += %D%/test_long_runs.sh %D%/test_waits.sh
check_PROGRAMS += %D%/replay_jobs
EXTRA_DIST += %D%/plain_scheduler.awk
