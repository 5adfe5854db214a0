/* SPDX-License-Identifier: Apache-2.0 */
/* The templates of seedbed-pub, such as {{Count}}. */
#ifndef SEEDBED_PUB_TEMPLATE_H
#define SEEDBED_PUB_TEMPLATE_H

#include <glib.h>
#include <stdbool.h>
#include <stdint.h>

/* Sets @out to @text with its templates filled in for message @count. Returns
 * NULL, or a complaint if a template is wrong. */
const char *stencil_fill(GString *out, const char *text, uint64_t count);

#endif
