/* SPDX-License-Identifier: Apache-2.0 */
/* Shared by the parser and by yaml_tree_set(). */
#ifndef SEEDBED_YAML_TREE_PRIVATE_H
#define SEEDBED_YAML_TREE_PRIVATE_H

#include <yaml.h>

#include "sim/scenario/yaml/yaml_tree.h"

struct YamlTree {
    YamlNode *root;
    GPtrArray *names; /* names of the sources, which nodes borrow */
};

/* Returns the tree of one document, which the caller owns. On an error, returns
 * NULL and sets @error. Every node borrows @name. */
YamlNode *yaml_tree_build(const char *text, size_t size, const char *name,
                          GError **error);
/* Frees @node, which may be NULL, and everything below it. */
void yaml_tree_drop(YamlNode *node);
/* Takes @item and appends it to the list or map @node. */
void yaml_tree_append(YamlNode *node, YamlNode *item);
/* Replaces the control characters of @text by question marks, because a message
 * must be one line. */
void yaml_tree_one_line(char *text);

/* Call it after yaml_parser_parse() has failed. Sets @error to one line,
 * "name:line:column: what is wrong". The parser must read from a string. */
void yaml_tree_problem(const yaml_parser_t *parser, const char *name,
                       GError **error);

/* A place in the UTF-8 text that libyaml reads. Its marks count characters. */
typedef struct YamlCursor {
    const char *at, *end;
    size_t index; /* characters before `at` */
} YamlCursor;

/* Returns YamlNode.unfolded for the scalar @event, and moves @cursor, which
 * must not be behind the scalar's start. The caller owns the text. */
char *yaml_tree_unfold(YamlCursor *cursor, const yaml_event_t *event);

#endif
