# SPDX-License-Identifier: Apache-2.0
libnodes_a_SOURCES += %D%/job_client.c %D%/job_client.h
libnodes_a_SOURCES += %D%/job_columns.c %D%/job_columns.h
libnodes_a_SOURCES += %D%/job_csv.c
libnodes_a_SOURCES += %D%/job_reader.c %D%/job_reader.h
libnodes_a_SOURCES += %D%/job_slurm.c %D%/job_slurm.h
libnodes_a_SOURCES += %D%/job_swf.c
libnodes_a_SOURCES += %D%/job_trace.c %D%/job_trace.h
libnodes_a_SOURCES += %D%/job_value.c %D%/job_value.h

EXTRA_DIST += %D%/README.md
