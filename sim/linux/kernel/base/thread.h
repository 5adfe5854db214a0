/* SPDX-License-Identifier: Apache-2.0 */
/* Threads and processes of the program, and how they wait.
 *
 * All threads of a process share one real thread. Each has a stack in the
 * kernel on which its system calls run, so a call can wait in the middle.
 * Nothing else runs between two waits, so the kernel needs no locks. */
#ifndef SEEDBED_THREAD_H
#define SEEDBED_THREAD_H

#include <signal.h>
#include <sys/resource.h>
#include <ucontext.h>

#include "sim/linux/kernel/base/border.h"
#include "sim/linux/kernel/base/credentials.h"
#include "sim/linux/kernel/base/user.h"

#define THREAD_SIGNALS     64
#define THREAD_NAME_SIZE   16
#define THREAD_STACK_SIZE  ((uintptr_t)128 << 10)
#define THREADS_MAX        4096u
#define THREAD_VECTOR_SIZE 2688u

/* A set of signals: bit n - 1 is signal n. */
typedef uint64_t Signals;
#define SIGNAL_BIT(number) ((Signals)1 << ((number)-1))
#define UNBLOCKABLE        (SIGNAL_BIT(SIGKILL) | SIGNAL_BIT(SIGSTOP))

/* The argument of rt_sigaction(). */
typedef struct SignalAction {
    uintptr_t handler;
    uint64_t flags;
    uintptr_t restorer;
    Signals mask;
} SignalAction;

/* Signals that wait for delivery. Only real-time signals can be in the queue
 * more than once. */
typedef struct PendingSignals {
    Signals set;
    TAILQ_HEAD(, QueuedSignal) queue;
} PendingSignals;

/* Calls a function at a time. It runs in no thread, so it must not wait. */
typedef struct ThreadAlarm {
    SimTime at;
    void (*ring)(struct ThreadAlarm *alarm);
    void *owner;
    bool set;
    uint64_t order; /* decides between alarms of the same time */
    size_t index;   /* in the heap of alarms */
} ThreadAlarm;

enum { SPACE_WAITS, SPACE_RUNS, SPACE_PARKS };

/* An address space, which is a real process. After vfork(), two processes share
 * one. */
typedef struct Space {
    unsigned users;
    uint32_t turn;    /* a futex: SPACE_WAITS or another of those */
    bool born;        /* the real process exists */
    int real_process; /* 0: the first */
    uintptr_t thread_pointer;
    struct Areas *areas; /* what is mapped */
    long faults;         /* page faults that memory_limit.c has seen */
    int faults_of;       /* the value of real_process at that time */
} Space;

typedef TAILQ_HEAD(Threads, Thread) Threads;

/* Counts reads or writes. */
typedef struct Transfers {
    uint64_t calls, bytes, disk_bytes;
} Transfers;

typedef struct Process {
    int id, group, session;
    int left_terminal; /* the session whose terminal it has given up, or 0 */
    struct Process *parent; /* NULL: nobody waits for it */
    Space *space;           /* NULL after its end */
    Threads threads;        /* linked by Thread.sibling */
    unsigned thread_count;
    int status;         /* as of wait4() */
    bool has_news;      /* the status has not been waited for */
    bool stopped;       /* by a signal */
    bool in_vfork;      /* its parent waits */
    bool is_daemon;     /* it has taken the place of the node's shell */
    bool is_visitor;    /* see supervisor/visitor.h */
    bool is_exec;       /* it descends from the setting "exec" */
    bool is_check;      /* see supervisor/health.h */
    bool is_subreaper;  /* it adopts the orphans among its descendants */
    bool has_executed;  /* a program, since it was forked */
    bool has_traced;    /* it may be the tracer of a thread */
    bool no_huge_pages; /* see PR_SET_THP_DISABLE */
    unsigned personality;
    int exit_signal;  /* for its parent */
    int death_signal; /* for itself, when its parent ends */
    SimTime started_at, used;
    SimTime children_used; /* by the children that it has waited for */
    long waits;            /* voluntary context switches */
    SimTime looped; /* in slices, since one of its computations has ended */
    bool generates_code;
    SimTime busy_until; /* its threads are preempted after each slice */

    char *program;                    /* the path of the executable */
    char last_name[THREAD_NAME_SIZE]; /* of its first thread, after its end */
    Transfers read, written;
    int oom_score;
    struct rlimit limits[RLIM_NLIMITS];

    struct Descriptors *descriptors;
    struct File *folder; /* the working folder */
    struct File *root;   /* of chroot(), or NULL */
    mode_t umask;
    Credentials credentials; /* a copy of those of its first thread */
    bool undumpable;         /* see PR_SET_DUMPABLE */

    SignalAction actions[THREAD_SIGNALS + 1];
    PendingSignals pending;
    LIST_HEAD(, ProcessTimer) timers;
    int next_timer; /* the id for timer_create() */
    TAILQ_ENTRY(Process) link;
} Process;

/* The state of a thread while it is in the kernel. */
typedef struct Registers {
    _Alignas(
        64) uint8_t vector[THREAD_VECTOR_SIZE]; /* as of XSAVE, up to AVX-512 */
    greg_t general[NGREG];
} Registers;

typedef enum ThreadWoken {
    THREAD_WOKEN = 1,
    THREAD_TIMED_OUT,
    THREAD_INTERRUPTED, /* by a signal */
} ThreadWoken;

/* What a thread has asked for. The seed decides which thread runs, except that
 * real-time priorities count for threads that have one CPU. */
typedef struct Scheduling {
    int policy, priority, nice, io_priority;
    int memory_policy; /* for NUMA */
    bool resets_on_fork, has_one_cpu;
    SimTime timer_slack; /* 0: the default */
} Scheduling;

/* Identifies a futex in all spaces. */
typedef struct FutexKey {
    const void *object; /* a Space, an Inode, or the File of shared memory */
    uintptr_t offset;
} FutexKey;

/* See calls/burst.h. */
typedef struct ThreadBurst {
    SimTime ends_at;
    SimTime price;        /* of a call */
    unsigned calls, work; /* since the last sample */
    bool is_heavy;        /* that sample had a slice of work */
    SimTime mean;         /* of its calls, if it was long */
    unsigned credit;      /* for calls that move data */
} ThreadBurst;

typedef struct Thread {
    int id;
    Process *process;
    char name[THREAD_NAME_SIZE];
    Credentials credentials;
    Registers *registers; /* at the top of its stack */
    uintptr_t thread_pointer;
    int *set_id;   /* of CLONE_CHILD_SETTID, or NULL */
    int *clear_id; /* of set_tid_address() */
    struct robust_list_head *robust_mutexes;
    SimTime started_at, used;
    SimTime used_at_wait;
    uint64_t barred_cpus; /* by sched_setaffinity() */
    long waits;           /* voluntary context switches */
    Scheduling scheduling;
    uint64_t polled; /* grows with calls that neither wait nor move data */
    ThreadBurst burst;
    bool computes;   /* it has added to Process.looped since its last call */
    bool moved_data; /* since it was last woken */
    bool helps;      /* see wakes_helper() in thread.c */
    uint64_t slices; /* of computation, since its last call or fault */
    bool spins;      /* as last stated by MAILBOX_PROBE_SPIN */

    Signals blocked;
    Signals
        blocked_before; /* to restore after the call, if has_blocked_before */
    bool has_blocked_before;
    Signals awaited; /* blocked, but they end a wait */
    PendingSignals pending;
    stack_t signal_stack;
    /* The instruction whose fault it handles, or 0; and since when. */
    uintptr_t crash_address;
    SimTime crash_at;

    const Process *tracer; /* has stopped the thread with ptrace(), or NULL */
    bool tracer_knows;     /* wait4() has reported that stop */

    unsigned stack; /* its number */
    void *stack_pointer;
    void *escape[5];      /* for user_fail() */
    struct File *held[4]; /* by the current call */
    unsigned held_count;
    void (*deferred)(void *object); /* see descriptor_defer() */
    void *deferred_object;
    const void *waits_for; /* NULL: it can run */
    bool interruptible;
    ThreadWoken woken;
    ThreadAlarm deadline;
    SimTime wall_deadline; /* of the current call, on the wall clock; or 0 */
    /* A call that is made again after a stop keeps the deadline of its wait. */
    SimTime last_deadline;
    bool keeps_deadline;
    bool meets_stop;  /* its process was stopped during its current call */
    int call_error;   /* that a fault has given to its current call, or 0 */
    const char *call; /* the name of its current or last system call, or NULL */
    uint64_t calls;   /* the number of its system calls */
    SimTime credit;   /* sleep that shortens its waits for a CPU */
    uint32_t futex_bits;
    FutexKey futex;
    struct Ready *ready; /* NULL unless the scheduler may choose it */
    unsigned ready_index;
    TAILQ_ENTRY(Thread) link, sibling, wait_link;
} Thread;

typedef TAILQ_HEAD(Processes, Process) Processes;
extern Threads thread_all;
extern Processes thread_processes; /* also those that have ended */
extern Thread *thread_current;     /* NULL during inputs and alarms */
extern bool thread_paused; /* only visitors run, but inputs and alarms go on */
extern unsigned thread_holds; /* not 0: as if paused, see calls/point.h */

/* Returns the process @id, which may have ended, or NULL. */
Process *thread_find_process(int id);
/* Returns the thread @id, or NULL. 0 is the current one. */
Thread *thread_find(int id);

/* Waits until somebody calls thread_wake() with @key, which is any address that
 * is not NULL. The wait also ends at @deadline on the monotonic clock, or for a
 * signal. Check in a loop whether what you wait for has happened. */
ThreadWoken thread_wait(const void *key, SimTime deadline);
/* Like thread_wait(), but signals have to wait, as during a sync. */
void thread_wait_firmly(const void *key);
/* Lets the other threads run for @time. Signals have to wait. */
void thread_sleep_firmly(SimTime time);
/* Wakes all who wait for @key. They run later. */
void thread_wake(const void *key);
void thread_wake_one(Thread *thread, ThreadWoken why);
/* Returns the thread that began to wait for @key next after @previous, or the
 * first if @previous is NULL. Returns NULL if there is none. */
Thread *thread_next_waiter(const void *key, const Thread *previous);
/* Makes a waiting thread wait for @key instead. */
void thread_requeue(Thread *thread, const void *key);
/* Lets other threads run. */
void thread_yield(void);
/* Charges the current thread @time. Then others may run: if the step is over,
 * or if the seed says so. */
void thread_spend(SimTime time);
/* Returns border_now + @duration, or SIM_NEVER. */
SimTime thread_after(SimTime duration);
/* Sets or moves an alarm; SIM_NEVER cancels it. */
void thread_alarm(ThreadAlarm *alarm, SimTime at);
/* Returns the alarm that rings next, or NULL. */
ThreadAlarm *thread_first_alarm(void);

/* Makes a signal pending for @thread, or for @process if @thread is NULL. */
void thread_signal(Process *process, Thread *thread, int number, int code,
                   int sender, long value);
/* Like thread_signal(). Returns false if RLIMIT_SIGPENDING forbids it. */
bool thread_queue_signal(Process *process, Thread *thread,
                         const siginfo_t *info);
/* Moves the oldest signal @number, which must be in @pending, to @out. */
void thread_take_signal(PendingSignals *pending, int number, siginfo_t *out);
void thread_drop_signals(PendingSignals *pending, Signals signals);
/* Drops @signals in @process and in all its threads. */
void thread_discard_signals(Process *process, Signals signals);
/* Wakes other threads for those of @signals that are pending for @process. Call
 * it when a thread blocks them or has ended. */
void thread_pass_signals(Process *process, Signals signals);
/* Interrupts the calls of all threads of @process, because it stops. */
void thread_interrupt_for_stop(Process *process);
/* Sets the wait status of @process, and tells its parent. */
void thread_tell_parent(Process *process, int status);
/* Describes the wait status of @process, as SIGCHLD does. */
void thread_child_info(const Process *process, siginfo_t *out);
/* Sends a signal of the kernel to the process @id, or to the group -@id. */
void thread_signal_all(int id, int number);
/* Returns true if no member of @group has its parent in another group of the
 * same session. */
bool thread_is_orphaned(int group);
/* Returns the pending signals that @thread does not block. */
Signals thread_deliverable(const Thread *thread);
/* Returns true if SIGKILL is pending for @process. */
bool thread_is_killed(const Process *process);
/* Returns true if the signal would have no effect on @process. */
bool thread_ignores(const Process *process, int number);
/* Blocks the signals *@mask until the current call has ended, as ppoll() does.
 * @mask is in the program's memory, and may be NULL. */
void thread_block_during_call(const Signals *mask, size_t size);

/* Returns a thread that can run. It begins in @run, which does not return. */
Thread *thread_new(Process *process, int id, void (*run)(void));
/* Frees a thread. If it is the current one, call thread_leave() soon. */
void thread_free(Thread *thread);
_Noreturn void thread_leave(void);
/* Copies @size bytes at the address @from of @space to the kernel's heap. No
 * thread runs meanwhile. Returns false if they cannot be read. */
bool thread_peek(Space *space, void *to, uintptr_t from, size_t size);
/* Makes the real process of @space, as a copy of the current one. */
void thread_fork_space(Space *space);
/* NULL, or is called in the real process of thread_current before it runs. */
extern void (*thread_on_resume)(void);
/* NULL, or is called in the real process of @here after a thread has run. */
extern void (*thread_on_suspend)(Space *here);
/* NULL, or is called in no thread before the scheduler chooses one. */
extern void (*thread_on_choice)(void);
/* Returns true if a thread of a visitor can run. */
bool thread_visitor_is_ready(void);
/* Returns true if @thread runs before those of a lower priority. */
bool thread_is_real_time(const Thread *thread);
/* Parks the real process of @here for a snapshot, and returns in each future.
 * The process that has ended the last step @leads. */
extern void (*thread_on_snapshot)(Space *here, bool leads);
/* Sets up a new real process, a child of @parent. */
typedef void ThreadPrepare(long parent);
/* Can the CPU set the thread pointer without a system call? */
extern bool thread_has_wrfsbase;
/* Runs threads for ever, in @space. Each new real process calls @prepare while
 * another one runs. @handle gets all inputs after the first. */
_Noreturn void thread_schedule(Space *space, ThreadPrepare *prepare,
                               void (*handle)(const Input *input));

#endif
