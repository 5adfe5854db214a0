/* SPDX-License-Identifier: Apache-2.0 */
/* Turns deliveries into packets. Each stream has the two sequence numbers of
 * its TCP connection. They count delivered bytes, so nothing seems lost or sent
 * again. A pcapng file also has the lost packets at their place in the
 * sequence, so packets that are sent again are retransmissions there. */
#include "sim/capture/capture_private.h"

#include <inttypes.h>
#include <string.h>

#include "sim/companion/trace_words.h"
#include "sim/engine/tcp.h"
#include "sim/scenario/plan.h"

#define SNAPLEN 262144

/* A fault of the plan that is in force. */
typedef struct Standing {
    uint64_t line;
    bool cuts; /* may be the reason why a partition stops a packet */
} Standing;

/* A copy of a message that will arrive with a flipped bit. */
typedef struct Damaged {
    uint64_t message;
    uint32_t copy;
} Damaged;

#define DAMAGED_MAX 1024u /* others were probably lost in a crash */

static void on_input(Capture *capture, const Record *record);
static void on_fact(Capture *capture, const Fact *fact);
static void on_dropped(Capture *capture, const Fact *fact, NodeId from,
                       NodeId to);
static const char *why_odd(Capture *capture, uint64_t message, uint32_t copy);
static void note_damage(Capture *capture, const Fact *fact);
static const char *why_dropped(Capture *capture, const Fact *fact);
static void datagram(Capture *capture, NodeId from, NodeId to, Channel channel,
                     Slice bytes);
static void begin_pcapng(Capture *capture, const CaptureAbout *about);
static void flush_block(Capture *capture);

void
capture_observe(Capture *capture, const Record *record)
{
    const Input *input = record->input;
    SimTime at = event_at(record->event);

    capture->at.tv_sec = (time_t)(CAPTURE_EPOCH_S + at / SIM_S);
    capture->at.tv_usec = (suseconds_t)(at % SIM_S); /* in ns here */
    if (input != NULL &&
        (input->kind == INPUT_MESSAGE || input->kind == INPUT_LINK ||
         ports_is_request(input, &(LinkId){0}))) {
        on_input(capture, record);
    }
    for (unsigned i = 0; capture->block != NULL && i < record->fact_count;
         i++) {
        on_fact(capture, &record->facts[i]);
    }
}

/* Writes the packets that have arrived. */
static void
on_input(Capture *capture, const Record *record)
{
    const Input *input = record->input;
    NodeId self = event_cell(record->event);
    NodeId peer = record->peer;
    LinkId link;

    if (peer == 0) {
        peer = link_peer(input->kind == INPUT_MESSAGE ? input->message.link
                                                      : input->link.link);
    }
    g_assert(self >= 1 && self <= capture->host_count);
    g_assert(peer >= 1 && peer <= capture->host_count);
    capture->self = self;
    capture->packet = (CapturePacket){.id = record->message};
    if (ports_is_request(input, &link) && ports_is_tcp(link)) {
        capture_stream_request(capture, self, peer, link, record->fx);
        return;
    }
    if (input->kind == INPUT_LINK) {
        capture_stream_link(capture, self, peer, input);
        return;
    }
    if (capture->block != NULL) {
        capture->seen[self]++;
        capture->packet.comment =
            why_odd(capture, record->message, event_copy(record->event));
    }
    if (link_is_stream(input->message.link)) {
        capture_stream_bytes(capture, self, peer, input);
    } else {
        datagram(capture, peer, self, input->message.channel,
                 input->message.bytes);
    }
}

/* Returns "m2.17 again: duplicate" or "m2.17 damaged: a bit is flipped", or
 * NULL for a normal packet. */
static const char *
why_odd(Capture *capture, uint64_t message, uint32_t copy)
{
    bool damaged = false;

    for (unsigned i = capture->damaged->len; i-- > 0;) {
        const Damaged *one = &g_array_index(capture->damaged, Damaged, i);

        if (one->message == message && one->copy == copy) {
            g_array_remove_index(capture->damaged, i);
            damaged = true;
        }
    }
    if (!damaged && copy == 0) {
        return NULL;
    }
    g_string_truncate(capture->comment, 0);
    trace_words_message_id(capture->comment, message);
    g_string_append(capture->comment, copy > 0 ? " again: duplicate" : "");
    g_string_append(capture->comment,
                    damaged ? " damaged: a bit is flipped" : "");
    return capture->comment->str;
}

static void
note_damage(Capture *capture, const Fact *fact)
{
    for (unsigned i = 0; i < MIN(fact->fate.copy_count, FATE_COPIES_MAX); i++) {
        Damaged one = {fact->message, i};

        if (fact->fate.copies[i].corrupt) {
            g_array_append_val(capture->damaged, one);
        }
    }
    if (capture->damaged->len > DAMAGED_MAX) {
        g_array_remove_index(capture->damaged, 0);
    }
}

/* Writes the packets that were lost, and notes those that streams have sent. */
static void
on_fact(Capture *capture, const Fact *fact)
{
    Standing standing = {.line = fact->value};
    bool lost = fact->kind == FACT_SEND && fact->fate.drop != FATE_NOT_DROPPED;

    if (fact->kind == FACT_SEND && link_is_stream(fact->link)) {
        capture_stream_sent(capture, fact);
    }
    if (fact->kind == FACT_SEND) {
        note_damage(capture, fact);
    }
    if (lost) {
        on_dropped(capture, fact, fact->node, link_peer(fact->link));
    } else if (fact->kind == FACT_DROP) {
        on_dropped(capture, fact, link_peer(fact->link), fact->node);
    } else if (fact->kind == FACT_FAULT) {
        standing.cuts = fault_kind_is(fact->fault_kind, FAULT_CUTS);
        g_array_append_val(capture->standing, standing);
    } else if (fact->kind == FACT_HEAL) {
        for (unsigned i = capture->standing->len; i-- > 0;) {
            if (g_array_index(capture->standing, Standing, i).line ==
                fact->value) {
                g_array_remove_index(capture->standing, i);
            }
        }
    }
}

/* Writes a lost packet on the interface of the host that @fact is about: as
 * outgoing if the network lost it, as incoming if the host did not accept
 * it. */
static void
on_dropped(Capture *capture, const Fact *fact, NodeId from, NodeId to)
{
    bool control = fact->value != 0 && fact->value != CHUNK_DATA;

    g_assert(from >= 1 && from <= capture->host_count);
    g_assert(to >= 1 && to <= capture->host_count);
    capture->self = fact->node;
    capture->seen[fact->node] += !control;
    capture->dropped[fact->node] += !control;
    capture->packet = (CapturePacket){.id = fact->message,
                                      .dropped = true,
                                      .comment = why_dropped(capture, fact)};
    if (link_is_stream(fact->link)) {
        capture_stream_lost(capture, fact, from, to);
    } else {
        datagram(capture, from, to, fact->channel, fact->bytes);
    }
}

/* Returns "m2.17 lost: partition, fault 3". */
static const char *
why_dropped(Capture *capture, const Fact *fact)
{
    GString *out = capture->comment;
    const char *before = ", fault ";

    g_string_truncate(out, 0);
    trace_words_message_id(out, fact->message);
    if (fact->kind == FACT_DROP) {
        g_string_append_printf(out, " dropped: %s",
                               fact->text != NULL ? fact->text : "");
        return out->str;
    }
    g_string_append_printf(out, " lost: %s", fate_drop_text(fact->fate.drop));
    for (unsigned i = 0;
         fact->fate.drop == FATE_PARTITION && i < capture->standing->len; i++) {
        Standing *standing = &g_array_index(capture->standing, Standing, i);

        if (standing->cuts) {
            g_string_append_printf(out, "%s%" PRIu64, before, standing->line);
            before = " or ";
        }
    }
    return out->str;
}

static void
datagram(Capture *capture, NodeId from, NodeId to, Channel channel, Slice bytes)
{
    uint16_t port = capture_channel_port(channel);
    CaptureEnd sender = capture_host_end(capture, from, port);
    CaptureEnd receiver = capture_host_end(capture, to, port);

    if (channel == CHANNEL_UDP &&
        ports_take_header(&bytes, &sender.port, &receiver.port)) {
        sender = capture_port_end(capture, from, sender.port);
        receiver = capture_port_end(capture, to, receiver.port);
    }
    capture->packet.outbound = from == capture->self;
    if (channel == CHANNEL_ETHERNET) {
        capture_emit(capture, bytes.data, bytes.size);
        return;
    }
    /* A message of Maelstrom may be too large for one datagram of UDP. */
    do {
        Slice part = slice_sub(bytes, 0, (size_t)DATAGRAM_MAX);

        capture_frame_udp(&sender, &receiver, capture->identifications[from]++,
                          capture->mtu, part.data, part.size, capture_emit,
                          capture);
        bytes = slice_sub(bytes, part.size, bytes.size);
    } while (bytes.size > 0);
}

CaptureEnd
capture_host_end(const Capture *capture, NodeId host, uint16_t port)
{
    return capture_frame_end(host, capture->regions[host],
                             host > capture->node_count, port);
}

CaptureEnd
capture_port_end(const Capture *capture, NodeId host, uint16_t port)
{
    CaptureEnd end = capture_host_end(capture, host, port);

    end.ip = capture_frame_end(host, 0, false, port).ip;
    return end;
}

uint16_t
capture_channel_port(Channel channel)
{
    G_STATIC_ASSERT(CAPTURE_PORT_MIN == PORTS_CHANNELS);
    return (uint16_t)(CAPTURE_PORT_MIN + channel);
}

void
capture_emit(void *data, const uint8_t *frame, size_t size)
{
    Capture *capture = data;

    if (capture->block != NULL) {
        capture->packet.interface = capture->self - 1;
        capture->packet.at = (uint64_t)capture->at.tv_sec * SIM_S +
                             (uint64_t)capture->at.tv_usec;
        capture_pcapng_packet(capture->block, &capture->packet, frame, size);
        flush_block(capture);
        return;
    }

    struct pcap_pkthdr header = {
        .ts = capture->at,
        .caplen = (bpf_u_int32)size,
        .len = (bpf_u_int32)size,
    };

    capture->library->dump((u_char *)capture->dumper, &header, frame);
}

bool
capture_finish(Capture *capture, GError **error)
{
    WholeFile *file = g_steal_pointer(&capture->file);

    if (capture->block != NULL) {
        for (NodeId host = 1; host <= capture->host_count; host++) {
            capture_pcapng_statistics(capture->block, host - 1,
                                      (uint64_t)capture->at.tv_sec * SIM_S +
                                          (uint64_t)capture->at.tv_usec,
                                      capture->seen[host],
                                      capture->dropped[host]);
        }
        (void)fwrite(capture->block->data, 1, capture->block->len,
                     whole_file_stream(file));
    } else {
        /* pcap_dump_close() would close the stream, which belongs to @file. */
        (void)capture->library->dump_flush(capture->dumper);
    }
    capture_free(capture);
    return whole_file_finish(file, error);
}

Capture *
capture_new(const char *path, const CaptureAbout *about, GError **error)
{
    WholeFile *file = whole_file_new(path, error);
    const PcapLibrary *library;
    Capture *capture;

    if (file == NULL) {
        return NULL;
    }
    capture = g_new0(Capture, 1);
    capture->file = file;
    capture->node_count = about->node_count;
    capture->host_count = about->node_count + about->client_count;
    capture->mtu = about->mtu != 0 ? about->mtu : CAPTURE_MTU_DEFAULT;
    capture->mtu = CLAMP(capture->mtu, CAPTURE_MTU_MIN, 65535u);
    capture->regions = g_new0(uint8_t, capture->host_count + 1);
    if (about->regions != NULL) {
        memcpy(capture->regions, about->regions, capture->host_count + 1);
    }
    capture->identifications = g_new0(uint16_t, capture->host_count + 1);
    capture_stream_init(capture);
    capture->at.tv_sec = CAPTURE_EPOCH_S;
    if (about->form == CAPTURE_PCAPNG) {
        begin_pcapng(capture, about);
        return capture;
    }
    library = pcap_library(error);
    if (library == NULL) {
        capture_free(capture);
        return NULL;
    }
    capture->library = library;
    capture->pcap = capture->library->open_dead(DLT_EN10MB, SNAPLEN,
                                                PCAP_TSTAMP_PRECISION_NANO);
    g_assert(capture->pcap != NULL);
    capture->dumper =
        capture->library->dump_fopen(capture->pcap, whole_file_stream(file));
    if (capture->dumper == NULL) {
        g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_IO, "%s: %s", path,
                    capture->library->geterr(capture->pcap));
        capture_free(capture);
        return NULL;
    }
    return capture;
}

/* Writes the blocks before the packets: the interfaces and names of the
 * hosts. */
static void
begin_pcapng(Capture *capture, const CaptureAbout *about)
{
    unsigned count = capture->host_count;
    CaptureEnd *ends = g_new0(CaptureEnd, count);
    char **names = g_new0(char *, count + 1);
    g_autofree char *comment = g_strdup_printf(
        "%s, seed %" PRIu64 "; virtual time 0 is 2020-01-01 00:00:00 UTC",
        about->scenario != NULL ? about->scenario : "a run", about->seed);

    capture->block = g_byte_array_new();
    capture->comment = g_string_new(NULL);
    capture->standing = g_array_new(FALSE, FALSE, sizeof(Standing));
    capture->damaged = g_array_new(FALSE, TRUE, sizeof(Damaged));
    capture->seen = g_new0(uint64_t, count + 1);
    capture->dropped = g_new0(uint64_t, count + 1);
    capture_pcapng_section(capture->block, comment);
    for (NodeId host = 1; host <= count; host++) {
        bool is_client = host > capture->node_count;
        const char *group = trace_words_group(about->groups, host);
        g_autofree char *description =
            g_strdup_printf("%s %u%s", is_client ? "client" : "node", host,
                            trace_words_member(about->groups, host));

        ends[host - 1] = capture_host_end(capture, host, 0);
        names[host - 1] = g_strdup_printf(
            "%s%u%s%s", is_client ? "client" : "n", host,
            group != NULL ? "-" : "", group != NULL ? group : "");
        capture_pcapng_interface(capture->block, names[host - 1], description,
                                 &ends[host - 1], SNAPLEN);
    }
    capture_pcapng_names(capture->block, ends, (const char *const *)names,
                         count);
    flush_block(capture);
    g_strfreev(names);
    g_free(ends);
}

static void
flush_block(Capture *capture)
{
    (void)fwrite(capture->block->data, 1, capture->block->len,
                 whole_file_stream(capture->file));
    g_byte_array_set_size(capture->block, 0);
}

void
capture_free(Capture *capture)
{
    if (capture == NULL) {
        return;
    }
    whole_file_free(capture->file);
    if (capture->pcap != NULL) {
        capture->library->close(capture->pcap);
    }
    if (capture->block != NULL) {
        g_byte_array_unref(capture->block);
        g_string_free(capture->comment, TRUE);
        g_array_unref(capture->standing);
        g_array_unref(capture->damaged);
        g_free(capture->seen);
        g_free(capture->dropped);
    }
    capture_stream_clear(capture);
    g_free(capture->regions);
    g_free(capture->identifications);
    g_free(capture);
}
