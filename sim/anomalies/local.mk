# SPDX-License-Identifier: Apache-2.0
libsim_a_SOURCES += %D%/anomalies.c %D%/anomalies.h
libsim_a_SOURCES += %D%/anomalies_private.h
libsim_a_SOURCES += %D%/anomaly_draw.c %D%/anomaly_draw.h
libsim_a_SOURCES += %D%/anomaly_kind.c %D%/anomaly_kind.h
libsim_a_SOURCES += %D%/anomaly_options.c %D%/anomaly_options.h
libsim_a_SOURCES += %D%/anomaly_text.c %D%/anomaly_text.h
libsim_a_SOURCES += %D%/bank_model.c
libsim_a_SOURCES += %D%/dependency_cycles.c
libsim_a_SOURCES += %D%/dependency_graph.c %D%/dependency_graph.h
libsim_a_SOURCES += %D%/item_table.c %D%/item_table.h
libsim_a_SOURCES += %D%/kafka_model.c
libsim_a_SOURCES += %D%/long_fork_model.c
libsim_a_SOURCES += %D%/set_full_model.c
libsim_a_SOURCES += %D%/term.c %D%/term.h
libsim_a_SOURCES += %D%/transactions.c %D%/transactions.h
libsim_a_SOURCES += %D%/transactions_atomic.c %D%/transactions_edges.c

EXTRA_DIST += %D%/README.md
