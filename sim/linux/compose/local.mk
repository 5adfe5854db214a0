# SPDX-License-Identifier: Apache-2.0
libsim_a_SOURCES += %D%/compose.c %D%/compose.h
libsim_a_SOURCES += %D%/compose_build.c %D%/compose_build.h
libsim_a_SOURCES += %D%/compose_container.c %D%/compose_container.h
libsim_a_SOURCES += %D%/compose_date.c %D%/compose_date.h
libsim_a_SOURCES += %D%/compose_host.c %D%/compose_host.h
libsim_a_SOURCES += %D%/compose_keys.c %D%/compose_keys.h
libsim_a_SOURCES += %D%/compose_keys.def
libsim_a_SOURCES += %D%/compose_mounts.c %D%/compose_mounts.h
libsim_a_SOURCES += %D%/compose_networks.c %D%/compose_networks.h
libsim_a_SOURCES += %D%/compose_options.c %D%/compose_options.h
libsim_a_SOURCES += %D%/compose_plugin.c
libsim_a_SOURCES += %D%/compose_project.c %D%/compose_project.h
libsim_a_SOURCES += %D%/compose_scalar.c %D%/compose_scalar.h
libsim_a_SOURCES += %D%/compose_service.c %D%/compose_service.h
libsim_a_SOURCES += %D%/compose_storage.c %D%/compose_storage.h
libsim_a_SOURCES += %D%/compose_tests.c %D%/compose_tests.h
libsim_a_SOURCES += %D%/compose_tree.c %D%/compose_tree.h
libsim_a_SOURCES += %D%/compose_variables.c %D%/compose_variables.h
libsim_a_SOURCES += %D%/workflow_job.c %D%/workflow_job.h
libsim_a_SOURCES += %D%/workflow_value.c %D%/workflow_value.h

# They deal with the real machine.
HOST_FILES += %D%/compose_mounts
HOST_FILES += %D%/compose_variables

EXTRA_DIST += %D%/README.md
