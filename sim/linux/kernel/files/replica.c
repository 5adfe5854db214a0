/* SPDX-License-Identifier: Apache-2.0 */
/* A call changes its own replica, and the volume's operations describe that for
 * the others. Reading needs no message.
 *
 * Changes need the right to write. Releases of locks do not, and neither do
 * changes of a file that this replica holds, because they cannot conflict. */
#include "sim/linux/kernel/files/replica.h"

#include "sim/linux/kernel/base/real_file.h"
#include "sim/linux/kernel/files/content.h"
#include "sim/linux/kernel/files/host_view.h"
#include "sim/linux/kernel/files/inotify.h"
#include "sim/linux/kernel/files/mapped_file.h"
#include "sim/linux/kernel/files/naming.h"
#include "sim/linux/kernel/files/sys_lock.h"
#include "sim/linux/kernel/files/volume_log.h"

#define BUCKETS      4096u
#define CAPACITY     ((uint64_t)64 << 30)
#define FIRST_DEVICE 0xfd00u
#define COPY_SIZE    ((size_t)64 << 10)
/* Identifies a replica among those of all hosts. */
#define AUTHOR(host, replica) ((uint32_t)(host) << 16 | (replica))

/* The comments name the payload. */
typedef enum ChangeKind {
    CHANGE_FIND = 1, /* the name of one of the first files, at its first use */
    CHANGE_LOCKS,    /* the result of sys_lock_export() */
    CHANGE_HOLD,
    CHANGE_LET_GO,
    CHANGE_CLOSE,
    CHANGE_UNLINK, /* the name */
    /* These also set the attributes. */
    CHANGE_LINK,     /* the name, and the target of a symbolic link */
    CHANGE_RENAME,   /* the new name and the old one */
    CHANGE_EXCHANGE, /* both names */
    CHANGE_WRITE,    /* the bytes */
    CHANGE_SIZE,
    CHANGE_ATTRIBUTES, /* the extended attributes */
} ChangeKind;

typedef struct Change {
    uint16_t kind, replica;
    uint32_t payload_size;
    ino_t inode, folder, old_folder;
    uint64_t offset, size;
    SimTime accessed, modified, changed;
    mode_t mode;
    uint32_t user, group; /* MOUNT_UNSET: see first_owner() */
    uint32_t device;
    char payload[];
} Change;

/* An inode that the log has named. It has no reference. */
typedef struct Known {
    Inode *inode;
    uint32_t holder; /* AUTHOR() of another replica that holds it, or 0 */
    bool held_here;
    struct Known *next;
} Known;

typedef struct Replica {
    Volume volume;
    VolumeLog *log;
    unsigned number; /* of the volume */
    uint16_t id;     /* within this kernel */
    ino_t last_inode;
    Known *buckets[BUCKETS];
    struct Replica *next;
} Replica;

static Replica *replicas;
static bool applying; /* the other replicas know the current change */

static Replica *
replica_of(const Inode *inode)
{
    return (Replica *)inode->volume;
}

/* Returns a pointer to NULL if the inode @number is not known. */
static Known **
slot(Replica *replica, ino_t number)
{
    Known **at = &replica->buckets[number % BUCKETS];

    while (*at != NULL && (*at)->inode->number != number) {
        at = &(*at)->next;
    }
    return at;
}

static Known *
known_of(const Inode *inode)
{
    return *slot(replica_of(inode), inode->number);
}

static Known *
remember(Inode *inode)
{
    Known **at = slot(replica_of(inode), inode->number);

    assert(*at == NULL);
    *at = base_new(Known);
    (*at)->inode = inode;
    return *at;
}

static void
freed(const Inode *inode)
{
    Known **at = slot(replica_of(inode), inode->number), *known = *at;

    if (known != NULL) {
        sys_lock_drop_foreign(known->inode, 0, UINT32_MAX);
        *at = known->next;
        base_free(known);
    }
}

_Noreturn static void
refuse(const Inode *inode, uint32_t other)
{
    char path[PATH_MAX];

    inode_path(inode, path);
    border_defeat(MAILBOX_DEFEAT_UNSUPPORTED, 0,
                  "a volume cannot share the %s %s, which node %u also uses",
                  S_ISSOCK(inode->mode)   ? "Unix socket"
                  : S_ISFIFO(inode->mode) ? "named pipe"
                                          : "memory-mapped file",
                  path, other >> 16);
}

static void
insist(bool good, const char *name)
{
    if (!good) {
        border_defeat(MAILBOX_DEFEAT_LIMIT, 0,
                      "the file %s of a shared volume is too large, cannot be "
                      "read, or has changed on this machine",
                      name);
    }
}

static long
load(Inode *inode)
{
    const Known *known = known_of(inode);

    if (!applying && known != NULL && known->holder != 0 &&
        !thread_current->process->is_visitor) {
        refuse(inode, known->holder);
    }
    return 0;
}

/* Each replica copies the bytes by itself, so the log does not have them. */
static long
copy_up(Inode *inode, bool empties)
{
    bool was_applying = applying;
    Inode original;
    void *buffer;

    if (!S_ISREG(inode->mode) || inode->host_path == NULL) {
        return 0;
    }
    insist(empties || inode->real >= 0 || host_view_open(inode) == 0,
           inode->name);
    original = *inode;
    inode->host_path = NULL;
    inode->real = -1;
    inode->original = false;
    buffer = base_alloc(COPY_SIZE);
    applying = true;
    for (uint64_t at = 0; !empties && at < original.size; at += COPY_SIZE) {
        long size = (long)MIN(COPY_SIZE, original.size - at);
        UserBytes to = user_bytes(buffer, (size_t)size), from = to;

        insist(content_read(&original, &to, at) == size &&
                   content_write(inode, &from, at) == size,
               inode->name);
    }
    applying = was_applying;
    inode->mode = original.mode;
    inode->modified = original.modified;
    inode->changed = original.changed;
    if (original.real >= 0) {
        real_file_close(original.real);
    }
    base_free(original.host_path);
    base_free(buffer);
    return 0;
}

static Lookup
place_of(Replica *replica, ino_t folder, const char *name)
{
    const Known *known = *slot(replica, folder);
    Lookup place = {0};

    assert(known != NULL);
    place.folder = known->inode;
    place.inode = inode_find(place.folder, name);
    base_format(place.name, sizeof place.name, "%s", name);
    return place;
}

/* Returns the inode that the entry names now, or NULL. */
static Inode *
apply_to_entry(Replica *replica, const Change *change, Inode *inode)
{
    const char *second = change->payload + strlen(change->payload) + 1;
    Lookup place = place_of(replica, change->folder, change->payload), old;

    if (change->kind == CHANGE_FIND) {
        insist(place.inode != NULL, place.name);
        assert(place.inode != NULL && place.inode->number == change->inode);
        return inode ?: remember(place.inode)->inode;
    }
    if (change->kind == CHANGE_UNLINK) {
        naming_drop(&place);
        inode = NULL;
    } else if (change->kind == CHANGE_LINK) {
        insist(place.inode == NULL, place.name);
        if (inode == NULL) {
            inode = inode_new(&replica->volume, change->mode);
            inode->number = ++replica->last_inode;
            assert(inode->number == change->inode);
            inode->created = change->changed;
            inode->target = S_ISLNK(inode->mode) ? base_strdup(second) : NULL;
            remember(inode);
        }
        naming_add(&place, inode);
    } else {
        old = place_of(replica, change->old_folder, second);
        assert(inode != NULL && old.inode == inode);
        naming_move(&old, &place, change->kind == CHANGE_EXCHANGE);
        old.folder->modified = old.folder->changed = change->changed;
    }
    place.folder->modified = place.folder->changed = change->changed;
    return inode;
}

static void
apply_to_inode(Known *known, const Change *change, uint32_t author)
{
    UserBytes bytes = user_bytes(change->payload, change->payload_size);
    Inode *inode = known->inode;

    switch (change->kind) {
    case CHANGE_LOCKS:
        sys_lock_import(inode, author, change->payload, change->payload_size);
        break;
    case CHANGE_HOLD:
        if (known->held_here || inode->mappings > 0) {
            refuse(inode, author);
        }
        known->holder = author;
        break;
    case CHANGE_LET_GO:
        known->holder = 0;
        break;
    case CHANGE_CLOSE:
        inotify_file(inode, IN_CLOSE_WRITE);
        break;
    case CHANGE_ATTRIBUTES:
        fifo_clear(&inode->attributes);
        fifo_push(&inode->attributes, change->payload, change->payload_size);
        inotify_file(inode, IN_ATTRIB);
        break;
    default:
        assert(change->kind == CHANGE_WRITE || change->kind == CHANGE_SIZE);
        /* A mapping of the original would not show the change. */
        if (known->held_here || (inode->host_path && inode->mappings > 0)) {
            refuse(inode, author);
        }
        copy_up(inode, change->kind == CHANGE_SIZE && change->size == 0);
        if (change->kind == CHANGE_WRITE) {
            insist(content_write(inode, &bytes, change->offset) ==
                       change->payload_size,
                   inode->name);
        } else {
            content_resize(inode, change->size);
            inotify_file(inode, IN_MODIFY);
        }
    }
}

/* Returns the user or group with which a file of the host begins. @initial is
 * that of the node's command. */
static uint32_t
first_owner(const Inode *inode, uint32_t initial)
{
    return inode->bind != NULL ? INODE_ANYONE : initial;
}

static void
apply(Replica *replica, const MountPacket *packet)
{
    const Change *change = (const void *)(packet + 1);
    /* A removed file is known only where it is still open. */
    Known *known = *slot(replica, change->inode);
    Inode *inode = known != NULL ? known->inode : NULL;

    if (change->folder != 0) {
        inode = apply_to_entry(replica, change, inode);
    } else if (known != NULL) {
        apply_to_inode(known, change, AUTHOR(packet->host, change->replica));
    }
    if (inode != NULL && change->kind >= CHANGE_LINK) {
        inode->accessed = change->accessed;
        inode->modified = change->modified;
        inode->changed = change->changed;
        inode->mode = change->mode;
        inode->device = change->device;
        inode->user = change->user != MOUNT_UNSET
                          ? change->user
                          : first_owner(inode, credentials_initial.user.files);
        inode->group =
            change->group != MOUNT_UNSET
                ? change->group
                : first_owner(inode, credentials_initial.group.files);
    }
}

static void
forget_host(Replica *replica, NodeId host)
{
    for (unsigned i = 0; i < BUCKETS; i++) {
        for (Known *known = replica->buckets[i]; known; known = known->next) {
            sys_lock_drop_foreign(known->inode, AUTHOR(host, 0),
                                  AUTHOR(host, UINT16_MAX));
            known->holder = known->holder >> 16 == host ? 0 : known->holder;
        }
    }
}

/* Applies @packet to this kernel's replicas of its volume, except @author. */
static void
apply_to_others(const MountPacket *packet, const Replica *author)
{
    assert(!applying);
    applying = true;
    for (Replica *one = replicas; one != NULL; one = one->next) {
        if (one->number != packet->volume || one == author) {
            continue;
        }
        if (packet->kind == MOUNT_GONE) {
            forget_host(one, packet->host);
        } else {
            apply(one, packet);
        }
    }
    applying = false;
}

static void
apply_to_all(const MountPacket *packet)
{
    apply_to_others(packet, NULL);
}

/* Completes @change and logs it. A file from O_TMPFILE is left out until it has
 * a name. The payload of CHANGE_WRITE comes from the file. */
static void
publish(const Inode *inode, Change change, const void *payload, size_t size)
{
    Replica *replica = replica_of(inode);
    const Known *known = known_of(inode);
    MountPacket *packet;
    Change *out;

    if (applying || known == NULL) {
        return;
    }
    packet = volume_log_append(replica->log, sizeof change + size);
    out = memcpy(packet + 1, &change, sizeof change);
    out->replica = replica->id;
    out->payload_size = (uint32_t)size;
    out->inode = inode->number;
    out->size = inode->size;
    out->accessed = inode->accessed;
    out->modified = inode->modified;
    out->changed = inode->changed;
    out->mode = inode->mode;
    out->device = (uint32_t)inode->device;
    out->user = inode->declared &&
                        inode->user ==
                            first_owner(inode, credentials_initial.user.files)
                    ? MOUNT_UNSET
                    : inode->user;
    out->group = inode->declared &&
                         inode->group ==
                             first_owner(inode, credentials_initial.group.files)
                     ? MOUNT_UNSET
                     : inode->group;
    if (change.kind == CHANGE_WRITE) {
        UserBytes room = user_bytes(out->payload, size);

        content_read(known->inode, &room, change.offset);
    } else if (size > 0) {
        memcpy(out->payload, payload, size);
    }
    apply_to_others(packet, replica);
}

/* If @inode is one of the first files, lets the other replicas find it while it
 * still has its first name. */
static void
introduce(Inode *inode)
{
    if (inode->links > 0 && known_of(inode) == NULL) {
        introduce(inode->parent);
        remember(inode);
        publish(inode, (Change){CHANGE_FIND, .folder = inode->parent->number},
                inode->name, strlen(inode->name) + 1);
    }
}

static bool
claim(Inode *inode)
{
    if (applying) {
        return false;
    }
    if (volume_log_claim(replica_of(inode)->log)) {
        return true;
    }
    introduce(inode);
    return false;
}

static void
hold(Inode *inode)
{
    Known *known;

    load(inode);
    introduce(inode);
    known = known_of(inode);
    if (known != NULL && !known->held_here) {
        known->held_here = true;
        publish(inode, (Change){.kind = CHANGE_HOLD}, NULL, 0);
    }
}

static void
written(Inode *inode, uint64_t start, uint64_t end)
{
    for (; start < end; start += CONTENT_WRITE_MAX) {
        publish(inode, (Change){CHANGE_WRITE, .offset = start}, NULL,
                MIN(end - start, CONTENT_WRITE_MAX));
    }
}

static void
resized(const Inode *inode)
{
    publish(inode, (Change){.kind = CHANGE_SIZE}, NULL, 0);
}

static void
touched(const Inode *inode, SimTime before)
{
    (void)before;
    resized(inode);
}

static void
changed(const Inode *inode)
{
    publish(inode, (Change){.kind = CHANGE_ATTRIBUTES},
            fifo_bytes(&inode->attributes), inode->attributes.size);
}

static void
locked(const Inode *inode)
{
    Fifo locks = {0};

    sys_lock_export(inode, &locks);
    publish(inode, (Change){.kind = CHANGE_LOCKS}, fifo_bytes(&locks),
            locks.size);
    fifo_clear(&locks);
}

static void
named(const Lookup *place, const Lookup *from)
{
    Inode *inode = inode_entry(place->folder, place->name);
    bool is_new = inode != NULL && known_of(inode) == NULL;
    Change change = {inode != NULL ? CHANGE_LINK : CHANGE_UNLINK,
                     .folder = place->folder->number};
    const char *second = inode != NULL ? inode->target ?: "" : "";
    Fifo names = {0};

    if (from != NULL) {
        change.kind = inode_entry(from->folder, from->name) != NULL
                          ? CHANGE_EXCHANGE
                          : CHANGE_RENAME;
        change.old_folder = from->folder->number;
        second = from->name;
    }
    if (is_new) {
        assert(!applying && from == NULL);
        inode->number = ++replica_of(inode)->last_inode;
        remember(inode);
    }
    fifo_push(&names, place->name, strlen(place->name) + 1);
    fifo_push(&names, second, strlen(second) + 1);
    publish(inode ?: place->folder, change, fifo_bytes(&names), names.size);
    fifo_clear(&names);
    if (is_new && inode->opens > 0) { /* from O_TMPFILE */
        written(inode, 0, inode->size);
        changed(inode);
        locked(inode);
    }
}

/* A mapping keeps its file open. */
static void
closed(Inode *inode, int flags)
{
    Known *known = known_of(inode);

    if (known != NULL && known->held_here && inode->opens == 1 &&
        !S_ISSOCK(inode->mode)) {
        while (!mapped_file_flush_some(inode)) {
        }
        known->held_here = false;
        publish(inode, (Change){.kind = CHANGE_LET_GO}, NULL, 0);
    }
    if ((flags & O_ACCMODE) != O_RDONLY) {
        publish(inode, (Change){.kind = CHANGE_CLOSE}, NULL, 0);
    }
}

Inode *
replica_new(unsigned number, const char *name)
{
    static const VolumeOperations operations = {
        .load = load,
        .copy_up = copy_up,
        .claim = claim,
        .hold = hold,
        .named = named,
        .changed = changed,
        .written = written,
        .resized = resized,
        .touched = touched,
        .locked = locked,
        .closed = closed,
        .freed = freed,
    };
    Replica *replica = base_new(Replica);
    Inode *top = inode_add_fixed(NULL, "", &replica->volume, S_IFDIR | 0755);

    replica->volume =
        (Volume){&operations, CAPACITY, .device = FIRST_DEVICE + number};
    replica->log = volume_log_get(number, name, apply_to_all);
    replica->number = number;
    replica->id = (uint16_t)(replicas != NULL ? replicas->id + 1 : 0);
    /* Sockets are found by these numbers, so no other volume may have them. */
    top->number = replica->last_inode = (ino_t)(number + 1) << 32;
    replica->next = replicas;
    replicas = replica;
    return remember(top)->inode;
}
