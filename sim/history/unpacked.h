/* SPDX-License-Identifier: Apache-2.0 */
/* Opens files that may be compressed with gzip or zstd. */
#ifndef SEEDBED_UNPACKED_H
#define SEEDBED_UNPACKED_H

#include <glib.h>
#include <stdbool.h>
#include <stdio.h>

typedef struct Unpacked {
    FILE *file;       /* what is inside */
    const char *tool; /* that unpacks it, or NULL */
    GPid process;     /* its */
} Unpacked;

/* Opens @path, or standard input if that is "-", and starts gzip(1) or zstd(1)
 * if its first bytes ask for it. False and @error: one line that begins with
 * @name. */
bool unpacked_open(const char *path, const char *name, Unpacked *out,
                   GError **error);
/* Closes the file. Returns false unless the tool is known to have succeeded:
 * the rest may be missing. This is never known while SIGCHLD is ignored. */
bool unpacked_close(Unpacked *unpacked);

#endif
