# SPDX-License-Identifier: Apache-2.0
# libFuzzer targets. All that they call is instrumented: --enable-fuzz.
FUZZERS =
FUZZERS += %D%/fuzz_broker
FUZZERS += %D%/fuzz_compose
FUZZERS += %D%/fuzz_control
FUZZERS += %D%/fuzz_conversation
FUZZERS += %D%/fuzz_frame
FUZZERS += %D%/fuzz_history
FUZZERS += %D%/fuzz_image
%C%_fuzz_image_LDADD = $(LDADD) $(ARCHIVE_LIBS)
FUZZERS += %D%/fuzz_job_trace
FUZZERS += %D%/fuzz_kv_request
FUZZERS += %D%/fuzz_linear
FUZZERS += %D%/fuzz_live_frame
FUZZERS += %D%/fuzz_netem
FUZZERS += %D%/fuzz_plan
FUZZERS += %D%/fuzz_raft_wire
FUZZERS += %D%/fuzz_report
FUZZERS += %D%/fuzz_scenario
FUZZERS += %D%/fuzz_tasks
FUZZERS += %D%/fuzz_test_report
FUZZERS += %D%/fuzz_tlv
FUZZERS += %D%/fuzz_toml
%C%_fuzz_toml_LDADD = libmycelium.a $(LDADD)
FUZZERS += %D%/fuzz_trace
FUZZERS += %D%/fuzz_web
EXTRA_PROGRAMS += $(FUZZERS)
%D%/%: LTO_LINK = -fsanitize=fuzzer

EXTRA_DIST += %D%/README.md %D%/seeds
