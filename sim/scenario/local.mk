# SPDX-License-Identifier: Apache-2.0
libsim_a_SOURCES += %D%/catalogue.c %D%/catalogue.h
libsim_a_SOURCES += %D%/faults.def
libsim_a_SOURCES += %D%/mutation.c %D%/mutation.h
libsim_a_SOURCES += %D%/nemesis.c %D%/nemesis.h
libsim_a_SOURCES += %D%/plan.c %D%/plan.h
libsim_a_SOURCES += %D%/plan_draw.c %D%/plan_draw.h
libsim_a_SOURCES += %D%/plans/plan_order.c %D%/plans/plan_order.h
libsim_a_SOURCES += %D%/plan_read.c %D%/plan_read.h
libsim_a_SOURCES += %D%/plans/plan_words.c %D%/plans/plan_words.h
libsim_a_SOURCES += %D%/scenario.c %D%/scenario.h %D%/scenario.def
libsim_a_SOURCES += %D%/scenario_addresses.c %D%/scenario_addresses.h
libsim_a_SOURCES += %D%/scenario_chaos.c %D%/scenario_chaos.h
libsim_a_SOURCES += %D%/plans/scenario_clock.c
libsim_a_SOURCES += %D%/scenario_command.c %D%/scenario_command.h
libsim_a_SOURCES += %D%/scenario_groups.c
libsim_a_SOURCES += %D%/scenario_input.c %D%/scenario_input.h
libsim_a_SOURCES += %D%/scenario_keys.c %D%/scenario_keys.h
libsim_a_SOURCES += %D%/manual/scenario_manual.c %D%/manual/scenario_manual.h
libsim_a_SOURCES += %D%/scenario_name.c %D%/scenario_name.h
libsim_a_SOURCES += %D%/scenario_programs.c %D%/scenario_programs.h
libsim_a_SOURCES += %D%/scenario_read.c %D%/scenario_read.h
libsim_a_SOURCES += %D%/scenario_read_private.h
libsim_a_SOURCES += %D%/scenario_read_words.c
libsim_a_SOURCES += %D%/scenario_script.c %D%/scenario_script.h
libsim_a_SOURCES += %D%/scenario_share.c %D%/scenario_share.h
libsim_a_SOURCES += %D%/scenario_set.c %D%/scenario_set.h
libsim_a_SOURCES += %D%/scenario_text.c %D%/scenario_text.h
libsim_a_SOURCES += %D%/scenario_value.c %D%/scenario_value.h
libsim_a_SOURCES += %D%/scenario_waits.c %D%/scenario_waits.h
libsim_a_SOURCES += %D%/selector.c %D%/selector.h
libsim_a_SOURCES += %D%/shared_start.c %D%/shared_start.h
libsim_a_SOURCES += %D%/yaml/yaml_tree.c %D%/yaml/yaml_tree.h
libsim_a_SOURCES += %D%/yaml/yaml_tree_anchor.c
libsim_a_SOURCES += %D%/yaml/yaml_tree_private.h
libsim_a_SOURCES += %D%/yaml/yaml_tree_problem.c
libsim_a_SOURCES += %D%/yaml/yaml_tree_set.c
libsim_a_SOURCES += %D%/yaml/yaml_tree_unfold.c

# They deal with the real machine.
HOST_FILES += %D%/catalogue

EXTRA_DIST += %D%/README.md
