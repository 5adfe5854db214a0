# SPDX-License-Identifier: Apache-2.0
UNIT_TESTS += %D%/test_tlv
UNIT_TESTS += %D%/test_tlv_record
tests_helpers_libhelpers_a_SOURCES += %D%/tlv_samples.c %D%/tlv_samples.h \
	%D%/tlv_samples.def
