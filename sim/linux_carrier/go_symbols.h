/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the table of functions that a Go program keeps even if it is
 * stripped. */
#ifndef SEEDBED_GO_SYMBOLS_H
#define SEEDBED_GO_SYMBOLS_H

#include "sim/linux_carrier/code_scan.h"

/* Returns the function that was linked at @address of the file @path. The
 * caller owns it. Returns NULL if there is none, or if Go 1.18 or later has not
 * made the file. */
char *go_symbols_function(const char *path, uint64_t address);
/* Appends the functions of @file to @out, like code_scan_functions(). */
void go_symbols_functions(Slice file, GArray *out);

#endif
