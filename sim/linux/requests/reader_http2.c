/* SPDX-License-Identifier: Apache-2.0 */
/* Reads HTTP/2 (RFC 9113) and gRPC; nghttp2 decodes the headers. A call of gRPC
 * may never end. So its request is its first message, its answer ends with the
 * second message at the latest, and further messages are one-way. */
#include <nghttp2/nghttp2.h>
#include <string.h>

#include "sim/linux/requests/body_coding.h"
#include "sim/linux/requests/http_operation.h"
#include "sim/linux/requests/reader_http.h"

#define HEAD_SIZE   9u
#define STREAMS_MAX 2048u
#define TABLE_SIZE  (1u << 20) /* the most that SETTINGS may grant to HPACK */
#define PREFIX_SIZE                                                            \
    5u /* of a message of gRPC: compressed or not, and its size */

/* One direction of a stream. */
typedef struct Half {
    ReaderMessage message;
    char coding[16];  /* of gRPC's compressed messages */
    GString *kept;    /* the start of a message of gRPC */
    uint64_t missing; /* bytes of that message */
    unsigned count;   /* of such messages */
    bool passed;      /* the request or the answer is complete */
} Half;

typedef struct Stream {
    Half halves[2];
    char method[16], path[READER_START_SIZE];
    bool grpc;
} Stream;

typedef struct Side {
    nghttp2_hd_inflater *inflater; /* NULL before the first bytes */
    size_t done; /* so much of the current DATA has been read */
    bool ends;   /* the last HEADERS or DATA ends its stream */
} Side;

typedef struct Http2 {
    Side sides[2];
    GHashTable *streams; /* id -> Stream */
    uint32_t last_id;
} Http2;

/* A server may send its SETTINGS before it hears the client. */
static bool
knows(Slice bytes, bool from_server)
{
    return bytes.size >= HEAD_SIZE &&
           (from_server
                ? memcmp(bytes.data + 3, "\4\0\0\0\0", 6) == 0 &&
                      reader_take_big(&bytes, 2) == 0
                : memcmp(bytes.data, NGHTTP2_CLIENT_MAGIC, HEAD_SIZE) == 0);
}

static uint64_t
take_varint(Slice *bytes)
{
    uint64_t number = 0, byte = 0x80;

    for (unsigned shift = 0; shift < 64 && byte >= 0x80; shift += 7) {
        byte = reader_take_big(bytes, 1);
        number |= (byte & 0x7f) << shift;
    }
    return number;
}

/* Adds the values in @bytes to @message, which may be NULL. Returns false if
 * the bytes are no Protocol Buffers. */
static bool
add_fields(Slice bytes, unsigned depth, ReaderMessage *message)
{
    enum { VARINT, FIXED64, SIZED, FIXED32 = 5 };

    while (bytes.size > 1) {
        uint64_t tag = take_varint(&bytes), type = tag & 7;
        uint64_t number = type == FIXED64   ? 8
                          : type == FIXED32 ? 4
                                            : take_varint(&bytes);
        Slice value = reader_take(&bytes, type == VARINT ? 0 : number);

        if (tag < 8 || (type > SIZED && type != FIXED32) ||
            (type != VARINT && value.size < number)) {
            return false;
        } else if (message == NULL) {
            continue;
        } else if (type == VARINT) {
            reader_add_number(message, " ", (int64_t)number);
        } else if (depth < 8 && value.size > 0 && value.data[0] < '0' &&
                   add_fields(value, 0, NULL)) {
            (void)add_fields(value, depth + 1, message);
        } else {
            reader_add_value(message, " ", value);
        }
    }
    return bytes.size == 0;
}

/* Takes from @data. Returns true at the end of a message of gRPC. */
static bool
take_call(Half *half, Slice *data)
{
    GString *kept = half->kept;
    bool prefix = kept->len < PREFIX_SIZE, compressed;
    Slice part =
        reader_take(data, prefix ? PREFIX_SIZE - kept->len : half->missing);
    Slice rest = reader_keep(&kept, part), all;

    reader_add_hidden(&half->message, rest);
    half->message.cut |= rest.size > 0;
    all = slice_of(kept->str + 1, kept->len - 1);
    half->missing =
        prefix ? reader_take_big(&all, 4) : half->missing - part.size;
    if (kept->len < PREFIX_SIZE || half->missing > 0) {
        return false;
    }
    compressed = kept->str[0] != 0;
    g_string_erase(kept, 0, PREFIX_SIZE);
    half->message.cut |= compressed && !body_coding_undo(half->coding, kept,
                                                         &half->message.hash);
    all = slice_of(kept->str, kept->len);
    reader_add_hidden(&half->message, all);
    if (!add_fields(all, 0, &half->message) || half->message.cut) {
        reader_add_value(&half->message, " ", slice_text("..."));
        half->message.cut = true;
    }
    g_string_truncate(kept, 0);
    half->count++;
    return true;
}

static void
note_header(Stream *stream, bool from_server, const nghttp2_nv *header)
{
    static const char *const codes[] = {"OK",
                                        "CANCELLED",
                                        "UNKNOWN",
                                        "INVALID_ARGUMENT",
                                        "DEADLINE_EXCEEDED",
                                        "NOT_FOUND",
                                        "ALREADY_EXISTS",
                                        "PERMISSION_DENIED",
                                        "RESOURCE_EXHAUSTED",
                                        "FAILED_PRECONDITION",
                                        "ABORTED",
                                        "OUT_OF_RANGE",
                                        "UNIMPLEMENTED",
                                        "INTERNAL",
                                        "UNAVAILABLE",
                                        "DATA_LOSS",
                                        "UNAUTHENTICATED"};
    ReaderMessage *message = &stream->halves[from_server].message;
    char name[64] = "", value[READER_START_SIZE] = "";
    unsigned code;

    reader_append(name, sizeof name, slice_of(header->name, header->namelen));
    reader_append(value, sizeof value,
                  slice_of(header->value, header->valuelen));
    code = (unsigned)g_ascii_strtoull(value, NULL, 10);
    reader_http_header(message, name, value);
    if (strcmp(name, ":method") == 0) {
        g_strlcpy(stream->method, value, sizeof stream->method);
    } else if (strcmp(name, ":path") == 0) {
        g_strlcpy(stream->path, value, sizeof stream->path);
    } else if (strcmp(name, ":status") == 0) {
        reader_http_answer(message, code);
    } else if (strcmp(name, "content-type") == 0 && !from_server) {
        stream->grpc = g_str_has_prefix(value, "application/grpc");
    } else if (strcmp(name, "grpc-encoding") == 0) {
        g_strlcpy(stream->halves[from_server].coding, value,
                  sizeof stream->halves->coding);
    } else if (strcmp(name, "grpc-message") == 0 && value[0] != '\0') {
        reader_add_value(message, " ", slice_text(value));
    } else if (strcmp(name, "grpc-status") == 0) {
        const char *title =
            code < G_N_ELEMENTS(codes) ? codes[code] : "UNKNOWN";

        g_strlcpy(message->title, title, sizeof message->title);
        reader_add_value(message, "; ", slice_text(title));
        message->idle = word_list_has(title, "NOT_FOUND");
        message->status =
            code == 0       ? READER_OK
            : message->idle ? READER_MISSING
            : word_list_has(title, "CANCELLED UNKNOWN DEADLINE_EXCEEDED "
                                   "INTERNAL UNAVAILABLE DATA_LOSS")
                ? READER_UNAVAILABLE
                : READER_REJECTED;
    }
}

/* Returns false if the headers are damaged. @stream may be NULL. */
static bool
read_headers(Side *side, Stream *stream, bool from_server, Slice block,
             bool last)
{
    int flags;

    do {
        nghttp2_nv header;
        ssize_t size = nghttp2_hd_inflate_hd2(side->inflater, &header, &flags,
                                              block.data, block.size, last);

        if (size < 0) {
            return false;
        }
        (void)reader_take(&block, (size_t)size);
        if ((flags & NGHTTP2_HD_INFLATE_EMIT) != 0 && stream != NULL) {
            note_header(stream, from_server, &header);
        }
    } while (flags == NGHTTP2_HD_INFLATE_EMIT);
    return !last || nghttp2_hd_inflate_end_headers(side->inflater) == 0;
}

static void
name_message(const Stream *stream, ReaderMessage *message)
{
    g_strlcpy(message->target, stream->path, sizeof message->target);
    if (stream->grpc) {
        g_strlcpy(message->title, stream->path, sizeof message->title);
        message->writes = message->publishes =
            http_operation_writes(stream->path);
        reader_name(message, message->writes ? READER_COMMITS : READER_READS,
                    "gRPC %s", stream->path);
        reader_add(message, slice_text(stream->path));
    } else {
        reader_add(message, slice_text(stream->method));
        reader_add_value(message, " ", slice_text(stream->path));
        reader_http_request(message, stream->method);
    }
}

static void
pass(Stream *stream, bool from_server, ReaderMessage *message)
{
    Half *half = &stream->halves[from_server];

    *message = half->message;
    reader_http_end(message);
    half->message = (ReaderMessage){
        .id = message->id, .one_way = true, .whole = g_string_new(NULL)};
    half->passed = true;
    name_message(stream, &half->message);
}

/* Returns false if the same frame has a further message. */
static bool
read_stream(Side *side, Stream *stream, bool from_server, Slice data,
            ReaderMessage *message)
{
    Half *half = &stream->halves[from_server];
    Slice rest = slice_sub(data, side->done, SIZE_MAX);

    if (!from_server && half->message.name[0] == '\0') {
        name_message(stream, &half->message);
    }
    if (!stream->grpc) {
        reader_http_body(&half->message, data);
    }
    while (stream->grpc && rest.size > 0) {
        if (take_call(half, &rest) && (!from_server || half->count > 1)) {
            side->done = data.size - rest.size;
            pass(stream, from_server, message);
            return false;
        }
    }
    side->done = 0;
    if (side->ends && (!half->passed || half->message.status != READER_OK)) {
        pass(stream, from_server, message);
    }
    return true;
}

static void
free_stream(void *data)
{
    Stream *stream = data;

    for (unsigned i = 0; i < 2; i++) {
        reader_clear(&stream->halves[i].message);
        g_string_free(stream->halves[i].kept, TRUE);
    }
    g_free(stream);
}

/* A client that resets a stream after a part of the answer has had enough. */
static void
read_reset(const Stream *stream, bool from_server, ReaderMessage *message)
{
    *message = (ReaderMessage){.title = "RST_STREAM",
                               .name = "RST_STREAM",
                               .id = stream->halves[0].message.id,
                               .status = READER_UNAVAILABLE,
                               .cancels = !from_server,
                               .complete = true};
    if (!from_server && (stream->grpc ? stream->halves[1].count > 0
                                      : stream->halves[1].message.begun)) {
        message->status = READER_LATER;
    }
}

static size_t
read_frame(Http2 *http, bool from_server, Slice bytes, ReaderMessage *message)
{
    Side *side = &http->sides[from_server];
    size_t all = bytes.size, size = reader_take_big(&bytes, 3);
    uint64_t type = reader_take_big(&bytes, 1);
    uint64_t flags = reader_take_big(&bytes, 1);
    uint32_t id = reader_take_big(&bytes, 4) & INT32_MAX;
    Stream *stream = g_hash_table_lookup(http->streams, GUINT_TO_POINTER(id));
    bool headers = type == NGHTTP2_HEADERS || type == NGHTTP2_CONTINUATION;
    bool last = headers && (flags & NGHTTP2_FLAG_END_HEADERS) != 0;
    bool closes = type == NGHTTP2_RST_STREAM;
    Slice body = reader_take(&bytes, size);

    if (HEAD_SIZE + size > all) {
        return 0;
    }
    if (type <= NGHTTP2_HEADERS) {
        size_t padding =
            reader_take_big(&body, (flags & NGHTTP2_FLAG_PADDED) != 0);

        body.size -= MIN(body.size, padding);
        (void)reader_take(
            &body, headers && (flags & NGHTTP2_FLAG_PRIORITY) != 0 ? 5 : 0);
        side->ends = (flags & NGHTTP2_FLAG_END_STREAM) != 0;
    }
    if (headers && !from_server && id > http->last_id) {
        stream = g_new0(Stream, 1);
        for (unsigned i = 0; i < 2; i++) {
            stream->halves[i].message.id = http->last_id = id;
            stream->halves[i].message.whole = g_string_new(NULL);
            stream->halves[i].kept = g_string_new(NULL);
        }
        g_hash_table_insert(http->streams, GUINT_TO_POINTER(id), stream);
    }
    if (type == NGHTTP2_PUSH_PROMISE ||
        g_hash_table_size(http->streams) > STREAMS_MAX ||
        (headers && !read_headers(side, stream, from_server, body, last))) {
        return READER_STRANGE;
    }
    if (stream != NULL && (type == NGHTTP2_DATA || last)) {
        if (!read_stream(side, stream, from_server,
                         slice_sub(body, 0, last ? 0 : size), message)) {
            return 0;
        }
        closes = from_server && side->ends;
    } else if (stream != NULL && closes && !stream->halves[1].passed) {
        read_reset(stream, from_server, message);
    }
    if (closes) {
        g_hash_table_remove(http->streams, GUINT_TO_POINTER(id));
    }
    return HEAD_SIZE + size;
}

static size_t
read_part(void *state, bool from_server, Slice bytes, ReaderMessage *message)
{
    Http2 *http = state;
    nghttp2_hd_inflater **inflater = &http->sides[from_server].inflater;

    if (*inflater != NULL) {
        return read_frame(http, from_server, bytes, message);
    }
    if (bytes.size < (from_server ? HEAD_SIZE : NGHTTP2_CLIENT_MAGIC_LEN)) {
        return 0;
    }
    if (!knows(bytes, from_server) || nghttp2_hd_inflate_new(inflater) != 0 ||
        nghttp2_hd_inflate_change_table_size(*inflater, TABLE_SIZE) != 0) {
        return READER_STRANGE;
    }
    /* A client that speaks first may wait for the server's SETTINGS. */
    if (from_server || http->streams == NULL) {
        reader_name(message, READER_PREPARES, "the handshake");
        message->complete = true;
    }
    http->streams =
        http->streams ?: g_hash_table_new_full(NULL, NULL, NULL, free_stream);
    return from_server ? 0 : NGHTTP2_CLIENT_MAGIC_LEN;
}

static void
clear(void *state)
{
    Http2 *http = state;

    g_clear_pointer(&http->sides[0].inflater, nghttp2_hd_inflate_del);
    g_clear_pointer(&http->sides[1].inflater, nghttp2_hd_inflate_del);
    g_clear_pointer(&http->streams, g_hash_table_unref);
}

const Reader reader_http2 = {knows, sizeof(Http2), clear, read_part, "http2"};
