/* SPDX-License-Identifier: Apache-2.0 */
/* They are regular files and no devices, because SDKs truncate and sync
 * them. */
#include "sim/linux/kernel/supervisor/sdk_files.h"

#include "sim/linux/kernel/base/setting_readers.h"
#include "sim/linux/kernel/files/content.h"
#include "sim/linux/kernel/files/filesystem.h"
#include "sim/linux/kernel/files/opened.h"
#include "sim/linux/kernel/supervisor/fault_order.h"
#include "sim/linux/kernel/supervisor/voidstar.h"

#define AT_ONCE       8192u /* a step has room for so many lines */
#define LINE_SIZE_MAX ((size_t)16 << 20)

static void
state_line(Fifo *text, size_t size)
{
    border_probe(MAILBOX_PROBE_SDK, NULL, 0, fifo_bytes(text), size);
    border_hash_bytes(fifo_bytes(text), size);
    fifo_drop(text, MIN(size + 1, text->size));
}

static long
take_lines(File *file, UserBytes *from)
{
    Fifo *text = &((Opened *)file)->text;
    size_t size = from != NULL ? MIN(from->left, AT_ONCE) : 0;
    size_t searched = text->size;
    const uint8_t *end;

    if (size > 0) {
        fifo_push_user(text, from, size);
    }
    while (searched < text->size &&
           (end = memchr(fifo_bytes(text) + searched, '\n',
                         text->size - searched)) != NULL) {
        state_line(text, (size_t)(end - fifo_bytes(text)));
        searched = 0;
    }
    if (text->size > (from != NULL ? LINE_SIZE_MAX : 0)) {
        state_line(text, text->size);
    }
    return (long)size;
}

/* Takes a number of seconds, which may have a fraction. */
static long
take_quiet(File *file, UserBytes *from)
{
    char text[20] = "";
    size_t size = from != NULL ? from->left : 0;
    const char *at = text;
    SimTime time = 0, unit = SIM_S;

    (void)file;
    if (size == 0 || size >= sizeof text) {
        return -EINVAL;
    }
    user_take(from, text, size);
    for (; *at >= '0' && *at <= '9' && at < text + 9; at++) {
        time = time * 10 + (SimTime)(*at - '0') * SIM_S;
    }
    if (*at == '.') {
        while (*++at >= '0' && *at <= '9') {
            unit /= 10;
            time += (SimTime)(*at - '0') * unit;
        }
    }
    if (*at != '\0') {
        return -EINVAL;
    }
    fault_order_await(fault_order_quiet(time));
    return (long)size;
}

static void
add_library(const char *path)
{
    Inode *inode = filesystem_add_fixed(path, VOLUME_SYSTEM, S_IFREG | 0755);
    UserBytes bytes =
        user_bytes(voidstar_begin, (size_t)(voidstar_end - voidstar_begin));

    content_write(inode, &bytes, 0);
}

void
sdk_files_start(void)
{
    const mode_t mode = S_IFREG | 0666;

    filesystem_add_fixed(MAILBOX_SDK_FOLDER, VOLUME_MEMORY,
                         S_IFDIR | S_ISVTX | 0777);
    filesystem_add_fixed(VOIDSTAR_LINES, VOLUME_MEMORY, mode)->sink =
        take_lines;
    if (!settings_antithesis()) {
        return;
    }
    filesystem_add_fixed(VOIDSTAR_QUIET, VOLUME_MEMORY, mode)->sink =
        take_quiet;
    add_library(MAILBOX_SDK_STOP_FAULTS);
    add_library("/usr/lib/libvoidstar.so");
}
