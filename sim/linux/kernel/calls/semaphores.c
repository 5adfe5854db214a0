/* SPDX-License-Identifier: Apache-2.0 */
/* As in Linux, the thread that changes a set also carries out the requests that
 * wait for the change. So a waiter misses no value, and is not overtaken. */
#include "sim/linux/kernel/calls/semaphores.h"

#include "sim/linux/kernel/base/calls.h"
#include "sim/linux/kernel/calls/ipc.h"

/* The defaults of kernel.sem. */
#define SETS_MAX       32000
#define SET_SIZE_MAX   32000u
#define OPERATIONS_MAX 500u
#define VALUE_MAX      32767
#define WAITING        1

/* What the end of a process adds to each semaphore of a set. */
typedef struct Undo {
    const Process *process;
    LIST_ENTRY(Undo) link;
    int amounts[];
} Undo;

typedef struct Set {
    IpcObject object;
    time_t used_at;
    TAILQ_HEAD(, Request) waiting;
    LIST_HEAD(, Undo) undos;
    struct Semaphore {
        int value, last_process;
    } semaphores[];
} Set;

/* One call of semop(). */
typedef struct Request {
    Set *set;
    const Process *process;
    long result;           /* WAITING while it is in Set.waiting */
    size_t count, blocker; /* an index of @operations */
    TAILQ_ENTRY(Request) link;
    struct sembuf operations[];
} Request;

static Undo *
undo_of(Set *set, const Process *process)
{
    Undo *undo;

    LIST_FOREACH (undo, &set->undos, link) {
        if (undo->process == process) {
            return undo;
        }
    }
    undo = base_alloc(sizeof *undo + set->object.size * sizeof(int));
    undo->process = process;
    LIST_INSERT_HEAD(&set->undos, undo, link);
    return undo;
}

/* Carries out all operations or none. Returns 0, WAITING or an error. */
static long
attempt(Request *request)
{
    const struct sembuf *first = request->operations, *one;
    Set *set = request->set;
    long result = 0;

    for (one = first; one < first + request->count && result == 0; one++) {
        int value = set->semaphores[one->sem_num].value += one->sem_op;

        if (one->sem_op == 0 ? value != 0 : value < 0) {
            request->blocker = (size_t)(one - first);
            result = one->sem_flg & IPC_NOWAIT ? -EAGAIN : WAITING;
        } else if (value > VALUE_MAX) {
            result = -ERANGE;
        }
    }
    while (one-- > first) {
        if (result != 0) {
            set->semaphores[one->sem_num].value -= one->sem_op;
            continue;
        }
        set->semaphores[one->sem_num].last_process = request->process->id;
        set->used_at = ipc_now();
        if (one->sem_flg & SEM_UNDO) {
            undo_of(set, request->process)->amounts[one->sem_num] -=
                one->sem_op;
        }
    }
    return result;
}

static void
finish(Request *request, long result)
{
    assert(request->result == WAITING && result <= 0);
    TAILQ_REMOVE(&request->set->waiting, request, link);
    request->result = result;
    thread_wake(request);
}

static void
serve_waiting(Set *set)
{
    for (Request *one = TAILQ_FIRST(&set->waiting); one != NULL;) {
        long result = attempt(one);

        if (result != WAITING) {
            finish(one, result);
        }
        one = result != WAITING ? TAILQ_FIRST(&set->waiting)
                                : TAILQ_NEXT(one, link);
    }
}

static void
request_free(void *request)
{
    if (((Request *)request)->result == WAITING) {
        finish(request, -EINTR);
    }
    base_free(request);
}

static void
set_free(File *file)
{
    Set *set = (Set *)file;

    while (!TAILQ_EMPTY(&set->waiting)) {
        finish(TAILQ_FIRST(&set->waiting), -EIDRM);
    }
    for (Undo *undo; (undo = LIST_FIRST(&set->undos)) != NULL;
         base_free(undo)) {
        LIST_REMOVE(undo, link);
    }
    ipc_free(file);
}

static IpcObject *
create(size_t size, __attribute__((unused)) int flags)
{
    static const FileKind kind = {.name = "semaphores", .free = set_free};
    Set *set =
        descriptor_file(&kind, sizeof *set + size * sizeof *set->semaphores, 0);

    TAILQ_INIT(&set->waiting);
    return &set->object;
}

static IpcTable sets = {.create = create, .room = SETS_MAX};

void
semaphores_undo(const Process *process)
{
    IpcObject *object;

    LIST_FOREACH (object, &sets.objects, link) {
        Set *set = (Set *)object;
        Undo *undo = undo_of(set, process);

        for (size_t i = 0; i < object->size; i++) {
            int value = set->semaphores[i].value + undo->amounts[i];

            if (undo->amounts[i] != 0) {
                set->semaphores[i] = (struct Semaphore){
                    MAX(0, MIN(value, VALUE_MAX)), process->id};
            }
        }
        LIST_REMOVE(undo, link);
        base_free(undo);
        serve_waiting(set);
    }
}

long
sys_semget(int key, unsigned count, int flags)
{
    return count > SET_SIZE_MAX ? -EINVAL : ipc_get(&sets, key, count, flags);
}

long
sys_semtimedop(int id, const struct sembuf *operations, unsigned count,
               const struct timespec *limit)
{
    SimTime deadline = user_deadline(limit);
    size_t size = count * sizeof *operations;
    ThreadWoken woken = THREAD_WOKEN;
    Request *request;

    if (count == 0 || count > OPERATIONS_MAX) {
        return count == 0 ? -EINVAL : -E2BIG;
    }
    request = base_alloc(sizeof *request + size);
    descriptor_defer(request_free, request);
    request->process = thread_current->process;
    request->count = count;
    user_read(request->operations, operations, size);
    for (unsigned i = 0; i < count; i++) {
        request->set = ipc_find(
            &sets, id, request->operations[i].sem_op != 0 ? W_OK : R_OK);
        if (request->operations[i].sem_num >= request->set->object.size) {
            return -EFBIG;
        }
    }
    request->result = attempt(request);
    if (request->result == WAITING) {
        TAILQ_INSERT_TAIL(&request->set->waiting, request, link);
    } else {
        serve_waiting(request->set);
    }
    while (request->result == WAITING && woken == THREAD_WOKEN) {
        woken = thread_wait(request, deadline);
    }
    return request->result != WAITING  ? request->result
           : woken == THREAD_TIMED_OUT ? -EAGAIN
                                       : -EINTR;
}

long
sys_semop(int id, const struct sembuf *operations, unsigned count)
{
    return sys_semtimedop(id, operations, count, NULL);
}

static long
count_waiting(const Set *set, unsigned number, bool for_zero)
{
    const Request *request;
    long count = 0;

    TAILQ_FOREACH (request, &set->waiting, link) {
        const struct sembuf *one = &request->operations[request->blocker];

        count += one->sem_num == number && (one->sem_op == 0) == for_zero;
    }
    return count;
}

static long
set_values(Set *set, size_t first, size_t count, const uint16_t *values)
{
    Undo *undo;

    for (size_t i = 0; i < count; i++) {
        if (USER_GET(values + i) > VALUE_MAX) {
            return -ERANGE;
        }
    }
    for (size_t i = 0; i < count; i++) {
        set->semaphores[first + i] = (struct Semaphore){
            USER_GET(values + i), thread_current->process->id};
    }
    LIST_FOREACH (undo, &set->undos, link) {
        memset(undo->amounts + first, 0, count * sizeof(int));
    }
    set->object.changed_at = ipc_now();
    serve_waiting(set);
    return 0;
}

long
sys_semctl(int id, unsigned number, int command, void *argument)
{
    uint16_t value = (uint16_t)MIN((unsigned)(uintptr_t)argument, UINT16_MAX);
    Set *set;

    if (command == IPC_INFO ||
        (command >= SEM_STAT && command <= SEM_STAT_ANY)) {
        return refusal_error(EINVAL, "the command %d of semctl()", command);
    }
    set = ipc_find(&sets, id,
                   command >= SETVAL     ? W_OK
                   : command >= IPC_STAT ? R_OK
                                         : 0);
    if (command >= GETPID && command != GETALL && command != SETALL &&
        number >= set->object.size) {
        return -EINVAL;
    }
    switch (command) {
    case IPC_RMID:
        ipc_check_owner(&set->object);
        descriptor_unref(&set->object.file);
        return 0;
    case IPC_SET:
        return ipc_set(&set->object, argument);
    case IPC_STAT:
        USER_PUT((struct semid_ds *)argument,
                 {.sem_perm = set->object.rights,
                  .sem_otime = set->used_at,
                  .sem_ctime = set->object.changed_at,
                  .sem_nsems = set->object.size});
        return 0;
    case GETPID:
        return set->semaphores[number].last_process;
    case GETVAL:
        return set->semaphores[number].value;
    case GETALL:
        for (size_t i = 0; i < set->object.size; i++) {
            USER_PUT((uint16_t *)argument + i,
                     (uint16_t)set->semaphores[i].value);
        }
        return 0;
    case GETNCNT:
    case GETZCNT:
        return count_waiting(set, number, command == GETZCNT);
    case SETVAL:
        return set_values(set, number, 1, &value);
    case SETALL:
        return set_values(set, 0, set->object.size, argument);
    default:
        return -EINVAL;
    }
}
