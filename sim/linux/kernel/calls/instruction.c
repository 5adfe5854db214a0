/* SPDX-License-Identifier: Apache-2.0 */
/* The encoding is in Intel's Software Developer's Manual, volume 2, chapter 2
 * and appendix A. */
#include "sim/linux/kernel/calls/instruction.h"

#include <assert.h>
#include <string.h>
#include <ucontext.h>

/* What follows each opcode, 32 in a line. An immediate has 1, 2, 3 or 4 bytes;
 * z: 2 or 4, v: 2, 4 or 8, a: an address. M is ModR/M; B and Z are ModR/M with
 * 1 and z. An x is special, and a p is a prefix. */
static const char forms[] = "MMMM1zxxMMMM1zx.MMMM1zxxMMMM1zxx"
                            "MMMM1zpxMMMM1zpxMMMM1zpxMMMM1zpx"
                            "pppppppppppppppp................"
                            "xx.MppppzZ1Bxxxx1111111111111111"
                            "BZxBMMMMMMMMMMMM..........x....."
                            "aaaa....1z......11111111vvvvvvvv"
                            "BB2...BZ3.xxxxxxMMMMxxx.MMMMMMMM"
                            "1111xxxx44x1xxxxpxppx.MM..xx..MM"
                            /* behind 0x0f */
                            "xxxxxxxxxxxxxMxxMMMMMMMMMMMMMMMM"
                            "xxxxxxxxMMMMMMMMxxxxxxxxMxBxxxxx"
                            "MMMMMMMMMMMMMMMMMMMMMMMMMMMMMMMM"
                            "MMMMMMMMMMMMMMMMBBBBMMM.xxxxMMMM"
                            "4444444444444444MMMMMMMMMMMMMMMM"
                            "..xMBMxx..xMBMMMMMMMMMMMMxBMMMMM"
                            "MMBMBBBM........MMMMMMMMMMMMMMMM"
                            "MMMMMMMMMMMMMMMMMMMMMMMMMMMMMMMx";
_Static_assert(sizeof forms == 2 * 256 + 1, "one for each opcode");

static unsigned
take(Instruction *self)
{
    assert(self->size < sizeof self->bytes);
    return self->bytes[self->size++];
}

static int32_t
take_number(Instruction *self, unsigned size)
{
    uint64_t number = 0;

    for (unsigned i = 0; i < size; i++) {
        number |= (uint64_t)take(self) << 8 * i;
    }
    return size == 1 ? (int8_t)number : (int32_t)number;
}

/* Takes the rest of a VEX or EVEX prefix, and the opcode. Returns its form. */
static int
take_vex(Instruction *self)
{
    unsigned first = self->code == 0xc5 ? 0xe1 : take(self), map = first & 7;
    int form;

    self->rex = ~first >> 5 & 3;
    self->vex_register = ~take(self) >> 3 & 15;
    self->size += self->code == 0x62;
    form = (uint8_t)forms[INSTRUCTION_TWO_BYTES | take(self)];
    return map == 1 && strchr(".B", form) ? form : map == 3 ? 'B' : 'M';
}

/* Takes the prefixes and the opcode. Returns the opcode's form. */
static int
take_code(Instruction *self)
{
    while (forms[self->code = take(self)] == 'p') {
        self->rex = self->code >> 4 == 4 ? self->code : 0;
        self->segment = (self->code | 1) == 0x65 ? self->code : self->segment;
        self->short_operands |= self->code == 0x66;
        self->short_address |= self->code == 0x67;
        self->locked |= self->code == 0xf0;
    }
    self->code_at = self->size - 1;
    if (self->code == 0x62 || self->code == 0xc4 || self->code == 0xc5) {
        return take_vex(self);
    }
    if (self->code == 0x0f) {
        self->code = INSTRUCTION_TWO_BYTES | take(self);
        self->size += self->code == 0x138 || self->code == 0x13a;
    }
    return forms[self->code];
}

/* Takes ModR/M and the address. Returns @form as ModR/M changes it. */
static int
take_operand(Instruction *self, int form)
{
    unsigned code = self->code, mode, field, base;

    self->modrm_at = self->size;
    self->modrm = take(self);
    mode = self->modrm >> 6, field = self->modrm >> 3 & 7;
    base = self->modrm & 7;
    self->in_memory = mode != 3;
    self->relative = mode == 0 && base == 5;
    if (self->in_memory) {
        base = base == 4 ? take(self) & 7 : base;
        self->displacement =
            take_number(self, mode == 2 || (mode == 0 && base == 5) ? 4 : mode);
    }
    if ((code == 0xf6 || code == 0xf7) && field < 2) {
        return code == 0xf6 ? 'B' : 'Z'; /* test */
    }
    /* Far jumps and calls; XOP and xbegin; rdrand, rdseed and rdpid. */
    return (code == 0xff && (field == 3 || field == 5)) ||
                   ((code == 0x8f || code == 0xc7) && field != 0) ||
                   (code == 0x1c7 && mode == 3)
               ? 'x'
               : form;
}

void
instruction_decode(Instruction *self)
{
    int form = take_code(self);
    bool wide = (self->rex & INSTRUCTION_REX_W) != 0;
    unsigned size = 0;

    if (form == 'M' || form == 'B' || form == 'Z') {
        form = take_operand(self, form);
    }
    if (form == 'z' || form == 'Z' || (form == 'v' && !wide)) {
        size = self->short_operands && !wide ? 2 : 4;
    } else if (form == 'v' || form == 'a') {
        size = form == 'a' && self->short_address ? 4 : 8;
    } else if (form == 'B' || (form >= '1' && form <= '4')) {
        size = form == 'B' ? 1 : (unsigned)form - '0';
    }
    self->immediate = take_number(self, size);
    self->special = form == 'x' || self->size > INSTRUCTION_SIZE_MAX;
}

unsigned
instruction_register(unsigned number)
{
    static const uint8_t first[] = {REG_RAX, REG_RCX, REG_RDX, REG_RBX,
                                    REG_RSP, REG_RBP, REG_RSI, REG_RDI};

    assert(number < 16);
    return number < 8 ? first[number] : REG_R8 + number - 8;
}
