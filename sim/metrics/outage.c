/* SPDX-License-Identifier: Apache-2.0 */
/* Only a success ends an outage; a failed operation does not. */
#include "sim/metrics/outage.h"

static void lasts(Outage *outage, SimTime at);
static void add(Outage *outage, SimTime at);

void
outage_invoke(Outage *outage, SimTime at)
{
    SimTime quiet = outage->ended > outage->disturbed_at ? outage->ended
                                                         : outage->disturbed_at;

    if (outage->disturbed && outage->open == 0 &&
        (!outage->waiting || at > quiet + OUTAGE_PAUSE)) {
        outage->recovery_idle += at - quiet;
    }
    if (!outage->waiting) {
        outage->waiting = true;
        outage->since = at;
        outage->idle = 0;
    } else if (outage->open == 0 && at - outage->ended > OUTAGE_PAUSE) {
        outage->idle += at - outage->ended;
    }
    outage->open++;
}

void
outage_end(Outage *outage, SimTime at, bool ok)
{
    lasts(outage, at);
    outage->open--;
    outage->ended = at;
    if (ok) {
        add(outage, at);
        outage->waiting = outage->open > 0;
        outage->since = at;
        outage->idle = 0;
    }
}

void
outage_success(Outage *outage, SimTime began, SimTime at)
{
    if (outage->disturbed && began >= outage->disturbed_at) {
        outage->disturbed = false;
        outage->recovery = at - outage->disturbed_at;
    }
}

void
outage_disturb(Outage *outage, SimTime at)
{
    outage->disturbed = true;
    outage->disturbances++;
    outage->disturbed_at = at;
    outage->recovery = outage->recovery_idle = 0;
}

SimTime
outage_close(Outage *outage, SimTime at)
{
    SimTime end = outage->open > 0 ? at : outage->ended;
    SimTime length;

    if (!outage->waiting) {
        return 0;
    }
    length = end - outage->since - outage->idle;
    lasts(outage, end);
    add(outage, end);
    if (outage->disturbances > 0 && end > outage->disturbed_at &&
        (outage->disturbed || length >= OUTAGE_MIN)) {
        outage->recovery = end - outage->disturbed_at;
        outage->recovery_open = outage->recovery;
    }
    if (outage->recovery_open > 0 || length >= OUTAGE_MIN) {
        outage->unfinished = length;
    }
    return end;
}

/* Adds the time without a success up to @at. */
static void
add(Outage *outage, SimTime at)
{
    SimTime length = at - outage->since - outage->idle;

    if (length >= OUTAGE_MIN) {
        outage->first_at = outage->total > 0 ? outage->first_at : outage->since;
        outage->total += length;
    }
}

static void
lasts(Outage *outage, SimTime at)
{
    SimTime length = at - outage->since - outage->idle;

    if (length > outage->longest) {
        outage->longest_at = outage->since;
        outage->longest_until = at;
        outage->longest = length;
    }
}
