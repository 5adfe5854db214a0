/* SPDX-License-Identifier: Apache-2.0 */
/* The texts that this process keeps out of pages, summaries and JUnit files. */
#ifndef SEEDBED_MASK_H
#define SEEDBED_MASK_H

#include <stdio.h>

/* Hides @secret from now on, where it stands between @before and @after. */
void mask_add(const char *before, const char *secret, const char *after);
/* Takes @text, and returns it with stars for secrets. The caller owns that. */
char *mask_text(char *text);
/* Returns a stream to standard output that masks each line. Borrowed. */
FILE *mask_stdout(void);

#endif
