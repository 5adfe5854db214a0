/* SPDX-License-Identifier: Apache-2.0 */
/* The files through which programs that were written for Antithesis talk to the
 * simulator. */
#ifndef SEEDBED_SDK_FILES_H
#define SEEDBED_SDK_FILES_H

/* Adds the file for assertions, and the other files if the setting
 * "antithesis" is there. Call it after filesystem_start(). */
void sdk_files_start(void);

#endif
