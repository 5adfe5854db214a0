/* SPDX-License-Identifier: Apache-2.0 */
/* The table of a consumer's topics. */
#include "nodes/pubsub/pubsub_positions.h"

#define RANGES_MAX 1024u

typedef struct Range {
    uint64_t first, end;
} Range;

static void
free_position(void *data)
{
    PubsubPosition *position = data;

    g_array_unref(position->seen);
    g_free(position);
}

void
pubsub_positions_init(PubsubPositions *positions)
{
    positions->all = g_ptr_array_new_with_free_func(free_position);
    positions->by_topic = g_hash_table_new(g_str_hash, g_str_equal);
}

void
pubsub_positions_clear(PubsubPositions *positions)
{
    g_hash_table_unref(positions->by_topic);
    g_ptr_array_unref(positions->all);
}

PubsubPosition *
pubsub_positions_get(PubsubPositions *positions, const BrokerPacket *packet)
{
    char topic[TOPIC_NAME_SIZE];
    PubsubPosition *position = g_hash_table_lookup(
        positions->by_topic, topic_name_copy(packet->topic, topic));

    if (position == NULL) {
        if (topic_name_check(packet->topic, TOPIC_NAME_TOPIC) != NULL) {
            return NULL;
        }
        position = g_new0(PubsubPosition, 1);
        position->seen = g_array_new(FALSE, FALSE, sizeof(Range));
        g_ptr_array_add(positions->all, position);
        g_hash_table_insert(positions->by_topic,
                            topic_name_copy(packet->topic, position->topic),
                            position);
    }
    if (position->epoch != packet->epoch) {
        position->epoch = packet->epoch;
        position->floor = position->gone = 0;
        g_array_set_size(position->seen, 0);
    }
    return position;
}

/* Returns the number of ranges that lie wholly below @offset. */
static guint
count_below(const GArray *seen, uint64_t offset)
{
    guint low = 0, high = seen->len;

    while (low < high) {
        guint middle = (low + high) / 2;

        if (g_array_index(seen, Range, middle).end <= offset) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

void
pubsub_positions_set_floor(PubsubPosition *position, uint64_t floor)
{
    guint count = count_below(position->seen, floor);

    position->floor = floor;
    if (count > 0) {
        g_array_remove_range(position->seen, 0, count);
    }
}

bool
pubsub_positions_see(PubsubPosition *position, uint64_t offset, uint64_t *count)
{
    GArray *seen = position->seen;
    guint at = count_below(seen, offset);

    if (at < seen->len) {
        Range next = g_array_index(seen, Range, at);

        if (next.first <= offset) {
            *count = MIN(*count, next.end - offset);
            return false;
        }
        *count = MIN(*count, next.first - offset);
    }
    if (at > 0 && g_array_index(seen, Range, at - 1).end == offset) {
        g_array_index(seen, Range, at - 1).end += *count;
    } else if (seen->len < RANGES_MAX) {
        g_array_insert_vals(seen, at, &(Range){offset, offset + *count}, 1);
    }
    return true;
}
