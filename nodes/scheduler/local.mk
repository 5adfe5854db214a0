# SPDX-License-Identifier: Apache-2.0
libnodes_a_SOURCES += %D%/backfill.c %D%/backfill.h
libnodes_a_SOURCES += %D%/backlog.c %D%/backlog.h
libnodes_a_SOURCES += %D%/board.c %D%/board.h %D%/board_inspect.c
libnodes_a_SOURCES += %D%/cron.c %D%/cron.h
libnodes_a_SOURCES += %D%/dispatch.c %D%/dispatch.h
libnodes_a_SOURCES += %D%/fit.c %D%/fit.h
libnodes_a_SOURCES += %D%/lifecycle.c %D%/lifecycle.h
libnodes_a_SOURCES += %D%/lifecycle_attempt.c
libnodes_a_SOURCES += %D%/lifecycle_private.h
libnodes_a_SOURCES += %D%/lifecycle_submit.c
libnodes_a_SOURCES += %D%/listing.c %D%/listing.h
libnodes_a_SOURCES += %D%/scheduler.c %D%/scheduler.h
libnodes_a_SOURCES += %D%/scheduler_keys.c
libnodes_a_SOURCES += %D%/scheduler_lead.c
libnodes_a_SOURCES += %D%/task_client.c %D%/task_client.h
libnodes_a_SOURCES += %D%/task_load.c %D%/task_load.h
libnodes_a_SOURCES += %D%/task_options.c %D%/task_options.h
libnodes_a_SOURCES += %D%/task_wire.c %D%/task_wire.h
libnodes_a_SOURCES += %D%/time_zone.c %D%/time_zone.h

EXTRA_DIST += %D%/README.md
