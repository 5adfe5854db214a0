/* SPDX-License-Identifier: Apache-2.0 */
/* The copies of a user's node programs and companions in a run folder. With
 * them, the run can be repeated on another machine, or after the next build.
 * Built-in programs are part of the simulator, and are not stored. */
#ifndef SEEDBED_STORED_CODE_H
#define SEEDBED_STORED_CODE_H

#include "sim/run/run.h"

/* The program or the companion of a group of nodes. These two are of the first
 * group; those of the next groups follow in pairs. Each part has a folder in
 * the run folder: "program", "companion", "program-2", and so on. */
typedef enum StoredCodePart {
    STORED_CODE_PROGRAM,
    STORED_CODE_COMPANION,
    STORED_CODE_KINDS,
    /* The first of Scenario.programs, in "upgrade-1". The others follow. */
    STORED_CODE_UPGRADE = STORED_CODE_KINDS * SCENARIO_GROUPS_MAX,
    STORED_CODE_PARTS = STORED_CODE_UPGRADE + SCENARIO_PROGRAMS_MAX,
} StoredCodePart;

/* The files that repeat a run. All members are NULL if the files that the
 * scenario names are still the same. */
typedef struct StoredCode {
    char *copies[STORED_CODE_PARTS]; /* used instead of the scenario's files */
    char
        *unused; /* the copy of a program that has changed, and so is not run */
    char *problem; /* one line, if a file is gone and has no usable copy */
    char **sets;   /* for RunOptions: they choose the files */
} StoredCode;

/* Returns the file of @part, or NULL if it is built in or if @scenario has no
 * such part. Borrowed. */
const char *stored_code_file(const Scenario *scenario, StoredCodePart part);
/* Returns the name of the folder of @part. Static. */
const char *stored_code_name(StoredCodePart part);

/* Pins the code of @scenario (pinned_file.h), so that all later runs of this
 * process and its forks run and store today's build. Call it before the first
 * run. */
void stored_code_pin(const Scenario *scenario, EngineIsolation isolation);
/* For runs by other commands: watches @scenario, all files that it names, and
 * the file @plan, which may be NULL. */
void stored_code_watch(const Scenario *scenario, const char *plan);

/* Copies the code of @scenario and its further files into the new run folder
 * @folder. If a folder beside it has the same copy, the two share it by a hard
 * link. A file that cannot be read is left out, because the run reports it. On
 * an error, returns false and sets @error. */
bool stored_code_write(const Scenario *scenario, const char *folder,
                       GError **error);
/* Returns the hash of the copy of @part in @folder, or 0 if there is none. */
uint64_t stored_code_hash(const Scenario *scenario, const char *folder,
                          StoredCodePart part);
/* Returns the hash of the copies of the further files of @part in @folder, or
 * 0. */
uint64_t stored_code_files_hash(const Scenario *scenario, const char *folder,
                                StoredCodePart part);
/* Returns the hash of the file @path as @part of @scenario, plus that of its
 * further files. */
uint64_t stored_code_sum(const Scenario *scenario, StoredCodePart part,
                         const char *path);
/* Returns true if @path and its further files exist. */
bool stored_code_exists(const Scenario *scenario, StoredCodePart part,
                        const char *path);
/* Returns true if @name is the folder of a part, or of the libraries. */
bool stored_code_is_part(const char *name);

/* Chooses the file of @part for the run in @folder, which had the sum @hash.
 * This is the file of @scenario if it exists, else the copy. With @exact, the
 * copy also replaces a file that has changed. Loads neither of them. */
void stored_code_find(StoredCode *code, const Scenario *scenario,
                      const char *folder, StoredCodePart part, uint64_t hash,
                      bool exact);
/* If @part of @scenario is a copy in a run folder, returns the file that was
 * copied; the caller owns it. Otherwise returns NULL. */
char *stored_code_original(const Scenario *scenario, StoredCodePart part);
/* Returns the text for RunOptions.sets that chooses @path as @part. The caller
 * owns it. */
char *stored_code_set(const Scenario *scenario, StoredCodePart part,
                      const char *path);
/* Chooses @path as @part. Don't call stored_code_find() for that part. */
void stored_code_choose(StoredCode *code, const Scenario *scenario,
                        StoredCodePart part, const char *path);
/* Returns true if the copy of a node program is going to run. */
bool stored_code_runs_copy(const StoredCode *code);
/* Prints a line to standard error for each copy that is going to run. */
void stored_code_warn(const StoredCode *code);
void stored_code_clear(StoredCode *code);

#endif
