/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the list of missing evidence. */
#include "sim/checks/evidence.h"

#include <string.h>

bool
evidence_is_waived(const Expect *expect, const char *key)
{
    for (char **own = expect->may_idle; own != NULL && *own != NULL; own++) {
        size_t length = strlen(*own);

        if (strncmp(key, *own, length) == 0 &&
            (key[length] == '\0' || key[length] == '.')) {
            return true;
        }
    }
    return false;
}

void
evidence_add(Evidence *evidence, EvidenceNeed need, const char *key,
             const char *why)
{
    EvidenceLack lack = {.need = need}, *all = evidence->lacks;
    unsigned at = 0;
    const char *end;

    g_assert(key[0] != '\0' && why[0] != '\0');
    g_strlcpy(lack.key, key, sizeof lack.key);
    g_utf8_validate_len(why, MIN(strlen(why), sizeof lack.why - 1), &end);
    memcpy(lack.why, why, (size_t)(end - why));
    for (unsigned i = 0; i < evidence->count; i++) {
        if (strcmp(all[i].key, lack.key) == 0) {
            if (all[i].need <= need) {
                return;
            }
            memmove(all + i, all + i + 1,
                    (--evidence->count - i) * sizeof lack);
            break;
        }
        at += all[i].need <= need;
    }
    if (at < EVIDENCE_LACKS_MAX) {
        evidence->count = MIN(evidence->count + 1, EVIDENCE_LACKS_MAX);
        memmove(all + at + 1, all + at,
                (evidence->count - 1 - at) * sizeof lack);
        all[at] = lack;
    }
}

char *
evidence_text(const char *key, const char *why)
{
    return g_strdup_printf(
        "%s (if that is intended, add %s to expect.may_idle)", why, key);
}
