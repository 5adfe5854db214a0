/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the instructions of sim/linux/kernel/opcode.h in x86-64 code. The
 * results are arrays of MailboxSite, which the caller owns. */
#ifndef SEEDBED_CODE_SCAN_H
#define SEEDBED_CODE_SCAN_H

#include <glib.h>

#include "sim/linux/kernel/mailbox.h"

/* Returns the bytes of @mapped, or none if it is NULL. */
Slice code_scan_contents(GMappedFile *mapped);
/* Returns NULL if @file is no ELF file of 64 bits. It may be damaged. */
GArray *code_scan_file(Slice file);
/* Scans @memory, in which a thread is about to execute the byte @entry. */
GArray *code_scan_memory(Slice memory, size_t entry, bool generated);
/* Returns the section @name of @file, which is empty if it is missing. Stores
 * the @address that it is linked for. */
Slice code_scan_section(Slice file, const char *name, uint64_t *address);

typedef struct CodeFunction {
    uint64_t offset, size; /* within its file */
    char *name;
} CodeFunction;

/* Appends a CodeFunction to @out for each entry of the unwind table. The caller
 * owns their names. One without a symbol is called "@name+0xADDRESS". */
void code_scan_functions(Slice file, const char *name, GArray *out);
/* Returns a mangled name as "raft::Log::append", without types or the hash that
 * Rust adds. Other names only lose endings such as ".part.0". The caller owns
 * the result. */
char *code_scan_plain_name(const char *symbol);

#endif
