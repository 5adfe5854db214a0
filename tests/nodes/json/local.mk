# SPDX-License-Identifier: Apache-2.0
UNIT_TESTS += %D%/test_message_json
%D%/test_message_json.$(OBJEXT): %D%/sample.pb-c.c proto/call.pb-c.h
# As users compile their messages.
%D%/test_message_json.$(OBJEXT): private UNION_CFLAGS =
%D%/sample.pb-c.c: %D%/sample.proto
	$(AM_V_GEN)$(PROTOC) --plugin=protoc-gen-c=$(PROTOC_GEN_C) \
	  --proto_path=$(top_srcdir) --c_out=$(top_builddir) \
	  $(top_srcdir)/%D%/sample.proto
CLEANFILES += %D%/sample.pb-c.c %D%/sample.pb-c.h
EXTRA_DIST += %D%/sample.proto
