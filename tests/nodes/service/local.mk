# SPDX-License-Identifier: Apache-2.0
UNIT_TESTS += %D%/test_service_clients
UNIT_TESTS += %D%/test_service_clock
UNIT_TESTS += %D%/test_service_events
UNIT_TESTS += %D%/test_service_group
UNIT_TESTS += %D%/test_service_leader
UNIT_TESTS += %D%/test_service_log
UNIT_TESTS += %D%/test_service_message
UNIT_TESTS += %D%/test_service_reads
UNIT_TESTS += %D%/test_service_picture
UNIT_TESTS += %D%/test_service_sessions
UNIT_TESTS += %D%/test_service_settings

SHELL_TESTS += %D%/test_own_service.sh
TEST_MODULES += %D%/team.so
%D%/team.so: $(dist_serviceexample_DATA) libseedbed-service.a
%D%/team.so: MODULE_LIBS = libseedbed-service.a $(XXHASH_LIBS)
SHELL_TESTS += %D%/test_busy_clients.sh
SLOW_TESTS += %D%/test_overload.sh
