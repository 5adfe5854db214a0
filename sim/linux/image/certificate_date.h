/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the day from which a project's own certificates are valid. Results are
 * midnights in seconds since 1970, or 0 if there is no certificate. One that is
 * dated ahead is meant to be refused, and does not count. */
#ifndef SEEDBED_CERTIFICATE_DATE_H
#define SEEDBED_CERTIFICATE_DATE_H

#include <stdint.h>

/* Looks in the file or folder @path of this machine. */
int64_t certificate_date_of_path(const char *path);
/* Returns the midnight after the newest file of the image whose index is in
 * @folder. Then its certificates are valid, and make finds new files newer. */
int64_t certificate_date_of_image(const char *folder);

#endif
