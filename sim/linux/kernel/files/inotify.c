/* SPDX-License-Identifier: Apache-2.0 */
/* Watches and their queues of events, as in inotify(7). */
#include "sim/linux/kernel/files/inotify.h"

#include <sys/ioctl.h>
#include <unistd.h>

#include "sim/linux/kernel/base/calls.h"

#define FLAGS                                                                  \
    (IN_UNMOUNT | IN_Q_OVERFLOW | IN_IGNORED | IN_ONLYDIR | IN_DONT_FOLLOW |   \
     IN_EXCL_UNLINK | IN_MASK_CREATE | IN_MASK_ADD | IN_ISDIR | IN_ONESHOT)

typedef struct Queue {
    File file;
    Fifo events;
    unsigned count, count_max; /* of events */
    int watch_count;
    size_t last_size; /* of the newest event */
    int last_id;
    LIST_ENTRY(Queue) link;
} Queue;

typedef struct Watch {
    Queue *queue;
    Inode *inode; /* owned */
    int id;
    uint32_t mask;
    LIST_ENTRY(Watch) of_inode, of_all;
} Watch;

int inotify_events_max = 16384, inotify_queues_max = 128,
    inotify_watches_max = 65536;
static LIST_HEAD(, Queue) queues;
static LIST_HEAD(, Watch) watches;

/* Visits a list of watches. The current one may be removed. */
#define EACH_WATCH(list, link)                                                 \
    Watch *watch = LIST_FIRST(list), *next;                                    \
    watch != NULL && (next = LIST_NEXT(watch, link), true);                    \
    watch = next

/* Queues an event, unless it equals the newest one. */
static void
push(const Watch *watch, uint32_t mask, uint32_t cookie, const char *name)
{
    struct inotify_event event = {.wd = -1, .mask = IN_Q_OVERFLOW};
    char bytes[sizeof event + NAME_MAX + 1] = {0};
    size_t length = strlen(name), size;
    Queue *queue = watch->queue;

    if (queue->count < queue->count_max) {
        event = (struct inotify_event){
            watch->id, mask, cookie,
            (uint32_t)roundup(length + (length > 0), sizeof event)};
        memcpy(bytes + sizeof event, name, length + 1);
    }
    memcpy(bytes, &event, sizeof event);
    size = sizeof event + event.len;
    if (queue->count == 0 || size != queue->last_size ||
        memcmp(fifo_bytes(&queue->events) + queue->events.size - size, bytes,
               size) != 0) {
        fifo_push(&queue->events, bytes, size);
        queue->last_size = size;
        queue->count++;
        descriptor_changed(&queue->file, POLLIN);
    }
}

static void
end_watch(Watch *watch)
{
    push(watch, IN_IGNORED, 0, "");
    LIST_REMOVE(watch, of_inode);
    LIST_REMOVE(watch, of_all);
    watch->queue->watch_count--;
    inode_unref(watch->inode);
    base_free(watch);
}

/* With IN_EXCL_UNLINK, @event is about a file that has lost its name. */
static void
offer(Watch *watch, uint32_t event, uint32_t cookie, const char *name)
{
    if ((watch->mask & event & IN_ALL_EVENTS) &&
        !(watch->mask & event & IN_EXCL_UNLINK)) {
        push(watch, event & ~(uint32_t)IN_EXCL_UNLINK, cookie, name);
        if (watch->mask & IN_ONESHOT) {
            end_watch(watch);
        }
    }
}

static void
report(Inode *watched, uint32_t event, uint32_t cookie, const char *name)
{
    for (EACH_WATCH(&watched->watches, of_inode)) {
        offer(watch, event, cookie, name);
    }
}

static uint32_t
type_flag(const Inode *inode)
{
    return S_ISDIR(inode->mode) ? IN_ISDIR : 0;
}

/* An open file does not know by which of several links it was opened. So each
 * folder with a link hears of it. */
static void
report_to_all_folders(const Inode *inode, uint32_t event)
{
    for (EACH_WATCH(&watches, of_all)) {
        for (unsigned i = 0; i < watch->inode->entry_count; i++) {
            if (watch->inode->entries[i].inode == inode) {
                offer(watch, event, 0, watch->inode->entries[i].name);
                break;
            }
        }
    }
}

void
inotify_file(Inode *inode, uint32_t event)
{
    if (LIST_EMPTY(&watches)) {
        return;
    }
    event |= type_flag(inode) | (inode->links == 0 ? IN_EXCL_UNLINK : 0);
    if (inode->parent != NULL && inode->parent->volume == inode->volume) {
        if (inode->links > (inode_entry(inode->parent, inode->name) == inode)) {
            report_to_all_folders(inode, event);
        } else {
            report(inode->parent, event, 0, inode->name);
        }
    }
    report(inode, event, 0, "");
}

void
inotify_entry(const Lookup *place, const Inode *inode, uint32_t event)
{
    report(place->folder, event | type_flag(inode), 0, place->name);
}

void
inotify_release(Inode *inode)
{
    if (inode->links == 0 && inode->opens == 0) {
        report(inode, IN_DELETE_SELF, 0, "");
        for (EACH_WATCH(&inode->watches, of_inode)) {
            end_watch(watch);
        }
    }
}

void
inotify_links(Inode *inode)
{
    if (!S_ISDIR(inode->mode)) {
        report(inode, IN_ATTRIB, 0, "");
    }
    inotify_release(inode);
}

void
inotify_move(const Lookup *from, const Lookup *to, Inode *replaced)
{
    static uint32_t cookie;
    uint32_t type = type_flag(from->inode);

    report(from->folder, IN_MOVED_FROM | type, ++cookie, from->name);
    report(to->folder, IN_MOVED_TO | type, cookie, to->name);
    if (replaced != NULL) {
        report(replaced, IN_ATTRIB | type, 0, "");
    }
    report(from->inode, IN_MOVE_SELF, 0, "");
    if (replaced != NULL) {
        inotify_release(replaced);
    }
}

static long
queue_read(File *file, UserBytes *to, off_t offset)
{
    Queue *queue = (Queue *)file;
    long done = 0;

    assert(offset == -1);
    for (; queue->count > 0; queue->count--) {
        const struct inotify_event *event =
            (const void *)fifo_bytes(&queue->events);
        size_t size = sizeof *event + event->len;

        if (size > to->left) {
            return done ?: -EINVAL;
        }
        user_give(to, event, size);
        fifo_drop(&queue->events, size);
        done += (long)size;
    }
    return done ?: -EAGAIN;
}

static unsigned
queue_poll(File *file)
{
    return ((Queue *)file)->count > 0 ? POLLIN : 0;
}

static long
queue_ioctl(File *file, unsigned request, void *argument)
{
    if (request != FIONREAD) {
        return -ENOTTY;
    }
    USER_PUT((int *)argument, (int)((Queue *)file)->events.size);
    return 0;
}

static void
queue_free(File *file)
{
    file->flags &= ~O_ASYNC;
    for (EACH_WATCH(&watches, of_all)) {
        if (&watch->queue->file == file) {
            end_watch(watch);
        }
    }
    LIST_REMOVE((Queue *)file, link);
    fifo_clear(&((Queue *)file)->events);
    base_free(file);
}

static const FileKind kind = {.name = "anon_inode:inotify",
                              .read = queue_read,
                              .poll = queue_poll,
                              .ioctl = queue_ioctl,
                              .free = queue_free};

/* Returns how many queues @user has, or how many watches. */
static int
count_of(unsigned user, bool of_watches)
{
    const Queue *queue;
    int count = 0;

    LIST_FOREACH (queue, &queues, link) {
        if (queue->file.user == user) {
            count += of_watches ? queue->watch_count : 1;
        }
    }
    return count;
}

long
sys_inotify_init1(int flags)
{
    Queue *queue;

    if ((flags & ~(IN_CLOEXEC | IN_NONBLOCK)) != 0) {
        return -EINVAL;
    }
    queue = descriptor_file(&kind, sizeof *queue, flags);
    queue->count_max = (unsigned)inotify_events_max;
    LIST_INSERT_HEAD(&queues, queue, link);
    if (count_of(queue->file.user, false) > inotify_queues_max) {
        descriptor_unref(&queue->file);
        return -EMFILE;
    }
    return descriptor_add(&queue->file, flags);
}

long
sys_inotify_init(void)
{
    return sys_inotify_init1(0);
}

long
sys_inotify_add_watch(int fd, const char *path, uint32_t flags)
{
    Queue *queue = (Queue *)descriptor_get(fd);
    Lookup found;
    Watch *watch;

    if (queue->file.kind != &kind || flags == 0 ||
        (flags & ~(IN_ALL_EVENTS | FLAGS)) != 0 ||
        ((flags & IN_MASK_ADD) && (flags & IN_MASK_CREATE))) {
        return -EINVAL;
    }
    lookup_existing(AT_FDCWD, path,
                    flags & IN_DONT_FOLLOW ? AT_SYMLINK_NOFOLLOW : 0, &found);
    if ((flags & IN_ONLYDIR) && !S_ISDIR(found.inode->mode)) {
        return -ENOTDIR;
    }
    if (inode_permits(found.inode, R_OK) != 0) {
        return -EACCES;
    }
    LIST_FOREACH (watch, &found.inode->watches, of_inode) {
        if (watch->queue == queue && (flags & IN_MASK_CREATE)) {
            return -EEXIST;
        }
        if (watch->queue == queue) {
            watch->mask = flags | (flags & IN_MASK_ADD ? watch->mask : 0);
            return watch->id;
        }
    }
    if (count_of(queue->file.user, true) >= inotify_watches_max) {
        return -ENOSPC;
    }
    queue->watch_count++;
    watch = base_new(Watch);
    *watch =
        (Watch){queue, inode_ref(found.inode), ++queue->last_id, .mask = flags};
    LIST_INSERT_HEAD(&found.inode->watches, watch, of_inode);
    LIST_INSERT_HEAD(&watches, watch, of_all);
    return watch->id;
}

long
sys_inotify_rm_watch(int fd, int id)
{
    const File *file = descriptor_get(fd);

    for (EACH_WATCH(&watches, of_all)) {
        if (&watch->queue->file == file && watch->id == id) {
            end_watch(watch);
            return 0;
        }
    }
    return -EINVAL;
}
