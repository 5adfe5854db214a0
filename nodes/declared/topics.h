/* SPDX-License-Identifier: Apache-2.0 */
/* The topics of events, and patterns for them. A topic has up to TOPICS_MAX
 * bytes: words of letters, digits, "_" and "-", with dots between them. In a
 * pattern, the word "*" stands for one word, and a last ">" for one or more. */
#ifndef SEEDBED_TOPICS_H
#define SEEDBED_TOPICS_H

#include <stdbool.h>

#define TOPICS_MAX 255u

bool topics_valid(const char *text, bool pattern);
bool topics_match(const char *pattern, const char *topic);

#endif
