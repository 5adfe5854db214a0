/* SPDX-License-Identifier: Apache-2.0 */
/* Recovers the line breaks that YAML folds into spaces. */
#include <string.h>

#include "sim/scenario/yaml/yaml_tree_private.h"

static const char *
advance(YamlCursor *cursor, yaml_mark_t mark)
{
    for (; cursor->index < mark.index && cursor->at < cursor->end;
         cursor->index++) {
        cursor->at = g_utf8_next_char(cursor->at);
    }
    return MIN(cursor->at, cursor->end);
}

/* Lets libyaml resolve the escapes in @source. It keeps a line break that an
 * empty line follows, so each one is doubled first. */
static char *
unquote(const char *source)
{
    g_autoptr(GString) spaced = g_string_new(NULL);
    yaml_parser_t parser;
    yaml_token_t token;
    char *text = NULL;

    for (const char *at = source; *at != '\0'; at++) {
        g_string_append_c(spaced, *at);
        g_string_append(spaced, *at == '\n' || *at == '\r' ? "\n\n" : "");
    }
    if (!yaml_parser_initialize(&parser)) {
        g_error("out of memory");
    }
    yaml_parser_set_input_string(&parser, (const unsigned char *)spaced->str,
                                 spaced->len);
    /* The first token is the start of the stream. */
    for (int i = 0; i < 2 && yaml_parser_scan(&parser, &token); i++) {
        if (token.type == YAML_SCALAR_TOKEN && text == NULL) {
            text = g_strdup((const char *)token.data.scalar.value);
        }
        yaml_token_delete(&token);
    }
    yaml_parser_delete(&parser);
    return text;
}

char *
yaml_tree_unfold(YamlCursor *cursor, const yaml_event_t *event)
{
    yaml_scalar_style_t style = event->data.scalar.style;
    g_autofree char *source = NULL;
    const char *start;

    g_assert(event->type == YAML_SCALAR_EVENT);
    if (style == YAML_LITERAL_SCALAR_STYLE ||
        event->start_mark.line == event->end_mark.line) {
        return NULL;
    }
    start = advance(cursor, event->start_mark);
    source =
        g_strndup(start, (gsize)(advance(cursor, event->end_mark) - start));
    if (style == YAML_FOLDED_SCALAR_STYLE) {
        return g_strdup(source + strcspn(source, "\r\n")); /* behind the > */
    }
    return style == YAML_PLAIN_SCALAR_STYLE ? g_steal_pointer(&source)
                                            : unquote(source);
}
