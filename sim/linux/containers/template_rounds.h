/* SPDX-License-Identifier: Apache-2.0 */
/* Schedules a test template whose commands are on nodes too. It chooses the
 * template and the hosts, and begins each MailboxRound when all hosts have
 * ended the previous one. If only clients have commands, they schedule them. */
#ifndef SEEDBED_TEMPLATE_ROUNDS_H
#define SEEDBED_TEMPLATE_ROUNDS_H

#include "sim/engine/world.h"

typedef struct TemplateRounds TemplateRounds;

/* The caller frees the result with g_free(). */
TemplateRounds *template_rounds_new(void);
/* Returns true if @record has changed something. @complete: the setup is
 * complete. */
bool template_rounds_observe(TemplateRounds *self, World *world,
                             const Record *record, bool complete);
/* Returns true from the first round until the last has ended. */
bool template_rounds_run(const TemplateRounds *self);
/* Returns true if faults have to wait for the first_ command. */
bool template_rounds_hold(const TemplateRounds *self, const Scenario *scenario);

#endif
