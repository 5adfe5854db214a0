/* SPDX-License-Identifier: Apache-2.0 */
/* Each name of a path is opened in the folder before it, and no link is
 * followed. The format is in "Basic Tar Format" of the manual of GNU tar. */
#include "sim/util/untar.h"

#include <errno.h>
#include <fcntl.h>
#include <stdint.h>
#include <sys/stat.h>
#include <unistd.h>

#define BLOCK 512u

typedef struct Header {
    char name[100], mode[8], owners[16], size[12], time[12], sum[8];
    char type, link[100];
} Header;

struct Untar {
    char *target;
    int root;
    GByteArray *pending;
    char *name, *link; /* of the next or the current entry; may be NULL */
    int file;          /* of the current entry, or -1 */
    uint64_t size, done;
    time_t time; /* of the current entry; 0: it has none */
};

/* Large numbers are binary, and have their highest bit set. */
static uint64_t
number(const char *field, size_t size)
{
    bool binary = (field[0] & 0x80) != 0;
    uint64_t value = 0;

    for (size_t i = binary; i < size && (binary || g_ascii_isdigit(field[i]));
         i++) {
        value = binary ? value << 8 | (uint8_t)field[i]
                       : value << 3 | (uint8_t)(field[i] - '0');
    }
    return value;
}

/* Takes @parent. Returns its folder @name, which may be new, or -1. */
static int
enter(int parent, const char *name, mode_t mode)
{
    int folder = -1;

    errno = EINVAL;
    if (strcmp(name, "..") != 0 &&
        (mkdirat(parent, name, mode) == 0 || errno == EEXIST)) {
        folder =
            openat(parent, name, O_PATH | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
    }
    close(parent);
    return folder;
}

static bool
create(Untar *self, const Header *header)
{
    g_auto(GStrv) names = g_strsplit(self->name, "/", -1);
    mode_t mode = (number(header->mode, sizeof header->mode) & 0777) | 0600;
    int folder = fcntl(self->root, F_DUPFD_CLOEXEC, 0);
    char **name = names;
    bool good;

    for (; folder >= 0 && *name != NULL &&
           (name[1] != NULL || header->type == '5');
         name++) {
        folder = **name != '\0'
                     ? enter(folder, *name,
                             header->type == '5' &&
                                     (name[1] == NULL || *name[1] == '\0')
                                 ? mode | 0700
                                 : 0777)
                     : folder;
    }
    good = folder >= 0;
    if (good && *name != NULL) {
        unlinkat(folder, *name, 0);
        good =
            header->type == '2'
                ? symlinkat(self->link, folder, *name) == 0
                : (self->file = openat(folder, *name,
                                       O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC,
                                       mode)) >= 0 &&
                      ftruncate(self->file, (off_t)self->size) == 0;
    }
    if (folder >= 0) {
        close(folder);
    }
    return good;
}

static void
end_entry(Untar *self)
{
    if (self->file >= 0) {
        (void)futimens(self->file,
                       (struct timespec[]){
                           {0, UTIME_OMIT},
                           {self->time, self->time != 0 ? 0 : UTIME_OMIT}});
        close(self->file);
    }
    self->file = -1;
    g_clear_pointer(&self->name, g_free);
    g_clear_pointer(&self->link, g_free);
}

/* The next two functions return how many of the @size bytes they have used, 0
 * if they need more, or -1 with errno set. Both numbers are whole blocks. */
static ssize_t
take_header(Untar *self, const char *bytes, size_t size)
{
    const Header *header = (const void *)bytes;
    uint64_t length = number(header->size, sizeof header->size);

    if (header->type == 'L' || header->type == 'K') {
        char **text = header->type == 'L' ? &self->name : &self->link;

        if (length > size - BLOCK) {
            return 0;
        }
        g_free(*text);
        *text = g_strndup(bytes + BLOCK, length);
        return (ssize_t)(BLOCK + (length + BLOCK - 1) / BLOCK * BLOCK);
    }
    self->name = self->name ?: g_strndup(header->name, sizeof header->name);
    self->link = self->link ?: g_strndup(header->link, sizeof header->link);
    self->size = length;
    self->done = 0;
    self->time = (time_t)number(header->time, sizeof header->time);
    if ((header->type == '0' || header->type == '2' || header->type == '5') &&
        !create(self, header)) {
        return -1;
    }
    if (length == 0) {
        end_entry(self);
    }
    return BLOCK;
}

/* Zeros stay holes. */
static ssize_t
take_content(Untar *self, const char *bytes, size_t size)
{
    size_t count = MIN(size, self->size - self->done);
    bool zeros = bytes[0] == 0 && memcmp(bytes, bytes + 1, count - 1) == 0;

    errno = ENOSPC; /* the reason for a short write */
    if (self->file >= 0 && !zeros &&
        pwrite(self->file, bytes, count, (off_t)self->done) != (ssize_t)count) {
        return -1;
    }
    self->done += count;
    if (self->done == self->size) {
        end_entry(self);
    }
    return (ssize_t)((count + BLOCK - 1) / BLOCK * BLOCK);
}

bool
untar_add(Untar *self, const void *bytes, size_t size, GError **error)
{
    GByteArray *pending =
        g_byte_array_append(self->pending, bytes, (guint)size);
    size_t at = 0, end = pending->len / BLOCK * BLOCK;
    ssize_t used = 1;

    for (; at < end && used > 0; at += (size_t)MAX(used, 0)) {
        used = (self->done < self->size ? take_content : take_header)(
            self, (const char *)pending->data + at, end - at);
    }
    if (used < 0) {
        const char *reason = g_strerror(errno);
        g_autofree char *name = g_strescape(self->name, NULL);

        g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_FAILED,
                    "cannot write %s in %s: %s", name, self->target, reason);
    }
    g_byte_array_remove_range(pending, 0, (guint)at);
    return used >= 0;
}

Untar *
untar_new(const char *target, GError **error)
{
    int root = g_mkdir_with_parents(target, 0777) == 0
                   ? open(target, O_PATH | O_DIRECTORY | O_CLOEXEC)
                   : -1;
    Untar *self;

    if (root < 0) {
        g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_FAILED,
                    "cannot make the folder %s: %s", target, g_strerror(errno));
        return NULL;
    }
    self = g_new(Untar, 1);
    *self = (Untar){g_strdup(target), root, g_byte_array_new(), .file = -1};
    return self;
}

void
untar_free(Untar *self)
{
    end_entry(self);
    close(self->root);
    g_byte_array_unref(self->pending);
    g_free(self->target);
    g_free(self);
}
