/* SPDX-License-Identifier: Apache-2.0 */
/* Writes the same lines as the text trace. */
#include "sim/run/run_output.h"

#include <inttypes.h>
#include <string.h>

#include "sim/carriers/diversion.h"
#include "sim/companion/trace_words.h"
#include "sim/trace/trace_probe.h"
#include "sim/util/whole_file.h"

/* All hosts share this room equally, so that a program that prints without end
 * does not displace the output of others. The output of a crashed program
 * always has room. */
#define ROOM ((uint64_t)16 * 1024 * 1024)
/* The end of a host's output is kept too: between once and twice this size. */
#define TAIL_SIZE ((size_t)1 << 20)

/* Lines that found no room. */
typedef struct Tail {
    GString *text;    /* NULL: none */
    uint64_t printed; /* bytes, without times and hosts */
} Tail;

struct RunOutput {
    const char *folder;
    TraceLine line;
    unsigned host_count;
    uint64_t *written, *left_out; /* bytes, by host */
    Tail (*tails)[2];             /* by host, the older one first; or NULL */
    WholeFile *file;              /* NULL: nothing was printed */
    GError *error;
};

static void write_probe(RunOutput *output, const Record *record,
                        const Effect *probe);
static void add_to_tail(RunOutput *output, NodeId host, size_t size);
static FILE *stream(RunOutput *output);
static void finish(RunOutput *output);

void
run_output_observe(RunOutput *output, const Record *record)
{
    unsigned at = 0;
    const Effect *probe;

    while ((probe = record_next_probe(record, PROBE_BIT(PRINTED), &at)) !=
           NULL) {
        write_probe(output, record, probe);
    }
}

static void
write_probe(RunOutput *output, const Record *record, const Effect *probe)
{
    NodeId host = event_cell(record->event);
    size_t size = probe->parts[0].size;
    bool full = record->death == NULL &&
                output->written[host] + size > ROOM / output->host_count;

    if (full && output->tails == NULL) {
        output->left_out[host] += size;
        return;
    }
    output->written[host] += size;
    output->line.at = event_at(record->event);
    trace_probe_print(&output->line, probe, host);
    if (full) {
        add_to_tail(output, host, size);
    } else if (stream(output) != NULL) {
        fwrite(output->line.out->str, 1, output->line.out->len, stream(output));
    }
    g_string_truncate(output->line.out, 0);
}

static void
add_to_tail(RunOutput *output, NodeId host, size_t size)
{
    Tail *older = &output->tails[host][0], *newer = older + 1;

    if (newer->text == NULL || newer->text->len >= TAIL_SIZE) {
        g_autoptr(GString) dropped = older->text;

        output->left_out[host] += dropped != NULL ? older->printed : 0;
        *older = *newer;
        *newer = (Tail){.text = g_string_new(NULL)};
    }
    g_string_append(newer->text, output->line.out->str);
    newer->printed += size;
}

/* Returns NULL if the file cannot be created. */
static FILE *
stream(RunOutput *output)
{
    g_autofree char *path = NULL;

    if (output->file == NULL && output->error == NULL) {
        path = g_build_filename(output->folder, RUN_OUTPUT_FILE, NULL);
        output->file = whole_file_new(path, &output->error);
    }
    return output->file != NULL ? whole_file_stream(output->file) : NULL;
}

bool
run_output_close(RunOutput *output, GError **error)
{
    bool good = true;

    if (output == NULL) {
        return true;
    }
    finish(output);
    if (output->error != NULL) {
        g_propagate_error(error, output->error);
        good = false;
    } else if (output->file != NULL) {
        good = whole_file_finish(output->file, error);
    }
    g_string_free(output->line.out, TRUE);
    g_free(output->written);
    g_free(output->left_out);
    g_free(output->tails);
    g_free(output);
    return good;
}

/* Writes how much is missing, and the output that belongs to no step. */
static void
finish(RunOutput *output)
{
    g_autofree char *rest = diversion_rest();

    for (NodeId host = 1; host <= output->host_count; host++) {
        if (output->left_out[host] > 0 && stream(output) != NULL) {
            fprintf(stream(output), "%s %u: %" PRIu64 " more bytes left out\n",
                    trace_words_host(host, output->line.node_count), host,
                    output->left_out[host]);
        }
        for (unsigned i = 0; output->tails != NULL && i < 2; i++) {
            g_autoptr(GString) text = output->tails[host][i].text;

            if (text != NULL && stream(output) != NULL) {
                fputs(text->str, stream(output));
            }
        }
    }
    if (rest != NULL && stream(output) != NULL) {
        fprintf(stream(output),
                "printed in no step, or past the C library by one of several "
                "workers:\n%s\n",
                rest);
    }
}

RunOutput *
run_output_new(const char *folder, const TraceAbout *about, bool keeps_tails)
{
    RunOutput *output = g_new0(RunOutput, 1);

    output->folder = folder;
    output->line.out = g_string_new(NULL);
    output->line.node_count = about->node_count;
    output->line.groups = about->groups;
    output->host_count = about->node_count + about->client_count;
    output->written = g_new0(uint64_t, output->host_count + 1);
    output->left_out = g_new0(uint64_t, output->host_count + 1);
    if (keeps_tails) {
        output->tails =
            g_malloc0_n(output->host_count + 1, sizeof(*output->tails));
    }
    return output;
}
