/* SPDX-License-Identifier: Apache-2.0 */
/* Keys, ids and permissions of the objects of System V, as in sysvipc(7). */
#ifndef SEEDBED_IPC_H
#define SEEDBED_IPC_H

#include <sys/ipc.h>

#include "sim/linux/kernel/base/descriptor.h"

/* The first member of every kind of object. It has one reference until
 * IPC_RMID. Its `free` calls ipc_free(). */
typedef struct IpcObject {
    File file;
    int id;
    size_t size; /* in bytes or in semaphores */
    struct ipc_perm rights;
    time_t changed_at;
    struct IpcTable *table;
    LIST_ENTRY(IpcObject) link;
} IpcObject;

/* All objects of one kind. */
typedef struct IpcTable {
    /* Returns an object from descriptor_file(), or fails. */
    IpcObject *(*create)(size_t size, int flags);
    int room, next_id;
    LIST_HEAD(, IpcObject) objects;
    struct IpcTable *next; /* among the tables that have had an object */
} IpcTable;

/* Finds or creates an object, as shmget() and semget() do. */
long ipc_get(IpcTable *table, int key, size_t size, int flags);
/* Returns the object @id. Fails unless the caller has @access, such as R_OK. */
void *ipc_find(const IpcTable *table, int id, int access);
/* Fails with EPERM unless the caller may change and remove @object. */
void ipc_check_owner(const IpcObject *object);
/* Carries out IPC_SET. @rights is in the program's memory. */
long ipc_set(IpcObject *object, const struct ipc_perm *rights);
void ipc_free(File *file);
/* Removes all objects, as IPC_RMID does. */
void ipc_renew(void);
/* Returns the wall clock in seconds. */
time_t ipc_now(void);

#endif
