/* SPDX-License-Identifier: Apache-2.0 */
/* What the run folder of a finding has beyond that of any run. */
#ifndef SEEDBED_TRY_FILES_H
#define SEEDBED_TRY_FILES_H

#define TRIES_FINDING_FILE "finding.json"
#define TRIES_RECORD_FILE  "tries.json"
/* The member of a finding that says why its run did not repeat. */
#define TRIES_UNREPEATED "unrepeated"
#define TRIES_OTHER_DIGEST                                                     \
    "the run did not repeat, so a replay may not show this; `seedbed verify` " \
    "finds the first difference"

#endif
