/* SPDX-License-Identifier: Apache-2.0 */
/* The ledger's rows in `seedbed list checks`. */
#include "sim/protocols/scheduler/task_checks.h"

#define MANUAL "seedbed-cluster(1)"

const CompanionCheck ledger_names[] = {
    {"task-state",
     "each command changes a task as the manual says, and each change has one "
     "event",
     MANUAL},
    {"task-final", "the state of an ended task never changes", MANUAL},
    {"task-count",
     "each task is counted in exactly one state, the one that its history "
     "gives",
     MANUAL},
    {"task-replicas", "all replicas publish the same event at each index",
     MANUAL},
    {"task-fencing",
     "tokens grow, and only the current attempt of a task can change it",
     MANUAL},
    {"task-retry",
     "a failed attempt is retried until the retries are used up; one that was "
     "drained or stopped, also by an outage, or never started, does not count",
     MANUAL},
    {"task-parents",
     "a task is queued only when all its parents have ended as it demands, and "
     "is skipped if one has not",
     MANUAL},
    {"task-cron",
     "each time of a cron makes one task, unless the rule for missed times or "
     "a unique key says otherwise; crons go on when the time is set back",
     MANUAL},
    {"task-limit",
     "a full queue refuses new tasks, as does a submitter with too many "
     "waiting results; a cron with a task in the queue waits while the tasks "
     "of crons take half of it",
     MANUAL},
    {"task-unique", "a unique key belongs to one task, until that task ends",
     MANUAL},
    {"task-repeated", "a repeated submission of a session makes no second task",
     MANUAL},
    {"task-early",
     "the leader ends no delay, back-off, lease or time-out before its time",
     MANUAL},
    {"task-late",
     "the leader ends each wait and each attempt as soon as that is due",
     MANUAL},
    {"task-workers",
     "the scheduler follows the members, their offers and the leader's "
     "settings",
     MANUAL},
    {"task-resources",
     "a node's used resources are the sum of its attempts, and no assignment "
     "exceeds its capacity",
     MANUAL},
    {"task-starved",
     "the leader places a queued task as soon as there is room for it and the "
     "policy allows it",
     MANUAL},
    {"task-order",
     "the leader places the first task that fits, by priority and age", MANUAL},
    {"task-node",
     "a task goes to the suitable node with the best score; its later "
     "retries wait for a node on which it has failed least often; without "
     "retries it avoids a node that is set aside",
     MANUAL},
    {"task-reserved", "a node that is reserved for a task takes no later ones",
     MANUAL},
    {"task-backfill",
     "with the policy easy, only the first task that is not expected to delay "
     "the head of the queue passes it",
     MANUAL},
    {"task-parts",
     "a task on several nodes gets all of them or none, starts no process "
     "before all have confirmed, and completes with its last part",
     MANUAL},
    {"task-renewal", "an executor renews a lease after a third of its time",
     MANUAL},
    {"task-stalled",
     "an executor asks to start each attempt and reports its end, until the "
     "scheduler has heard it",
     MANUAL},
    {"task-exit", "the recorded exit code and cause are those of the process",
     MANUAL},
    {"task-answer",
     "list and get return the tasks, attempts and output that the log has "
     "at their index, and true reasons for waiting; submit names its task",
     MANUAL},
    {"task-output",
     "the committed lines are those of the process; only old lines beyond "
     "output_max are missing",
     MANUAL},
    {"process-once", "an attempt has at most one process", MANUAL},
    {"process-start",
     "a process starts only for a confirmed attempt that may still run, with "
     "its command and token",
     MANUAL},
    {"process-room",
     "the processes of a node stay within its slots and resources", MANUAL},
    {"process-signal",
     "a process gets SIGTERM only for a cause, and SIGKILL no sooner than "
     "kill_after later",
     MANUAL},
    {"process-stop",
     "a process gets SIGTERM as soon as there is a cause, and SIGKILL after "
     "kill_after",
     MANUAL},
    {"result-once", "the submitter's file has one correct line for each result",
     MANUAL},
    {"result-durable",
     "a result is durable before its submitter acknowledges it", MANUAL},
    {"result-delivered",
     "a submitter stores each result, and acknowledges it until the scheduler "
     "has heard that",
     MANUAL},
    {0}};
