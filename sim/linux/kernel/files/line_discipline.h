/* SPDX-License-Identifier: Apache-2.0 */
/* What a terminal does to the bytes that pass through it, as in termios(3). */
#ifndef SEEDBED_LINE_DISCIPLINE_H
#define SEEDBED_LINE_DISCIPLINE_H

#include <asm/termbits.h>

#include "sim/linux/kernel/base/fifo.h"

typedef struct LineDiscipline {
    struct termios modes;
    Fifo line;   /* typed in canonical mode, and still open to editing */
    Fifo input;  /* for the slave to read */
    Fifo marks;  /* for each byte of @input, whether it ends a line */
    Fifo output; /* for the master to read */
    unsigned column, line_column; /* of the cursor, and where @line began */
    bool stopped;                 /* the slave may not write */
    bool literal;                 /* the last byte was VLNEXT */
    uint8_t news; /* TIOCPKT_ flags that the master has not read */
} LineDiscipline;

extern const struct termios line_discipline_defaults;

void line_discipline_set(LineDiscipline *self, const struct termios *modes);
/* Takes a byte from the master. Returns the signal that it stands for, or 0. */
int line_discipline_type(LineDiscipline *self, uint8_t byte);
/* Takes a byte from the slave. */
void line_discipline_print(LineDiscipline *self, uint8_t byte);
/* Moves input to @to, in canonical mode at most a line. Returns its size. */
size_t line_discipline_read(LineDiscipline *self, UserBytes *to);
void line_discipline_stop(LineDiscipline *self, bool stopped);
/* Discards all input. */
void line_discipline_flush(LineDiscipline *self);

#endif
