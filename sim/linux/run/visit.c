/* SPDX-License-Identifier: Apache-2.0 */
/* A pipe is read only when the command waits for it, so the result does not
 * depend on when the bytes arrive. A terminal is also read in between, because
 * Ctrl-C must reach a command that is busy. */
#include "sim/linux/run/visit.h"

#include <poll.h>
#include <sys/ioctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/linux/containers/world_visit.h"
#include "sim/linux/kernel/mailbox.h"
#include "sim/linux/verdicts/commands_companion.h"
#include "sim/run/run.h"

#define RUNNING (-1) /* in place of an exit code */

typedef struct Session {
    const Visit *given;
    WorldVisit *world;
    SimTime now, input_at;
    bool waits;
    int status;
} Session;

static SimTime
send_bytes(Session *self, const void *bytes, size_t size)
{
    g_autoptr(GByteArray) message = g_byte_array_new();
    MailboxVisit head = {self->given->terminal, self->given->alone, 0, 0};
    struct winsize window;

    if (head.terminal && ioctl(STDIN_FILENO, TIOCGWINSZ, &window) == 0) {
        head.rows = window.ws_row;
        head.columns = window.ws_col;
    }
    g_byte_array_append(message, (const void *)&head, sizeof head);
    g_byte_array_append(message, bytes, (guint)size);
    self->input_at = self->now;
    self->waits = false;
    return world_visit_send(self->world, slice_of(message->data, message->len));
}

/* Waits for standard input only if the command does. */
static void
pass_input(Session *self)
{
    const Visit *visit = self->given;
    char bytes[65536];
    ssize_t size = 0;

    if (!visit->alone) {
        if (poll(&(struct pollfd){STDIN_FILENO, POLLIN, 0}, 1,
                 self->waits ? -1 : 0) <= 0) {
            return;
        }
        size = read(STDIN_FILENO, bytes, sizeof bytes);
    }
    if (size <= 0 && visit->terminal) {
        self->status = 128 + SIGHUP;
    } else {
        send_bytes(self, bytes, (size_t)MAX(size, 0));
    }
}

static void
on_probe(Session *self, const Effect *effect, GError **error)
{
    const Visit *visit = self->given;
    const MailboxFields *fields = mailbox_fields(effect);
    Slice bytes = record_payload(effect);

    if (effect->probe.id == MAILBOX_PROBE_DEFEAT) {
        g_set_error(error, RUN_ERROR, 0, "the node cannot go on: %.*s",
                    (int)bytes.size, bytes.data);
        self->status = RUN_INTERNAL;
    } else if (effect->probe.id == PROBE_PRINTED && visit->notes != NULL &&
               !visit->terminal) {
        g_autofree char *line = commands_companion_clean(bytes);

        fprintf(visit->notes, "[%.9f s: the node prints] %s\n",
                (double)self->now / 1e9, line);
        fflush(visit->notes);
    } else if (effect->probe.id != MAILBOX_PROBE_VISITOR) {
        return;
    } else if (fields->visitor.news == MAILBOX_NEWS_WAITS) {
        self->waits = true;
    } else if (fields->visitor.news == MAILBOX_NEWS_ENDED) {
        int status = (int)fields->visitor.status;

        self->status =
            WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
    } else if (!visit->output(visit->user, (int)fields->visitor.news, bytes,
                              error)) {
        self->status = RUN_INTERNAL;
    }
}

static void
observe(Session *self, const Record *record, GError **error)
{
    const Visit *visit = self->given;

    self->now = event_at(record->event);
    for (unsigned i = 0; visit->notes != NULL && i < record->fact_count; i++) {
        if (record->facts[i].kind == FACT_HEAL) {
            fprintf(visit->notes, "[%.9f s: the %s ends]%s\n",
                    (double)self->now / 1e9, record->facts[i].text,
                    visit->terminal ? "\r" : "");
            fflush(visit->notes);
        }
    }
    for (unsigned i = 0; event_cell(record->event) == visit->host &&
                         self->status == RUNNING && i < record->fx->count;
         i++) {
        if (record->fx->items[i].kind == EFFECT_PROBE) {
            on_probe(self, &record->fx->items[i], error);
        }
    }
}

int
visit_run(const Visit *visit, GError **error)
{
    g_autoptr(WorldVisit) world =
        world_visit_new(visit->world, visit->host, visit->at, visit->alone);
    Session self = {visit, world, visit->at, .status = RUNNING};

    g_assert(visit->terminal ? !visit->alone : visit->limit != SIM_NEVER);
    send_bytes(&self, visit->command, strlen(visit->command) + 1);
    if (visit->no_input) {
        send_bytes(&self, "", 0);
    }
    while (self.status == RUNNING) {
        const Record *record = world_visit_next(
            world,
            self.input_at + MIN(visit->limit, SIM_NEVER - self.input_at));

        if (record != NULL) {
            observe(&self, record, error);
        } else if (visit->limit == SIM_NEVER) {
            self.waits = true; /* only a key can change anything */
        } else {
            g_set_error(error, RUN_ERROR, 0,
                        "the command has not ended after %g s of virtual time",
                        (double)visit->limit / 1e9);
            self.status = VISIT_TIMED_OUT;
        }
        if (self.status == RUNNING && !visit->no_input &&
            (self.waits || visit->terminal)) {
            pass_input(&self);
        }
    }
    if (visit->no_input) {
        SimTime sent = send_bytes(&self, "", 0);

        /* The next visit must see no news of this one. */
        while (world_visit_next(world, sent + 1) != NULL) {
        }
    }
    return self.status;
}
