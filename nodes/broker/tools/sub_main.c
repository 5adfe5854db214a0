/* SPDX-License-Identifier: Apache-2.0 */
/* seedbed-sub: prints messages, and acknowledges them once they are read. */
#include <errno.h>
#include <linux/sockios.h>
#include <poll.h>
#include <signal.h>
#include <stdio_ext.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "nodes/broker/tools/tool_options.h"
#include "nodes/broker/tools/sub_list.h"
#include "nodes/broker/tools/sub_touch_thread.h"

#define HELD_MAX 256u
#define LOOK_MS  50 /* between looks at signals and the connection */
/* A reader such as head(1) drops what it has read ahead. So a pipe gets one
 * message at a time, and one more after each so many messages. */
#define PIPE_RAMP 1024u
/* How long the reader of a pipe may still take after a signal. */
#define STOP_WAIT_US G_USEC_PER_SEC

static const char usage[] =
    "Usage: seedbed-sub [OPTION]... PATTERN...\n"
    "       seedbed-sub [OPTION]... PATTERN --delete-group NAME\n"
    "       seedbed-sub [OPTION]... [PATTERN] --topics|--groups\n"
    "       seedbed-sub [OPTION]... TOPIC --purge|--delete-topic\n"
    "Prints the messages of topics such as orders, 'orders.*' or 'orders.>'.\n"
    "\n"
    "  -g, --group NAME     share the messages; the broker keeps the position\n"
    "  --delete-group NAME  delete this group of the topics, and end\n"
    "  --topics, --groups   list them with their backlogs, and end\n"
    "  --purge              remove all messages of the topic, and end\n"
    "  --delete-topic       delete the topic with its groups, and end\n"
    "  --watch              only look; take nothing from the workers of a "
    "queue\n"
    "  --start new|oldest, --offset N, --since DURATION|TIME\n"
    "                       where a new group begins\n"
    "  -n, --count N        end after N messages\n"
    "  -w, --wait DURATION  end if no message comes for so long\n"
    "  -r, --raw            print only each message and a delimiter\n"
    "  --delimiter newline|nul|none\n"
    "  --json               print one object for each message\n"
    "  --nack DURATION      have each message delivered again after this time\n"
    "  --reject             make each message a dead letter; a message that\n"
    "                       is a dead letter already is discarded\n"
    "  --no-ack             no acknowledgements; messages may be lost\n"
    "  --max-unacked N      the most messages to hold (4096)\n"
    "  --type N, --instrument VENUE:TYPE:ASSET\n"
    "                       skip other messages; both may be repeated\n";

enum { DELIMITER_NEWLINE, DELIMITER_NUL, DELIMITER_NONE };

static struct {
    char *group, *start, *offset, *since, *count, *wait, *delimiter, *nack;
    char *max_unacked, *delete_group, **types, **instruments;
    gboolean raw, reject, no_ack, watch, topics, groups, purge, delete_topic;
} given;

typedef struct Sub {
    Postal postal;
    SeedbedConsumerOptions options;
    SeedbedClient *client;
    Toucher toucher;
    char *patterns;
    uint64_t count, wait_ns, nack_ns, printed;
    uint64_t missed;   /* the sum of `missed` of the printed messages */
    uint64_t reported; /* the missed messages that notices have counted */
    unsigned delimiter;
    bool disconnected, blocked;
    /* The ioctl that counts the unread output of a pipe or socket, or 0. */
    unsigned long unread_request;
    bool wildcard; /* it has one, and has not warned of the group default */
    uint64_t held[HELD_MAX]; /* ids of messages that may not be written yet */
    unsigned held_count;
} Sub;

static volatile sig_atomic_t stopped;

static void
on_signal(int number G_GNUC_UNUSED)
{
    stopped = 1;
}

static void
print_json(const SeedbedMessage *message)
{
    printf("{\"topic\":\"%s\",\"offset\":%" PRIu64 ",\"producer\":\"%016" PRIx64
           "\",\"sequence\":%" PRIu64 ",\"time_ns\":%" PRIu64
           ",\"priority\":%" PRIu64 ",\"deliveries\":%" PRIu64
           ",\"missed\":%" PRIu64,
           message->topic, message->offset, message->producer,
           message->sequence, message->time_ns, message->priority,
           message->deliveries, message->missed);
    if (g_utf8_validate_len(message->data, message->size, NULL)) {
        fputs(",\"data\":", stdout);
        postal_print_json(message->data, message->size);
    } else {
        g_autofree char *text = g_base64_encode(message->data, message->size);

        printf(",\"data_base64\":\"%s\"", text);
    }
    puts("}");
}

/* Prints one line, with no bytes that could control a terminal. */
static void
print_line(const SeedbedMessage *message)
{
    const char *at = message->data, *end = at + message->size;

    printf("[%s %" PRIu64, message->topic, message->offset);
    if (message->deliveries > 1) {
        printf(", delivery %" PRIu64, message->deliveries);
    }
    fputs("] ", stdout);
    while (at < end) {
        gunichar letter = g_utf8_get_char_validated(at, end - at);

        if (!g_unichar_validate(letter) || !g_unichar_isprint(letter) ||
            (letter == '\\' && at + 1 < end && at[1] == 'x')) {
            printf("\\x%02x", (uint8_t)*at++);
            continue;
        }
        for (const char *next = g_utf8_next_char(at); at < next; at++) {
            putchar_unlocked(*at);
        }
    }
    putchar('\n');
}

/* Reports the part of @total that no notice has counted yet. */
static void
report_missed(Sub *sub, uint64_t total, const char *where)
{
    if (total > sub->reported) {
        postal_say(POSTAL_OK,
                   "missed %" PRIu64
                   " of the messages in %s; the broker no longer has them",
                   total - sub->reported, where);
        sub->reported = total;
    }
}

static void
print_message(Sub *sub, const SeedbedMessage *message)
{
    /* With a filter, `missed` may include other topics. */
    bool one_topic = given.types == NULL && given.instruments == NULL &&
                     sub->missed == sub->reported;

    sub->held[sub->held_count++] = message->id;
    /* ack_timeout runs only for the oldest message. */
    toucher_set(&sub->toucher, sub->held[0]);
    sub->missed += message->missed;
    report_missed(sub, sub->missed, one_topic ? message->topic : sub->patterns);
    if (given.raw) {
        fwrite(message->data, 1, message->size, stdout);
        if (sub->delimiter != DELIMITER_NONE) {
            putchar(sub->delimiter == DELIMITER_NUL ? '\0' : '\n');
        }
    } else if (sub->postal.json) {
        print_json(message);
    } else {
        print_line(message);
    }
    toucher_set(&sub->toucher, 0);
    sub->printed++;
}

/* Waits until the pipe is empty. Returns false and sets errno if its reader has
 * gone, or if it takes too long after a signal. Linux has no event for this. */
static bool
await_reader(const Sub *sub)
{
    struct pollfd out = {.fd = STDOUT_FILENO};
    long pause_us = 1, stopped_us = 0;
    int unread;

    while (ioctl(STDOUT_FILENO, sub->unread_request, &unread) == 0) {
        if (unread == 0) {
            /* A closed socket discards what is unread, and leaves an error. */
            errno = EPIPE;
            return sub->unread_request == FIONREAD || poll(&out, 1, 0) == 0 ||
                   (out.revents & POLLERR) == 0;
        }
        if (out.revents != 0 || stopped_us > STOP_WAIT_US) {
            errno = out.revents != 0 ? EPIPE : EINTR;
            return false;
        }
        ppoll(&out, 1, &(struct timespec){.tv_nsec = pause_us * 1000}, NULL);
        stopped_us += stopped ? pause_us : 0;
        pause_us = MIN(2 * pause_us, 10'000);
    }
    return false;
}

/* Writes the output, and then acknowledges its messages. Returns false if the
 * write fails. Lost acknowledgements are reported when the client closes. */
static bool
commit(Sub *sub)
{
    bool failed;

    toucher_set(&sub->toucher, sub->held_count > 0 ? sub->held[0] : 0);
    failed =
        ferror(stdout) || fflush(stdout) != 0 ||
        (sub->unread_request != 0 && sub->held_count > 0 && !await_reader(sub));
    toucher_set(&sub->toucher, 0);
    if (failed) {
        postal_say(POSTAL_FAILED, "cannot write to standard output: %s",
                   g_strerror(errno));
        __fpurge(stdout); /* exit() must not block on it again */
        return false;
    }
    for (unsigned i = 0; i < sub->held_count && !sub->options.no_ack; i++) {
        if (given.nack != NULL) {
            seedbed_consumer_nack(sub->client, sub->held[i], sub->nack_ns);
        } else if (given.reject) {
            seedbed_consumer_reject(sub->client, sub->held[i]);
        } else {
            seedbed_consumer_ack(sub->client, sub->held[i]);
        }
    }
    sub->held_count = 0;
    return true;
}

static void
warn(Sub *sub)
{
    SeedbedMetrics metrics = {.size = sizeof metrics};
    SeedbedHealth health = seedbed_client_health(sub->client);

    if (health == SEEDBED_HEALTH_BLOCKED && !sub->blocked) {
        postal_say(POSTAL_OK, "%s", seedbed_client_error());
    }
    sub->blocked = health == SEEDBED_HEALTH_BLOCKED;
    if (!sub->blocked &&
        sub->disconnected != (health != SEEDBED_HEALTH_READY)) {
        sub->disconnected = !sub->disconnected;
        postal_say(POSTAL_OK, "%s",
                   sub->disconnected ? seedbed_client_error()
                                     : "connected again");
    }
    seedbed_client_metrics(sub->client, &metrics);
    if (sub->wildcard && metrics.default_groups > 0) {
        postal_say(POSTAL_OK,
                   "joined the group default of a matching queue; it consumes "
                   "messages and stays until --delete-group default (to only "
                   "look, use --watch)");
        sub->wildcard = false;
    }
    /* Otherwise a waiting message may still name the topic. */
    if (metrics.prefetched == 0 || stopped || sub->printed == sub->count) {
        report_missed(sub, metrics.missed, sub->patterns);
    }
}

/* Returns the exit code for a subscription that was not made in time. */
static int
unsubscribed_code(const Sub *sub)
{
    SeedbedHealth health = seedbed_client_health(sub->client);

    return health == SEEDBED_HEALTH_BLOCKED ||
                   health == SEEDBED_HEALTH_SUBSCRIBING
               ? POSTAL_UNCONFIRMED
               : POSTAL_NO_BROKER;
}

/* Prints the messages that are there, after a short wait for the first. */
static SeedbedStatus
print_some(Sub *sub)
{
    const SeedbedMessage *message;
    size_t size = 0;
    uint64_t most = sub->unread_request != 0
                        ? MIN(1 + sub->printed / PIPE_RAMP, HELD_MAX)
                        : HELD_MAX;
    SeedbedStatus status;

    do {
        status = seedbed_consumer_receive(sub->client, &message,
                                          sub->held_count == 0 ? LOOK_MS : 0);
        if (status != SEEDBED_OK) {
            break;
        }
        print_message(sub, message);
        size += message->size;
    } while (sub->held_count < most && size < BUFSIZ &&
             sub->printed < sub->count && !ferror(stdout));
    return status == SEEDBED_TIMEOUT ? SEEDBED_OK : status;
}

/* Returns the exit code. */
static int
print_all(Sub *sub)
{
    gint64 last = g_get_monotonic_time();
    struct stat out;
    int error =
        sub->options.no_ack ? 0 : toucher_start(&sub->toucher, sub->client);

    if (error != 0) {
        return postal_say(POSTAL_FAILED, "cannot start a thread: %s",
                          g_strerror(error));
    }
    if (!sub->options.no_ack && !given.watch &&
        fstat(STDOUT_FILENO, &out) == 0) {
        sub->unread_request = S_ISFIFO(out.st_mode)   ? FIONREAD
                              : S_ISSOCK(out.st_mode) ? SIOCOUTQ
                                                      : 0;
    }
    while (!stopped && sub->printed < sub->count) {
        SeedbedStatus status = print_some(sub);
        bool idle = sub->held_count == 0;

        if (!commit(sub)) {
            return POSTAL_FAILED;
        }
        if (status != SEEDBED_OK && idle) {
            return postal_result(status);
        }
        warn(sub);
        if (!idle) {
            last = g_get_monotonic_time();
        } else if (given.wait != NULL &&
                   (uint64_t)(g_get_monotonic_time() - last) >=
                       sub->wait_ns / 1000) {
            if (sub->disconnected) {
                return unsubscribed_code(sub);
            }
            break;
        }
    }
    if (given.count != NULL && sub->printed < sub->count) {
        return postal_say(POSTAL_TOO_FEW,
                          "got only %" PRIu64 " of %" PRIu64 " messages",
                          sub->printed, sub->count);
    }
    return POSTAL_OK;
}

/* Returns the exit code. */
static int
await_subscription(Sub *sub)
{
    SeedbedMetrics metrics = {.size = sizeof metrics};
    int code, left_ms = sub->postal.timeout_ms;
    const char *option = given.start != NULL    ? "--start"
                         : given.offset != NULL ? "--offset"
                         : given.since != NULL  ? "--since"
                                                : NULL;
    SeedbedStatus status;

    do {
        status = seedbed_client_wait_ready(sub->client, postal_step(left_ms));
    } while (postal_waits(&sub->postal, sub->client, status, &left_ms));
    seedbed_client_metrics(sub->client, &metrics);
    if (option != NULL && metrics.existing_groups > 0) {
        postal_say(POSTAL_OK,
                   "%s is ignored in %" PRIu64
                   " topic%s where the group %s already exists; use a new "
                   "--group, or --delete-group first",
                   option, metrics.existing_groups,
                   metrics.existing_groups == 1 ? "" : "s",
                   given.group ?: "default");
    }
    code = postal_result(status);
    return code == POSTAL_NO_BROKER ? unsubscribed_code(sub) : code;
}

static TlvInstrument
read_instrument(const char *text)
{
    g_auto(GStrv) parts = g_strsplit(text, ":", 3);
    TlvInstrument instrument;

    postal_forbid(g_strv_length(parts) != 3 || parts[2][0] == '\0',
                  "--instrument: expected VENUE:TYPE:ASSET, such as 2:1:AAPL");
    instrument = tlv_instrument_named(
        (uint16_t)postal_number("--instrument", parts[0], 0, UINT16_MAX),
        (uint8_t)postal_number("--instrument", parts[1], 0, UINT8_MAX),
        parts[2]);
    if (parts[2][strspn(parts[2], "0123456789")] == '\0') {
        instrument.asset_id =
            postal_number("--instrument", parts[2], 0, UINT64_MAX);
    }
    return instrument;
}

/* No list can be longer than @argc. */
static void
read_filter(SeedbedConsumerOptions *options, size_t argc)
{
    uint8_t *types = g_new(uint8_t, argc);
    TlvInstrument *instruments = g_new(TlvInstrument, argc);

    options->types = types;
    options->instruments = instruments;
    for (char **at = given.types; at != NULL && *at != NULL; at++) {
        types[options->type_count++] =
            (uint8_t)postal_number("--type", *at, 1, 254);
    }
    for (char **at = given.instruments; at != NULL && *at != NULL; at++) {
        instruments[options->instrument_count++] = read_instrument(*at);
    }
}

static void
read_start(SeedbedConsumerOptions *options)
{
    static const char *const starts[] = {"new", "oldest", NULL};

    postal_forbid(!!given.start + !!given.offset + !!given.since > 1,
                  "use only one of --start, --offset and --since");
    if (given.start != NULL) {
        options->start =
            SEEDBED_START_NEW + postal_choice("--start", given.start, starts);
    } else if (given.offset != NULL) {
        options->start = SEEDBED_START_OFFSET;
        options->start_offset =
            postal_number("--offset", given.offset, 0, INT64_MAX);
    } else if (given.since != NULL && strchr(given.since, '-') != NULL) {
        options->start = SEEDBED_START_TIME;
        options->start_time_ns = postal_time("--since", given.since);
    } else if (given.since != NULL) {
        uint64_t now = (uint64_t)g_get_real_time() * 1000;
        uint64_t ago = postal_duration("--since", given.since);

        options->start = SEEDBED_START_TIME;
        options->start_time_ns = now - MIN(ago, now);
    }
}

/* An option such as --group or --count must not seem to narrow a purge. */
static void
check_command(const Postal *postal, const GOptionEntry *entries)
{
    bool lists = given.topics || given.groups;
    unsigned count = 0;

    for (const GOptionEntry *at = entries; at->long_name != NULL; at++) {
        count += at->arg == G_OPTION_ARG_NONE ? *(gboolean *)at->arg_data != 0
                                              : *(void **)at->arg_data != NULL;
    }
    postal_forbid(postal->word_count == 0 && !lists,
                  "found no topic; see --help");
    postal_forbid((lists || given.purge || given.delete_topic) &&
                      (count > 1 || postal->word_count > 1),
                  "--topics, --groups, --purge and --delete-topic take one "
                  "topic, and no other option of a consumer");
}

static void
read_arguments(Sub *sub, int argc, char **argv)
{
    static const char *const delimiters[] = {"newline", "nul", "none", NULL};
    const GOptionEntry entries[] = {
        POSTAL_TEXT("group", 'g', &given.group),
        POSTAL_FLAG("watch", 0, &given.watch),
        POSTAL_TEXT("start", 0, &given.start),
        POSTAL_TEXT("offset", 0, &given.offset),
        POSTAL_TEXT("since", 0, &given.since),
        POSTAL_TEXT("count", 'n', &given.count),
        POSTAL_TEXT("wait", 'w', &given.wait),
        POSTAL_FLAG("raw", 'r', &given.raw),
        POSTAL_TEXT("delimiter", 0, &given.delimiter),
        POSTAL_TEXT("nack", 0, &given.nack),
        POSTAL_FLAG("reject", 0, &given.reject),
        POSTAL_FLAG("no-ack", 0, &given.no_ack),
        POSTAL_TEXT("max-unacked", 0, &given.max_unacked),
        POSTAL_LIST("type", &given.types),
        POSTAL_LIST("instrument", &given.instruments),
        POSTAL_TEXT("delete-group", 0, &given.delete_group),
        POSTAL_FLAG("topics", 0, &given.topics),
        POSTAL_FLAG("groups", 0, &given.groups),
        POSTAL_FLAG("purge", 0, &given.purge),
        POSTAL_FLAG("delete-topic", 0, &given.delete_topic),
        {0}};
    SeedbedConsumerOptions *options = &sub->options;

    postal_begin(&sub->postal, "seedbed-sub", usage, entries, argc, argv);
    check_command(&sub->postal, entries);
    postal_forbid(given.raw && sub->postal.json,
                  "use only one of --raw and --json");
    postal_forbid(given.delimiter != NULL && !given.raw,
                  "--delimiter needs --raw");
    postal_forbid(!!given.nack + given.reject + given.no_ack > 1,
                  "use only one of --nack, --reject and --no-ack");
    postal_forbid(given.watch && (given.group != NULL || given.reject ||
                                  given.delete_group != NULL),
                  "--watch takes no --group, --reject or --delete-group");
    postal_forbid(given.no_ack && given.max_unacked != NULL,
                  "use only one of --no-ack and --max-unacked");
    postal_forbid(given.delete_group != NULL &&
                      (sub->postal.word_count > 1 || given.group != NULL ||
                       given.count != NULL),
                  "--delete-group takes one topic, and no --group or --count");
    sub->count =
        postal_number("--count", given.count, 1, INT64_MAX) ?: UINT64_MAX;
    sub->wait_ns = postal_duration("--wait", given.wait);
    sub->nack_ns = postal_duration("--nack", given.nack);
    sub->delimiter = postal_choice("--delimiter", given.delimiter, delimiters);
    options->size = sizeof *options;
    options->group = given.group;
    options->watch = given.watch;
    /* Without acknowledgements, the messages after the last would be lost. */
    options->no_ack = given.no_ack && given.count == NULL;
    options->max_unacked =
        postal_number("--max-unacked", given.max_unacked, 1, INT32_MAX)
            ?: MIN(sub->count, 4096);
    read_start(options);
    read_filter(options, (size_t)argc);
}

int
main(int argc, char **argv)
{
    static Sub sub;
    const Postal *postal = &sub.postal;
    const struct sigaction action = {.sa_handler = on_signal};
    int code, closed;

    read_arguments(&sub, argc, argv);
    if (given.topics || given.groups) {
        return sub_list(postal, given.groups);
    }
    if (given.purge || given.delete_topic) {
        return postal_opened(
            (given.purge ? seedbed_topic_purge : seedbed_topic_delete)(
                &postal->options, postal->words[0], postal->timeout_ms));
    }
    if (given.delete_group != NULL) {
        return postal_opened(
            seedbed_group_delete(&postal->options, postal->words[0],
                                 given.delete_group, postal->timeout_ms));
    }
    sub.patterns = g_strjoinv(" ", postal->words);
    sub.wildcard = strpbrk(sub.patterns, "*>") != NULL;
    code = postal_opened(seedbed_consumer_open(&sub.client, &postal->options,
                                               sub.patterns, &sub.options));
    if (code == POSTAL_OK) {
        code = await_subscription(&sub);
    }
    if (code == POSTAL_OK) {
        sigaction(SIGINT, &action, NULL);
        sigaction(SIGTERM, &action, NULL);
        if (!postal->quiet) {
            postal_say(POSTAL_OK, "subscribed to %s", sub.patterns);
        }
        code = print_all(&sub);
        toucher_stop(&sub.toucher);
    }
    closed =
        postal_result(seedbed_client_close(sub.client, postal->timeout_ms));
    return code ?: closed;
}
