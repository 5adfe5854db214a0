/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the protocol of MySQL and MariaDB. Each step of a login is a
 * request. */
#include <string.h>

#include "sim/linux/requests/sql_statement.h"

#define HEAD_SIZE 4u /* the size of the body, and a sequence number */
#define GREETING  10
#define NO_VALUE  0xfb /* NULL in a row; as an answer, it asks for a file */
#define END       0xfe
#define ERROR     0xff
#define PROGRESS  0xffff /* MariaDB's code of an error that is none */

/* Capabilities. The first two hide all that follows. */
#define COMPRESSES     0x4000020u
#define ENCRYPTS       0x0800u
#define OMITS_EOF      0x1000000u
#define HAS_ATTRIBUTES 0x8000000u

/* The server's status. */
#define IN_TRANSACTION 0x01u
#define AUTOCOMMIT     0x02u
#define MORE_RESULTS   0x08u
#define HAS_CURSOR     0x40u

#define TYPES_MAX    128u /* further binary values of a row are only hashed */
#define PIPELINE_MAX 4096u

/* Too many connections, Galera is not ready, a shutdown, a failed commit, a
 * lock's time-out, a read-only server, and interrupted queries. */
#define UNAVAILABLE "1040 1047 1053 1180 1205 1290 1317 1836 1927 1969 3024"

enum {
    LOGIN,
    QUIT,
    QUERY = 3,
    FIELD_LIST,
    PING = 14,
    PREPARE = 22,
    EXECUTE,
    SEND_LONG_DATA,
    CLOSE_STATEMENT,
    FETCH = 28,
    BULK_EXECUTE = 250
};

/* Shared with g_rc_box_acquire(). */
typedef struct Prepared {
    SqlStatement sql;
    size_t counts[2]; /* of parameters, and of columns */
    uint8_t types[2][TYPES_MAX];
} Prepared;

typedef struct Command {
    unsigned type;
    Prepared *prepared; /* or NULL */
    bool changes_rows;
} Command;

typedef struct Mysql {
    bool logs_in; /* the client has sent its first packet */
    bool asked;   /* the last packet was the server's */
    bool uploads; /* the client is sending a file */
    uint32_t capabilities;
    GHashTable *statements; /* id -> Prepared; NULL before the first packet */
    GQueue commands;        /* those without a complete answer */
    ReaderTransaction transaction;
    /* The answer that is being read. */
    size_t definitions, ends; /* so many such packets are still to come */
    bool found;               /* it has found or changed a row */
} Mysql;

/* Bytes behind the end count as 0. */
static uint32_t
number_at(Slice bytes, size_t at, size_t size)
{
    (void)reader_take(&bytes, at);
    return (uint32_t)reader_take_little(&bytes, size);
}

static uint64_t
take_length(Slice *body)
{
    uint64_t first = reader_take_little(body, 1);

    return first <= NO_VALUE
               ? first
               : reader_take_little(body, first == END ? 8 : first - 250);
}

static bool
knows(Slice bytes, bool from_server)
{
    return from_server && bytes.size > HEAD_SIZE &&
           number_at(bytes, 0, HEAD_SIZE) == bytes.size - HEAD_SIZE &&
           (bytes.data[HEAD_SIZE] == GREETING ||
            bytes.data[HEAD_SIZE] == ERROR);
}

/* Adds the binary values of an execution, or those of a @row. */
static void
add_binary(const Prepared *prepared, bool row, Slice nulls, Slice body,
           ReaderMessage *message)
{
    /* The sizes of numbers by their types. Other values have a length. */
    static const uint8_t sizes[256] = {0, 1, 2, 4, 4, 8, [8] = 8, 4, [13] = 2};
    enum { DOUBLE = 5, TIMESTAMP = 7, DATE = 10, DATETIME = 12 };

    reader_add_hidden(message, body);
    for (size_t i = 0; i < MIN(prepared->counts[row], TYPES_MAX); i++) {
        const char *gap = i > 0 ? ", " : row ? "; " : " -- ";
        size_t type = prepared->types[row][i], bit = i + (row ? 2 : 0);
        bool null = (number_at(nulls, bit / 8, 1) >> bit % 8 & 1) != 0;
        Slice value =
            null ? slice_text("NULL")
                 : reader_take(&body, sizes[type] ?: take_length(&body));
        char time[32];

        if (!null && (type == TIMESTAMP || type == DATE || type == DATETIME)) {
            g_snprintf(time, sizeof time, "%04u-%02u-%02u %02u:%02u:%02u",
                       number_at(value, 0, 2), number_at(value, 2, 1),
                       number_at(value, 3, 1), number_at(value, 4, 1),
                       number_at(value, 5, 1), number_at(value, 6, 1));
            value = slice_text(time);
        }
        if (null || sizes[type] == 0) {
            reader_add_value(message, gap, value);
        } else if (type == DOUBLE) {
            reader_add_double(message, gap, reader_take_little(&value, 8));
        } else {
            reader_add_number(message, gap,
                              sizes[type] == 4
                                  ? (int32_t)number_at(value, 0, 4)
                                  : (int64_t)reader_take_little(&value, 8));
        }
    }
}

static void
add_parameters(Prepared *prepared, bool named, Slice body,
               ReaderMessage *message)
{
    size_t count = named ? take_length(&body) : prepared->counts[0];
    Slice nulls = reader_take(&body, (count + 7) / 8);
    bool typed = reader_take_little(&body, 1) == 1;

    for (size_t i = 0; typed && i < count && body.size > 0; i++) {
        prepared->types[0][MIN(i, TYPES_MAX - 1)] =
            (uint8_t)reader_take_little(&body, 2);
        (void)reader_take(&body, named ? take_length(&body) : 0);
    }
    add_binary(prepared, false, nulls, body, message);
}

static void
free_command(void *data)
{
    g_clear_pointer(&((Command *)data)->prepared, g_rc_box_release);
    g_free(data);
}

static void
read_command(Mysql *mysql, Slice body, ReaderMessage *message)
{
    unsigned type = (unsigned)reader_take_little(&body, 1);
    void *id = GUINT_TO_POINTER(number_at(body, 0, 4));
    Prepared *prepared =
        type > PREPARE ? g_hash_table_lookup(mysql->statements, id) : NULL;
    Command *command;

    if (type == CLOSE_STATEMENT) {
        g_hash_table_remove(mysql->statements, id);
    }
    if (type == QUIT || type == SEND_LONG_DATA || type == CLOSE_STATEMENT) {
        return;
    }
    if (type == QUERY) {
        sql_statement_add_all(body, true, &mysql->transaction, message);
    } else if (type == PREPARE) {
        if (g_hash_table_size(mysql->statements) >= SQL_STATEMENT_MAX) {
            g_hash_table_remove_all(mysql->statements);
        }
        /* MariaDB's clients may execute the latest statement as number -1. */
        prepared = g_rc_box_new0(Prepared);
        g_hash_table_insert(mysql->statements, GUINT_TO_POINTER(UINT32_MAX),
                            prepared);
        sql_statement_take(&prepared->sql, &body, true);
        reader_name(message, READER_PREPARES, "PREPARE %s", prepared->sql.name);
    } else if (type == EXECUTE && prepared != NULL) {
        sql_statement_add(&prepared->sql, &mysql->transaction, message);
        add_parameters(prepared, (mysql->capabilities & HAS_ATTRIBUTES) != 0,
                       slice_sub(body, 9, SIZE_MAX), message);
    } else if (type == BULK_EXECUTE && prepared != NULL) {
        sql_statement_add(&prepared->sql, &mysql->transaction, message);
        reader_add_hidden(message, slice_sub(body, 4, SIZE_MAX));
    } else {
        reader_name(message, type == FETCH ? READER_READS : READER_PREPARES,
                    "%s",
                    type == FETCH  ? "FETCH"
                    : type == PING ? "PING"
                                   : "a setting");
    }
    command = g_new(Command, 1);
    *command = (Command){
        type, prepared != NULL ? g_rc_box_acquire(prepared) : NULL,
        message->writes &&
            strchr("IUD", g_ascii_toupper(message->name[0])) != NULL &&
            g_ascii_strncasecmp(message->name, "DROP", 4) != 0};
    g_queue_push_tail(&mysql->commands, command);
    message->complete = true;
}

/* Reads an OK or EOF packet behind its first byte. Returns the status. */
static unsigned
read_status(Mysql *mysql, Slice body, bool counts, ReaderMessage *message)
{
    uint64_t rows = 0;
    unsigned status = number_at(body, 2, 2);

    if (body.size > 4) {
        rows = take_length(&body);
        (void)take_length(&body);
        status = number_at(body, 0, 2);
    }
    if (counts) {
        reader_add_value(message, "; ", slice_text("rows changed:"));
        reader_add_number(message, " ", (int64_t)rows);
        message->idle = true;
    }
    mysql->found |= rows > 0;
    /* In a pipeline, later requests have already changed the state. */
    if (mysql->commands.length <= 1 && body.size > 0) {
        mysql->transaction.open =
            (status & (IN_TRANSACTION | AUTOCOMMIT)) != AUTOCOMMIT;
    }
    return status;
}

/* Reads a packet of a result. Returns true if the answer ends with it. */
static bool
read_result(Mysql *mysql, const Command *command, Slice body,
            ReaderMessage *message)
{
    Prepared *prepared = command->prepared;
    size_t columns = prepared != NULL ? prepared->counts[1] : 0;

    if (number_at(body, 0, 1) == END) {
        unsigned status =
            read_status(mysql, slice_sub(body, 1, SIZE_MAX), false, message);

        mysql->ends -= mysql->ends > 0;
        return (status & HAS_CURSOR) != 0 ||
               (mysql->ends == 0 && (status & MORE_RESULTS) == 0);
    }
    if (mysql->definitions > 0) {
        if (mysql->definitions <= columns &&
            columns - mysql->definitions < TYPES_MAX) {
            prepared->types[1][columns - mysql->definitions] =
                (uint8_t)number_at(body, body.size - 6, 1);
        }
        return --mysql->definitions + mysql->ends == 0;
    }
    mysql->found = true;
    if (prepared != NULL) {
        add_binary(prepared, true, slice_sub(body, 1, SIZE_MAX),
                   slice_sub(body, 1 + (columns + 9) / 8, SIZE_MAX), message);
    }
    for (const char *gap = "; "; prepared == NULL && body.size > 0;
         gap = ", ") {
        bool null = body.data[0] == NO_VALUE;
        uint64_t size = take_length(&body);

        reader_add_value(message, gap,
                         null ? slice_text("NULL") : reader_take(&body, size));
    }
    return false;
}

/* Returns true if the answer ends with this packet. */
static bool
read_answer(Mysql *mysql, Slice body, ReaderMessage *message)
{
    static const Command login = {.type = LOGIN};
    const Command *command = g_queue_peek_head(&mysql->commands) ?: &login;
    Prepared *prepared = command->prepared;
    unsigned first = number_at(body, 0, 1), type = command->type;
    size_t eof = (mysql->capabilities & OMITS_EOF) == 0;

    if (first == ERROR && number_at(body, 1, 2) == PROGRESS) {
        return false;
    }
    if (first == ERROR) {
        g_snprintf(message->title, sizeof message->title, "%u",
                   number_at(body, 1, 2));
        message->status = word_list_has(message->title, UNAVAILABLE)
                              ? READER_UNAVAILABLE
                              : READER_REJECTED;
        reader_add_value(
            message, "; ",
            slice_sub(body, number_at(body, 3, 1) == '#' ? 9 : 3, SIZE_MAX));
        return true;
    }
    if (mysql->definitions + mysql->ends > 0 || type == FETCH ||
        type == FIELD_LIST) {
        return read_result(mysql, command, body, message);
    }
    if (type == PREPARE) {
        g_hash_table_insert(mysql->statements,
                            GUINT_TO_POINTER(number_at(body, 1, 4)),
                            g_rc_box_acquire(prepared));
        for (size_t i = 0; i < 2; i++) {
            mysql->definitions += prepared->counts[i] =
                number_at(body, 7 - 2 * i, 2);
            mysql->ends += prepared->counts[i] > 0 ? eof : 0;
        }
    } else if (first == 0) {
        return (read_status(mysql, slice_sub(body, 1, SIZE_MAX),
                            command->changes_rows, message) &
                MORE_RESULTS) == 0;
    } else if (first == NO_VALUE) {
        mysql->uploads = true;
        return false;
    } else if (type == QUERY || type == EXECUTE || type == BULK_EXECUTE) {
        size_t columns = (uint16_t)take_length(&body);

        if (prepared != NULL) {
            prepared->counts[1] = columns;
        }
        /* A further 0 says that the client knows the columns. */
        mysql->definitions = body.size > 0 && body.data[0] == 0 ? 0 : columns;
        mysql->ends = 1 + eof;
        message->idle = true;
    } else if (first == GREETING && !mysql->logs_in) {
        (void)reader_take_text(&body);
        mysql->capabilities = number_at(body, 18, 2) << 16 | 0xffff;
    }
    return mysql->definitions + mysql->ends == 0;
}

static size_t
read_part(void *state, bool from_server, Slice bytes, ReaderMessage *message)
{
    Mysql *mysql = state;
    size_t size = number_at(bytes, 0, 3);
    Slice body = slice_sub(bytes, HEAD_SIZE, size);

    if ((mysql->logs_in && (mysql->capabilities & ENCRYPTS) != 0) ||
        mysql->commands.length > PIPELINE_MAX) {
        return READER_STRANGE;
    }
    if (HEAD_SIZE + size > bytes.size) {
        return 0;
    }
    if (mysql->statements == NULL) {
        mysql->statements =
            g_hash_table_new_full(NULL, NULL, NULL, g_rc_box_release);
    }
    if (from_server) {
        message->complete = read_answer(mysql, body, message);
    } else if (mysql->uploads) {
        mysql->uploads = size > 0;
    } else if (mysql->logs_in && bytes.data[3] == 0) {
        read_command(mysql, body, message);
    } else if (mysql->asked) {
        mysql->capabilities &=
            mysql->logs_in ? UINT32_MAX : number_at(body, 0, 4);
        if ((mysql->capabilities & COMPRESSES) != 0) {
            return READER_STRANGE;
        }
        g_strlcpy(message->title, "the login", sizeof message->title);
        reader_name(message, READER_PREPARES, "the login");
        mysql->logs_in = true;
        message->complete = (mysql->capabilities & ENCRYPTS) == 0;
    }
    if (from_server && message->complete) {
        message->idle &= !mysql->found && message->status == READER_OK;
        mysql->definitions = mysql->ends = 0;
        mysql->found = false;
        if (mysql->commands.length > 0) {
            free_command(g_queue_pop_head(&mysql->commands));
        }
    }
    mysql->asked = from_server;
    return HEAD_SIZE + size;
}

static void
clear(void *state)
{
    Mysql *mysql = state;

    g_queue_clear_full(&mysql->commands, free_command);
    g_clear_pointer(&mysql->statements, g_hash_table_unref);
}

const Reader reader_mysql = {knows, sizeof(Mysql), clear, read_part, "mysql"};
