/* SPDX-License-Identifier: Apache-2.0 */
/* A model tells `seedbed check` how a data type behaves: which operations it
 * has, and what each does to the state. The checker then looks for an order of
 * all operations of a history that explains every answer (linearizability).
 *
 * There are built-in models (`seedbed list models`). For a type of your own,
 * write a shared object that defines one function:
 *
 *     const LinearModel *seedbed_linear_model(void) { return &lock; }
 *
 *     gcc -shared -fPIC $(pkg-config --cflags seedbed) -o lock.so linear_lock.c
 *     seedbed check --model ./lock.so history.jsonl
 *
 * linear_lock.c is a complete example; it is in tests/sim/linearizability/ of
 * the source tree. This header is installed and needs only the C library.
 *
 * A state is one word, a uint64_t. If your state is larger, put it into bytes
 * and let LinearTools.bytes() turn them into a word. Equal bytes always give
 * the same word, so the checker compares states as numbers.
 *
 * The functions of a model must be pure: the result depends on the arguments
 * alone, and they keep nothing between calls except in words. */
#ifndef SEEDBED_LINEAR_MODEL_H
#define SEEDBED_LINEAR_MODEL_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define LINEAR_MODEL_ABI 1u

/* The word for null: no value. */
#define LINEAR_ABSENT UINT64_C(0)

/* A value in the history. */
typedef enum LinearValueKind {
    LINEAR_NULL,
    LINEAR_NUMBER, /* an integer, also if written as 1.0 or 1e2 */
    LINEAR_BYTES,  /* a string */
    LINEAR_WORD,   /* other JSON, or a keyword of EDN, as text, such as true or
                    * :on; equal if the text is */
} LinearValueKind;

typedef struct LinearValue {
    LinearValueKind kind;
    int64_t number;   /* LINEAR_NUMBER */
    const void *data; /* BYTES, WORD; valid until the model returns */
    size_t size;      /* bytes */
} LinearValue;

/* The arguments of an operation, or its answer. `"value":7` in the history is
 * one value; a JSON list is as many values as it has elements. */
typedef struct LinearValues {
    const LinearValue *items;
    unsigned count;
} LinearValues;

/* One operation: asked() and told() fill it in, step() uses it.
 *
 * `words` say what the operation is, in whatever way the model likes. Two
 * operations with the same words are the same to the checker.
 *
 * All other members are hints. They make the search faster, and you may leave
 * them out. But a wrong hint gives wrong verdicts. */
typedef struct LinearCall {
    uint64_t words[4]; /* 0 where unused */
    /* has_needs: the operation is possible in state `needs` only.
     * has_gives: if it changes the state, the new state is `gives`. */
    uint64_t needs, gives;
    bool has_needs, has_gives;
    /* It is possible in every state, and the new state is always `gives`. */
    bool blind;
    /* It never changes the state. The checker ignores such an operation if the
     * history does not say how it ended. */
    bool reads_only;
    /* For queues, where what goes in first comes out first. has_puts: the
     * operation puts in the item `puts`. has_takes: it takes out the item
     * `takes`. An operation that may take out any item has neither. Use words
     * that are in `words` as well. */
    uint64_t puts, takes;
    bool has_puts, has_takes;
} LinearCall;

/* Functions that the checker lends to the model, to turn values and bytes into
 * words and back. Every function of a model may call them. The data that they
 * return is valid until that function of the model returns. */
typedef struct LinearTools LinearTools;
struct LinearTools {
    /* Returns the word for a value; for null that is LINEAR_ABSENT. */
    uint64_t (*value)(LinearTools *tools, const LinearValue *value);
    /* Returns the value for such a word. */
    LinearValue (*value_of)(LinearTools *tools, uint64_t word);
    /* Returns the word for bytes that the model has composed, for instance a
     * state. It is never LINEAR_ABSENT. The bytes may contain words, but only
     * at offsets that are multiples of 8; elsewhere the checker does not find
     * them and may forget what they stand for. */
    uint64_t (*bytes)(LinearTools *tools, const void *data, size_t size);
    /* Returns the bytes for such a word and stores how many there are. */
    const void *(*bytes_of)(LinearTools *tools, uint64_t word, size_t *size);
};

typedef struct LinearModel {
    unsigned abi; /* LINEAR_MODEL_ABI */
    const char *name;
    const char *summary; /* one line */
    /* true: each key of the history is an object of its own. The checker then
     * checks each key alone, which is much faster and gives the same verdict
     * (Herlihy and Wing 1990, section 3: locality). */
    bool by_key;
    /* Returns the state before the first operation. */
    uint64_t (*begin)(LinearTools *tools);
    /* An operation begins: @function is its name, such as "write", and @values
     * are its arguments. @key is the word for its key, or LINEAR_ABSENT if the
     * model is by key. Fills in @call, which is all zero before. Returns false
     * if there is no such operation, and points @expected to a constant text
     * that says which there are. */
    bool (*asked)(LinearTools *tools, const char *function, uint64_t key,
                  LinearValues values, LinearCall *call, const char **expected);
    /* The operation has ended well, and @values are its answer. Adds to @call
     * what that says; an answer may also correct the value with which the
     * operation was asked. If @values is NULL, undoes this: the answer is
     * unknown, and the operation may or may not have happened. Returns false if
     * there is no such answer, and sets @expected as above. */
    bool (*told)(LinearTools *tools, LinearCall *call,
                 const LinearValues *values, const char **expected);
    /* Carries out @call in @state, stores the new state in @next and returns
     * true. Returns false if the operation is impossible in @state, that is, if
     * it would get another answer there. May also return false if the answer is
     * unknown and the operation would change nothing. */
    bool (*step)(LinearTools *tools, uint64_t state, const LinearCall *call,
                 uint64_t *next);
    /* The next three are hints about operations without `gives`, such as an
     * append. Set all three or none. If in doubt, they return true.
     *
     * Returns true if @call may be the last step to state @needed. For an
     * append: if @needed ends with its text. */
    bool (*leaves)(LinearTools *tools, const LinearCall *call, uint64_t needed);
    /* Returns true if @call may be any step on the way to state @needed. For an
     * append: if @needed contains its text. */
    bool (*helps)(LinearTools *tools, const LinearCall *call, uint64_t needed);
    /* Returns true if operations that are not blind may lead from @state to
     * @needed. For appends: if @needed begins with @state. */
    bool (*begins)(LinearTools *tools, uint64_t state, uint64_t needed);
    /* Write an operation or a state for people, such as `write "a"`, `read ->
     * null` or `"a"`: at most @size bytes, including the final NUL. May be
     * NULL. */
    void (*call_text)(LinearTools *tools, const LinearCall *call, char *text,
                      size_t size);
    void (*state_text)(LinearTools *tools, uint64_t state, char *text,
                       size_t size);
} LinearModel;

#endif
