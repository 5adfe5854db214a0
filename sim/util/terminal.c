/* SPDX-License-Identifier: Apache-2.0 */
/* Uses two escape sequences of ECMA-48, which every terminal supports. */
#include "sim/util/terminal.h"

#include <stdarg.h>
#include <stdio.h>
#include <sys/ioctl.h>
#include <unistd.h>

#define WIDTH_UNKNOWN 80u

gboolean terminal_quiet;

unsigned
terminal_width(int file)
{
    struct winsize size = {0};

    if (isatty(file) == 0) {
        return 0;
    }
    return ioctl(file, TIOCGWINSZ, &size) == 0 && size.ws_col > 0
               ? size.ws_col
               : WIDTH_UNKNOWN;
}

void
terminal_redraw(const char *format, ...)
{
    g_autofree char *text = NULL;
    va_list arguments;

    va_start(arguments, format);
    text = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    terminal_redraw_on(stderr, text);
}

void
terminal_redraw_on(FILE *stream, const char *text)
{
    unsigned width = terminal_width(fileno(stream));

    /* The last column stays free, because some terminals wrap as soon as it is
     * used. */
    fprintf(stream, "\r%.*s\033[K", (int)MAX(width, 1) - 1, text);
    fflush(stream);
}
