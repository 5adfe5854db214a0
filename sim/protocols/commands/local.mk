# SPDX-License-Identifier: Apache-2.0
libsim_a_SOURCES += %D%/command_carrier.c %D%/command_carrier.h
libsim_a_SOURCES += %D%/command_checks.c %D%/command_checks.h
libsim_a_SOURCES += %D%/command_history.c %D%/command_history.h
libsim_a_SOURCES += %D%/command_image.c %D%/command_image.h
libsim_a_SOURCES += %D%/command_last_words.c %D%/command_last_words.h
libsim_a_SOURCES += %D%/command_log.c %D%/command_log.h
libsim_a_SOURCES += %D%/command_progress.c %D%/command_progress.h
libsim_a_SOURCES += %D%/command_properties.c %D%/command_properties.h
libsim_a_SOURCES += %D%/command_refusals.c %D%/command_refusals.h
libsim_a_SOURCES += %D%/command_replicas.c %D%/command_replicas.h
libsim_a_SOURCES += %D%/command_settings.c %D%/command_settings.h
libsim_a_SOURCES += %D%/command_starts.c %D%/command_starts.h
libsim_a_SOURCES += %D%/command_state.h
libsim_a_SOURCES += %D%/command_tests.c %D%/command_tests.h
libsim_a_SOURCES += %D%/command_users.c %D%/command_users.h
libsim_a_SOURCES += %D%/command_waits.c %D%/command_waits.h
libsim_a_SOURCES += %D%/commands_companion.c %D%/commands_companion.h
libsim_a_SOURCES += %D%/maelstrom_message.c %D%/maelstrom_message.h
libsim_a_SOURCES += %D%/maelstrom_metrics.c %D%/maelstrom_metrics.h
libsim_a_SOURCES += %D%/sdk_line.c %D%/sdk_line.h
libsim_a_SOURCES += %D%/test_junit.c %D%/test_junit.h
libsim_a_SOURCES += %D%/test_output.c %D%/test_output.h %D%/test_report.h

EXTRA_DIST += %D%/README.md
