/* SPDX-License-Identifier: Apache-2.0 */
/* Compares the kernel's decoder with Zydis, on random bytes. */
#include <Zydis/Zydis.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/linux/kernel/calls/instruction.h"

int
main(void)
{
    static const uint8_t often[] = {0x0f, 0x0f, 0x38, 0x3a, 0x48, 0x62,
                                    0x66, 0x67, 0xc4, 0xc5, 0xe1, 0xf3};
    ZydisDecoder decoder;

    ZydisDecoderInit(&decoder, ZYDIS_MACHINE_MODE_LONG_64,
                     ZYDIS_STACK_WIDTH_64);
    for (int round = 0; round < 1000000; round++) {
        ZydisDecodedInstruction theirs;
        Instruction ours = {0};

        for (unsigned i = 0; i < INSTRUCTION_SIZE_MAX; i++) {
            long draw = random();

            ours.bytes[i] = draw & 256 ? often[draw % sizeof often] : draw;
        }
        instruction_decode(&ours);
        if (!ours.special &&
            ZYAN_SUCCESS(ZydisDecoderDecodeInstruction(
                &decoder, NULL, ours.bytes, INSTRUCTION_SIZE_MAX, &theirs)) &&
            strncmp(ZydisISAExtGetString(theirs.meta.isa_ext), "KNC", 3) != 0 &&
            (ours.size != theirs.length ||
             ours.modrm_at != theirs.raw.modrm.offset ||
             ours.in_memory != (ours.modrm_at && theirs.raw.modrm.mod != 3))) {
            printf("%s has %u bytes, not %u\n",
                   ZydisMnemonicGetString(theirs.mnemonic), theirs.length,
                   ours.size);
            return 1;
        }
    }
    return 0;
}
