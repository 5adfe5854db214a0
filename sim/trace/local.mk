# SPDX-License-Identifier: Apache-2.0
libsim_a_SOURCES += %D%/cause.c %D%/cause.h
libsim_a_SOURCES += %D%/digest.c %D%/digest.h
libsim_a_SOURCES += %D%/digest_fields.c %D%/digest_fields.h
libsim_a_SOURCES += %D%/last_step.c %D%/last_step.h
libsim_a_SOURCES += %D%/perfetto_writer.c %D%/perfetto_writer.h
libsim_a_SOURCES += %D%/recent_records.c %D%/recent_records.h
libsim_a_SOURCES += %D%/record_difference.c %D%/record_difference.h
libsim_a_SOURCES += %D%/situation.c %D%/situation.h
libsim_a_SOURCES += %D%/fault_names.c %D%/fault_names.h
libsim_a_SOURCES += %D%/first_words.c %D%/first_words.h
libsim_a_SOURCES += %D%/story.c %D%/story.h
libsim_a_SOURCES += %D%/trace.c %D%/trace.h
libsim_a_SOURCES += %D%/trace_binary.c %D%/trace_binary.h
libsim_a_SOURCES += %D%/trace_fact.c %D%/trace_fact.h
libsim_a_SOURCES += %D%/trace_label.c %D%/trace_label.h
libsim_a_SOURCES += %D%/trace_line.c %D%/trace_line.h
libsim_a_SOURCES += %D%/trace_perfetto.c %D%/trace_perfetto.h
libsim_a_SOURCES += %D%/trace_perfetto_private.h
libsim_a_SOURCES += %D%/trace_perfetto_tracks.c
libsim_a_SOURCES += %D%/trace_probe.c %D%/trace_probe.h
libsim_a_SOURCES += %D%/trace_record.c %D%/trace_record.h
libsim_a_SOURCES += %D%/trace_shiviz.c %D%/trace_shiviz.h
libsim_a_SOURCES += %D%/trace_talk.c %D%/trace_talk.h
libsim_a_SOURCES += %D%/trace_text.c %D%/trace_text.h
libsim_a_SOURCES += %D%/trace_perfetto_charts.c

EXTRA_DIST += %D%/README.md
