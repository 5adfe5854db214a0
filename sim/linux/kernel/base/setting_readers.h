/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the settings of sim/linux/kernel/settings.def. The row "cpus" gives
 * settings_cpus(). Texts stay valid when the settings are replaced. */
#ifndef SEEDBED_SETTING_READERS_H
#define SEEDBED_SETTING_READERS_H

#include <signal.h>

#include "sim/linux/kernel/base/border.h"

#define FLAG(name)                                                             \
    static inline bool settings_##name(void)                                   \
    {                                                                          \
        return border_setting(#name, NULL) != NULL;                            \
    }
#define NUMBER(name, otherwise)                                                \
    static inline uint64_t settings_##name(void)                               \
    {                                                                          \
        const char *text = border_setting(#name, NULL);                        \
        return text != NULL ? base_number(text) : (otherwise);                 \
    }
#define TEXT(name)                                                             \
    static inline const char *settings_##name(void)                            \
    {                                                                          \
        return border_setting(#name, NULL);                                    \
    }
/* Returns the item after @previous, or the first if @previous is NULL. Returns
 * NULL after the last. */
#define LIST(name)                                                             \
    static inline const char *settings_##name(const char *previous)            \
    {                                                                          \
        return border_setting(#name, previous);                                \
    }
#include "sim/linux/kernel/settings.def"

#endif
