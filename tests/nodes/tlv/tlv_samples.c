/* SPDX-License-Identifier: Apache-2.0 */
/* The table of old messages, and a message for each type. */
#include "tests/nodes/tlv/tlv_samples.h"

#include <glib.h>

#include "nodes/tlv/tlv_record.h"

const TlvSample tlv_samples[] = {
#define SAMPLE(description, topic, type, count, bytes)                         \
    {description,      topic, type, count, (const uint8_t *)(bytes),           \
     sizeof(bytes) - 1},
#include "tests/nodes/tlv/tlv_samples.def"
#undef SAMPLE
};
const size_t tlv_samples_count = G_N_ELEMENTS(tlv_samples);

static const char *
problem_of(const TlvSample *sample, const void *bytes, size_t size)
{
    TlvMessage message;
    TlvError error = tlv_parse(bytes, size, &message);
    unsigned count = 0;

    if (error != TLV_OK) {
        return tlv_error_text(error);
    }
    for (TlvItem item = {0}; tlv_next(&message, &item); count++) {
        if (count == 0 && item.type != sample->type) {
            return "the first type is wrong";
        }
    }
    if (count != sample->item_count) {
        return "the number of items is wrong";
    }
    if (g_strcmp0(tlv_topic(bytes, size), sample->topic) != 0) {
        return "the topic is wrong";
    }
    if (size != sample->size || memcmp(bytes, sample->bytes, size) != 0) {
        return "the bytes have changed";
    }
    return NULL;
}

char *
tlv_samples_check(const TlvSample *sample, const void *bytes, size_t size)
{
    const char *problem = problem_of(sample, bytes, size);

    return problem == NULL
               ? NULL
               : g_strdup_printf("%s: %s", sample->description, problem);
}

size_t
tlv_samples_build(uint8_t type, TlvHeader header,
                  uint8_t out[TLV_SAMPLES_SIZE_MAX])
{
    TlvBuilder builder = tlv_begin(out, TLV_SAMPLES_SIZE_MAX);
    const TlvTypeInfo *info = tlv_type_info(type);
    size_t size = info != NULL && info->least > 0 ? info->least : 24;

    if (type == TLV_TYPE_ORDER_BOOK) {
        tlv_record_add_order_book(&builder, &(TlvOrderBook){.sequence = 1});
    } else {
        uint8_t *value = tlv_reserve(&builder, type, size);

        for (size_t i = 0; value != NULL && i < size; i++) {
            value[i] = (uint8_t)(type + i);
        }
    }
    if (header.domain == 0 && tlv_type_domain(type) == TLV_DOMAIN_NONE) {
        header.domain = TLV_DOMAIN_SYSTEM;
    }
    TlvError error = tlv_finish(&builder, &header);

    g_assert(error == TLV_OK);
    return builder.size;
}
