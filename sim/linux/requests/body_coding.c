/* SPDX-License-Identifier: Apache-2.0 */
/* Each decoder stops when its output is full, so a bomb costs no more. */
#include "sim/linux/requests/body_coding.h"

#include <brotli/decode.h>
#include <zlib.h>
#include <zstd.h>

#include "nodes/hash.h"

static bool
undo_zlib(Slice in, int window, ZSTD_outBuffer *out)
{
    z_stream stream = {.next_in = (Bytef *)in.data,
                       .avail_in = (uInt)in.size,
                       .next_out = out->dst,
                       .avail_out = (uInt)out->size};
    int result = inflateInit2(&stream, window);

    while (result == Z_OK &&
           (result = inflate(&stream, Z_FINISH)) == Z_STREAM_END &&
           stream.avail_in > 0) {
        result = inflateReset(&stream); /* a further member follows */
    }
    out->pos = out->size - stream.avail_out;
    (void)inflateEnd(&stream);
    return result == Z_STREAM_END;
}

static bool
undo(const char *coding, Slice in, ZSTD_outBuffer *out)
{
    bool whole = false;

    if (word_list_has(coding, "gzip x-gzip")) {
        whole = undo_zlib(in, 16 + MAX_WBITS, out);
    } else if (word_list_has(coding, "deflate")) {
        /* Some servers leave out zlib's header. */
        whole = undo_zlib(in, MAX_WBITS, out) ||
                (out->pos == 0 && undo_zlib(in, -MAX_WBITS, out));
    } else if (word_list_has(coding, "br")) {
        out->pos = out->size;
        whole =
            BrotliDecoderDecompress(in.size, in.data, &out->pos, out->dst) ==
            BROTLI_DECODER_RESULT_SUCCESS;
    } else if (word_list_has(coding, "zstd")) {
        ZSTD_DStream *stream = ZSTD_createDStream();
        ZSTD_inBuffer from = {in.data, in.size, 0};

        do {
            whole = ZSTD_decompressStream(stream, out, &from) == 0;
        } while (whole && from.pos < from.size);
        (void)ZSTD_freeDStream(stream);
    }
    return whole;
}

bool
body_coding_undo(const char *codings, GString *body, uint64_t *hash)
{
    g_auto(GStrv) names = g_strsplit_set(codings, ", ", -1);
    g_autofree char *room = g_malloc(READER_WHOLE_SIZE);
    uint64_t coded = hash_bytes(body->str, body->len, *hash);
    bool whole = true;

    for (unsigned i = g_strv_length(names); i-- > 0;) {
        ZSTD_outBuffer out = {room, READER_WHOLE_SIZE, 0};

        if (*names[i] != '\0' && !word_list_has(names[i], "identity chunked")) {
            whole &= undo(names[i], slice_of(body->str, body->len), &out);
            g_assert(out.pos <= out.size);
            g_string_append_len(g_string_truncate(body, 0), room,
                                (gssize)out.pos);
        }
    }
    *hash = whole ? *hash : coded;
    return whole;
}
