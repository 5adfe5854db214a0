/* SPDX-License-Identifier: Apache-2.0 */
/* Holds the tests during a look. Tests on a host of their own are frozen with
 * their clock. Beside the application, they are held at TryLook.gate. */
#ifndef SEEDBED_TRY_HOLD_H
#define SEEDBED_TRY_HOLD_H

#include "sim/seedbed_test/tries/run/try_watch.h"

/* A fault within a timed gate ends after this time, before a test gives up. */
#define TRY_HOLD_FAULT_MAX (500 * SIM_MS)

/* With TAP_RELEASE, the tests go on. Only a gate tells the other kinds apart.
 * TAP_HOLD_ANSWER freezes no process before there is a TryWatch.asked. */
void try_hold_tests(TryWatch *watch, TapOrderKind kind);
/* Lets the system settle until @until, as far as the tests allow. */
void try_hold_wait(TryWatch *watch, SimTime until);
/* Suspends the services and the application, or lets them go on. */
void try_hold_suspend(TryWatch *watch, bool suspended);
/* Sends @bytes where TryWatch.asked went. Call it without bytes when they have
 * their answer. */
void try_hold_send(TryWatch *watch, Slice bytes);
/* Returns the state. After the tests have moved on, that is the last one that
 * was read in time, or NULL. */
TryState *try_hold_read(TryWatch *watch);

#endif
