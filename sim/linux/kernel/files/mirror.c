/* SPDX-License-Identifier: Apache-2.0 */
/* The effects by which the file system uses the virtual disk. */
#include "sim/linux/kernel/files/mirror.h"

#include "sim/disk/disk_names.h"
#include "sim/linux/kernel/base/setting_readers.h"
#include "sim/linux/kernel/files/mapped_file.h"

/* A SYNC or READ that the disk has not answered. */
typedef struct Request {
    Token token;
    bool done;
    int error;
    Fifo bytes;
    MirrorReply reply; /* all zero if a thread waits */
    int process;       /* the id of that thread's process, or 0 */
    Inode *synced;     /* owned, or NULL; the thread may end before the SYNC */
    LIST_ENTRY(Request) link;
} Request;

static LIST_HEAD(, Request) requests;
static bool installed;

static bool
is_strict(void)
{
    static const char *model;

    if (model == NULL) {
        model = settings_disk();
    }
    return strcmp(model, "strict") == 0;
}

static const char *
keep(const char *name)
{
    return border_keep(name, strlen(name) + 1);
}

const char *
mirror_name(const Inode *inode)
{
    char name[FILE_NAME_MAX + 1];

    base_format(name, sizeof name, "%lu", inode->number);
    return keep(name);
}

/* ext4 has one journal. In the strict model each inode has its own log. */
static const char *
log_name(const Inode *inode)
{
    char name[FILE_NAME_MAX + 1] = DISK_NAMES_LOG;

    if (is_strict()) {
        base_format(name, sizeof name, DISK_NAMES_LOG ".%lu", inode->number);
    }
    return keep(name);
}

/* @name is valid until the step ends. */
static Effect *
add_effect(EffectKind kind, const char *name, const void *bytes, size_t size)
{
    Effect *effect = border_effect(kind, bytes, size);

    effect->disk.file = name;
    return effect;
}

void
mirror_paths(Inode *inode)
{
    static char path[PATH_MAX];

    if (inode->volume != VOLUME_DISK || inode->original) {
        return;
    }
    if (S_ISREG(inode->mode)) {
        size_t length = inode_path(inode, path);

        add_effect(EFFECT_WRITE, keep(DISK_NAMES_PATH), path, length)
            ->disk.offset = inode->number;
        inode->stored = true;
    }
    for (unsigned i = 0; i < inode->entry_count; i++) {
        mirror_paths(inode->entries[i].inode);
    }
}

Transfers mirror_reads, mirror_writes;

static void
count_access(Transfers *all, size_t size)
{
    all->calls++;
    all->disk_bytes += size;
    if (thread_current != NULL) {
        Process *own = thread_current->process;

        (all == &mirror_reads ? &own->read : &own->written)->disk_bytes += size;
    }
}

void *
mirror_write(const Inode *inode, uint64_t offset, size_t size)
{
    Effect *effect;

    assert(inode->stored && size > 0);
    effect = add_effect(EFFECT_WRITE, mirror_name(inode), NULL, size);
    effect->disk.offset = offset;
    count_access(&mirror_writes, size);
    return border_payload(effect);
}

void
mirror_resize(const Inode *inode)
{
    if (inode->stored) {
        add_effect(EFFECT_TRUNCATE, mirror_name(inode), NULL, 0)->disk.size =
            inode->size;
    }
}

void
mirror_order(Inode *inode)
{
    if (inode->stored && !is_strict()) {
        mapped_file_flush_some(inode);
        add_effect(EFFECT_WRITE, mirror_name(inode), NULL, 0);
    }
}

void
mirror_direct(const Inode *inode)
{
    if (inode->stored && !is_strict()) {
        add_effect(EFFECT_WRITE, keep(DISK_NAMES_DIRECT), NULL, 0)
            ->disk.offset = inode->number;
    }
}

void
mirror_reserve(const Inode *inode)
{
    if (inode->stored) {
        add_effect(EFFECT_WRITE, keep(DISK_NAMES_RESERVED), &inode->space.bytes,
                   sizeof inode->space.bytes)
            ->disk.offset = inode->number;
    }
}

void
mirror_remove(const Inode *inode)
{
    if (inode->stored) {
        add_effect(EFFECT_REMOVE, mirror_name(inode), NULL, 0);
    }
}

void
mirror_log(const Inode *inode, const Inode *other, const Inode *changed,
           const Fifo *records)
{
    assert(records->size > 0 && other->volume == inode->volume);
    assert(inode->volume == VOLUME_DISK);
    add_effect(EFFECT_WRITE, log_name(inode), fifo_bytes(records),
               records->size)
        ->disk.offset =
        changed != NULL && changed->stored ? changed->number : 0;
    if (other != inode && is_strict()) {
        mirror_log(other, other, changed, records);
    }
}

void
mirror_empty(const char *name)
{
    add_effect(EFFECT_TRUNCATE, keep(name), NULL, 0);
}

void
mirror_install(bool was_installed)
{
    assert(!installed);
    if (!was_installed) {
        add_effect(EFFECT_WRITE, keep(DISK_NAMES_INSTALLED), NULL, 0);
    }
    installed = true;
}

bool
mirror_refuses_space(void)
{
    if (!installed || !BORDER_MAILBOX->disk_full) {
        return false;
    }
    add_effect(EFFECT_WRITE, keep(DISK_NAMES_REFUSED), NULL, 0);
    return true;
}

/* Waits for the answer to @request, and frees it. @out may be NULL. */
static long
finish(Request *request, Fifo *out)
{
    int error;

    while (!request->done) {
        thread_wait_firmly(request);
    }
    if (out != NULL && request->bytes.size > 0) {
        fifo_push(out, fifo_bytes(&request->bytes), request->bytes.size);
    }
    error = request->error;
    fifo_clear(&request->bytes);
    base_free(request);
    return error != 0 ? -EIO : 0;
}

/* Gives an effect its @token, and waits for the answer. */
static long
await(Token *token, Inode *synced, Fifo *out, const MirrorReply *reply)
{
    static Token last_token;
    Request *request = base_new(Request);

    *token = request->token = ++last_token;
    request->synced = synced != NULL ? inode_ref(synced) : NULL;
    LIST_INSERT_HEAD(&requests, request, link);
    if (reply != NULL) {
        request->reply = *reply;
        return 0;
    }
    request->process = thread_current->process->id;
    return finish(request, out);
}

void
mirror_await_ended_threads(void)
{
    const Process *process = thread_current->process;
    Request *request = LIST_FIRST(&requests);

    assert(process->thread_count == 1);
    while (request != NULL) {
        if (request->process == process->id) {
            (void)finish(request, NULL);
            request = LIST_FIRST(&requests);
        } else {
            request = LIST_NEXT(request, link);
        }
    }
}

void
mirror_input(const Input *input)
{
    bool is_read = input->kind == INPUT_READ;
    Token token = is_read ? input->read.token : input->synced.token;
    Request *request = LIST_FIRST(&requests);

    assert(is_read || input->kind == INPUT_SYNCED);
    while (request != NULL && request->token != token) {
        request = LIST_NEXT(request, link);
    }
    assert(request != NULL);
    LIST_REMOVE(request, link);
    request->done = true;
    request->error = is_read ? input->read.error : input->synced.error;
    if (is_read && input->read.bytes.size > 0) {
        fifo_push(&request->bytes, input->read.bytes.data,
                  input->read.bytes.size);
    }
    if (request->synced != NULL) {
        request->synced->failures += request->error != 0;
        inode_unref(request->synced);
    }
    thread_wake(request);
    if (request->reply.hear != NULL) {
        request->reply.hear(request->reply.owner, request->error ? -EIO : 0);
        base_free(request);
    }
}

long
mirror_sync(Inode *inode, uint64_t start, uint64_t end, bool data_only,
            const MirrorReply *reply)
{
    Effect *effect;
    Slice *names;

    assert(start < end);
    if (inode != NULL && inode->volume != VOLUME_DISK) {
        return 0;
    }
    effect = border_effect(EFFECT_SYNC, NULL, 0);
    effect->parts = names = border_keep(NULL, 3 * sizeof *names);
    if (inode == NULL) {
        names[effect->part_count++] = slice_text(keep(DISK_NAMES_ALL));
        return await(&effect->sync.token, NULL, NULL, reply);
    }
    if (inode->stored) {
        names[effect->part_count++] = slice_text(mirror_name(inode));
    }
    if (!data_only || !inode->stored) {
        names[effect->part_count++] = slice_text(log_name(inode));
    }
    if (start > 0 || end < inode->size) {
        char pages[FILE_NAME_MAX + 1];

        base_format(pages, sizeof pages, DISK_NAMES_PAGES "%lu-%lu",
                    MIN(start, inode->size + BASE_PAGE) / BASE_PAGE,
                    base_page_up(MIN(end, inode->size + BASE_PAGE)) /
                        BASE_PAGE);
        names[effect->part_count++] = slice_text(keep(pages));
    }
    return await(&effect->sync.token, inode, NULL, reply);
}

long
mirror_read(const char *name, uint64_t offset, size_t size, Fifo *out)
{
    Effect *effect = add_effect(EFFECT_READ, keep(name), NULL, 0);

    effect->disk.offset = offset;
    effect->disk.size = size;
    count_access(&mirror_reads, size);
    return await(&effect->disk.token, NULL, out, NULL);
}

long
mirror_access(const Inode *inode, const MirrorReply *reply)
{
    Effect *effect = add_effect(EFFECT_READ, mirror_name(inode), NULL, 0);

    return await(&effect->disk.token, NULL, NULL, reply);
}
