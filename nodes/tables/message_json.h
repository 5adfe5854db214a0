/* SPDX-License-Identifier: Apache-2.0 */
/* Messages of protobuf-c as JSON.
 *
 * Fields have their declared names. Integers are numbers, and are also read
 * from strings. Enums are their names in lower case, bytes are base64, and maps
 * are objects. A message seedbed.call.Json is the value in its text. All fields
 * are written, except for absent messages and members of a oneof.
 *
 * A uint64 named duration, interval, lease, timeout, ttl, wait, within or *_ns
 * is also read from a text such as "5 s", as nanoseconds. */
#ifndef SEEDBED_MESSAGE_JSON_H
#define SEEDBED_MESSAGE_JSON_H

#include <glib.h>

#include "nodes/tables/arena.h"

/* Returns a message of @type in @arena. An empty @text means {}. If @text is
 * not JSON, has an unknown field or a wrong value, returns NULL with one line
 * in @error. */
void *message_json_read(const ProtobufCMessageDescriptor *type, Slice text,
                        Arena *arena, char *error, size_t error_size);
/* Appends @message to @out. The result is valid JSON for any message. */
void message_json_write(const void *message, GString *out);
bool message_json_is_map(const ProtobufCFieldDescriptor *field);
bool message_json_is_duration(const ProtobufCFieldDescriptor *field);

#endif
