/* SPDX-License-Identifier: Apache-2.0 */
/* States each refusal as a probe. Its fourth value is the errno, or 0. */
#include "sim/linux/kernel/base/refusal.h"

#include "sim/linux/kernel/base/thread.h"

#define TEXT_SIZE 256u

static void
state(MailboxRefusal kind, int error, const char *text)
{
    const Process *process =
        thread_current != NULL ? thread_current->process : NULL;
    /* Process.program has the target of a link, which users may not know. */
    const char *name = process != NULL
                           ? (thread_find(process->id) ?: thread_current)->name
                           : "";
    uint64_t id = process != NULL ? (uint64_t)process->id : 0;
    char line[2 * TEXT_SIZE];

    BORDER_PROBE(MAILBOX_PROBE_REFUSAL, refusal, line,
                 base_format(line, sizeof line, "%s %s", name, text),
                 .kind = kind, .process = id, .name_size = strlen(name),
                 .error = (uint64_t)error);
}

long
refusal_error(int error, const char *format, ...)
{
    char text[TEXT_SIZE];
    va_list values;

    assert(error > 0);
    va_start(values, format);
    base_vformat(text, sizeof text, format, values);
    va_end(values);
    state(MAILBOX_REFUSAL_GAP, error, text);
    return -error;
}

void
refusal_note(MailboxRefusal kind, const char *format, ...)
{
    char text[TEXT_SIZE];
    va_list values;

    va_start(values, format);
    base_vformat(text, sizeof text, format, values);
    va_end(values);
    state(kind, 0, text);
}

bool
refusal_engine(const char *path)
{
    const char *name = strrchr(path, '/') ?: "";
    bool found =
        strcmp(name, "/docker.sock") == 0 || strcmp(name, "/podman.sock") == 0;

    if (found) {
        state(MAILBOX_REFUSAL_ENGINE, 0, path);
    }
    return found;
}
