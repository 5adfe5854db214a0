/* SPDX-License-Identifier: Apache-2.0 */
/* Each process is described by the thread whose wait tells most. */
#include "sim/linux/kernel/calls/wait_list.h"

#include "sim/linux/kernel/files/opened.h"
#include "sim/linux/kernel/files/sys_lock.h"
#include "sim/linux/kernel/network/sock.h"

/* How much a wait tells about its process. Runtimes have idle threads in all
 * but the last. */
typedef enum Rank {
    RANK_OTHER,
    RANK_FUTEX,
    RANK_SLEEP,
    RANK_POLL,
    RANK_CALL
} Rank;

static const char *
name_of(const Process *process)
{
    return process != NULL && process->thread_count > 0
               ? TAILQ_FIRST(&process->threads)->name
               : "another process";
}

static Sock *
as_sock(File *file)
{
    Sock *any = TAILQ_FIRST(&sock_all);

    return file != NULL && any != NULL && file->kind == any->file.kind
               ? (Sock *)file
               : NULL;
}

/* Prints nothing for a stream to another host, which the simulator knows
 * better. */
static void
print_file(Fifo *out, File *file)
{
    const Sock *sock = as_sock(file);

    if (sock == NULL) {
        fifo_print(out, "waits for a %s", file->kind->name);
    } else if (!sock_is_ip(sock)) {
        fifo_print(out, "waits for a local socket");
    } else if (sock->state == SOCK_LISTENING || sock->type != SOCK_STREAM) {
        fifo_print(out, "waits for a %s on port %u",
                   sock->type == SOCK_STREAM ? "connection" : "datagram",
                   sock->local.port);
    } else if (sock->link == 0) {
        fifo_print(out, "waits for ");
        sock_address_print(out, &sock->remote);
    }
}

static Rank
print_call(Fifo *out, const Thread *thread)
{
    static const struct {
        const char *part, *words; /* part: of the name of a call */
        Rank rank;
    } kinds[] = {
        {"sleep", "sleeps", RANK_SLEEP},
        {"futex", "waits for a lock or a condition", RANK_FUTEX},
        {"poll", "waits for events", RANK_POLL},
        {"select", "waits for events", RANK_POLL},
        {"sync", "waits for the disk", RANK_CALL},
        {"rt_sig", "waits for a signal", RANK_OTHER},
    };
    const char *call = thread->call ?: "execve";
    const Process *child;

    /* The command `wait` of a shell waits for SIGCHLD. */
    TAILQ_FOREACH (child, &thread_processes, link) {
        if (child->parent == thread->process && child->thread_count > 0 &&
            (base_has_prefix(call, "wait") ||
             strcmp(call, "rt_sigsuspend") == 0)) {
            fifo_print(out, "waits for its child %s", name_of(child));
            return RANK_CALL;
        }
    }
    for (const char *at = call; *at != '\0'; at++) {
        for (size_t i = 0; i < COUNT_OF(kinds); i++) {
            if (base_has_prefix(at, kinds[i].part)) {
                fifo_print(out, "%s", kinds[i].words);
                return kinds[i].rank;
            }
        }
    }
    fifo_print(out, "waits in %s()", call);
    return RANK_OTHER;
}

static Rank
print_thread(Fifo *out, const Thread *thread)
{
    static char path[PATH_MAX];

    if (thread->waits_for == NULL || thread->process->stopped) {
        fifo_print(out, thread->process->stopped ? "is stopped by a signal"
                                                 : "runs");
        return RANK_CALL;
    }
    for (unsigned i = 0; i < thread->held_count; i++) {
        const Inode *inode = opened_inode(thread->held[i]);

        if (thread->waits_for == thread->held[i]) {
            print_file(out, thread->held[i]);
            return as_sock(thread->held[i]) != NULL ? RANK_POLL : RANK_SLEEP;
        }
        if (inode != NULL && thread->waits_for == &inode->locks) {
            inode_path(inode, path);
            path[200] = '\0';
            fifo_print(out, "waits for a lock on %s, which %s has locked", path,
                       name_of(sys_lock_holder(inode, thread->process)));
            return RANK_CALL;
        }
    }
    return print_call(out, thread);
}

static void
state(uint32_t id, uint64_t subject, MailboxSocket how, const void *text,
      size_t size)
{
    if (BORDER_MAILBOX->effect_count < MAILBOX_EFFECTS_MAX / 2) {
        border_probe(id, (uint64_t[]){subject, how}, 2, text, size);
    }
}

static void
state_process(const Process *process)
{
    const Thread *thread, *best = TAILQ_FIRST(&process->threads);
    const char *name = name_of(process);
    Rank highest = RANK_OTHER;
    unsigned locked = 0;
    Fifo text = {0};

    TAILQ_FOREACH (thread, &process->threads, sibling) {
        Rank rank = print_thread(&text, thread);

        best = rank > highest ? thread : best;
        highest = MAX(highest, rank);
        locked += rank == RANK_FUTEX && !thread->deadline.set;
        fifo_clear(&text);
    }
    fifo_print(&text, "%s ", name);
    print_thread(&text, best);
    if (text.size == strlen(name) + 1 && locked > 0) {
        fifo_print(&text, "waits for another host");
    }
    if (text.size > strlen(name) + 1) {
        if (best->deadline.set && best->deadline.at > border_now + SIM_S) {
            fifo_print(&text, ", for up to %lu s more",
                       (best->deadline.at - border_now) / SIM_S + 1);
        }
        if (locked > 0 && process->thread_count > 1) {
            fifo_print(&text,
                       "; threads that wait for a lock or a condition, without "
                       "a time-out: %u of %u",
                       locked, process->thread_count);
        }
        state(MAILBOX_PROBE_WAIT, (uint64_t)process->id, 0, fifo_bytes(&text),
              text.size);
    }
    fifo_clear(&text);
    for (int fd = 0; fd < descriptor_end(process); fd++) {
        Sock *sock = as_sock(descriptor_peek(process, fd));

        if (sock == NULL || sock->link == 0) {
            continue;
        }
        thread = thread_next_waiter(sock, NULL);
        if (thread != NULL ? thread->process == process
                           : !LIST_EMPTY(&sock->file.watchers)) {
            state(MAILBOX_PROBE_SOCKET, sock->link,
                  sock->state == SOCK_CONNECTING ? MAILBOX_SOCKET_CONNECTS
                  : thread != NULL               ? MAILBOX_SOCKET_BLOCKS
                                                 : MAILBOX_SOCKET_POLLED,
                  name, strlen(name));
        }
    }
}

void
wait_list_state(void)
{
    const Process *process;
    const Sock *sock;

    assert(thread_current == NULL);
    TAILQ_FOREACH (sock, &sock_all, next) {
        if (sock->link != 0) {
            state(MAILBOX_PROBE_SOCKET, sock->link, MAILBOX_SOCKET_EXISTS, NULL,
                  0);
        }
    }
    /* Children come first, because their parents mostly wait for them. */
    TAILQ_FOREACH_REVERSE(process, &thread_processes, Processes, link)
    {
        if (process->thread_count > 0 && !process->is_check) {
            state_process(process);
        }
    }
}
