/* SPDX-License-Identifier: Apache-2.0 */
/* The whole ELF file is written out, so that it has the same bytes with every
 * compiler and linker. It needs no C library, so glibc and musl both load it.
 * Seedbed does not use coverage, so those functions return 0. */
#include "sim/linux/kernel/supervisor/voidstar.h"

/* clang-format off */
__asm__(
    ".section .rodata; .balign 16; .globl voidstar_begin, voidstar_end\n"
    "voidstar_begin: .Lfile:\n"
    /* The header and the segments: code, a writable copy, dynamic, stack. */
    ".byte 0x7f, 69, 76, 70, 2, 1, 1; .zero 9; .short 3, 62; .long 1\n"
    ".quad .Lentry - .Lfile, 64, 0; .long 0; .short 64, 56, 4, 64, 0, 0\n"
    ".macro segment type, flags, from, to, shift, align\n"
    ".long \\type, \\flags; .quad \\from - .Lfile\n"
    ".quad \\from - .Lfile + \\shift, \\from - .Lfile + \\shift\n"
    ".quad \\to - \\from, \\to - \\from, \\align; .endm\n"
    "segment 1, 5, .Lfile, voidstar_end, 0, 4096\n"
    "segment 1, 6, .Ldynamic, .Lhash, 4096, 4096\n"
    "segment 2, 6, .Ldynamic, .Lhash, 4096, 8\n"
    "segment 0x6474e551, 6, .Lfile, .Lfile, 0, 16\n"
    /* DT_HASH, DT_STRTAB, DT_SYMTAB, DT_STRSZ, DT_SYMENT, DT_SONAME. */
    ".Ldynamic: .quad 4, .Lhash - .Lfile, 5, .Lnames - .Lfile\n"
    ".quad 6, .Lsymbols - .Lfile, 10, .Llines - .Lnames, 11, 24, 14, 1, 0, 0\n"
    /* One bucket, whose chain has all symbols. */
    ".Lhash: .long 1, 8, 1, 0, 2, 3, 4, 5, 6, 7, 0, 0\n"
    ".macro symbol name, code\n"
    ".long \\name - .Lnames; .byte 0x12, 0; .short 1\n"
    ".quad \\code - .Lfile, 0; .endm\n"
    ".Lsymbols: .zero 24\n"
    "symbol 1f, .Ljson; symbol 2f, .Lrandom; symbol 3f, .Lzero\n"
    "symbol 4f, .Lzero; symbol 5f, .Lzero; symbol 6f, .Lzero\n"
    "symbol 7f, .Lzero\n"
    ".Lnames: .byte 0; .asciz \"libvoidstar.so\"\n"
    "1: .asciz \"fuzz_json_data\"; 2: .asciz \"fuzz_get_random\"\n"
    "3: .asciz \"fuzz_flush\"; 4: .asciz \"init_coverage_module\"\n"
    "5: .asciz \"notify_coverage\"\n"
    "6: .asciz \"__sanitizer_cov_trace_pc_guard_init\"\n"
    "7: .asciz \"__sanitizer_cov_trace_pc_guard\"\n"
    ".Llines: .asciz \"" VOIDSTAR_LINES "\"\n"
    ".Lquiet: .asciz \"" VOIDSTAR_QUIET "\"\n"
    /* getrandom() into the red zone. */
    ".Lrandom: lea -8(%rsp), %rdi; mov $8, %esi; xor %edx, %edx\n"
    "mov $318, %eax; syscall; mov -8(%rsp), %rax; ret\n"
    /* Opens the path in rdx, writes rsi bytes at rdi, and closes it. */
    ".Ljson: lea .Llines(%rip), %rdx\n"
    ".Lsend: mov %rdi, %r8; mov %rsi, %r9; mov %rdx, %rdi\n"
    "mov $0x80001, %esi; mov $2, %eax; syscall\n"
    "mov %rax, %rdi; mov %r8, %rsi; mov %r9, %rdx; mov $1, %eax; syscall\n"
    "mov %rax, %r8; mov $3, %eax; syscall; mov %r8, %rax; ret\n"
    ".Lzero: xor %eax, %eax; ret\n"
    /* Sends argv[1], and exits with 0 if that has worked. */
    ".Lentry: xor %eax, %eax; mov 16(%rsp), %rdi; test %rdi, %rdi; jz 3f\n"
    "xor %esi, %esi; 1: cmpb $0, (%rdi, %rsi); je 2f; inc %rsi; jmp 1b\n"
    "2: lea .Lquiet(%rip), %rdx; call .Lsend\n"
    "3: xor %edi, %edi; test %rax, %rax; setle %dil; mov $231, %eax; syscall\n"
    "voidstar_end: .text\n");
/* clang-format on */
