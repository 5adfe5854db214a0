/* SPDX-License-Identifier: Apache-2.0 */
/* The options, exit codes and error lines that seedbed-pub and seedbed-sub
 * share. The functions that read arguments exit if these are wrong. */
#ifndef SEEDBED_TOOL_OPTIONS_H
#define SEEDBED_TOOL_OPTIONS_H

#include <glib.h>
#include <inttypes.h>
#include <stdio.h>

#include "nodes/broker/library/seedbed_client.h"

enum {
    POSTAL_OK = 0,
    POSTAL_REFUSED = 1,
    POSTAL_UNCONFIRMED = 2,
    POSTAL_NO_BROKER = 3,
    POSTAL_TOO_FEW = 4,
    POSTAL_USAGE = 254,
    POSTAL_FAILED = 255,
};

/* File names are the only texts that GLib passes on in any encoding. */
#define POSTAL_TEXT(name, letter, place)                                       \
    ((GOptionEntry){name, letter, 0, G_OPTION_ARG_FILENAME, place, NULL, NULL})
#define POSTAL_LIST(name, place)                                               \
    ((GOptionEntry){name, 0, 0, G_OPTION_ARG_FILENAME_ARRAY, place, NULL, NULL})
#define POSTAL_FLAG(name, letter, place)                                       \
    ((GOptionEntry){name, letter, 0, G_OPTION_ARG_NONE, place, NULL, NULL})

typedef struct Postal {
    SeedbedOptions options;
    int timeout_ms;
    gboolean json, quiet;
    char **words; /* the arguments that are no options */
    unsigned word_count;
    gint64 explain_at; /* the reason for a wait is not printed before */
} Postal;

/* Reads @entries and the common options. Exits after --help and --version. */
void postal_begin(Postal *postal, const char *program, const char *usage,
                  const GOptionEntry *entries, int argc, char **argv);
/* Prints one line to stderr. Returns @code. */
int postal_say(int code, const char *format, ...) G_GNUC_PRINTF(2, 3);
/* Exits with POSTAL_USAGE and @complaint if @wrong. */
void postal_forbid(bool wrong, const char *complaint);
/* Both print the library's error, if any, and return the exit code. The first
 * is for the result of opening a client. */
int postal_opened(SeedbedStatus status);
int postal_result(SeedbedStatus status);

/* These return 0 if @text is NULL. Times are in nanoseconds. */
uint64_t postal_number(const char *option, const char *text, uint64_t least,
                       uint64_t most);
uint64_t postal_duration(const char *option, const char *text);
uint64_t postal_time(const char *option, const char *text);
/* Returns the index of @text in @names, which end with NULL. */
unsigned postal_choice(const char *option, const char *text,
                       const char *const *names);

/* Prints UTF-8 text as a JSON string. */
void postal_print_json(const char *text, size_t size);

/* Cuts a wait into steps, between which the user is told why it lasts:
 *
 *     do {
 *         status = a call with the time-out postal_step(left_ms);
 *     } while (postal_waits(postal, client, status, &left_ms)); */
int postal_step(int left_ms);
bool postal_waits(Postal *postal, SeedbedClient *client, SeedbedStatus status,
                  int *left_ms);

#endif
