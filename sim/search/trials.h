/* SPDX-License-Identifier: Apache-2.0 */
/* Runs variations of a failing run in parallel, and finds out which of them
 * fail in the same way. Used by shrink and why. Each run has a process of its
 * own. */
#ifndef SEEDBED_TRIALS_H
#define SEEDBED_TRIALS_H

#include "sim/run/run_folder.h"
#include "sim/run/signature.h"

/* Stands for the check of a run whose verdict is unknown. Its reason is then
 * the failure. */
#define TRIALS_UNKNOWN "unknown"

/* A variation of the original run. Its scenario is complete: the plan is in
 * faults.timed, so that both are one text. */
typedef struct Trial {
    Scenario *scenario; /* owned */
    uint64_t seed;
} Trial;

/* The result of a trial. Plain data. */
typedef struct TrialAnswer {
    bool alike;    /* it failed in the same way */
    bool passed;   /* its verdict is pass */
    bool unjudged; /* nothing failed, but the check in question lacked data */
    char signature[SIGNATURE_SIZE]; /* "" if nothing was violated */
    SimTime failed_at;              /* of the first violation */
    SimTime since;                  /* when that violation began */
    SimTime virtual_ns;
    SimTime plan_origin;         /* as in RunResult */
    uint64_t events, operations; /* operations that clients began and ended */
    uint64_t wall_ns;            /* real time that it took */
    /* For Linux programs, the CPU time of such a run from the start, estimated
     * from its system calls. It is the same on every machine. Otherwise 0. */
    uint64_t cost_ns;
    uint64_t mattered_lines; /* as in WorldCount */
    /* Only with TrialsConfig.cause: that of a stall, or "", and bit number % 64
     * for each fault that the stall is known to need. */
    char cause[sizeof(((RunStall *)NULL)->cause)];
    char needs[sizeof(((RunStall *)NULL)->needs)];
    uint64_t needed_lines;
    DigestValue digest;
    bool complete;   /* false: the process crashed or was stopped */
    bool lacks_file; /* unknown, because the original of a file is missing */
} TrialAnswer;

typedef struct TrialsConfig {
    RunOptions run; /* for every trial, which adds scenario, plan and seed */
    const char *signature; /* of the original failure */
    bool loosely;          /* the same check is enough */
    /* A stall is alike only with this RunStall.needs. "": with any. NULL:
     * stalls are not explained. */
    const char *cause;
    unsigned jobs;            /* 0: one for each core */
    uint64_t event_limit;     /* a run with more events is stopped */
    uint64_t cpu_limit_s;     /* CPU time after which a run is stopped */
    uint64_t wall_limit_ns;   /* for all trials together; 0: no limit */
    uint64_t cpu_limit_ns;    /* likewise */
    const volatile int *stop; /* not 0: stop; or NULL */
    /* Returns true if a trial that fails in the same way is acceptable. NULL:
     * all are. */
    bool (*fits)(void *user, const Trial *trial, const TrialAnswer *answer);
    void (*progress)(void *user, uint64_t runs);
    void *user; /* for both functions */
} TrialsConfig;

typedef struct Trials Trials;

/* Borrows @config and everything that it points to. */
Trials *trials_new(const TrialsConfig *config);
void trials_free(Trials *trials);

/* Returns candidate @index, or NULL if it is not a valid run. The caller owns
 * it. */
typedef Trial *(*TrialsMake)(void *user, unsigned index);
/* Returns the first of @count candidates that fails in the same way. The result
 * does not depend on the number of jobs. Returns -1 if there is none, or if the
 * time is over. @answer and @winner belong to this candidate; the caller owns
 * @winner, which may be NULL. */
int trials_first(Trials *trials, unsigned count, TrialsMake make, void *user,
                 Trial **winner, TrialAnswer *answer);
/* Runs all @count candidates, and fills in their @answers. Returns false if the
 * time is over: then some answers are missing. */
bool trials_all(Trials *trials, unsigned count, TrialsMake make, void *user,
                TrialAnswer *answers);
/* If the run of @options has stalled like the original, adds the cause to
 * @answer, which is not alike if it differs. May repeat the run in @result. */
void trials_cause_judge(const TrialsConfig *config, const RunOptions *options,
                        RunResult *result, TrialAnswer *answer);
/* Returns true if the time is over or the search was stopped. */
bool trials_over(const Trials *trials);
/* Returns true if any answer had lacks_file. */
bool trials_lacked_file(const Trials *trials);
/* Returns the number of runs so far, including those whose answer was not
 * needed. */
uint64_t trials_runs(const Trials *trials);
/* Return the CPU time of the runs, and the real time since the start. */
uint64_t trials_cpu_ns(const Trials *trials);
uint64_t trials_wall_ns(const Trials *trials);

/* For callers that run their own jobs: call it first in the process of a job.
 * It discards the messages of crashing nodes and limits the CPU time. */
void trials_quiet(const TrialsConfig *config);
/* Runs a trial in this process. */
void trials_run(const TrialsConfig *config, const Trial *trial,
                TrialAnswer *answer);
void trials_judge(const TrialsConfig *config, const RunResult *result,
                  TrialAnswer *answer);

/* Reads the folder @path of a failing run, and fills in the options of @config
 * and the signature to compare with. On an error, returns NULL and sets @error.
 * The caller owns the result, which @config needs as long as it is used.
 * @program is as in run_folder_load(). */
RunFolder *trials_folder(const char *path, const char *program,
                         TrialsConfig *config, GError **error);
/* Sets @error when the run of @folder does not fail as before. The message says
 * what is impossible now, @therefore, such as "it cannot be shrunk", and how to
 * find the reason. Returns the exit code: RUN_INTERNAL if the run ends in an
 * error, such as a lack of memory, and otherwise 1. */
int trials_tell_different(const RunFolder *folder, const char *therefore,
                          GError **error);
/* Chooses inline nodes if the program allows it. Then @config->run.no_fork
 * becomes true, except for crashes: these end the process, so they need a
 * parent that repeats the run. Linux programs get snapshots, until
 * trials_end(). */
void trials_inline(TrialsConfig *config, const Trial *trial,
                   const RunFolder *folder);
void trials_end(TrialsConfig *config);
/* Returns true if any node of @trial runs in a process. */
bool trials_in_processes(const TrialsConfig *config, const Trial *trial);
/* Returns the run of @folder, with its plan in faults.timed. On an error,
 * returns NULL and sets @error. */
Trial *trials_one_load(const RunFolder *folder, GError **error);
Trial *trials_one_copy(const Trial *trial);
/* Takes @trial, writes it as text and parses that again. Returns the result, or
 * NULL if it is invalid, for instance because a node does not exist. */
Trial *trials_one_settle(Trial *trial);
void trials_one_free(Trial *trial);
G_DEFINE_AUTOPTR_CLEANUP_FUNC(Trial, trials_one_free)

#endif
