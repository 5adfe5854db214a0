/* SPDX-License-Identifier: Apache-2.0 */
#include "nodes/host/inspector.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#define FUNCTIONS_MAX 64u
#define LEFT_OUT      "further fields\tleft out, because there are too many\n"
/* One more line always fits. */
#define ROOM (INSPECT_SIZE_MAX + 2 * INSPECT_NAME_MAX + INSPECT_VALUE_MAX + 128)

typedef struct Text {
    size_t size;
    char bytes[ROOM];
} Text;

typedef struct Inspector {
    NodeInspector public;
    struct {
        InspectFunction *function;
        const void *data;
    } parts[FUNCTIONS_MAX];
    unsigned count;
    Text now, before;
} Inspector;

static void
add(NodeInspector *out, InspectFunction *function, const void *data)
{
    Inspector *self = (Inspector *)out;

    assert(function != NULL && self->count < FUNCTIONS_MAX);
    self->parts[self->count].function = function;
    self->parts[self->count++].data = data;
}

/* Appends at most @most bytes of @word, and then @end. */
static void
append(Text *text, const char *word, size_t most, char end)
{
    assert(text->size + most < ROOM);
    for (size_t i = 0; i < most && word[i] != '\0'; i++) {
        text->bytes[text->size++] =
            (char)((unsigned char)word[i] < ' ' ? '?' : word[i]);
    }
    text->bytes[text->size++] = end;
}

static void __attribute__((format(printf, 4, 0)))
put(NodeInspector *out, const char *table, const char *name, const char *format,
    va_list values)
{
    Text *text = &((Inspector *)out)->now;
    char value[INSPECT_VALUE_MAX + 1];

    if (text->size >= INSPECT_SIZE_MAX) {
        return;
    }
    if (table != NULL) {
        append(text, table, INSPECT_NAME_MAX, '\t');
    }
    append(text, name, INSPECT_NAME_MAX, '\t');
    (void)vsnprintf(value, sizeof value, format, values);
    append(text, value, INSPECT_VALUE_MAX, '\n');
    if (text->size >= INSPECT_SIZE_MAX) {
        memcpy(text->bytes + text->size, LEFT_OUT, sizeof LEFT_OUT);
        text->size += strlen(LEFT_OUT);
    }
}

void
inspector_take(NodeInspector *inspector, Effects *fx)
{
    Inspector *self = (Inspector *)inspector;
    Text *now = &self->now;
    uint8_t *copy;

    now->size = 0;
    for (unsigned i = 0; i < self->count; i++) {
        self->parts[i].function(self->parts[i].data, inspector);
    }
    if (now->size == self->before.size &&
        memcmp(now->bytes, self->before.bytes, now->size) == 0) {
        return;
    }
    self->before.size = now->size;
    memcpy(self->before.bytes, now->bytes, now->size);
    copy = memcpy(effects_alloc(fx, now->size + 1), now->bytes, now->size);
    effects_probe(fx, INSPECTOR_PROBE, NULL, 0, slice_of(copy, now->size));
}

NodeInspector *
inspector_new(void)
{
    Inspector *self = calloc(1, sizeof *self);

    if (self == NULL) {
        abort();
    }
    self->public = (NodeInspector){add, put};
    return &self->public;
}

void
inspector_free(NodeInspector *inspector)
{
    free(inspector);
}
