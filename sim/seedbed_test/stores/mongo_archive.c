/* SPDX-License-Identifier: Apache-2.0 */
/* After a magic number come blocks of BSON documents, each ended by -1. The
 * first document of a block names the collection of the others. The first block
 * only describes the archive. */
#include "sim/seedbed_test/stores/mongo_archive.h"

#include <inttypes.h>

#define MAGIC     0x8199e26du
#define DEPTH_MAX 200u

enum {
    DOUBLE = 1,
    STRING,
    OBJECT,
    ARRAY,
    BINARY,
    ID = 7,
    BOOLEAN,
    DATE,
    NOTHING,
    REGEX,
    POINTER,
    CODE,
    SYMBOL,
    SCOPE,
    INT32,
    STAMP,
    INT64,
    DECIMAL
};

/* Returns the first @size bytes as a number, or 0 if there are fewer. */
static uint64_t
number(Slice bytes, size_t size)
{
    uint64_t value = 0;

    memcpy(&value, bytes.data, size <= bytes.size ? size : 0);
    return GUINT64_FROM_LE(value);
}

static Slice
after(Slice bytes, size_t size)
{
    size = MIN(size, bytes.size);
    return slice_of(bytes.data + size, bytes.size - size);
}

static size_t
text_size(Slice bytes)
{
    return strnlen((const char *)bytes.data, bytes.size) + 1;
}

static size_t
value_size(uint8_t type, Slice bytes)
{
    static const uint8_t fixed[256] = {
        [DOUBLE] = 8,  [STRING] = 4, [BINARY] = 5,   [ID] = 12,
        [BOOLEAN] = 1, [DATE] = 8,   [POINTER] = 16, [CODE] = 4,
        [SYMBOL] = 4,  [INT32] = 4,  [STAMP] = 8,    [INT64] = 8,
        [DECIMAL] = 16};
    bool counted = (type >= STRING && type <= BINARY) ||
                   (type >= POINTER && type <= SCOPE);

    return type == REGEX
               ? text_size(bytes) + text_size(after(bytes, text_size(bytes)))
               : fixed[type] + (counted ? number(bytes, 4) : 0);
}

/* The last byte of @text is its NUL. */
static void
append_text(GString *out, Slice text)
{
    for (size_t i = 0; i + 1 < text.size; i++) {
        if (text.data[i] < ' ') {
            g_string_append_printf(out, "\\x%02x", text.data[i]);
        } else {
            g_string_append_c(out, (char)text.data[i]);
        }
    }
}

static void
append_scalar(GString *out, uint8_t type, Slice value)
{
    union {
        uint64_t bits;
        double real;
    } wide = {number(value, 8)};

    if (type == STRING) {
        append_text(out, after(value, 4));
    } else if (type == DOUBLE) {
        g_string_append_printf(out, "%.16g", wide.real);
    } else if (type == INT32 || type == INT64) {
        g_string_append_printf(out, "%" PRIi64,
                               type == INT32 ? (int32_t)number(value, 4)
                                             : (int64_t)wide.bits);
    } else if (type == BOOLEAN) {
        g_string_append(out, value.data[0] != 0 ? "true" : "false");
    } else if (type == DATE) {
        g_autoptr(GDateTime) date =
            g_date_time_new_from_unix_utc(MAX((int64_t)wide.bits / 1000, 0));
        g_autofree char *text = date ? g_date_time_format_iso8601(date) : NULL;

        g_string_append(out, text ?: "TIME");
    } else if (type == STAMP || type == NOTHING) {
        g_string_append(out, type == NOTHING ? "NULL" : "TIME");
    } else {
        /* An ObjectId begins with a time. */
        g_string_append(out, type == ID ? "TIME" : "0x");
        for (size_t i = type == ID       ? 4
                        : type == BINARY ? 5
                                         : 0;
             i < value.size; i++) {
            g_string_append_c(out, "0123456789abcdef"[value.data[i] >> 4]);
            g_string_append_c(out, "0123456789abcdef"[value.data[i] & 15]);
        }
    }
}

/* With a @prefix for their names, the fields are columns. Without one, they are
 * parts of an array's value. */
static bool
append_fields(GString *out, Slice document, const char *prefix, bool named,
              unsigned depth)
{
    Slice rest = after(document, 4);

    while (rest.size > 1 && depth < DEPTH_MAX) {
        size_t start = out->len;
        uint8_t type = rest.data[0];
        Slice name = slice_of(rest.data + 1, text_size(after(rest, 1))), value;

        rest = after(rest, 1 + name.size);
        value = slice_of(rest.data, value_size(type, rest));
        if (value.size >= rest.size) {
            return false;
        }
        if (named) {
            append_text(g_string_append(out, prefix ?: ""), name);
            g_string_append_c(out, '=');
        }
        if (type != OBJECT && type != ARRAY) {
            append_scalar(out, type, value);
        } else if (type == OBJECT && prefix != NULL && value.size > 5) {
            g_autofree char *inner = g_strdup(out->str + start);

            inner[out->len - start - 1] = '.';
            if (!append_fields(g_string_truncate(out, start), value, inner,
                               true, depth + 1)) {
                return false;
            }
        } else if (append_fields(
                       g_string_append(out, type == ARRAY ? "[" : "{"), value,
                       NULL, type == OBJECT, depth + 1)) {
            g_string_append(out, type == ARRAY ? "]" : "}");
        } else {
            return false;
        }
        rest = after(rest, value.size);
        g_string_append(out, rest.size == 1 ? "" : prefix ? "\t" : ", ");
    }
    return rest.size == 1;
}

size_t
mongo_archive_take(MongoArchive *archive, Slice bytes, StoreRows *rows)
{
    g_autoptr(GString) row = g_string_new(NULL);
    Slice rest = bytes;

    while (rest.size >= 4) {
        size_t size = number(rest, 4);
        char **names = archive->names;

        if (size == (archive->begun ? UINT32_MAX : MAGIC)) {
            g_strfreev(names);
            *archive = (MongoArchive){.begun = true};
            size = 4;
        } else if (!archive->begun || size > rest.size ||
                   !append_fields(g_string_truncate(row, 0),
                                  slice_of(rest.data, size), "", true, 0)) {
            break;
        } else if (names == NULL) {
            archive->names = g_regex_split_simple(
                "^db=(?!(?:config|local)\t)(.*?)\t"
                "collection=(?!system\\.(?!buckets))(.*?)\t",
                row->str, G_REGEX_RAW, 0);
        } else if (g_strv_length(names) > 2) {
            g_autofree char *line =
                g_strconcat(names[1], ".", names[2], "\t", row->str, NULL);

            store_rows_add(rows, line);
        }
        rest = after(rest, size);
    }
    return bytes.size - rest.size;
}
