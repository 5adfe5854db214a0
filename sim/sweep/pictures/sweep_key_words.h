/* SPDX-License-Identifier: Apache-2.0 */
/* Words for the keys of a scenario, for axes and legends. */
#ifndef SEEDBED_SWEEP_KEY_WORDS_H
#define SEEDBED_SWEEP_KEY_WORDS_H

#include <glib.h>

/* Returns "election time-out" for "nodes.config.election_timeout". Any key gets
 * words, also a setting of the user's program. The caller owns them. */
char *sweep_key_words(const char *key);
/* Replaces "KEY=" in @text with "WORDS = ", where it begins a word. */
void sweep_key_words_replace(GString *text, const char *key);

#endif
