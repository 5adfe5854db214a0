/* SPDX-License-Identifier: Apache-2.0 */
/* One interrupt can arrive several times: timeout(1) signals its child and the
 * process group, and the crash box passes signals on. */
#include "sim/run/run_interrupt.h"

#include <glib.h>

#include "nodes/node.h"
#include "sim/util/real_clock.h"

volatile sig_atomic_t run_interrupt_signal;

static void
on_signal(int number)
{
    static volatile uint64_t first_at;

    if (run_interrupt_signal == 0) {
        first_at = real_clock_now();
        run_interrupt_signal = number;
    } else if (real_clock_now() >= first_at + SIM_S) {
        run_interrupt_raise();
    }
}

void
run_interrupt_catch(void)
{
    static const int numbers[] = {SIGINT, SIGTERM};
    struct sigaction action = {.sa_handler = on_signal, .sa_flags = SA_RESTART};
    struct sigaction before;

    for (unsigned i = 0; i < G_N_ELEMENTS(numbers); i++) {
        sigaction(numbers[i], NULL, &before);
        if (before.sa_handler != SIG_IGN) {
            sigaction(numbers[i], &action, NULL);
        }
    }
}

void
run_interrupt_raise(void)
{
    g_assert(run_interrupt_signal != 0);
    signal(run_interrupt_signal, SIG_DFL);
    raise(run_interrupt_signal);
}
