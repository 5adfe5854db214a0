/* SPDX-License-Identifier: Apache-2.0 */
/* Ascending orders for the trees and the sorting of GLib. */
#ifndef SEEDBED_COMPARE_H
#define SEEDBED_COMPARE_H

#include <glib.h>
#include <stdint.h>

/* For keys that are texts. */
static inline int
compare_text_keys(const void *one, const void *other, G_GNUC_UNUSED void *user)
{
    return strcmp(one, other);
}

/* For an array of texts. */
static inline int
compare_texts(const void *one, const void *other)
{
    return strcmp(*(char *const *)one, *(char *const *)other);
}

/* For an array of uint64_t. */
static inline int
compare_u64(const void *one, const void *other)
{
    const uint64_t *left = one, *right = other;

    return (*left > *right) - (*left < *right);
}

/* For keys that point to a uint64_t. */
static inline int
compare_u64_keys(const void *one, const void *other, G_GNUC_UNUSED void *user)
{
    return compare_u64(one, other);
}

#endif
