/* SPDX-License-Identifier: Apache-2.0 */
/* Explains why libyaml cannot parse a text. Its own messages use the terms of
 * the specification, and some of them name the place where it gave up, not that
 * of the mistake. */
#include "sim/scenario/yaml/yaml_tree_private.h"

#include <stdbool.h>
#include <string.h>

#include "sim/scenario/yaml/yaml_tree.h"

#define MAPPING "mapping values are not allowed in this context"

/* The message and its place. */
typedef struct Problem {
    yaml_mark_t mark;
    char *text; /* owned */
} Problem;

static Problem unreadable(const yaml_parser_t *parser);
static Problem not_yaml(const yaml_parser_t *parser);
static bool find_no_break_space(const yaml_parser_t *parser, yaml_mark_t line,
                                yaml_mark_t *mark);
static char *line_of(const yaml_parser_t *parser, yaml_mark_t mark);
static const char *column_of(const char *line, size_t column);
static bool has_colon(const char *line, const char *at);
static const char *of_colon(const char *line, const char *at);
static const char *of_place(bool first);
static Problem of_bracket(const yaml_parser_t *parser, char close, bool end);
static bool is(const char *text, const char *want);

void
yaml_tree_problem(const yaml_parser_t *parser, const char *name, GError **error)
{
    Problem problem = parser->error == YAML_READER_ERROR ? unreadable(parser)
                                                         : not_yaml(parser);

    g_set_error(error, YAML_TREE_ERROR, 0, "%s:%zu:%zu: %s", name,
                problem.mark.line + 1, problem.mark.column + 1, problem.text);
    g_free(problem.text);
}

/* For a wrong encoding, libyaml has only an offset. */
static Problem
unreadable(const yaml_parser_t *parser)
{
    const unsigned char *text = parser->input.string.start;
    yaml_mark_t mark = {.index = parser->problem_offset};

    for (size_t i = 0; i < parser->problem_offset; i++) {
        mark.column = text[i] == '\n' ? 0 : mark.column + 1;
        mark.line += text[i] == '\n';
    }
    return (Problem){
        mark, g_strdup_printf("found a character that is not YAML (%s), "
                              "expected UTF-8 text",
                              parser->problem != NULL ? parser->problem : "")};
}

static Problem
not_yaml(const yaml_parser_t *parser)
{
    yaml_mark_t mark = parser->problem_mark, above = mark;
    const char *problem = parser->problem;
    g_autofree char *line = line_of(parser, mark);
    const char *at = column_of(line, mark.column);
    bool first = strspn(line, " \t") >= (size_t)(at - line);

    if (*at == '\t') {
        return (Problem){mark, g_strdup("found a tab, expected spaces")};
    }
    above.line -= above.line > 0;
    if (find_no_break_space(parser, parser->problem_mark, &mark) ||
        (is(problem, MAPPING) && !has_colon(line, at) &&
         find_no_break_space(parser, above, &mark)) || /* hid the colon */
        (parser->context != NULL &&
         find_no_break_space(parser, parser->context_mark, &mark))) {
        return (Problem){mark,
                         g_strdup("found a no-break space, expected a space")};
    }
    if (is(problem, MAPPING)) {
        return (Problem){mark, g_strdup(of_colon(line, at))};
    }
    if (is(problem, "did not find expected key") ||
        is(problem, "did not find expected '-' indicator")) {
        return (Problem){mark, g_strdup(of_place(first))};
    }
    if (is(problem, "did not find expected ',' or '}'") ||
        is(problem, "did not find expected ',' or ']'")) {
        return of_bracket(parser, problem[strlen(problem) - 2], *at == '\0');
    }
    if (is(problem, "did not find expected node content")) {
        return (Problem){mark, g_strdup("found no value here")};
    }
    if (is(problem, "found character that cannot start any token")) {
        return (Problem){mark,
                         g_strdup_printf("found \"%c\" at the beginning of a "
                                         "text, expected quotes around it",
                                         *at)};
    }
    if (is(problem, "could not find expected ':'")) {
        return (Problem){parser->context_mark,
                         g_strdup("found no \": \" behind this key")};
    }
    if (is(problem, "found unexpected end of stream")) {
        return (Problem){parser->context_mark,
                         g_strdup("found no second quote for this one")};
    }
    return (Problem){
        mark, g_strdup_printf("not YAML: %s%s%s",
                              problem != NULL ? problem : "cannot be read",
                              parser->context != NULL ? " " : "",
                              parser->context != NULL ? parser->context : "")};
}

/* Finds a no-break space. It looks like a space, but YAML takes it for a
 * letter. */
static bool
find_no_break_space(const yaml_parser_t *parser, yaml_mark_t line,
                    yaml_mark_t *mark)
{
    g_autofree char *text = line_of(parser, line);
    const char *found = strstr(text, "\xc2\xa0");

    if (found != NULL) {
        *mark = line;
        mark->column = (size_t)g_utf8_pointer_to_offset(text, found);
    }
    return found != NULL;
}

/* Returns the line of @mark without its end. The caller owns it. */
static char *
line_of(const yaml_parser_t *parser, yaml_mark_t mark)
{
    const char *text = (const char *)parser->input.string.start;
    const char *end = (const char *)parser->input.string.end;
    const char *stop;

    for (size_t i = 0; i < mark.line && text < end; i++) {
        stop = memchr(text, '\n', (size_t)(end - text));
        text = stop != NULL ? stop + 1 : end;
    }
    stop = memchr(text, '\n', (size_t)(end - text));
    return g_strndup(text, (gsize)((stop != NULL ? stop : end) - text));
}

static const char *
column_of(const char *line, size_t column)
{
    for (size_t i = 0; i < column && *line != '\0'; i++) {
        line = g_utf8_find_next_char(line, NULL);
    }
    return line;
}

/* Returns true if there is a colon in @line before @at. */
static bool
has_colon(const char *line, const char *at)
{
    const char *colon = strstr(line, ": ");

    return colon != NULL && colon < at;
}

/* Returns the message for a wrong colon. If there is another colon before it,
 * it belongs to the text, which needs quotes. If it is the first in its line,
 * the line became a key instead of the rest of the value above. */
static const char *
of_colon(const char *line, const char *at)
{
    return has_colon(line, at)
               ? "found \": \" in a text without quotes, expected quotes "
                 "around it"
               : "found a key below a value, expected it in the column of the "
                 "key above";
}

/* If it is the first thing on its line, the indentation is wrong. Otherwise the
 * line has one thing too many. */
static const char *
of_place(bool first)
{
    return first ? "found an indentation that fits no line above"
                 : "found more text behind a value, expected a new line, or "
                   "quotes around all of it";
}

/* A list or map that is not closed continues to the @end of the text. */
static Problem
of_bracket(const yaml_parser_t *parser, char close, bool end)
{
    if (end) {
        return (Problem){
            parser->context_mark,
            g_strdup_printf("found no \"%c\" that closes this", close)};
    }
    return (Problem){parser->problem_mark,
                     g_strdup_printf("found no \",\" or \"%c\" here, expected "
                                     "one, or quotes around a text with \": \"",
                                     close)};
}

static bool
is(const char *text, const char *want)
{
    return text != NULL && strcmp(text, want) == 0;
}
