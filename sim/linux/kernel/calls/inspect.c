/* SPDX-License-Identifier: Apache-2.0 */
/* The carrier reads the process's memory itself. So any real process can show
 * any other. */
#include "sim/linux/kernel/calls/inspect.h"

#include <sys/wait.h>

#include "sim/linux/kernel/calls/areas.h"

#define FATAL                                                                  \
    (SIGNAL_BIT(SIGSEGV) | SIGNAL_BIT(SIGABRT) | SIGNAL_BIT(SIGBUS) |          \
     SIGNAL_BIT(SIGILL) | SIGNAL_BIT(SIGFPE) | SIGNAL_BIT(SIGTRAP) |           \
     SIGNAL_BIT(SIGSYS))

static MailboxView *const view = &BORDER_MAILBOX->view;

static void
add_thread(const Thread *thread)
{
    _Static_assert(THREADS_MAX <= COUNT_OF(view->threads), "all must fit");
    view->threads[view->thread_count++] = (MailboxThread){
        thread->id, (uintptr_t)thread->registers->general,
        (uintptr_t)thread->registers->vector, thread->thread_pointer};
}

static void
show(const Thread *first, int signal, MailboxRequest request)
{
    const Process *process = first->process;
    const Thread *thread;

    view->real_process = process->space->real_process;
    view->auxiliary = process->space->areas->auxiliary;
    view->signal = signal;
    view->thread_count = 0;
    add_thread(first);
    TAILQ_FOREACH (thread, &thread_all, link) {
        if (thread->process == process && thread != first) {
            add_thread(thread);
        }
    }
    border_request(request);
}

static bool
is_wanted(const Process *process)
{
    const char *wanted = BORDER_MAILBOX->core_of;
    char id[16];

    base_format(id, sizeof id, "%d", process->id);
    return *wanted == '\0' || strcmp(wanted, id) == 0 ||
           strcmp(wanted, TAILQ_FIRST(&process->threads)->name) == 0;
}

/* Without a failing thread, the core is for the one that has run most. */
static void
show_busiest(void)
{
    const Thread *thread, *busiest = NULL;

    TAILQ_FOREACH (thread, &thread_all, link) {
        if (is_wanted(thread->process) &&
            (busiest == NULL || thread->used > busiest->used)) {
            busiest = thread;
        }
    }
    if (busiest != NULL) {
        show(thread_current != NULL && is_wanted(thread_current->process)
                 ? thread_current
                 : busiest,
             0, MAILBOX_REQUEST_CORE);
    }
}

void
inspect_start(void)
{
    border_give_core = show_busiest;
}

/* Many programs catch a crash, print a report, and then raise a signal. Its
 * place would be the same for all their crashes. A handler that has left with
 * longjmp() is not noticed, so the crash must be recent. */
void
inspect_place(int signal)
{
    Thread *self = thread_current;
    greg_t *address = &self->registers->general[REG_RIP], own = *address;
    bool caught = signal != 0 && self->crash_address != 0 &&
                  border_now - self->crash_at < SIM_S;
    char text[sizeof view->place + 32];

    *address = caught ? (greg_t)self->crash_address : own;
    show(self, signal, MAILBOX_REQUEST_PLACE);
    *address = own;
    base_format(text, sizeof text, "%s%s",
                caught ? "after it caught a crash " : "", view->place);
    border_probe(MAILBOX_PROBE_PLACE, NULL, 0, text, strlen(text));
}

const char *
inspect_caller(void)
{
    show(thread_current, 0, MAILBOX_REQUEST_CALLER);
    return view->place;
}

void
inspect_end(int status)
{
    int signal = WIFSIGNALED(status) ? WTERMSIG(status) : 0;

    if (signal != 0 && (SIGNAL_BIT(signal) & FATAL) != 0) {
        inspect_place(signal);
    }
    if (status != 0 && BORDER_MAILBOX->wants_core &&
        is_wanted(thread_current->process)) {
        show(thread_current, signal, MAILBOX_REQUEST_CORE);
    }
}
