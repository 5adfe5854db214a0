/* SPDX-License-Identifier: Apache-2.0 */
/* Uses two escape sequences of ECMA-48, which every terminal supports. */
#include "sim/util/terminal.h"

#include <stdarg.h>
#include <stdio.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "sim/util/mask.h"

#define WIDTH_UNKNOWN 80u

typedef struct Output {
    FILE *plain, *masked;
    GString *held; /* the start of a line that did not fit into the buffer */
} Output;

gboolean terminal_quiet;

static ssize_t
write_masked(void *cookie, const char *bytes, size_t size)
{
    Output *output = cookie;
    GString *text = g_string_append_len(output->held, bytes, (gssize)size);
    const char *end = size >= BUFSIZ ? memrchr(text->str, '\n', text->len)
                                     : text->str + text->len - 1;
    size_t ready = end != NULL ? (size_t)(end + 1 - text->str) : 0;
    g_autofree char *copy = NULL;
    Slice shown = mask_bytes(slice_of(text->str, ready), &copy);
    bool good = fwrite(shown.data, 1, shown.size, output->plain) == shown.size;

    g_string_erase(text, 0, (gssize)ready);
    return fflush(output->plain) == 0 && good ? (ssize_t)size : 0;
}

static FILE *
choose(Output *output, FILE *stream, int buffering, bool masks)
{
    if (output->plain == NULL) {
        *output = (Output){
            stream,
            fopencookie(output, "w",
                        (cookie_io_functions_t){.write = write_masked}),
            g_string_new(NULL)};
        g_assert(output->masked != NULL);
        setvbuf(output->masked, NULL, buffering, 0);
    }
    return masks ? output->masked : output->plain;
}

bool
terminal_mask(bool masks)
{
    static Output out, errors;
    bool masked = stdout == out.masked;

    if (masks != masked) {
        stdout = choose(&out, stdout, isatty(STDOUT_FILENO) ? _IOLBF : _IOFBF,
                        masks);
        stderr = choose(&errors, stderr, _IONBF, masks);
    }
    return masked;
}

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
    text = mask_text(g_strdup_vprintf(format, arguments));
    va_end(arguments);
    terminal_redraw_on(stderr, text);
}

void
terminal_redraw_on(FILE *stream, const char *text)
{
    unsigned width =
        terminal_width(stream == stderr ? STDERR_FILENO : fileno(stream));

    /* The last column stays free, because some terminals wrap as soon as it is
     * used. */
    fprintf(stream, "\r%.*s\033[K", (int)MAX(width, 1) - 1, text);
    fflush(stream);
}
