/* SPDX-License-Identifier: Apache-2.0 */
/* The secrets that this process keeps out of its output. Only whole secrets are
 * found, so mask a text before you cut it, or replace some of its bytes. */
#ifndef SEEDBED_MASK_H
#define SEEDBED_MASK_H

#include <glib.h>

#include "nodes/bytes.h"

/* The most bytes that a secret may take in a text, or 0 without secrets. */
extern size_t mask_reach;
/* True if the user wants to see the secrets. */
extern gboolean mask_disabled;

/* Hides @secret from now on, where it stands between @before and @after. Its
 * characters may be escaped as in URLs, JSON, HTML, CSV, C or a shell. */
void mask_add(const char *before, const char *secret, const char *after);
/* Shows @text from now on, even if a part of it equals a secret. */
void mask_spare(const char *text);

/* Takes @text, and returns it with "***" for each secret, and for the password
 * of any URL. The caller owns the result. */
char *mask_text(char *text);
/* Masks @text, and copies as much as fits into the @size bytes of @out. */
void mask_copy(char *out, const char *text, size_t size);
/* Returns @bytes if they have no secret. Otherwise returns a masked copy, and
 * sets *@copy to it, which the caller frees. */
Slice mask_bytes(Slice bytes, char **copy);
/* Like mask_bytes(), with one star for each byte, so that lengths stay true. */
Slice mask_message(Slice bytes, char **copy);
/* Like mask_bytes(), for a @piece of a stream that follows the bytes @earlier.
 * If it @is_open, it may end in the middle of a secret. Only the first three
 * bytes of that secret can then stay. */
Slice mask_piece(Slice earlier, Slice piece, bool is_open, char **copy);
/* Returns true if one of two kinds of failure has stars, and they are equal but
 * for secrets. A secret that was taken for a number is '#' in a kind. */
bool mask_hides_difference(const char *one, const char *other);

#endif
