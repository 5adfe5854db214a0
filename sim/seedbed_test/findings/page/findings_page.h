/* SPDX-License-Identifier: Apache-2.0 */
/* The page about `seedbed test`. It has no script and loads no other file.
 * Whatever the folder contains is shown as text. */
#ifndef SEEDBED_FINDINGS_PAGE_H
#define SEEDBED_FINDINGS_PAGE_H

#include "sim/seedbed_test/findings/findings.h"

/* Writes @folder/report.html. On an error, returns false and sets @error. */
bool findings_page_write(const char *folder, const Findings *findings,
                         GError **error);
/* Writes the same page to the file @path. */
bool findings_page_write_to(const char *path, const Findings *findings,
                            GError **error);
/* Adds the finding to the page of the run @folder, if that has both. On an
 * error, the old page stays. @folder may be NULL. */
void findings_page_complete(const char *folder);
/* Returns HTML about the finding of the run folder @folder, which the caller
 * owns. Returns NULL if its finding.json is missing or damaged. */
char *findings_page_of_run(const char *folder);

#endif
