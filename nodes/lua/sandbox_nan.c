/* SPDX-License-Identifier: Apache-2.0 */
/* Makes Lua write every NaN as "nan".
 *
 * The sign of 0/0 depends on the processor. Lua shows it wherever a number
 * becomes a string: in `..`, in arguments of its library, and in messages. All
 * of these call snprintf() with LUA_NUMBER_FMT, and Lua has no hook for that.
 * So the program defines snprintf() itself, and the linker prefers it to that
 * of the C library. All other calls are passed on unchanged. */
#include <glib.h>
#include <math.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "nodes/lua/sandbox_private.h"

#define REPLACES(name) __asm__(name) __attribute__((visibility("default")))

int sandbox_nan_plain(char *out, size_t size, const char *format, ...)
    REPLACES("snprintf") G_GNUC_PRINTF(3, 4);
/* A library that was built with checks of buffer sizes calls this one. */
int sandbox_nan_checked(char *out, size_t size, int flag, size_t room,
                        const char *format, ...) REPLACES("__snprintf_chk")
    G_GNUC_PRINTF(5, 6);

static bool
writes_nan(const char *format, va_list values)
{
    va_list copy;
    double number;

    if (strcmp(format, LUA_NUMBER_FMT) != 0) {
        return false;
    }
    va_copy(copy, values);
    number = va_arg(copy, double);
    va_end(copy);
    return isnan(number);
}

int
sandbox_nan_plain(char *out, size_t size, const char *format, ...)
{
    va_list values;
    int count;

    va_start(values, format);
    count = writes_nan(format, values) ? (int)g_strlcpy(out, "nan", size)
                                       : vsnprintf(out, size, format, values);
    va_end(values);
    return count;
}

int
sandbox_nan_checked(char *out, size_t size, int flag, size_t room,
                    const char *format, ...)
{
    va_list values;
    int count;

    va_start(values, format);
    count =
        writes_nan(format, values)
            ? (int)g_strlcpy(out, "nan", MIN(size, room))
            : __builtin___vsnprintf_chk(out, size, flag, room, format, values);
    va_end(values);
    return count;
}

void
sandbox_nan_settle(lua_State *lua, int index)
{
    if (lua_type(lua, index) == LUA_TNUMBER &&
        isnan(lua_tonumber(lua, index))) {
        lua_pushnumber(lua, (lua_Number)NAN);
        lua_replace(lua, index);
    }
}
