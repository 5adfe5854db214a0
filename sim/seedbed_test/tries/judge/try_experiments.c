/* SPDX-License-Identifier: Apache-2.0 */
/* Equal scripts at one time share their run. So in QUICK, the reference after
 * one request of the tests is that before the next. */
#include "sim/seedbed_test/tries/judge/try_experiments.h"

#define LONG_WAIT TRY_MINUTES, TRY_HOUR, TRY_MINUTES, TRY_READ
#define SETTLE    TRY_RECOVER, TRY_TELL, TRY_READ
#define OVERTAKE  TRY_OVERTAKE, TRY_RECOVER, TRY_READ, TRY_REREAD
#define EXAMINE   TRY_RECOVER, TRY_READ, TRY_PROBE

static const TryScript scripts[][3] = {
    /* Is anything unusual? */
    [TRY_EXPERIMENT__QUICK] =
        {
            {TRY_CUT_FAULT, {TRY_MOMENT, TRY_READ, TRY_RETRY, TRY_NEXT_FEW}},
            {TRY_CUT_BEFORE, {TRY_MOMENT, TRY_READ, TRY_NEXT_FEW}},
            {TRY_CUT_AFTER, {TRY_MOMENT, TRY_READ, TRY_NEXT_FEW}},
        },
    /* Is it so after the time to recover? */
    [TRY_EXPERIMENT__PATIENT] =
        {
            {TRY_CUT_FAULT, {SETTLE, TRY_RETRY, TRY_NEXT_SOME}},
            {TRY_CUT_BEFORE, {TRY_RECOVER, TRY_READ}},
            {TRY_CUT_AFTER, {SETTLE, TRY_NEXT_SOME}},
        },
    /* Does any later request meet it? */
    [TRY_EXPERIMENT__THOROUGH] =
        {
            {TRY_CUT_FAULT, {SETTLE, TRY_RETRY, TRY_NEXT_ALL}},
            {TRY_CUT_BEFORE, {TRY_RECOVER, TRY_READ}},
            {TRY_CUT_AFTER, {SETTLE, TRY_NEXT_ALL}},
        },
    /* Does a retry give what one or two requests give? */
    [TRY_EXPERIMENT__RETRY] =
        {
            {TRY_CUT_FAULT, {TRY_RECOVER, TRY_RESEND, EXAMINE}},
            {TRY_CUT_BEFORE, {TRY_RELEASE, TRY_RECOVER, EXAMINE}},
            {TRY_CUT_BEFORE, {TRY_RELEASE, TRY_RECOVER, TRY_RESEND, EXAMINE}},
        },
    /* If it comes at once and succeeds, does it have its effect? */
    [TRY_EXPERIMENT__HASTY] =
        {
            {TRY_CUT_FAULT, {TRY_MOMENT, TRY_RESEND, LONG_WAIT}},
            [TRY_SIDE__AFTER] = {TRY_CUT_AFTER, {LONG_WAIT}},
        },
    /* Are the answers right after some minutes? */
    [TRY_EXPERIMENT__REST] =
        {
            {TRY_CUT_FAULT, {TRY_MINUTES, TRY_RETRY, TRY_NEXT_ALL}},
            [TRY_SIDE__AFTER] = {TRY_CUT_AFTER, {TRY_MINUTES, TRY_NEXT_ALL}},
        },
    /* Is anything unusual after a restart? */
    [TRY_EXPERIMENT__RESTARTED] =
        {
            {TRY_CUT_PLANNED, {TRY_FOLLOW}},
            [TRY_SIDE__AFTER] = {TRY_CUT_CONTROL, {TRY_FOLLOW}},
        },
    /* Is it so if the tests wait for some minutes? */
    [TRY_EXPERIMENT__RESTED] =
        {
            {TRY_CUT_PLANNED, {TRY_FOLLOW, TRY_TELL}},
            [TRY_SIDE__AFTER] = {TRY_CUT_CONTROL, {TRY_FOLLOW, TRY_TELL}},
        },
    /* Does a request still work after many faults? */
    [TRY_EXPERIMENT__REPEATED] =
        {
            {TRY_CUT_PLANNED, {TRY_REPEAT}},
            [TRY_SIDE__AFTER] = {TRY_CUT_CONTROL, {TRY_REPEAT}},
        },
    /* Does a periodic job repair the state? */
    [TRY_EXPERIMENT__LONG] =
        {
            {TRY_CUT_FAULT, {LONG_WAIT, TRY_RESEND}},
            {TRY_CUT_BEFORE, {LONG_WAIT}},
            {TRY_CUT_AFTER, {LONG_WAIT}},
        },
    /* Do two at once give what two in a row give? */
    [TRY_EXPERIMENT__TWINS_QUICK] =
        {
            {TRY_CUT_FAULT, {TRY_MOMENT, TRY_TELL, TRY_READ}},
            {TRY_CUT_AFTER, {TRY_MOMENT, TRY_READ, TRY_NEXT_FEW}},
            {TRY_CUT_ANSWER, {TRY_RESEND, TRY_MOMENT, TRY_TELL, TRY_READ}},
        },
    [TRY_EXPERIMENT__TWINS_PATIENT] =
        {
            {TRY_CUT_FAULT, {SETTLE}},
            {TRY_CUT_ANSWER, {SETTLE}},
            {TRY_CUT_ANSWER, {TRY_RESEND, SETTLE}},
        },
    [TRY_EXPERIMENT__TWINS_LONG] =
        {
            {TRY_CUT_FAULT, {LONG_WAIT}},
            [TRY_SIDE__AFTER] = {TRY_CUT_ANSWER, {TRY_RESEND, LONG_WAIT}},
        },
    /* Is it the hold that makes the difference? */
    [TRY_EXPERIMENT__TWINS_ALONE] = {{TRY_CUT_ALONE,
                                      {TRY_RESEND, TRY_RECOVER, TRY_READ}}},
    /* Can the server work on two requests at all? */
    [TRY_EXPERIMENT__TWINS_SERVED] = {{TRY_CUT_FAULT, {TRY_KNOCK}}},
    /* What do two different requests give in the other order? */
    [TRY_EXPERIMENT__SWAPPED] = {{TRY_CUT_FIRST, {TRY_RECOVER, TRY_READ}}},
    /* Does a second request repeat a part of the work? */
    [TRY_EXPERIMENT__AGAIN_QUICK] =
        {
            {TRY_CUT_ANSWER, {TRY_RESEND, TRY_MOMENT, TRY_TELL, TRY_READ}},
            [TRY_SIDE__AFTER] = {TRY_CUT_AFTER,
                                 {TRY_MOMENT, TRY_READ, TRY_NEXT_FEW}},
        },
    [TRY_EXPERIMENT__AGAIN_PATIENT] =
        {
            {TRY_CUT_ANSWER, {TRY_RESEND, SETTLE}},
            [TRY_SIDE__AFTER] = {TRY_CUT_ANSWER, {SETTLE}},
        },
    /* Does it matter if others overtake a message? */
    [TRY_EXPERIMENT__LATE_HOLD] = {{TRY_CUT_PLANNED, {OVERTAKE}},
                                   [TRY_SIDE__AFTER] = {TRY_CUT_CONTROL,
                                                        {OVERTAKE}}},
    [TRY_EXPERIMENT__LATE_LONG] =
        {{TRY_CUT_PLANNED, {TRY_OVERTAKE, LONG_WAIT, TRY_REREAD}},
         [TRY_SIDE__AFTER] = {TRY_CUT_CONTROL, {TRY_OVERTAKE, LONG_WAIT}}},
    /* Does a test fail if nobody holds it? */
    [TRY_EXPERIMENT__WHOLE] =
        {
            {TRY_CUT_END, {TRY_LIST, TRY_TELL}},
            [TRY_SIDE__AFTER] = {TRY_CUT_BASELINE, {TRY_LIST, TRY_IDLE}},
        },
};

TryScript
try_experiments_script(TryExperiment experiment, TrySide side)
{
    g_assert(experiment < G_N_ELEMENTS(scripts) && side <= TRY_SIDE__AFTER);
    g_assert(scripts[experiment][side].cut != TRY_CUT_NONE);
    return scripts[experiment][side];
}
