# SPDX-License-Identifier: Apache-2.0
libsim_a_SOURCES += %D%/history.c %D%/history.h
libsim_a_SOURCES += %D%/form.c %D%/form.h
libsim_a_SOURCES += %D%/form_number.c %D%/form_number.h
libsim_a_SOURCES += %D%/history_forms.c %D%/history_forms.h
libsim_a_SOURCES += %D%/history_line.c %D%/history_line.h
libsim_a_SOURCES += %D%/history_reader.c
libsim_a_SOURCES += %D%/linear.c %D%/linear.h
libsim_a_SOURCES += %D%/linear_draw.c %D%/linear_draw.h
libsim_a_SOURCES += %D%/linear_explain.c
libsim_a_SOURCES += %D%/linear_models.c %D%/linear_models.h
libsim_a_SOURCES += %D%/linear_models_kv.c
libsim_a_SOURCES += %D%/linear_models_lease.c
libsim_a_SOURCES += %D%/linear_models_more.c
libsim_a_SOURCES += %D%/linear_models_private.h
libsim_a_SOURCES += %D%/linear_pieces.c
libsim_a_SOURCES += %D%/linear_private.h
libsim_a_SOURCES += %D%/linear_queue.c %D%/linear_queue.h
libsim_a_SOURCES += %D%/linear_search.c %D%/linear_search.h
libsim_a_SOURCES += %D%/linear_search_memory.c
libsim_a_SOURCES += %D%/linear_search_private.h
libsim_a_SOURCES += %D%/linear_search_setup.c
libsim_a_SOURCES += %D%/linear_store.c %D%/linear_store.h
libsim_a_SOURCES += %D%/linear_text.c %D%/linear_text.h
libsim_a_SOURCES += %D%/linear_watch.c
libsim_a_SOURCES += %D%/unpacked.c %D%/unpacked.h

EXTRA_DIST += %D%/README.md
