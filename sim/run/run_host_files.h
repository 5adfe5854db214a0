/* SPDX-License-Identifier: Apache-2.0 */
/* The files of this machine that Linux programs depend on. */
#ifndef SEEDBED_RUN_HOST_FILES_H
#define SEEDBED_RUN_HOST_FILES_H

#include "sim/scenario/scenario.h"

/* In a run folder. */
#define HOST_FILES_LIST   "host_files.txt"
#define HOST_FILES_NAMES  "host_names.bin"
#define HOST_FILES_CACHES "host_caches"
#define HOST_FILES_FOLDER "declared"
#define NODE_FILES_FOLDER "kept"

/* sim/linux/run/host_files.h describes the functions. */
typedef struct RunHostFiles {
    /* They keep the files the same for all runs of a verb, until `release`: */
    uint64_t (*prepare)(const Scenario *scenario);
    void (*watch)(const Scenario *scenario);
    uint64_t (*hash)(const Scenario *scenario);
    void (*release)(void);
    /* They write and read a run folder: */
    bool (*check)(const Scenario *scenario, const char *folder, GError **error);
    bool (*store)(const Scenario *scenario, const char *folder, GError **error);
    void (*rename)(Scenario *inside, const Scenario *scenario,
                   const char *folder, GPtrArray *lists);
    char **(*load)(const char *folder, bool *matters);
} RunHostFiles;

/* A plugin sets it before main(). May be NULL. */
extern const RunHostFiles *run_host_files;

#endif
