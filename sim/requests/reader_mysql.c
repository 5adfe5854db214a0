/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the protocol of MySQL and MariaDB. The first packet of an answer has
 * its status. Each further packet counts as an answer without a request. */
#include "sim/requests/reader.h"

#define HEAD_SIZE 4u /* the size of the body, and a sequence number */
#define GREETING  10
#define ERROR     0xff

/* Capabilities in the first two bytes of a login, which hide all that follows.
 */
#define COMPRESSES 0x0020u
#define ENCRYPTS   0x0800u

/* Too many connections, Galera is not ready, a shutdown, a failed commit, a
 * lock's time-out, a read-only server, and interrupted queries. */
#define UNAVAILABLE "1040 1047 1053 1180 1205 1290 1317 1836 1927 1969 3024"

enum {
    QUIT = 1,
    QUERY = 3,
    PREPARE = 22,
    EXECUTE,
    SEND_LONG_DATA,
    CLOSE_STATEMENT
};

typedef struct Mysql {
    bool logs_in;           /* the client has sent its first packet */
    bool asked;             /* the last packet was the server's */
    GBytes *preparing;      /* the SQL that waits for its id, or NULL */
    GHashTable *statements; /* id -> GBytes; NULL before the first packet */
} Mysql;

/* Bytes behind the end count as 0. */
static uint32_t
number_at(Slice bytes, size_t at, size_t size)
{
    uint32_t number = 0;

    for (size_t i = 0; i < size && at + i < bytes.size; i++) {
        number |= (uint32_t)bytes.data[at + i] << 8 * i;
    }
    return number;
}

static bool
knows(Slice bytes, bool from_server)
{
    return from_server && bytes.size > HEAD_SIZE &&
           number_at(bytes, 0, HEAD_SIZE) == bytes.size - HEAD_SIZE &&
           (bytes.data[HEAD_SIZE] == GREETING ||
            bytes.data[HEAD_SIZE] == ERROR);
}

static void
read_command(Mysql *mysql, Slice body, ReaderMessage *message)
{
    unsigned type = number_at(body, 0, 1);
    Slice rest = slice_sub(body, 1, body.size);
    GBytes *sql = g_hash_table_lookup(mysql->statements,
                                      GUINT_TO_POINTER(number_at(rest, 0, 4)));

    if (type == QUERY) {
        reader_add_sql(message, rest);
    } else if (type == PREPARE) {
        g_bytes_unref(mysql->preparing);
        mysql->preparing = g_bytes_new(rest.data, rest.size);
    } else if (type == EXECUTE && sql != NULL) {
        reader_add_sql(message, slice_of(g_bytes_get_data(sql, NULL),
                                         g_bytes_get_size(sql)));
        reader_add(message, slice_sub(rest, 4, rest.size));
    }
    message->complete =
        type != QUIT && type != SEND_LONG_DATA && type != CLOSE_STATEMENT;
}

static void
read_answer(Mysql *mysql, Slice body, ReaderMessage *message)
{
    g_autoptr(GBytes) sql = g_steal_pointer(&mysql->preparing);

    if (number_at(body, 0, 1) == ERROR) {
        g_snprintf(message->title, sizeof message->title, "%u",
                   number_at(body, 1, 2));
        message->status = reader_is_among(message->title, UNAVAILABLE)
                              ? READER_UNAVAILABLE
                              : READER_REJECTED;
    } else if (sql != NULL) {
        g_hash_table_insert(mysql->statements,
                            GUINT_TO_POINTER(number_at(body, 1, 4)),
                            g_steal_pointer(&sql));
    }
    reader_add(message, body);
    message->complete = true;
}

static size_t
read_part(void *state, bool from_server, Slice bytes, ReaderMessage *message)
{
    Mysql *mysql = state;
    size_t size = number_at(bytes, 0, 3);
    Slice body = slice_sub(bytes, HEAD_SIZE, size);

    if (HEAD_SIZE + size > bytes.size) {
        return 0;
    }
    if (mysql->statements == NULL) {
        mysql->statements = g_hash_table_new_full(
            NULL, NULL, NULL, (GDestroyNotify)g_bytes_unref);
    }
    if (from_server) {
        read_answer(mysql, body, message);
    } else if (!mysql->logs_in) {
        if ((number_at(body, 0, 2) & (COMPRESSES | ENCRYPTS)) != 0) {
            return READER_STRANGE;
        }
        g_strlcpy(message->title, "the login", sizeof message->title);
        message->complete = mysql->logs_in = true;
    } else if (bytes.data[3] == 0) {
        read_command(mysql, body, message);
    } else { /* a further step of a login waits for an answer, too */
        message->complete = mysql->asked;
    }
    mysql->asked = from_server;
    return HEAD_SIZE + size;
}

static void
clear(void *state)
{
    Mysql *mysql = state;

    g_bytes_unref(mysql->preparing);
    g_clear_pointer(&mysql->statements, g_hash_table_unref);
}

const Reader reader_mysql = {knows, sizeof(Mysql), clear, read_part, "mysql"};
