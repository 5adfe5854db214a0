/* SPDX-License-Identifier: Apache-2.0 */
/* seedbed-pub: publishes messages, and waits for their outcomes. */
#include <errno.h>

#include "nodes/broker/tools/tool_options.h"
#include "nodes/broker/tools/pub_template.h"
#include "nodes/live/live_standard.h"

static const char usage[] =
    "Usage: seedbed-pub [OPTION]... TOPIC [MESSAGE]\n"
    "       seedbed-pub [OPTION]... --tlv [TOPIC]\n"
    "Publishes MESSAGE, or else stdin, and waits for the confirmation.\n"
    "\n"
    "  -l, --lines          each line of stdin is a message\n"
    "  --tlv                stdin has TLV messages; their types select topics\n"
    "  -n, --count N        publish N times; MESSAGE may contain {{Count}}\n"
    "  --sleep DURATION     the pause between messages\n"
    "  --level LEVEL        received, written, synced or majority (strongest)\n"
    "  --priority N         0 to 9; 9 is delivered first\n"
    "  --delay DURATION     deliver after this time\n"
    "  --at TIME            deliver at a time such as 2030-01-31T12:00:00Z\n"
    "  --producer NAME --sequence N\n"
    "                       number messages from N; repeats are stored once\n"
    "  --keep-going         with --producer, do not stop at the first refusal\n"
    "  --json               print the outcome of each message\n";

static const char *const levels[] = {"strongest", "received", "written",
                                     "synced",    "majority", NULL};

static struct {
    char *count, *sleep, *level, *priority, *delay, *at, *producer, *sequence;
    gboolean lines, tlv, keep_going;
} given;

typedef struct Pub {
    Postal postal;
    SeedbedClient *client;
    SeedbedPublishOptions options;
    const char *topic, *text;
    GString *message;
    uint64_t count, sleep_ns, published;
    /* on_outcome() writes these; read them after closing the client. */
    uint64_t confirmed, duplicates;
    SeedbedLevel weakest;
} Pub;

static void
on_outcome(void *context, const SeedbedOutcome *outcome)
{
    Pub *pub = context;

    pub->confirmed += outcome->status == SEEDBED_OK ? outcome->count : 0;
    pub->duplicates += outcome->duplicate ? outcome->count : 0;
    pub->weakest = MIN(pub->weakest, outcome->level);
    for (uint64_t i = 0; pub->postal.json && i < outcome->count; i++) {
        printf("{\"topic\":\"%s\",\"sequence\":%" PRIu64 ",\"outcome\":",
               outcome->topic, outcome->sequence + i);
        if (outcome->status != SEEDBED_OK) {
            printf("\"%s\",\"error\":", outcome->status == SEEDBED_UNCONFIRMED
                                            ? "unconfirmed"
                                            : "refused");
            postal_print_json(outcome->text, strlen(outcome->text));
        } else if (outcome->duplicate) {
            printf("\"duplicate\",\"level\":\"%s\"", levels[outcome->level]);
        } else {
            printf("\"confirmed\",\"level\":\"%s\",\"offset\":%" PRIu64,
                   levels[outcome->level], outcome->offset + i);
        }
        puts("}");
    }
    fflush(stdout);
}

/* Appends stdin to @message until it has @size bytes, or up to the byte @end.
 * Returns false if the input has ended and the message is empty. */
static bool
read_until(GString *message, size_t size, int end)
{
    int byte = 0;

    g_assert(message != NULL);
    while (message->len < size && (byte = getchar_unlocked()) != EOF &&
           byte != end) {
        g_string_append_c(message, (char)byte);
    }
    return byte != EOF || message->len > 0;
}

static bool
read_tlv(GString *message, TlvError *error)
{
    size_t size;

    if (!read_until(message, TLV_HEADER_SIZE, EOF)) {
        return false;
    }
    *error = tlv_measure(message->str, message->len, &size);
    if (*error == TLV_OK) {
        read_until(message, size, EOF);
        *error = message->len < size ? TLV_TRUNCATED : TLV_OK;
    }
    return true;
}

/* Sets `message`. Returns false if there is no further one. */
static bool
next_message(Pub *pub, TlvError *error)
{
    if (given.lines || given.tlv) {
        g_string_truncate(pub->message, 0);
        return given.tlv
                   ? read_tlv(pub->message, error)
                   : read_until(pub->message, SEEDBED_MESSAGE_MAX + 1, '\n');
    }
    if (pub->text == NULL && pub->published == 0) {
        read_until(pub->message, SEEDBED_MESSAGE_MAX + 1, EOF);
    } else if (pub->text != NULL && given.count != NULL) {
        stencil_fill(pub->message, pub->text, pub->published + 1);
    }
    return pub->published < pub->count;
}

static bool
stops_at_refusal(void)
{
    return given.producer != NULL && !given.keep_going;
}

/* Reports why the library took no further message. Returns the exit code. */
static int
report_stop(const Pub *pub, SeedbedStatus status)
{
    SeedbedMetrics metrics = {.size = sizeof metrics};

    seedbed_client_metrics(pub->client, &metrics);
    if (stops_at_refusal() && metrics.refused > 0) {
        return POSTAL_REFUSED; /* finish() returns the reason */
    }
    return postal_say(status == SEEDBED_INVALID || status == SEEDBED_TOO_LARGE
                          ? POSTAL_USAGE
                      : status == SEEDBED_TIMEOUT ? POSTAL_UNCONFIRMED
                                                  : POSTAL_REFUSED,
                      "stopped at message %" PRIu64 ": %s", pub->published + 1,
                      seedbed_client_error());
}

/* Returns the exit code. */
static int
publish_all(Pub *pub)
{
    TlvError error = TLV_OK;
    SeedbedStatus status;

    while (next_message(pub, &error) && !ferror(stdin)) {
        int left_ms = pub->postal.timeout_ms;

        if (error != TLV_OK) {
            return postal_say(POSTAL_USAGE, "message %" PRIu64 ": %s",
                              pub->published + 1, tlv_error_text(error));
        }
        if (pub->published > 0 && pub->sleep_ns > 0) {
            g_usleep(pub->sleep_ns / 1000);
        }
        do {
            status = seedbed_producer_publish(
                pub->client, pub->topic, pub->message->str, pub->message->len,
                &pub->options, postal_step(left_ms));
        } while (postal_waits(&pub->postal, pub->client, status, &left_ms));
        if (status != SEEDBED_OK) {
            return report_stop(pub, status);
        }
        pub->published++;
        pub->options.sequence++;
    }
    return ferror(stdin)
               ? postal_say(POSTAL_USAGE, "cannot read standard input: %s",
                            g_strerror(errno))
               : POSTAL_OK;
}

static void
read_arguments(Pub *pub, int argc, char **argv)
{
    const GOptionEntry entries[] = {
        POSTAL_FLAG("lines", 'l', &given.lines),
        POSTAL_FLAG("tlv", 0, &given.tlv),
        POSTAL_TEXT("count", 'n', &given.count),
        POSTAL_TEXT("sleep", 0, &given.sleep),
        POSTAL_TEXT("level", 0, &given.level),
        POSTAL_TEXT("priority", 0, &given.priority),
        POSTAL_TEXT("delay", 0, &given.delay),
        POSTAL_TEXT("at", 0, &given.at),
        POSTAL_TEXT("producer", 0, &given.producer),
        POSTAL_TEXT("sequence", 0, &given.sequence),
        POSTAL_FLAG("keep-going", 0, &given.keep_going),
        {0}};
    Postal *postal = &pub->postal;

    postal_begin(postal, "seedbed-pub", usage, entries, argc, argv);
    pub->topic = postal->word_count > 0 ? postal->words[0] : NULL;
    pub->text = postal->word_count > 1 ? postal->words[1] : NULL;
    postal_forbid(pub->topic == NULL && !given.tlv,
                  "found no topic; see --help");
    postal_forbid(postal->word_count > 2,
                  "found more than one message; put quotes around its words");
    postal_forbid(given.lines + given.tlv +
                          (pub->text != NULL || given.count != NULL) >
                      1,
                  "--lines and --tlv do not go with each other, with MESSAGE "
                  "or with --count");
    postal_forbid((given.producer == NULL) != (given.sequence == NULL),
                  "--producer and --sequence need each other");
    pub->message = g_string_new(pub->text);
    if (pub->text != NULL && given.count != NULL) {
        const char *complaint = stencil_fill(pub->message, pub->text, 1);

        postal_forbid(complaint != NULL, complaint);
    }
    pub->count = postal_number("--count", given.count, 1, INT64_MAX) ?: 1;
    pub->sleep_ns = postal_duration("--sleep", given.sleep);
    pub->options = (SeedbedPublishOptions){
        .size = sizeof pub->options,
        .level = postal_choice("--level", given.level, levels),
        .priority = (unsigned)postal_number("--priority", given.priority, 0, 9),
        .delay_ns = postal_duration("--delay", given.delay),
        .not_before_ns = postal_time("--at", given.at),
        .sequence =
            postal_number("--sequence", given.sequence, 1, INT64_MAX) ?: 1};
}

static void
print_summary(const Pub *pub)
{
    g_autoptr(GString) line = g_string_new(NULL);
    /* Without a name, duplicates are only the library's own repetitions. */
    uint64_t skipped = given.producer != NULL ? pub->duplicates : 0;
    uint64_t stored = pub->published - skipped;

    g_string_printf(line, "published %" PRIu64 " message%s", stored,
                    stored == 1 ? "" : "s");
    if (stored > 0) {
        g_string_append_printf(line, " (%s)", levels[pub->weakest]);
    }
    if (skipped > 0) {
        g_string_append_printf(
            line,
            "; skipped %" PRIu64
            " whose sequence number this producer had already reached",
            skipped);
    }
    postal_say(POSTAL_OK, "%s", line->str);
}

/* Closes the client. The time-out begins again with each new outcome. */
static SeedbedStatus
finish(Pub *pub, int timeout_ms)
{
    SeedbedMetrics metrics = {.size = sizeof metrics};
    SeedbedStatus flushed, closed;
    uint64_t before;

    seedbed_client_metrics(pub->client, &metrics);
    do {
        int left_ms = timeout_ms;

        before = metrics.unconfirmed;
        do {
            flushed = seedbed_client_flush(pub->client, postal_step(left_ms));
        } while (postal_waits(&pub->postal, pub->client, flushed, &left_ms));
        seedbed_client_metrics(pub->client, &metrics);
    } while (flushed == SEEDBED_TIMEOUT && metrics.unconfirmed < before);
    closed = seedbed_client_close(pub->client, 0);
    return flushed == SEEDBED_TIMEOUT ? closed : flushed;
}

int
main(int argc, char **argv)
{
    static Pub pub = {.weakest = SEEDBED_LEVEL_MAJORITY};
    SeedbedProducerOptions own = {
        .size = sizeof own, .on_outcome = on_outcome, .context = &pub};
    int code, timeout_ms;

    read_arguments(&pub, argc, argv);
    own.name = given.producer;
    own.keep_going = given.keep_going;
    timeout_ms = pub.postal.timeout_ms;
    code = postal_opened(
        seedbed_producer_open(&pub.client, &pub.postal.options, &own));
    if (code != POSTAL_OK) {
        return code;
    }
    code = postal_result(seedbed_client_wait_ready(pub.client, timeout_ms));
    if (code == POSTAL_OK) {
        code = publish_all(&pub);
    }
    code =
        postal_result(finish(&pub, code == POSTAL_UNCONFIRMED ? 0 : timeout_ms))
            ?: code;
    if (code == POSTAL_OK && !pub.postal.quiet && !pub.postal.json) {
        print_summary(&pub);
    } else if (code != POSTAL_OK && stops_at_refusal() && pub.published > 0) {
        postal_say(code,
                   "to go on, publish the input from message %" PRIu64
                   " on with --sequence %" PRIu64,
                   pub.confirmed + 1,
                   pub.options.sequence - pub.published + pub.confirmed);
    }
    return live_standard_end("seedbed-pub", code);
}
