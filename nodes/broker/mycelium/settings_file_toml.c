/* SPDX-License-Identifier: Apache-2.0 */
/* Reads TOML 1.0 (https://toml.io/en/v1.0.0) in one pass. */
#include "nodes/broker/mycelium/settings_file.h"

#include "nodes/text_start.h"

#define DEPTH_MAX    100u
#define BARE_LETTERS G_CSET_a_2_z G_CSET_A_2_Z G_CSET_DIGITS "_-"

/* How a name was defined. The origin decides which lines may add keys to it. */
typedef enum Origin {
    ORIGIN_PARENT, /* a in [a.b] */
    ORIGIN_HEADER, /* [a] */
    ORIGIN_ARRAY,  /* [[a]] */
    ORIGIN_DOTTED, /* a in a.b = 1 */
    ORIGIN_VALUE,  /* a = 1, also with an array or an inline table */
} Origin;

typedef struct Name {
    Origin origin;
    unsigned table;   /* a number for its keys; of an array, the last table's */
    unsigned element; /* see OutlineEntry */
    bool is_outermost; /* an array of tables that is in no other array */
} Name;

typedef struct Reader {
    GPtrArray *outline;
    GHashTable *names; /* the number of a table, a blank and a key -> Name */
    unsigned table_count;
    GString *key; /* the whole key that is being read */
    const char *path;
    unsigned line;
    const char *at;
    GError **error;
} Reader;

static bool read_value(Reader *reader, unsigned element, unsigned depth);

static bool
fail(const Reader *reader, const char *found, const char *wanted)
{
    g_autofree char *place =
        g_strdup_printf("%s:%u", reader->path, reader->line);
    g_autofree char *key = g_strndup(
        reader->key->str,
        reader->key->len - (size_t)g_str_has_suffix(reader->key->str, "."));

    return outline_fail(reader->error, place, key, "found %s, expected %s",
                        found, wanted);
}

static bool
expected(const Reader *reader, const char *wanted)
{
    const char *at = reader->at;
    int size = (int)MIN(strcspn(at, "\n"), 40);
    g_autofree char *found =
        size == 0 ? g_strdup("the end of the line")
        : g_ascii_isprint(*at)
            ? g_strdup_printf("'%.*s'", size, at)
            : g_strdup_printf("the character U+%04X", g_utf8_get_char(at));

    return fail(reader, found, wanted);
}

static OutlineEntry *
add(const Reader *reader, unsigned line, const char *value, unsigned element)
{
    g_autofree char *place = g_strdup_printf("%s:%u", reader->path, line);
    OutlineEntry *entry =
        outline_add(reader->outline, place, reader->key->str, value);

    entry->element = element;
    return entry;
}

/* Skips all characters of @set. */
static void
skip(Reader *reader, const char *set)
{
    for (size_t size = strspn(reader->at, set); size > 0; size--) {
        reader->line += *reader->at++ == '\n';
    }
}

/* Skips blanks. Then skips @word and returns true if it comes next. */
static bool
take(Reader *reader, const char *word)
{
    skip(reader, " \t");
    if (strncmp(reader->at, word, strlen(word)) != 0) {
        return false;
    }
    reader->at += strlen(word);
    return true;
}

/* Skips blanks, comments and the ends of lines. */
static void
skip_lines(Reader *reader)
{
    for (skip(reader, " \t\n"); *reader->at == '#'; skip(reader, " \t\n")) {
        reader->at += strcspn(reader->at, "\n");
    }
}

/* ---- strings and keys ---- */

static bool
read_escape(Reader *reader, GString *out)
{
    static const char letters[] = "btnfr\"\\", meanings[] = "\b\t\n\f\r\"\\";
    char letter = reader->at[1];
    const char *simple = memchr(letters, letter, sizeof letters - 1);
    size_t digits = letter == 'u' ? 4 : letter == 'U' ? 8 : 0, count = 0;
    gunichar code = simple != NULL ? (gunichar)meanings[simple - letters] : 0;

    while (count < digits && g_ascii_isxdigit(reader->at[2 + count])) {
        code =
            code << 4 | (gunichar)g_ascii_xdigit_value(reader->at[2 + count++]);
    }
    if ((simple == NULL && digits == 0) || count < digits ||
        !g_unichar_validate(code)) {
        return expected(reader, "an escape such as \\\\ or \\u00e9");
    }
    if (code == 0) {
        g_string_append(out, OUTLINE_ZERO);
    } else {
        g_string_append_unichar(out, code);
    }
    reader->at += 2 + digits;
    return true;
}

/* Begins at the opening quote. Only a value @may_span several lines. */
static bool
read_string(Reader *reader, GString *out, bool may_span)
{
    const char quote[] = {*reader->at, '\0'};
    size_t width = may_span && strspn(reader->at, quote) >= 3 ? 3 : 1;

    reader->at += width;
    if (width == 3 && *reader->at == '\n') {
        reader->at++;
        reader->line++;
    }
    for (;;) {
        const char *at = reader->at;
        size_t quotes = strspn(at, quote);

        if (quotes >= width) {
            /* Two quotes of the text may stand before the closing three. */
            size_t inner = MIN(quotes - width, width - 1);

            g_string_append_len(out, at, (gssize)inner);
            reader->at += inner + width;
            return true;
        }
        if (*at == '\0' || (*at == '\n' && width == 1)) {
            return expected(reader, "a closing quote");
        }
        if (*at != '\\' || *quote == '\'') {
            reader->line += *at == '\n';
            g_string_append_c(out, *reader->at++);
        } else if (width == 3 && at[1 + strspn(at + 1, " \t")] == '\n') {
            reader->at++;
            skip(reader, " \t\n");
        } else if (!read_escape(reader, out)) {
            return false;
        }
    }
}

/* Reads one part of a dotted key, and appends it to the key of @reader. Returns
 * the name that it has in the table @parent, or NULL on an error. A new name
 * has ORIGIN_PARENT and sets @is_new. */
static Name *
read_part(Reader *reader, const Name *parent, bool *is_new)
{
    size_t start, size;
    Name *name;

    if (parent->table != 0) {
        g_string_append_c(reader->key, '.');
    }
    start = reader->key->len;
    skip(reader, " \t");
    size = strspn(reader->at, BARE_LETTERS);
    g_string_append_len(reader->key, reader->at, (gssize)size);
    reader->at += size;
    if (size == 0 && !(*reader->at == '"' || *reader->at == '\''
                           ? read_string(reader, reader->key, false)
                           : expected(reader, "a key"))) {
        return NULL;
    }
    g_autofree char *id =
        g_strdup_printf("%u %s", parent->table, reader->key->str + start);

    name = g_hash_table_lookup(reader->names, id);
    *is_new = name == NULL;
    if (name == NULL) {
        name = g_new(Name, 1);
        *name = (Name){ORIGIN_PARENT, ++reader->table_count, parent->element,
                       false};
        g_hash_table_insert(reader->names, g_steal_pointer(&id), name);
    }
    return name;
}

/* Reads a key below @table, and defines it with @origin. Returns NULL on an
 * error. */
static Name *
read_key(Reader *reader, const Name *table, Origin origin)
{
    bool is_new, of_value = origin == ORIGIN_VALUE;
    Name *name;

    for (; (name = read_part(reader, table, &is_new)) != NULL; table = name) {
        Origin before = name->origin;

        if (!take(reader, ".")) {
            if (is_new ||
                (origin == ORIGIN_HEADER && before == ORIGIN_PARENT) ||
                (origin == ORIGIN_ARRAY && before == ORIGIN_ARRAY)) {
                name->origin = origin;
                return name;
            }
        } else if (of_value && before == ORIGIN_PARENT) {
            name->origin = ORIGIN_DOTTED;
            continue;
        } else if (of_value ? before == ORIGIN_DOTTED
                            : before != ORIGIN_VALUE) {
            continue;
        }
        fail(reader, "it twice", "it once");
        break;
    }
    return NULL;
}

/* ---- values ---- */

#define TIME "([01]\\d|2[0-3]):[0-5]\\d:([0-5]\\d|60)(\\.\\d+)?"
#define ZONE "([Zz]|[+-]([01]\\d|2[0-3]):[0-5]\\d)"

static bool
is_date_or_time(const char *text)
{
    if (!outline_matches(text, "\\d{4}-\\d\\d-\\d\\d([Tt ]" TIME ZONE "?)?")) {
        return outline_matches(text, TIME);
    }
    /* GLib has no year 0. Leap years repeat after 400 years. */
    return g_date_valid_dmy(
        (GDateDay)g_ascii_strtoull(text + 8, NULL, 10),
        (GDateMonth)g_ascii_strtoull(text + 5, NULL, 10),
        (GDateYear)(g_ascii_strtoull(text, NULL, 10) + 400));
}

/* Reads a number, a boolean, a date or a time. */
static bool
read_bare(Reader *reader, unsigned element)
{
    static const char letters[] = BARE_LETTERS "+.:";
    const char *at = reader->at;
    size_t size = strspn(at, letters);

    /* A blank may stand between a date and its time. */
    if (size == 10 && at[4] == '-' && at[10] == ' ' &&
        g_ascii_isdigit(at[11])) {
        size += 1 + strspn(at + 11, letters);
    }
    g_autofree char *text = g_strndup(at, size);
    g_autofree char *number = outline_number(text);

    if (number == NULL && !outline_matches(text, "true|false|[+-]?(inf|nan)") &&
        !is_date_or_time(text)) {
        return expected(reader, "a value such as \"text\", 12 or true");
    }
    add(reader, reader->line, number ?: text, element)->bare = true;
    reader->at += size;
    return true;
}

/* Reads `key = value` in @table. */
static bool
read_pair(Reader *reader, const Name *table, unsigned depth)
{
    return read_key(reader, table, ORIGIN_VALUE) != NULL &&
           (take(reader, "=") || expected(reader, "=")) &&
           read_value(reader, table->element, depth);
}

/* Begins behind the opening brace. No name has the number of this table, so
 * nothing can add keys to it later. */
static bool
read_inline_table(Reader *reader, unsigned element, unsigned depth)
{
    Name table = {ORIGIN_VALUE, ++reader->table_count, element, false};
    size_t size = reader->key->len;

    if (take(reader, "}")) {
        return true;
    }
    do {
        if (!read_pair(reader, &table, depth)) {
            return false;
        }
        g_string_truncate(reader->key, size);
    } while (take(reader, ","));
    return take(reader, "}") || expected(reader, ", or }");
}

/* Begins behind the opening bracket. @outer is the element that has the
 * array. */
static bool
read_array(Reader *reader, unsigned outer, unsigned depth)
{
    skip_lines(reader);
    if (*reader->at == ']') {
        add(reader, reader->line, NULL, outer);
    }
    while (!take(reader, "]")) {
        unsigned element = outer ?: reader->outline->len + 1;

        add(reader, reader->line, NULL, element);
        if (!read_value(reader, element, depth)) {
            return false;
        }
        skip_lines(reader);
        if (!take(reader, ",") && *reader->at != ']') {
            return expected(reader, ", or ]");
        }
        skip_lines(reader);
    }
    return true;
}

static bool
read_value(Reader *reader, unsigned element, unsigned depth)
{
    unsigned line = reader->line;

    if (depth > DEPTH_MAX) {
        return fail(reader, "more than 100 levels", "fewer");
    }
    if (take(reader, "[")) {
        return read_array(reader, element, depth + 1);
    }
    if (take(reader, "{")) {
        return read_inline_table(reader, element, depth + 1);
    }
    if (*reader->at != '"' && *reader->at != '\'') {
        return read_bare(reader, element);
    }
    g_autoptr(GString) text = g_string_new(NULL);

    if (!read_string(reader, text, true)) {
        return false;
    }
    add(reader, line, text->str, element);
    return true;
}

/* ---- lines ---- */

/* Begins behind the opening brackets. Returns the table, or NULL on an
 * error. */
static const Name *
read_header(Reader *reader, const Name *root, bool array)
{
    const char *end = array ? "]]" : "]";
    Name *name;

    g_string_truncate(reader->key, 0);
    name = read_key(reader, root, array ? ORIGIN_ARRAY : ORIGIN_HEADER);
    if (name == NULL || !(take(reader, end) || expected(reader, end))) {
        return NULL;
    }
    if (array) {
        /* An array in an element keeps the number of that element. */
        if (name->element == 0 || name->is_outermost) {
            name->element = reader->outline->len + 1;
            name->is_outermost = true;
        }
        name->table = ++reader->table_count;
        add(reader, reader->line, NULL, name->element);
    }
    return name;
}

static bool
read_lines(Reader *reader)
{
    const Name root = {.origin = ORIGIN_HEADER}, *table = &root;
    size_t table_size = 0; /* of the key of that table */

    for (skip_lines(reader); *reader->at != '\0'; skip_lines(reader)) {
        bool array = take(reader, "[[");

        if (array || take(reader, "[")) {
            table = read_header(reader, &root, array);
            table_size = reader->key->len;
        } else if (!read_pair(reader, table, 0)) {
            return false;
        }
        if (table == NULL) {
            return false;
        }
        skip(reader, " \t");
        if (strchr("#\n", *reader->at) == NULL) {
            return expected(reader, "the end of the line");
        }
        g_string_truncate(reader->key, table_size);
    }
    return true;
}

/* Refuses the bytes that TOML allows nowhere, not even in comments. */
static bool
check_characters(Reader reader)
{
    const char *end;

    g_utf8_validate(reader.at, -1, &end);
    for (; reader.at < end; reader.line += *reader.at++ == '\n') {
        if (*reader.at == '\r') {
            return fail(&reader, "a CR", "lines that end with LF or CRLF");
        }
        if (g_ascii_iscntrl(*reader.at) && strchr("\t\n", *reader.at) == NULL) {
            return expected(&reader, "no control character");
        }
    }
    return *end == '\0' || fail(&reader, "another encoding", "UTF-8");
}

bool
outline_toml(GPtrArray *outline, const char *path, const char *text,
             GError **error)
{
    g_autoptr(GHashTable) names =
        g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);
    g_autoptr(GString) key = g_string_new(NULL);
    g_auto(GStrv) lines =
        g_strsplit(text + text_start_mark(text, strlen(text)), "\r\n", -1);
    g_autofree char *plain = g_strjoinv("\n", lines);
    Reader reader = {outline, names, 0, key, path, 1, plain, error};

    return check_characters(reader) && read_lines(&reader);
}
