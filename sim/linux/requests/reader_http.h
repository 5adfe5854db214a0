/* SPDX-License-Identifier: Apache-2.0 */
/* The meaning of a message, which is the same in all versions of HTTP. */
#ifndef SEEDBED_READER_HTTP_H
#define SEEDBED_READER_HTTP_H

#include "sim/linux/requests/reader.h"

void reader_http_header(ReaderMessage *message, const char *name,
                        const char *value);
/* Call one of these two after the headers. A request's target has its URL. */
void reader_http_request(ReaderMessage *message, const char *method);
void reader_http_answer(ReaderMessage *message, unsigned code);
void reader_http_body(ReaderMessage *message, Slice bytes);
/* Completes @message after its body. */
void reader_http_end(ReaderMessage *message);

#endif
