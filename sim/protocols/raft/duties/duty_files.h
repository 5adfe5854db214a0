/* SPDX-License-Identifier: Apache-2.0 */
/* A node removes each log file and snapshot once, when it is no longer needed.
 */
#ifndef SEEDBED_DUTY_FILES_H
#define SEEDBED_DUTY_FILES_H

#include "sim/protocols/raft/duties/duty_step.h"

/* @files has a FileInfo for each of them. It is empty before the node starts.
 */
void duty_files_judge(GArray *files, const DutyStep *step);

#endif
