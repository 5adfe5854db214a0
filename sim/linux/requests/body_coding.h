/* SPDX-License-Identifier: Apache-2.0 */
/* Undoes the compression of bodies: gzip, deflate, br and zstd. */
#ifndef SEEDBED_BODY_CODING_H
#define SEEDBED_BODY_CODING_H

#include "sim/linux/requests/reader.h"

/* Decodes @body in place, to at most READER_WHOLE_SIZE bytes. @codings is a
 * list as in Content-Encoding. Returns false if only a start of it, or nothing,
 * could be decoded. Then its bytes go into @hash. */
bool body_coding_undo(const char *codings, GString *body, uint64_t *hash);

#endif
