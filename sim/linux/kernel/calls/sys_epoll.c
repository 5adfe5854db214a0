/* SPDX-License-Identifier: Apache-2.0 */
/* epoll. As in Linux, a change of a file puts its interest on a list of
 * candidates, and a wait asks only those what they are ready for. */
#include "sim/linux/kernel/base/calls.h"

#define ALWAYS         (EPOLLERR | EPOLLHUP)
#define MODES          (EPOLLET | EPOLLONESHOT | EPOLLEXCLUSIVE | EPOLLWAKEUP)
#define WITH_EXCLUSIVE (EPOLLIN | EPOLLOUT | ALWAYS | (MODES ^ EPOLLONESHOT))
#define NESTING_MAX    4

typedef struct Epoll {
    File file;
    TAILQ_HEAD(, Interest) all, candidates;
} Epoll;

typedef struct Interest {
    FileWatcher watcher;
    Epoll *epoll;
    File *file; /* not kept: the interest ends with it */
    int fd;
    struct epoll_event event;
    bool is_candidate;
    TAILQ_ENTRY(Interest) link, candidate_link;
} Interest;

static void
set_candidate(Interest *interest, bool is_candidate)
{
    Epoll *epoll = interest->epoll;

    assert(!interest->is_candidate || !TAILQ_EMPTY(&epoll->candidates));
    if (is_candidate && !interest->is_candidate) {
        TAILQ_INSERT_TAIL(&epoll->candidates, interest, candidate_link);
    } else if (!is_candidate && interest->is_candidate) {
        TAILQ_REMOVE(&epoll->candidates, interest, candidate_link);
    }
    interest->is_candidate = is_candidate;
}

static void
forget(Interest *interest)
{
    set_candidate(interest, false);
    TAILQ_REMOVE(&interest->epoll->all, interest, link);
    LIST_REMOVE(&interest->watcher, link);
    base_free(interest);
}

/* Wakes one thread. It wakes the next one if it leaves candidates. */
static void
wake_one(Epoll *epoll)
{
    Thread *thread = thread_next_waiter(&epoll->candidates, NULL);

    if (thread != NULL && !TAILQ_EMPTY(&epoll->candidates)) {
        thread_wake_one(thread, THREAD_WOKEN);
    }
}

static void
hear(FileWatcher *watcher, unsigned events)
{
    Interest *interest = (Interest *)watcher;
    Epoll *epoll = interest->epoll;

    if (events == 0) {
        forget(interest);
    } else if ((events & interest->event.events) != 0) {
        set_candidate(interest, true);
        wake_one(epoll);
        descriptor_changed(&epoll->file, POLLIN);
    }
}

static uint32_t
events_of(const Interest *interest)
{
    return descriptor_poll(interest->file) & interest->event.events;
}

static unsigned
epoll_poll(File *file)
{
    Epoll *epoll = (Epoll *)file;
    Interest *interest;

    TAILQ_FOREACH (interest, &epoll->candidates, candidate_link) {
        if (events_of(interest) != 0) {
            break;
        }
    }
    return interest != NULL ? POLLIN : 0;
}

static void
epoll_free(File *file)
{
    Epoll *epoll = (Epoll *)file;

    while (!TAILQ_EMPTY(&epoll->all)) {
        forget(TAILQ_FIRST(&epoll->all));
    }
    base_free(epoll);
}

static const FileKind epoll_kind = {
    .name = "anon_inode:[eventpoll]", .poll = epoll_poll, .free = epoll_free};

static Epoll *
epoll_of(int fd)
{
    File *file = descriptor_get(fd);

    if (file->kind != &epoll_kind) {
        user_fail(EINVAL);
    }
    return (Epoll *)file;
}

long
sys_epoll_create1(int flags)
{
    Epoll *epoll;

    if ((flags & ~O_CLOEXEC) != 0) {
        return -EINVAL;
    }
    epoll = descriptor_file(&epoll_kind, sizeof *epoll, O_RDWR);
    TAILQ_INIT(&epoll->all);
    TAILQ_INIT(&epoll->candidates);
    return descriptor_add(&epoll->file, flags);
}

long
sys_epoll_create(int size)
{
    return size > 0 ? sys_epoll_create1(0) : -EINVAL;
}

static Interest *
find(const Epoll *epoll, const File *file, int fd)
{
    FileWatcher *watcher;

    LIST_FOREACH (watcher, &file->watchers, link) {
        Interest *interest = (Interest *)watcher;

        if (watcher->hear == hear && interest->epoll == epoll &&
            interest->fd == fd) {
            return interest;
        }
    }
    return NULL;
}

/* Returns true if @file leads to @epoll, or to too many nested epolls. */
static bool
makes_loop(const Epoll *epoll, const File *file, int depth)
{
    const Interest *interest;

    if (file->kind != &epoll_kind) {
        return false;
    }
    TAILQ_FOREACH (interest, &((const Epoll *)file)->all, link) {
        if (depth == NESTING_MAX ||
            makes_loop(epoll, interest->file, depth + 1)) {
            return true;
        }
    }
    return file == &epoll->file;
}

long
sys_epoll_ctl(int epoll_fd, int operation, int fd,
              const struct epoll_event *event)
{
    struct epoll_event wanted =
        operation != EPOLL_CTL_DEL ? USER_GET(event) : (struct epoll_event){0};
    File *file = descriptor_get(fd);
    Epoll *epoll = epoll_of(epoll_fd);
    Interest *interest = find(epoll, file, fd);

    if (file->kind->poll == NULL) {
        return -EPERM;
    }
    if (file == &epoll->file || operation < EPOLL_CTL_ADD ||
        operation > EPOLL_CTL_MOD) {
        return -EINVAL;
    }
    if ((operation == EPOLL_CTL_ADD) != (interest == NULL)) {
        return interest != NULL ? -EEXIST : -ENOENT;
    }
    if (operation == EPOLL_CTL_DEL) {
        forget(interest);
        return 0;
    }
    if (interest != NULL
            ? (wanted.events | interest->event.events) & EPOLLEXCLUSIVE
            : (wanted.events & EPOLLEXCLUSIVE) &&
                  (file->kind == &epoll_kind ||
                   (wanted.events & ~WITH_EXCLUSIVE))) {
        return -EINVAL;
    }
    if (interest == NULL) {
        if (makes_loop(epoll, file, 0)) {
            return -ELOOP;
        }
        interest = base_new(Interest);
        *interest = (Interest){
            .watcher.hear = hear, .epoll = epoll, .file = file, .fd = fd};
        LIST_INSERT_HEAD(&file->watchers, &interest->watcher, link);
        TAILQ_INSERT_TAIL(&epoll->all, interest, link);
    }
    interest->event = wanted;
    interest->event.events |= ALWAYS;
    if (events_of(interest) != 0) {
        hear(&interest->watcher, ALWAYS);
    }
    return 0;
}

/* Reports candidates that are ready. Those that stay candidates go to the
 * back. */
static int
collect(Epoll *epoll, struct epoll_event *out, int most)
{
    Interest *first_kept = NULL, *interest;
    int count = 0;

    while (count < most &&
           (interest = TAILQ_FIRST(&epoll->candidates)) != NULL &&
           interest != first_kept) {
        struct epoll_event ready = {events_of(interest), interest->event.data};

        if (ready.events != 0) {
            user_write(out + count++, &ready, sizeof ready);
        }
        set_candidate(interest, false);
        if (ready.events != 0 && (interest->event.events & EPOLLONESHOT)) {
            interest->event.events &= MODES;
        } else if (ready.events != 0 && !(interest->event.events & EPOLLET)) {
            set_candidate(interest, true);
            first_kept = first_kept != NULL ? first_kept : interest;
        }
    }
    return count;
}

long
sys_epoll_pwait2(int epoll_fd, struct epoll_event *out, int most,
                 const struct timespec *limit, const Signals *mask, size_t size)
{
    SimTime duration = limit != NULL ? user_timespec(limit) : SIM_NEVER;
    SimTime deadline = thread_after(duration);
    Epoll *epoll = epoll_of(epoll_fd);
    ThreadWoken woken = THREAD_WOKEN;
    int count;

    if (most <= 0) {
        return -EINVAL;
    }
    thread_block_during_call(mask, size);
    while ((count = collect(epoll, out, most)) == 0 && woken == THREAD_WOKEN &&
           duration != 0) {
        woken = thread_wait(&epoll->candidates, deadline);
    }
    wake_one(epoll);
    return count == 0 && woken == THREAD_INTERRUPTED ? -EINTR : count;
}

long
sys_epoll_pwait(int epoll, struct epoll_event *out, int most, int limit_ms,
                const Signals *mask, size_t size)
{
    struct timespec limit = user_as_timespec((SimTime)limit_ms * SIM_MS);

    return sys_epoll_pwait2(epoll, out, most, limit_ms < 0 ? NULL : &limit,
                            mask, size);
}

long
sys_epoll_wait(int epoll, struct epoll_event *out, int most, int limit_ms)
{
    return sys_epoll_pwait(epoll, out, most, limit_ms, NULL, 0);
}
