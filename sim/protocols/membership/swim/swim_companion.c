/* SPDX-License-Identifier: Apache-2.0 */
/* SWIM's messages in words, and the names of its checks. */
#include "sim/protocols/membership/swim/swim_companion.h"

#include "nodes/membership/swim/swim_settings.h"
#include "sim/scenario/manual/scenario_manual.h"
#include "sim/companion/trace_words.h"
#include "sim/protocols/membership/swim/swim_watch.h"

#define UPDATES_SHOWN 4u

static bool
message_words(Channel channel, GString *name, GString *says, bool to_opener,
              const uint8_t *data, size_t size)
{
    SwimUpdate room[SWIM_WIRE_UPDATES_MAX];
    SwimMessage message;
    size_t start = says->len;

    (void)channel;
    (void)to_opener;
    if (!swim_wire_decode(slice_of(data, size), NODE_ID_SIMULATED_MAX, &message,
                          room)) {
        /* Programs of users have this channel, too. */
        trace_words_plain(name, says, data, size);
        return true;
    }
    g_string_append(name, swim_watch_kinds[message.kind]);
    if (message.kind <= SWIM_NACK) {
        g_string_append_printf(says, "#%u", message.sequence);
    }
    if (message.node != 0) {
        g_string_append_printf(
            says, " %s n%u",
            message.kind == SWIM_PING_REQUEST ? "about" : "for", message.node);
    }
    for (unsigned i = 0; i < MIN(message.update_count, UPDATES_SHOWN); i++) {
        g_string_append_printf(says, "%sn%u %s(%u)",
                               says->len > start ? ", " : "", room[i].address,
                               trace_words_views[room[i].state],
                               room[i].incarnation);
        if (room[i].accuser != 0) {
            g_string_append_printf(says, " by n%u", room[i].accuser);
        }
    }
    if (message.update_count > UPDATES_SHOWN) {
        g_string_append_printf(says, " and %u more",
                               message.update_count - UPDATES_SHOWN);
    }
    return true;
}

static const CompanionChannel channels[] = {{CHANNEL_MEMBERSHIP, "membership",
                                             COMPANION_FRAMING_NONE,
                                             .message = message_words},
                                            {0}};

static const CheckFamily *const families[] = {&swim_watch_family, NULL};
static const CheckGroup checks = {.families = families};

static const CompanionCheck check_names[] = {
    {"swim-round",
     "a member probes each other one within 2n - 1 periods, in an order that "
     "changes",
     "SWIM section 4.3"},
    {"swim-probe",
     "a member begins one probe in each period, and asks helpers after the "
     "timeout",
     "SWIM section 3.1"},
    {"swim-answer",
     "a member answers pings and exchanges, and helps when it is asked",
     "SWIM section 3.1"},
    {"swim-accusation",
     "a view changes only by news, a failed probe or the end of a suspicion",
     "SWIM section 4.2"},
    {"swim-news",
     "a view takes over all that is newer, also about unknown members",
     "SWIM section 4.2"},
    {"swim-refutation",
     "a member refutes each accusation once, with a higher incarnation",
     "SWIM section 4.2"},
    {"swim-name",
     "a name goes to another node only if its member has left, or has been "
     "dead for reclaim_after",
     "memberlist's DeadNodeReclaimTime"},
    {"swim-suspicion",
     "a suspicion lasts as long as its independent confirmations allow",
     "Lifeguard section IV-B"},
    {"swim-health",
     "local health follows acks, nacks and refutations, from 0 to health_max",
     "Lifeguard section IV-A"},
    {"swim-gossip",
     "a member spreads what it knows, the newest first and a limited number of "
     "times; a suspect is told with each ping",
     "SWIM section 4.1; Lifeguard section IV-C"},
    {"swim-exchange",
     "a member asks to join in each period, and then exchanges its table at "
     "exchange_interval",
     "memberlist's push/pull"},
    {"swim-load",
     "apart from answers, a member sends a constant number of messages in a "
     "period",
     "SWIM section 3.1"},
    {0}};

static void
setting_keys(ConfigKey *keys)
{
    static SwimSettings defaults;

    swim_settings_keys(&defaults, keys);
}

static const ScenarioManualSettings settings = {
    .program = "swim",
    .about =
        "Keys of nodes.config for the program swim. A change of `metadata` "
        "applies at once; other changes apply at the next start.",
    .count = SWIM_SETTINGS_KEYS,
    .keys = setting_keys};

const Companion swim_companion = {.name = "swim",
                                  .settings = &settings,
                                  .channels = channels,
                                  .checks = &checks,
                                  .check_names = check_names};
