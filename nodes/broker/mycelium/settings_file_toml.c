/* SPDX-License-Identifier: Apache-2.0 */
/* Reads a part of TOML 1.0, line by line: tables, arrays of tables, strings on
 * one line, decimal numbers and booleans. */
#include "nodes/broker/mycelium/settings_file.h"

#include "nodes/text_start.h"

typedef struct Reader {
    GPtrArray *outline;
    GHashTable *seen; /* tables and keys, each with its element */
    GString *key;     /* begins with the current table and a dot */
    size_t table_size;
    unsigned element;
    const char *place;
    const char *at;
    GError **error;
} Reader;

static bool
expected(const Reader *reader, const char *what)
{
    const char *at = reader->at;
    g_autofree char *key = g_strndup(
        reader->key->str,
        reader->key->len - (size_t)g_str_has_suffix(reader->key->str, "."));
    g_autofree char *found =
        *at == '\0' ? g_strdup("the end of the line")
        : g_ascii_isprint(*at)
            ? g_strdup_printf("'%.40s'", at)
            : g_strdup_printf("the character U+%04X", g_utf8_get_char(at));

    return outline_fail(reader->error, reader->place, key,
                        "found %s, expected %s", found, what);
}

/* Skips blanks. Then skips @word and returns true if it comes next. */
static bool
take(Reader *reader, const char *word)
{
    reader->at += strspn(reader->at, " \t");
    if (strncmp(reader->at, word, strlen(word)) != 0) {
        return false;
    }
    reader->at += strlen(word);
    return true;
}

static bool
at_end(Reader *reader)
{
    return take(reader, "#") || *reader->at == '\0';
}

static bool
read_escape(Reader *reader, GString *out)
{
    static const char letters[] = "btnfr\"\\", meanings[] = "\b\t\n\f\r\"\\";
    char letter = reader->at[1];
    const char *simple = memchr(letters, letter, sizeof letters - 1);
    size_t digits = letter == 'u' ? 4 : letter == 'U' ? 8 : 0;
    gunichar code = simple != NULL ? (gunichar)meanings[simple - letters] : 0;

    for (size_t i = 0; i < digits; i++) {
        if (!g_ascii_isxdigit(reader->at[2 + i])) {
            code = 0;
            break;
        }
        code = code << 4 | (gunichar)g_ascii_xdigit_value(reader->at[2 + i]);
    }
    if (code == 0 || !g_unichar_validate(code)) {
        return expected(reader, "an escape such as \\\\ or \\u00e9");
    }
    g_string_append_unichar(out, code);
    reader->at += 2 + digits;
    return true;
}

/* Begins behind the opening quote. */
static bool
read_string(Reader *reader, GString *out)
{
    char quote = reader->at[-1];

    if (reader->at[0] == quote && reader->at[1] == quote) {
        reader->at--;
        return expected(reader, "a string with one quote at each end");
    }
    while (*reader->at != quote) {
        if (g_ascii_iscntrl(*reader->at) && *reader->at != '\t') {
            return expected(reader, "a closing quote");
        }
        if (*reader->at != '\\' || quote == '\'') {
            g_string_append_c(out, *reader->at++);
        } else if (!read_escape(reader, out)) {
            return false;
        }
    }
    reader->at++;
    return true;
}

static bool
read_key(Reader *reader)
{
    for (;;) {
        size_t before = reader->key->len;

        if (!take(reader, "\"") && !take(reader, "'")) {
            size_t size = strspn(reader->at,
                                 G_CSET_a_2_z G_CSET_A_2_Z G_CSET_DIGITS "_-");

            g_string_append_len(reader->key, reader->at, (gssize)size);
            reader->at += size;
        } else if (!read_string(reader, reader->key)) {
            return false;
        }
        if (reader->key->len == before) {
            return expected(reader, "a key");
        }
        if (!take(reader, ".")) {
            return true;
        }
        g_string_append_c(reader->key, '.');
    }
}

static bool
read_value(Reader *reader, GString *out)
{
    static const char pattern[] =
        "^(true|false|[+-]?(0|[1-9](_?[0-9])*)"
        "(\\.[0-9](_?[0-9])*)?([eE][+-]?[0-9](_?[0-9])*)?)$";

    if (take(reader, "\"") || take(reader, "'")) {
        return read_string(reader, out);
    }
    size_t size = strcspn(reader->at, " \t#");

    g_string_append_len(out, reader->at, (gssize)size);
    if (size > 100 ||
        !g_regex_match_simple(pattern, out->str, G_REGEX_DOLLAR_ENDONLY, 0)) {
        return expected(reader,
                        "a string in quotes, a decimal number, true or false");
    }
    g_string_replace(out, "_", "", 0);
    g_string_replace(out, "+", "", 0);
    reader->at += size;
    return true;
}

/* Checks that the line ends here, and that its key or table is new. */
static bool
end_line(Reader *reader)
{
    const char *key = reader->key->str;

    if (!at_end(reader)) {
        return expected(reader, "the end of the line");
    }
    return g_hash_table_add(reader->seen,
                            g_strdup_printf("%u %s", reader->element, key)) ||
           outline_fail(reader->error, reader->place, key,
                        "found it twice, expected it once");
}

static void
add(Reader *reader, const char *value)
{
    outline_add(reader->outline, reader->place, reader->key->str, value)
        ->element = reader->element;
}

static bool
read_table(Reader *reader, bool array)
{
    const char *end = array ? "]]" : "]";

    g_string_truncate(reader->key, 0);
    reader->element = array ? reader->outline->len + 1 : 0;
    if (!read_key(reader) || !(take(reader, end) || expected(reader, end)) ||
        !end_line(reader)) {
        return false;
    }
    if (array) {
        add(reader, NULL);
    }
    reader->table_size = g_string_append_c(reader->key, '.')->len;
    return true;
}

static bool
read_line(Reader *reader)
{
    g_autoptr(GString) value = g_string_new(NULL);

    if (!g_utf8_validate(reader->at, -1, NULL)) {
        return outline_fail(reader->error, reader->place, "",
                            "found another encoding, expected UTF-8");
    }
    if (strchr(reader->at, '\r') != NULL) {
        return outline_fail(
            reader->error, reader->place, "",
            "found a CR, expected lines that end with LF or CRLF");
    }
    g_string_truncate(reader->key, reader->table_size);
    if (at_end(reader)) {
        return true;
    }
    bool array = take(reader, "[[");

    if (array || take(reader, "[")) {
        return read_table(reader, array);
    }
    if (!read_key(reader) || !(take(reader, "=") || expected(reader, "="))) {
        return false;
    }
    /* Programs write an empty array of tables in this way. */
    if (reader->table_size == 0 && take(reader, "[]")) {
        return end_line(reader);
    }
    if (!read_value(reader, value)) {
        return false;
    }
    add(reader, value->str);
    return end_line(reader);
}

bool
outline_toml(GPtrArray *outline, const char *path, const char *text,
             GError **error)
{
    g_autoptr(GHashTable) seen =
        g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    g_autoptr(GString) key = g_string_new(NULL);
    g_auto(GStrv) lines =
        g_strsplit(text + text_start_mark(text, strlen(text)), "\n", -1);
    Reader reader = {
        .outline = outline, .seen = seen, .key = key, .error = error};

    for (unsigned i = 0; lines[i] != NULL; i++) {
        g_autofree char *place = g_strdup_printf("%s:%u", path, i + 1);

        reader.place = place;
        reader.at = g_strchomp(lines[i]);
        if (!read_line(&reader)) {
            return false;
        }
    }
    return true;
}
