/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the last output of a process, and a counter of Linux. */
#include "sim/carriers/death_cause.h"

#include <signal.h>
#include <string.h>

#include "nodes/host/fatal.h"

/* The innermost frame outside of the sanitizer and the system's libraries. */
#define OWN_FRAME                                                              \
    "#\\d+ 0x\\w+ ++(?!in __|in operator |"                                    \
    ".*(?:/libsanitizer/|/compiler-rt/|\\.so\\.))(?:in ([^\\s(]+))?"

/* UBSan calls this when an inline program loads it. */
NODE_EXPORT const char *__ubsan_default_options(void);

const char *
__ubsan_default_options(void)
{
    return DEATH_CAUSE_UBSAN;
}

uint64_t
death_cause_kills(void)
{
    static const char key[] = "\noom_kill ";
    g_autofree char *text = NULL;
    const char *at = g_file_get_contents("/proc/vmstat", &text, NULL, NULL)
                         ? strstr(text, key)
                         : NULL;

    return at != NULL ? g_ascii_strtoull(at + strlen(key), NULL, 10) : 0;
}

/* Takes the summary of ASan or the line of UBSan. The function is added,
 * because UBSan names none, and ASan may name only memcpy() or free(). */
static void
tell_sanitizer(CarrierDeath *death)
{
    const char *printed = death->printed;
    const char *line = g_strrstr(printed, "AddressSanitizer:")
                           ?: g_strrstr(printed, "runtime error:");
    g_autoptr(GRegex) regex = NULL;
    g_autoptr(GMatchInfo) match = NULL;
    g_autofree char *text = NULL, *function = NULL;
    bool named;

    if (line == NULL) {
        return;
    }
    while (line > printed && line[-1] != '\n') {
        line--;
    }
    text = g_strdelimit(g_strndup(line, strcspn(line, "\n")), "\t\r\033", ' ');
    regex = g_regex_new(OWN_FRAME, G_REGEX_RAW, 0, NULL);
    g_regex_match(regex, g_strrstr(printed, "ERROR: AddressSanitizer") ?: line,
                  0, &match);
    function = g_match_info_fetch(match, 1) ?: g_strdup("");
    named = g_str_has_suffix(text, function);
    g_snprintf(death->text, sizeof death->text, "%s%s%s%s", text,
               named ? "" : ", in ", named ? "" : function, named ? "" : "()");
}

void
death_cause_find(CarrierDeath *death, uint64_t kills)
{
    if (death->hang || death->nonsense) {
        return;
    }
    if (death->printed != NULL &&
        (death->signal == 0 ||
         (death->signal == SIGABRT && death->text[0] == '\0'))) {
        tell_sanitizer(death);
    }
    if (strstr(death->text, "AddressSanitizer: out-of-memory") != NULL ||
        (death->signal == SIGKILL && death_cause_kills() > kills)) {
        g_strlcpy(death->text, FATAL_NO_MEMORY, sizeof death->text);
    }
}

bool
death_cause_is_memory(const CarrierDeath *death)
{
    return strcmp(death->text, FATAL_NO_MEMORY) == 0;
}
