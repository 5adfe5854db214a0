/* SPDX-License-Identifier: Apache-2.0 */
/* Longer texts are replaced first, because they may contain shorter ones. */
#include "sim/util/mask.h"

#include <glib.h>
#include <stdbool.h>
#include <sys/stat.h>

/* The fewest bytes that are taken for a part of a secret. */
#define PART_LEAST      16u
#define PART_LEAST_DOTS 4u /* beside the dots that show a cut */

static GSList *masks; /* each is a text, a NUL, and its replacement */
static GSList *spared;
static bool is_private;

void
mask_note_source(const char *path)
{
    struct stat status;

    is_private |= stat(path, &status) == 0 && (status.st_mode & S_IROTH) == 0;
}

void
mask_protect(const char *folder)
{
    if (is_private) {
        (void)chmod(folder, 0700); /* some file systems have no modes */
    }
}

static int
by_length(gconstpointer one, gconstpointer other)
{
    return (int)strlen(other) - (int)strlen(one) ?: strcmp(one, other);
}

void
mask_add(const char *before, const char *secret, const char *after)
{
    g_autofree char *mask = g_strdup_printf("%s%s%s%c%s***%s", before, secret,
                                            after, 0, before, after);

    if (*secret != '\0' && !g_slist_find_custom(masks, mask, by_length)) {
        masks = g_slist_insert_sorted(masks, g_steal_pointer(&mask), by_length);
    }
}

void
mask_spare(const char *text)
{
    if (*text != '\0' && !g_slist_find_custom(spared, text, by_length)) {
        spared = g_slist_prepend(spared, g_strdup(text));
    }
}

/* Returns true if the @length bytes at @at of @text are in a spared text. */
static bool
is_spared(const char *text, size_t at, size_t length)
{
    for (const GSList *one = spared; one != NULL; one = one->next) {
        size_t size = strlen(one->data);

        for (size_t i = 0; size > length && i <= MIN(at, size - length); i++) {
            if (strncmp(text + at - i, one->data, size) == 0) {
                return true;
            }
        }
    }
    return false;
}

/* If @text begins with an escape for the next character of *@secret, moves past
 * that character and returns the escape's length. Otherwise returns 0. */
static size_t
take_escape(const char *text, const char **secret)
{
    gunichar letter = g_utf8_get_char_validated(*secret, -1);
    size_t at = strspn(text, "\\"); /* JSON may be inside JSON */
    bool is_byte = at == 0 || text[at] == 'x' || g_ascii_isdigit(text[at]);
    char code[32];

    if (*text == '%') {
        sprintf(code, "%%%02x", (unsigned char)**secret);
    } else if (at > 0 && is_byte) {
        sprintf(code, text[at] == 'x' ? "x%02x" : "%03o",
                (unsigned char)**secret);
    } else if (text[at] == '&' && g_ascii_ispunct(**secret)) {
        g_autofree char *entity = g_markup_escape_text(*secret, 1);

        g_strlcpy(code, entity, sizeof code);
    } else if (at == 0 || !g_unichar_validate(letter)) {
        return 0;
    } else if (text[at] != 'u') {
        sprintf(code, "%c",
                strchr("/\"'", **secret) ? **secret
                : letter == '\t'         ? 't'
                                         : 'u');
    } else if (letter > 0xffff) {
        sprintf(code, "u%04x%.*su%04x", 0xd7c0 + (letter >> 10),
                (int)MIN(at, 8), text, 0xdc00 + letter % 1024);
    } else {
        sprintf(code, "u%04x", letter);
    }
    /* The secret itself may contain %25 or &amp;. */
    if (g_ascii_strncasecmp(text + at, code, strlen(code)) != 0 ||
        (at == 0 && g_str_has_prefix(*secret, code) &&
         !g_str_has_prefix(text + strlen(code), code + 1))) {
        return 0;
    }
    *secret = is_byte ? *secret + 1 : g_utf8_next_char(*secret);
    return at + strlen(code);
}

/* Returns true if Seedbed may show @shown in place of the byte @own. */
static inline bool
stands_for(char shown, char own)
{
    return shown == '*' ||
           ((shown == '?' || shown == ' ') && !g_ascii_isprint(own)) ||
           (shown == '\'' && (own == '`' || own == '"'));
}

/* Returns true if @text begins with dots that show a cut. They may follow a
 * quote, or the remains of a character. */
static bool
begins_with_dots(const char *text)
{
    while (g_str_has_prefix(text, "\uFFFD")) {
        text += strlen("\uFFFD");
    }
    text += strspn(text, "\\\" [");
    text += g_str_has_prefix(text, "&quot;") ? strlen("&quot;") : 0;
    return g_str_has_prefix(text, "...") || g_str_has_prefix(text, "…");
}

/* Returns the length of @secret at the start of @text, or 0. A message may have
 * only its beginning, and the kind of a failure has '#' for its numbers. */
static size_t
length_at(const char *text, const char *secret, bool may_be_cut)
{
    const char *start = secret;
    size_t at = 0, replaced = 0, size;

    for (size_t escape; *secret != '\0'; at += MAX(escape, 1)) {
        if ((escape = take_escape(text + at, &secret)) > 0) {
            continue;
        }
        if (text[at] == ' ' && text[at + 1] != ' ' && *secret == ' ') {
            secret += strspn(secret, " \t"); /* traces join white space */
        } else if (text[at] == *secret || (text[at] == '+' && *secret == ' ')) {
            secret++;
        } else if (stands_for(text[at], *secret)) {
            secret++;
            replaced++;
        } else if (text[at] == '#' && g_ascii_isdigit(*secret)) {
            secret += strspn(secret, G_CSET_DIGITS);
        } else if (text[at] != '"' || at == 0 || text[at - 1] != '"') {
            break; /* CSV doubles a quote */
        }
    }
    if (at - replaced < 3) {
        return 0;
    }
    size = MIN(at, (size_t)(secret - start));
    return *secret == '\0' ||
                   (may_be_cut &&
                    size >= (begins_with_dots(text + at) ? PART_LEAST_DOTS
                                                         : PART_LEAST))
               ? at
               : 0;
}

/* A quick test that spares most calls of length_at(). */
static inline bool
may_begin(char shown, char own)
{
    return shown == own || shown == '%' || shown == '\\' || shown == '#' ||
           shown == '&' || stands_for(shown, own);
}

/* Returns the length of an end of @secret at the start of @text, or 0. */
static size_t
length_of_end(const char *text, const char *secret)
{
    size_t length = 0;

    for (size_t left = strlen(secret); length == 0 && left >= PART_LEAST_DOTS;
         left--, secret++) {
        length = may_begin(*text, *secret) ? length_at(text, secret, false) : 0;
    }
    return length;
}

/* Returns true if dots that show a cut stand before @at in @text. */
static inline bool
follows_dots(const char *text, const char *at)
{
    return (at - text >= 3 && memcmp(at - 3, "...", 3) == 0) ||
           (at - text >= 5 && memcmp(at - 5, "...] ", 5) == 0);
}

size_t
mask_cut(const char *text, size_t most)
{
    size_t size = strnlen(text, most);

    for (size_t at = size - MIN(size, PART_LEAST - 1);
         text[size] != '\0' && at < size; at++) {
        for (const GSList *mask = masks; mask != NULL; mask = mask->next) {
            if (at + length_at(text + at, mask->data, false) > size) {
                return at;
            }
        }
    }
    return size;
}

void
mask_copy(char *out, const char *text, size_t size)
{
    g_strlcpy(out, text, mask_cut(text, size - 1) + 1);
}

char *
mask_text(char *text)
{
    for (const GSList *mask = masks; mask != NULL; mask = mask->next) {
        const char *secret = mask->data, *stars = strchr(secret, '\0') + 1;
        g_autofree char *old = text;
        size_t length;
        GString *out = g_string_new(NULL);

        for (const char *at = old; *at != '\0'; at += MAX(length, 1)) {
            length = may_begin(*at, *secret)
                         ? length_at(at, secret, *stars == '*')
                         : 0;
            if (length == 0 && follows_dots(old, at) && *stars == '*') {
                length = length_of_end(at, secret);
            }
            if (length > 0 && is_spared(old, (size_t)(at - old), length)) {
                length = 0;
            }
            out = length > 0 ? g_string_append(out, stars)
                             : g_string_append_c(out, *at);
        }
        text = g_string_free(out, FALSE);
    }
    /* A program may have the password of a URL from elsewhere. */
    if (strchr(text, '@') != NULL) {
        g_auto(GStrv) parts = g_regex_split_simple(
            ":(?:\\\\*/){2}[-\\w.%]*:\\K[^\\s/@\"'<>\\\\]+(?=@)", text,
            G_REGEX_RAW, 0);

        g_free(text);
        text = g_strjoinv("***", parts);
    }
    return text;
}

bool
mask_hides_difference(const char *one, const char *other)
{
    g_autofree char *left = NULL, *right = NULL;

    if (strstr(one, "***") == NULL && strstr(other, "***") == NULL) {
        return false;
    }
    left = mask_text(g_utf8_make_valid(one, -1));
    right = mask_text(g_utf8_make_valid(other, -1));
    return g_str_equal(left, right);
}

static ssize_t
write_masked(void *to, const char *bytes, size_t size)
{
    g_autofree char *text = mask_text(g_strndup(bytes, size));

    return fputs(text, to) >= 0 ? (ssize_t)size : 0;
}

FILE *
mask_stdout(void)
{
    static FILE *stream;

    if (stream == NULL) {
        stream = fopencookie(stdout, "w",
                             (cookie_io_functions_t){.write = write_masked});
        setlinebuf(stream);
    }
    return stream ?: stdout;
}
