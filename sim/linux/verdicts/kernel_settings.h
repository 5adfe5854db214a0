/* SPDX-License-Identifier: Apache-2.0 */
/* Writes the settings of sim/linux/kernel/settings.def. The row "cpus" gives
 * kernel_settings_cpus(). Each function adds a text to @settings, whose owner
 * frees it. If a setting that is no list is added twice, the first counts. */
#ifndef SEEDBED_KERNEL_SETTINGS_H
#define SEEDBED_KERNEL_SETTINGS_H

#include <glib.h>
#include <inttypes.h>

#define FLAG(name)                                                             \
    static inline void kernel_settings_##name(GPtrArray *settings)             \
    {                                                                          \
        g_ptr_array_add(settings, g_strdup(#name "=1"));                       \
    }
#define NUMBER(name, otherwise)                                                \
    static inline void kernel_settings_##name(GPtrArray *settings,             \
                                              uint64_t value)                  \
    {                                                                          \
        g_ptr_array_add(settings, g_strdup_printf(#name "=%" PRIu64, value));  \
    }
#define TEXT(name)                                                             \
    G_GNUC_PRINTF(2, 3)                                                        \
    static inline void kernel_settings_##name(GPtrArray *settings,             \
                                              const char *format, ...)         \
    {                                                                          \
        GString *text = g_string_new(#name "=");                               \
        va_list values;                                                        \
        va_start(values, format);                                              \
        g_string_append_vprintf(text, format, values);                         \
        va_end(values);                                                        \
        g_ptr_array_add(settings, g_string_free(text, FALSE));                 \
    }
#define LIST TEXT
#include "sim/linux/kernel/settings.def"

#endif
