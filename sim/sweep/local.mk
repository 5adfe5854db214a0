# SPDX-License-Identifier: Apache-2.0
libsim_a_SOURCES += %D%/merge/merge.c %D%/merge/merge.h
libsim_a_SOURCES += %D%/merge/merge_failures.c
libsim_a_SOURCES += %D%/merge/merge_part.c %D%/merge/merge_part.h
libsim_a_SOURCES += %D%/merge/merge_print.c
libsim_a_SOURCES += %D%/merge/merge_private.h
libsim_a_SOURCES += %D%/merge/merge_seeds.c
libsim_a_SOURCES += %D%/merge/merge_sums.c
libsim_a_SOURCES += %D%/merge/merge_tables.c
libsim_a_SOURCES += %D%/database/results.c %D%/database/results.h
libsim_a_SOURCES += %D%/database/results_coverage.c
libsim_a_SOURCES += %D%/database/results_criteria.c
libsim_a_SOURCES += %D%/database/results_schema.c
libsim_a_SOURCES += %D%/database/results_owner.c %D%/database/results_owner.h
libsim_a_SOURCES += %D%/database/results_points.c %D%/database/results_points.h
libsim_a_SOURCES += %D%/database/results_known.c %D%/database/results_known.h
libsim_a_SOURCES += %D%/summary/sweep_known.c %D%/summary/sweep_known.h
libsim_a_SOURCES += %D%/sweep_points.c
libsim_a_SOURCES += %D%/database/results_private.h
libsim_a_SOURCES += %D%/database/results_properties.c
libsim_a_SOURCES += %D%/database/results_query.c
libsim_a_SOURCES += %D%/database/results_rates.c
libsim_a_SOURCES += %D%/database/results_reached.c
libsim_a_SOURCES += %D%/sweep.c %D%/sweep.h
libsim_a_SOURCES += %D%/sweep_claim.c
libsim_a_SOURCES += %D%/summary/sweep_compare.c %D%/summary/sweep_compare.h
libsim_a_SOURCES += %D%/summary/sweep_junit_csv.c %D%/summary/sweep_junit_csv.h
libsim_a_SOURCES += %D%/database/sweep_conditions.c %D%/database/sweep_conditions.h
libsim_a_SOURCES += %D%/sweep_folder.c %D%/sweep_folder.h
libsim_a_SOURCES += %D%/pictures/sweep_grid.c %D%/pictures/sweep_grid.h
libsim_a_SOURCES += %D%/sweep_job.c %D%/sweep_job.h
libsim_a_SOURCES += %D%/summary/sweep_json.c
libsim_a_SOURCES += %D%/sweep_against.c %D%/sweep_against.h
libsim_a_SOURCES += %D%/pictures/sweep_plot.c %D%/pictures/sweep_plot.h
libsim_a_SOURCES += %D%/pictures/sweep_plot_cdf.c %D%/pictures/sweep_plot_keys.c
libsim_a_SOURCES += %D%/pictures/sweep_plot_paired.c
libsim_a_SOURCES += %D%/pictures/sweep_plot_private.h
libsim_a_SOURCES += %D%/sweep_private.h
libsim_a_SOURCES += %D%/sweep_progress.c %D%/sweep_progress.h
libsim_a_SOURCES += %D%/summary/sweep_summary.c %D%/summary/sweep_summary.h
libsim_a_SOURCES += %D%/summary/sweep_summary_print.c
libsim_a_SOURCES += %D%/pictures/sweep_plot_caption.c
libsim_a_SOURCES += %D%/summary/sweep_table.c %D%/summary/sweep_table.h
libsim_a_SOURCES += %D%/summary/sweep_service.c %D%/summary/sweep_service.h
libsim_a_SOURCES += %D%/summary/sweep_lower_bounds.c %D%/summary/sweep_lower_bounds.h
libsim_a_SOURCES += %D%/summary/sweep_choice.c %D%/summary/sweep_choice.h
libsim_a_SOURCES += %D%/summary/sweep_columns.c %D%/summary/sweep_columns.h
libsim_a_SOURCES += %D%/summary/sweep_estimate.c %D%/summary/sweep_estimate.h
libsim_a_SOURCES += %D%/pictures/sweep_key_words.c %D%/pictures/sweep_key_words.h
libsim_a_SOURCES += %D%/report/sweep_report.c %D%/report/sweep_report.h
libsim_a_SOURCES += %D%/report/sweep_report_conditions.c
libsim_a_SOURCES += %D%/report/sweep_report_failures.c
libsim_a_SOURCES += %D%/report/sweep_report_private.h
libsim_a_SOURCES += %D%/report/sweep_report_tables.c
libsim_a_SOURCES += %D%/sweep_take.c
libsim_a_SOURCES += %D%/sweep_vary.c %D%/sweep_vary.h

%D%/report/sweep_report.$(OBJEXT): sim/report/report_assets.h

# They deal with the real machine.
HOST_FILES += %D%/database/results
HOST_FILES += %D%/database/results_owner
HOST_FILES += %D%/sweep
HOST_FILES += %D%/sweep_folder
HOST_FILES += %D%/sweep_job
HOST_FILES += %D%/sweep_against

EXTRA_DIST += %D%/README.md
