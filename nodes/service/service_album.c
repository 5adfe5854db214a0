/* SPDX-License-Identifier: Apache-2.0 */
/* An album of several services begins and ends with the word SEVERAL. No single
 * picture does both: it begins with a number of keys or ends with a size. In
 * between, each picture is followed by two words, the number of its service and
 * its size. */
#include "nodes/service/service_album.h"

#include "nodes/hash.h"
#include "nodes/service/service_picture.h"
#include "nodes/service/service_words.h"

#define SEVERAL (UINT64_MAX - 1)
#define PIECE   4096u

struct ServiceAlbum {
    unsigned count;
    unsigned place; /* of the picture that is being read */
    uint64_t size;  /* bytes read of it */
    /* Bytes that the caller gets next. They are read ahead, because the caller
     * may have less room left than Service.frozen_read() is promised. NULL for
     * a single service. */
    GByteArray *ahead;
    struct {
        ServiceNumber number;
        ServicePicture *picture;
    } pages[];
};

static void read_ahead(ServiceAlbum *album);
static bool restore_several(ServiceGroup *group, Slice bytes);
static bool restore_part(ServiceGroup *group, ServicePart *part, Slice bytes);
static bool take_last(Slice *bytes, uint64_t *word);

ServiceAlbum *
service_album_new(const ServiceGroup *group)
{
    ServiceAlbum *album =
        g_malloc0(sizeof(*album) + group->count * sizeof(album->pages[0]));

    album->count = group->count;
    for (unsigned i = 0; i < group->count; i++) {
        const ServicePart *part = &group->parts[i];

        album->pages[i].number = part->service->number;
        album->pages[i].picture =
            service_picture_new(part->service, part->state, group->time,
                                part->events, part->sessions);
    }
    if (group->count > 1) {
        album->ahead = g_byte_array_new();
        service_words_put(album->ahead, SEVERAL);
    }
    return album;
}

void
service_album_free(ServiceAlbum *album)
{
    for (unsigned i = 0; i < album->count; i++) {
        service_picture_free(album->pages[i].picture);
    }
    g_clear_pointer(&album->ahead, g_byte_array_unref);
    g_free(album);
}

size_t
service_album_read(ServiceAlbum *album, uint8_t *out, size_t size)
{
    if (album->count == 1) {
        return service_picture_read(album->pages[0].picture, out, size);
    }
    while (album->ahead->len < size && album->place < album->count) {
        read_ahead(album);
    }
    size = MIN(size, album->ahead->len);
    if (size > 0) {
        memcpy(out, album->ahead->data, size);
        g_byte_array_remove_range(album->ahead, 0, (guint)size);
    }
    return size;
}

static void
read_ahead(ServiceAlbum *album)
{
    uint8_t piece[PIECE];
    size_t size =
        service_picture_read(album->pages[album->place].picture, piece, PIECE);

    g_byte_array_append(album->ahead, piece, (guint)size);
    album->size += size;
    if (size == PIECE) {
        return;
    }
    service_words_put(album->ahead, album->pages[album->place].number);
    service_words_put(album->ahead, album->size);
    album->size = 0;
    if (++album->place == album->count) {
        service_words_put(album->ahead, SEVERAL);
    }
}

bool
service_album_restore(ServiceGroup *group, Slice bytes)
{
    Slice inner = bytes;
    uint64_t first, last;

    for (unsigned i = 1; i < group->count; i++) {
        service_group_reset(&group->parts[i]);
    }
    if (service_words_take(&inner, &first) && first == SEVERAL &&
        take_last(&inner, &last) && last == SEVERAL) {
        service_group_reset(&group->parts[0]);
        return restore_several(group, inner);
    }
    return restore_part(group, &group->parts[0], bytes);
}

static bool
restore_several(ServiceGroup *group, Slice bytes)
{
    do {
        uint64_t size, number;
        ServicePart *part;
        size_t start;

        if (!take_last(&bytes, &size) || !take_last(&bytes, &number) ||
            size > bytes.size) {
            return false;
        }
        start = bytes.size - (size_t)size;
        part = service_group_find(group, number);
        if (part == NULL ||
            !restore_part(group, part, slice_sub(bytes, start, SIZE_MAX))) {
            return false;
        }
        bytes.size = start;
    } while (bytes.size > 0);
    return true;
}

static bool
restore_part(ServiceGroup *group, ServicePart *part, Slice bytes)
{
    return service_picture_restore(bytes, part->service, part->state,
                                   &group->time, part->events, part->sessions);
}

/* Removes the last word from @bytes. Returns false if there is none. */
static bool
take_last(Slice *bytes, uint64_t *word)
{
    Slice last = slice_sub(*bytes, bytes->size - MIN(bytes->size, 8), 8);

    bytes->size -= last.size;
    return service_words_take(&last, word);
}

uint64_t
service_album_digest(const ServiceGroup *group)
{
    uint64_t all = service_group_digest(&group->parts[0], group->time);

    for (unsigned i = 1; i < group->count; i++) {
        const ServicePart *part = &group->parts[i];
        uint64_t words[] = {part->service->number,
                            service_group_digest(part, 0)};

        /* A snapshot from before a service was appended keeps its digest. */
        if (words[1] != part->empty) {
            all = hash_words(words, 2, all);
        }
    }
    return all;
}
