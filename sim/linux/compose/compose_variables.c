/* SPDX-License-Identifier: Apache-2.0 */
/* Follows the Compose specification on interpolation and on env_file. */
#include "sim/linux/compose/compose_variables.h"

#include <string.h>

#include "nodes/text_start.h"
#include "sim/util/whole_dir.h"

#define NESTING_MAX 32u
#define VALUE_MAX   ((size_t)1 << 20) /* bytes */
#define NAME_LETTERS                                                           \
    "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ_0123456789"

typedef struct Scope {
    Compose *compose;
    const YamlNode *variables;
    const YamlNode *earlier; /* the lines before this one, in a file */
    const YamlNode *place;
} Scope;

static const char *expand(const Scope *scope, const char *text, unsigned depth);

const char *
compose_variables_get(const YamlNode *variables, const char *name)
{
    const YamlNode *own = compose_tree_named(variables, name);

    if (own != NULL && own->tag == YAML_TAG_OVERRIDE) {
        return own->text;
    }
    return g_getenv(name) ?: compose_tree_text(own, "");
}

static const char *
look_up(const Scope *scope, const char *name)
{
    return compose_variables_get(scope->variables, name)
               ?: compose_variables_get(scope->earlier, name);
}

/* Returns the length of the name at the beginning of @text. */
static size_t
name_length(const char *text)
{
    return g_ascii_isdigit(text[0]) ? 0 : strspn(text, NAME_LETTERS);
}

/* Returns the value of ${...}, which begins at *@at, and moves behind it. */
static const char *
braced(const Scope *scope, const char **at, unsigned depth)
{
    const char *start = *at + 2, *sign = start + name_length(start);
    g_autofree char *name = g_strndup(start, (size_t)(sign - start));
    const char *value = look_up(scope, name), *end = sign;
    bool set = value != NULL && (*sign != ':' || value[0] != '\0');
    const char *word;

    for (unsigned open = 1; *end != '\0'; end++) {
        open += *end == '{';
        if (*end == '}' && --open == 0) {
            break;
        }
    }
    *at = end + (*end != '\0');
    sign += *sign == ':' && sign[1] != '}';
    if (name[0] == '\0' || *end == '\0' || strchr("}-+?", *sign) == NULL ||
        depth == NESTING_MAX) {
        compose_tree_fail(scope->compose, scope->place,
                          "found \"%.40s\", expected ${NAME}, ${NAME:-default} "
                          "or ${NAME:?message}; write $$ for a $",
                          start - 2);
        return "";
    }
    if (*sign == '}' || set != (*sign == '+')) {
        return *sign != '+' && value != NULL ? value : "";
    }
    word = expand(scope,
                  compose_tree_printf(scope->compose, "%.*s",
                                      (int)(end - sign - 1), sign + 1),
                  depth + 1);
    if (*sign == '?') {
        compose_tree_fail(scope->compose, scope->place,
                          "the variable %s needs a value%s%s", name,
                          word[0] != '\0' ? ": " : "", word);
    }
    return word;
}

static const char *
expand(const Scope *scope, const char *text, unsigned depth)
{
    GString *out = g_string_new(NULL);

    while (*text != '\0' && scope->compose->error == NULL) {
        size_t length = text[0] == '$' ? name_length(text + 1) : 0;

        if (length > 0) {
            g_autofree char *name = g_strndup(text + 1, length);

            g_string_append(out, look_up(scope, name) ?: "");
            text += 1 + length;
        } else if (text[0] == '$' && text[1] == '{') {
            g_string_append(out, braced(scope, &text, depth));
        } else {
            g_string_append_c(out, *text);
            text += text[0] == '$' && text[1] == '$' ? 2 : 1;
        }
        if (out->len > VALUE_MAX) {
            compose_tree_fail(
                scope->compose, scope->place,
                "found a value of more than 1 MiB, expected less");
        }
    }
    return compose_tree_keep(scope->compose, g_string_free(out, FALSE));
}

void
compose_variables_replace(Compose *compose, const YamlNode *variables,
                          YamlNode *node)
{
    if (node->text != NULL && strchr(node->text, '$') != NULL) {
        const char *text =
            expand(&(Scope){compose, variables, NULL, node}, node->text, 0);

        node->text = compose_tree_scalar(compose, node, text)->text;
        node->quoted = true;
    }
    for (unsigned i = 0; i < node->count; i++) {
        compose_variables_replace(compose, variables, node->items[i]);
    }
}

/* Returns the value in quotes at *@at, and moves behind it. */
static const char *
quoted_value(const Scope *scope, const char **at)
{
    static const char letters[] = "abfnrtv\\$",
                      meanings[] = "\a\b\f\n\r\t\v\\$";
    GString *out = g_string_new(NULL);
    char quote = *(*at)++;
    const char *text;

    for (; **at != quote && **at != '\0'; ++*at) {
        const char *next = *at + 1;
        bool escapes = **at == '\\' && *next != '\0';
        const char *letter =
            escapes && quote == '"' ? strchr(letters, *next) : NULL;

        if (letter != NULL) {
            g_string_append(out, *letter == '$' ? "$" : "");
            g_string_append_c(out, meanings[letter - letters]);
        } else {
            g_string_append(out, escapes && *next != quote ? "\\" : "");
            g_string_append_c(out, escapes ? *next : **at);
        }
        *at += escapes;
    }
    if (**at == '\0') {
        compose_tree_fail(scope->compose, scope->place,
                          "found no closing %c, expected one", quote);
    }
    text = compose_tree_keep(scope->compose, g_string_free(out, FALSE));
    return quote == '"' ? expand(scope, text, 0) : text;
}

/* Reads the variable in the line at @at. Returns a place in its last line. */
static const char *
read_line(const Scope *scope, const char *at, bool raw, YamlNode *into)
{
    Compose *compose = scope->compose;
    const char *name, *value;
    size_t length;

    at += g_str_has_prefix(at, "export ") ? 6 + strspn(at + 6, " \t") : 0;
    length = strspn(at, NAME_LETTERS ".-[]");
    name = compose_tree_keep(compose, g_strndup(at, length));
    at += length + strspn(at + length, " \t");
    if (length == 0 || strchr("=:\r\n", *at) == NULL) {
        compose_tree_fail(compose, scope->place,
                          "found another line, expected NAME=VALUE");
        return at;
    }
    if (*at != '=' && *at != ':') {
        value = look_up(scope, name);
    } else if (raw) {
        value = compose_tree_keep(compose,
                                  g_strndup(at + 1, strcspn(at + 1, "\r\n")));
    } else if (at += 1 + strspn(at + 1, " \t"), *at == '"' || *at == '\'') {
        value = quoted_value(scope, &at);
    } else {
        g_autofree char *line = g_strndup(at, strcspn(at, "\n"));

        *(strstr(line, " #") ?: strchr(line, '\0')) = '\0';
        value = expand(scope, g_strchomp(line), 0);
    }
    if (value != NULL) {
        compose_tree_put(compose, into, name,
                         compose_tree_scalar(compose, scope->place, value));
    }
    return at;
}

void
compose_variables_read(Compose *compose, const YamlNode *variables,
                       const YamlNode *file, YamlNode *into)
{
    const char *path = compose_tree_path(compose, compose->folder,
                                         compose_tree_text(file, "path"));
    bool raw = g_strcmp0(compose_tree_text(file, "format"), "raw") == 0;
    YamlNode place = {.source = path, .line = 1, .column = 1};
    g_autofree char *text = NULL;
    size_t size = 0;

    if (!g_file_get_contents(path, &text, &size, NULL)) {
        if (compose_tree_flag(file, "required", true) ||
            g_file_test(path, G_FILE_TEST_IS_REGULAR)) {
            compose_tree_fail(compose, file, "env_file: cannot read %s", path);
        }
        return;
    }
    whole_dir_note_source(path);
    if (strlen(text) != size) {
        compose_tree_fail(compose, &place, "found a NUL byte, expected UTF-8");
    }
    for (const char *at = text + text_start_mark(text, size);
         *at != '\0' && compose->error == NULL; place.line++) {
        const char *end = at + strspn(at, " \t\r");

        if (strchr("#\n", *end) == NULL) {
            end = read_line(&(Scope){compose, variables, into, &place}, end,
                            raw, into);
        }
        for (; at < end; at++) {
            place.line += *at == '\n';
        }
        at += strcspn(at, "\n");
        at += *at != '\0';
    }
}
