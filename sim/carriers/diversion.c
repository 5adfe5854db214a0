/* SPDX-License-Identifier: Apache-2.0 */
/* A single thread writes directly to the file, so that its last output survives
 * a crash. Several threads share a stream that keeps the text of each one
 * apart. If a program crashes then, the run is repeated with one thread. */
#include "sim/carriers/diversion.h"

#include <fcntl.h>
#include <unistd.h>

#include <glib.h>

#include "sim/util/terminal.h"

/* The output of one thread: the end of the text, and its whole size. */
typedef struct Said {
    GString *text;
    uint64_t size;
} Said;

static FILE *own_stream(int fd);
static void replace(int fd, FILE *own);
static ssize_t note(void *cookie, const char *text, size_t size);
static void free_said(void *data);

static uint64_t nothing = PRINTED_NOTHING;
static GPrivate said_by_thread = G_PRIVATE_INIT(free_said);
_Thread_local bool diversion_said;
Printed diversion_file = {-1, &nothing};

/* While output is diverted: the simulator's own streams, and those that
 * programs used before. */
static FILE *own_output, *own_error, *stdout_before, *stderr_before;
static Printed *whole;
static bool was_masked;

void
diversion_begin(Printed *printed, bool threads)
{
    cookie_io_functions_t functions = {.write = note};

    whole = printed;
    fflush(NULL);
    was_masked = terminal_mask(false); /* programs need the real streams */
    own_output = own_stream(STDOUT_FILENO);
    own_error = own_stream(STDERR_FILENO);
    dup2(printed->fd, STDOUT_FILENO);
    dup2(printed->fd, STDERR_FILENO);
    stdout_before = stdout;
    stderr_before = stderr;
    if (threads) {
        stdout = stderr = fopencookie(NULL, "w", functions);
        g_assert(stdout != NULL);
    } else {
        diversion_file = *printed;
    }
    setvbuf(stdout, NULL, _IONBF, 0);
}

void
diversion_end(void)
{
    fflush(NULL);
    if (stdout != stdout_before) {
        fclose(stdout);
    }
    stdout = stdout_before;
    stderr = stderr_before;
    (void)terminal_mask(was_masked);
    whole = NULL;
    diversion_file = (Printed){-1, &nothing};
    replace(STDOUT_FILENO, g_steal_pointer(&own_output));
    replace(STDERR_FILENO, g_steal_pointer(&own_error));
}

/* If the descriptor was closed, the stream discards everything. */
static FILE *
own_stream(int fd)
{
    int own = fcntl(fd, F_DUPFD_CLOEXEC, 10);
    FILE *stream = own >= 0 ? fdopen(own, "w") : fopen("/dev/null", "we");

    g_assert(stream != NULL);
    return stream;
}

static void
replace(int fd, FILE *own)
{
    dup2(fileno(own), fd);
    fclose(own);
}

FILE *
diversion_output(void)
{
    return own_output != NULL ? own_output : stdout;
}

FILE *
diversion_error(void)
{
    return own_error != NULL ? own_error : stderr;
}

static ssize_t
note(void *cookie, const char *text, size_t size)
{
    Said *said = g_private_get(&said_by_thread);

    (void)cookie;
    if (said == NULL) {
        said = g_new0(Said, 1);
        said->text = g_string_new(NULL);
        g_private_set(&said_by_thread, said);
    }
    g_string_append_len(said->text, text, (gssize)size);
    said->size += size;
    if (said->text->len > 2 * PRINTED_STEP_MAX) {
        g_string_erase(said->text, 0,
                       (gssize)(said->text->len - PRINTED_STEP_MAX));
    }
    diversion_said = true;
    return (ssize_t)size;
}

static void
free_said(void *data)
{
    Said *said = data;

    g_string_free(said->text, TRUE);
    g_free(said);
}

void
diversion_add(Effects *fx)
{
    Said *said = g_private_get(&said_by_thread);
    size_t size;
    char *text;

    if (!diversion_said) {
        printed_add(&diversion_file, fx);
        return;
    }
    size = MIN(said->text->len, PRINTED_STEP_MAX);
    text = effects_alloc(fx, size);
    memcpy(text, said->text->str + said->text->len - size, size);
    printed_probe(fx, slice_of(text, size), said->size - size);
    g_string_truncate(said->text, 0);
    said->size = 0;
    diversion_said = false;
}

char *
diversion_text(void)
{
    Said *said = g_private_get(&said_by_thread);
    char *text;

    if (!diversion_said) {
        return printed_text(&diversion_file);
    }
    printed_join(said->text->str, said->text->len);
    text = g_strdup(said->text->str);
    g_string_truncate(said->text, 0);
    said->size = 0;
    diversion_said = false;
    return text;
}

char *
diversion_rest(void)
{
    return whole != NULL ? printed_text(whole) : NULL;
}
