/* SPDX-License-Identifier: Apache-2.0 */
/* Turns the command line of a test binary into keys for the scenario
 * linux/exec. They do not depend on the temporary paths of `go test`. */
#ifndef SEEDBED_EXEC_SUITE_H
#define SEEDBED_EXEC_SUITE_H

#include <glib.h>
#include <stdbool.h>

/* What the user gave. Each list ends with NULL, and may be NULL itself. */
typedef struct ExecGiven {
    char **words;     /* the program and its arguments; not empty */
    char **variables; /* NAME or NAME=VALUE */
    char **lent, **kept, **sets;
    bool names_tests; /* `go test` gets its option -v */
} ExecGiven;

typedef struct ExecSuite {
    char *name;         /* of the program, for folders */
    GPtrArray *words;   /* the command in the client */
    GPtrArray *sets;    /* "key=value", without the command */
    unsigned places;    /* the first so many of @sets say where files are */
    GPtrArray *inside;  /* files that come back: their paths in the client */
    GPtrArray *outside; /* their paths on this machine */
} ExecSuite;

/* On an error, returns NULL and sets @error. */
ExecSuite *exec_suite_new(const ExecGiven *given, GError **error);
void exec_suite_free(ExecSuite *suite);
G_DEFINE_AUTOPTR_CLEANUP_FUNC(ExecSuite, exec_suite_free)

/* Returns all keys, for the command with the further arguments @more, which may
 * be NULL. The caller owns the list. */
char **exec_suite_sets(const ExecSuite *suite, char **more);
/* Returns the keys that put this program and its folder into a stored run. The
 * caller owns the list. */
char **exec_suite_places(const ExecSuite *suite);
/* Copies the files that come back from the `kept` of the run folder @folder. On
 * an error, returns false and sets @error. */
bool exec_suite_return_files(const ExecSuite *suite, const char *folder,
                             GError **error);

#endif
