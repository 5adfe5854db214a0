/* SPDX-License-Identifier: Apache-2.0 */
/* Says how a piece of a TCP stream begins, in the words of HTTP, Redis or
 * PostgreSQL: "POST /orders {...}", "SET a 1", "SELECT 1". */
#ifndef SEEDBED_FIRST_WORDS_H
#define SEEDBED_FIRST_WORDS_H

#include <glib.h>

#include "nodes/node.h"

/* Appends one line of about 200 printable ASCII characters at most. The
 * protocol is recognised by @bytes alone, on any port. Other plain text is
 * shown as it is. Returns false and appends nothing for all other bytes.
 * @to_opener is true if the server sent them. Secrets are masked. */
bool first_words(GString *out, Slice bytes, bool to_opener);
/* Returns the start of @bytes that has the same first words as all of them. */
Slice first_words_part(Slice bytes);
/* Returns the password, if a client's @bytes begin with a login of Redis,
 * PostgreSQL or SMTP. Otherwise the result is empty. */
Slice first_words_password(Slice bytes);

#endif
