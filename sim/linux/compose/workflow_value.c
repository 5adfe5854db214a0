/* SPDX-License-Identifier: Apache-2.0 */
/* The rules are in GitHub's manual "Evaluate expressions in workflows and
 * actions". Values are compared as texts. */
#include "sim/linux/compose/workflow_value.h"

#include <string.h>

#include "sim/linux/compose/compose_scalar.h"

#define DEPTH_MAX 200u

typedef struct Parser {
    WorkflowScope *scope;
    const YamlNode *place;
    const char *at;
    unsigned depth;
} Parser;

static const YamlNode *binary(Parser *parser, unsigned level);

/* If @pattern comes next, skips it and returns its text. Else returns NULL. */
static char *
take(Parser *parser, const char *pattern)
{
    g_autoptr(GRegex) regex = g_regex_new(pattern, G_REGEX_ANCHORED, 0, NULL);
    g_autoptr(GMatchInfo) match = NULL;
    char *text = NULL;

    parser->at += strspn(parser->at, " \t\r\n");
    if (g_regex_match(regex, parser->at, 0, &match)) {
        text = g_match_info_fetch(match, 0);
        parser->at += strlen(text);
    }
    return compose_tree_keep(parser->scope->compose, text);
}

static char *
replace(Compose *compose, const char *text, const char *old, const char *new)
{
    g_auto(GStrv) parts = g_regex_split_simple(old, text, 0, 0);

    return compose_tree_keep(compose, g_strjoinv(new, parts));
}

/* GitHub reads an unquoted 8.0 as the number 8, but knows no dates. */
static const char *
text_of(Compose *compose, const YamlNode *node)
{
    const char *text = compose_tree_join(compose, compose_tree_get(node, ""));

    return node != NULL && !node->quoted && !strpbrk(text, "-_")
               ? compose_tree_keep(compose, compose_scalar_text(text)) ?: text
               : text;
}

static bool
is_true(Compose *compose, const YamlNode *node)
{
    return node != NULL &&
           !g_regex_match_simple(node->quoted ? "^$" : "^(false|0|)$",
                                 text_of(compose, node), 0, 0);
}

static const YamlNode *
truth(const Parser *parser, bool holds)
{
    return compose_tree_yaml(parser->scope->compose, parser->place, "%s",
                             holds ? "true" : "false");
}

YamlNode *
workflow_value_choices(WorkflowScope *scope, const char *path)
{
    Compose *compose = scope->compose;
    YamlNode *choices = compose_tree_new(compose, scope->rows, YAML_KIND_MAP);

    COMPOSE_EACH (row, scope->rows) {
        const YamlNode *value = compose_tree_get(row, path);

        compose_tree_put(compose, choices, compose_tree_join(compose, value),
                         value ?: compose_tree_scalar(compose, row, ""));
    }
    return choices;
}

static const YamlNode *
look_up(const Parser *parser, const char *name)
{
    WorkflowScope *scope = parser->scope;
    const YamlNode *value = compose_tree_named(scope->contexts, name);

    COMPOSE_EACH (item, strcasestr(name, "secrets.") == name ? scope->contexts
                                                             : NULL) {
        value = g_ascii_strcasecmp(item->key, name) == 0 ? item : value;
    }
    if (value == NULL && g_str_has_prefix(name, "matrix.")) {
        const char *key = strchr(name, '.') + 1;

        value = compose_tree_choose(
            scope->compose, parser->place, workflow_value_choices(scope, key),
            compose_tree_printf(scope->compose, "--matrix %s=", key), NULL);
    }
    if (value == NULL || strstr(value->text ?: "", "${{") != NULL) {
        scope->unknown = name;
        return NULL;
    }
    return value;
}

static const YamlNode *
call(Parser *parser, const char *name)
{
    Compose *compose = parser->scope->compose;
    const char *text = text_of(compose, binary(parser, 0)), *part = "";
    bool starts = g_ascii_strcasecmp(name, "startsWith") == 0;
    bool ends = g_ascii_strcasecmp(name, "endsWith") == 0;

    for (unsigned i = 0; take(parser, ","); i++) {
        part = text_of(compose, binary(parser, 0));
        text = replace(compose, text, compose_tree_printf(compose, "\\{%u}", i),
                       part);
    }
    take(parser, "\\)");
    if (starts || ends || strcmp(name, "contains") == 0) {
        part = compose_tree_printf(
            compose, "(?i)%s%s%s", starts ? "^" : "",
            compose_tree_keep(compose, g_regex_escape_string(part, -1)),
            ends ? "$" : "");
        return truth(parser, g_regex_match_simple(part, text, 0, 0));
    }
    return strcmp(name, "format") == 0
               ? compose_tree_scalar(compose, parser->place, text)
               : look_up(parser, compose_tree_printf(compose, "%s()", name));
}

static const YamlNode *
operand(Parser *parser)
{
    Compose *compose = parser->scope->compose;
    const char *text;

    if (parser->depth++ > DEPTH_MAX) {
        return NULL;
    }
    if (take(parser, "!")) {
        return truth(parser, !is_true(compose, operand(parser)));
    }
    if (take(parser, "\\(")) {
        const YamlNode *value = binary(parser, 0);

        return take(parser, "\\)") ? value : NULL;
    }
    if ((text = take(parser, "('[^']*')+")) != NULL) {
        text = replace(compose, replace(compose, text, "^'|'$", ""), "''", "'");
        return compose_tree_scalar(compose, parser->place, text);
    }
    if ((text = take(parser, "(true|false|null|-?[0-9][0-9.]*)\\b")) != NULL) {
        return compose_tree_yaml(compose, parser->place, "%s", text);
    }
    text = take(parser, "([\\w.*-]|\\[[^]]*])+");
    if (text == NULL || take(parser, "\\(")) {
        return text != NULL ? call(parser, text) : NULL;
    }
    text = replace(compose, replace(compose, text, "[]' ]", ""), "\\[", ".");
    return look_up(parser, text);
}

static const YamlNode *
binary(Parser *parser, unsigned level)
{
    static const char *const signs[] = {"\\|\\|", "&&", "[=!]=|[<>]=?"};
    Compose *compose = parser->scope->compose;
    const YamlNode *left =
        level < 2 ? binary(parser, level + 1) : operand(parser);

    for (const char *sign; (sign = take(parser, signs[level])) != NULL;) {
        const YamlNode *right =
            level < 2 ? binary(parser, level + 1) : operand(parser);
        const char *one = text_of(compose, left),
                   *other = text_of(compose, right);

        if (level < 2) {
            left = is_true(compose, left) == (level == 0) ? left : right;
        } else if (g_ascii_strcasecmp(one, other) == 0) {
            left = truth(parser, *sign != '!' && sign[1] == '=');
        } else {
            bool less = g_ascii_strtod(one, NULL) < g_ascii_strtod(other, NULL);

            left = truth(parser, *sign == '!' || *sign == (less ? '<' : '>'));
        }
    }
    return left;
}

YamlNode *
workflow_value(WorkflowScope *scope, const YamlNode *node)
{
    Compose *compose = scope->compose;
    Parser parser = {scope, node, text_of(compose, node), 0};
    g_autoptr(GString) text = g_string_new(NULL);

    if (node == NULL || node->text == NULL) {
        YamlNode *all =
            node ? compose_tree_new(compose, node, node->kind) : NULL;

        COMPOSE_EACH (item, node) {
            compose_tree_put(compose, all, item->key,
                             workflow_value(scope, item));
        }
        return all;
    }
    for (const char *start; (start = strstr(parser.at, "${{")) != NULL;) {
        const YamlNode *value;

        g_string_append_len(text, parser.at, start - parser.at);
        parser.at = start + strlen("${{");
        value = binary(&parser, 0);
        if (!take(&parser, "}}")) {
            compose_tree_expect(compose, node, "an expression in ${{ }}");
        } else if (value != NULL && value->text == NULL) {
            return compose_tree_copy(compose, value, NULL);
        }
        g_string_append(text, text_of(compose, value));
    }
    return compose_tree_scalar(compose, node,
                               g_string_append(text, parser.at)->str);
}

bool
workflow_value_allows(WorkflowScope *scope, const YamlNode *step)
{
    Parser parser = {scope, step, compose_tree_text(step, "if") ?: "true", 0};

    scope->unknown = NULL;
    take(&parser, "\\$\\{\\{");
    return is_true(scope->compose, binary(&parser, 0)) || scope->unknown;
}
