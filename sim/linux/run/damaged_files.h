/* SPDX-License-Identifier: Apache-2.0 */
/* Links an error that names a file to the power loss that damaged the file. */
#ifndef SEEDBED_DAMAGED_FILES_H
#define SEEDBED_DAMAGED_FILES_H

#include "sim/linux/run/explanation.h"

typedef struct DamagedFiles DamagedFiles;

/* Borrows @explanation, which must see each record first. The caller owns the
 * result. */
DamagedFiles *damaged_files_new(const Explanation *explanation);
void damaged_files_free(DamagedFiles *self);
void damaged_files_observe(DamagedFiles *self, const Record *record);
/* Explains the last such error of each host, first that of @failed, which may
 * be 0. */
void damaged_files_explain(DamagedFiles *self, NodeId failed,
                           ExplanationText *result);

#endif
