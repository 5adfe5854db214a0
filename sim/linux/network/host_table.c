/* SPDX-License-Identifier: Apache-2.0 */
/* The setting "reach" has a letter for each host: h if it is in the network
 * `host`, or else 1 if it is in reach, and 0 if not. */
#include "sim/linux/network/host_table.h"

#include "sim/linux/base/setting_readers.h"

static char
reach_of(NodeId host)
{
    static const char *letters;

    assert(host >= 1 && host <= BORDER_MAILBOX->host_count);
    letters = letters ?: settings_reach() ?: "";
    return (char)(letters[0] != '\0' ? letters[host - 1] : '1');
}

bool
host_table_reaches(NodeId host)
{
    return reach_of(host) != '0';
}

bool
host_table_is_outside(NodeId host)
{
    return reach_of(host) == 'h';
}
