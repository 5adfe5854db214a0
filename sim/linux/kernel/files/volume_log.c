/* SPDX-License-Identifier: Apache-2.0 */
/* A kernel keeps the right to write until another one wants it. Giving it back
 * needs no thread, so paused or killed processes block nobody. */
#include "sim/linux/kernel/files/volume_log.h"

#include "sim/linux/kernel/base/setting_readers.h"

/* The simulator has the whole log in memory. */
#define LOG_SIZE_MAX ((uint64_t)1 << 30)
/* How long a recall waits for the thread that has asked for the grant. Without
 * this, a thread beside a long computation might never write. */
#define GRANT_TIME (20 * SIM_MS)

typedef enum LogState {
    LOG_JOINING,
    LOG_READING,
    LOG_WANTING,
    LOG_GRANTED, /* no thread has used the grant yet */
    LOG_WRITING,
} LogState;

struct VolumeLog {
    unsigned number;
    const char *name;
    void (*apply)(const MountPacket *packet);
    LogState state;
    uint64_t size;
    ThreadAlarm recall;
    VolumeLog *next;
};

static VolumeLog *logs;
static NodeId self;

static MountPacket *
send(const VolumeLog *log, MountPacketKind kind, size_t payload)
{
    size_t size = sizeof(MountPacket) + roundup(payload, sizeof(uint64_t));
    Effect *effect = border_effect(EFFECT_LOCAL, NULL, size);
    MountPacket *packet = border_payload(effect);

    effect->local.to = MOUNT_CHANNEL;
    memset((char *)packet + size - 8, 0, 8); /* the digest covers the padding */
    *packet = (MountPacket){(uint32_t)size, kind, log->number, self};
    return packet;
}

static void
release(ThreadAlarm *recall)
{
    VolumeLog *log = recall->owner;

    assert(log->state >= LOG_GRANTED);
    log->state = LOG_READING;
    send(log, MOUNT_RELEASE, 0);
}

static VolumeLog *
find(unsigned number)
{
    VolumeLog *log = logs;

    while (log != NULL && log->number != number) {
        log = log->next;
    }
    return log;
}

VolumeLog *
volume_log_get(unsigned number, const char *name,
               void (*apply)(const MountPacket *packet))
{
    VolumeLog *log = find(number);

    if (log == NULL) {
        log = base_new(VolumeLog);
        *log = (VolumeLog){number, name, apply,
                           .recall = {.ring = release, .owner = log},
                           .next = logs};
        logs = log;
        self = (NodeId)base_number(settings_name() + 1);
        send(log, MOUNT_JOIN, 0);
    }
    return log;
}

void
volume_log_await(void)
{
    for (const VolumeLog *log = logs; log != NULL; log = log->next) {
        while (log->state == LOG_JOINING) {
            thread_wait_firmly(log);
        }
    }
}

bool
volume_log_claim(VolumeLog *log)
{
    assert(log->state != LOG_JOINING);
    if (log->state == LOG_GRANTED && log->recall.set) {
        thread_alarm(&log->recall, border_now);
    }
    if (log->state >= LOG_GRANTED) {
        log->state = LOG_WRITING;
        return false;
    }
    if (log->state == LOG_READING) {
        log->state = LOG_WANTING;
        send(log, MOUNT_WANT, 0);
    }
    thread_wait_firmly(log);
    if (log->state == LOG_GRANTED) {
        volume_log_claim(log); /* the caller may find nothing to change now */
    }
    return true;
}

MountPacket *
volume_log_append(VolumeLog *log, size_t size)
{
    log->size += sizeof(MountPacket) + size;
    if (log->size > LOG_SIZE_MAX) {
        border_defeat(
            MAILBOX_DEFEAT_LIMIT, 0,
            "more than %lu GiB were written to the shared volume at %s",
            LOG_SIZE_MAX >> 30, log->name);
    }
    return send(log, MOUNT_CHANGE, size);
}

static void
receive(VolumeLog *log, const MountPacket *packet)
{
    assert(log != NULL);
    switch (packet->kind) {
    case MOUNT_JOINED:
        assert(log->state == LOG_JOINING);
        log->state = LOG_READING;
        thread_wake(log);
        break;
    case MOUNT_GRANT:
        assert(log->state == LOG_WANTING);
        log->state = LOG_GRANTED;
        thread_wake(log);
        break;
    case MOUNT_RECALL:
        if (log->state == LOG_GRANTED && !thread_paused) {
            thread_alarm(&log->recall, thread_after(GRANT_TIME));
        } else {
            release(&log->recall);
        }
        break;
    default:
        assert(packet->kind == MOUNT_CHANGE || packet->kind == MOUNT_GONE);
        log->size += packet->size;
        log->apply(packet);
    }
}

bool
volume_log_input(const Input *input)
{
    const MountPacket *packet;

    if (input->kind != INPUT_LOCAL || input->local.from != MOUNT_CHANNEL) {
        return false;
    }
    for (size_t at = 0; at < input->local.bytes.size; at += packet->size) {
        packet = (const void *)(input->local.bytes.data + at);
        receive(find(packet->volume), packet);
    }
    return true;
}
