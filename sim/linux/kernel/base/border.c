/* SPDX-License-Identifier: Apache-2.0 */
/* Fills the mailbox with effects, and takes turns with the carrier. */
#include "sim/linux/kernel/base/border.h"

#include "sim/linux/kernel/base/real.h"
#include "sim/linux/kernel/base/setting_readers.h"

#define MAILBOX BORDER_MAILBOX
/* The last words of a kernel whose mailbox is full need room, too. */
#define LAST_EFFECTS 4u
#define LAST_BYTES   8192u

SimTime border_now;
bool border_first_boot;
void (*border_give_core)(void);
static SimTime step_end, wall_offset;
static SimTime wall_ahead; /* of that of other programs */
static SimTime timer = SIM_NEVER;
static size_t bytes_used;
static Stream dice;
static uint64_t call_count, call_hash, call_count_told;
static const char *settings = MAILBOX->settings;
static bool ending, cpu_known;
void (*border_on_exchange)(void);
int64_t (*border_wall_correction)(void);

SimTime
border_cost(SimTime time)
{
    return cpu_known ? time / 16 : time;
}

SimTime
border_wall(void)
{
    return border_now + wall_offset +
           (SimTime)(border_wall_correction ? border_wall_correction() : 0);
}

uint64_t
border_random(void)
{
    return stream_u64(&dice);
}

void
border_random_fill(void *out, size_t size)
{
    for (size_t at = 0; at < size; at += sizeof(uint64_t)) {
        uint64_t word = border_random();

        memcpy((char *)out + at, &word, MIN(sizeof word, size - at));
    }
}

const char *
border_setting(const char *key, const char *previous)
{
    size_t length = strlen(key);
    const char *at =
        previous == NULL ? settings : previous + strlen(previous) + 1;

    for (; *at != '\0'; at += strlen(at) + 1) {
        if (strncmp(at, key, length) == 0 && at[length] == '=') {
            return at + length + 1;
        }
    }
    return NULL;
}

/* Callers may have kept values, so the old settings are not freed. */
void
border_replace_settings(Slice bytes)
{
    static size_t size;

    assert(bytes.size >= 2 && bytes.data[bytes.size - 1] == '\0');
    if (bytes.size != size || memcmp(settings, bytes.data, size) != 0) {
        size = bytes.size;
        settings = memcpy(base_alloc(size), bytes.data, size);
    }
}

void *
border_keep(const void *bytes, size_t size)
{
    void *room = MAILBOX->effect_bytes + bytes_used;

    if (!ending && size + bytes_used > MAILBOX_BYTES_SIZE - LAST_BYTES) {
        border_defeat(MAILBOX_DEFEAT_LIMIT, 0,
                      "one step writes more than %zu MiB",
                      MAILBOX_BYTES_SIZE >> 20);
    }
    bytes_used += (size + 7) & ~(size_t)7;
    return bytes == NULL ? room : memcpy(room, bytes, size);
}

Effect *
border_effect(EffectKind kind, const void *bytes, size_t size)
{
    Slice *part = NULL;
    Effect *effect;

    if (!ending &&
        MAILBOX->effect_count >= MAILBOX_EFFECTS_MAX - LAST_EFFECTS) {
        border_defeat(MAILBOX_DEFEAT_LIMIT, 0,
                      "one step has more than %u effects", MAILBOX_EFFECTS_MAX);
    }
    if (size > 0) {
        part = border_keep(NULL, sizeof *part);
        *part = slice_of(border_keep(bytes, size), size);
    }
    effect = &MAILBOX->effects[MAILBOX->effect_count++];
    *effect = (Effect){.kind = kind, .part_count = size > 0, .parts = part};
    return effect;
}

void *
border_payload(const Effect *effect)
{
    assert(effect->part_count == 1);
    return (void *)effect->parts[0].data;
}

void
border_probe(uint32_t id, const uint64_t *values, unsigned count,
             const void *payload, size_t size)
{
    Effect *effect = border_effect(EFFECT_PROBE, payload, size);

    assert(count <= PROBE_VALUES_MAX);
    effect->probe.id = id;
    effect->probe.count = count;
    for (unsigned i = 0; i < count; i++) {
        effect->probe.values[i] = values[i];
    }
}

void
border_hash(int thread, long number, long result, uintptr_t address)
{
    /* The addresses of the vDSO depend on how the kernel was compiled. */
    const uint64_t words[] = {(uint64_t)thread << 32 | (uint32_t)number,
                              (uint64_t)result,
                              address < BASE_KERNEL ? address : 0, border_now};

    for (size_t i = 0; i < COUNT_OF(words); i++) {
        call_hash = (call_hash ^ words[i]) * 0x9e3779b97f4a7c15u;
        call_hash ^= call_hash >> 29;
    }
    call_count++;
}

void
border_hash_bytes(const uint8_t *bytes, size_t size)
{
    for (size_t i = 0; i < size; i++) {
        call_hash = (call_hash ^ bytes[i]) * 0x100000001b3u;
    }
    call_count_told = UINT64_MAX;
}

bool
border_has_room(void)
{
    return MAILBOX->effect_count < MAILBOX_EFFECTS_MAX / 4 &&
           bytes_used < MAILBOX_BYTES_SIZE / 32;
}

bool
border_may_go_on(void)
{
    return border_now < step_end && border_has_room();
}

bool
border_skip_to(SimTime time)
{
    if (time >= step_end || !border_may_go_on()) {
        return false;
    }
    border_now = MAX(border_now, time);
    return true;
}

const Input *
border_start(void)
{
    const Input *input = &MAILBOX->input;

    real_await(&MAILBOX->turn, MAILBOX_TURN_KERNEL);
    border_now = MAX(border_now, input->now);
    step_end = input->now + BORDER_STEP;
    if (input->kind == INPUT_START) {
        border_first_boot =
            input->start.incarnation == 1 || settings_replaced();
        wall_ahead = settings_wall_ahead();
        cpu_known = settings_cpu_known();
    }
    wall_offset = input->wall + wall_ahead - input->now;
    dice = (Stream){dice_u64(&input->dice, 0), 0};
    bytes_used = 0;
    if (input->kind == INPUT_TIMER &&
        mailbox_order(input).kind == MAILBOX_ORDER_NONE) {
        timer = SIM_NEVER;
    }
    return input;
}

void
border_request(MailboxRequest request)
{
    MAILBOX->request = request;
    real_wake(&MAILBOX->turn, MAILBOX_TURN_CARRIER);
    real_await(&MAILBOX->turn, MAILBOX_TURN_KERNEL);
}

static void
end_step(void)
{
    if (MAILBOX->wants_core && border_give_core != NULL) {
        border_give_core();
    }
    if (call_count != call_count_told) {
        call_count_told = call_count;
        BORDER_PROBE(MAILBOX_PROBE_CALLS, calls, NULL, 0, .count = call_count,
                     .hash = call_hash);
    }
    real_wake(&MAILBOX->turn, MAILBOX_TURN_CARRIER);
}

bool
border_await_snapshot(void)
{
    real_await(&MAILBOX->turn, MAILBOX_TURN_KERNEL);
    return MAILBOX->snapshot_order != 0;
}

void
border_end_step(SimTime deadline)
{
    if (border_on_exchange != NULL) {
        border_on_exchange();
    }
    if (deadline != timer) {
        timer = deadline;
        border_effect(EFFECT_TIMER, NULL, 0)->timer.at = deadline;
    }
    end_step();
}

void
border_defeat(MailboxDefeat kind, uintptr_t address, const char *format, ...)
{
    char text[1024];
    va_list values;
    size_t length;

    ending = true;
    va_start(values, format);
    length = base_vformat(text, sizeof text, format, values);
    va_end(values);
    BORDER_PROBE(MAILBOX_PROBE_DEFEAT, defeat, text, length, .kind = kind,
                 .address = address);
    border_effect(EFFECT_HALT, text, length);
    end_step();
    for (;;) {
        REAL(exit_group, 0);
    }
}

uint64_t
border_call_count(void)
{
    return call_count;
}
