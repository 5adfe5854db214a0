/* SPDX-License-Identifier: Apache-2.0 */
/* To programs the outputs are pipes that are never full, as in a container. */
#include "sim/linux/kernel/supervisor/console.h"

#include <sys/ioctl.h>

#include "nodes/scripts/maelstrom_wire.h"
#include "sim/linux/kernel/base/fifo.h"
#include "sim/linux/kernel/base/setting_readers.h"
#include "sim/linux/kernel/calls/point.h"

#define LINE_MAX_SIZE 65536u /* a longer line is split */
/* A write of this size is atomic, and a step has room for its lines. */
#define AT_ONCE 8192u

/* A line takes time, so that a run with endless output ends. */
#define LINE_TIME (10 * SIM_US)
#define PATIENCE  SIM_S

#define UNREAD_MAX ((size_t)64 << 20) /* bytes of standard input */

typedef struct Console {
    File file;
    MailboxOutput output;
    int writer; /* the process that wrote last */
    Fifo line;
    ThreadAlarm patience; /* for the end of the line */
    bool told;            /* the simulator knows that the line has begun */
    bool messages;        /* its lines are never split */
    bool of_server;       /* its lines are no results of tests */
} Console;

int console_reader;

/* Standard input if it is a pipe, or NULL. Its `line` has the unread bytes. */
static Console *piped;

/* By MailboxOutput: the console that was written to in this step, or NULL. */
static Console *written[MAILBOX_OUTPUT_HISTORY + 1];

static void
state_open_line(Console *console, size_t size)
{
    if (size > 0 || console->told) {
        BORDER_PROBE(MAILBOX_PROBE_OPEN_LINE, open_line,
                     fifo_bytes(&console->line), size,
                     .stream = console->output);
    }
    console->told = size > 0;
}

static void
state_open_lines(void)
{
    for (int i = MAILBOX_OUTPUT_STDOUT; i <= MAILBOX_OUTPUT_STDERR; i++) {
        if (written[i] != NULL) {
            state_open_line(written[i],
                            MIN(written[i]->line.size, LINE_MAX_SIZE));
        }
        written[i] = NULL;
    }
}

static void
check_size(size_t size)
{
    if (size > MAELSTROM_WIRE_MAX) {
        border_defeat(MAILBOX_DEFEAT_LIMIT, 0, "a message has more than %u MiB",
                      MAELSTROM_WIRE_MAX >> 20);
    }
}

static void
state_line(Console *console, size_t size)
{
    check_size(size);
    state_open_line(console, 0);
    BORDER_PROBE(
        MAILBOX_PROBE_OUTPUT, output, fifo_bytes(&console->line), size,
        .stream = console->output, .process = (uint64_t)console->writer,
        .is_open = size == console->line.size, .of_server = console->of_server);
    border_hash_bytes(fifo_bytes(&console->line), size);
    point_line(fifo_bytes(&console->line), size);
    border_now += border_cost(LINE_TIME);
}

static void
state_rest(ThreadAlarm *alarm)
{
    Console *console = alarm->owner;

    thread_alarm(alarm, SIM_NEVER);
    if (console->line.size > 0) {
        state_line(console, console->line.size);
    }
    fifo_clear(&console->line);
}

/* A paused program cannot end its line. */
static void
lose_patience(ThreadAlarm *alarm)
{
    if (thread_paused || thread_holds > 0) {
        thread_alarm(alarm, thread_after(PATIENCE));
    } else {
        state_rest(alarm);
    }
}

static long
console_write(File *file, UserBytes *from, off_t offset)
{
    Console *console = (Console *)file;
    Fifo *line = &console->line;
    size_t size = MIN(from->left, AT_ONCE);
    size_t searched = line->size;
    const uint8_t *end;

    assert(offset == -1);
    console->writer = thread_current->process->id;
    if (!console->of_server) {
        written[console->output] = console;
    }
    fifo_push_user(line, from, size);
    while ((end = memchr(fifo_bytes(line) + searched, '\n',
                         line->size - searched)) != NULL) {
        state_line(console, (size_t)(end - fifo_bytes(line)));
        fifo_drop(line, (size_t)(end - fifo_bytes(line)) + 1);
        searched = 0;
    }
    (void)point_wait();
    if (console->messages) {
        check_size(line->size);
        return (long)size;
    }
    if (line->size >= LINE_MAX_SIZE) {
        state_rest(&console->patience);
    }
    thread_alarm(&console->patience,
                 line->size > 0 && console->output != MAILBOX_OUTPUT_HISTORY
                     ? thread_after(PATIENCE)
                     : SIM_NEVER);
    return (long)size;
}

static long
console_read(File *file, UserBytes *to, off_t offset)
{
    assert(offset == -1);
    if (file->kind->type != S_IFIFO || to->left == 0) {
        return 0;
    }
    return (Console *)file == piped && piped->line.size > 0
               ? (long)fifo_pop_user(&piped->line, to)
               : -EAGAIN;
}

static long
piped_ioctl(File *file, unsigned request, void *argument)
{
    int unread = (int)((Console *)file)->line.size;

    if (request != FIONREAD) {
        return -ENOTTY;
    }
    user_write(argument, &unread, sizeof unread);
    return 0;
}

static unsigned
piped_poll(File *file)
{
    return ((Console *)file)->line.size > 0 ? POLLIN | POLLRDNORM : 0;
}

static unsigned
console_poll(File *file)
{
    (void)file;
    return POLLOUT;
}

static void
console_free(File *file)
{
    if (file->kind->write != NULL) {
        state_rest(&((Console *)file)->patience);
        written[((Console *)file)->output] = NULL;
    } else if ((Console *)file == piped) {
        fifo_clear(&piped->line);
        piped = NULL;
    }
    base_free(file);
}

/* Another open file of an output, with flags and locks of its own. */
typedef struct Reopened {
    File file;
    File *console; /* owned */
} Reopened;

static long
reopened_write(File *file, UserBytes *from, off_t offset)
{
    return console_write(((Reopened *)file)->console, from, offset);
}

static void
reopened_free(File *file)
{
    descriptor_unref(((Reopened *)file)->console);
    base_free(file);
}

static File *
reopen(File *file, int flags)
{
    static const FileKind kind = {.name = "pipe",
                                  .type = S_IFIFO,
                                  .write = reopened_write,
                                  .poll = console_poll,
                                  .reopen = reopen,
                                  .free = reopened_free};
    Reopened *again =
        descriptor_file(&kind, sizeof *again, O_WRONLY | (flags & O_NONBLOCK));

    again->file.number = file->number;
    again->console = descriptor_ref(
        file->kind == &kind ? ((Reopened *)file)->console : file);
    return &again->file;
}

static const FileKind input_kind = {.name = "null",
                                    .type = S_IFCHR,
                                    .read = console_read,
                                    .free = console_free};
static const FileKind piped_kind = {.name = "pipe",
                                    .type = S_IFIFO,
                                    .read = console_read,
                                    .poll = piped_poll,
                                    .ioctl = piped_ioctl,
                                    .free = console_free};
static const FileKind output_kind = {.name = "pipe",
                                     .type = S_IFIFO,
                                     .write = console_write,
                                     .poll = console_poll,
                                     .reopen = reopen,
                                     .free = console_free};

void
console_feed(Slice bytes)
{
    if (piped == NULL) {
        return;
    }
    if (piped->line.size > UNREAD_MAX) {
        border_defeat(MAILBOX_DEFEAT_LIMIT, 0,
                      "more than %zu MiB of messages are unread",
                      UNREAD_MAX >> 20);
    }
    fifo_push(&piped->line, bytes.data, bytes.size);
    descriptor_changed(&piped->file, POLLIN | POLLRDNORM);
}

void
console_open(Process *process)
{
    const char *init = settings_maelstrom();
    bool open = init != NULL ||
                (settings_stdin_open() && process->id == console_reader);
    Console *input = descriptor_file(open ? &piped_kind : &input_kind,
                                     sizeof(Console), O_RDONLY);

    border_on_exchange = state_open_lines;
    descriptor_install(process, 0, &input->file, false);
    if (init != NULL) {
        piped = input;
        console_feed(slice_of(init, strlen(init)));
    }
    for (int fd = MAILBOX_OUTPUT_STDOUT; fd <= MAILBOX_OUTPUT_HISTORY; fd++) {
        Console *console =
            descriptor_file(&output_kind, sizeof(Console), O_WRONLY);

        console->output = (MailboxOutput)fd;
        console->of_server = settings_exec() != NULL && !process->is_exec;
        console->messages = init != NULL && fd == MAILBOX_OUTPUT_STDOUT;
        console->patience =
            (ThreadAlarm){.ring = lose_patience, .owner = console};
        descriptor_install(process, fd, &console->file, false);
    }
}
