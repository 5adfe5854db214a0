/* SPDX-License-Identifier: Apache-2.0 */
/* All secrets are looked for in the unchanged text, so they may overlap. */
#include "sim/util/mask.h"

#include <stdio.h>

#define ESCAPES      "%\\&+'\""
#define ESCAPE_SIZE  6u /* as in \u0022 */
#define OPEN_LEAST   4  /* fewer bytes of a secret may be there by chance */
#define URL_PASSWORD ":(?:\\\\*/){2}[-\\w.%]*:\\K[^\\s/@\"'<>\\\\]+(?=@)"

typedef struct Mask {
    const char *before, *secret, *after; /* interned */
} Mask;

size_t mask_reach;
gboolean mask_disabled;
static GSList *masks[256]; /* by each byte with which they may begin */
static GSList *spared;

void
mask_add(const char *before, const char *secret, const char *after)
{
    const Mask mask = {g_intern_string(before), g_intern_string(secret),
                       g_intern_string(after)};
    const char first = *(*before != '\0' ? before : secret);
    const size_t size = strlen(before) + strlen(secret) + strlen(after);
    const GSList *at = masks[(guchar)first];

    while (at != NULL && memcmp(at->data, &mask, sizeof mask) != 0) {
        at = at->next;
    }
    for (int byte = 1; at == NULL && *secret != '\0' && byte < 256; byte++) {
        if (byte == (guchar)first ||
            (!g_ascii_isalnum(first) && strchr(ESCAPES, byte) != NULL)) {
            masks[byte] =
                g_slist_prepend(masks[byte], g_memdup2(&mask, sizeof mask));
            mask_reach = MAX(mask_reach, ESCAPE_SIZE * size);
        }
    }
}

void
mask_spare(const char *text)
{
    if (*text != '\0' && !g_slist_find(spared, g_intern_string(text))) {
        spared = g_slist_prepend(spared, (char *)g_intern_string(text));
    }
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

    if (at > 0 && **secret == '\\') {
        *secret += strspn(*secret, "\\");
        /* The last backslash may begin the escape of the next character. */
        return at - (at > 1 && **secret != '\0' && **secret != text[at]);
    }
    if (*text == **secret && strchr("'\"", *text) && (*secret)[1] != '\0') {
        sprintf(code, "%s", **secret == '\'' ? "'\\''" : "\"\"");
    } else if (*text == '%') {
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

/* Moves past the start that @text and *@wanted share, and returns the rest of
 * @text. */
static const char *
follow(const char *text, const char **wanted)
{
    for (size_t escape; **wanted != '\0'; text += MAX(escape, 1)) {
        escape = g_ascii_ispunct(*text) ? take_escape(text, wanted) : 0;
        if (escape == 0 && *text != **wanted &&
            (*text != '+' || **wanted != ' ')) {
            break;
        }
        *wanted += escape == 0;
    }
    return text;
}

/* Returns NULL if @text has no secret. Otherwise returns for each of its @size
 * bytes whether it belongs to one. A NUL follows them. */
static bool *
find(const char *text, size_t size, bool is_open)
{
    static _Thread_local GRegex *url;
    g_autoptr(GMatchInfo) match = NULL;
    bool *hidden = NULL;

    g_assert(text[size] == '\0');
    for (const char *at = text; mask_reach > 0 && at < text + size; at++) {
        for (const GSList *one = masks[(guchar)*at]; one; one = one->next) {
            const Mask *mask = one->data;
            Mask left = *mask;
            const char *start = follow(at, &left.before);
            const char *end =
                *left.before ? start : follow(start, &left.secret);
            const char *last = *left.secret ? end : follow(end, &left.after);

            if ((*left.secret == '\0' && *left.after == '\0') ||
                (is_open && last == text + size &&
                 left.secret - mask->secret >= OPEN_LEAST)) {
                hidden = hidden ?: g_new0(bool, size);
                memset(hidden + (start - text), true, (size_t)(end - start));
            }
        }
    }
    for (const GSList *one = spared; hidden && one; one = one->next) {
        for (const char *at = text; (at = strstr(at, one->data)); at++) {
            memset(hidden + (at - text), false, strlen(one->data));
        }
    }
    /* A program may have the password of a URL from elsewhere. */
    if (memchr(text, '@', size) != NULL) {
        url = url ?: g_regex_new(URL_PASSWORD, G_REGEX_RAW, 0, NULL);
        g_regex_match_full(url, text, (gssize)size, 0, 0, &match, NULL);
    }
    for (int from, to; match != NULL && g_match_info_matches(match) &&
                       g_match_info_fetch_pos(match, 0, &from, &to);
         g_match_info_next(match, NULL)) {
        hidden = hidden ?: g_new0(bool, size);
        memset(hidden + from, true, (size_t)(to - from));
    }
    return hidden;
}

static Slice
hide(Slice earlier, Slice piece, bool is_open, bool keeps_size, char **copy)
{
    g_autoptr(GString) text =
        g_string_new_len((const char *)earlier.data, (gssize)earlier.size);
    g_autofree bool *hidden = NULL;
    GString *out;

    g_string_append_len(text, (const char *)piece.data, (gssize)piece.size);
    if (mask_disabled ||
        (hidden = find(text->str, text->len, is_open)) == NULL) {
        return piece;
    }
    out = g_string_sized_new(piece.size);
    for (size_t i = earlier.size; i < text->len; i++) {
        if (!hidden[i] || keeps_size) {
            g_string_append_c(out, hidden[i] ? '*' : text->str[i]);
        } else if (i == earlier.size || !hidden[i - 1]) {
            g_string_append(out, "***");
        }
    }
    piece = slice_of(out->str, out->len);
    *copy = g_string_free(out, FALSE);
    return piece;
}

Slice
mask_piece(Slice earlier, Slice piece, bool is_open, char **copy)
{
    bool is_plain = mask_reach == 0 &&
                    (piece.size == 0 || !memchr(piece.data, '@', piece.size));

    return is_plain ? piece : hide(earlier, piece, is_open, false, copy);
}

Slice
mask_bytes(Slice bytes, char **copy)
{
    return mask_piece(slice_text(""), bytes, false, copy);
}

Slice
mask_message(Slice bytes, char **copy)
{
    return mask_reach > 0 ? hide(slice_text(""), bytes, false, true, copy)
                          : bytes;
}

char *
mask_text(char *text)
{
    char *copy = NULL;

    (void)mask_bytes(slice_text(text), &copy);
    g_free(copy != NULL ? text : NULL);
    return copy ?: text;
}

void
mask_copy(char *out, const char *text, size_t size)
{
    g_autofree char *masked = mask_text(g_strdup(text));

    g_strlcpy(out, masked, size);
}

bool
mask_hides_difference(const char *one, const char *other)
{
    g_autoptr(GString) left = NULL, right = NULL;
    g_autofree char *first = NULL, *second = NULL;
    const gboolean was_disabled = mask_disabled;

    if (strstr(one, "***") == NULL && strstr(other, "***") == NULL) {
        return false;
    }
    mask_disabled = false;
    first = mask_text(g_utf8_make_valid(one, -1));
    second = mask_text(g_utf8_make_valid(other, -1));
    mask_disabled = was_disabled;
    g_string_replace(left = g_string_new(first), "***", "#", 0);
    g_string_replace(right = g_string_new(second), "***", "#", 0);
    return g_string_equal(left, right);
}
