# SPDX-License-Identifier: Apache-2.0
libsim_a_SOURCES += %D%/findings.c %D%/findings.h %D%/findings_output.c
libsim_a_SOURCES += %D%/findings_export.c %D%/findings_print.c
libsim_a_SOURCES += %D%/page/findings_overview.c %D%/page/findings_overview.h
libsim_a_SOURCES += %D%/page/findings_page.c %D%/page/findings_page.h
libsim_a_SOURCES += %D%/page/sequence.c %D%/page/sequence.h
libsim_a_SOURCES += %D%/page/sequence_draw.c
%D%/page/findings_page.$(OBJEXT): sim/report/report_assets.h

EXTRA_DIST += %D%/README.md
