/* SPDX-License-Identifier: Apache-2.0 */
/* The texts that this process keeps out of pages, summaries and JUnit files.
 * Its other results have them, and so may have to be private. */
#ifndef SEEDBED_MASK_H
#define SEEDBED_MASK_H

#include <stdbool.h>
#include <stdio.h>

/* Hides @secret from now on, where it stands between @before and @after. Any
 * of its characters may be escaped as in URLs, JSON, HTML, CSV or C, or be
 * replaced as in traces. A part of it is hidden beside dots that show a cut. */
void mask_add(const char *before, const char *secret, const char *after);
/* Shows @text from now on, even if a part of it equals a secret. */
void mask_spare(const char *text);
/* Takes @text, and returns it with stars for secrets. The caller owns that. */
char *mask_text(char *text);
/* Returns how many bytes of @text to keep, at most @most. They do not end with
 * a part of a secret that is too short for mask_text(). A cut without dots
 * needs this. */
size_t mask_cut(const char *text, size_t most);
/* Copies @text to @out, which has @size bytes, and cuts it as mask_cut(). */
void mask_copy(char *out, const char *text, size_t size);
/* Returns true if one of the texts has stars, and they are equal but for
 * secrets. */
bool mask_hides_difference(const char *one, const char *other);
/* Returns a stream to standard output that masks each line. Borrowed. */
FILE *mask_stdout(void);
/* If others cannot read @path, this process has private values from now on. */
void mask_note_source(const char *path);
/* If it has such values, closes @folder to others. Call it before writing. */
void mask_protect(const char *folder);

#endif
