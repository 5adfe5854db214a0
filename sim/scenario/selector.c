/* SPDX-License-Identifier: Apache-2.0 */
/* Parses selectors. Lists have the syntax of YAML's flow lists. */
#include "sim/scenario/selector.h"

#include <string.h>

#include "netmodel/regions.h"
#include "sim/scenario/scenario_keys.h"
#include "sim/util/one_line.h"

#define EXPECTED                                                               \
    "all, one, minority, majority, leader, followers, clients, rest, n1, "     \
    "random:8, region:NAME, zone:NAME or a list such as [n1, n2]"

static const struct {
    const char *word;
    SelectorKind kind;
} words[] = {
    {"all", SELECTOR_ALL},           {"one", SELECTOR_ONE},
    {"minority", SELECTOR_MINORITY}, {"majority", SELECTOR_MAJORITY},
    {"leader", SELECTOR_LEADER},     {"followers", SELECTOR_FOLLOWERS},
    {"clients", SELECTOR_CLIENTS},   {"rest", SELECTOR_REST},
};

static bool add_term(Selector *selector, const char *word,
                     const Scenario *scenario, GError **error);
static bool parse_group(const char *word, SelectorTerm *term);
static bool has_member(const Scenario *scenario, const SelectorTerm *term,
                       const char *word, GError **error);
static bool has_host(const Scenario *scenario, const SelectorTerm *term,
                     const char *word, GError **error);
static bool has_place(const Scenario *scenario, const SelectorTerm *term,
                      const char *word, GError **error);
static SelectorKind place_kind(const SelectorTerm *term,
                               const Scenario *scenario);
static bool refuse(const char *word, const Scenario *scenario, GError **error);
static bool parse_node(const char *word, NodeId *node);
static bool region_name(const char *name);
static bool region_has(const char *name, const char *place);
static bool is_region(const char *name);

bool
selector_parse(const char *text, const Scenario *scenario, Selector *selector,
               GError **error)
{
    g_autofree char *whole = g_strstrip(g_strdup(text));
    size_t length = strlen(whole);
    g_auto(GStrv) parts = NULL;
    bool good = true;

    *selector = (Selector){NULL, 0};
    if (length < 2 || whole[0] != '[' || whole[length - 1] != ']') {
        good = add_term(selector, whole, scenario, error);
        if (!good) {
            selector_clear(selector);
        }
        return good;
    }
    whole[length - 1] = '\0';
    parts = g_strsplit(whole + 1, ",", -1);
    for (unsigned i = 0; good && parts[i] != NULL; i++) {
        good = add_term(selector, g_strstrip(parts[i]), scenario, error);
    }
    if (good && selector->count == 0) {
        g_set_error_literal(error, SELECTOR_ERROR, 0,
                            "found an empty list, expected " EXPECTED);
        good = false;
    }
    if (!good) {
        selector_clear(selector);
    }
    return good;
}

char *
selector_text(const Selector *selector)
{
    GString *out = g_string_new(selector->count == 1 ? "" : "[");

    for (unsigned i = 0; i < selector->count; i++) {
        const SelectorTerm *term = &selector->terms[i];

        g_string_append(out, i == 0 ? "" : ", ");
        if (term->group != NULL) {
            g_string_append_printf(out, "%s%s", term->group,
                                   term->kind != SELECTOR_GROUP ? ":" : "");
        }
        if (term->kind == SELECTOR_NODE) {
            g_string_append_printf(out, "%s%u",
                                   term->group != NULL ? ""
                                   : term->client      ? "c"
                                                       : "n",
                                   term->node);
        } else if (term->kind == SELECTOR_RANDOM) {
            g_string_append_printf(out, SELECTOR_RANDOM_PREFIX "%u",
                                   term->count);
        } else if (term->kind == SELECTOR_REGION) {
            g_string_append_printf(out, "region:%s", term->place);
        } else if (term->kind == SELECTOR_ZONE) {
            g_string_append_printf(out, "zone:%s", term->place);
        }
        for (unsigned w = 0; w < G_N_ELEMENTS(words); w++) {
            if (words[w].kind == term->kind) {
                g_string_append(out, words[w].word);
            }
        }
    }
    g_string_append(out, selector->count == 1 ? "" : "]");
    return g_string_free(out, FALSE);
}

bool
selector_has(const Selector *selector, SelectorKind kind)
{
    for (unsigned i = 0; i < selector->count; i++) {
        if (selector->terms[i].kind == kind) {
            return true;
        }
    }
    return false;
}

void
selector_clear(Selector *selector)
{
    for (unsigned i = 0; i < selector->count; i++) {
        g_free(selector->terms[i].place);
        g_free(selector->terms[i].group);
    }
    g_free(selector->terms);
    *selector = (Selector){NULL, 0};
}

static bool
add_term(Selector *selector, const char *word, const Scenario *scenario,
         GError **error)
{
    SelectorTerm term = {0};

    for (unsigned i = 0; i < G_N_ELEMENTS(words); i++) {
        if (strcmp(words[i].word, word) == 0) {
            term.kind = words[i].kind;
        }
    }
    if (parse_node(word, &term.node)) {
        term.kind = SELECTOR_NODE;
        term.client = word[0] == 'c';
        if (scenario != NULL && !has_host(scenario, &term, word, error)) {
            return false;
        }
    } else if (g_str_has_prefix(word, SELECTOR_RANDOM_PREFIX)) {
        unsigned most =
            scenario != NULL ? scenario->cluster_count : NODE_ID_SIMULATED_MAX;
        guint64 count = 0;

        if (!g_ascii_string_to_unsigned(word + strlen(SELECTOR_RANDOM_PREFIX),
                                        10, 1, most, &count, NULL)) {
            g_autofree char *shown = one_line(word);

            g_set_error(error, SELECTOR_ERROR, 0,
                        "found \"%.60s\", expected random:1 to random:%u",
                        shown, most);
            return false;
        }
        term.kind = SELECTOR_RANDOM;
        term.count = (unsigned)count;
    } else if (g_str_has_prefix(word, "zone:") &&
               selector_zone_wanted(word + 5) == NULL) {
        term.kind = SELECTOR_ZONE;
        term.place = g_strdup(word + 5);
    } else if (strcmp(word, "region:one") == 0) {
        term.kind = SELECTOR_ONE;
        term.group = g_strdup("region");
    } else if (g_str_has_prefix(word, "region:") && region_name(word + 7)) {
        if (!is_region(word + 7)) {
            g_set_error(error, SELECTOR_ERROR, 0,
                        "found \"%s\", expected a region of `seedbed list "
                        "regions`",
                        word);
            return false;
        }
        term.kind = SELECTOR_REGION;
        term.place = g_strdup(word + 7);
    }
    if (term.kind == 0 && !parse_group(word, &term)) {
        return refuse(word, scenario, error);
    }
    selector->terms =
        g_renew(SelectorTerm, selector->terms, selector->count + 1);
    selector->terms[selector->count++] = term;
    if (scenario != NULL &&
        (term.kind == SELECTOR_ZONE || place_kind(&term, scenario) != 0)) {
        return has_place(scenario, &term, word, error);
    }
    return term.group == NULL || scenario == NULL ||
           has_member(scenario, &term, word, error);
}

/* Returns the kind of place that @term draws, or 0. If a group is called zone,
 * zone:one is a member of it. */
static SelectorKind
place_kind(const SelectorTerm *term, const Scenario *scenario)
{
    if (term->kind != SELECTOR_ONE || term->group == NULL ||
        node_group_named(scenario->hosts, scenario->host_group_count,
                         term->group) != NULL) {
        return 0;
    }
    return strcmp(term->group, "zone") == 0     ? SELECTOR_ZONE
           : strcmp(term->group, "region") == 0 ? SELECTOR_REGION
                                                : 0;
}

GArray *
selector_places(const SelectorTerm *term, const Scenario *scenario,
                const uint8_t *taken, const uint8_t *unfit)
{
    SelectorTerm one = {.kind = place_kind(term, scenario)};
    GArray *places =
        one.kind != 0 ? g_array_new(FALSE, FALSE, sizeof one) : NULL;

    for (NodeId id = 1; places != NULL && id <= scenario->node_count; id++) {
        bool skip =
            (taken != NULL && taken[id]) || (unfit != NULL && unfit[id]);

        one.place =
            (char *)(one.kind == SELECTOR_ZONE ? scenario_zone(scenario, id)
                                               : scenario_region(scenario, id));
        for (unsigned i = 0; !skip && i < places->len; i++) {
            skip = g_strcmp0(g_array_index(places, SelectorTerm, i).place,
                             one.place) == 0;
        }
        if (!skip && one.place != NULL) {
            g_array_append_val(places, one);
        }
    }
    return places;
}

bool
selector_place_has(const SelectorTerm *term, const Scenario *scenario,
                   NodeId id)
{
    return term->kind == SELECTOR_ZONE
               ? g_strcmp0(term->place, scenario_zone(scenario, id)) == 0
               : term->kind != SELECTOR_REGION ||
                     region_has(term->place, scenario_region(scenario, id));
}

static bool
has_place(const Scenario *scenario, const SelectorTerm *term, const char *word,
          GError **error)
{
    g_autoptr(GArray) places = selector_places(term, scenario, NULL, NULL);
    bool found = places != NULL && places->len > 0;

    for (NodeId id = selector_range(term, scenario).count;
         places == NULL && !found && id > 0; id--) {
        found = selector_place_has(term, scenario, id);
    }
    if (!found) {
        g_set_error(error, SELECTOR_ERROR, 0,
                    "found \"%s\", but no node has that name in nodes.%ss",
                    word, term->group ?: "zone");
    }
    return found;
}

const char *
selector_zone_wanted(const char *name)
{
    static const char *const taken[] = {"one", "minority", "majority", NULL};

    return region_name(name) && name[strspn(name, "0123456789")] != '\0' &&
                   !g_strv_contains(taken, name)
               ? NULL
               : "a name such as a or rack-1, but not a number, one, minority "
                 "or majority";
}

/* Parses NAME, NAME:2, NAME:one, NAME:minority and NAME:majority. */
static bool
parse_group(const char *word, SelectorTerm *term)
{
    const char *colon = strchr(word, ':');
    g_autofree char *name = g_strndup(word, strcspn(word, ":"));
    guint64 number = 0;

    if (selector_name_wanted(name) != NULL) {
        return false;
    }
    if (colon == NULL) {
        term->kind = SELECTOR_GROUP;
    } else if (g_ascii_string_to_unsigned(
                   colon + 1, 10, 1, NODE_ID_SIMULATED_MAX, &number, NULL)) {
        term->kind = SELECTOR_NODE;
        term->node = (NodeId)number;
    } else if (strcmp(colon + 1, "one") == 0) {
        term->kind = SELECTOR_ONE;
    } else if (strcmp(colon + 1, "minority") == 0) {
        term->kind = SELECTOR_MINORITY;
    } else if (strcmp(colon + 1, "majority") == 0) {
        term->kind = SELECTOR_MAJORITY;
    } else {
        return false;
    }
    term->group = g_steal_pointer(&name);
    return true;
}

static bool
has_member(const Scenario *scenario, const SelectorTerm *term, const char *word,
           GError **error)
{
    return selector_range(term, scenario).count > 0 ||
           refuse(word, scenario, error);
}

/* Returns true if @scenario has the node or client @term, which is @word. */
static bool
has_host(const Scenario *scenario, const SelectorTerm *term, const char *word,
         GError **error)
{
    unsigned nodes = scenario->node_count;
    SelectorRange clients;

    if (nodes == 0) {
        return true; /* the hosts are not known yet */
    }
    if (!term->client) {
        if (term->node <= nodes) {
            return true;
        }
        g_set_error(error, SELECTOR_ERROR, 0,
                    "found \"%s\", expected a node n1..n%u", word, nodes);
        return false;
    }
    clients =
        selector_range(&(SelectorTerm){.kind = SELECTOR_CLIENTS}, scenario);
    if (clients.count == 0) {
        g_set_error(error, SELECTOR_ERROR, 0,
                    "found \"%s\", but the scenario has no clients", word);
    } else if (term->node <= nodes || term->node > nodes + clients.count) {
        g_set_error(error, SELECTOR_ERROR, 0,
                    "found \"%s\", expected a client c%u..c%u", word, nodes + 1,
                    nodes + clients.count);
    } else {
        return true;
    }
    return false;
}

/* Reports that @word is no selector in @scenario, which may be NULL. */
static bool
refuse(const char *word, const Scenario *scenario, GError **error)
{
    g_autofree char *shown = one_line(word);
    g_autofree char *name = g_strndup(word, strcspn(word, ":"));
    g_autoptr(GString) names = g_string_new(NULL);

    for (unsigned i = 0; scenario != NULL && i < scenario->host_group_count;
         i++) {
        const NodeGroup *group = &scenario->hosts[i];

        if (group->name[0] == '\0') {
            continue;
        }
        if (strcmp(group->name, name) == 0) {
            g_set_error(error, SELECTOR_ERROR, 0,
                        "found \"%.60s\", expected 1..%u, one, minority or "
                        "majority after \"%s:\"",
                        shown, group->count, name);
            return false;
        }
        g_string_append_printf(names, "%s, ", group->name);
    }
    g_set_error(error, SELECTOR_ERROR, 0,
                "found \"%.60s\", expected %s" EXPECTED, shown, names->str);
    return false;
}

const char *
selector_name_wanted(const char *name)
{
    /* `config` ends a path of --set, and traces call client 7 `c7`. */
    static const char taken[] =
        "^(random|region|null|config|node|client|world|[nc][0-9]+)$";
    size_t length = strspn(name, "abcdefghijklmnopqrstuvwxyz0123456789-_");
    bool is_taken = false;

    if (!g_ascii_islower(name[0]) || name[length] != '\0' || length > 24) {
        return "up to 24 of a-z, 0-9, - and _, beginning with a letter";
    }
    for (unsigned i = 0; i < G_N_ELEMENTS(words); i++) {
        is_taken = is_taken || strcmp(words[i].word, name) == 0;
    }
    return is_taken || g_regex_match_simple(taken, name, G_REGEX_RAW, 0)
               ? "another name, because this one has a meaning of its own"
               : NULL;
}

SelectorRange
selector_range(const SelectorTerm *term, const Scenario *scenario)
{
    const NodeGroup *last = &scenario->hosts[scenario->host_group_count - 1];
    const NodeGroup *group =
        term->group != NULL
            ? node_group_named(scenario->hosts, scenario->host_group_count,
                               term->group)
            : NULL;
    NodeId first = group != NULL ? group->first : 1;
    unsigned count = group != NULL ? group->count : scenario->cluster_count;
    unsigned nodes = scenario->node_count;
    unsigned clients = last->first + last->count - 1 - nodes;
    SelectorKind place = place_kind(term, scenario);

    if (term->group != NULL && group == NULL && place == 0) {
        return (SelectorRange){.first = 1};
    }
    switch (place ?: term->kind) {
    case SELECTOR_ZONE:
        return (SelectorRange){1, nodes + clients, nodes, false};
    case SELECTOR_ALL:
    case SELECTOR_REST:
    case SELECTOR_REGION:
        return (SelectorRange){1, nodes, nodes, false};
    case SELECTOR_CLIENTS:
        return (SelectorRange){nodes + 1, clients, clients, false};
    case SELECTOR_NODE:
        count = term->node <= (group != NULL ? count : nodes + clients);
        return (SelectorRange){first + term->node - 1, count, count, false};
    case SELECTOR_ONE:
        return (SelectorRange){first, count, 1, true};
    case SELECTOR_RANDOM:
        return (SelectorRange){first, count, term->count, true};
    case SELECTOR_MINORITY:
        return (SelectorRange){first, count, MAX((count - 1) / 2, 1), true};
    case SELECTOR_MAJORITY:
        return (SelectorRange){first, count, count / 2 + 1, true};
    case SELECTOR_LEADER:
        return (SelectorRange){first, count, 1, false};
    case SELECTOR_FOLLOWERS:
    case SELECTOR_GROUP:
        break;
    }
    return (SelectorRange){first, count, count, false};
}

static bool
parse_node(const char *word, NodeId *node)
{
    guint64 value = 0;

    if ((word[0] != 'n' && word[0] != 'c') || word[1] == '0' ||
        !g_ascii_string_to_unsigned(word + 1, 10, 1, NODE_ID_SIMULATED_MAX,
                                    &value, NULL)) {
        return false;
    }
    *node = (NodeId)value;
    return true;
}

static bool
region_name(const char *name)
{
    size_t length = strlen(name);

    return length >= 1 && length <= 40 &&
           strspn(name, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
                        "0123456789-_") == length;
}

/* Returns true if @name of a SELECTOR_REGION includes the region @place. @name
 * may be a region ("eu-west-1", "Dublin"), a preset ("europe"), or the first
 * words of several regions ("eu", "eu-west"). @place may be NULL. */
static bool
region_has(const char *name, const char *place)
{
    RegionId region = place != NULL ? regions_find(place) : REGIONS_NONE;
    const char *const *members = NULL;
    const char *preset;
    size_t size = strlen(name);

    if (region == REGIONS_NONE || regions_find(name) != REGIONS_NONE) {
        return region != REGIONS_NONE && regions_find(name) == region;
    }
    for (unsigned i = 0; (preset = scenario_keys_preset(i, &members)) != NULL;
         i++) {
        if (g_ascii_strcasecmp(preset, name) == 0) {
            return g_strv_contains(members, regions_name(region));
        }
    }
    return g_ascii_strncasecmp(regions_name(region), name, size) == 0 &&
           regions_name(region)[size] == '-';
}

/* Returns true if @name includes any region. */
static bool
is_region(const char *name)
{
    bool found = false;

    for (RegionId i = 0; i < regions_count(); i++) {
        found = found || region_has(name, regions_name(i));
    }
    return found;
}

GQuark
selector_error_quark(void)
{
    return g_quark_from_static_string("selector-error");
}
