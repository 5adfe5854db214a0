/* SPDX-License-Identifier: Apache-2.0 */
/* Each reader gets bytes that may end anywhere. The formats are those of RFC
 * 9112, of Redis's RESP, and of PostgreSQL's protocol 3. */
#include "sim/trace/first_words.h"

#include <string.h>

#include "sim/util/mask.h"

#define WORDS_MAX 200u
#define PART_MAX  120u /* leaves room for the parameters of a long query */

#define POSTGRES_START 0x00030000u
#define POSTGRES_TLS   80877103u

/* Redis's AUTH, HELLO and CONFIG SET; the lines AUTH of Redis and SMTP; and
 * PostgreSQL's PasswordMessage, unless it has a hash. */
#define SIZE "\\$\\d+\r\n"
#define LOGIN                                                                  \
    "(?si)(?:\\*2\r\n" SIZE "AUTH\r\n" SIZE "|"                                \
    "\\*(?:3|\\d\r\n" SIZE "HELLO\r\n" SIZE "\\d)\r\n" SIZE "AUTH\r\n" SIZE    \
    "[^\r]*\r\n" SIZE "|"                                                      \
    "\\*4\r\n" SIZE "CONFIG\r\n" SIZE "SET\r\n" SIZE                           \
    "(?:requirepass|masterauth)\r\n" SIZE "|"                                  \
    "AUTH (?:\\S+ )?(?!(?:LOGIN|PLAIN|\\S+-MD5)\r)|"                           \
    "p\\x00...(?!md5\\w{32}))\\K[^\\x00\r]+(?=\r\n|\\x00\\z)"

static bool read_http(GString *words, Slice bytes);
static bool read_redis(GString *words, Slice bytes);
static bool read_postgres(GString *words, Slice bytes, bool to_opener);
static void read_request(GString *words, uint8_t type, Slice body);
static void read_reply(GString *words, uint8_t type, Slice body);
static void put_values(GString *words, Slice body);
static bool put_text(GString *words, const char *before, Slice text);
static Slice take(Slice *bytes, size_t size);
static Slice take_until(Slice *bytes, const char *end, size_t end_size);
static uint32_t take_number(Slice *bytes, size_t size);

/* Each protocol that reads beyond PART_MAX needs a test here. */
Slice
first_words_part(Slice bytes)
{
    Slice start = slice_sub(bytes, 0, PART_MAX + 4 + mask_reach), rest = start;
    size_t method = 0;

    if (start.size == bytes.size) {
        return bytes;
    }
    while (method < PART_MAX && g_ascii_isupper(bytes.data[method])) {
        method++;
    }
    return method >= 3 ||
                   (bytes.data[0] != 0 &&
                    strchr("$=*%~>+-:_,#(", bytes.data[0]) != NULL) ||
                   (g_ascii_isalnum(bytes.data[0]) && bytes.data[1] == 0) ||
                   take_number(&rest, 4) == bytes.size
               ? bytes
               : start;
}

Slice
first_words_password(Slice bytes)
{
    static GRegex *login;
    g_autoptr(GMatchInfo) match = NULL;
    int from = 0, to = 0;

    if (bytes.size > 0 && bytes.data[0] != 0 && strchr("*Ap", bytes.data[0])) {
        login =
            login
                ?: g_regex_new(LOGIN, G_REGEX_RAW | G_REGEX_ANCHORED, 0, NULL);
        if (g_regex_match_full(login, (const char *)bytes.data,
                               (gssize)bytes.size, 0, 0, &match, NULL)) {
            g_match_info_fetch_pos(match, 0, &from, &to);
        }
    }
    return slice_sub(bytes, (size_t)from, (size_t)(to - from));
}

bool
first_words(GString *out, Slice bytes, bool to_opener)
{
    g_autoptr(GString) words = g_string_new(NULL);
    g_autofree char *masked = NULL, *copy = NULL;
    Slice password;

    bytes = mask_message(first_words_part(bytes), &masked);
    password = to_opener ? slice_text("") : first_words_password(bytes);
    if (password.size > 0) {
        copy = g_memdup2(bytes.data, bytes.size);
        memset(copy + (password.data - bytes.data), '*', password.size);
        bytes = slice_of(copy, bytes.size);
    }
    if (bytes.size == 0 ||
        !(read_http(words, bytes) || read_redis(words, bytes) ||
          read_postgres(words, bytes, to_opener) ||
          put_text(words, "", bytes))) {
        return false;
    }
    g_string_append_len(out, words->str, (gssize)MIN(words->len, WORDS_MAX));
    g_string_append(out, words->len > WORDS_MAX ? "..." : "");
    return words->len > 0;
}

/* Shows the first line without the version, and the start of the body. */
static bool
read_http(GString *words, Slice bytes)
{
    const size_t version = strlen("HTTP/1.1 ");
    Slice rest = bytes, line = take_until(&rest, "\r\n", 2);

    if (line.size <= version) {
        return false;
    }
    if (memcmp(line.data, "HTTP/1.", 7) == 0) {
        (void)put_text(words, "HTTP ", slice_sub(line, version, line.size));
    } else if (memcmp(line.data + line.size - version, " HTTP/1.", 8) == 0) {
        (void)put_text(words, "", slice_sub(line, 0, line.size - version));
    } else {
        return false;
    }
    (void)take_until(&bytes, "\r\n\r\n", 4);
    (void)put_text(words, " ", bytes);
    return true;
}

/* Shows the values without their lengths and nesting. */
static bool
read_redis(GString *words, Slice bytes)
{
    bool any = false;

    while (words->len <= WORDS_MAX && bytes.size >= 3 && bytes.data[0] != 0 &&
           memmem(bytes.data, bytes.size, "\r\n", 2) != NULL) {
        const char *space = words->len > 0 ? " " : "";
        int type = (int)take_number(&bytes, 1);
        Slice line = take_until(&bytes, "\r\n", 2);
        g_autofree char *digits =
            g_strndup((const char *)line.data, MIN(line.size, 20));
        gint64 count = 0;
        bool counted =
            g_ascii_string_to_signed(digits, 10, -1, G_MAXINT32, &count, NULL);

        if (type == '_' || (count < 0 && (type == '$' || type == '*'))) {
            g_string_append_printf(words, "%s(nil)", space);
        } else if (counted && (type == '$' || type == '=')) {
            if (count == 0 ||
                !put_text(words, space, take(&bytes, (size_t)count))) {
                g_string_append_printf(words, "%s(%s bytes)", space, digits);
            }
            (void)take(&bytes, 2);
        } else if (counted && strchr("*%~>", type) != NULL) {
            if (count == 0) {
                g_string_append_printf(words, "%s(empty)", space);
            }
        } else if (strchr("+-:,#(", type) == NULL ||
                   !put_text(words, space, line)) {
            break;
        }
        any = true;
    }
    return any;
}

/* A message has a letter and its length, except for a client's first one. */
static bool
read_postgres(GString *words, Slice bytes, bool to_opener)
{
    Slice start = bytes;

    if (!to_opener && take_number(&start, 4) == bytes.size) {
        uint32_t code = take_number(&start, 4);

        g_string_append(words, code == POSTGRES_TLS     ? "asks for TLS"
                               : code == POSTGRES_START ? "logs in:"
                                                        : "");
        while (code == POSTGRES_START && start.size > 1 &&
               words->len <= WORDS_MAX) {
            (void)put_text(words, " ", take_until(&start, "", 1));
        }
    }
    while (bytes.size >= 5 && g_ascii_isalnum(bytes.data[0]) &&
           bytes.data[1] == 0 && words->len <= WORDS_MAX) {
        uint8_t type = (uint8_t)take_number(&bytes, 1);
        uint32_t size = take_number(&bytes, 4);

        /* A long query may go on in the next piece. */
        if (size < 4 || (size - 4 > bytes.size && bytes.size < 500)) {
            break;
        }
        (to_opener ? read_reply : read_request)(words, type,
                                                take(&bytes, size - 4));
    }
    return words->len > 0;
}

static void
read_request(GString *words, uint8_t type, Slice body)
{
    const char *before = words->len > 0 ? "; " : "";

    if (type == 'P' || type == 'B') {
        (void)take_until(&body, "", 1); /* a statement's or a portal's name */
    }
    if (type == 'Q' || type == 'P') {
        (void)put_text(words, before, take_until(&body, "", 1));
    } else if (type == 'B') {
        Slice statement = take_until(&body, "", 1);

        if (words->len == 0) {
            (void)put_text(g_string_append(words, "EXECUTE"), " ", statement);
        }
        (void)take(&body, 2 * (size_t)take_number(&body, 2)); /* formats */
        put_values(words, body);
    } else if (type == 'p' && body.size > 1 && body.data[0] == '*') {
        g_string_append_printf(words, "%spassword ***", before);
    } else if (type == 'X' && body.size == 0) {
        g_string_append_printf(words, "%slogs out", before);
    }
}

static void
read_reply(GString *words, uint8_t type, Slice body)
{
    const char *before = words->len > 0 ? "; " : "";

    if (type == 'C') {
        (void)put_text(words, before, take_until(&body, "", 1));
    } else if (type == 'D') {
        put_values(g_string_append(g_string_append(words, before), "row"),
                   body);
    } else if (type == 'Z' && body.size == 1 && words->len == 0) {
        g_string_append(words, "ready for a query");
    }
    /* Of the fields of an error, S is the severity and M the message. */
    while ((type == 'E' || type == 'N') && body.size > 1) {
        uint32_t field = take_number(&body, 1);
        Slice text = take_until(&body, "", 1);

        if (field == 'S' || field == 'M') {
            (void)put_text(words, field == 'S' ? before : ": ", text);
        }
    }
}

/* Appends " (a, NULL, 0x002a)" for a count, and values with their lengths. */
static void
put_values(GString *words, Slice body)
{
    uint32_t count = take_number(&body, 2);

    for (uint32_t i = 0; i < count && words->len <= WORDS_MAX; i++) {
        uint32_t size = take_number(&body, 4);
        Slice value = take(&body, size == UINT32_MAX ? 0 : size);

        g_string_append(words, i == 0 ? " (" : ", ");
        if (!put_text(words, "",
                      size == UINT32_MAX ? slice_text("NULL") : value)) {
            g_string_append(words, "0x");
            for (size_t k = 0; k < MIN(value.size, 16); k++) {
                g_string_append_printf(words, "%02x", value.data[k]);
            }
        }
        g_string_append(words, i + 1 == count ? ")" : "");
    }
}

/* Appends @before and the start of @text, with one space for all white space.
 * Returns false and appends nothing if that start is not text. */
static bool
put_text(GString *words, const char *before, Slice text)
{
    size_t shown = MIN(text.size, PART_MAX);
    const char *data = (const char *)text.data, *end = data;
    const char *gap = before;
    bool begun = false;

    if (shown > 0) { /* the limit may cut the last character */
        (void)g_utf8_validate_len(data, MIN(text.size, PART_MAX + 3), &end);
    }
    for (size_t i = 0; i < shown; i++) {
        if (data + i >= end ||
            (g_ascii_iscntrl(data[i]) && !g_ascii_isspace(data[i]))) {
            return false;
        }
    }
    for (size_t i = 0; i < shown; i++) {
        if (g_ascii_isspace(data[i])) {
            gap = begun ? " " : before;
        } else {
            g_string_append(words, gap);
            g_string_append_c(words, g_ascii_isprint(data[i]) ? data[i] : '?');
            gap = "";
            begun = true;
        }
    }
    g_string_append(words, shown < text.size ? "..." : "");
    return true;
}

static Slice
take(Slice *bytes, size_t size)
{
    Slice taken = slice_sub(*bytes, 0, size);

    *bytes = slice_sub(*bytes, taken.size, bytes->size);
    return taken;
}

/* Takes @end too, but does not return it. Takes all if @end is missing. */
static Slice
take_until(Slice *bytes, const char *end, size_t end_size)
{
    const uint8_t *at = bytes->size > 0
                            ? memmem(bytes->data, bytes->size, end, end_size)
                            : NULL;
    Slice taken =
        take(bytes, at != NULL ? (size_t)(at - bytes->data) : bytes->size);

    (void)take(bytes, end_size);
    return taken;
}

/* The most significant byte comes first. */
static uint32_t
take_number(Slice *bytes, size_t size)
{
    Slice taken = take(bytes, size);
    uint32_t number = 0;

    for (size_t i = 0; i < taken.size; i++) {
        number = number << 8 | taken.data[i];
    }
    return number;
}
