/* SPDX-License-Identifier: Apache-2.0 */
/* Splits an instruction of x86-64 into its parts. */
#ifndef SEEDBED_INSTRUCTION_H
#define SEEDBED_INSTRUCTION_H

#include <stdbool.h>
#include <stdint.h>

#define INSTRUCTION_SIZE_MAX  15u
#define INSTRUCTION_TWO_BYTES 0x100u /* in `code`: it begins with 0x0f */
#define INSTRUCTION_REX_W     8u

/* Bits of REG_EFL. */
#define CARRY_FLAG 0x1
#define ZERO_FLAG  0x40
#define SIGN_FLAG  0x80
#define TRAP_FLAG  0x100
/* Bits of REG_ERR after a page fault. */
#define FAULT_WRITES  0x2
#define FAULT_IN_USER 0x4
#define FAULT_FETCHES 0x10

typedef struct Instruction {
    uint8_t bytes[48];
    unsigned size;
    unsigned code; /* the opcode, or the first byte of a VEX or EVEX prefix */
    unsigned code_at, modrm_at; /* indexes of `bytes`; modrm_at 0: none */
    unsigned modrm, rex;        /* 0: none; a VEX prefix gives the bits X, B */
    unsigned vex_register;
    unsigned segment; /* the prefix for FS or GS, or 0 */
    bool short_operands, short_address, locked; /* by a prefix */
    bool in_memory; /* ModR/M names an operand in memory */
    bool relative;  /* that operand is relative to the next instruction */
    bool special;   /* it is invalid, or deals with the system */
    int32_t displacement;
    int32_t immediate; /* if it has at most four bytes */
} Instruction;

/* Fills in @self from its first INSTRUCTION_SIZE_MAX `bytes`. All else in it
 * must be zero. */
void instruction_decode(Instruction *self);
/* Returns the index in a gregset_t of the register with @number. */
unsigned instruction_register(unsigned number);

#endif
