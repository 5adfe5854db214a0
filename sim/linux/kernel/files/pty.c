/* SPDX-License-Identifier: Apache-2.0 */
/* The open ends of pseudo-terminals, as in pty(7). */
#include "sim/linux/kernel/files/pty.h"

#include "sim/linux/kernel/base/calls.h"
#include "sim/linux/kernel/files/line_discipline.h"
#include "sim/linux/kernel/files/opened.h"
#include "sim/linux/kernel/files/sys_lock.h"

#define CAPACITY      16384u /* in each direction */
#define TERMINALS_MAX 256u
#define TTY_GROUP     5

typedef struct Terminal {
    Inode *inode; /* of the slave; owned. NULL: the terminal is unused */
    LineDiscipline discipline;
    struct winsize window;
    int session, foreground;        /* 0: none */
    int locked, exclusive, packets; /* 0 or 1, as ioctl() returns them */
    unsigned slaves;
    bool slaves_gone, master_gone;
    LIST_HEAD(, TerminalEnd) ends;
} Terminal;

typedef struct TerminalEnd {
    Opened opened;
    Terminal *terminal;
    LIST_ENTRY(TerminalEnd) link;
} TerminalEnd;

static Terminal terminals[TERMINALS_MAX];
static unsigned terminal_count; /* the others were never used */

static bool
is_master(const File *file)
{
    return opened_inode(file)->device == PTY_MASTER;
}

/* Returns the controlling terminal of @process, or NULL. */
static Terminal *
controlling(const Process *process)
{
    for (Terminal *one = terminals; one < terminals + terminal_count; one++) {
        if (one->session == process->session && !one->master_gone &&
            one->session != process->left_terminal) {
            return one;
        }
    }
    return NULL;
}

dev_t
pty_of(const Process *process, int *foreground)
{
    const Terminal *terminal = controlling(process);

    *foreground = terminal != NULL ? terminal->foreground : -1;
    return terminal != NULL ? terminal->inode->device : 0;
}

static void
free_if_unused(Terminal *terminal)
{
    if (terminal->session == 0 && LIST_EMPTY(&terminal->ends)) {
        line_discipline_flush(&terminal->discipline);
        fifo_clear(&terminal->discipline.output);
        inode_unref(terminal->inode);
        *terminal = (Terminal){0};
    }
}

void
pty_leave(Process *process)
{
    process->left_terminal = process->session;
    for (Terminal *one = terminals; one < terminals + terminal_count; one++) {
        if (one->session == process->id) {
            thread_signal_all(-one->foreground, SIGHUP);
            one->session = one->foreground = 0;
            free_if_unused(one);
        }
    }
}

/* Makes @terminal the controlling one of the caller's session. */
static long
acquire(Terminal *terminal, bool steals)
{
    Process *process = thread_current->process;

    if (terminal->session == process->id) {
        return 0;
    }
    if (process->session != process->id || controlling(process) != NULL ||
        (terminal->session != 0 && !steals)) {
        return -EPERM;
    }
    process->left_terminal = 0;
    terminal->session = process->session;
    terminal->foreground = process->group;
    return 0;
}

/* If the caller is in the background, ends its call and sends its group the
 * signal @number. */
static void
need_foreground(const Terminal *terminal, int number)
{
    const Process *process = thread_current->process;
    bool ignores = thread_ignores(process, number) ||
                   (thread_current->blocked & SIGNAL_BIT(number));

    if (controlling(process) != terminal ||
        process->group == terminal->foreground ||
        (ignores && number == SIGTTOU)) {
        return;
    }
    if (ignores || thread_is_orphaned(process->group)) {
        user_fail(EIO);
    }
    thread_signal_all(-process->group, number);
    user_fail(-USER_RESTART);
}

static unsigned
poll_end(File *file)
{
    const Terminal *terminal = ((TerminalEnd *)file)->terminal;
    const LineDiscipline *line = &terminal->discipline;
    bool counts = !(line->modes.c_lflag & ICANON) && !line->modes.c_cc[VTIME];
    size_t least = counts ? MAX(line->modes.c_cc[VMIN], 1) : 1;

    if (terminal->master_gone) {
        return POLLIN | POLLOUT | POLLERR | POLLHUP;
    }
    if (is_master(file)) {
        return (line->output.size > 0 ? POLLIN : 0) |
               (line->input.size < CAPACITY ? POLLOUT : 0) |
               (terminal->packets && line->news ? POLLIN | POLLPRI : 0) |
               (terminal->slaves_gone ? POLLHUP : 0);
    }
    return (line->input.size >= least ? POLLIN : 0) |
           (line->output.size < CAPACITY && !line->stopped ? POLLOUT : 0);
}

/* Tells each end those of @events for which it is ready. */
static void
tell(Terminal *terminal, unsigned events)
{
    TerminalEnd *end;

    LIST_FOREACH (end, &terminal->ends, link) {
        File *file = &end->opened.file;

        thread_wake(file); /* a short read needs fewer bytes than poll() */
        if (poll_end(file) & events) {
            descriptor_changed(file, poll_end(file) & events);
        }
    }
}

static long
read_master(Terminal *terminal, UserBytes *to)
{
    LineDiscipline *line = &terminal->discipline;

    if (terminal->packets && (line->news != 0 || line->output.size > 0)) {
        user_give(to, &line->news, 1);
        if (line->news != 0) {
            line->news = 0;
            return 1;
        }
    }
    if (line->output.size == 0) {
        return terminal->slaves_gone ? -EIO : -EAGAIN;
    }
    return terminal->packets + (long)fifo_pop_user(&line->output, to);
}

static long
read_slave(Terminal *terminal, File *file, UserBytes *to)
{
    LineDiscipline *line = &terminal->discipline;
    bool canonical = (line->modes.c_lflag & ICANON) != 0;
    size_t least = canonical ? 1 : MIN(line->modes.c_cc[VMIN], to->left);
    SimTime pause = canonical ? 0 : line->modes.c_cc[VTIME] * (100 * SIM_MS);
    SimTime deadline = least == 0 ? thread_after(pause) : SIM_NEVER;
    size_t seen = 0;
    long error = 0;

    need_foreground(terminal, SIGTTIN);
    while (error == 0 && !terminal->master_gone && border_now < deadline &&
           line->input.size < MAX(least, 1)) {
        if (line->input.size > seen && pause > 0) {
            seen = line->input.size;
            deadline = thread_after(pause);
        }
        error =
            to->flags & RWF_NOWAIT ? -EAGAIN : descriptor_wait(file, deadline);
    }
    if (line->input.size == 0 || thread_is_killed(thread_current->process)) {
        return border_now < deadline ? error : 0;
    }
    return (long)line_discipline_read(line, to);
}

static long
read_end(File *file, UserBytes *to, off_t offset)
{
    Terminal *terminal = ((TerminalEnd *)file)->terminal;
    long result = to->left == 0     ? 0
                  : is_master(file) ? read_master(terminal, to)
                                    : read_slave(terminal, file, to);

    assert(offset == -1);
    if (result >= 0) {
        tell(terminal, POLLOUT);
    }
    return result;
}

static long
write_end(File *file, UserBytes *from, off_t offset)
{
    Terminal *terminal = ((TerminalEnd *)file)->terminal;
    LineDiscipline *line = &terminal->discipline;
    uint8_t bytes[2048];
    size_t size = MIN(from->left, sizeof bytes);

    assert(offset == -1);
    if (!is_master(file) && (line->modes.c_lflag & TOSTOP)) {
        need_foreground(terminal, SIGTTOU);
    }
    if (terminal->master_gone || (size > 0 && !(poll_end(file) & POLLOUT))) {
        return terminal->master_gone ? -EIO : -EAGAIN;
    }
    user_take(from, bytes, size);
    for (size_t i = 0; i < size; i++) {
        int number;

        if (!is_master(file)) {
            line_discipline_print(line, bytes[i]);
        } else if ((number = line_discipline_type(line, bytes[i])) != 0) {
            thread_signal_all(-terminal->foreground, number);
        }
    }
    /* An echo that the master never reads is lost. */
    line->output.size = MIN(line->output.size, (size_t)2 * CAPACITY);
    tell(terminal, ~0u);
    return (long)size;
}

static long
put_number(void *to, long number)
{
    USER_PUT((int *)to, (int)number);
    return 0;
}

static long
control_master(Terminal *terminal, unsigned request, void *argument)
{
    int number = (int)(intptr_t)argument;
    File *slave = NULL;

    switch (request) {
    case TIOCGPTN:
        return put_number(argument, terminal - terminals);
    case TIOCGPTPEER:
        return pty_open(terminal->inode, number, &slave)
                   ?: descriptor_add(slave, number);
    case TIOCGPTLCK:
        return put_number(argument, terminal->locked);
    case TIOCSPTLCK:
        terminal->locked = USER_GET((int *)argument) != 0;
        return 0;
    case TIOCGPKT:
        return put_number(argument, terminal->packets);
    case TIOCPKT:
        terminal->packets = USER_GET((int *)argument) != 0;
        terminal->discipline.news = 0;
        return 0;
    case TIOCSIG:
        if (number != SIGINT && number != SIGQUIT && number != SIGTSTP) {
            return -EINVAL;
        }
        thread_signal_all(-terminal->foreground, number);
        return 0;
    default:
        return -ENOTTY;
    }
}

static long
set_foreground(Terminal *terminal, int group)
{
    const Process *one;

    need_foreground(terminal, SIGTTOU);
    TAILQ_FOREACH (one, &thread_processes, link) {
        if (one->group == group || one->id == group) {
            if (one->session != terminal->session) {
                return -EPERM;
            }
            terminal->foreground = group;
            return 0;
        }
    }
    return group < 0 ? -EINVAL : -ESRCH;
}

/* Linux's struct termios2 is a struct termios with two speeds behind it. */
static long
get_modes(const struct termios *modes, bool with_speeds, void *to)
{
    static const speed_t speeds[] = {
        0,       50,      75,      110,     134,     150,     200,     300,
        600,     1200,    1800,    2400,    4800,    9600,    19200,   38400,
        38400,   57600,   115200,  230400,  460800,  500000,  576000,  921600,
        1000000, 1152000, 1500000, 2000000, 2500000, 3000000, 3500000, 4000000};
    struct termios2 all;

    memcpy(&all, modes, sizeof *modes);
    all.c_ispeed = all.c_ospeed =
        speeds[(modes->c_cflag & B38400) + (modes->c_cflag & CBAUDEX ? 16 : 0)];
    user_write(to, &all, with_speeds ? sizeof all : sizeof *modes);
    return 0;
}

/* Answers the requests that only the foreground may make. Output is never on
 * its way, so there is none to drain or to discard. */
static long
control_line(Terminal *terminal, bool master, unsigned request, void *argument)
{
    LineDiscipline *line = &terminal->discipline;
    unsigned how = (unsigned)(uintptr_t)argument;

    need_foreground(terminal, SIGTTOU);
    if (request == TCFLSH || request == TCXONC) {
        if (how > (request == TCFLSH ? TCIOFLUSH : TCION)) {
            return -EINVAL;
        }
        if (request == TCXONC && how >= TCIOFF) {
            fifo_push(&line->output,
                      &line->modes.c_cc[how == TCION ? VSTART : VSTOP], 1);
        } else if (request == TCXONC) {
            line_discipline_stop(line, how == TCOOFF);
        } else if (how != TCOFLUSH && master) {
            fifo_clear(&line->output);
        } else if (how != TCOFLUSH) {
            line_discipline_flush(line);
        }
    } else if (request != TCSBRK && request != TCSBRKP) {
        struct termios modes = USER_GET((struct termios *)argument);

        if (request == TCSETSF || request == TCSETSF2) {
            line_discipline_flush(line);
        }
        line_discipline_set(line, &modes);
    }
    tell(terminal, ~0u);
    return 0;
}

long
pty_resize(File *file, struct winsize window)
{
    Terminal *terminal = ((TerminalEnd *)file)->terminal;

    if (memcmp(&window, &terminal->window, sizeof window) != 0) {
        terminal->window = window;
        thread_signal_all(-terminal->foreground, SIGWINCH);
    }
    return 0;
}

static long
control(File *file, unsigned request, void *argument)
{
    Terminal *terminal = ((TerminalEnd *)file)->terminal;
    const LineDiscipline *line = &terminal->discipline;
    bool own = terminal->session != 0 &&
               controlling(thread_current->process) == terminal;
    bool master = is_master(file);

    if (terminal->master_gone) {
        return request == TIOCSPGRP ? -ENOTTY : -EIO;
    }
    switch (request) {
    case TCGETS:
    case TCGETS2:
        return get_modes(&line->modes, request == TCGETS2, argument);
    case TCSETS ... TCSETSF:
    case TCSETS2 ... TCSETSF2:
    case TCSBRK:
    case TCSBRKP:
    case TCXONC:
    case TCFLSH:
        return control_line(terminal, master, request, argument);
    case TIOCGWINSZ:
        USER_PUT((struct winsize *)argument, terminal->window);
        return 0;
    case TIOCSWINSZ:
        return pty_resize(file, USER_GET((struct winsize *)argument));
    case FIONREAD:
        return put_number(argument,
                          (long)(master ? line->output : line->input).size);
    case TIOCOUTQ:
    case TIOCGETD:
        return put_number(argument, 0);
    case TIOCGEXCL:
        return put_number(argument, terminal->exclusive);
    case TIOCEXCL:
    case TIOCNXCL:
        terminal->exclusive = request == TIOCEXCL;
        return 0;
    case TIOCSCTTY:
        return acquire(terminal, (int)(intptr_t)argument == 1 &&
                                     credentials_capable(CAP_SYS_ADMIN));
    case TIOCNOTTY:
        if (own) {
            pty_leave(thread_current->process);
        }
        return own ? 0 : -ENOTTY;
    case TIOCGPGRP:
        return own || master ? put_number(argument, terminal->foreground)
                             : -ENOTTY;
    case TIOCSPGRP:
        return own ? set_foreground(terminal, USER_GET((int *)argument))
                   : -ENOTTY;
    case TIOCGSID:
        return (own || master) && terminal->session != 0
                   ? put_number(argument, terminal->session)
                   : -ENOTTY;
    case TCGETA ... TCSETAF:
    case TIOCSETD:
    case TIOCSTI:
        return refusal_error(EINVAL, "the request 0x%x to a terminal", request);
    default:
        return master ? control_master(terminal, request, argument) : -ENOTTY;
    }
}

static void
free_end(File *file)
{
    Terminal *terminal = ((TerminalEnd *)file)->terminal;

    LIST_REMOVE((TerminalEnd *)file, link);
    if (is_master(file)) {
        terminal->master_gone = true;
        line_discipline_flush(&terminal->discipline);
        inode_set_entry(terminal->inode->parent, terminal->inode->name, NULL);
        thread_signal_all(terminal->session, SIGHUP);
        thread_signal_all(terminal->session, SIGCONT);
    } else {
        terminal->slaves_gone = --terminal->slaves == 0;
    }
    tell(terminal, POLLHUP);
    opened_free(file);
    free_if_unused(terminal);
}

static const FileKind kind = {OPENED_KIND,        .read = read_end,
                              .write = write_end, .poll = poll_end,
                              .ioctl = control,   .fcntl = sys_lock_fcntl,
                              .free = free_end};

/* Returns NULL if all terminals are in use. */
static Terminal *
new_terminal(void)
{
    Inode *folder = inode_entry(inode_entry(inode_root, "dev"), "pts"), *inode;
    unsigned number = 0;
    char name[8];

    while (terminals[number].inode != NULL) {
        if (++number == TERMINALS_MAX) {
            return NULL;
        }
    }
    base_format(name, sizeof name, "%u", number);
    inode = inode_add_fixed(folder, name, VOLUME_MEMORY, S_IFCHR | 0620);
    inode->device = PTY_SLAVES + number;
    inode->user = credentials_current()->user.files;
    inode->group = TTY_GROUP;
    terminals[number] = (Terminal){.inode = inode_ref(inode),
                                   .discipline.modes = line_discipline_defaults,
                                   .locked = true};
    terminal_count = MAX(terminal_count, number + 1);
    return &terminals[number];
}

long
pty_open(Inode *inode, int flags, File **out)
{
    bool master = inode->device == PTY_MASTER;
    dev_t number = inode->device - PTY_SLAVES;
    Terminal *terminal = master ? new_terminal()
                         : inode->device == PTY_OWN
                             ? controlling(thread_current->process)
                         : number < TERMINALS_MAX ? &terminals[number]
                                                  : NULL;
    TerminalEnd *end;

    if (terminal == NULL) {
        return master ? refusal_error(ENOSPC, "more than %u terminals",
                                      TERMINALS_MAX)
                      : -ENXIO;
    }
    if (!master) {
        if (!terminal->inode || terminal->locked || terminal->master_gone) {
            return -EIO;
        }
        if (terminal->exclusive && !credentials_capable(CAP_SYS_ADMIN)) {
            return -EBUSY;
        }
        if ((flags & O_NOCTTY) == 0 && (flags & O_ACCMODE) != O_WRONLY) {
            acquire(terminal, false);
        }
        terminal->slaves++;
        terminal->slaves_gone = false;
    }
    end = opened_file(&kind, sizeof *end, inode, flags);
    end->terminal = terminal;
    LIST_INSERT_HEAD(&terminal->ends, end, link);
    *out = &end->opened.file;
    return 0;
}
