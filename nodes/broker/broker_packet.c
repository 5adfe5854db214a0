/* SPDX-License-Identifier: Apache-2.0 */
/* Packs and unpacks a Packet of proto/broker.proto. */
#include "nodes/broker/broker_packet.h"

G_STATIC_ASSERT(offsetof(BrokerPacket, topic) ==
                offsetof(BrokerPacket, slices));

const char *const broker_packet_levels[] = {"strongest", "received", "written",
                                            "synced",    "majority", NULL};

size_t
broker_packet_head(const BrokerPacket *packet, uint8_t *out)
{
    size_t size = flat_pack(packet->numbers, BROKER_PACKET_NUMBERS,
                            packet->slices, out + FRAME_HEADER);

    frame_header(out, size + packet->body.size);
    return FRAME_HEADER + size;
}

bool
broker_packet_read(Slice bytes, BrokerPacket *packet)
{
    return flat_unpack(bytes, packet->numbers, BROKER_PACKET_NUMBERS,
                       packet->slices);
}
