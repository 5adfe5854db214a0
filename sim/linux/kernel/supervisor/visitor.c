/* SPDX-License-Identifier: Apache-2.0 */
/* The visitor has ordinary pipes or an ordinary terminal. The kernel holds
 * their other ends, and moves bytes whenever no thread runs. */
#include "sim/linux/kernel/supervisor/visitor.h"

#include "sim/linux/kernel/base/calls.h"
#include "sim/linux/kernel/calls/life.h"
#include "sim/linux/kernel/calls/wait_list.h"
#include "sim/linux/kernel/files/filesystem.h"
#include "sim/linux/kernel/files/pipe_end.h"
#include "sim/linux/kernel/files/pty.h"
#include "sim/linux/kernel/supervisor/init.h"
#include "sim/linux/kernel/supervisor/packer.h"

static MailboxVisit visit;
static char *command; /* NULL before the first input */
static int first_id, first_status = -1;
static void (*node_ended)(const Process *process);
/* By descriptor: the kernel's ends. The master of a terminal is the first
 * two. */
static File *ends[3];
static File *reader; /* the visitor's end of standard input */
static Fifo typed;
static bool typed_all, waits;

static void
tell(MailboxNews news, const void *bytes, size_t size)
{
    BORDER_PROBE(MAILBOX_PROBE_VISITOR, visitor, bytes, size, .news = news,
                 .status = (uint64_t)first_status);
}

static void
resize(void)
{
    pty_resize(ends[0], (struct winsize){visit.rows, visit.columns, 0, 0});
}

static void
open_terminal(Process *process)
{
    int master = (int)sys_open("/dev/ptmx", O_RDWR | O_CLOEXEC, 0);

    ends[0] = ends[1] = descriptor_ref(descriptor_get(master));
    resize();
    sys_ioctl(master, TIOCSPTLCK, &(int){0});
    reader = descriptor_ref(
        descriptor_get((int)sys_ioctl(master, TIOCGPTPEER, (void *)O_RDWR)));
    for (int fd = 0; fd < 3; fd++) {
        descriptor_install(process, fd, descriptor_ref(reader), false);
    }
}

static void
open_pipes(Process *process)
{
    pipe_end_pair(0, &reader, &ends[0]);
    descriptor_install(process, 0, descriptor_ref(reader), false);
    for (int fd = 1; fd < 3; fd++) {
        File *writer;

        pipe_end_pair(0, &ends[fd], &writer);
        descriptor_install(process, fd, writer, false);
    }
}

static void
run_first_thread(void)
{
    Process *process = thread_current->process;
    char **words;

    process->folder = filesystem_home();
    if (__builtin_setjmp(thread_current->escape) != 0) {
        border_defeat(MAILBOX_DEFEAT_LIMIT, 0, "it has no free terminal");
    }
    (visit.terminal ? open_terminal : open_pipes)(process);
    descriptor_release(thread_current);
    words = init_words(command);
    if (words != NULL && words[0] != NULL && words[0][0] == '\0') {
        packer_run(words + 1);
    }
    base_free(words);
    init_run_shell(command);
}

/* A program may have opened /dev/stdin or /dev/tty, which are other files. */
static bool
is_awaited(const File *file)
{
    return file != NULL && file->kind == reader->kind &&
           (visit.terminal || file->number == reader->number) &&
           (!LIST_EMPTY(&file->watchers) || thread_next_waiter(file, NULL));
}

static bool
wants_input(void)
{
    const Process *process;

    TAILQ_FOREACH (process, &thread_processes, link) {
        for (int fd = 0; process->is_visitor && fd < descriptor_end(process);
             fd++) {
            if (is_awaited(descriptor_peek(process, fd))) {
                return true;
            }
        }
    }
    return false;
}

static void
move_input(void)
{
    while (typed.size > 0) {
        UserBytes from = user_bytes(fifo_bytes(&typed), typed.size);
        long count = ends[0]->kind->write(ends[0], &from, -1);

        if (count <= 0) {
            return;
        }
        fifo_drop(&typed, (size_t)count);
    }
    if (typed_all) {
        descriptor_unref(ends[0]);
        ends[0] = NULL;
    }
}

static void
move_output(int fd)
{
    static uint8_t bytes[65536];

    while (ends[fd] != NULL) {
        UserBytes to = user_bytes(bytes, sizeof bytes);
        long count = ends[fd]->kind->read(ends[fd], &to, -1);

        if (count <= 0) {
            return;
        }
        tell((MailboxNews)fd, bytes, (size_t)count);
    }
}

static void
serve(void)
{
    if (visit.alone) {
        thread_paused = !filesystem_loading;
    }
    if (ends[0] != NULL) {
        move_input();
    }
    move_output(MAILBOX_NEWS_STDOUT);
    move_output(MAILBOX_NEWS_STDERR);
    if (first_status >= 0) {
        tell(MAILBOX_NEWS_ENDED, NULL, 0);
        thread_on_choice = NULL;
    } else if (ends[0] != NULL && !waits && !thread_visitor_is_ready() &&
               wants_input()) {
        tell(MAILBOX_NEWS_WAITS, NULL, 0);
        waits = true;
    }
}

static void
on_ended(const Process *process)
{
    if (!process->is_visitor) {
        node_ended(process);
    } else if (process->id == first_id) {
        first_status = process->status;
    }
}

static void
begin(const char *text)
{
    Process *process = life_begin(NULL, life_new_id());

    command = base_strdup(text);
    first_id = process->id;
    process->is_visitor = true;
    node_ended = node_ended ?: life_ended;
    life_ended = on_ended;
    thread_on_choice = serve;
    thread_new(process, process->id, run_first_thread);
    thread_fork_space(life_new_space(process));
}

static void
finish(void)
{
    Process *process;

    TAILQ_FOREACH (process, &thread_processes, link) {
        if (process->is_visitor && process->space != NULL) {
            thread_signal(process, NULL, SIGKILL, SI_USER, 1, 0);
        }
    }
    for (int fd = 0; fd < 3; fd++) {
        if (ends[fd] != NULL) {
            descriptor_unref(ends[fd]);
            ends[fd] = NULL;
        }
    }
    if (reader != NULL) {
        descriptor_unref(reader);
        reader = NULL;
    }
    base_free(command);
    command = NULL;
    first_id = first_status = -1;
    typed_all = waits = false;
    thread_on_choice = NULL;
}

void
visitor_input(Slice bytes)
{
    const uint8_t *rest = bytes.data + sizeof visit;

    if (bytes.size == 0) {
        thread_paused = true;
        wait_list_state();
        return;
    }
    assert(bytes.size >= sizeof visit);
    memcpy(&visit, bytes.data, sizeof visit);
    /* A kernel that has booted during a visit has no command to end. */
    if (bytes.size == sizeof visit && (typed_all || command == NULL)) {
        assert(!visit.terminal);
        finish();
        return;
    }
    assert(!typed_all);
    if (command == NULL) {
        begin((const char *)rest);
        return;
    }
    if (visit.terminal && ends[0] != NULL) {
        resize();
    }
    fifo_push(&typed, rest, bytes.size - sizeof visit);
    typed_all = bytes.size == sizeof visit;
    waits = false;
}
