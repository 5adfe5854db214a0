/* SPDX-License-Identifier: Apache-2.0 */
/* Reads HTTP/1 (RFC 9112) with http-parser. Headers are left out, because a
 * retry may have other ones. */
#include <http_parser.h>
#include <string.h>

#include "sim/requests/reader.h"

typedef struct Http {
    http_parser parsers[2]; /* of requests, and of answers */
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

    reader_append(message->target, sizeof message->target,
                  slice_of(data, size));
    reader_add(message, slice_of(data, size));
    return 0;
}

static int
on_body(http_parser *parser, const char *data, size_t size)
{
    ReaderMessage *message = ((Http *)parser->data)->message;

    reader_add(message, slice_of(data, size));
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

/* Returns 1 if no body follows, whatever the headers say. */
static int
on_headers(http_parser *parser)
{
    Http *http = parser->data;
    ReaderMessage *message = http->message;
    unsigned code = parser->status_code;

    if (parser->type == HTTP_REQUEST) {
        const char *method = http_method_str(parser->method);

        message->target[strcspn(message->target, "?")] = '\0';
        message->writes = !reader_is_among(method, "GET HEAD OPTIONS");
        message->replaces = parser->method == HTTP_PUT;
        g_snprintf(message->title, sizeof message->title, "%s %s", method,
                   message->target);
    } else {
        message->status = status_of(code);
        g_snprintf(message->title, sizeof message->title, "%u", code);
    }
    reader_add(message, slice_text(" "));
    reader_add(message, slice_text(message->title));
    reader_add(message, slice_text(" "));
    if (parser->type == HTTP_REQUEST) {
        return 0;
    }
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

    http->message->complete = parser->type == HTTP_REQUEST ||
                              parser->status_code >= 200 || http->upgraded;
    http_parser_pause(parser, 1);
    return 0;
}

static size_t
read_part(void *state, bool from_server, Slice bytes, ReaderMessage *message)
{
    static const http_parser_settings settings = {
        .on_url = on_url,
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
    http_parser_pause(parser, 0);
    size = http_parser_execute(parser, &settings, (const char *)bytes.data,
                               bytes.size);
    return parser->http_errno == HPE_OK || parser->http_errno == HPE_PAUSED
               ? size
               : READER_STRANGE;
}

const Reader reader_http = {knows, sizeof(Http), NULL, read_part, "http"};
