/* SPDX-License-Identifier: Apache-2.0 */
/* Objects are few, so a table is a list. */
#include "sim/linux/kernel/calls/ipc.h"

#include <sys/shm.h>

static IpcTable *tables;

time_t
ipc_now(void)
{
    return (time_t)(border_wall() / SIM_S);
}

static bool
is_owner(const struct ipc_perm *rights)
{
    uid_t user = credentials_current()->user.effective;

    return user == rights->uid || user == rights->cuid;
}

static bool
allows(const struct ipc_perm *rights, int access)
{
    int shift = is_owner(rights) ? 6
                : credentials_in_group(rights->gid) ||
                        credentials_in_group(rights->cgid)
                    ? 3
                    : 0;

    return (access & 7 & ~((int)rights->mode >> shift)) == 0 ||
           credentials_capable(CAP_IPC_OWNER);
}

void *
ipc_find(const IpcTable *table, int id, int access)
{
    IpcObject *object = LIST_FIRST(&table->objects);

    while (object != NULL && object->id != id) {
        object = LIST_NEXT(object, link);
    }
    if (object == NULL || !allows(&object->rights, access)) {
        user_fail(object == NULL ? EINVAL : EACCES);
    }
    return object;
}

long
ipc_get(IpcTable *table, int key, size_t size, int flags)
{
    const Credentials *self = credentials_current();
    IpcObject *object;

    LIST_FOREACH (object, &table->objects, link) {
        if (key != IPC_PRIVATE && object->rights.__key == key) {
            return (flags & IPC_CREAT) && (flags & IPC_EXCL) ? -EEXIST
                   : size > object->size                     ? -EINVAL
                   : allows(&object->rights, flags | flags >> 3 | flags >> 6)
                       ? object->id
                       : -EACCES;
        }
    }
    if (key != IPC_PRIVATE && !(flags & IPC_CREAT)) {
        return -ENOENT;
    }
    if (size == 0 || table->room == 0) {
        return size == 0 ? -EINVAL : -ENOSPC;
    }
    object = table->create(size, flags);
    if (table->next_id == 0) {
        table->next = tables;
        tables = table;
    }
    object->id = table->next_id++;
    object->size = size;
    object->rights.__key = key;
    object->rights.uid = object->rights.cuid = self->user.effective;
    object->rights.gid = object->rights.cgid = self->group.effective;
    object->rights.mode = flags & ACCESSPERMS;
    object->changed_at = ipc_now();
    object->table = table;
    LIST_INSERT_HEAD(&table->objects, object, link);
    table->room--;
    return object->id;
}

void
ipc_check_owner(const IpcObject *object)
{
    if (!is_owner(&object->rights) && !credentials_capable(CAP_SYS_ADMIN)) {
        user_fail(EPERM);
    }
}

long
ipc_set(IpcObject *object, const struct ipc_perm *rights)
{
    struct ipc_perm given = USER_GET(rights);

    ipc_check_owner(object);
    object->rights.uid = given.uid;
    object->rights.gid = given.gid;
    object->rights.mode ^= (object->rights.mode ^ given.mode) & ACCESSPERMS;
    object->changed_at = ipc_now();
    return 0;
}

void
ipc_free(File *file)
{
    IpcObject *object = (IpcObject *)file;

    LIST_REMOVE(object, link);
    object->table->room++;
    base_free(object);
}

void
ipc_renew(void)
{
    for (IpcTable *table = tables; table != NULL; table = table->next) {
        for (IpcObject *at = LIST_FIRST(&table->objects), *next; at;
             at = next) {
            next = LIST_NEXT(at, link);
            if ((at->rights.mode & SHM_DEST) == 0) {
                at->rights.mode |= SHM_DEST;
                at->rights.__key = IPC_PRIVATE;
                descriptor_unref(&at->file);
            }
        }
    }
}
