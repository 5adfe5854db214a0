/* SPDX-License-Identifier: Apache-2.0 */
/* The checks of the broker, for `seedbed list checks` and reports. */
#include "sim/protocols/broker/message_checks.h"

const CompanionCheck tracker_names[] = {
    {"message-lost",
     "a confirmed message keeps its offset through all that its level "
     "survives, and no group passes it unseen",
     "seedbed-broker(7), CONFIRMATIONS FOR PRODUCERS"},
    {"message-duplicate",
     "within dedup_window, a repeated message is stored once",
     "seedbed-broker(7), CONFIRMATIONS FOR PRODUCERS"},
    {"message-refused", "a refused message is not stored",
     "seedbed-broker(7), CONFIRMATIONS FOR PRODUCERS"},
    {"message-bytes",
     "a message is delivered with the bytes and the priority that were "
     "published",
     "seedbed-broker(7), TOPICS"},
    {"message-topic",
     "a message arrives only at its topic, and only at consumers that have "
     "subscribed to it",
     "seedbed-broker(7), TOPICS"},
    {"message-early",
     "no message is delivered before its time, or within the delay of a "
     "negative acknowledgement",
     "seedbed-broker(7), GROUPS"},
    {"offset-unique", "all consumers get the same message at an offset",
     "seedbed-broker(7), TOPICS"},
    {"producer-order", "the offsets of a producer's messages rise",
     "seedbed-broker(7), GROUPS"},
    {"confirm-level",
     "a message has reached its level when it is confirmed, and the strongest "
     "when it is delivered",
     "seedbed-broker(7), CONFIRMATIONS FOR PRODUCERS"},
    {"confirm-leader",
     "a replaced leader confirms no new message at the level majority",
     "seedbed-broker(7), CLUSTERS"},
    {"delivery-order",
     "a group gets the messages of one priority by offset, without gaps",
     "seedbed-broker(7), GROUPS"},
    {"delivery-priority",
     "no message passes a ready one with a higher priority",
     "seedbed-broker(7), GROUPS"},
    {"delivery-exclusive", "one member of a group holds a message at a time",
     "seedbed-broker(7), GROUPS"},
    {"delivery-expired",
     "a message expires only after ack_timeout; then the application does not "
     "get that copy, and the consumer gets nothing until it resumes",
     "seedbed-broker(7), ACKNOWLEDGEMENTS OF CONSUMERS"},
    {"delivery-again",
     "the messages of a failed consumer are delivered again, before later ones",
     "seedbed-broker(7), ACKNOWLEDGEMENTS OF CONSUMERS"},
    {"delivery-acked",
     "an acknowledged message is not delivered again, even after a restart if "
     "the acknowledgement was confirmed",
     "seedbed-broker(7), ACKNOWLEDGEMENTS OF CONSUMERS"},
    {"delivery-count",
     "the count of deliveries rises with each failure, never falls, and stays "
     "within max_deliveries",
     "seedbed-broker(7), ACKNOWLEDGEMENTS OF CONSUMERS"},
    {"dead-letter",
     "a message becomes a dead letter if it is rejected or its last delivery "
     "fails, and only then",
     "seedbed-broker(7), ACKNOWLEDGEMENTS OF CONSUMERS"},
    {"consumer-silent",
     "a silent consumer leaves its group after connection_timeout",
     "seedbed-broker(7), SETTINGS OF THE BROKER"},
    {"group-start",
     "a group begins no later than it has asked, and a private one resumes "
     "where it was",
     "seedbed-broker(7), GROUPS"},
    {"group-position",
     "the position of a group never falls, and never exceeds the end of its "
     "topic",
     "seedbed-broker(7), GROUPS"},
    {"group-progress",
     "neither retention nor the position of a group passes a message that the "
     "group has not acknowledged",
     "seedbed-broker(7), FULL TOPICS AND SLOW CONSUMERS"},
    {"missed-count", "a group is told how many messages it has missed",
     "seedbed-broker(7), FULL TOPICS AND SLOW CONSUMERS"},
    {"damage-contained", "damage costs only the messages of the damaged record",
     "seedbed-broker(7), DURABLE TOPICS"},
    {"damage-reported", "the broker logs each damaged record with its file",
     "seedbed-broker(7), DURABLE TOPICS"},
    {"broker-protocol",
     "the broker's packets are well formed, and their tags and counts are "
     "right",
     "broker.proto"},
    {"broker-list",
     "a list has each topic and named group once, with its offsets, consumers "
     "and backlog",
     "broker.proto"},
    {"broker-delete",
     "purged or deleted messages and groups do not come back, and a deletion "
     "is refused if and only if a consumer is in its way",
     "seedbed-broker(7), TOPICS"},
    {"broker-limits",
     "the broker keeps its time-outs and windows, and refuses or dismisses no "
     "client within its limits",
     "seedbed-broker(7), SETTINGS OF THE BROKER"},
    {"client-library",
     "an application gets what the broker has sent, and the broker gets what "
     "the application has decided",
     "seedbed-client(3)"},
    {"drained",
     "within expect.drained_within, each message has an outcome, and each "
     "group is done with it",
     "seedbed-scenario(5)"},
    {0}};
