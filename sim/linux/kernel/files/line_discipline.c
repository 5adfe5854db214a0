/* SPDX-License-Identifier: Apache-2.0 */
/* Editing, echo and the translation of bytes. */
#include "sim/linux/kernel/files/line_discipline.h"

#include <signal.h>
#include <sys/ioctl.h>

#define LINE_MAX_SIZE 4095u
#define TAB           8u

#define INPUT(flags)  ((self->modes.c_iflag & (flags)) == (flags))
#define OUTPUT(flags) ((self->modes.c_oflag & (flags)) == (flags))
#define LOCAL(flags)  ((self->modes.c_lflag & (flags)) == (flags))
#define IS(key)       (byte != 0 && byte == self->modes.c_cc[key])

enum { MARK_NONE, MARK_LINE, MARK_EOF };

const struct termios line_discipline_defaults = {
    .c_iflag = ICRNL | IXON,
    .c_oflag = OPOST | ONLCR,
    .c_cflag = B38400 | CS8 | CREAD,
    .c_lflag = ISIG | ICANON | ECHO | ECHOE | ECHOK | ECHOCTL | ECHOKE | IEXTEN,
    .c_cc = {CINTR, CQUIT, CERASE, CKILL, CEOF, CTIME, CMIN, 0, CSTART, CSTOP,
             CSUSP, CEOL, CREPRINT, CDISCARD, CWERASE, CLNEXT}};

static bool
is_control(uint8_t byte)
{
    return (byte < ' ' && byte != '\t') || byte == 0x7f;
}

static bool
is_continuation(const LineDiscipline *self, uint8_t byte)
{
    return INPUT(IUTF8) && (byte & 0xc0) == 0x80;
}

/* Returns the columns that the echo of @byte takes at @column. */
static unsigned
width(const LineDiscipline *self, uint8_t byte, unsigned column)
{
    return byte == '\t'       ? TAB - column % TAB
           : is_control(byte) ? 2 * LOCAL(ECHOCTL)
                              : !is_continuation(self, byte);
}

void
line_discipline_print(LineDiscipline *self, uint8_t byte)
{
    unsigned columns = is_control(byte) ? 0 : width(self, byte, self->column);

    if (byte == '\n' && OUTPUT(OPOST | ONLCR)) {
        fifo_push(&self->output, "\r", 1);
        self->column = 0;
    } else if (byte == '\r' && OUTPUT(OPOST | ONOCR) && self->column == 0) {
        return;
    } else if (byte == '\r' && OUTPUT(OPOST | OCRNL)) {
        byte = '\n';
    } else if (byte >= 'a' && byte <= 'z' && OUTPUT(OPOST | OLCUC)) {
        byte -= 'a' - 'A';
    }
    if (byte == '\t' && OUTPUT(OPOST | XTABS)) {
        fifo_push(&self->output, "        ", columns);
    } else {
        fifo_push(&self->output, &byte, 1);
    }
    self->column += columns - (byte == '\b' && self->column > 0);
    if (byte == '\r' || (byte == '\n' && OUTPUT(ONLRET))) {
        self->column = 0;
    }
}

static void
echo_text(LineDiscipline *self, const char *text)
{
    while (LOCAL(ECHO) && *text != '\0') {
        line_discipline_print(self, (uint8_t)*text++);
    }
}

static void
echo(LineDiscipline *self, uint8_t byte)
{
    if (is_control(byte) && LOCAL(ECHOCTL)) {
        echo_text(self, (char[]){'^', (char)(byte ^ 0x40), '\0'});
    } else if (LOCAL(ECHO)) {
        line_discipline_print(self, byte);
    }
}

/* Makes the line readable. Its last byte gets @mark. */
static void
end_line(LineDiscipline *self, uint8_t mark)
{
    fifo_push(&self->input, fifo_bytes(&self->line), self->line.size);
    for (; self->line.size > 0; self->line.size--) {
        fifo_push(&self->marks,
                  &(uint8_t){self->line.size == 1 ? mark : MARK_NONE}, 1);
    }
}

/* Erases as the @key VERASE, VWERASE or VKILL does. */
static void
erase(LineDiscipline *self, int key)
{
    bool rubs = key == VKILL ? LOCAL(ECHOE | ECHOK | ECHOKE)
                             : key == VWERASE || LOCAL(ECHOE);
    const uint8_t *line = fifo_bytes(&self->line);
    bool in_word = false;

    if (!rubs && self->line.size > 0) {
        echo(self, self->modes.c_cc[key]);
        echo_text(self, key == VKILL && LOCAL(ECHOK) ? "\n" : "");
    }
    while (self->line.size > 0) {
        uint8_t byte = line[self->line.size - 1];
        bool of_word = byte >= 0x80 || byte == '_' ||
                       (uint8_t)(byte - '0') < 10 ||
                       (uint8_t)((byte | 0x20) - 'a') < 26;
        unsigned column = self->line_column;

        if (key == VWERASE && in_word && !of_word) {
            return;
        }
        in_word = of_word;
        self->line.size--;
        for (size_t i = 0; byte == '\t' && i < self->line.size; i++) {
            column += width(self, line[i], column);
        }
        for (unsigned i = width(self, byte, column); rubs && i > 0; i--) {
            echo_text(self, byte == '\t' ? "\b" : "\b \b");
        }
        if (key == VERASE && !is_continuation(self, byte)) {
            return;
        }
    }
}

/* Returns false if @byte has no special meaning in canonical mode. */
static bool
edit(LineDiscipline *self, uint8_t byte)
{
    if (IS(VERASE) || IS(VKILL) || (IS(VWERASE) && LOCAL(IEXTEN))) {
        erase(self, IS(VERASE) ? VERASE : IS(VKILL) ? VKILL : VWERASE);
    } else if (IS(VLNEXT) && LOCAL(IEXTEN)) {
        self->literal = true;
        echo_text(self, LOCAL(ECHOCTL) ? "^\b" : "");
    } else if (IS(VREPRINT) && LOCAL(IEXTEN | ECHO)) {
        echo(self, byte);
        echo_text(self, "\n");
        for (size_t i = 0; i < self->line.size; i++) {
            echo(self, fifo_bytes(&self->line)[i]);
        }
    } else if (byte == '\n' || IS(VEOL) || (IS(VEOL2) && LOCAL(IEXTEN))) {
        if (byte != '\n') {
            echo(self, byte);
        } else if (LOCAL(ECHO) || LOCAL(ECHONL)) {
            line_discipline_print(self, byte);
        }
        fifo_push(&self->line, &byte, 1);
        end_line(self, MARK_LINE);
    } else if (IS(VEOF)) {
        fifo_push(&self->line, "", 1);
        end_line(self, MARK_EOF);
    } else {
        return false;
    }
    return true;
}

static void
append(LineDiscipline *self, uint8_t byte, bool is_newline)
{
    if (self->line.size == 0) {
        self->line_column = self->column;
    }
    if (is_newline) {
        echo_text(self, "\n");
    } else {
        echo(self, byte);
    }
    fifo_push(&self->line, &byte, self->line.size < LINE_MAX_SIZE);
    if (!LOCAL(ICANON)) {
        end_line(self, MARK_NONE);
    }
}

int
line_discipline_type(LineDiscipline *self, uint8_t byte)
{
    int number;

    byte &= INPUT(ISTRIP) ? 0x7f : 0xff;
    if (byte >= 'A' && byte <= 'Z' && INPUT(IUCLC) && LOCAL(IEXTEN)) {
        byte += 'a' - 'A';
    }
    if (self->literal) {
        self->literal = false;
        append(self, byte, false);
        return 0;
    }
    if (INPUT(IXON) && (IS(VSTART) || IS(VSTOP))) {
        line_discipline_stop(self, !IS(VSTART));
        return 0;
    }
    number = !LOCAL(ISIG) ? 0
             : IS(VINTR)  ? SIGINT
             : IS(VQUIT)  ? SIGQUIT
             : IS(VSUSP)  ? SIGTSTP
                          : 0;
    if (INPUT(IXON) && (number != 0 || INPUT(IXANY))) {
        line_discipline_stop(self, false);
    }
    if (number != 0) {
        if (!LOCAL(NOFLSH)) {
            line_discipline_flush(self);
            self->news |= TIOCPKT_FLUSHWRITE;
        }
        echo(self, byte);
    } else if (byte != '\r' || !INPUT(IGNCR)) {
        bool is_newline = byte == '\r' && INPUT(ICRNL);

        byte = is_newline ? '\n' : byte == '\n' && INPUT(INLCR) ? '\r' : byte;
        if (!LOCAL(ICANON) || !edit(self, byte)) {
            append(self, byte, is_newline);
        }
    }
    return number;
}

size_t
line_discipline_read(LineDiscipline *self, UserBytes *to)
{
    const uint8_t *marks = fifo_bytes(&self->marks);
    size_t size = 0, used = 0;

    assert(self->marks.size == self->input.size);
    while (used < self->input.size &&
           (size < to->left || marks[used] == MARK_EOF)) {
        size += marks[used] != MARK_EOF;
        if (marks[used++] != MARK_NONE) {
            break;
        }
    }
    user_give(to, fifo_bytes(&self->input), size);
    fifo_drop(&self->input, used);
    fifo_drop(&self->marks, used);
    return size;
}

void
line_discipline_set(LineDiscipline *self, const struct termios *modes)
{
    /* When the mode changes, all unread bytes become one readable piece. */
    if ((modes->c_lflag ^ self->modes.c_lflag) & ICANON) {
        end_line(self, MARK_NONE);
        fifo_push(&self->line, fifo_bytes(&self->input), self->input.size);
        fifo_clear(&self->input);
        fifo_clear(&self->marks);
        end_line(self, LOCAL(ICANON) ? MARK_NONE : MARK_LINE);
        self->literal = false;
    }
    if ((modes->c_iflag ^ self->modes.c_iflag) & IXON) {
        line_discipline_stop(self, false);
        self->news &= (uint8_t) ~(TIOCPKT_NOSTOP | TIOCPKT_DOSTOP);
        self->news |= INPUT(IXON) ? TIOCPKT_NOSTOP : TIOCPKT_DOSTOP;
    }
    self->modes = *modes;
    self->modes.c_cflag = (modes->c_cflag & ~(tcflag_t)PARENB) | CS8 | CREAD;
}

void
line_discipline_stop(LineDiscipline *self, bool stopped)
{
    if (self->stopped != stopped) {
        self->stopped = stopped;
        self->news &= (uint8_t) ~(TIOCPKT_STOP | TIOCPKT_START);
        self->news |= stopped ? TIOCPKT_STOP : TIOCPKT_START;
    }
}

void
line_discipline_flush(LineDiscipline *self)
{
    fifo_clear(&self->line);
    fifo_clear(&self->input);
    fifo_clear(&self->marks);
    self->news |= TIOCPKT_FLUSHREAD;
}
