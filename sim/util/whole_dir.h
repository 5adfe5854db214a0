/* SPDX-License-Identifier: Apache-2.0 */
/* Folders that are complete or missing. They are filled under another name
 * beside the target, and renamed to it in one step when they are complete.
 *
 * If a process dies at any time, even by SIGKILL, the path has the complete
 * earlier folder, or the complete new one, or nothing if there was none. The
 * incomplete folder beside it, `NAME.<process>-<number>.partial`, is removed
 * when the same path is written the next time. An incomplete folder is locked
 * (flock) as long as its process lives, so it can be distinguished from a
 * leftover. */
#ifndef SEEDBED_WHOLE_DIR_H
#define SEEDBED_WHOLE_DIR_H

#include <glib.h>
#include <stdbool.h>

typedef struct WholeDir WholeDir;

/* Begins the folder @path, and makes the folders above it, which are removed
 * again if @path is not finished. An earlier folder at @path will be replaced
 * only if it is empty or contains a file @marker ("run.json"). So a wrong
 * `--out` can't destroy other folders. On an error, returns NULL and sets
 * @error. */
WholeDir *whole_dir_new(const char *path, const char *marker, GError **error);
/* Returns false and sets @error if whole_dir_new() would fail now. */
bool whole_dir_possible(const char *path, const char *marker, GError **error);
/* Returns the folder to write into. Borrowed. */
const char *whole_dir_path(const WholeDir *dir);
/* Moves the folder to its place and frees @dir. On an error, returns false and
 * sets @error; the path has not changed, and the new folder is removed. */
bool whole_dir_finish(WholeDir *dir, GError **error);
/* Like whole_dir_finish(), but renames the earlier folder instead of removing
 * it if own_files_must_stay() says so, or if @keeps is true. */
bool whole_dir_finish_result(WholeDir *dir, bool keeps, GError **error);
/* Renames the folder @from to the first free name of @path.~1~, @path.~2~, ...
 * Returns the new name, which the caller owns. On an error, returns NULL and
 * sets errno. */
char *whole_dir_number(const char *from, const char *path);
/* Removes the incomplete folder. The path does not change. NULL is allowed. */
void whole_dir_free(WholeDir *dir);
/* If others cannot read @path, this process has private values from now on. */
void whole_dir_note_source(const char *path);
/* If it has such values, closes @folder to others. Call it before writing. */
void whole_dir_protect(const char *folder);

#endif
