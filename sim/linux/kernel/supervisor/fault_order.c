/* SPDX-License-Identifier: Apache-2.0 */
/* Each write to the device is the payload of a PROBE_FAULT (nodes/probes.h). An
 * empty line ends the faults that this machine has ordered. */
#include "sim/linux/kernel/supervisor/fault_order.h"

#include "nodes/probes.h"
#include "sim/linux/kernel/files/filesystem.h"

#define DEVICE         "/dev/seedbed-fault"
#define ORDER_SIZE_MAX 4096u
#define HANDLE         1u /* of all orders */

/* Orders take effect in the order in which they were given. */
static uint64_t ordered, obeyed;

static long
order_write(File *file, UserBytes *from, off_t offset)
{
    size_t size = from->left;
    char text[ORDER_SIZE_MAX];

    (void)file, (void)offset;
    if (size == 0 || size > sizeof text) {
        return size == 0 ? 0 : -EMSGSIZE;
    }
    user_take(from, text, size);
    border_probe(PROBE_FAULT, (uint64_t[]){0, HANDLE, 0, MAILBOX_ORDER_OBEYED},
                 4, text, size - (text[size - 1] == '\n'));
    fault_order_await(++ordered);
    return (long)size;
}

uint64_t
fault_order_quiet(SimTime time)
{
    border_probe(PROBE_FAULT,
                 (uint64_t[]){0, HANDLE, 0, MAILBOX_ORDER_OBEYED, time}, 5, "",
                 0);
    return ++ordered;
}

void
fault_order_await(uint64_t number)
{
    assert(number <= ordered);
    while (obeyed < number) {
        thread_wait_firmly(&obeyed);
    }
}

static void
order_free(File *file)
{
    base_free(file);
}

static File *
order_open(int flags)
{
    static const FileKind kind = {.name = "seedbed-fault",
                                  .type = S_IFCHR,
                                  .write = order_write,
                                  .free = order_free};

    return descriptor_file(&kind, sizeof(File), flags);
}

void
fault_order_start(void)
{
    static const char script[] =
        "#!/bin/sh\n"
        "case $* in\n"
        "heal) echo >" DEVICE " ;;\n"
        "{*) printf %s \"$*\" >" DEVICE " ;;\n"
        "*:*) printf '{%s}' \"$*\" >" DEVICE " ;;\n"
        "*) echo \"seedbed-fault: expected heal, or a fault such as"
        " 'kind: kill, nodes: n1, for: 1 s'\" >&2; exit 2 ;;\n"
        "esac\n";

    filesystem_add_device(DEVICE, order_open);
    filesystem_add_script("/usr/local/bin/seedbed-fault", script);
}

void
fault_order_obey(MailboxOrder order)
{
    if (order.kind == MAILBOX_ORDER_OBEYED) {
        obeyed++;
        assert(obeyed <= ordered);
        thread_wake(&obeyed);
    }
}
