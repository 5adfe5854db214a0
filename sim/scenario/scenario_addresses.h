/* SPDX-License-Identifier: Apache-2.0 */
/* The keys `hostname`, `aliases` and `addresses` of Linux programs. */
#ifndef SEEDBED_SCENARIO_ADDRESSES_H
#define SEEDBED_SCENARIO_ADDRESSES_H

#include "sim/scenario/scenario_read.h"

typedef struct ScenarioAddress {
    uint8_t bytes[16]; /* IPv4 is mapped to ::ffff:0:0/96 */
    unsigned prefix;
    bool is_v4;
} ScenarioAddress;

/* Returns false unless @text is an address of IPv4 or IPv6, without prefix. */
bool scenario_addresses_parse_ip(const char *text, ScenarioAddress *address);
/* Stores the item number @index, from 0, of those that host @id gets of the key
 * `addresses`. Returns false after the last. */
bool scenario_addresses_at(const Scenario *scenario, NodeId id, unsigned index,
                           ScenarioAddress *address);
/* Returns true if @text is an item of the key `aliases`. */
bool scenario_addresses_is_alias(const char *text);
/* Reads the value of `aliases`, `addresses` or a key of scenario_networks.h. */
bool scenario_addresses_read_list(ScenarioReader *reader, const char *key,
                                  const YamlNode *node, char ***into);
/* Checks host names, and that no two hosts have one address. Call it when all
 * groups are read. */
bool scenario_addresses_judge(ScenarioReader *reader, const YamlNode *root,
                              const Scenario *scenario);

#endif
