/* SPDX-License-Identifier: Apache-2.0 */
/* A child process that reads commands and writes answers, one on each line. An
 * answer consists of words like "count=3". The child dies with the test. */
#ifndef SEEDBED_ACTOR_H
#define SEEDBED_ACTOR_H

#include "tests/mycelium/demand.h"

typedef struct Actor {
    GPid pid;
    int commands;
    FILE *answers;
    char name[128];
    char answer[512]; /* the last one, after a space */
} Actor;

/* Starts a command, whose program is in PATH. Its standard error is @log_fd. */
Actor actor_spawn(const char *command, int log_fd);
/* Starts a client, and waits until it reports that it is healthy. */
Actor actor_start(const char *format, ...) G_GNUC_PRINTF(1, 2);
/* Runs a function in a copy of this process. That has no input or answers, and
 * exits with 0 when the function returns. */
Actor actor_fork(const char *name, void (*run)(void *context), void *context);
void actor_tell(Actor *actor, const char *command);
/* Waits for the next answer. */
void actor_listen(Actor *actor);
void actor_ask(Actor *actor, const char *command);
/* Returns a number of the last answer. */
double actor_value(const Actor *actor, const char *key);
/* Closes its input, and demands that it exits with 0. */
void actor_finish(Actor *actor);
/* Sends SIGKILL, and demands that this is what ends it. */
void actor_kill(Actor *actor);
/* Sends SIGSTOP, and waits until it has stopped. */
void actor_pause(Actor *actor);
/* Returns true if it has ended, which must be with the exit code 1 or by
 * SIGKILL. */
bool actor_has_halted(Actor *actor);
/* Demands that it has not ended. */
void actor_check(const Actor *actor);

#endif
