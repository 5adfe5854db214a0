/* SPDX-License-Identifier: Apache-2.0 */
/* Reads PostgreSQL's protocol 3. A request ends with Query or Sync, and its
 * answer with ReadyForQuery. The whole login is one request. */
#include <string.h>

#include "sim/linux/requests/sql_statement.h"

/* The upper half of the code in a client's first message. */
#define CODE_START   3u
#define CODE_SPECIAL 1234u /* asks for encryption, or cancels a query */

/* Classes and codes of SQLSTATE: connections, resources, the operator, the
 * system; a standby, an unknown outcome, a lock's time-out. */
#define UNAVAILABLE_CLASSES "08 53 57 58"
#define UNAVAILABLE_CODES   "25006 40003 55P03"

typedef struct Postgres {
    bool started;           /* the client has sent its StartupMessage */
    GHashTable *statements; /* name -> SqlStatement; NULL before the login */
    ReaderTransaction transaction;
    unsigned waiting; /* requests without an answer */
    bool copies;      /* the client's last message was a part of COPY */
    bool found;       /* the answer has found or changed a row */
    char parsed[READER_NAME_SIZE]; /* the request's last Parse */
    ReaderMessage interrupted;     /* the answer around a notification */
} Postgres;

static uint32_t
number_at(Slice bytes, size_t at)
{
    (void)reader_take(&bytes, at);
    return (uint32_t)reader_take_big(&bytes, 4);
}

static bool
knows(Slice bytes, bool from_server)
{
    return !from_server && bytes.size >= 8 &&
           number_at(bytes, 0) == bytes.size &&
           (number_at(bytes, 4) >> 16 == CODE_START ||
            number_at(bytes, 4) >> 16 == CODE_SPECIAL);
}

/* Adds the values of Bind or DataRow. */
static void
add_values(Slice body, const char *gap, ReaderMessage *message)
{
    for (uint64_t count = reader_take_big(&body, 2); count > 0 && body.size > 0;
         count--) {
        uint64_t size = reader_take_big(&body, 4);

        reader_add_value(message, gap,
                         size == UINT32_MAX ? slice_text("NULL")
                                            : reader_take(&body, size));
        gap = ", ";
    }
}

static void
read_request(Postgres *postgres, int type, Slice body, ReaderMessage *message)
{
    static const SqlStatement unknown = {.name = "EXECUTE",
                                         .role = READER_WRITES};
    const char *first = reader_take_text(&body);
    const char *second = reader_take_text(&body);

    if (type == 'Q') {
        sql_statement_add_all(slice_text(first), false, &postgres->transaction,
                              message);
    } else if (type == 'P') {
        SqlStatement *statement = g_new(SqlStatement, 1);
        Slice sql = slice_text(second);

        if (g_hash_table_size(postgres->statements) >= SQL_STATEMENT_MAX) {
            g_hash_table_remove_all(postgres->statements);
        }
        sql_statement_take(statement, &sql, false);
        g_hash_table_insert(postgres->statements,
                            g_strndup(first, READER_TITLE_SIZE), statement);
        g_snprintf(postgres->parsed, READER_NAME_SIZE, "PREPARE %s",
                   statement->name);
        message->begun = true;
    } else if (type == 'B') {
        sql_statement_add(g_hash_table_lookup(postgres->statements, second)
                              ?: &unknown,
                          &postgres->transaction, message);
        (void)reader_take(&body, 2 * reader_take_big(&body, 2));
        add_values(body, " -- ", message);
    } else if (type == 'C' && first[0] == 'S') {
        g_hash_table_remove(postgres->statements, first + 1);
    } else if (type == 'E' && message->name[0] == '\0') {
        reader_name(message, READER_READS, "FETCH");
    }
    /* The server ignores a Sync before COPY's data, so one of two counts. */
    message->complete =
        type == 'Q' || (type == 'S' && (message->begun || !postgres->copies));
    postgres->copies = type == 'c' || type == 'd' || type == 'f';
    if (message->complete) {
        if (message->name[0] == '\0') {
            reader_name(message, READER_PREPARES, "%s",
                        postgres->parsed[0] != '\0' ? postgres->parsed
                                                    : "SYNC");
        }
        postgres->parsed[0] = '\0';
        postgres->waiting++;
    }
}

static void
read_error(Slice body, ReaderMessage *message)
{
    bool fatal = false;

    message->title[0] = '\0';
    while (body.size > 1) {
        const char *field = reader_take_text(&body);

        if (field[0] == 'C') {
            g_autofree char *class = g_strndup(field + 1, 2);

            reader_append(message->title, sizeof message->title,
                          slice_text(field + 1));
            message->status =
                word_list_has(class, UNAVAILABLE_CLASSES) ||
                        word_list_has(field + 1, UNAVAILABLE_CODES)
                    ? READER_UNAVAILABLE
                    : READER_REJECTED;
        } else if (field[0] == 'M') {
            reader_add_value(message, "; ", slice_text(field + 1));
        }
        fatal |= word_list_has(field, "VFATAL VPANIC SFATAL");
    }
    message->complete = fatal;
}

static void
read_answer(Postgres *postgres, int type, Slice body, ReaderMessage *message)
{
    if (postgres->interrupted.begun) {
        *message = postgres->interrupted;
        postgres->interrupted.begun = false;
    }
    if (type == 'D') {
        add_values(body, "; ", message);
    } else if (type == 'E') {
        read_error(body, message);
    } else if (type == 'C') {
        const char *tag = reader_take_text(&body),
                   *count = strrchr(tag, ' ') ?: "  ";

        reader_add_value(message, "; ", slice_text(tag));
        message->idle |= count[1] == '0';
        postgres->found |= g_ascii_digit_value(count[1]) > 0;
        if (strcmp(tag, "SELECT 0") == 0) {
            message->status = READER_MISSING;
        }
    } else if (type == 'A') {
        postgres->interrupted = *message;
        *message = (ReaderMessage){.name = "notification ", .one_way = true};
        (void)reader_take(&body, 4);
        reader_append_masked(message->name,
                             slice_text(reader_take_text(&body)));
        reader_add(message, slice_text(reader_take_text(&body)));
        message->complete = true;
    } else if (type == 'Z') {
        int state = (int)reader_take_big(&body, 1);

        /* In a pipeline, later requests have already changed the state. */
        postgres->waiting -= postgres->waiting > 0;
        if (postgres->waiting == 0) {
            postgres->transaction.open = state != 'I';
        }
        message->idle &= !postgres->found;
        postgres->found = false;
        message->complete = true;
    }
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
        if (bytes.size < MAX(8, number_at(bytes, 0))) {
            return 0;
        }
        bytes.size = number_at(bytes, 0);
        if (!knows(bytes, false)) {
            return READER_STRANGE;
        }
        g_strlcpy(message->title, "the login", sizeof message->title);
        reader_name(message, READER_PREPARES, "the login");
        postgres->statements =
            postgres->statements
                ?: g_hash_table_new_full(g_str_hash, g_str_equal, g_free,
                                         g_free);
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
        read_answer(postgres, bytes.data[0], slice_sub(bytes, 5, size - 5),
                    message);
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
