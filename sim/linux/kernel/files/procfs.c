/* SPDX-License-Identifier: Apache-2.0 */
/* The entries of a folder are made, and brought up to date, when a program
 * looks at them. */
#include "sim/linux/kernel/files/procfs.h"

#include <limits.h>

#define FOLDER (S_IFDIR | 0555)

Process procfs_init = {.id = 1, .group = 1, .session = 1, .last_name = "init"};

static void refresh(Inode *folder, const char *name);

/* Returns false if the process or thread of @inode is gone. */
static bool
find_subject(const Inode *inode, ProcfsFile *file)
{
    *file = (ProcfsFile){.item = inode->item};
    if (inode->process_id == 0) {
        return true;
    }
    file->process = thread_find_process(inode->process_id)
                        ?: inode->process_id == procfs_init.id ? &procfs_init
                                                               : NULL;
    file->thread = inode->thread_id != 0 ? thread_find(inode->thread_id) : NULL;
    return file->process != NULL &&
           (file->thread != NULL || inode->thread_id == 0);
}

File *
procfs_linked_file(const Inode *link)
{
    ProcfsFile file;

    assert(S_ISLNK(link->mode));
    if (!find_subject(link, &file) || file.process == NULL ||
        file.process->space == NULL) {
        return NULL;
    }
    return link->row->next != NULL ? descriptor_peek(file.process, file.item)
           : strcmp(link->name, "cwd") == 0 ? file.process->folder
                                            : NULL;
}

long
procfs_read(const Inode *inode, Fifo *out)
{
    const ProcfsRow *row = inode->row;
    const char *text = S_ISREG(inode->mode) && inode->target != NULL
                           ? inode->target
                           : row->text;
    ProcfsFile file;

    if (!find_subject(inode, &file)) {
        return -ESRCH;
    }
    if (row->next != NULL && row->next(&file, file.item) != file.item) {
        return -ENOENT;
    }
    file.out = out;
    if (row->print != NULL) {
        row->print(&file);
    } else if (row->value != NULL) {
        fifo_print(out, "%d\n", *row->value);
    } else if (*text != '\0') {
        fifo_push(out, text, strlen(text));
        fifo_push(out, "\n", S_ISREG(inode->mode));
    }
    return 0;
}

static bool
is_number(const char *text)
{
    char again[24];

    base_format(again, sizeof again, "%lu", base_number(text));
    return strcmp(text, again) == 0;
}

long
procfs_write(Inode *inode, UserBytes *from)
{
    const ProcfsRow *row = inode->row;
    long size = (long)from->left;
    char text[PATH_MAX];
    ProcfsFile file;

    if (size == 0 || size >= PATH_MAX) {
        return size == 0 ? 0 : -EINVAL;
    }
    user_take(from, text, from->left);
    text[size - (text[size - 1] == '\n')] = '\0';
    if (!find_subject(inode, &file)) {
        return -ESRCH;
    }
    if ((inode->mode & S_IWUSR) == 0) { /* root has opened it anyway */
        return -EIO;
    }
    if (row->write != NULL) {
        return row->write(&file, text) ?: size;
    }
    if (row->value != NULL) {
        if (!is_number(text) || base_number(text) > INT_MAX) {
            return -EINVAL;
        }
        *row->value = (int)base_number(text);
    } else if (row->inert) {
        if (is_number(row->text) && !is_number(text + (*text == '-'))) {
            return -EINVAL;
        }
        base_free(inode->target);
        inode->target = base_strdup(text);
    } else if (row->text == NULL || strcmp(text, row->text) != 0) {
        inode_path(inode, text);
        return refusal_error(EPERM, "a change of %s", text);
    }
    return size;
}

static void
remove_all(Inode *inode)
{
    inode_empty(inode);
    inode_set_entry(inode->parent, inode->name, NULL);
}

/* Makes the entry at @path if it is missing, and updates its owner and its
 * target. */
static void
update(Inode *folder, const char *path, const ProcfsRow *row,
       const ProcfsFile *file)
{
    const Process *process = file->process;
    mode_t mode = row->rows != NULL    ? S_IFDIR | (row->mode ?: FOLDER)
                  : S_ISLNK(row->mode) ? row->mode
                                       : S_IFREG | (row->mode ?: 0444);
    Fifo target = {0};
    Inode *inode;

    for (const char *end; (end = strchr(path, '/')) != NULL; path = end + 1) {
        char name[NAME_MAX];

        base_format(name, sizeof name, "%.*s", (int)(end - path), path);
        folder = inode_entry(folder, name)
                     ?: inode_add_fixed(folder, name, VOLUME_SYSTEM, FOLDER);
    }
    inode = inode_entry(folder, path);
    if (inode != NULL && inode->row != row) { /* the scenario has replaced it */
        return;
    }
    inode = inode ?: inode_add_fixed(folder, path, VOLUME_SYSTEM, mode);
    inode->row = row;
    inode->refresh = row->rows != NULL ? refresh : NULL;
    inode->item = row->item ?: file->item;
    if (process != NULL) {
        /* A process may always list its descriptors and name its threads. */
        bool hidden = process->undumpable && mode != FOLDER &&
                      thread_current != NULL &&
                      (process != thread_current->process ||
                       (S_ISREG(mode) && strcmp(path, "comm") != 0));

        inode->process_id = process->id;
        inode->thread_id = file->thread != NULL ? file->thread->id : 0;
        inode->user = hidden ? 0 : process->credentials.user.effective;
        inode->group = hidden ? 0 : process->credentials.group.effective;
        inode->modified = inode->changed =
            border_wall() - (border_now - process->started_at);
    }
    if (S_ISLNK(mode)) {
        const File *linked = row->next ? procfs_linked_file(inode) : NULL;
        static const mode_t by_access[] = {0500, 0300, 0700, 0};

        if (linked != NULL) {
            inode->mode = S_IFLNK | by_access[linked->flags & O_ACCMODE];
        }
        procfs_read(inode, &target);
        fifo_push(&target, "", 1);
        base_free(inode->target);
        inode->target = (char *)target.memory;
        if (target.size == 1) {
            remove_all(inode);
        }
    }
}

/* Updates the entry @name of the series @row, or all if @name is NULL. */
static void
update_series(Inode *folder, const char *name, const ProcfsRow *row,
              ProcfsFile file)
{
    size_t length = strlen(row->path);
    int least = 0, most = INT_MAX;
    char entry[NAME_MAX];

    if (name != NULL) {
        if (strncmp(name, row->path, length) != 0 ||
            !is_number(name + length)) {
            return;
        }
        least = most = (int)MIN(base_number(name + length), INT_MAX);
    }
    while (least <= most && (file.item = row->next(&file, least)) >= 0 &&
           file.item <= most) {
        base_format(entry, sizeof entry, "%s%d", row->path, file.item);
        update(folder, entry, row, &file);
        least = file.item + 1;
    }
}

/* Removes @inode, which may be NULL, if it is no longer part of its series. */
static void
remove_if_stale(Inode *inode, ProcfsFile file)
{
    if (inode != NULL && inode->row != NULL && inode->row->next != NULL &&
        inode->row->next(&file, inode->item) != inode->item) {
        remove_all(inode);
    }
}

static void
refresh(Inode *folder, const char *name)
{
    ProcfsFile file;

    if (folder->links == 0 || !find_subject(folder, &file)) {
        inode_empty(folder);
        return;
    }
    /* A folder that is never listed must not grow without end either. */
    if (name == NULL ||
        (powerof2(folder->entry_count) && inode_entry(folder, name) == NULL)) {
        for (unsigned i = folder->entry_count; i-- > 0;) {
            remove_if_stale(folder->entries[i].inode, file);
        }
    } else {
        remove_if_stale(inode_entry(folder, name), file);
    }
    for (const ProcfsRow *row = folder->row->rows; row->path != NULL; row++) {
        if (row->next != NULL) {
            update_series(folder, name, row, file);
        } else if (name == NULL || base_has_prefix(row->path, name)) {
            update(folder, row->path, row, &file);
        }
    }
}

void
procfs_add(Inode *folder, const ProcfsRow *rows)
{
    for (; rows->path != NULL; rows++) {
        update(folder, rows->path, rows, &(ProcfsFile){0});
    }
}
