/* SPDX-License-Identifier: Apache-2.0 */
/* Recovers the line breaks that YAML folds into spaces. */
#ifndef SEEDBED_YAML_TREE_UNFOLD_H
#define SEEDBED_YAML_TREE_UNFOLD_H

#include <yaml.h>

/* A place in the UTF-8 text that libyaml reads. Its marks count characters. */
typedef struct YamlCursor {
    const char *at, *end;
    size_t index; /* characters before `at` */
} YamlCursor;

/* Returns YamlNode.unfolded for the scalar @event, and moves @cursor, which
 * must not be behind the scalar's start. The caller owns the text. */
char *yaml_tree_unfold(YamlCursor *cursor, const yaml_event_t *event);

#endif
