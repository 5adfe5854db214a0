/* SPDX-License-Identifier: Apache-2.0 */
/* All protocols that the core knows, one in each row. */
#include "nodes/client.h"
#include "nodes/examples/echo/echo_client.h"
#include "nodes/ports.h"
#include "sim/companion/companion.h"
#include "sim/protocols/broker/broker_companion.h"
#include "sim/protocols/broker/consumer_expect.h"
#include "sim/protocols/broker/message_metrics.h"
#include "sim/protocols/membership/cluster/roster_companion.h"
#include "sim/protocols/services/counter/counter_companion.h"
#include "sim/protocols/services/declared/declared_companion.h"
#include "sim/protocols/raft/duties/duties_companion.h"
#include "sim/protocols/scheduler/jobs/job_companion.h"
#include "sim/protocols/services/kv/kv_companion.h"
#include "sim/protocols/raft/raft_companion.h"
#include "sim/protocols/scheduler/task_metrics.h"
#include "sim/protocols/scheduler/task_companion.h"
#include "sim/protocols/scripts/scripts_companion.h"
#include "sim/protocols/membership/steps/steps_companion.h"
#include "sim/protocols/membership/swim/swim_companion.h"
#include "sim/protocols/membership/views/views_companion.h"

/* The example's messages are plain bytes. So are those that a user's program
 * sends on the broker's channel. */
static const CompanionChannel plain_channels[] = {
    {.channel = CHANNEL_ECHO, .name = "echo"},
    {.channel = CHANNEL_BROKER, .name = "broker"},
    {.channel = CHANNEL_HTTP, .name = "http"},
    {.channel = CHANNEL_TCP, .name = "tcp"},
    {.channel = CHANNEL_URGENT, .name = "tcp-urgent"},
    {.channel = CHANNEL_UDP, .name = "udp"},
    {.channel = CHANNEL_ETHERNET, .name = "ethernet"},
    {0}};

static const CompanionClient plain_clients[] = {
    {.name = "echo", .program = &echo_client_program}, {0}};

static const CompanionOperation plain_operations[] = {
    {CLIENT_GREET, "greet", COMPANION_VALUE_TOLD}, {0}};

static const Companion plain_companion = {.name = "plain",
                                          .channels = plain_channels,
                                          .clients = plain_clients,
                                          .operations = plain_operations};

static const Companion *const companion_table[] = {
    &raft_companion,    &kv_companion,       &counter_companion,
    &duties_companion,  &views_companion,    &swim_companion,
    &roster_companion,  &task_companion,     &census_companion,
    &job_companion,     &jury_companion,     &broker_companion,
    &quota_companion,   &plain_companion,    &meter_companion,
    &scripts_companion, &declared_companion, NULL};

/* No other file refers to this one, so the linker would not take it from
 * libsim.a. LIBS_SIM in tests/local.mk therefore names its object file. */
__attribute__((constructor)) static void
set_built_in_companions(void)
{
    companion_set_built_in(companion_table);
}
