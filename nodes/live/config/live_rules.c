/* SPDX-License-Identifier: Apache-2.0 */
/* Rules only allow, so their order does not matter. */
#include "nodes/live/config/live_rules.h"

#include <grp.h>
#include <pwd.h>
#include <string.h>

#include "nodes/broker/topics/topic_name.h"

typedef enum Who { ANYONE, USER, GROUP, CERTIFICATE } Who;

typedef struct Rule {
    char **words;
    Who who;
    id_t id;          /* of a user or group */
    const char *name; /* in `words` */
    unsigned permissions;
    const char *scope; /* in `words`, or NULL */
} Rule;

/* By the number of the permission's bit. The last stands for PERMIT_ALL. */
static const char *const words[] = {"read", "write",   "administer",
                                    "run",  "monitor", "all"};
#define WORD_ALL (G_N_ELEMENTS(words) - 1)

static bool
refuse(GError **error, const char *found, const char *expected)
{
    g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_INVAL,
                "found '%s', expected %s", found, expected);
    return false;
}

bool
live_rules_id(const char *name, bool is_group, id_t *id, GError **error)
{
    const struct group *group = is_group ? getgrnam(name) : NULL;
    const struct passwd *user = is_group ? NULL : getpwnam(name);
    guint64 number = group != NULL  ? group->gr_gid
                     : user != NULL ? user->pw_uid
                                    : 0;

    if (group == NULL && user == NULL &&
        !g_ascii_string_to_unsigned(name, 10, 0, G_MAXUINT32 - 1, &number,
                                    NULL)) {
        return refuse(error, name,
                      is_group ? "an existing group or a number"
                               : "an existing user or a number");
    }
    *id = (id_t)number;
    return true;
}

static bool
read_who(Rule *rule, const char *word, GError **error)
{
    static const char *const prefixes[] = {
        [USER] = "user:", [GROUP] = "group:", [CERTIFICATE] = "certificate:"};

    for (Who who = USER; who <= CERTIFICATE; who++) {
        if (g_str_has_prefix(word, prefixes[who]) &&
            strcmp(word, prefixes[who]) != 0) {
            rule->who = who;
            rule->name = word + strlen(prefixes[who]);
            return who == CERTIFICATE ||
                   live_rules_id(rule->name, who == GROUP, &rule->id, error);
        }
    }
    return strcmp(word, "anyone") == 0 ||
           refuse(error, word,
                  "user:NAME, group:NAME, certificate:NAME or anyone");
}

static bool
read_permissions(Rule *rule, const char *word, GError **error)
{
    g_auto(GStrv) list = g_strsplit(word, ",", -1);

    for (char **name = list; *name != NULL; name++) {
        unsigned i = 0;

        while (strcmp(*name, words[i]) != 0) {
            if (++i == G_N_ELEMENTS(words)) {
                return refuse(error, word,
                              "read, write, administer, run, monitor or all, "
                              "with only commas between them");
            }
        }
        rule->permissions |= i == WORD_ALL ? PERMIT_ALL : 1u << i;
    }
    return true;
}

/* In "read write" and "read ,write", the @word after the blank is no scope. */
static bool
check_third(const char *text, const char *word, GError **error)
{
    return !g_str_has_suffix(text, word) ||
           !read_permissions(&(Rule){0}, word + (*word == ',' && word[1]),
                             NULL) ||
           refuse(error, word,
                  "no blank between permissions, or quotes around this scope");
}

static void
free_rule(void *rule)
{
    g_strfreev(((Rule *)rule)->words);
    g_free(rule);
}

bool
live_rules_add(GPtrArray **rules, const char *text, GError **error)
{
    Rule *rule = g_new0(Rule, 1);
    int count = 0;

    if (!g_shell_parse_argv(text, &count, &rule->words, NULL) || count < 2 ||
        count > 3 || g_strv_contains((const char *const *)rule->words, "")) {
        refuse(error, text,
               "WHO PERMISSIONS [SCOPE], such as 'user:alice read,write app/'");
    } else if (read_who(rule, rule->words[0], error) &&
               read_permissions(rule, rule->words[1], error) &&
               (count == 2 || check_third(text, rule->words[2], error))) {
        rule->scope = rule->words[2];
        *rules = *rules ?: g_ptr_array_new_with_free_func(free_rule);
        g_ptr_array_add(*rules, rule);
        return true;
    }
    free_rule(rule);
    return false;
}

bool
live_rules_can_match(const GPtrArray *rules, unsigned index,
                     const Permits *permits, bool has_ca, GError **error)
{
    const Rule *rule = rules->pdata[index];
    /* With a scope, `all` stands for the permissions that can have one. */
    unsigned asked =
        strcmp(rule->words[1], "all") == 0 ? PERMIT_READ : rule->permissions;

    if (rule->who == CERTIFICATE && !has_ca) {
        return refuse(error, rule->words[0], "the key tls.ca with it");
    }
    for (unsigned bit = 1; rule->scope != NULL && bit <= asked; bit *= 2) {
        const char *expected =
            (asked & bit) == 0      ? NULL
            : bit == PERMIT_MONITOR ? "no scope with monitor"
            : permits->check_scope != NULL
                ? permits->check_scope(permits->context, bit, rule->scope)
                : NULL;

        if (expected != NULL) {
            return refuse(error, rule->scope, expected);
        }
    }
    return true;
}

bool
live_rules_allows_all(const GPtrArray *rules, unsigned index)
{
    const Rule *rule = rules->pdata[index];

    return rule->who == ANYONE && rule->scope == NULL &&
           (rule->permissions & PERMIT_ALL) == PERMIT_ALL;
}

bool
live_rules_equal(const GPtrArray *a, const GPtrArray *b)
{
    if (a == NULL || b == NULL || a->len != b->len) {
        return a == b;
    }
    for (unsigned i = 0; i < a->len; i++) {
        const Rule *one = a->pdata[i], *other = b->pdata[i];

        if (one->id != other->id ||
            !g_strv_equal((const char *const *)one->words,
                          (const char *const *)other->words)) {
            return false;
        }
    }
    return true;
}

static bool
names(const Rule *rule, const LiveCaller *caller)
{
    for (unsigned i = 0; rule->who == GROUP && i < caller->group_count; i++) {
        if (caller->groups[i] == rule->id) {
            return true;
        }
    }
    return rule->who == ANYONE ||
           (rule->who == USER && caller->is_unix && caller->user == rule->id) ||
           (rule->who == CERTIFICATE &&
            strcmp(caller->certificate, rule->name) == 0);
}

/* Returns true if @outer matches each topic that @inner matches. Both patterns
 * end at a slash. */
static bool
contains(const char *outer, const char *inner)
{
    if (topic_name_is_dead(inner) && !topic_name_is_dead(outer)) {
        return false;
    }
    for (;; outer++, inner++) {
        size_t size = strcspn(outer, "./"), other = strcspn(inner, "./");

        if (size == 1 && *outer == '>') {
            return outer[1] != '.';
        }
        if (size == 1 && *outer == '*'
                ? *inner == '>'
                : size != other || memcmp(outer, inner, size) != 0) {
            return false;
        }
        outer += size;
        inner += other;
        if (*outer != '.' || *inner != '.') {
            return *outer != '.' && *inner != '.';
        }
    }
}

static bool
covers_topic(const char *scope, const PermitRequest *request)
{
    char name[2 * TOPIC_NAME_SIZE];
    const char *only = strchr(scope, '/'), *group;

    if (request->name.size == 0 || request->name.size >= sizeof name) {
        return false;
    }
    *(char *)mempcpy(name, request->name.data, request->name.size) = '\0';
    group = strchr(name, '/');
    return contains(scope, name) &&
           (only == NULL ||
            (group != NULL ? group[1] == '\0' || strcmp(group, only) == 0
                           : request->needs == PERMIT_WRITE));
}

static bool
covers(const char *scope, const PermitRequest *request)
{
    switch (scope != NULL ? request->scope : PERMIT_ANY) {
    case PERMIT_ANY:
        return true;
    case PERMIT_KEY:
        return request->name.size >= strlen(scope) &&
               memcmp(request->name.data, scope, strlen(scope)) == 0;
    case PERMIT_TOPIC:
        return covers_topic(scope, request);
    default:
        return false;
    }
}

bool
live_rules_allow(const GPtrArray *rules, const LiveCaller *caller,
                 const PermitRequest *request)
{
    unsigned granted = rules != NULL ? 0 : PERMIT_ALL;

    for (unsigned i = 0; rules != NULL && i < rules->len; i++) {
        const Rule *rule = rules->pdata[i];

        if (names(rule, caller) && covers(rule->scope, request)) {
            granted |= rule->permissions;
        }
    }
    return permit_suffices(request, granted);
}

void
live_rules_explain(const PermitRequest *request, Permits *permits)
{
    /* The request only prepares another one, whose needs are not known yet. */
    bool early = request->either && request->scope == PERMIT_ANY;
    g_autoptr(GString) text =
        g_string_new(early ? PERMIT_DENIED ": this client has none of "
                           : PERMIT_DENIED ": this needs ");
    const char *joint = "";

    for (unsigned i = 0; i < WORD_ALL; i++) {
        if ((request->needs >> i & 1) != 0) {
            g_string_append_printf(text, "%s'%s'", joint, words[i]);
            joint = early ? ", " : request->either ? " or " : " and ";
        }
    }
    if (request->scope == PERMIT_WHOLE) {
        g_string_append(text, " without a scope");
    } else if (request->scope != PERMIT_ANY) {
        g_string_append(text, " for '");
        for (size_t i = 0; i < MIN(request->name.size, 60); i++) {
            char letter = (char)request->name.data[i];

            g_string_append_c(text, g_ascii_isprint(letter) ? letter : '?');
        }
        g_string_append(text, request->name.size > 60 ? "...'" : "'");
    }
    g_strlcpy(permits->refusal, text->str, sizeof permits->refusal);
}

bool
live_rules_narrow(const GPtrArray *old, const GPtrArray *fresh,
                  const LiveCaller *caller)
{
    if (old == NULL || fresh == NULL) {
        return old != fresh;
    }
    for (unsigned i = 0; i < old->len; i++) {
        const Rule *before = old->pdata[i];
        unsigned lost = names(before, caller) ? before->permissions : 0;

        for (unsigned k = 0; lost != 0 && k < fresh->len; k++) {
            const Rule *now = fresh->pdata[k];

            if (names(now, caller) &&
                (now->scope == NULL || !g_strcmp0(now->scope, before->scope))) {
                lost &= ~now->permissions;
            }
        }
        if (lost != 0) {
            return true;
        }
    }
    return false;
}
