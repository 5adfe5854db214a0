/* SPDX-License-Identifier: Apache-2.0 */
/* Each place that a mutation could change asks applies(). A survey counts these
 * questions, so it finds exactly the mutations that would take effect. */
#include "sim/carriers/mutant.h"

#include <errno.h>
#include <sys/mman.h>

#include "nodes/member.h"
#include "sim/carriers/crash_box.h"
#include "sim/carriers/mailbox_words.h"
#include "sim/carriers/mutation_target.h"
#include "sim/companion/trace_words.h"
#include "sim/disk/disk_names.h"
#include "sim/util/compare.h"

/* Brings the early INPUT_SYNCED. No program may use this id. */
#define SYNC_TIMER   member_timer(CHANNEL_MAX + 1, 0)
#define FRAME_HEADER 4u
/* The kernel of a command sets shorter timers while its program computes. */
#define SLEEP_MIN (2 * SIM_MS)

typedef struct File {
    char target[MUTATION_NAME_SIZE];
    bool written; /* by the program, not by the set-up of its machine */
} File;

typedef struct Mutant {
    Carrier carrier;
    Carrier *inner;
    const Scenario *scenario;
    const char *name;  /* of the mutation; NULL in a survey */
    MutationKind kind; /* MUTATION_NONE in a survey */
    const char *group; /* the name of the node's group, or NULL */
    bool is_command, is_script;
    bool installed;      /* the machine of a command is set up */
    bool sleeps;         /* the last timer was at least SLEEP_MIN ahead */
    bool syncs_early;    /* MUTATION_EARLY_SYNC has taken effect */
    GQueue pending;      /* tokens whose INPUT_SYNCED the program still lacks */
    GTree *files;        /* File by its name on the disk */
    GArray *kept, *lost; /* FileInfo of the last INPUT_START */
} Mutant;

static MutantCounts *counts; /* shared with children; NULL: nobody counts */
static uint64_t effect_count;
static GMutex counts_lock;

const MutantCounts *
mutant_survey(void)
{
    g_assert(counts == NULL);
    counts = mmap(NULL, sizeof *counts, PROT_READ | PROT_WRITE,
                  MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (counts == MAP_FAILED) {
        g_error("no memory to count mutations: %s", g_strerror(errno));
    }
    return counts;
}

uint64_t
mutant_times(void)
{
    return effect_count;
}

static void
add_count(const char *name, unsigned times)
{
    unsigned i = 0;

    if (counts == NULL) {
        __atomic_add_fetch(&effect_count, times, __ATOMIC_RELAXED);
        return;
    }
    g_mutex_lock(&counts_lock);
    while (i < counts->count && strcmp(counts->rows[i].name, name) != 0) {
        i++;
    }
    if (i < MUTANT_COUNTS_MAX) {
        g_strlcpy(counts->rows[i].name, name, MUTATION_NAME_SIZE);
        if (counts->rows[i].times == 0) {
            counts->rows[i].first_at = crash_slot->at;
        }
        counts->rows[i].times += times;
        counts->count = MAX(counts->count, i + 1);
    } else {
        counts->full = true;
    }
    g_mutex_unlock(&counts_lock);
}

static bool
watches(const Mutant *self, MutationKind kind)
{
    return self->name == NULL || self->kind == kind;
}

/* Returns true if this is the mutation of the run. Counts it @times. */
static bool
applies(const Mutant *self, MutationKind kind, const char *target,
        unsigned times)
{
    g_autofree char *name = NULL;

    if (!watches(self, kind)) {
        return false;
    }
    name = g_strconcat(mutation_kind_name(kind), ":", target,
                       self->group != NULL ? "@" : "", self->group, NULL);
    g_assert(strlen(name) < MUTATION_NAME_SIZE);
    if (self->name != NULL && strcmp(name, self->name) != 0) {
        return false;
    }
    add_count(name, times);
    return self->name != NULL;
}

static void
insert(Effects *fx, unsigned index, Effect effect)
{
    g_assert(index <= fx->count);
    effects_timer(fx, 0, 0); /* makes room */
    memmove(fx->items + index + 1, fx->items + index,
            (fx->count - 1 - index) * sizeof effect);
    fx->items[index] = effect;
}

/* Returns the size of the frame at @at with its header, or 0 if it is cut. */
static size_t
frame_size(const uint8_t *bytes, size_t at, size_t size)
{
    uint32_t length;

    if (size - at < FRAME_HEADER) {
        return 0;
    }
    memcpy(&length, bytes + at, sizeof length);
    length = GUINT32_FROM_BE(length);
    return length <= size - at - FRAME_HEADER ? FRAME_HEADER + length : 0;
}

/* Returns how often @message is to be sent. May clear @send->after. */
static unsigned
change_message(Mutant *self, Effect *send, Slice message)
{
    g_autofree char *target = mutation_target_message(send, message);

    /* The inner carrier has already reported this answer to the checks. */
    if (self->is_command && strcmp(target, "clients/init_ok") == 0) {
        return 1;
    }
    if (g_queue_find(&self->pending, GSIZE_TO_POINTER(send->after)) != NULL &&
        applies(self, MUTATION_EARLY_SEND, target, 1)) {
        send->after = 0;
    }
    if (applies(self, MUTATION_NO_SEND, target, 1)) {
        return 0;
    }
    return applies(self, MUTATION_SEND_TWICE, target, 1) ? 2 : 1;
}

/* Returns how often @send is to be carried out. */
static unsigned
change_send(Mutant *self, Effects *fx, Effect *send)
{
    size_t size = effects_parts_size(send), used = 0, frame;
    uint8_t *bytes, *changed;

    if (size == 0 || !(watches(self, MUTATION_EARLY_SEND) ||
                       watches(self, MUTATION_NO_SEND) ||
                       watches(self, MUTATION_SEND_TWICE))) {
        return 1;
    }
    bytes = effects_alloc(fx, size);
    effects_parts_gather(send, bytes);
    if (!link_is_stream(send->send.link) ||
        trace_words_framing(send->send.channel) == COMPANION_FRAMING_NONE) {
        return change_message(self, send, slice_of(bytes, size));
    }
    for (size_t at = 0; at < size; at += frame) {
        frame = frame_size(bytes, at, size);
        if (frame == 0) {
            return 1; /* a change would break the framing */
        }
    }
    changed = effects_alloc(fx, 2 * size);
    for (size_t at = 0; at < size; at += frame) {
        unsigned copies;

        frame = frame_size(bytes, at, size);
        copies = change_message(
            self, send,
            slice_of(bytes + at + FRAME_HEADER, frame - FRAME_HEADER));
        for (; copies > 0; copies--, used += frame) {
            memcpy(changed + used, bytes + at, frame);
        }
    }
    if (used % size == 0) {
        /* Some checks rely on a program's habit of one SEND for each frame. */
        return (unsigned)(used / size);
    }
    send->parts[0] = slice_of(changed, used);
    send->part_count = 1;
    return 1;
}

/* A SYNC without its files takes as long as before. @by_kernel says that the
 * program has not asked for it. */
static void
change_sync(Mutant *self, Effect *sync, bool by_kernel)
{
    unsigned kept = 0;

    g_queue_push_tail(&self->pending, GSIZE_TO_POINTER(sync->sync.token));
    if (by_kernel) {
        return;
    }
    self->syncs_early = applies(self, MUTATION_EARLY_SYNC, "all", 1);
    if (self->is_command && sync->part_count > 0) {
        /* A second name is the log with the file's size. */
        g_autofree char *name =
            g_strndup((const char *)sync->parts[0].data, sync->parts[0].size);
        const File *file = g_tree_lookup(self->files, name);
        const char *other =
            strcmp(name, DISK_NAMES_ALL) == 0 ? "/disk" : "/folders";

        if (applies(self, MUTATION_NO_SYNC, file ? file->target : other, 1)) {
            sync->part_count = 0;
        }
        return;
    }
    for (unsigned i = 0; i < sync->part_count; i++) {
        g_autofree char *target = mutation_target_file(sync->parts[i]);

        if (!applies(self, MUTATION_NO_SYNC, target, 1)) {
            sync->parts[kept++] = sync->parts[i];
        }
    }
    sync->part_count = kept;
}

static File *
name_file(Mutant *self, const char *name, Slice path)
{
    g_autofree char *target = mutation_target_file(path);
    File *file = g_tree_lookup(self->files, name);

    if (file == NULL) {
        file = g_new0(File, 1);
        g_tree_insert(self->files, g_strdup(name), file);
    }
    g_strlcpy(file->target, target, sizeof file->target);
    return file;
}

static void
track_file(Mutant *self, const Effect *change)
{
    const char *name = change->disk.file;
    File *file = g_tree_lookup(self->files, name);

    if (change->kind != EFFECT_WRITE) {
        if (g_tree_remove(self->files, name) && change->kind == EFFECT_RENAME) {
            name = change->disk.to;
            name_file(self, name, slice_text(name))->written = true;
        }
    } else if (file != NULL) {
        file->written |= self->installed;
    } else if (!self->is_command) {
        name_file(self, name, slice_text(name))->written = true;
    } else if (strcmp(name, DISK_NAMES_PATH) == 0 && change->part_count > 0) {
        g_autofree char *inode =
            g_strdup_printf("%" G_GUINT64_FORMAT, change->disk.offset);

        name_file(self, inode, change->parts[0]);
    } else if (strcmp(name, DISK_NAMES_INSTALLED) == 0) {
        self->installed = true;
    }
}

static void
change_effects(Mutant *self, SimTime now, Effects *fx)
{
    for (unsigned i = 0, copies; i < fx->count; i += copies) {
        Effect *effect = &fx->items[i];

        copies = 1;
        if (effect->kind == EFFECT_SEND) {
            copies = change_send(self, fx, effect);
        } else if (effect->kind == EFFECT_SYNC) {
            change_sync(
                self, effect,
                self->is_command && i > 0 &&
                    mailbox_is_service(effect - 1, MAILBOX_SERVICE_SYNCS));
        } else if (effect->kind == EFFECT_TIMER) {
            self->sleeps = effect->timer.at >= now + SLEEP_MIN;
        } else if (effect->kind == EFFECT_WRITE ||
                   effect->kind == EFFECT_RENAME ||
                   effect->kind == EFFECT_REMOVE) {
            track_file(self, effect);
        }
        if (self->syncs_early) {
            effect->after = 0;
        }
        if (copies == 0) {
            memmove(effect, effect + 1, (--fx->count - i) * sizeof *effect);
        } else if (copies == 2) {
            /* The engine overwrites the parts when it joins them. */
            Effect copy = *effect;
            size_t size = copy.part_count * sizeof(Slice);

            copy.parts = memcpy(effects_alloc(fx, size), copy.parts, size);
            insert(fx, i, copy);
        }
    }
    if (self->syncs_early && self->pending.length > 0) {
        effects_timer(fx, SYNC_TIMER, now);
    }
}

/* The file of a command becomes empty, because its folder still names it. */
static void
hide_files(Mutant *self, Input *start)
{
    g_array_set_size(self->kept, 0);
    g_array_set_size(self->lost, 0);
    for (unsigned i = 0; i < start->start.file_count; i++) {
        FileInfo info = start->start.files[i];
        const File *file =
            self->is_command
                ? g_tree_lookup(self->files, info.name)
                : name_file(self, info.name, slice_text(info.name));
        bool lost = file != NULL && (file->written || !self->is_command) &&
                    info.size > 0 &&
                    applies(self, MUTATION_LOST_FILE, file->target, 1);

        if (lost) {
            info.size = 0;
            g_array_append_val(self->lost, info);
        }
        if (!lost || self->is_command) {
            g_array_append_val(self->kept, info);
        }
    }
    start->start.files = &g_array_index(self->kept, FileInfo, 0);
    start->start.file_count = self->kept->len;
}

/* Scripts and commands have timer 0 for all their waits. */
static bool
loses_timer(const Mutant *self, TimerId id)
{
    g_autofree char *target = NULL;

    if (self->is_command || self->is_script) {
        return id == 0 && (self->sleeps || self->is_script) &&
               applies(self, MUTATION_LOST_TIMER, "all", 1);
    }
    target = mutation_target_timer(id);
    return applies(self, MUTATION_LOST_TIMER, target, 1);
}

/* Returns false if the program must not get @input. */
static bool
change_input(Mutant *self, Input *input)
{
    if (input->kind == INPUT_START) {
        g_queue_clear(&self->pending);
        hide_files(self, input);
        self->inner->disk_damaged =
            self->carrier.disk_damaged || self->lost->len > 0;
        self->carrier.disk_damaged = false;
    } else if (input->kind == INPUT_SYNCED) {
        if (self->syncs_early) {
            return false;
        }
        g_queue_remove(&self->pending, GSIZE_TO_POINTER(input->synced.token));
    } else if (input->kind == INPUT_TIMER) {
        if (input->timer.id != SYNC_TIMER || self->pending.length == 0) {
            return !loses_timer(self, input->timer.id);
        }
        input->kind = INPUT_SYNCED;
        input->synced.token =
            GPOINTER_TO_SIZE(g_queue_pop_head(&self->pending));
        input->synced.error = 0;
    }
    return true;
}

static unsigned
step(Carrier *carrier, const Input *inputs, unsigned count, Effects *fx,
     unsigned *done, CarrierDeath *death)
{
    Mutant *self = (Mutant *)carrier;
    Input input = inputs[0];

    g_assert(count >= 1);
    if (self->name != self->scenario->mutation) {
        self->name = self->scenario->mutation;
        self->kind = mutation_kind(self->name);
    }
    if (!change_input(self, &input)) {
        effects_reset(fx);
        *done = 1;
        return 1;
    }
    carrier_pass_on(carrier, self->inner);
    if (self->inner->ops->step(self->inner, &input, 1, fx, done, death) == 0) {
        return 0;
    }
    carrier->has_kernel = self->inner->has_kernel;
    for (unsigned i = 0; input.kind == INPUT_START && i < self->lost->len;
         i++) {
        const char *name = g_array_index(self->lost, FileInfo, i).name;

        insert(
            fx, i,
            (Effect){.kind = self->is_command ? EFFECT_TRUNCATE : EFFECT_REMOVE,
                     .disk.file = memcpy(effects_alloc(fx, FILE_NAME_MAX + 1),
                                         name, FILE_NAME_MAX + 1)});
    }
    change_effects(self, input.now, fx);
    return 1;
}

static bool
start(Carrier *carrier, const NodeSetup *setup, GError **error)
{
    Carrier *inner = ((Mutant *)carrier)->inner;

    inner->program = carrier->program;
    return inner->ops->start(inner, setup, error);
}

static void
kill_inner(Carrier *carrier)
{
    Carrier *inner = ((Mutant *)carrier)->inner;

    inner->ops->kill(inner);
    carrier->has_kernel = false;
}

/* A survey also lists the files that a restart at the end could lose. */
static gboolean
list_file(G_GNUC_UNUSED void *name, void *value, void *self)
{
    const File *file = value;

    if (file->written) {
        (void)applies(self, MUTATION_LOST_FILE, file->target, 0);
    }
    return FALSE;
}

static void
free_mutant(Carrier *carrier)
{
    Mutant *self = (Mutant *)carrier;

    self->inner->ops->free(self->inner);
    g_tree_foreach(self->files, list_file, self);
    g_tree_unref(self->files);
    g_queue_clear(&self->pending);
    g_array_unref(self->kept);
    g_array_unref(self->lost);
    g_free(self);
}

Carrier *
mutant_wrap(Carrier *inner, const Scenario *scenario)
{
    static const CarrierOps ops = {.name = "mutant",
                                   .start = start,
                                   .step = step,
                                   .kill = kill_inner,
                                   .free = free_mutant};
    const ScenarioGroup *group = scenario_node_group(scenario, inner->node);
    Mutant *self;

    if (group == NULL || (scenario->mutation == NULL && counts == NULL)) {
        return inner;
    }
    effect_count = 0; /* runs may share a process */
    self = g_new(Mutant, 1);
    *self = (Mutant){
        .carrier = {.ops = &ops, .node = inner->node},
        .inner = inner,
        .scenario = scenario,
        .name = scenario->mutation,
        .kind = mutation_kind(scenario->mutation),
        .group = group->name,
        .is_command = strcmp(group->program, SCENARIO_COMMAND_PROGRAM) == 0,
        .is_script = strcmp(group->program, SCENARIO_SCRIPT_PROGRAM) == 0,
        .files = g_tree_new_full(compare_text_keys, NULL, g_free, g_free),
        .kept = g_array_sized_new(FALSE, FALSE, sizeof(FileInfo), 1),
        .lost = g_array_new(FALSE, FALSE, sizeof(FileInfo)),
    };
    if (self->name != NULL) {
        g_assert(self->kind != MUTATION_NONE);
        add_count(self->name, 0);
    }
    return &self->carrier;
}
