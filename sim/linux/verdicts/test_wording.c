/* SPDX-License-Identifier: Apache-2.0 */
/* The patterns. */
#include "sim/linux/verdicts/test_wording.h"

#include <string.h>

#include "sim/scenario/scenario_command.h"

/* The default of clients[].tests.tolerate. */
#define TOLERATED                                                              \
    "ENOTFOUND|EAI_AGAIN|UnknownHost|UnresolvedAddress|gaierror|"              \
    "E(CONN(REFUSED|RESET|ABORTED)|TIMEDOUT|PIPE|HOSTUNREACH|NETUNREACH)|"     \
    "Connect(ion)?(Error|Exception)|(Read|Connect|Socket)Timeout|"             \
    "(^|: )timed out$|: EOF\\b|"                                               \
    "(?i)(connect|connection|read|request|operation) timed out|i/o timeout|"   \
    "deadline ?exceeded|connection (was )?(refused|reset|aborted|closed|lost|" \
    "terminated|\\d+ to \\S+ closed)|"                                         \
    "closed the connection|broken pipe|no route to host|"                      \
    "(network|host) is unreachable|unexpected EOF|socket hang up|"             \
    "no such host|server misbehaving|name or service not known|"               \
    "name resolution|name does not resolve|could not (resolve|translate) "     \
    "host|"                                                                    \
    "fetch failed|service unavailable|bad gateway|gateway time-?out"
/* The default tolerates no failed assertion, whatever words it quotes. */
#define ASSERTION                                                              \
    "(?i)Assertion(Failed)?(Error|Exception)|ComparisonFailure|^assert |"      \
    "assertion (`.*` )?failed|\\bexpect\\(|Expected values to be"

#define CONNECTION                                                             \
    "(?i)connect|\\bconn\\b|socket|network|time[ds]?[ -]?out|deadline|closed|" \
    "abort|terminat|\\bEOF|gone away|retries|incomplete ?read"
/* Quoted text is skipped, because it is a value that the test has got. */
#define GAVE_UP                                                                \
    "(?i)\\B(['\"]).*?\\1(*SKIP)(*FAIL)|time[ds]?[ -]?out|deadline|"           \
    "\\b(gave up|giving up|wait(ed|ing)|in time|never satisfied|"              \
    "(within|after) [\\d.]+ ?(m?s|sec\\w*))\\b"

static bool
matches(const char *text, size_t size, const char *pattern)
{
    g_autoptr(GRegex) regex = scenario_command_pattern(pattern, NULL);

    g_assert(regex != NULL);
    return g_regex_match_full(regex, text, (gssize)size, 0, 0, NULL, NULL);
}

bool
test_wording_matches(const char *message, const char *pattern)
{
    return matches(message, strcspn(message, "\n"), pattern);
}

bool
test_wording_quotes(const char *message, const char *word)
{
    for (const char *at = message; *word != '\0' && (at = strstr(at, word));
         at++) {
        if ((at == message || !g_ascii_isalnum(at[-1])) &&
            !g_ascii_isalnum(at[strlen(word)])) {
            return true;
        }
    }
    return false;
}

TestWording
test_wording_read(const char *message)
{
    bool asserts = test_wording_matches(message, ASSERTION);
    bool usual = !asserts && test_wording_matches(message, TOLERATED);

    return (TestWording){
        .usual = usual,
        .connection =
            usual || (!asserts && test_wording_matches(message, CONNECTION)),
        .wrapped = matches(message, strlen(message), TOLERATED),
        .gave_up = test_wording_matches(message, GAVE_UP),
        .status = matches(message, strlen(message),
                          "(?<!\\w:)\\b50[0234]\\b|(?i)unavailable")};
}
