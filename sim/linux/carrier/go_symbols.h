/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the table of functions that a Go program keeps even if it is
 * stripped. */
#ifndef SEEDBED_GO_SYMBOLS_H
#define SEEDBED_GO_SYMBOLS_H

#include "sim/linux/carrier/code_scan.h"

/* Appends the functions of @file to @out, like code_scan_functions(). There are
 * none unless Go 1.18 or later has made the file. */
void go_symbols_functions(Slice file, GArray *out);

#endif
