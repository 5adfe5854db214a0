/* SPDX-License-Identifier: Apache-2.0 */
/* Recognises the instructions whose results depend on the real CPU (Intel's
 * Software Developer's Manual, volume 2, chapter 2 and appendix A).
 *
 * The kernel disarms such an instruction: it replaces the first byte behind the
 * prefixes with an invalid opcode. No information is lost, so the kernel needs
 * no table of places, and a program may copy its code. */
#ifndef SEEDBED_OPCODE_H
#define SEEDBED_OPCODE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* The size of a buffer for opcode_decode(). */
#define OPCODE_ROOM 24u
/* Opcode.code of rdtsc. */
#define OPCODE_RDTSC 0x31

typedef enum OpcodeKind {
    OPCODE_OTHER,
    OPCODE_CPUID,
    OPCODE_XGETBV,
    OPCODE_COUNTER, /* rdtsc, rdtscp */
    OPCODE_RANDOM,  /* rdrand, rdseed */
    OPCODE_RDPID,
    OPCODE_LSL,
    OPCODE_SYSTEM,   /* sgdt, sidt, smsw, sldt, str */
    OPCODE_SAVE,     /* fxsave, xsave, xsaveopt */
    OPCODE_ESTIMATE, /* rcpps, rsqrtps, and their other forms */
    OPCODE_ABSENT,   /* xsavec, rdpkru, rdpru: the model lacks them */
    OPCODE_X87,      /* fsin and the other transcendental functions */
} OpcodeKind;

typedef struct Opcode {
    OpcodeKind kind; /* with OPCODE_OTHER, only the prefixes are valid */
    bool disarmed;
    unsigned prefix_size, size;
    bool has_66, has_67, has_f3, has_fs;
    unsigned rex;
    bool has_vex, has_256_bits;
    unsigned vex_register;
    unsigned code, modrm, sib;
    int32_t displacement;
} Opcode;

/* Maps the first byte of an opcode to its replacement, and back. The
 * replacements are the values below 0x0f and 0x16. Other bytes give 0. */
static const uint8_t opcode_swapped[256] = {
    [0x0f] = 0x06, [0xc4] = 0x07, [0xc5] = 0x0e, [0xd9] = 0x16,
    [0x06] = 0x0f, [0x07] = 0xc4, [0x0e] = 0xc5, [0x16] = 0xd9,
};

static inline OpcodeKind
opcode_kind(const Opcode *op, unsigned first)
{
    unsigned field = op->modrm >> 3 & 7;
    bool in_memory = op->modrm < 0xc0;

    if (first == 0xd9) { /* f0 to f3, f9, fb, fe and ff */
        return op->code >= 0xf0 && (0xca0f >> (op->code & 15) & 1)
                   ? OPCODE_X87
                   : OPCODE_OTHER;
    }
    if (op->code == 0x52 || op->code == 0x53) {
        return op->has_66 ? OPCODE_OTHER : OPCODE_ESTIMATE;
    }
    switch (first << 8 | op->code) {
    case 0x0f00:
        return field < 2 ? OPCODE_SYSTEM : OPCODE_OTHER;
    case 0x0f01:
        return op->modrm == 0xd0                        ? OPCODE_XGETBV
               : op->modrm == 0xf9                      ? OPCODE_COUNTER
               : op->modrm == 0xee || op->modrm == 0xfd ? OPCODE_ABSENT
               : field == 4 || (field < 2 && in_memory) ? OPCODE_SYSTEM
                                                        : OPCODE_OTHER;
    case 0x0f03:
        return OPCODE_LSL;
    case 0x0f31:
        return OPCODE_COUNTER;
    case 0x0fa2:
        return OPCODE_CPUID;
    case 0x0fae:
        return in_memory && !op->has_66 && !op->has_f3 &&
                       (field == 0 || field == 4 || field == 6)
                   ? OPCODE_SAVE
                   : OPCODE_OTHER;
    case 0x0fc7:
        if (in_memory) {
            return field == 4 ? OPCODE_ABSENT : OPCODE_OTHER;
        }
        return field < 6    ? OPCODE_OTHER
               : op->has_f3 ? OPCODE_RDPID
                            : OPCODE_RANDOM;
    default:
        return OPCODE_OTHER;
    }
}

/* @at is behind the byte ModR/M. Returns the end of the instruction. */
static inline const uint8_t *
opcode_decode_address(Opcode *op, const uint8_t *at)
{
    unsigned mode = op->modrm >> 6, base = op->modrm & 7;

    if (mode != 3 && base == 4) {
        op->sib = *at++;
        base = op->sib & 7;
    }
    if (mode == 1) {
        op->displacement = (*at++ ^ 0x80) - 0x80;
    } else if (mode == 2 || (mode == 0 && base == 5)) {
        __builtin_memcpy(&op->displacement, at, 4);
        at += 4;
    }
    return at;
}

/* Decodes the instruction at @bytes, whether or not it is disarmed. */
static inline Opcode
opcode_decode(const uint8_t bytes[OPCODE_ROOM])
{
    const uint8_t *at = bytes;
    Opcode op = {0};
    unsigned first;

    for (; at < bytes + 13 && (*at >> 4 == 4 || (*at & 0xe7) == 0x26 ||
                               (*at & 0xfc) == 0x64 || (*at & 0xfe) == 0xf2);
         at++) {
        op.rex = *at >> 4 == 4 ? *at : 0;
        op.has_fs |= *at == 0x64;
        op.has_66 |= *at == 0x66;
        op.has_67 |= *at == 0x67;
        op.has_f3 |= *at == 0xf3;
    }
    op.prefix_size = (unsigned)(at - bytes);
    op.disarmed = *at < 0x0f || *at == 0x16;
    first = op.disarmed ? opcode_swapped[*at] : *at;
    at++;
    if (first == 0xc5 || (first == 0xc4 && (*at & 31) == 1)) {
        op.rex = (*at ^ 0xffu) >> 5 & (first == 0xc4 ? 7 : 4);
        at += first == 0xc4;
        op.has_vex = true;
        op.has_66 = (*at & 1) != 0;
        op.has_f3 = (*at & 2) != 0;
        op.has_256_bits = (*at & 4) != 0;
        op.vex_register = (*at++ ^ 0xffu) >> 3 & 15;
    } else if (first != 0x0f && first != 0xd9) {
        return op;
    }
    op.code = *at++;
    op.modrm = *at;
    op.kind = opcode_kind(&op, first);
    if (op.kind != OPCODE_CPUID && op.kind != OPCODE_X87 &&
        op.code != OPCODE_RDTSC) {
        at = opcode_decode_address(&op, at + 1);
    }
    op.size = (unsigned)(at - bytes);
    return op;
}

/* Returns true if @kind is disarmed. In @generated code, fxsave stays, because
 * Java saves its registers with it on hot paths. So do the kinds that compilers
 * do not use, because the tables between functions often resemble them. */
static inline bool
opcode_matters(OpcodeKind kind, bool generated)
{
    return kind != OPCODE_OTHER &&
           (!generated || kind <= OPCODE_RDPID || kind == OPCODE_ESTIMATE);
}

/* Returns true if the first of @bytes may have to be disarmed. It may also be
 * data, or a part of another instruction. */
static inline bool
opcode_is_candidate(const uint8_t bytes[OPCODE_ROOM], bool generated)
{
    OpcodeKind kind =
        opcode_swapped[*bytes] != 0 && (*bytes == 0x0f || *bytes >= 0xc4)
            ? opcode_decode(bytes).kind
            : OPCODE_OTHER;

    return opcode_matters(kind, generated);
}

/* Returns the offset of the first candidate among @size bytes, or @size.
 * OPCODE_ROOM further bytes must follow them. */
static inline size_t
opcode_find(const uint8_t *bytes, size_t size, bool generated)
{
    /* A bit for each first byte, and the bytes that may follow it. */
    enum { ESCAPE = 1, X87 = 2, VEX2 = 4, VEX3 = 8, VEX = VEX2 | VEX3 };
    static const uint8_t firsts[256] = {
        [0x0f] = ESCAPE, [0xd9] = X87, [0xc5] = VEX2, [0xc4] = VEX3};
    static const uint8_t codes[256] = {
        [0x00] = ESCAPE,      [0x01] = ESCAPE,       [0x03] = ESCAPE,
        [0x31] = ESCAPE,      [0x52] = ESCAPE | VEX, [0x53] = ESCAPE | VEX,
        [0xa2] = ESCAPE,      [0xae] = ESCAPE,       [0xc7] = ESCAPE,
        [0xf0 ... 0xff] = X87};

    for (size_t at = 0; at < size; at++) {
        unsigned first = firsts[bytes[at]];

        if ((first & codes[bytes[at + 1 + first / VEX2]]) != 0 &&
            opcode_is_candidate(bytes + at, generated)) {
            return at;
        }
    }
    return size;
}

#endif
