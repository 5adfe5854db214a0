/* SPDX-License-Identifier: Apache-2.0 */
/* Splits a script into commands, and each command into words. Where shells
 * differ, or the result depends on the machine, the command is refused.
 *
 * Functions that return a text return the reason for a refusal, or NULL. */
#include "nodes/shell/script.h"

#include <signal.h>
#include <string.h>

#define NAME_LETTERS G_CSET_A_2_Z G_CSET_a_2_z G_CSET_DIGITS "_"
#define SLEEP_MAX    (10000 * 86400 * SIM_S)
#define SHOWN_MAX    60u /* bytes of a refused command */

typedef struct Script {
    char **variables; /* NAME=VALUE, ends with NULL */
    GArray *steps;
    unsigned status; /* of the last command that ran */
    bool skipping;   /* the current command is only checked */
    bool exited;
    /* Only for `sh -c`. */
    const char *command; /* where the current command begins */
    const char *at;
    GPtrArray *words;
    GString *word;
    bool quoted; /* the word counts even if it is empty */
    bool to_stderr;
    bool own_pid; /* $$ comes after the words */
} Script;

static void
add(Script *script, ScriptKind kind, uint64_t value, const char *text)
{
    if (!script->skipping && !script->exited) {
        ScriptStep step = {kind, value, g_strdup(text)};

        g_array_append_val(script->steps, step);
        script->status = 0;
        script->exited = kind == SCRIPT_EXIT;
    }
}

static void
answer(Script *script, bool yes)
{
    if (!script->skipping) {
        script->status = !yes;
    }
}

static bool
integer(const char *text, gint64 low, gint64 high, gint64 *value)
{
    return text[0] != '+' && (text[0] != '-' || low < 0) &&
           g_ascii_string_to_signed(text, 10, low, high, value, NULL);
}

static const char *
run_sleep(Script *script, const char *text)
{
    static const char suffixes[] = "smhd";
    static const unsigned seconds[] = {1, 60, 3600, 86400};
    unsigned __int128 value = 0, divisor = 1;
    unsigned digits = 0;
    bool point = false;

    for (; digits < 20; text++) {
        if (g_ascii_isdigit(*text)) {
            value = value * 10 + (unsigned)(*text - '0');
            divisor *= point ? 10 : 1;
            digits++;
        } else if (*text == '.' && !point) {
            point = true;
        } else {
            break;
        }
    }
    if (*text != '\0' && strchr(suffixes, *text) != NULL) {
        value *= seconds[strchr(suffixes, *text++) - suffixes];
    }
    value = value * SIM_S / divisor;
    if (digits == 0 || *text != '\0' || value > SLEEP_MAX) {
        return "expected one duration such as 1.5 or 2m, at most 10000d";
    }
    add(script, SCRIPT_SLEEP, (uint64_t)value, NULL);
    return NULL;
}

static const char *
run_echo(Script *script, char **words)
{
    g_autofree char *text = g_strjoinv(" ", words);
    g_autofree char *line = g_strconcat(text, "\n", NULL);

    if (strchr(text, '\\') != NULL ||
        (text[0] == '-' && g_ascii_isalpha(text[strspn(text, "-")]))) {
        return "echo takes no options and no backslashes";
    }
    add(script, SCRIPT_OUTPUT, script->to_stderr ? 2 : 1, line);
    return NULL;
}

static const char *
run_test(Script *script, char **words)
{
    /* The bits of 1 + the index say when it holds: less, equal, greater. */
    static const char *const relations[] = {"-lt", "-eq", "-le",
                                            "-gt", "-ne", "-ge"};
    gint64 left, right;

    if (g_strv_length(words) != 3) {
        return "expected test A OPERATOR B";
    }
    if (g_str_equal(words[1], "=") || g_str_equal(words[1], "!=")) {
        answer(script, g_str_equal(words[0], words[2]) == (words[1][0] == '='));
        return NULL;
    }
    for (unsigned i = 0; i < G_N_ELEMENTS(relations); i++) {
        if (g_str_equal(words[1], relations[i]) &&
            integer(words[0], INT64_MIN, INT64_MAX, &left) &&
            integer(words[2], INT64_MIN, INT64_MAX, &right)) {
            answer(script, (i + 1) >> ((left >= right) + (left > right)) & 1);
            return NULL;
        }
    }
    return "expected = or !=, or two integers with -lt -le -eq -ne -ge or -gt";
}

/* Runs a command that needs no shell. */
static const char *
run_program(Script *script, char **words)
{
    unsigned count = g_strv_length(words);

    if (g_str_equal(words[0], "sleep")) {
        return run_sleep(script, count == 2 ? words[1] : "");
    }
    if (g_str_equal(words[0], "echo")) {
        return run_echo(script, words + 1);
    }
    if (g_str_equal(words[0], "test")) {
        return run_test(script, words + 1);
    }
    if (g_str_equal(words[0], "true") || g_str_equal(words[0], "false")) {
        answer(script, words[0][0] == 't');
        return count == 1 ? NULL : "expected no arguments";
    }
    return script->command == NULL
               ? "expected sleep, echo, test, true, false or sh -c SCRIPT"
               : "expected sleep, echo, test, true, false, exit, trap or kill";
}

static const char *
run_command(Script *script, char **words)
{
    unsigned count = g_strv_length(words);
    gint64 number = script->status;

    if (count == 0) {
        return "a command is missing";
    }
    if (g_str_equal(words[0], "kill")) {
        if (count != 2 || !script->own_pid || words[1][0] != '-' ||
            !integer(words[1] + 1, 1, 31, &number)) {
            return "expected kill -N $$, with N from 1 to 31";
        }
        add(script, SCRIPT_RAISE, (uint64_t)number, NULL);
    } else if (script->own_pid) {
        return "only kill takes $$";
    } else if (g_str_equal(words[0], "exit")) {
        if (count > 2 || (count == 2 && !integer(words[1], 0, 255, &number))) {
            return "expected an exit code from 0 to 255";
        }
        add(script, SCRIPT_EXIT, (uint64_t)number, NULL);
    } else if (g_str_equal(words[0], "trap")) {
        if (count != 3 || *words[1] != '\0' || !g_str_equal(words[2], "TERM")) {
            return "expected trap '' TERM";
        }
        add(script, SCRIPT_IGNORE, SIGTERM, NULL);
    } else {
        return run_program(script, words);
    }
    return NULL;
}

static void
end_word(Script *script)
{
    if (script->word->len > 0 || script->quoted) {
        g_ptr_array_add(script->words, g_strdup(script->word->str));
    }
    g_string_truncate(script->word, 0);
    script->quoted = false;
}

/* If @text comes next, skips it and returns true. */
static bool
take(Script *script, const char *text)
{
    bool found = strncmp(script->at, text, strlen(text)) == 0;

    script->at += found ? strlen(text) : 0;
    return found;
}

/* Reads NAME or {NAME}. With @split, spaces in its value separate words. */
static const char *
read_variable(Script *script, bool split)
{
    bool braces = take(script, "{");
    size_t length = strspn(script->at, NAME_LETTERS);
    g_autofree char *name = g_strndup(script->at, length);
    const char *value = g_environ_getenv(script->variables, name);

    script->at += length;
    if (length == 0 || g_ascii_isdigit(name[0]) ||
        (braces && !take(script, "}"))) {
        return "expected $NAME or ${NAME}";
    }
    if (value == NULL) {
        return "a variable is not set by a leading NAME=VALUE";
    }
    if (split && strpbrk(value, "*?[") != NULL) {
        return "a variable that contains * ? or [ needs double quotes";
    }
    for (; *value != '\0'; value++) {
        if (split && strchr(" \t\n", *value) != NULL) {
            end_word(script);
        } else {
            g_string_append_c(script->word, *value);
        }
    }
    return NULL;
}

static bool
at_word_end(const Script *script)
{
    return strchr(" \t\n;&|", *script->at) != NULL;
}

static const char *
read_word(Script *script)
{
    const char *wrong = NULL;
    char quote = '\0';

    while (wrong == NULL && (quote != '\0' || !at_word_end(script))) {
        char letter = *script->at;
        size_t plain = 0;

        while (g_ascii_isalnum(script->at[plain])) {
            plain++;
        }
        if (plain > 0) {
            g_string_append_len(script->word, script->at, (gssize)plain);
            script->at += plain;
            continue;
        }
        if (letter == '\0') {
            return "a quote is not closed";
        }
        script->at++;
        if (letter == quote) {
            quote = '\0';
        } else if (quote == '\0' && strchr("'\"", letter) != NULL) {
            quote = letter;
            script->quoted = true;
        } else if (quote != '\'' && letter == '$') {
            wrong = read_variable(script, quote == '\0');
        } else if ((quote != '\'' && strchr("\\`", letter) != NULL) ||
                   (quote == '\0' && strchr("<>(){}*?[#~", letter) != NULL)) {
            wrong = "each of \\`<>(){}*?[#~ needs single quotes";
        } else {
            g_string_append_c(script->word, letter);
        }
    }
    end_word(script);
    return wrong;
}

static const char *
read_command(Script *script)
{
    const char *wrong = NULL;

    g_ptr_array_set_size(script->words, 0);
    script->to_stderr = script->own_pid = false;
    while (wrong == NULL && !at_word_end(script)) {
        if (script->own_pid) {
            wrong = "$$ must be the last word of kill";
        } else if (take(script, ">&2") || take(script, "1>&2")) {
            script->to_stderr = true;
            wrong = at_word_end(script) ? NULL : "expected a space after >&2";
        } else if (take(script, "$$")) {
            script->own_pid = true;
        } else {
            wrong = read_word(script);
        }
        script->at += strspn(script->at, " \t");
    }
    g_ptr_array_add(script->words, NULL);
    return wrong;
}

static const char *
run_shell(Script *script, const char *text)
{
    bool joined = false; /* by && or ||, so a command must follow */
    const char *wrong = NULL;

    script->at = text;
    while (wrong == NULL) {
        script->at += strspn(script->at, " \t\n");
        if (*script->at == '\0') {
            return joined ? "a command is missing at the end" : NULL;
        }
        script->command = script->at;
        wrong = read_command(script);
        if (wrong == NULL) {
            wrong = run_command(script, (char **)script->words->pdata);
        }
        joined = take(script, "&&") || take(script, "||");
        script->skipping =
            joined && (script->at[-1] == '|') == (script->status == 0);
        if (wrong == NULL && !joined && *script->at != '\0' &&
            !take(script, ";") && !take(script, "\n")) {
            wrong = "only ; && and || may join commands";
        }
    }
    return wrong;
}

static const char *
run(Script *script, char **words, unsigned variable_count)
{
    for (unsigned i = 0; i < variable_count; i++) {
        g_auto(GStrv) pair = g_strsplit(*words++, "=", 2);

        if (g_str_equal(pair[0], "PATH")) {
            return "PATH cannot be set";
        }
        script->variables =
            g_environ_setenv(script->variables, pair[0], pair[1], TRUE);
    }
    if (words[0] == NULL) {
        return "a command is missing";
    }
    if (g_strv_length(words) == 3 && g_str_equal(words[1], "-c") &&
        (g_str_equal(words[0], "sh") || g_str_equal(words[0], "/bin/sh"))) {
        return run_shell(script, words[2]);
    }
    return run_program(script, words);
}

static void
clear_step(void *step)
{
    g_free(((ScriptStep *)step)->text);
}

GArray *
script_steps(const Slice *arguments, unsigned count, char *error,
             size_t error_size)
{
    unsigned variable_count = script_variable_count(arguments, count);
    g_auto(GStrv) words = g_new0(char *, count + 1);
    Script script = {.steps = g_array_new(FALSE, FALSE, sizeof(ScriptStep)),
                     .words = g_ptr_array_new_with_free_func(g_free),
                     .word = g_string_new(NULL)};
    const char *wrong = NULL;

    g_array_set_clear_func(script.steps, clear_step);
    for (unsigned i = 0; i < count; i++) {
        size_t size = arguments[i].size;

        words[i] =
            g_strndup(size > 0 ? (const char *)arguments[i].data : "", size);
        if (strlen(words[i]) < size) {
            wrong = "an argument contains a NUL byte";
        }
    }
    if (wrong == NULL) {
        wrong = run(&script, words, variable_count);
    }
    add(&script, SCRIPT_EXIT, script.status, NULL);
    if (wrong != NULL) {
        g_autofree char *all = g_strjoinv(" ", words + variable_count);
        g_autofree char *shown =
            g_strescape(script.command != NULL ? script.command : all, "\"\\");

        g_snprintf(error, error_size, "cannot simulate `%.*s%s`: %s",
                   (int)SHOWN_MAX, shown,
                   strlen(shown) > SHOWN_MAX ? "..." : "", wrong);
        g_clear_pointer(&script.steps, g_array_unref);
    }
    g_strfreev(script.variables);
    g_ptr_array_unref(script.words);
    g_string_free(script.word, TRUE);
    return script.steps;
}

bool
script_valid(const Slice *arguments, unsigned count, char *error,
             size_t error_size)
{
    g_autoptr(GArray) steps = script_steps(arguments, count, error, error_size);

    return steps != NULL;
}

unsigned
script_variable_count(const Slice *arguments, unsigned count)
{
    unsigned i = 0;

    while (i < count && arguments[i].size > 0 && arguments[i].data[0] != '=' &&
           memchr(arguments[i].data, '=', arguments[i].size) != NULL) {
        i++;
    }
    return i;
}
