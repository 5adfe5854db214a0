/* SPDX-License-Identifier: Apache-2.0 */
/* Reads PostgreSQL's protocol 3. A request ends with Query or Sync, and its
 * answer with ReadyForQuery. The whole login is one request. */
#include <string.h>

#include "sim/requests/reader.h"

/* The upper half of the code in a client's first message. */
#define CODE_START   3u
#define CODE_SPECIAL 1234u /* asks for encryption, or cancels a query */

/* Classes and codes of SQLSTATE: connections, resources, the operator, the
 * system; a standby, an unknown outcome, a lock's time-out. */
#define UNAVAILABLE_CLASSES "08 53 57 58"
#define UNAVAILABLE_CODES   "25006 40003 55P03"

typedef struct Postgres {
    bool started;           /* the client has sent its StartupMessage */
    GHashTable *statements; /* name -> its SQL; NULL before the first */
} Postgres;

static uint32_t
number_at(Slice bytes, size_t at)
{
    uint32_t number;

    g_assert(at + sizeof number <= bytes.size);
    memcpy(&number, bytes.data + at, sizeof number);
    return GUINT32_FROM_BE(number);
}

/* Takes a text and its NUL from the start of @body. The caller owns it. */
static char *
take_text(Slice *body)
{
    size_t size = strnlen((const char *)body->data, body->size);
    char *text = g_strndup((const char *)body->data, size);

    *body = slice_sub(*body, MIN(size + 1, body->size), body->size);
    return text;
}

static bool
knows(Slice bytes, bool from_server)
{
    return !from_server && bytes.size >= 8 &&
           number_at(bytes, 0) == bytes.size &&
           (number_at(bytes, 4) >> 16 == CODE_START ||
            number_at(bytes, 4) >> 16 == CODE_SPECIAL);
}

static void
read_request(Postgres *postgres, int type, Slice body, ReaderMessage *message)
{
    g_autofree char *first = take_text(&body), *second = take_text(&body);

    if (postgres->statements == NULL) {
        postgres->statements =
            g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);
    }
    if (type == 'Q') {
        reader_add_sql(message, slice_text(first));
    } else if (type == 'P') {
        g_hash_table_insert(postgres->statements, g_steal_pointer(&first),
                            g_steal_pointer(&second));
        message->begun = true;
    } else if (type == 'B') {
        const char *sql = g_hash_table_lookup(postgres->statements, second);

        reader_add_sql(message, slice_text(sql ?: second));
        reader_add(message, body);
    }
    /* The server ignores a Sync during COPY, so it is no request by itself. */
    message->complete = type == 'Q' || (type == 'S' && message->begun);
}

static void
read_error(Slice body, ReaderMessage *message)
{
    while (body.size > 1) {
        g_autofree char *field = take_text(&body);

        if (field[0] == 'C') {
            g_autofree char *class = g_strndup(field + 1, 2);

            reader_append(message->title, sizeof message->title,
                          slice_text(field + 1));
            message->status =
                reader_is_among(class, UNAVAILABLE_CLASSES) ||
                        reader_is_among(field + 1, UNAVAILABLE_CODES)
                    ? READER_UNAVAILABLE
                    : READER_REJECTED;
        }
        message->complete |= reader_is_among(field, "VFATAL VPANIC SFATAL");
    }
}

static void
read_answer(int type, Slice body, ReaderMessage *message)
{
    static const char no_rows[] = "SELECT 0";

    if (type == 'D' || type == 'C') {
        reader_add(message, body);
    }
    if (type == 'E') {
        read_error(body, message);
    } else if (type == 'C' && body.size == sizeof no_rows &&
               memcmp(body.data, no_rows, body.size) == 0) {
        message->status = READER_MISSING;
    }
    message->complete |= type == 'Z';
}

static size_t
read_part(void *state, bool from_server, Slice bytes, ReaderMessage *message)
{
    Postgres *postgres = state;
    size_t size;

    if (!postgres->started && from_server) {
        return bytes.data[0] == 'N' ? 1 : READER_STRANGE; /* no encryption */
    }
    if (!postgres->started) {
        if (!knows(bytes, false)) {
            return READER_STRANGE;
        }
        g_strlcpy(message->title, "the login", sizeof message->title);
        message->begun = true;
        message->complete = postgres->started =
            number_at(bytes, 4) >> 16 == CODE_START;
        return bytes.size;
    }
    if (bytes.size < 5) {
        return 0;
    }
    size = (size_t)number_at(bytes, 1) + 1;
    if (size < 5 || size > bytes.size) {
        return size < 5 ? READER_STRANGE : 0;
    }
    if (from_server) {
        read_answer(bytes.data[0], slice_sub(bytes, 5, size - 5), message);
    } else {
        read_request(postgres, bytes.data[0], slice_sub(bytes, 5, size - 5),
                     message);
    }
    return size;
}

static void
clear(void *state)
{
    g_clear_pointer(&((Postgres *)state)->statements, g_hash_table_unref);
}

const Reader reader_postgres = {knows, sizeof(Postgres), clear, read_part,
                                "postgres"};
