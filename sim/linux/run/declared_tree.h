/* SPDX-License-Identifier: Apache-2.0 */
/* A file or folder of `share` or `copy`, with everything below it. Links below
 * it are not followed. A large tree uses file_cache.h: its files are read and
 * stored only once, for as long as they stay the same. */
#ifndef SEEDBED_DECLARED_TREE_H
#define SEEDBED_DECLARED_TREE_H

#include <glib.h>
#include <stdbool.h>
#include <stdint.h>

#include "sim/linux/util/bind_index.h"

typedef struct DeclaredTree DeclaredTree;

/* Lists @root, and reads no file. If @index is not NULL, the tree has only its
 * files, and their modes count. The caller owns the result. */
DeclaredTree *declared_tree_new(const char *root, const BindIndex *index);
void declared_tree_free(DeclaredTree *tree);
G_DEFINE_AUTOPTR_CLEANUP_FUNC(DeclaredTree, declared_tree_free)

/* Gives a copy only hashes (withheld.h) of private files, and with @ignored
 * of those that Git ignores. Returns false if the others are too large for a
 * copy. Call it once. */
bool declared_tree_withhold(DeclaredTree *tree, bool ignored);
/* If the file @copy is withheld and its original is found, stores that in its
 * place. Returns false and sets @error if it cannot be written. */
bool declared_tree_restore(const char *copy, GError **error);
/* Returns a hash of the names and contents, with @targets also of the files
 * that links lead to. Without @targets, a copy has the same hash anywhere. */
uint64_t declared_tree_hash(DeclaredTree *tree, bool targets);
/* Returns build_id_file(), from the cache if the file is large. */
uint64_t declared_tree_file_id(const char *path);
/* Pins the newest files of a bind mount outside of packages, in @room bytes.
 * They may be rebuilt before a run first opens them. */
void declared_tree_pin(const char *root, const BindIndex *index, int64_t room);
/* Returns true if a run folder may lack a copy of the bind mount of @index. */
bool declared_tree_is_large(const BindIndex *index);
/* Watches all files with pinned_file.h. */
void declared_tree_watch(DeclaredTree *tree);
/* Makes a copy with the path @name in the new run folder @folder. Its files are
 * read-only, and may be links to equal copies in the cache or in folders beside
 * @folder. A file that cannot be read is left out, or in a bind mount withheld.
 * On an error, returns false and sets @error. */
bool declared_tree_store(DeclaredTree *tree, const char *folder,
                         const char *name, GError **error);

#endif
