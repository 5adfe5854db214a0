/* SPDX-License-Identifier: Apache-2.0 */
/* Statements do not tell their rows. But requests that follow each other
 * closely, and update one table, mostly work on the same ones. So does one that
 * its route refuses, as when a second user wants the last seat. */
#include "sim/tries/plan/try_pairs.h"

#include <string.h>

/* The partner is among so many next requests of the tests. */
#define NEAR 12u

static bool
updates(const Exchange *one)
{
    return one->target[0] != '\0' && one->role <= READER_WRITES &&
           exchange_log_does(one, "UPDATE DELETE findAndModify SET HSET");
}

/* Returns true if @commit makes an update of the table of @other last. */
static bool
meets(const GPtrArray *all, const Exchange *commit, const Exchange *other)
{
    for (unsigned i = commit->number; i > try_requests_root(commit)->number;
         i--) {
        const Exchange *one = all->pdata[i];

        if (one->link != commit->link || one->caller != commit->caller) {
            continue;
        }
        if (one != commit && one->role == READER_COMMITS) {
            break;
        }
        if (updates(one) && one->service == other->service &&
            strcmp(one->target, other->target) == 0) {
            return true;
        }
    }
    return false;
}

TryPair
try_pairs_find(const GPtrArray *all, const Exchange *commit)
{
    const Exchange *root = try_requests_root(commit);
    TryPair pair = {0};
    unsigned passed = 0, refused = 0;

    g_assert(root != NULL && commit->role == READER_COMMITS);
    for (unsigned i = root->number + 1;
         i < all->len && passed <= NEAR && pair.partner == 0; i++) {
        const Exchange *one = all->pdata[i], *other = try_requests_root(one);

        passed += try_requests_is_test(one) && one->protocol == root->protocol;
        if (i <= commit->number) {
            pair.begins = pair.begins
                              ?: other == root &&
                                     one->caller == commit->caller &&
                                     one->service == commit->service &&
                                     one->role != READER_PREPARES
                                 ? one->began
                                 : 0;
        } else if (one->of_tests &&
                   exchange_log_does(one, "DELETE " TRY_REQUESTS_CLEARS)) {
            break;
        } else if (other != NULL && other->number > root->number &&
                   other->hash != root->hash &&
                   other->service == root->service &&
                   other->role == READER_COMMITS &&
                   other->request.size - 1 < TRY_PAIRS_SIZE_MAX) {
            bool competes =
                other->answer[0] == '4' && strcmp(other->name, root->name) == 0;

            refused = refused == 0 && competes &&
                              reader_is_among(other->answer, "400 403 422")
                          ? other->number
                          : refused;
            if (competes ? reader_is_among(other->answer, "402 409 410")
                         : other->answer[0] < '4' && updates(one) &&
                               meets(all, commit, one)) {
                pair.partner = other->number;
            }
        }
    }
    pair.partner = pair.partner ?: refused;
    return pair;
}
