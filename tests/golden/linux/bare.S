/* SPDX-License-Identifier: Apache-2.0 */
/* A Linux program without libraries. This text is the whole ELF file, so no
 * compiler or linker has a say in its bytes.
 *
 *     bare server    appends each request to a log, and sends it back
 *     bare client    sends random requests, each connection from a new process
 *     bare loop      spins until a signal comes, and asks about the CPU
 */
#include <asm/unistd_64.h>

#define BASE     0x200000
#define AT(name) $(BASE+name-file)

/* Makes a system call. The padding lets the kernel replace a busy one. */
.macro sys number, a=$0, b=$0, c=$0, d=$0
    mov \a, %rdi
    mov \b, %rsi
    mov \c, %rdx
    mov \d, %r10
    mov $\number, %eax
    syscall
    .byte 0x0f, 0x1f, 0x84, 0, 0, 0, 0, 0
    test %rax, %rax
.endm

file:
    .byte 0x7f, 'E', 'L', 'F', 2, 1, 1, 0, 0, 0, 0, 0, 0, 0, 0, 0
    .short 2, 62, 1, 0 /* an executable for x86-64 */
    .quad BASE + start - file, segment - file, 0
    .short 0, 0, 64, 56, 1, 0, 0, 0
segment:
    .long 1, 5 /* loaded, to be read and executed */
    .quad 0, BASE, BASE, end - file, end - file, 4096

address: .byte 2, 0, 7000 >> 8, 7000 & 255, 10, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0, 0
rest:    .quad 0, 300000000
second:  .quad 1, 0
action:  .quad BASE + handler - file, 0x4000000, BASE + handler - file, 0
log:     .asciz "log"
done:    .ascii "done\n"

start:
    mov 16(%rsp), %rax
    sub $64, %rsp
    cmpb $'c', (%rax)
    je client
    cmpb $'l', (%rax)
    je loop

    sys __NR_open, AT(log), $02102, $0600 /* O_RDWR | O_CREAT | O_APPEND */
    js fail
    mov %rax, %r12
    sys __NR_sync
    sys __NR_lseek, %r12, $0, $2 /* the size that a power loss has left */
    sys __NR_socket, $2, $1
    mov %rax, %r13
    sys __NR_bind, %r13, AT(address), $16
    js fail
    sys __NR_listen, %r13, $8
accept:
    sys __NR_accept, %r13
    js accept
    mov %rax, %r14
    mov $-1, %r8
    xor %r9d, %r9d
    sys __NR_mmap, $0, $0x10000, $3, $0x22 /* private memory for a stack */
    js fail
    add $0xff00, %rax
    sys __NR_clone, $0x10f00, %rax /* a thread */
    js fail
    jnz accept
serve:
    sys __NR_read, %r14, %rsp, $16
    jle 2f
    mov %rax, %rbx
    sys __NR_write, %r12, %rsp, %rbx
    testb $7, (%rsp)
    jnz 1f
    sys __NR_fdatasync, %r12
1:  sys __NR_write, %r14, %rsp, %rbx
    jmp serve
2:  sys __NR_close, %r14
    sys __NR_exit

client:
    mov $3, %r12d
1:  sys __NR_nanosleep, AT(rest)
    sys __NR_fork
    js fail
    jz connect
    sys __NR_wait4, $-1, %rsp
    dec %r12d
    jnz 1b
    sys __NR_exit_group
connect:
    sys __NR_socket, $2, $1
    mov %rax, %r13
    sys __NR_connect, %r13, AT(address), $16
    js fail
    mov $16, %r8d
    sys __NR_setsockopt, %r13, $1, $20, AT(second) /* SO_RCVTIMEO */
    mov $200, %r12d
1:  sys __NR_clock_gettime, $0, %rsp
    sys __NR_getrandom, %rsp, $4
    sys __NR_write, %r13, %rsp, $16
    sys __NR_read, %r13, %rsp, $16
    jle fail
    dec %r12d
    jnz 1b
succeed:
    sys __NR_write, $1, AT(done), $5
    sys __NR_exit_group
fail:
    sys __NR_exit_group, $1

loop:
    sys __NR_rt_sigaction, $14, AT(action), $0, $8 /* SIGALRM */
    sys __NR_alarm, $1
1:  pause
    jmp 1b

    .org 4096 /* The kernel watches a page that may have cpuid, at a cost. */
handler:
    xor %eax, %eax
    cpuid
    rdtsc
    push %rax
    push %rbx
    sys __NR_socket, $2, $1
    mov %rax, %r13
    sys __NR_connect, %r13, AT(address), $16
    sys __NR_write, %r13, %rsp, $16
    jmp succeed
end:
