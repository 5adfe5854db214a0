# SPDX-License-Identifier: Apache-2.0
UNIT_TESTS += %D%/test_kv_workload
UNIT_TESTS += %D%/test_other_client
UNIT_TESTS += %D%/test_metric_titles
SHELL_TESTS += %D%/test_task_metrics.sh
SHELL_TESTS += %D%/test_counter.sh %D%/test_first_sync.sh
SHELL_TESTS += %D%/test_echo_client.sh
SHELL_TESTS += %D%/test_broker_words.sh
SLOW_TESTS += %D%/test_message_metrics.sh
EXTRA_DIST += %D%/three_messages.yaml

TEST_MODULES += %D%/bad_client.so
EXTRA_DIST += %D%/bad_client.c
%D%/bad_client.so: %D%/bad_client.c nodes/examples/echo/echo_client.c

SHELL_TESTS += %D%/test_swim.sh
SLOW_TESTS += %D%/test_message_checks.sh
SHELL_TESTS += %D%/test_views.sh
TEST_MODULES += %D%/scripted_views.so
EXTRA_DIST += %D%/scripted_views.c
%D%/scripted_views.so: %D%/scripted_views.c

TEST_MODULES += %D%/own_bytes.so
EXTRA_DIST += %D%/own_bytes.c
%D%/own_bytes.so: %D%/own_bytes.c
