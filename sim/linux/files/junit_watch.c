/* SPDX-License-Identifier: Apache-2.0 */
/* The content decides, because each framework has other names for the file. */
#include "sim/linux/files/junit_watch.h"

#include "sim/linux/files/content.h"

#define HEAD_SIZE 1024u
/* Of a larger file, only the beginning is passed on. It is then no XML. */
#define SIZE_MAX_READ ((size_t)32 << 20)

static bool
is_junit(Inode *inode)
{
    char head[HEAD_SIZE + 1] = "";
    UserBytes room = user_bytes(head, HEAD_SIZE);
    const char *at = head;

    content_read(inode, &room, 0);
    at += base_has_prefix(at, "\xef\xbb\xbf") ? 3 : 0;
    /* Skips the declaration and comments. */
    while (*at != '\0' && *at <= ' ') {
        at++;
    }
    while (at != NULL && at[0] == '<' && (at[1] == '?' || at[1] == '!')) {
        at = strchr(at + 1, '<');
    }
    return at != NULL && base_has_prefix(at, "<testsuite");
}

void
junit_watch_closed(Inode *inode)
{
    static char path[PATH_MAX];
    size_t size = MIN(inode->size, SIZE_MAX_READ), length;
    UserBytes room;
    Effect *probe;

    if (border_setting("client", NULL) == NULL || inode->absent ||
        !is_junit(inode)) {
        return;
    }
    length = inode_path(inode, path) + 1;
    probe = border_effect(EFFECT_PROBE, NULL, length + size);
    probe->probe.id = MAILBOX_PROBE_JUNIT;
    memcpy(border_payload(probe), path, length);
    room = user_bytes((char *)border_payload(probe) + length, size);
    content_read(inode, &room, 0);
}
