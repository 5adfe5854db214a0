/* SPDX-License-Identifier: Apache-2.0 */
/* Reads MongoDB's commands, and their documents in BSON. A request's name has
 * the command, the collection and the fields of the filter. */
#include <string.h>

#include "sim/linux/requests/reader.h"

#define HEAD_SIZE    16u
#define DEPTH_MAX    16u
#define MORE_TO_COME 2u

#define LOGINS "hello isMaster saslStart saslContinue authenticate"
#define PREPARES                                                               \
    LOGINS " ping buildInfo getParameter getLog whatsmyuri endSessions "       \
           "killCursors abortTransaction listCollections listIndexes"
#define READS                                                                  \
    "find getMore aggregate count distinct explain listDatabases dbStats "     \
    "collStats serverStatus replSetGetStatus"
/* These fields differ in a retry, or are secret. */
#define HIDDEN                                                                 \
    "lsid txnNumber $clusterTime $readPreference operationTime opTime "        \
    "electionId topologyVersion speculativeAuthenticate payload pwd"
/* The network, time-outs, a shutdown, and a server that is not the primary. */
#define UNAVAILABLE                                                            \
    "6 7 50 64 89 91 133 134 189 262 9001 10107 11600 11602 13435 13436"

enum { OP_REPLY = 1, OP_QUERY = 2004, OP_MSG = 2013 };
enum {
    DOUBLE = 1,
    STRING,
    DOCUMENT,
    ARRAY,
    BINARY,
    REGEX = 11,
    CODE = 13,
    SYMBOL,
    SCOPED_CODE,
    INT32
};

typedef struct Field {
    size_t type;
    const char *key;
    Slice value; /* without its length and its final NUL */
} Field;

/* What the fields of one message have said. */
typedef struct Walk {
    ReaderMessage *message;
    bool from_server;
    char command[32], filter[READER_TITLE_SIZE];
    bool in_transaction, stores, watches, in_set, has_primary;
} Walk;

static bool
knows(Slice bytes, bool from_server)
{
    uint64_t rest;

    (void)reader_take(&bytes, 8);
    rest = reader_take_little(&bytes, 8); /* responseTo and opCode */
    return !from_server &&
           (rest == (uint64_t)OP_QUERY << 32 || rest == (uint64_t)OP_MSG << 32);
}

static Slice
take_document(Slice *bytes)
{
    Slice fields = reader_take(bytes, reader_take_little(bytes, 4) - 4);

    return slice_sub(fields, 0, fields.size - 1);
}

static Field
take_field(Slice *fields)
{
    static const uint8_t sizes[256] = {
        0, 8, [7] = 12, 1, 8, [16] = 4, 8, 8, 16};
    size_t type = reader_take_little(fields, 1);
    Field field = {type, .key = reader_take_text(fields)};

    if (type == DOCUMENT || type == ARRAY || type == SCOPED_CODE) {
        field.value = take_document(fields);
    } else if (type == STRING || type == CODE || type == SYMBOL ||
               type == BINARY) {
        size_t size = reader_take_little(fields, 4) + (type == BINARY);

        field.value =
            slice_sub(reader_take(fields, size), type == BINARY, size - 1);
    } else if (type == REGEX) {
        field.value = slice_text(reader_take_text(fields));
        (void)reader_take_text(fields);
    } else {
        field.value = reader_take(fields, sizes[type]);
    }
    return field;
}

/* @parent is the key of the enclosing document or array, or "". */
static void
note_field(Walk *walk, const char *parent, unsigned depth, Field field)
{
    ReaderMessage *message = walk->message;
    Slice value = field.value;
    unsigned number = (unsigned)reader_take_little(&value, 4);
    char key[sizeof walk->command] = "";

    reader_append(key, sizeof key, slice_text(field.key));
    if (depth == 0) {
        if (!walk->from_server && field.type == STRING &&
            (walk->command[0] == '\0' || strcmp(key, "collection") == 0)) {
            reader_append(message->target, sizeof message->target, field.value);
        }
        g_strlcat(walk->command, walk->command[0] == '\0' ? key : "",
                  sizeof key);
        walk->in_transaction |= strcmp(key, "autocommit") == 0;
        walk->watches |= strcmp(key, "maxAwaitTimeMS") == 0;
        walk->in_set |= strcmp(key, "setName") == 0;
        walk->has_primary |= strcmp(key, "primary") == 0;
    }
    if (!walk->from_server) {
        walk->stores |= word_list_has(key, "$out $merge");
        if (word_list_has(parent, "filter q query $match") &&
            !word_list_has(key, walk->filter)) {
            g_strlcat(walk->filter, " ", sizeof walk->filter);
            g_strlcat(walk->filter, key, sizeof walk->filter);
        }
    } else if (strcmp(key, "code") == 0 &&
               (depth == 0 ||
                word_list_has(parent, "writeErrors writeConcernError"))) {
        g_snprintf(message->title, sizeof message->title, "%u", number);
        message->status = word_list_has(message->title, UNAVAILABLE)
                              ? READER_UNAVAILABLE
                              : READER_REJECTED;
    } else if (strcmp(key, "n") == 0 &&
               (depth == 0 || strcmp(parent, "lastErrorObject") == 0)) {
        message->idle = number == 0 && field.type != DOUBLE;
    } else if (depth == 1 && field.value.size == 0 &&
               word_list_has(key, "firstBatch nextBatch")) {
        message->idle = true;
        message->status = key[0] == 'f' ? READER_MISSING : READER_OK;
    }
}

/* Adds the value of @field, much as in JSON. */
static void
add_value(Walk *walk, Field field, unsigned depth)
{
    ReaderMessage *message = walk->message;
    bool array = field.type == ARRAY;
    const char *gap = "";

    if (field.type == DOUBLE) {
        reader_add_double(message, "", reader_take_little(&field.value, 8));
    } else if (field.type == STRING || field.type == REGEX) {
        reader_add_value(message, "\"", field.value);
        reader_add(message, slice_text("\""));
    } else if ((field.type == DOCUMENT || array) && depth < DEPTH_MAX) {
        reader_add(message, slice_text(array ? "[" : "{"));
        while (field.value.size > 0) {
            Field inner = take_field(&field.value);
            char key[READER_TITLE_SIZE];

            (void)g_strlcpy(key, array ? field.key : inner.key, sizeof key);
            inner.key = key;
            note_field(walk, field.key, depth, inner);
            if (depth > 0 || !word_list_has(key, HIDDEN)) {
                reader_add_value(message, gap, slice_text(array ? "" : key));
                reader_add(message, slice_text(array ? "" : ": "));
                add_value(walk, inner, depth + 1);
                gap = ", ";
            }
        }
        reader_add(message, slice_text(array ? "]" : "}"));
    } else if (field.value.size == 0 || field.value.size > 8) {
        reader_add_value(message, "",
                         field.value.size > 0 ? field.value
                                              : slice_text("null"));
    } else {
        int64_t number = (int64_t)reader_take_little(&field.value, 8);

        reader_add_number(message, "",
                          field.type == INT32 ? (int32_t)number : number);
    }
}

/* A section is the command, or a sequence of documents. A checksum may
 * follow. */
static void
add_sections(Walk *walk, Slice body)
{
    while (body.size > 4) {
        bool sequence = reader_take_little(&body, 1) == 1;
        Slice fields = take_document(&body);

        if (!sequence) {
            add_value(walk, (Field){DOCUMENT, "", fields}, 0);
        }
        (void)reader_take_text(&fields);
        while (sequence && fields.size > 0) {
            Slice one =
                reader_take(&fields, reader_take_little(&fields, 4) - 5);

            (void)reader_take(&fields, 1);
            add_value(walk, (Field){DOCUMENT, "", one}, 2);
        }
    }
}

static void
name_request(const Walk *walk, ReaderMessage *message)
{
    const char *command = walk->command[0] != '\0' ? walk->command : "ping";
    char collection[READER_NAME_SIZE] = "";
    ReaderRole role;

    message->commits = word_list_has(command, "commitTransaction");
    role = word_list_has(command, PREPARES)                 ? READER_PREPARES
           : word_list_has(command, READS) && !walk->stores ? READER_READS
           : walk->in_transaction && !message->commits      ? READER_WRITES
                                                            : READER_COMMITS;
    message->writes = role <= READER_WRITES && !message->commits;
    reader_append_masked(collection, slice_text(message->target));
    reader_name(message, role, "%s%s%s%s%s", command,
                collection[0] != '\0' ? " " : "", collection,
                walk->filter[0] != '\0' ? " by" : "", walk->filter);
    g_strlcpy(message->title, message->name, sizeof message->title);
    if (word_list_has(command, LOGINS)) {
        message->content[0] = '\0';
        message->hash = 0; /* any request counts as a retry */
    }
}

static size_t
read_part(void *state G_GNUC_UNUSED, bool from_server, Slice bytes,
          ReaderMessage *message)
{
    size_t all = bytes.size, size = reader_take_little(&bytes, 4);
    Slice body = reader_take(&bytes, size - 4);
    uint64_t ids = reader_take_little(&body, 8);
    uint64_t code = reader_take_little(&body, 4);
    uint64_t flags = reader_take_little(&body, 4);
    Walk walk = {message, .from_server = from_server};

    if (all < MAX(size, HEAD_SIZE)) {
        return 0;
    }
    if (size < HEAD_SIZE) {
        return READER_STRANGE;
    } else if (code == OP_MSG) {
        add_sections(&walk, body);
        message->one_way = !from_server && (flags & MORE_TO_COME) != 0;
    } else if (code == OP_REPLY ||
               (code == OP_QUERY &&
                g_str_has_suffix(reader_take_text(&body), ".$cmd"))) {
        (void)reader_take(&body, code == OP_REPLY ? 16 : 8);
        add_value(&walk, (Field){DOCUMENT, "", take_document(&body)}, 0);
    } else {
        return READER_STRANGE;
    }
    message->id = from_server ? ids >> 32 : ids & UINT32_MAX;
    message->idle &= message->status <= READER_MISSING;
    message->complete = true;
    if (from_server && walk.in_set && !walk.has_primary) {
        g_strlcpy(message->title, "no primary", sizeof message->title);
        message->status = READER_UNAVAILABLE;
    } else if (walk.watches) {
        /* A driver's monitor always waits for news. That is no request. */
        *message = (ReaderMessage){0};
    } else if (!from_server) {
        name_request(&walk, message);
    }
    return size;
}

const Reader reader_mongodb = {knows, 0, NULL, read_part, "mongodb"};
