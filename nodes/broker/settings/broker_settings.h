/* SPDX-License-Identifier: Apache-2.0 */
/* The settings of a broker and of its topics. seedbed-broker(7) explains
 * them. */
#ifndef SEEDBED_BROKER_SETTINGS_H
#define SEEDBED_BROKER_SETTINGS_H

#include "nodes/service/service_settings.h"

enum { BROKER_FANOUT, BROKER_QUEUE };
enum { BROKER_BLOCK, BROKER_REJECT_NEW, BROKER_DROP_OLDEST, BROKER_SPILL };

typedef struct BrokerTopicSettings {
    ConfigChoice routing, when_full;
    ConfigChoice validation; /* 0, or a TlvPolicy */
    bool durable, production_limits;
    uint64_t log_segment_size, buffer_size, buffer_bytes, max_message_size;
    uint64_t slow_consumer_timeout, retention_size, retention_age;
    uint64_t ack_timeout, max_deliveries, dedup_window;
    bool named; /* a setting has its name, or a pattern for it */
} BrokerTopicSettings;

/* Nodes compare the keys by their place, so a new one has to be the last. */
#define BROKER_TOPIC_KEYS 15u

typedef struct BrokerSettings {
    uint64_t max_connections, max_topics, max_groups;
    bool auto_create_topics;
    uint64_t connection_timeout, drain_timeout;
    uint64_t memory_limit, cache_size, consumer_window;
    char *text;             /* all lines */
    const char *unread;     /* the end of `text`, or NULL if all is read */
    GHashTable *lines;      /* the hash of each line by that of its key */
    uint64_t changed;       /* the keys that differ from the old settings */
    GString *general;       /* those that are not for certain topics */
    GString *raft;          /* those that are for Raft */
    GTree *rules;           /* the lines of each pattern, the weakest first */
    unsigned pattern_count; /* the rules that have a wildcard */
    /* For each key of topics, a hash of its default and of all its rules. */
    uint64_t hashes[BROKER_TOPIC_KEYS];
} BrokerSettings;

#define BROKER_KEYS 9u

/* Fills in BROKER_KEYS + BROKER_TOPIC_KEYS keys, without their defaults. */
void broker_settings_keys(ConfigKey *keys);

/* Reads "key=value" lines. Returns false if they are wrong, with one line in
 * @error. Clear @settings in both cases. */
bool broker_settings_read(BrokerSettings *settings, const char *text,
                          char *error, size_t error_size);
/* These do the same in pieces. Each further call reads a line, until
 * settings->unread is NULL. @old may be NULL, and is the same in all calls. */
void broker_settings_begin(BrokerSettings *settings, const BrokerSettings *old,
                           const char *text);
bool broker_settings_continue(BrokerSettings *settings,
                              const BrokerSettings *old, char *error,
                              size_t error_size);
void broker_settings_clear(BrokerSettings *settings);
/* Appends the keys of topics whose @hashes are not those of @settings. */
void broker_settings_compare(const BrokerSettings *settings,
                             const uint64_t *hashes, GString *names);

/* Returns true if a new topic with @name would be durable. */
bool broker_settings_durable(const BrokerSettings *settings, const char *name);
/* Returns false if no new topic that matches @pattern would be durable. */
bool broker_settings_may_be_durable(const BrokerSettings *settings,
                                    const char *pattern);
/* Returns the settings of a topic. Some defaults depend on whether it is in
 * fact @durable, and on whether the broker is @clustered. */
BrokerTopicSettings broker_settings_topic(const BrokerSettings *settings,
                                          const char *name, bool durable,
                                          bool clustered);

#endif
