/* SPDX-License-Identifier: Apache-2.0 */
/* The content decides, because each framework has other names for the file. */
#include "sim/linux/kernel/files/junit_watch.h"

#include "sim/linux/kernel/base/setting_readers.h"
#include "sim/linux/kernel/files/content.h"

#define PIECE_SIZE 1024u
/* Of a larger file, only the beginning is passed on. It is then no XML. */
#define SIZE_MAX_READ ((size_t)32 << 20)

typedef struct Reader {
    Inode *inode;
    uint64_t at;
    uint8_t piece[PIECE_SIZE];
} Reader;

/* Leaves out the zero bytes of wide characters. Returns 0 at the end. */
static uint8_t
next(Reader *reader)
{
    uint8_t byte = 0;

    for (int i = 0; i < 4 && byte == 0 && reader->at < reader->inode->size;
         i++) {
        if (reader->at % PIECE_SIZE == 0) {
            UserBytes room = user_bytes(reader->piece, PIECE_SIZE);

            content_read(reader->inode, &room, reader->at);
        }
        byte = reader->piece[reader->at++ % PIECE_SIZE];
    }
    return byte;
}

/* Reads on until the last bytes, in the bits of @mask, are @end. */
static void
skip_to(Reader *reader, uint32_t end, uint32_t mask)
{
    uint32_t last = 0;

    do {
        last = last << 8 | next(reader);
    } while ((last & mask) != end && (uint8_t)last != 0);
}

static bool
is_junit(Inode *inode)
{
    Reader reader = {.inode = inode};
    const char *root = "testsuite";
    uint8_t byte;

    /* Skips a byte order mark, blanks, the declaration and comments. */
    do {
        byte = next(&reader);
    } while (byte != 0 && (byte <= ' ' || (byte > 127 && reader.at <= 4)));
    if (byte != '<') {
        return false;
    }
    while ((byte = next(&reader)) == '?' || byte == '!') {
        if (next(&reader) == '-') {
            skip_to(&reader, '-' << 16 | '-' << 8 | '>', 0xffffff);
        }
        skip_to(&reader, '<', 0xff);
    }
    for (; *root != '\0' && byte == (uint8_t)*root; root++) {
        byte = next(&reader);
    }
    return *root == '\0';
}

void
junit_watch_closed(Inode *inode)
{
    static char path[PATH_MAX];
    size_t size = MIN(inode->size, SIZE_MAX_READ), length;
    UserBytes room;
    Effect *probe;

    if (!settings_client() || inode->absent || !is_junit(inode)) {
        return;
    }
    length = inode_path(inode, path) + 1;
    probe = border_effect(EFFECT_PROBE, NULL, length + size);
    probe->probe.id = MAILBOX_PROBE_JUNIT;
    memcpy(border_payload(probe), path, length);
    room = user_bytes((char *)border_payload(probe) + length, size);
    content_read(inode, &room, 0);
}
