/* SPDX-License-Identifier: Apache-2.0 */
/* Reads HTTP/1 (RFC 9112) with http-parser. Headers are not hashed, because a
 * retry may have other ones. */
#include "sim/linux/requests/reader_http.h"

#include <http_parser.h>
#include <string.h>

#include "nodes/hash.h"
#include "sim/linux/requests/body_coding.h"
#include "sim/linux/requests/http_operation.h"

typedef struct Header {
    char name[64], value[READER_START_SIZE];
    bool has_value;
} Header;

typedef struct Http {
    http_parser parsers[2]; /* of requests, and of answers */
    Header headers[2];      /* the one that each parser is reading */
    ReaderMessage *message; /* the one that is being read */
    bool upgraded;          /* another protocol follows */
} Http;

static bool
knows(Slice bytes, bool from_server)
{
    size_t size = 0;

    while (size < bytes.size && g_ascii_isupper(bytes.data[size])) {
        size++;
    }
    return !from_server && size >= 3 && bytes.size >= size + 2 &&
           (memcmp(bytes.data + size, " /", 2) == 0 ||
            memmem(bytes.data, bytes.size, " HTTP/1.", 8) != NULL);
}

static int
on_url(http_parser *parser, const char *data, size_t size)
{
    ReaderMessage *message = ((Http *)parser->data)->message;

    if (!message->begun) {
        reader_add(message, slice_text(http_method_str(parser->method)));
        reader_add(message, slice_text(" "));
    }
    reader_append(message->target, sizeof message->target,
                  slice_of(data, size));
    reader_add(message, slice_of(data, size));
    return 0;
}

void
reader_http_header(ReaderMessage *message, const char *name, const char *value)
{
    g_autofree char *lower = g_ascii_strdown(name, -1);
    g_autofree char *line = g_strconcat(lower, ": ", value, "\n", NULL);

    if (name[0] != ':') {
        message->cut |=
            reader_keep(&message->headers, slice_text(line)).size > 0;
    }
    if ((strcasestr(name, "idempoten") != NULL ||
         word_list_has(name, "ce-id svix-id webhook-id")) &&
        value[0] != '\0') {
        message->once = hash_bytes(value, strlen(value), 0) | 1;
    } else if (word_list_has(name, "content-encoding transfer-encoding") &&
               !word_list_has(value, "identity chunked")) {
        g_strlcat(message->codings, value, sizeof message->codings);
        g_strlcat(message->codings, " ", sizeof message->codings);
    }
}

/* The parser may hand over names and values in pieces. */
static int
on_name(http_parser *parser, const char *data, size_t size)
{
    Http *http = parser->data;
    Header *header = &http->headers[parser->type == HTTP_RESPONSE];

    if (header->has_value) {
        reader_http_header(http->message, header->name, header->value);
        *header = (Header){0};
    }
    reader_append(header->name, sizeof header->name, slice_of(data, size));
    return 0;
}

static int
on_value(http_parser *parser, const char *data, size_t size)
{
    Header *header =
        &((Http *)parser->data)->headers[parser->type == HTTP_RESPONSE];

    header->has_value = true;
    reader_append(header->value, sizeof header->value, slice_of(data, size));
    return 0;
}

void
reader_http_body(ReaderMessage *message, Slice bytes)
{
    if (message->codings[0] == '\0') {
        reader_add(message, bytes);
    } else if (bytes.size > 0) {
        reader_add_hidden(message, reader_keep(&message->coded, bytes));
    }
}

static int
on_body(http_parser *parser, const char *data, size_t size)
{
    reader_http_body(((Http *)parser->data)->message, slice_of(data, size));
    return 0;
}

static ReaderStatus
status_of(unsigned code)
{
    return code >= 500 || code == 408   ? READER_UNAVAILABLE
           : code == 404 || code == 410 ? READER_MISSING
           : code >= 400                ? READER_REJECTED
           : code == 202                ? READER_LATER
                                        : READER_OK;
}

void
reader_http_request(ReaderMessage *message, const char *method)
{
    message->target[strcspn(message->target, "?")] = '\0';
    message->writes = !word_list_has(method, "GET HEAD OPTIONS PROPFIND");
    message->replaces = word_list_has(method, "PUT");
    message->idempotent = word_list_has(method, "PUT DELETE PATCH");
    message->publishes = word_list_has(method, "POST");
    g_snprintf(message->title, sizeof message->title, "%s %s", method,
               message->target);
    reader_name(message, message->writes ? READER_COMMITS : READER_READS, "%s ",
                method);
    reader_append_masked(message->name, slice_text(message->target));
    reader_add(message, slice_text(" "));
}

void
reader_http_answer(ReaderMessage *message, unsigned code)
{
    message->status = status_of(code);
    message->idle = message->status == READER_MISSING || code == 304;
    g_snprintf(message->title, sizeof message->title, "%u", code);
    reader_add(message, slice_text(message->title));
    reader_add(message, slice_text(" "));
    message->content[0] = '\0';
    g_string_truncate(message->whole, 0);
}

void
reader_http_end(ReaderMessage *message)
{
    GString *body = message->coded;

    if (body != NULL) {
        message->cut |=
            !body_coding_undo(message->codings, body, &message->hash);
        reader_add(message, message->cut && body->len == 0
                                ? slice_text("compressed")
                                : slice_of(body->str, body->len));
    }
    g_string_truncate(message->whole, strlen(g_strchomp(message->whole->str)));
    if (message->name[0] != '\0') {
        http_operation_name(message);
    }
    message->idle |= strcmp(g_strchomp(message->content), "[]") == 0;
    message->complete = true;
}

/* Returns 1 if no body follows, whatever the headers say. */
static int
on_headers(http_parser *parser)
{
    Http *http = parser->data;
    ReaderMessage *message = http->message;
    unsigned code = parser->status_code;

    (void)on_name(parser, "", 0);
    if (parser->type == HTTP_REQUEST) {
        reader_http_request(message, http_method_str(parser->method));
        return 0;
    }
    reader_http_answer(message, code);
    http->upgraded = code == 101 || http->parsers[0].method == HTTP_CONNECT;
    if (http->upgraded || http->parsers[0].method == HTTP_HEAD || code == 204 ||
        code == 304) {
        return 1;
    }
    message->ends_with_close =
        code >= 200 && (parser->flags & (F_CHUNKED | F_CONTENTLENGTH)) == 0;
    return 0;
}

static int
on_complete(http_parser *parser)
{
    Http *http = parser->data;

    if (parser->type == HTTP_REQUEST || parser->status_code >= 200 ||
        http->upgraded) {
        (void)on_name(parser, "", 0); /* the last trailer */
        reader_http_end(http->message);
    } else if (http->message->headers != NULL) {
        g_string_truncate(http->message->headers, 0);
    }
    http_parser_pause(parser, 1);
    return 0;
}

static size_t
read_part(void *state, bool from_server, Slice bytes, ReaderMessage *message)
{
    static const http_parser_settings settings = {
        .on_url = on_url,
        .on_header_field = on_name,
        .on_header_value = on_value,
        .on_headers_complete = on_headers,
        .on_body = on_body,
        .on_message_complete = on_complete};
    Http *http = state;
    http_parser *parser = &http->parsers[from_server];
    size_t size;

    if (http->upgraded) {
        return READER_STRANGE;
    }
    if (parser->data == NULL) {
        http_parser_init(parser, from_server ? HTTP_RESPONSE : HTTP_REQUEST);
        parser->data = http;
    }
    http->message = message;
    message->whole = message->whole ?: g_string_new(NULL);
    http_parser_pause(parser, 0);
    size = http_parser_execute(parser, &settings, (const char *)bytes.data,
                               bytes.size);
    if (!from_server &&
        reader_keep(&message->bytes, slice_sub(bytes, 0, size)).size > 0 &&
        message->complete) {
        g_string_truncate(message->bytes, 0);
    }
    return parser->http_errno == HPE_OK || parser->http_errno == HPE_PAUSED
               ? size
               : READER_STRANGE;
}

const Reader reader_http = {knows, sizeof(Http), NULL, read_part, "http"};
