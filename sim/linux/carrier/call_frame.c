/* SPDX-License-Identifier: Apache-2.0 */
/* Runs the call frame instructions of DWARF that compilers write for ordinary
 * functions. These all begin with the same rules, so the common entries of the
 * table are not read. */
#include "sim/linux/carrier/call_frame.h"

#include <string.h>

enum { RBP = 6, RSP = 7 };
enum {
    NOP,
    ADVANCE_1 = 2,
    ADVANCE_2,
    ADVANCE_4,
    REMEMBER = 10,
    RECALL,
    DEFINE,
    DEFINE_REGISTER,
    DEFINE_OFFSET,
    ARGUMENTS = 0x2e,
    /* These have an operand in their low six bits. */
    ADVANCE = 0x40,
    SAVE = 0x80,
    RESTORE = 0xc0
};

/* Takes @size bytes from @rest, and returns the first eight as a number. */
static uint64_t
take(Slice *rest, size_t size)
{
    uint64_t value = 0;

    size = MIN(size, rest->size);
    memcpy(&value, rest->data, MIN(size, sizeof value));
    *rest = slice_of(rest->data + size, rest->size - size);
    return value;
}

static uint64_t
take_leb128(Slice *rest)
{
    uint64_t value = 0, byte = 0x80;

    for (unsigned shift = 0; byte >= 0x80 && shift < 64; shift += 7) {
        byte = take(rest, 1);
        value |= (byte & 0x7f) << shift;
    }
    return value;
}

/* Runs @code up to the byte @until of its function. */
static bool
run(Slice code, uint64_t until, CallFrame *frame)
{
    CallFrame remembered = *frame = (CallFrame){.offset = 8};

    for (uint64_t at = 0; at <= until && code.size > 0;) {
        uint64_t byte = take(&code, 1), low = byte & 0x3f;
        uint64_t kind = byte < ADVANCE ? byte : byte - low;

        if (kind == ADVANCE) {
            at += low;
        } else if (kind >= ADVANCE_1 && kind <= ADVANCE_4) {
            at += take(&code, 1u << (kind - ADVANCE_1));
        } else if (kind == SAVE || kind == RESTORE) {
            uint64_t distance = kind == SAVE ? 8 * take_leb128(&code) : 0;

            frame->saved_rbp = low == RBP ? distance : frame->saved_rbp;
        } else if (kind == REMEMBER) {
            remembered = *frame;
        } else if (kind == RECALL) {
            *frame = remembered;
        } else if (kind == DEFINE || kind == DEFINE_REGISTER) {
            uint64_t base = take_leb128(&code);

            if (base != RBP && base != RSP) {
                return false;
            }
            frame->from_rbp = base == RBP;
            frame->offset = kind == DEFINE ? take_leb128(&code) : frame->offset;
        } else if (kind == DEFINE_OFFSET) {
            frame->offset = take_leb128(&code);
        } else if (kind == ARGUMENTS) {
            (void)take_leb128(&code);
        } else if (kind != NOP) {
            return false;
        }
    }
    return true;
}

bool
call_frame_find(Slice file, uint64_t address, CallFrame *frame)
{
    uint64_t linked;
    Slice table = code_scan_section(file, ".eh_frame", &linked), rest = table;

    while (rest.size > 0) {
        uint64_t length = take(&rest, 4);
        Slice entry = slice_of(rest.data, MIN(length, rest.size));
        bool is_common = take(&entry, 4) == 0;
        uint64_t start = linked + (uint64_t)(entry.data - table.data);

        start += (uint64_t)(int32_t)take(&entry, 4);
        if (!is_common && address - start < take(&entry, 4)) {
            (void)take(&entry, take_leb128(&entry)); /* data for exceptions */
            return run(entry, address - start, frame);
        }
        (void)take(&rest, length);
    }
    return false;
}
