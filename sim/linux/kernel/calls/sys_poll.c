/* SPDX-License-Identifier: Apache-2.0 */
/* poll() and select(). A call watches its own files, and looks at all of them
 * when one has changed. */
#include "sim/linux/kernel/base/calls.h"

#define SELECT_WORDS 1024u /* for 65,536 descriptors */

typedef struct Entry {
    FileWatcher watcher;
    struct Poller *poller; /* NULL unless the watcher is in use */
    int fd;
    unsigned wanted, found;
} Entry;

/* The state of one call. */
typedef struct Poller {
    size_t count;
    Entry entries[];
} Poller;

static void
unwatch(Entry *entry)
{
    if (entry->poller != NULL) {
        LIST_REMOVE(&entry->watcher, link);
        entry->poller = NULL;
    }
}

static void
hear(FileWatcher *watcher, unsigned events)
{
    if (events == 0) {
        unwatch((Entry *)watcher);
    } else {
        thread_wake(((Entry *)watcher)->poller);
    }
}

static void
poller_free(void *object)
{
    Poller *poller = object;

    for (size_t i = 0; i < poller->count; i++) {
        unwatch(&poller->entries[i]);
    }
    base_free(poller);
}

static Poller *
poller_new(size_t room)
{
    Poller *poller = base_alloc(sizeof *poller + room * sizeof(Entry));

    descriptor_defer(poller_free, poller);
    return poller;
}

/* Waits for events. Returns the number of entries that have some, or -EINTR. */
static long
await_events(Poller *poller, SimTime deadline)
{
    for (ThreadWoken woken = THREAD_WOKEN;;
         woken = thread_wait(poller, deadline)) {
        long ready = 0;

        for (size_t i = 0; i < poller->count; i++) {
            Entry *one = &poller->entries[i];
            File *file = descriptor_peek(thread_current->process, one->fd);

            one->found = file != NULL   ? descriptor_poll(file) & one->wanted
                         : one->fd >= 0 ? POLLNVAL
                                        : 0;
            ready += one->found != 0;
            unwatch(one);
            if (file != NULL && ready == 0 && deadline > border_now) {
                one->poller = poller;
                one->watcher.hear = hear;
                LIST_INSERT_HEAD(&file->watchers, &one->watcher, link);
            }
        }
        if (ready > 0 || woken != THREAD_WOKEN) {
            return ready == 0 && woken == THREAD_INTERRUPTED ? -EINTR : ready;
        }
    }
}

static SimTime
left_until(SimTime deadline)
{
    return deadline - MIN(deadline, border_now);
}

/* Stores the time until @deadline, unless @limit is NULL or read-only. */
static void
put_left(struct timespec *limit, SimTime deadline)
{
    struct timespec left = user_as_timespec(left_until(deadline));

    if (limit != NULL) {
        user_try_copy(limit, &left, sizeof left);
    }
}

static long
poll_until(struct pollfd *fds, size_t count, SimTime deadline)
{
    Poller *poller;
    long ready;

    if (count > thread_current->process->limits[RLIMIT_NOFILE].rlim_cur) {
        return -EINVAL;
    }
    poller = poller_new(count);
    for (size_t i = 0; i < count; i++) {
        struct pollfd one = USER_GET(fds + i);

        poller->entries[poller->count++] = (Entry){
            .fd = one.fd, .wanted = (unsigned)(one.events | POLLERR | POLLHUP)};
    }
    ready = await_events(poller, deadline);
    for (size_t i = 0; i < count; i++) {
        USER_PUT(&fds[i].revents, (short)poller->entries[i].found);
    }
    return ready;
}

long
sys_poll(struct pollfd *fds, size_t count, int limit_ms)
{
    return poll_until(fds, count,
                      limit_ms < 0 ? SIM_NEVER
                                   : thread_after((SimTime)limit_ms * SIM_MS));
}

long
sys_ppoll(struct pollfd *fds, size_t count, struct timespec *limit,
          const Signals *mask, size_t size)
{
    SimTime deadline = user_deadline(limit);
    long ready;

    thread_block_during_call(mask, size);
    ready = poll_until(fds, count, deadline);
    put_left(limit, deadline);
    return ready;
}

static long
select_until(int end, fd_set *const sets[3], SimTime deadline)
{
    static const unsigned events[3] = {POLLIN | POLLHUP | POLLERR,
                                       POLLOUT | POLLERR, POLLPRI};
    size_t words = MIN(howmany((size_t)end, 64), SELECT_WORDS), count = 0;
    uint64_t bits[3][SELECT_WORDS];
    Poller *poller;
    long ready;

    if (end < 0) {
        return -EINVAL;
    }
    end = MIN(end, (int)words * 64);
    for (int i = 0; i < 3; i++) {
        user_read(bits[i], sets[i], sets[i] != NULL ? words * 8 : 0);
        for (int fd = 0; sets[i] != NULL && fd < end; fd++) {
            count += bits[i][fd / 64] >> fd % 64 & 1;
        }
    }
    poller = poller_new(count);
    for (int i = 0; i < 3; i++) {
        for (int fd = 0; sets[i] != NULL && fd < end; fd++) {
            if (bits[i][fd / 64] >> fd % 64 & 1) {
                poller->entries[poller->count++] =
                    (Entry){.fd = fd, .wanted = events[i]};
            }
        }
    }
    ready = await_events(poller, deadline);
    for (int i = 0; i < 3 && ready >= 0; i++) {
        memset(bits[i], 0, words * 8);
        for (Entry *one = poller->entries; one < poller->entries + count;
             one++) {
            if (one->found == POLLNVAL) {
                return -EBADF;
            }
            if (one->found != 0 && one->wanted == events[i]) {
                bits[i][one->fd / 64] |= (uint64_t)1 << one->fd % 64;
            }
        }
        user_write(sets[i], bits[i], sets[i] != NULL ? words * 8 : 0);
    }
    return ready;
}

long
sys_select(int end, fd_set *reads, fd_set *writes, fd_set *errors,
           struct timeval *limit)
{
    SimTime deadline =
        limit != NULL ? thread_after(user_timeval(limit)) : SIM_NEVER;
    long ready =
        select_until(end, (fd_set *[]){reads, writes, errors}, deadline);

    if (limit != NULL) {
        USER_PUT(limit, user_as_timeval(left_until(deadline)));
    }
    return ready;
}

long
sys_pselect6(int end, fd_set *reads, fd_set *writes, fd_set *errors,
             struct timespec *limit, const struct iovec *mask)
{
    SimTime deadline = user_deadline(limit);
    long ready;

    if (mask != NULL) {
        struct iovec signals = USER_GET(mask);

        thread_block_during_call(signals.iov_base, signals.iov_len);
    }
    ready = select_until(end, (fd_set *[]){reads, writes, errors}, deadline);
    put_left(limit, deadline);
    return ready;
}
