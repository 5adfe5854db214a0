# SPDX-License-Identifier: Apache-2.0
libsim_a_SOURCES += %D%/check_hints.c %D%/check_hints.h
libsim_a_SOURCES += %D%/history.c %D%/history.h
libsim_a_SOURCES += %D%/form.c %D%/form.h
libsim_a_SOURCES += %D%/form_number.c %D%/form_number.h
libsim_a_SOURCES += %D%/history_columns.c %D%/history_columns.h
libsim_a_SOURCES += %D%/history_forms.c %D%/history_forms.h
libsim_a_SOURCES += %D%/history_line.c %D%/history_line.h
libsim_a_SOURCES += %D%/history_reader.c
libsim_a_SOURCES += %D%/history_text.c %D%/history_text.h
libsim_a_SOURCES += %D%/history_token.c %D%/history_token.h
libsim_a_SOURCES += %D%/history_value.c %D%/history_value.h
libsim_a_SOURCES += %D%/unpacked.c %D%/unpacked.h

EXTRA_DIST += %D%/README.md
