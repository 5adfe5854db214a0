/* SPDX-License-Identifier: Apache-2.0 */
/* Describes messages with the help of the companions, and prints bytes, times
 * and ids. */
#include "sim/companion/trace_words.h"

#include <inttypes.h>

#include "nodes/probes.h"
#include "sim/util/mask.h"

/* The bits of a message's number in its id, see record.h. */
#define MESSAGE_NUMBER_BITS 40

/* Longer byte strings are cut: a line stays a line. */
#define QUOTE_MAX 32u

const char *
trace_words_channel(Channel channel)
{
    static _Thread_local char other[16];
    const CompanionChannel *known = companion_channel(channel);

    if (known != NULL) {
        return known->name;
    }
    g_snprintf(other, sizeof(other), "ch%" PRIu32, channel);
    return other;
}

CompanionFraming
trace_words_framing(Channel channel)
{
    const CompanionChannel *known = companion_channel(channel);

    return known != NULL ? known->framing : COMPANION_FRAMING_NONE;
}

void
trace_words_message(GString *name, GString *says, Channel channel,
                    bool to_opener, const uint8_t *data, size_t size)
{
    const CompanionChannel *known = companion_channel(channel);
    g_autofree char *copy = NULL;

    data = mask_message(slice_of(data, size), &copy).data;
    if (known != NULL && known->message != NULL) {
        if (!known->message(channel, name, says, to_opener, data, size)) {
            g_string_append(name, "noise");
            g_string_append_printf(says, "%zu bytes", size);
        }
        return;
    }
    trace_words_plain(name, says, data, size);
}

const char *const trace_words_views[] = {PROBE_VIEW_NAMES, NULL};

void
trace_words_plain(GString *name, GString *says, const uint8_t *data,
                  size_t size)
{
    size_t before = says->len;

    g_string_append(name, "message");
    trace_words_bytes(says, data, size);
    if (says->str[before] != '"') {
        g_string_append_c(says, ':');
        for (size_t i = 0; i < MIN(size, QUOTE_MAX); i++) {
            g_string_append_printf(says, " %02x", data[i]);
        }
        g_string_append(says, size > QUOTE_MAX ? " ..." : "");
    }
}

void
trace_words_message_id(GString *out, uint64_t message)
{
    g_string_append_printf(
        out, "m%" PRIu64 ".%" PRIu64, message >> MESSAGE_NUMBER_BITS,
        message & (((uint64_t)1 << MESSAGE_NUMBER_BITS) - 1));
}

void
trace_words_clock(GString *out, int64_t ahead_ns, int64_t drift_ppb)
{
    if (ahead_ns == 0 && drift_ppb == 0) {
        g_string_append(out, "exact");
    }
    if (ahead_ns != 0) {
        trace_words_duration(out, (SimTime)ABS(ahead_ns));
        g_string_append(out, ahead_ns < 0 ? " behind" : " ahead");
    }
    if (drift_ppb != 0) {
        g_string_append_printf(out, "%s%gppm %s", ahead_ns != 0 ? ", " : "",
                               (double)ABS(drift_ppb) / 1000,
                               drift_ppb < 0 ? "slow" : "fast");
    }
}

void
trace_words_duration(GString *out, SimTime duration)
{
    static const struct {
        SimTime unit;
        unsigned digits;
        const char *name;
    } units[] = {
        {SIM_S, 9, "s"}, {SIM_MS, 6, "ms"}, {SIM_US, 3, "us"}, {1, 0, "ns"}};
    unsigned i = 0;

    while (i < 3 && duration < units[i].unit) {
        i++;
    }
    if (duration == 0) {
        g_string_append(out, "0s");
        return;
    }
    g_string_append_printf(out, "%" PRIu64, duration / units[i].unit);
    if (duration % units[i].unit != 0) {
        g_string_append_printf(out, ".%0*" PRIu64, (int)units[i].digits,
                               duration % units[i].unit);
        while (out->str[out->len - 1] == '0') {
            g_string_truncate(out, out->len - 1);
        }
    }
    g_string_append(out, units[i].name);
}

void
trace_words_bytes(GString *out, const uint8_t *data, size_t size)
{
    size_t shown = MIN(size, QUOTE_MAX);
    g_autofree char *copy = NULL;

    data =
        mask_message(slice_of(data, MIN(size, shown + mask_reach)), &copy).data;
    for (size_t i = 0; i < shown; i++) {
        if (data[i] < 0x20 || data[i] > 0x7e || data[i] == '"') {
            g_string_append_printf(out, "%zu bytes", size);
            return;
        }
    }
    g_string_append_c(out, '"');
    g_string_append_len(out, (const char *)data, (gssize)shown);
    g_string_append_c(out, '"');
    if (shown < size) {
        g_string_append_printf(out, "... (%zu bytes)", size);
    }
}

const char *
trace_words_host(NodeId id, unsigned node_count)
{
    return id <= node_count ? "node" : "client";
}

const char *
trace_words_group(TraceGroups groups, NodeId id)
{
    const NodeGroup *group = node_group_of(groups.items, groups.count, id);

    return group != NULL && group->name[0] != '\0' ? group->name : NULL;
}

const char *
trace_words_member(TraceGroups groups, NodeId id)
{
    static _Thread_local char text[48];
    const NodeGroup *group = node_group_of(groups.items, groups.count, id);

    if (group == NULL || group->name[0] == '\0') {
        return "";
    }
    g_snprintf(text, sizeof(text), " (%s:%u)", group->name,
               id - group->first + 1);
    return text;
}

bool
trace_words_any_group(TraceGroups groups)
{
    for (unsigned i = 0; i < groups.count; i++) {
        if (groups.items[i].name[0] != '\0') {
            return true;
        }
    }
    return false;
}

void
trace_words_text(GString *out, const char *data, size_t size)
{
    g_autofree char *copy = NULL;
    Slice text = mask_bytes(slice_of(data, size), &copy);

    for (size_t i = 0; i < text.size; i++) {
        g_string_append_c(
            out, g_ascii_isprint(text.data[i]) ? (char)text.data[i] : '?');
    }
}

void
trace_words_json(GString *out, Slice text)
{
    const size_t most = 400;
    g_autofree char *copy = NULL;

    text = mask_bytes(text, &copy);
    trace_words_text(out, (const char *)text.data, MIN(text.size, most));
    g_string_append(out, text.size > most ? "..." : "");
}
