/* SPDX-License-Identifier: Apache-2.0 */
/* States each refusal as a probe. */
#include "sim/linux/base/refusal.h"

#include "sim/linux/base/thread.h"

#define TEXT_SIZE 256u

static void
state(MailboxRefusal kind, const char *text)
{
    if (thread_current != NULL) {
        border_probe(MAILBOX_PROBE_REFUSAL,
                     (uint64_t[]){kind, (uint64_t)thread_current->process->id},
                     2, text, strlen(text));
    }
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
    state(MAILBOX_REFUSAL_GAP, text);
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
    state(kind, text);
}
