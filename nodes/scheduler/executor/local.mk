# SPDX-License-Identifier: Apache-2.0
libnodes_a_SOURCES += %D%/executor_requests.c %D%/executor_requests.h
libnodes_a_SOURCES += %D%/executor_attempt.c %D%/executor_attempt.h
libnodes_a_SOURCES += %D%/executor.c %D%/executor.h
libnodes_a_SOURCES += %D%/result_file.c %D%/result_file.h
libnodes_a_SOURCES += %D%/unsent_results.c %D%/unsent_results.h
libnodes_a_SOURCES += %D%/task_output.c %D%/task_output.h

EXTRA_DIST += %D%/README.md
