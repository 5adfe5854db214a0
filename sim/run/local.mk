# SPDX-License-Identifier: Apache-2.0
libsim_a_SOURCES += %D%/bisect.c %D%/bisect.h
libsim_a_SOURCES += %D%/capsule.c %D%/capsule.h
libsim_a_SOURCES += %D%/conditions/conditions.c %D%/conditions/conditions.h
libsim_a_SOURCES += %D%/conditions/conditions_run.c
libsim_a_SOURCES += %D%/conditions/conditions_scenario.c
libsim_a_SOURCES += %D%/onset.c %D%/onset.h
libsim_a_SOURCES += %D%/run.c %D%/run.h
libsim_a_SOURCES += %D%/run_archive.c %D%/run_archive.h
libsim_a_SOURCES += %D%/run_baseline.c %D%/run_baseline.h
libsim_a_SOURCES += %D%/run_child.c %D%/run_child.h
libsim_a_SOURCES += %D%/run_clients.c %D%/run_clients.h
libsim_a_SOURCES += %D%/run_clocks.c %D%/run_clocks.h
libsim_a_SOURCES += %D%/run_cost.c %D%/run_cost.h
libsim_a_SOURCES += %D%/run_death.c %D%/run_death.h
libsim_a_SOURCES += %D%/run_engine.c %D%/run_engine.h
libsim_a_SOURCES += %D%/run_expect.c %D%/run_expect.h
libsim_a_SOURCES += %D%/run_files.c %D%/run_files.h
libsim_a_SOURCES += %D%/run_final_files.c
libsim_a_SOURCES += %D%/run_folder.c %D%/run_folder.h
libsim_a_SOURCES += %D%/run_history.c %D%/run_history.h
libsim_a_SOURCES += %D%/run_interrupt.c %D%/run_interrupt.h
libsim_a_SOURCES += %D%/run_json.c
libsim_a_SOURCES += %D%/run_metric.c
libsim_a_SOURCES += %D%/run_observer.c %D%/run_observer.h
libsim_a_SOURCES += %D%/run_observer_private.h
libsim_a_SOURCES += %D%/run_options.c
libsim_a_SOURCES += %D%/run_messages.c %D%/run_messages.h
libsim_a_SOURCES += %D%/run_output.c %D%/run_output.h
libsim_a_SOURCES += %D%/run_secrets.c
libsim_a_SOURCES += %D%/known_failures.c %D%/known_failures.h
libsim_a_SOURCES += %D%/run_known.c %D%/run_known.h
libsim_a_SOURCES += %D%/run_verdict.c
libsim_a_SOURCES += %D%/run_watch.c %D%/run_watch.h
libsim_a_SOURCES += %D%/signature.c %D%/signature.h
libsim_a_SOURCES += %D%/stall_watch.c %D%/stall_watch.h %D%/stall_private.h %D%/stall_text.c
libsim_a_SOURCES += %D%/stall_blame.c %D%/stall_period.c %D%/stall_trial.c %D%/stall_trial.h
libsim_a_SOURCES += %D%/stall_output.c %D%/stall_output.h %D%/stall_talk.c %D%/stall_waiters.c
libsim_a_SOURCES += %D%/stored_code.c %D%/stored_code.h
libsim_a_SOURCES += %D%/stored_files.c %D%/stored_files.h
libsim_a_SOURCES += %D%/run_snapshots.h
libsim_a_SOURCES += %D%/run_commands.h
libsim_a_SOURCES += %D%/run_host_files.h

# They deal with the real machine.
HOST_FILES += %D%/run_engine %D%/stored_files

EXTRA_DIST += %D%/README.md
