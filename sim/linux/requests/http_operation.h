/* SPDX-License-Identifier: Apache-2.0 */
/* Finds out what a request of HTTP does, where its method does not tell. */
#ifndef SEEDBED_HTTP_OPERATION_H
#define SEEDBED_HTTP_OPERATION_H

#include "sim/linux/requests/reader.h"

/* Completes the names and the role of a request, after its body. */
void http_operation_name(ReaderMessage *message);
/* Returns false if the name of @procedure says that it only reads. */
bool http_operation_writes(const char *procedure);

#endif
