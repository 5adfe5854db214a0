/* SPDX-License-Identifier: Apache-2.0 */
/* A client gets only pipes, because a snap may not write to a hidden folder. */
#include "sim/linux/image/image_client.h"

#include <errno.h>
#include <poll.h>
#include <stdbool.h>
#include <sys/wait.h>
#include <unistd.h>

#include "nodes/node.h"
#include "sim/util/real_clock.h"
#include "sim/util/terminal.h"

/* Reads the output and the errors of a program from @pipes into @texts, or the
 * output into @file. Returns false and sets errno if a write fails. */
static bool
drain(struct pollfd pipes[2], GString *texts[2], FILE *file, const char *what)
{
    bool shows = file != NULL && !terminal_quiet, good = true;
    bool draws = shows && isatty(STDERR_FILENO);
    uint64_t show_at = real_clock_now() + (draws  ? 0
                                           : file ? SIM_S
                                                  : 3 * SIM_S);
    char block[1 << 16];

    while (good && (pipes[0].fd >= 0 || pipes[1].fd >= 0)) {
        if (shows && real_clock_now() >= show_at) {
            (draws ? terminal_redraw : g_printerr)("exporting %s: %ld MB%s",
                                                   what, ftell(file) / 1000000,
                                                   draws ? "" : "\n");
            show_at = real_clock_now() + (draws ? SIM_S / 5 : 10 * SIM_S);
        } else if (!terminal_quiet && !shows && real_clock_now() >= show_at) {
            g_printerr("waiting for %s to answer\n", what);
            show_at += 60 * SIM_S;
        }
        if (poll(pipes, 2, 200) > 0) {
            unsigned i = pipes[0].revents == 0;
            ssize_t size = read(pipes[i].fd, block, sizeof block);

            if (size <= 0) {
                pipes[i].fd = -1;
            } else if (i == 0 && file != NULL) {
                good = fwrite(block, (size_t)size, 1, file) == 1;
            } else {
                g_string_append_len(texts[i], block, size);
            }
        }
    }
    if (draws) {
        terminal_redraw_on(stderr, "");
    }
    return good && (file == NULL || fflush(file) == 0);
}

static char **
words_of(const char *command, char **names)
{
    g_auto(GStrv) words = g_strsplit(command, " ", -1);
    g_autoptr(GStrvBuilder) all = g_strv_builder_new();

    for (char **word = words; *word != NULL; word++) {
        g_auto(GStrv) parts = g_strsplit(*word, "%", 2);

        if (parts[1] == NULL) {
            g_strv_builder_add(all, *word);
        }
        for (char **name = names; parts[1] != NULL && *name != NULL; name++) {
            g_autofree char *whole = g_strconcat(parts[0], *name, NULL);

            g_strv_builder_add(all, whole);
        }
    }
    return g_strv_builder_end(all);
}

char *
image_client_run(const char *command, char **names, const char *file,
                 const char *what, GString *errors)
{
    g_auto(GStrv) words = words_of(command, names);
    g_autoptr(GString) output = g_string_new(NULL), said = g_string_new(NULL);
    int status = 1, ends[2];
    FILE *stream;
    bool written;
    GPid child;

    g_assert((file == NULL) == (what == NULL));
    if (!g_spawn_async_with_pipes(
            NULL, words, NULL, G_SPAWN_SEARCH_PATH | G_SPAWN_DO_NOT_REAP_CHILD,
            NULL, NULL, &child, NULL, &ends[0], &ends[1], NULL)) {
        return NULL;
    }
    stream = file != NULL ? fopen(file, "wbe") : NULL;
    written =
        (file == NULL || stream != NULL) &&
        drain((struct pollfd[]){{ends[0], POLLIN, 0}, {ends[1], POLLIN, 0}},
              (GString *[]){output, said}, stream, what ?: words[0]);
    if (!written) {
        g_string_append_printf(errors, "; %s: %s", file, g_strerror(errno));
    }
    g_clear_pointer(&stream, fclose);
    close(ends[0]);
    close(ends[1]);
    while (waitpid(child, &status, 0) < 0 && errno == EINTR) {
    }
    if (status != 0 && said->len > 0) {
        g_string_append_printf(errors, "; %s says: %.300s", words[0],
                               g_strstrip(said->str));
    }
    return written && status == 0 ? g_strdup(output->str) : NULL;
}
