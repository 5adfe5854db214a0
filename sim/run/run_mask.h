/* SPDX-License-Identifier: Apache-2.0 */
/* Masks what programs print, before any observer reads it. Programs, their
 * patterns under `log`, the world and the digest have the real bytes. */
#ifndef SEEDBED_RUN_MASK_H
#define SEEDBED_RUN_MASK_H

#include "sim/engine/record.h"

/* Gives mask.h the passwords that are sent in @record. Returns @record, or a
 * copy without secrets in its output that is valid until the next call. Call it
 * for each record of a run, in their order. */
const Record *run_mask_record(const Record *record);

#endif
