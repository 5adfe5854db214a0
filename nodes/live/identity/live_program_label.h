/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps programs with different replicated services apart. A node halts at an
 * entry of a service that it lacks, so one wrong leader would stop all others.
 *
 * A label such as "cluster with services 0,2" is in the file PROGRAM and in the
 * notes to peers. All programs without services have the same label, because
 * they may work together. */
#ifndef SEEDBED_LIVE_PROGRAM_LABEL_H
#define SEEDBED_LIVE_PROGRAM_LABEL_H

#include "nodes/live/config/live_config.h"

/* Sets the label of @config. @services is NodeSetup.services. */
void live_program_label(LiveConfig *config, const char *name,
                        const char *services);
/* Returns true if nodes of the first release cannot have this program. */
bool live_program_is_new(const LiveConfig *config);
/* Returns the @label of a program in words. The caller frees the result. */
char *live_program_words(const char *label);
/* Returns false and sets @error if the folder must keep its program. It needs
 * no label, so call it before the new program can refuse its settings. */
bool live_program_may_change(const LiveConfig *config, GError **error);
/* Compares the label with that of the locked folder, and stores it in a new
 * one. For LIVE_CHANGE_PROGRAM, it replaces a label with fewer services, or a
 * lost one. On an error, returns false and sets @error: G_OPTION_ERROR if the
 * labels do not fit. */
bool live_program_claim(const LiveConfig *config, GError **error);

#endif
