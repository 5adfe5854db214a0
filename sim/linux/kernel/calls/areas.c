/* SPDX-License-Identifier: Apache-2.0 */
/* A sorted array of ranges. Neighbours merge, so it stays short. */
#include "sim/linux/kernel/calls/areas.h"

void (*areas_on_code_change)(uintptr_t start, size_t size);

/* Adds a copy of @model behind @previous, or first if that is NULL. */
static AreasAttachment *
add_attachment(Areas *areas, AreasAttachment *previous,
               const AreasAttachment *model)
{
    AreasAttachment *added = base_new(AreasAttachment);

    *added = *model;
    descriptor_ref(added->file);
    if (added->inode != NULL) {
        added->inode->mappings++;
    }
    if (previous != NULL) {
        LIST_INSERT_AFTER(previous, added, link);
    } else {
        LIST_INSERT_HEAD(&areas->attachments, added, link);
    }
    return added;
}

void
areas_attach(Areas *areas, const AreasAttachment *model)
{
    assert(areas_attachment(areas, model->start, model->end) == NULL);
    add_attachment(areas, NULL, model);
}

AreasAttachment *
areas_attachment(const Areas *areas, uintptr_t start, uintptr_t end)
{
    AreasAttachment *one, *lowest = NULL;

    LIST_FOREACH (one, &areas->attachments, link) {
        if (MAX(one->start, start) < MIN(one->end, end)) {
            lowest = one;
            end = one->start;
        }
    }
    return lowest;
}

void
areas_split(Areas *areas, uintptr_t start, uintptr_t end)
{
    AreasAttachment *one;

    LIST_FOREACH (one, &areas->attachments, link) {
        uintptr_t cut = one->start < start ? start : end;

        if (one->start < cut && cut < one->end) {
            add_attachment(areas, one, one)->start = cut;
            one->end = cut;
        }
    }
}

static bool
continues(const AreasAttachment *one, const AreasAttachment *next)
{
    return one->inode != NULL && next->start == one->end &&
           next->file == one->file && next->origin == one->origin &&
           next->protection == one->protection;
}

void
areas_join(Areas *areas)
{
    AreasAttachment *one, *next;

    LIST_FOREACH (one, &areas->attachments, link) {
        while ((next = LIST_NEXT(one, link)) != NULL && continues(one, next)) {
            one->end = next->end;
            one->unprotected |= next->unprotected;
            one->inode->mappings--;
            LIST_REMOVE(next, link);
            descriptor_unref(next->file);
            base_free(next);
        }
    }
}

static void
detach(Areas *areas, uintptr_t start, uintptr_t end, Process *process)
{
    AreasAttachment *one = LIST_FIRST(&areas->attachments), *next;

    areas_split(areas, start, end);
    for (; one != NULL; one = next) {
        next = LIST_NEXT(one, link);
        if (end <= one->start || one->end <= start) {
            continue;
        }
        LIST_REMOVE(one, link);
        if (one->inode != NULL) {
            one->inode->mappings--;
        } else if (one->file->kind->closed != NULL) {
            one->file->kind->closed(one->file, process);
        }
        descriptor_unref(one->file);
        base_free(one);
    }
}

Areas *
areas_copy(const Areas *areas)
{
    Areas *copy = base_new(Areas);
    AreasAttachment *one, *last = NULL;

    if (areas != NULL) {
        *copy = *areas;
        copy->mappings = mappings_copy(&areas->mappings);
        copy->mapped = memcpy(base_alloc(areas->count * sizeof(Area)),
                              areas->mapped, areas->count * sizeof(Area));
        if (areas->stalls != NULL) {
            size_t size = MAILBOX_ENTRIES_MAX * sizeof(AreasStall);

            copy->stalls = memcpy(base_alloc(size), areas->stalls, size);
        }
        for (AreasSet set = 0; set < AREAS_SETS; set++) {
            copy->sets[set] =
                areas->sets[set] != NULL ? areas_copy(areas->sets[set]) : NULL;
        }
        LIST_INIT(&copy->attachments);
        LIST_FOREACH (one, &areas->attachments, link) {
            last = add_attachment(copy, last, one);
        }
    }
    return copy;
}

void
areas_free(Areas *areas, Process *process)
{
    detach(areas, 0, BASE_KERNEL, process);
    for (AreasSet set = 0; set < AREAS_SETS; set++) {
        if (areas->sets[set] != NULL) {
            areas_free(areas->sets[set], process);
        }
    }
    mappings_free(&areas->mappings);
    base_free(areas->mapped);
    base_free(areas->stalls);
    base_free(areas);
}

/* Returns the index of the first range that ends behind @address. */
static size_t
search(const Areas *areas, uintptr_t address)
{
    size_t low = 0;

    for (size_t high = areas->count; low < high;) {
        size_t middle = (low + high) / 2;

        if (areas->mapped[middle].end > address) {
            high = middle;
        } else {
            low = middle + 1;
        }
    }
    return low;
}

void
areas_mark(Areas *areas, uintptr_t start, size_t size, bool mapped)
{
    uintptr_t end = start + size;
    size_t first = search(areas, MAX(start, 1) - 1), last, count = 0;
    Area whole = {start, end};
    Area pieces[2];

    assert(size > 0 && (start | size) % BASE_PAGE == 0 && end <= BASE_KERNEL);
    detach(areas, start, end, thread_current->process);
    for (AreasSet set = 0; set < AREAS_SETS; set++) {
        areas_change_set(areas, set, start, size, false);
    }
    for (last = first; last < areas->count && areas->mapped[last].start <= end;
         last++) {
        whole.start = MIN(whole.start, areas->mapped[last].start);
        whole.end = MAX(whole.end, areas->mapped[last].end);
    }
    if (mapped) {
        pieces[count++] = whole;
    }
    if (!mapped && whole.start < start) {
        pieces[count++] = (Area){whole.start, start};
    }
    if (!mapped && end < whole.end) {
        pieces[count++] = (Area){end, whole.end};
    }
    areas->mapped =
        base_resize(areas->mapped, (areas->count + 1) * sizeof(Area));
    memmove(areas->mapped + first + count, areas->mapped + last,
            (areas->count - last) * sizeof(Area));
    memcpy(areas->mapped + first, pieces, count * sizeof(Area));
    areas->count = areas->count + count - (last - first);
}

bool
areas_are_mapped(const Areas *areas, uintptr_t start, size_t size)
{
    size_t at = search(areas, start);

    return size == 0 ||
           (at < areas->count && areas->mapped[at].start <= start &&
            start + size <= areas->mapped[at].end);
}

bool
areas_are_free(const Areas *areas, uintptr_t start, size_t size)
{
    size_t at = search(areas, start);

    return start < BASE_KERNEL && size <= BASE_KERNEL - start &&
           (at == areas->count || areas->mapped[at].start >= start + size);
}

void
areas_change_code(uintptr_t start, size_t size)
{
    if (areas_current()->has_copies) {
        areas_on_code_change(start, size);
    }
}

bool
areas_has(AreasSet set, uintptr_t address)
{
    return areas_meet_set(areas_current(), set, address, 1);
}

void
areas_change_set(Areas *areas, AreasSet set, uintptr_t start, size_t size,
                 bool member)
{
    if (set == AREAS_EXECUTABLE && areas_meet_set(areas, set, start, size)) {
        assert(areas == areas_current());
        areas_change_code(start, size);
    }
    if (member || areas_meet_set(areas, set, start, size)) {
        areas->sets[set] = areas->sets[set] ?: areas_copy(NULL);
        areas_mark(areas->sets[set], start, size, member);
    }
}

bool
areas_meet_set(const Areas *areas, AreasSet set, uintptr_t start, size_t size)
{
    return areas->sets[set] != NULL && start < BASE_KERNEL &&
           !areas_are_free(areas->sets[set], start, size);
}

size_t
areas_size_outside(const Areas *areas, uintptr_t start, size_t size)
{
    size_t sum = 0;

    for (size_t i = 0; areas != NULL && i < areas->count; i++) {
        Area one = areas->mapped[i];

        sum += MIN(one.end, start) - MIN(one.start, start);
        sum += MAX(one.end, start + size) - MAX(one.start, start + size);
    }
    return sum;
}

uintptr_t
areas_place(const Areas *areas, size_t size)
{
    uintptr_t end = AREAS_TOP;

    for (size_t i = areas->count; i-- > 0;) {
        if (areas->mapped[i].end <= end && end - areas->mapped[i].end >= size) {
            break;
        }
        end = MIN(end, areas->mapped[i].start);
    }
    return end > size ? end - size : 0;
}
