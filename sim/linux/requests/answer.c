/* SPDX-License-Identifier: Apache-2.0 */
/* An API may report an error with its usual status, as GraphQL and forms do. A
 * 4xx admits nothing, because it blames the request. */
#include "sim/linux/requests/answer.h"

#include <glib.h>
#include <string.h>

#include "sim/linux/util/pattern.h"

/* A member such as "error": null speaks of no error. */
#define NO_EMPTY                                                               \
    "(?i)\"\\w+\"\\s*:\\s*(null|false|0|\"\"|\\[\\s*]|{\\s*})(*SKIP)(*FAIL)|"
/* Letters that are no part of an id or a token. */
#define WORD                                                                   \
    "(?<![\\w+=%-])([A-Z]?[a-z_]+(?:[A-Z-][a-z]{2,})*|[A-Z_]+)"                \
    "(?![\\w+%-])|[\\w+%-]+"

static const struct {
    bool plain;
    const char *pattern;
} regrets[] = {
    {true, "(?i)\"(ok|success)\"\\s*:\\s*false"},
    {true, "(?i)\"(status|result)\"\\s*:\\s*\"(error|fail|failure)\""},
    {true, NO_EMPTY "\"errors?\"\\s*:"},
    {false, "^\\s*false\\s*$|\"(result|status)\"\\s*:\\s*false"},
    {false, NO_EMPTY "error"},
    {false, NO_EMPTY "exception"},
    {false, NO_EMPTY "fail(ed|ure)"},
    {false, NO_EMPTY "unavailable|try again|went wrong|could not|unable to"}};

/* Returns the number of matches. Adds the first group of each to the set
 * @words, which may be NULL. */
static unsigned
find(const char *pattern, const char *text, GHashTable *words)
{
    const GRegex *regex = pattern_of(pattern);
    g_autoptr(GMatchInfo) match = NULL;
    unsigned count = 0;

    g_assert(text != NULL);
    for (g_regex_match(regex, text, 0, &match); g_match_info_matches(match);
         g_match_info_next(match, NULL)) {
        count++;
        if (words != NULL && g_match_info_get_match_count(match) > 1) {
            g_hash_table_add(words, g_match_info_fetch(match, 1));
        }
    }
    return count;
}

static unsigned
count_in(const Answer *answer, const char *pattern)
{
    return answer != NULL ? find(pattern, answer->content, NULL) +
                                find(pattern, answer->location, NULL) +
                                find(pattern, answer->headers ?: "", NULL)
                          : 0;
}

bool
answer_admits(const Answer *got, const Answer *usual)
{
    if (got->trouble ||
        (got->status[0] == '4' &&
         (usual == NULL || strcmp(got->status, usual->status) != 0))) {
        return got->trouble;
    }
    for (unsigned i = 0; i < G_N_ELEMENTS(regrets); i++) {
        if ((usual != NULL || regrets[i].plain) &&
            count_in(got, regrets[i].pattern) >
                count_in(usual, regrets[i].pattern)) {
            return true;
        }
    }
    return false;
}

static bool
has_new_word(const char *got, const char *usual)
{
    g_autoptr(GHashTable) words =
        g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    unsigned known;

    find(WORD, usual, words);
    known = g_hash_table_size(words);
    find(WORD, got, words);
    return g_hash_table_size(words) > known;
}

/* Letters of other scripts have become spaces. */
static bool
differs_only_in_spaces(const char *one, const char *other)
{
    for (;; one++, other++) {
        one += strspn(one, " ");
        other += strspn(other, " ");
        if (*one == '\0' || *one != *other) {
            return *one == *other;
        }
    }
}

AnswerClaim
answer_claim(const Answer *got, const Answer *usual)
{
    if (answer_admits(got, usual)) {
        return ANSWER_ADMITS;
    }
    if (got->status[0] != '\0' && strcmp(got->status, usual->status) != 0) {
        return ANSWER_OTHER_STATUS;
    }
    if (!got->readable || !usual->readable) {
        return ANSWER_UNREADABLE;
    }
    if (has_new_word(got->location, usual->location) ||
        find("/", got->location, NULL) != find("/", usual->location, NULL)) {
        return ANSWER_OTHER_WORDS;
    }
    return got->shape == usual->shape ? ANSWER_SAME
           : got->content[0] == '\0' ||
                   differs_only_in_spaces(got->content, usual->content) ||
                   has_new_word(got->content, usual->content)
               ? ANSWER_OTHER_WORDS
               : ANSWER_ALIKE;
}
