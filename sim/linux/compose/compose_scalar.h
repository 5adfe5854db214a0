/* SPDX-License-Identifier: Apache-2.0 */
/* Compose reads an unquoted value of a variable as a truth value, a number or a
 * date, and prints it again. So True becomes true, 1.10 1.1, and 0022 18. */
#ifndef SEEDBED_COMPOSE_SCALAR_H
#define SEEDBED_COMPOSE_SCALAR_H

/* Returns what Compose makes of @text, or NULL if it stays as it is. The caller
 * owns the result. */
char *compose_scalar_text(const char *text);

#endif
