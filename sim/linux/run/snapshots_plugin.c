/* SPDX-License-Identifier: Apache-2.0 */
/* Jobs are short-lived processes, so servers keep the snapshots. A job takes a
 * slot whose last run was like its own, and chooses the moment for the next
 * snapshot from the difference between the two. */
#include "sim/run/run_snapshots.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "nodes/hash.h"
#include "sim/linux/run/run_branch.h"
#include "sim/linux/util/process_tree.h"
#include "sim/run/run_files.h"
#include "sim/scenario/plan_point.h"
#include "sim/scenario/scenario_text.h"
#include "sim/scenario/scenario_value.h"
#include "sim/scenario/shared_start.h"
#include "sim/util/pool.h"
#include "sim/util/real_clock.h"

#define SLOTS_MAX 256u
/* A program orders a fault at most this long before it begins. */
#define ORDER_AHEAD (100 * SIM_MS)
/* So many slots begin with the first visited run. More may never be used. */
#define PREPARED_MAX 8u
#define LOSSES_SHOWN 10u /* fewer cost little */
#define CLOSING_MS   5000

static bool
read_bytes_max(uint64_t *bytes)
{
    const char *text = g_getenv(RUN_SNAPSHOTS_MEMORY);
    int64_t given = 0;

    if (text == NULL) {
        *bytes = process_tree_memory_max() / 4;
        return true;
    }
    if (strcmp(text, "0") != 0 &&
        !scenario_value_parse(SCENARIO_TYPE_SIZE, text, &given)) {
        return false;
    }
    *bytes = (uint64_t)given;
    return true;
}

static bool
check_limit(GError **error)
{
    uint64_t bytes;

    if (g_getenv(RUN_SNAPSHOTS_MEMORY) != NULL && !read_bytes_max(&bytes)) {
        g_set_error_literal(
            error, RUN_ERROR, 0,
            RUN_SNAPSHOTS_MEMORY
            ": found no size, expected one such as 4 GiB, or 0");
        return false;
    }
    return true;
}

/* A step program in a process of its own cannot be forked. */
static bool
suits(const Scenario *scenario, const RunOptions *options)
{
    return scenario->expect.commands && options->workers <= 1 &&
           (options->bugs == NULL || options->bugs[0] == NULL) &&
           !scenario_has_step_processes(scenario,
                                        options->isolation == ENGINE_PROCESS);
}

static uint64_t
hash_text(const char *text, uint64_t hash)
{
    return hash_bytes(text, strlen(text), hash);
}

/* Hashes all that run_branch.c cannot replace in a paused run. */
static uint64_t
key_of(const RunBody *work, RunOptions options)
{
    Scenario rest = *work->scenario;
    const uint64_t facts[] = {
        shared_start_seed(&rest, options.seed), rest.mutation != NULL,
        work->plan->aimed_max > 0 &&
            (rest.guided || !shared_start_awaits_clients(&rest))};
    g_autofree char *text = NULL;

    if (rest.groups == &work->scenario->plain) {
        rest.groups = &rest.plain;
    }
    rest.timed = &(Plan){0};
    rest.rate_count = 0;
    rest.mutation = NULL;
    text = scenario_text(&rest);
    options.seed = options.event_limit = options.files_since = 0;
    options.mutation_at = 0;
    options.explains = false;
    options.stops = (RunStops){0};
    options.visit = NULL;
    options.visit_user = NULL;
    options.reads_requests |= plan_point_has_requests(work->plan);
    return hash_text(
        text,
        hash_text(rest.path, hash_bytes(&options, sizeof options,
                                        hash_bytes(facts, sizeof facts, 0))));
}

static void
describe(const RunBody *work, RunSlotRequest *request)
{
    RunOptions *options = &request->options;

    g_assert(work->options->pauses == NULL && work->options->files == NULL &&
             work->options->checkpoints == NULL &&
             work->options->debugger == NULL);
    *options = *work->options;
    g_strlcpy(request->folder, work->folder ?: "", sizeof request->folder);
    g_strlcpy(request->signature, options->signature ?: "", SIGNATURE_SIZE);
    options->scenario = options->plan = options->out = options->signature =
        NULL;
    options->sets = options->plan_after = options->bugs = NULL;
    options->scenario_given = NULL;
    options->plan_given = NULL;
    options->snapshots = NULL;
    options->wants_folder = NULL;
    options->user = NULL;
    options->example_of = NULL;
    options->no_fork = false;
    options->no_folder = true;
    request->key = key_of(work, *options);
    request->mutation = hash_text(work->scenario->mutation ?: "", 0);
    request->swarm_asked = work->scenario->swarm_asked;
    request->aimed_max = work->plan->aimed_max;
    for (unsigned i = 0;
         i < work->plan->count && request->line_count < RUN_SLOT_LINES; i++) {
        Fault fault = work->plan->faults[i];
        g_autoptr(GString) text = g_string_new(NULL);

        fault.hit = NULL; /* it does not change the run */
        if (fault.ordered == NULL) {
            scenario_text_flow(text, SCENARIO_TIMED, &fault);
            request->lines[request->line_count++] =
                (RunSlotLine){MAX(fault.at, 1), hash_text(text->str, 0)};
        }
    }
}

/* Returns the time of the first line of @one that @other lacks, or
 * SIM_NEVER. */
static SimTime
first_own_line(const RunSlotRequest *one, const RunSlotRequest *other)
{
    for (unsigned i = 0; i < one->line_count; i++) {
        unsigned k = 0;

        while (k < other->line_count &&
               other->lines[k].hash != one->lines[i].hash) {
            k++;
        }
        if (k == other->line_count && one->lines[i].at > 1) {
            return one->lines[i].at;
        }
    }
    return SIM_NEVER;
}

/* Returns a time before the first order in @plan, or SIM_NEVER. */
static SimTime
before_orders(const Plan *plan)
{
    SimTime at = SIM_NEVER;

    for (; plan != NULL; plan = plan->ignored) {
        for (unsigned i = 0; i < plan->count; i++) {
            if (plan->faults[i].ordered != NULL) {
                at =
                    MIN(at, MAX(plan->faults[i].at, ORDER_AHEAD) - ORDER_AHEAD);
            }
        }
    }
    return at;
}

/* Searches change one thing after the other. So the next run probably shares
 * the past up to what is new in this one. */
static void
choose_pause(RunSlotRequest *request, const RunSlotRequest *previous,
             const Plan *plan)
{
    static const RunSlotRequest none;
    SimTime at;

    previous = previous->key == request->key ? previous : &none;
    at = first_own_line(request, previous);
    if (at == SIM_NEVER) {
        at = first_own_line(previous, request);
    }
    if (request->options.mutation_at != 0) {
        at = request->options.mutation_at;
    }
    if (request->line_count == RUN_SLOT_LINES) {
        at = MIN(at, request->lines[RUN_SLOT_LINES - 1].at);
    }
    request->pause = MIN(at, before_orders(plan));
    request->sooner = request->options.mutation_at == 0 &&
                      request->options.seed != previous->options.seed;
}

static bool
lock(const RunSnapshots *snapshots, const RunSlot *slot, short type)
{
    struct flock byte = {
        .l_type = type, .l_start = slot - snapshots->slots, .l_len = 1};

    return fcntl(snapshots->locks, F_SETLK, &byte) == 0;
}

/* Prefers the latest slot with the key of @request, and then the one that has
 * long been unused. A run with stops prefers the nearest snapshot in its past,
 * but leaves another job the slot that it is moving along. */
static uint64_t
rank_of(const RunSlot *slot, const RunSlotRequest *request)
{
    SimTime has = slot->request.options.stops.snapshot;
    SimTime wants = request->options.stops.snapshot;

    if (wants != 0 && has != 0 && slot->job != getpid() &&
        kill(slot->job, 0) == 0) {
        return 1;
    }
    if (slot->request.key != request->key) {
        return UINT64_MAX / 2 - slot->used_at;
    }
    return UINT64_MAX / 2 + (has > wants  ? 0
                             : wants != 0 ? has + 1 + (slot->job == getpid())
                                          : slot->used_at);
}

/* Returns NULL if other jobs have all slots. */
static RunSlot *
take_slot(RunSnapshots *snapshots, const RunSlotRequest *request)
{
    bool busy[SLOTS_MAX] = {false};

    for (;;) {
        RunSlot *best = NULL;
        uint64_t best_rank = 0;

        for (unsigned i = 0; i < snapshots->count; i++) {
            RunSlot *slot = &snapshots->slots[i];
            uint64_t rank = rank_of(slot, request);

            if (!busy[i] && rank > best_rank) {
                best = slot;
                best_rank = rank;
            }
        }
        if (best == NULL || lock(snapshots, best, F_WRLCK)) {
            return best;
        }
        busy[best - snapshots->slots] = true;
    }
}

static bool
replace_file(int file, const void *bytes, size_t size)
{
    return ftruncate(file, 0) == 0 &&
           pwrite(file, bytes, size, 0) == (ssize_t)size;
}

/* Returns the core of this job, or a free one if another slot runs there. */
static int
choose_cpu(const RunSnapshots *snapshots)
{
    int own = sched_getcpu();
    cpu_set_t cores = {0};

    sched_getaffinity(0, sizeof cores, &cores);
    for (unsigned i = 0; i < snapshots->count; i++) {
        if (snapshots->slots[i].state == RUN_SLOT_ASKED) {
            CPU_CLR((size_t)snapshots->slots[i].request.cpu, &cores);
        }
    }
    for (int i = own; own >= 0 && i < own + CPU_SETSIZE; i++) {
        if (CPU_ISSET((size_t)i % CPU_SETSIZE, &cores)) {
            return i % CPU_SETSIZE;
        }
    }
    return own;
}

static bool
ask(RunSlot *slot, const RunBody *work, RunSlotRequest *request)
{
    g_autofree char *scenario = scenario_text(work->scenario);
    g_autofree char *plan = plan_text(work->plan);
    g_autoptr(GString) texts = g_string_new(NULL);

    g_string_printf(texts, "%s%c%s%c%s", work->scenario->path, '\0', scenario,
                    '\0', plan);
    /* The job before this one may have been killed. */
    slot->cancelled = !slot->request.prepares;
    if (!run_slot_await(slot, RUN_SLOT_ASKED) ||
        !replace_file(slot->texts, texts->str, texts->len + 1) ||
        !replace_file(slot->plan_after, "", 0)) {
        return false;
    }
    choose_pause(request, &slot->request, work->plan);
    request->cpu = choose_cpu(work->options->snapshots);
    slot->request = *request;
    slot->job = getpid();
    slot->used_at = real_clock_now();
    slot->cancelled = slot->answered = false;
    run_slot_set(slot, RUN_SLOT_ASKED);
    return true;
}

/* The first visited run is alone, and all jobs then need its start. So the
 * slots other than its @own run that start meanwhile. */
static void
prepare_others(const RunSlot *own, const RunBody *work, RunSlotRequest *request)
{
    RunSnapshots *snapshots = work->options->snapshots;

    request->prepares = true;
    for (unsigned i = 0; i < MIN(snapshots->count, PREPARED_MAX); i++) {
        RunSlot *slot = &snapshots->slots[i];

        if (slot != own && slot->used_at == 0 &&
            lock(snapshots, slot, F_WRLCK)) {
            (void)ask(slot, work, request);
            lock(snapshots, slot, F_UNLCK);
        }
    }
}

static bool
take_answer(const RunSlot *slot, const RunBody *work)
{
    g_autoptr(GMappedFile) plan =
        g_mapped_file_new_from_fd(slot->plan_after, FALSE, NULL);

    *work->result = slot->result;
    return plan != NULL &&
           (work->plan_after < 0 ||
            replace_file(work->plan_after, g_mapped_file_get_contents(plan),
                         g_mapped_file_get_length(plan)));
}

static bool
resume(const RunBody *work, int *status)
{
    RunSnapshots *snapshots = work->options->snapshots;
    g_autofree RunSlotRequest *request = NULL;
    RunSlot *slot;
    uint64_t cpu_ns;
    bool good;

    if ((work->folder != NULL && run_files_asked(work->options)) ||
        !suits(work->scenario, work->options)) {
        return false;
    }
    request = g_new0(RunSlotRequest, 1);
    describe(work, request);
    slot = take_slot(snapshots, request);
    if (slot == NULL) {
        return false;
    }
    good = ask(slot, work, request);
    if (work->options->visit != NULL) {
        prepare_others(slot, work, request);
    }
    good = good && run_slot_await(slot, RUN_SLOT_ASKED) && slot->answered &&
           take_answer(slot, work);
    cpu_ns = MAX(process_tree_cpu_ns(slot->server), slot->cpu_ns);
    real_clock_charge(cpu_ns - slot->cpu_ns);
    slot->cpu_ns = cpu_ns;
    lock(snapshots, slot, F_UNLCK);
    *status = (int)work->result->verdict;
    return good && (*status != RUN_VIOLATED || work->folder == NULL ||
                    run_files_have_tail(work->folder));
}

static size_t
size_of(unsigned count)
{
    return sizeof(RunSnapshots) + count * sizeof(RunSlot);
}

static bool
start_server(RunSnapshots *snapshots, RunSlot *slot)
{
    pid_t parent = getpid(), server = -1;

    slot->texts = memfd_create("request", MFD_CLOEXEC);
    slot->plan_after = memfd_create("plan", MFD_CLOEXEC);
    fflush(NULL);
    if (slot->texts >= 0 && slot->plan_after >= 0 && (server = fork()) == 0) {
        run_branch_serve(snapshots, slot, parent);
    }
    slot->server = server;
    slot->alive = server > 0 ? (int)syscall(SYS_pidfd_open, server, 0) : -1;
    return slot->alive >= 0;
}

/* An orderly end lets this process count the CPU time of all others. */
static void
stop_server(RunSlot *slot)
{
    struct pollfd ended = {.fd = slot->alive, .events = POLLIN};

    if (slot->server > 0) {
        if (slot->alive < 0 || poll(&ended, 1, CLOSING_MS) <= 0) {
            kill(slot->server, SIGKILL);
        }
        while (waitpid(slot->server, NULL, 0) < 0 && errno == EINTR) {
        }
    }
    close(slot->alive);
    close(slot->texts);
    close(slot->plan_after);
}

static RunSnapshots *
make(const Scenario *scenario, const RunOptions *options, unsigned jobs,
     unsigned variants)
{
    unsigned count = MIN((jobs ?: pool_cores()) * variants, SLOTS_MAX);
    uint64_t bytes_max = 0;
    RunSnapshots *snapshots;

    g_assert(variants > 0);
    if (!suits(scenario, options) || !read_bytes_max(&bytes_max) ||
        bytes_max == 0) {
        return NULL;
    }
    snapshots = mmap(NULL, size_of(SLOTS_MAX), PROT_READ | PROT_WRITE,
                     MAP_SHARED | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
    if (snapshots == MAP_FAILED) {
        return NULL;
    }
    snapshots->bytes_max = bytes_max;
    snapshots->locks = memfd_create("locks", MFD_CLOEXEC);
    while (snapshots->count < count) {
        RunSlot *slot = &snapshots->slots[snapshots->count];

        if (!start_server(snapshots, slot)) {
            stop_server(slot);
            break;
        }
        snapshots->count++;
    }
    return snapshots;
}

static void
free_snapshots(RunSnapshots *snapshots)
{
    for (unsigned i = 0; i < snapshots->count; i++) {
        RunSlot *slot = &snapshots->slots[i];

        /* A visit takes long, and cannot be cancelled. */
        if (slot->state == RUN_SLOT_ASKED && slot->request.options.visit) {
            kill(slot->server, SIGKILL);
        }
        slot->cancelled = true;
        run_slot_set(slot, RUN_SLOT_CLOSED);
    }
    for (unsigned i = 0; i < snapshots->count; i++) {
        stop_server(&snapshots->slots[i]);
    }
    if (snapshots->bytes_lacking != 0) {
        fprintf(
            stderr,
            "seedbed: some runs were slower, because snapshots need %" PRIu64
            " MiB and may have %" PRIu64 " MiB; use fewer jobs, or raise %s\n",
            snapshots->bytes_lacking >> 20, snapshots->bytes_max >> 20,
            RUN_SNAPSHOTS_MEMORY);
    }
    if (snapshots->losses >= LOSSES_SHOWN) {
        fprintf(stderr,
                "seedbed: %u runs were slower, because snapshots were lost: a "
                "process was killed, or has truncated a mapped file\n",
                snapshots->losses);
    }
    close(snapshots->locks);
    munmap(snapshots, size_of(SLOTS_MAX));
}

__attribute__((constructor)) static void
plug_in(void)
{
    static const RunSnapshotOps ops = {check_limit, resume, make,
                                       free_snapshots};

    run_snapshots_ops = &ops;
}
