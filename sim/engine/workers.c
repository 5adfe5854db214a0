/* SPDX-License-Identifier: Apache-2.0 */
/* Each worker has a state that it shares with the caller. Windows are short, so
 * both spin for a moment before they sleep. */
#include "sim/engine/workers.h"

#include <glib.h>
#include <sched.h>

/* Waking a thread takes about 50 us. But with workers_run(), other workers and
 * node processes may need the core. */
#define SPIN_SHARE_US 300
#define SPIN_RUN_US   2

typedef enum State { IDLE = 1, ASKED = 2, WORKING = 4, STOPPED = 8 } State;

typedef struct Worker {
    Workers *workers;
    unsigned number;
    GThread *thread; /* NULL: not started */
    int state;       /* atomic: a State */
    int sleepers;    /* atomic: threads that wait for `changed` */
    GMutex mutex;
    GCond changed;
} Worker;

struct Workers {
    unsigned count;
    Worker *members; /* [count]; member 0 is the caller */
    WorkersFunction function;
    void *user;
    int spin_us; /* atomic */
    WorkersBegin begin;
    void *begin_user;
    bool pin;
    cpu_set_t allowed; /* before pinning */
    int first_cpu;     /* the caller's core at the start */
};

static void *work(void *data);
static void pin_self(const Workers *workers, unsigned number);
static void ask(Worker *worker);
static void set_state(Worker *worker, State state);
static State await_state(Worker *worker, int states);

void
workers_run(Workers *workers, WorkersFunction function, void *user,
            uint64_t chosen)
{
    workers->function = function;
    workers->user = user;
    g_atomic_int_set(&workers->spin_us, SPIN_RUN_US);
    for (unsigned i = 1; i < workers->count; i++) {
        if ((chosen >> i & 1) != 0) {
            ask(&workers->members[i]);
        }
    }
    if ((chosen & 1) != 0) {
        function(user, 0);
    }
    for (unsigned i = 1; i < workers->count; i++) {
        await_state(&workers->members[i], IDLE);
    }
}

void
workers_share(Workers *workers, WorkersFunction function, void *user,
              unsigned most)
{
    unsigned count = MIN(most, workers->count);

    workers->function = function;
    workers->user = user;
    g_atomic_int_set(&workers->spin_us, SPIN_SHARE_US);
    for (unsigned i = 1; i < count; i++) {
        ask(&workers->members[i]);
    }
    function(user, 0);
    for (unsigned i = 1; i < count; i++) {
        Worker *worker = &workers->members[i];

        if (!g_atomic_int_compare_and_exchange(&worker->state, ASKED, IDLE)) {
            await_state(worker, IDLE);
        }
    }
}

static void *
work(void *data)
{
    Worker *worker = data;
    Workers *workers = worker->workers;

    pin_self(workers, worker->number);
    if (workers->begin != NULL) {
        workers->begin(workers->begin_user, worker->number);
    }
    while (await_state(worker, ASKED | STOPPED) == ASKED) {
        if (g_atomic_int_compare_and_exchange(&worker->state, ASKED, WORKING)) {
            workers->function(workers->user, worker->number);
            set_state(worker, IDLE);
        }
    }
    return NULL;
}

static void
ask(Worker *worker)
{
    set_state(worker, ASKED);
    if (worker->thread == NULL) {
        worker->thread = g_thread_new("worker", work, worker);
    }
}

static void
set_state(Worker *worker, State state)
{
    g_atomic_int_set(&worker->state, (int)state);
    if (g_atomic_int_get(&worker->sleepers) > 0) {
        g_mutex_lock(&worker->mutex);
        g_cond_broadcast(&worker->changed);
        g_mutex_unlock(&worker->mutex);
    }
}

/* Waits until @worker has one of @states, and returns it. A thread spins again
 * whenever it wakes, because work that it has missed is followed by more. */
static State
await_state(Worker *worker, int states)
{
    gint64 until = 0;
    int state;

    while (((state = g_atomic_int_get(&worker->state)) & states) == 0) {
        gint64 now = g_get_monotonic_time();

        if (until == 0) {
            until = now + g_atomic_int_get(&worker->workers->spin_us);
        } else if (now >= until) {
            g_mutex_lock(&worker->mutex);
            g_atomic_int_inc(&worker->sleepers);
            if ((g_atomic_int_get(&worker->state) & states) == 0) {
                g_cond_wait(&worker->changed, &worker->mutex);
            }
            g_atomic_int_add(&worker->sleepers, -1);
            g_mutex_unlock(&worker->mutex);
            until = 0;
        }
    }
    return (State)state;
}

unsigned
workers_count(const Workers *workers)
{
    return workers->count;
}

int
workers_cpu(const Workers *workers, unsigned number)
{
    int cpu = workers->first_cpu;

    if (!workers->pin) {
        return -1;
    }
    number %= (unsigned)CPU_COUNT(&workers->allowed);
    while (number > 0) {
        cpu = (cpu + 1) % CPU_SETSIZE;
        number -= CPU_ISSET((size_t)cpu, &workers->allowed) ? 1 : 0;
    }
    return cpu;
}

unsigned
workers_cpu_count(const Workers *workers)
{
    return workers->pin ? (unsigned)CPU_COUNT(&workers->allowed) : 0;
}

static void
pin_self(const Workers *workers, unsigned number)
{
    int cpu = workers_cpu(workers, number);
    cpu_set_t one;

    if (cpu >= 0) {
        CPU_ZERO(&one);
        CPU_SET((size_t)cpu, &one);
        sched_setaffinity(0, sizeof(one), &one); /* may fail: only a hint */
    }
}

Workers *
workers_new(unsigned count, bool pin, WorkersBegin begin, void *user)
{
    Workers *workers = g_new0(Workers, 1);

    g_assert(count >= 1 && count <= 64);
    workers->count = count;
    workers->begin = begin;
    workers->begin_user = user;
    CPU_ZERO(&workers->allowed);
    workers->first_cpu = sched_getcpu();
    workers->pin = pin && workers->first_cpu >= 0 &&
                   sched_getaffinity(0, sizeof(workers->allowed),
                                     &workers->allowed) == 0 &&
                   CPU_ISSET((size_t)workers->first_cpu, &workers->allowed);
    pin_self(workers, 0);
    workers->members = g_new0(Worker, count);
    for (unsigned i = 1; i < count; i++) {
        Worker *worker = &workers->members[i];

        *worker = (Worker){.workers = workers, .number = i, .state = IDLE};
        g_mutex_init(&worker->mutex);
        g_cond_init(&worker->changed);
    }
    return workers;
}

void
workers_free(Workers *workers)
{
    for (unsigned i = 1; i < workers->count; i++) {
        Worker *worker = &workers->members[i];

        if (worker->thread != NULL) {
            set_state(worker, STOPPED);
            g_thread_join(worker->thread);
        }
        g_mutex_clear(&worker->mutex);
        g_cond_clear(&worker->changed);
    }
    if (workers->pin) {
        sched_setaffinity(0, sizeof(workers->allowed), &workers->allowed);
    }
    g_free(workers->members);
    g_free(workers);
}
