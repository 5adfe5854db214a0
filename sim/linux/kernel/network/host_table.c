/* SPDX-License-Identifier: Apache-2.0 */
/* The setting "reach" has a letter for each host: h if it is in the network
 * `host`, or else 1 if it is in reach, and 0 if not. */
#include "sim/linux/kernel/network/host_table.h"

#include "sim/linux/kernel/base/setting_readers.h"
#include "sim/linux/kernel/network/interface.h"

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

NodeId
host_table_namespace(NodeId host)
{
    static const char *first; /* saves a search for each packet */

    first = first ?: settings_guest(NULL) ?: "";
    for (const char *at = NULL; *first && (at = settings_guest(at));) {
        if (base_number(at) == host) {
            return (NodeId)base_number(strchr(at, ' ') + 1);
        }
    }
    return host;
}

NodeId
host_table_next_guest(NodeId host)
{
    NodeId owner = host_table_namespace(host);

    for (NodeId id = host == owner ? 1 : host + 1;
         id <= BORDER_MAILBOX->host_count; id++) {
        if (id != owner && host_table_namespace(id) == owner &&
            (id == BORDER_MAILBOX->self ||
             !host_table_has(id, MAILBOX_HOST_DOWN))) {
            return id;
        }
    }
    return 0;
}

bool
host_table_shares(NodeId host)
{
    return host_table_next_guest(host_table_namespace(host)) != 0;
}

static unsigned
state_of(NodeId host)
{
    assert(host >= 1 && host <= BORDER_MAILBOX->host_count);
    return (uint8_t)BORDER_MAILBOX->hosts[host - 1];
}

bool
host_table_is_live(void)
{
    return state_of(1) != 0;
}

bool
host_table_has(NodeId host, unsigned bit)
{
    return (state_of(host) & bit) != 0;
}

Ip
host_table_address(NodeId host)
{
    return INTERFACE_NETWORK + mailbox_host_number(host, state_of(host));
}

NodeId
host_table_owner(Ip ip)
{
    NodeId host = (NodeId)ip & NODE_ID_MAX;

    return ip - INTERFACE_NETWORK <= UINT16_MAX && host >= 1 &&
                   host <= BORDER_MAILBOX->host_count &&
                   (ip == INTERFACE_NETWORK + host ||
                    host_table_has(host, MAILBOX_HOST_MOVES))
               ? host
               : 0;
}

bool
host_table_is_stale(Ip ip)
{
    NodeId host = host_table_owner(ip);

    return host != 0 && ip != host_table_address(host) &&
           interface_first_host(ip) == host;
}
