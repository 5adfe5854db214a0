/* SPDX-License-Identifier: Apache-2.0 */
/* One server that never fails. It carries out the requests that leaders have
 * taken, in the order in which they are committed. The cluster must give the
 * same answers. */
#ifndef SEEDBED_DUTY_IDEAL_H
#define SEEDBED_DUTY_IDEAL_H

#include "sim/protocols/raft/duties/duty_step.h"

typedef struct DutyIdeal DutyIdeal;

DutyIdeal *duty_ideal_new(const Service *service);
void duty_ideal_free(DutyIdeal *ideal);
/* A leader takes @request as entry @index. */
void duty_ideal_propose(DutyIdeal *ideal, const DutyStep *step, uint64_t index,
                        const DutyRequest *request);
/* Carries out the entries that this step is the first to commit. */
void duty_ideal_commit(DutyIdeal *ideal, const DutyStep *step);
/* Returns the answer to the committed entry @index, without an id. Only its
 * leader asks, once. The caller releases the value. */
ServiceReply duty_ideal_answer(DutyIdeal *ideal, const DutyStep *step,
                               uint64_t index);

#endif
