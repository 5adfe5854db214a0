/* SPDX-License-Identifier: Apache-2.0 */
/* The bank with a guest that pays into an account of its own, and asserts that
 * the balance fits the answers that it has got. */
#include <inttypes.h>

#include "nodes/declared/node/front.h"

#undef DECLARED_PROGRAM
#define DECLARED_PROGRAM(...)
#include "nodes/examples/bank/bank.c" /* NOLINT */

typedef struct Guest {
    Front *front;
    NodeId self;
    char account[64], deposit[80];
    uint64_t begun, done, refused;
    uint64_t least; /* `done` when the query began */
    bool asking;
} Guest;

static void
on_paid(void *context, const FrontAnswer *answer, G_GNUC_UNUSED Effects *fx)
{
    Guest *guest = context;

    guest->done += answer->code == NULL;
    guest->refused +=
        answer->code != NULL && strcmp(answer->code, "unknown") != 0;
}

static void
on_balance(void *context, const FrontAnswer *answer, Effects *fx)
{
    Guest *guest = context;
    const char *at = strstr((const char *)answer->body.data, "\"balance\":");

    guest->asking = false;
    if (answer->code == NULL) {
        uint64_t balance = g_ascii_strtoull(strchr(at, ':') + 1, NULL, 10);

        g_assert(balance >= guest->least);
        g_assert(balance <= guest->begun - guest->refused);
        effects_probe(fx, 1000, &balance, 1, slice_text(""));
    }
}

static void
guest_step(void *self, const Input *input, Effects *fx)
{
    Guest *guest = self;
    FrontRequest pay = {"bank.deposit", .json = slice_text(guest->deposit)};

    effects_timer(fx, FRONT_GUEST_TIMER, input->now + 20 * SIM_MS);
    if (input->kind == INPUT_START) {
        g_snprintf(guest->account, sizeof(guest->account),
                   "{\"name\": \"%u.%" PRIu64 "\"}", guest->self,
                   input->start.incarnation);
        g_snprintf(guest->deposit, sizeof(guest->deposit), "{\"amount\": 1, %s",
                   guest->account + 1);
        return;
    }
    guest->begun++;
    front_call(guest->front, &pay, on_paid, guest);
    front_cancel(front_call(guest->front, &pay, on_paid, NULL));
    if (!guest->asking) {
        guest->asking = true;
        guest->least = guest->done;
        front_call(
            guest->front,
            &(FrontRequest){"bank.account", .json = slice_text(guest->account)},
            on_balance, guest);
    }
}

static void *
guest_make(Front *front, const NodeSetup *setup)
{
    return g_memdup2(&(Guest){front, .self = setup->self}, sizeof(Guest));
}

static bool
guest_configure(G_GNUC_UNUSED void *self, const char *config, GString *rest,
                char *error, size_t error_size)
{
    return config_take(config, NULL, 0, rest, error, error_size);
}

static void *
make(const NodeSetup *setup, char *error, size_t error_size)
{
    static const Declared *const services[] = {&bank, NULL};
    static const FrontGuest guest = {0, guest_make, guest_configure, guest_step,
                                     g_free};

    return front_make(services, &guest, setup, error, error_size);
}

const NodeProgram *
seedbed_node_program(void)
{
    static const NodeProgram program = {NODE_ABI, "guest",       "",
                                        make,     declared_step, declared_free};

    return &program;
}
