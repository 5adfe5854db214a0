# SPDX-License-Identifier: Apache-2.0
libsim_a_SOURCES += %D%/canvas.c %D%/canvas.h
libsim_a_SOURCES += %D%/gnuplot.c %D%/gnuplot.h
libsim_a_SOURCES += %D%/plot.c %D%/plot.h
libsim_a_SOURCES += %D%/report.c %D%/report.h
libsim_a_SOURCES += %D%/report_command.c %D%/report_command.h
libsim_a_SOURCES += %D%/report_data.c %D%/report_data.h
libsim_a_SOURCES += %D%/report_diagram.c %D%/report_diagram.h
libsim_a_SOURCES += %D%/report_diagram_arrows.c %D%/report_diagram_private.h
libsim_a_SOURCES += %D%/report_event.c %D%/report_event.h
libsim_a_SOURCES += %D%/report_log.c %D%/report_log.h
libsim_a_SOURCES += %D%/report_log_compare.c %D%/report_log_compare.h
libsim_a_SOURCES += %D%/report_others.c %D%/report_others.h
libsim_a_SOURCES += %D%/report_steps.c %D%/report_steps.h
libsim_a_SOURCES += %D%/report_story.c %D%/report_story.h
libsim_a_SOURCES += %D%/report_tables.c %D%/report_tables.h
libsim_a_SOURCES += %D%/report_tests.c %D%/report_tests.h
libsim_a_SOURCES += %D%/report_timeline.c %D%/report_timeline.h
libsim_a_SOURCES += %D%/report_words.c %D%/report_words.h
libsim_a_SOURCES += %D%/chart_layout.c %D%/chart_layout.h
libsim_a_SOURCES += %D%/plot_chart.c %D%/plot_chart.h
libsim_a_SOURCES += %D%/plot_latency.c %D%/plot_latency.h
libsim_a_SOURCES += %D%/report_chart.c %D%/report_chart.h

# They deal with the real machine.
HOST_FILES += %D%/gnuplot
HOST_FILES += %D%/plot

# The style sheet and the scripts of a report, as texts for C.
EXTRA_DIST += %D%/findings.css %D%/report.css %D%/report.js %D%/report_log.js
EXTRA_DIST += %D%/report_steps.js %D%/report_steps_diagram.js %D%/report_steps_model.js
BUILT_SOURCES += %D%/report_assets.h
CLEANFILES += %D%/report_assets.h
%D%/report_assets.h: %D%/findings.css %D%/report.css %D%/report.js %D%/report_log.js \
		%D%/report_steps.js %D%/report_steps_diagram.js %D%/report_steps_model.js
	$(AM_V_GEN)$(MKDIR_P) %D% && { \
	  echo '/* Generated from the style sheet and the scripts. */'; \
	  for asset in STYLE:report.css SCRIPT:report.js LOG:report_log.js \
	      STEPS:report_steps.js STEPS_MODEL:report_steps_model.js \
	      STEPS_DIAGRAM:report_steps_diagram.js FINDINGS:findings.css; do \
	    printf '#define REPORT_ASSETS_%s \\\n' "$${asset%:*}"; \
	    sed 's/[\\"?]/\\&/g; s/^/"/; s/$$/\\n" \\/' "$(srcdir)/%D%/$${asset#*:}"; \
	    echo '""'; \
	  done; } >$@.tmp && mv $@.tmp $@
%D%/report.$(OBJEXT) %D%/report_log.$(OBJEXT) %D%/report_steps.$(OBJEXT): %D%/report_assets.h

EXTRA_DIST += %D%/README.md
