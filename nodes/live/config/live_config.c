/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the live host's configuration. Every mistake is one line with file,
 * line, key, what was found and what was expected. */
#include "nodes/live/config/live_config.h"

#include <string.h>

#include "nodes/config.h"
#include "nodes/host/programs.h"
#include "nodes/text_start.h"

#define KIB 1024u
#define MIB (1024u * 1024u)

typedef struct Parser {
    const char *path;
    unsigned line;
    LiveConfig *config;
    LiveAddress *peers; /* [0..NODE_ID_MAX] */
    bool has_peers;
} Parser;

typedef struct Key {
    const char *name;
    bool (*parse)(Parser *parser, const char *value, GError **error);
    bool repeats;
} Key;

static bool parse_line(Parser *parser, char *line, GError **error);
static bool parse_peer(Parser *parser, const char *key, const char *value,
                       GError **error);
static bool parse_config(Parser *parser, const char *key, const char *value,
                         GError **error);
static bool finish(Parser *parser, GError **error);
static bool check_peers(Parser *parser, GError **error);

static void fail(GError **error, const Parser *parser, const char *format, ...)
    G_GNUC_PRINTF(3, 4);

char *
live_config_read(const char *path, GError **error)
{
    g_autofree char *text = NULL;
    gsize size;

    if (!g_file_get_contents(path, &text, &size, error)) {
        g_prefix_error(error, "%s: ", path);
        return NULL;
    }
    if (text_start_is_utf16(text, size)) {
        g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_INVAL,
                    "%s: " TEXT_START_UTF16, path);
        return NULL;
    }
    if (strlen(text) != size) {
        g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_INVAL,
                    "%s: found a zero byte, expected text", path);
        return NULL;
    }
    return g_steal_pointer(&text);
}

LiveConfig *
live_config_load(const char *path, GError **error)
{
    g_autofree char *text = live_config_read(path, error);

    return text != NULL ? live_config_parse(path, text, error) : NULL;
}

LiveConfig *
live_config_parse(const char *path, const char *text, GError **error)
{
    Parser parser = {.path = path};
    size_t mark = text_start_mark(text, strlen(text));
    /* With AddressSanitizer, g_strsplit() takes quadratic time. */
    g_auto(GStrv) lines = g_strsplit_set(text + mark, "\n", -1);
    bool good = true;

    parser.config = g_new0(LiveConfig, 1);
    parser.config->path = g_strdup(path);
    parser.config->load = live_config_load;
    parser.config->program_config = g_string_new(NULL);
    parser.config->io_threads = 1;
    parser.config->busy_poll = SIM_NEVER;
    parser.config->send_buffer = 8 * MIB;
    parser.config->datagram_buffer = 1 * MIB;
    parser.config->founds_on_command = true;
    /* Members dial the founders at least every 1.25 s (live_datagrams.c). */
    parser.config->founding_wait = 1500 * SIM_MS;
    parser.peers = g_new0(LiveAddress, NODE_ID_MAX + 1);
    parser.config->lines =
        g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    for (unsigned i = 0; good && lines[i] != NULL; i++) {
        parser.line = i + 1;
        good = parse_line(&parser, lines[i], error);
    }
    good = good && finish(&parser, error) &&
           live_config_load_tls(parser.config, error);
    g_free(parser.peers);
    if (!good) {
        live_config_free(parser.config);
        return NULL;
    }
    if (parser.config->stop_timeout == 0) {
        parser.config->stop_timeout =
            programs_stop_timeout(parser.config->program);
    }
    return parser.config;
}

/* ---- one key each ---- */

static bool
parse_number(const Parser *parser, const char *key, const char *value,
             uint64_t low, uint64_t high, uint64_t *number, GError **error)
{
    if (!g_ascii_string_to_unsigned(value, 10, low, high, number, NULL)) {
        fail(error, parser, "%s: found '%s', expected a number %llu..%llu", key,
             value, (unsigned long long)low, (unsigned long long)high);
        return false;
    }
    return true;
}

/* Reads a number of bytes, which may end with KiB or MiB. */
static bool
parse_size(const Parser *parser, const char *key, const char *value,
           size_t *size, GError **error)
{
    g_autofree char *digits = g_strdup(value);
    uint64_t unit = 1;
    uint64_t number;

    if (g_str_has_suffix(digits, "KiB") || g_str_has_suffix(digits, "MiB")) {
        char *suffix = digits + strlen(digits) - 3;

        unit = *suffix == 'K' ? KIB : MIB;
        *suffix = '\0';
        g_strchomp(digits);
    }
    if (!g_ascii_string_to_unsigned(digits, 10, 0, 1u << 30, &number, NULL) ||
        number * unit < 64 * KIB || number * unit > 1u << 30) {
        fail(error, parser,
             "%s: found '%s', expected a size such as '1 MiB', "
             "64 KiB..1024 MiB",
             key, value);
        return false;
    }
    *size = (size_t)(number * unit);
    return true;
}

static bool
parse_self(Parser *parser, const char *value, GError **error)
{
    uint64_t number;

    if (!parse_number(parser, "self", value, 1, NODE_ID_MAX, &number, error)) {
        return false;
    }
    parser->config->self = (NodeId)number;
    return true;
}

static bool
parse_program(Parser *parser, const char *value, GError **error)
{
    (void)error;
    parser->config->program = g_strdup(value);
    return true;
}

static bool
parse_data(Parser *parser, const char *value, GError **error)
{
    /* A shell would replace these. If such a folder exists, it has the data. */
    if (strchr("\"'~$", value[0]) != NULL &&
        !g_file_test(value, G_FILE_TEST_IS_DIR)) {
        fail(error, parser,
             "data: found %s, expected a path without quotes, ~ or variables",
             value);
        return false;
    }
    parser->config->data = g_strdup(value);
    return true;
}

static bool
parse_listen(Parser *parser, const char *key, const char *value,
             LiveAddress *addresses, unsigned *count, GError **error)
{
    GError *why = NULL;

    if (*count == LIVE_LISTEN_MAX) {
        fail(error, parser, "%s: found more than %u addresses, expected fewer",
             key, LIVE_LISTEN_MAX);
        return false;
    }
    if (!live_address_parse(&addresses[*count], value, &why)) {
        fail(error, parser, "%s: %s", key, why->message);
        g_error_free(why);
        return false;
    }
    (*count)++;
    return true;
}

static bool
parse_listen_peers(Parser *parser, const char *value, GError **error)
{
    return parse_listen(parser, "listen.peers", value,
                        parser->config->listen_peers,
                        &parser->config->listen_peer_count, error);
}

static bool
parse_listen_clients(Parser *parser, const char *value, GError **error)
{
    return parse_listen(parser, "listen.clients", value,
                        parser->config->listen_clients,
                        &parser->config->listen_client_count, error);
}

static bool
parse_listen_http(Parser *parser, const char *value, GError **error)
{
    return parse_listen(parser, "listen.http", value,
                        parser->config->listen_http,
                        &parser->config->listen_http_count, error);
}

static bool
parse_io_threads(Parser *parser, const char *value, GError **error)
{
    uint64_t number;

    if (!parse_number(parser, "io_threads", value, 1, 2, &number, error)) {
        return false;
    }
    parser->config->io_threads = (unsigned)number;
    return true;
}

static bool
parse_send_buffer(Parser *parser, const char *value, GError **error)
{
    return parse_size(parser, "send_buffer", value,
                      &parser->config->send_buffer, error);
}

static bool
parse_datagram_buffer(Parser *parser, const char *value, GError **error)
{
    return parse_size(parser, "datagram_buffer", value,
                      &parser->config->datagram_buffer, error);
}

static bool
parse_stop_timeout(Parser *parser, const char *value, GError **error)
{
    uint64_t number;

    if (!parse_number(parser, "stop_timeout", value, 1, 600, &number, error)) {
        return false;
    }
    parser->config->stop_timeout = (unsigned)number;
    return true;
}

static bool
read_nodes(const char *value, NodeSet *set)
{
    g_autofree char *line = g_strconcat("nodes=", value, NULL);
    ConfigKey key = {.name = "nodes", .kind = CONFIG_NODES, .target = set};
    char ignored[256];

    return config_parse(line, &key, 1, ignored, sizeof ignored);
}

static bool
parse_absent(Parser *parser, const char *value, GError **error)
{
    if (!read_nodes(value, &parser->config->absent)) {
        fail(error, parser, "absent: found '%s', expected nodes such as 4,5",
             value);
        return false;
    }
    return true;
}

static bool
parse_duration(Parser *parser, const char *name, const char *value,
               SimTime most, SimTime *time, GError **error)
{
    g_autofree char *line = g_strconcat(name, "=", value, NULL);
    ConfigKey key = {name, CONFIG_DURATION, time, 0, most, NULL};
    char why[256];

    if (!config_parse(line, &key, 1, why, sizeof why)) {
        fail(error, parser, "%s", why);
        return false;
    }
    return true;
}

static bool
parse_founding_wait(Parser *parser, const char *value, GError **error)
{
    return parse_duration(parser, "founding_wait", value, 3600 * SIM_S,
                          &parser->config->founding_wait, error);
}

static bool
parse_busy_poll(Parser *parser, const char *value, GError **error)
{
    return parse_duration(parser, "busy_poll", value, SIM_S,
                          &parser->config->busy_poll, error);
}

static bool
parse_access(Parser *parser, const char *key, const char *value, GError **error)
{
    if (!live_access_parse(&parser->config->access, key, value, error)) {
        g_prefix_error(error, "%s:%u: %s: ", parser->path, parser->line, key);
        return false;
    }
    if (strcmp(key, "permit") == 0) {
        g_hash_table_insert(
            parser->config->lines,
            g_strdup_printf("permit %u", parser->config->access.rules->len),
            GUINT_TO_POINTER(parser->line));
    }
    return true;
}

static const Key keys[] = {
    {"self", parse_self, false},
    {"program", parse_program, false},
    {"data", parse_data, false},
    {"absent", parse_absent, false},
    {"founding_wait", parse_founding_wait, false},
    {"listen.peers", parse_listen_peers, true},
    {"listen.clients", parse_listen_clients, true},
    {"listen.http", parse_listen_http, true},
    {"io_threads", parse_io_threads, false},
    {"busy_poll", parse_busy_poll, false},
    {"send_buffer", parse_send_buffer, false},
    {"datagram_buffer", parse_datagram_buffer, false},
    {"stop_timeout", parse_stop_timeout, false},
};

/* The keys that set a bool of LiveConfig with one of two words. */
static const struct Switch {
    const char *name, *on, *off;
    size_t offset;
} switches[] = {
    {"founding", "command", "auto", offsetof(LiveConfig, founds_on_command)},
    {"trust_peers", "on", "off", offsetof(LiveConfig, trusts_peers)},
    {"log_format", "json", "text", offsetof(LiveConfig, log_json)},
    {"log_probes", "yes", "no", offsetof(LiveConfig, log_probes)},
};

static bool
parse_switch(Parser *parser, const struct Switch *key, const char *value,
             GError **error)
{
    bool on = strcmp(value, key->on) == 0;

    if (!on && strcmp(value, key->off) != 0) {
        fail(error, parser, "%s: found '%s', expected %s or %s", key->name,
             value, key->on, key->off);
        return false;
    }
    G_STRUCT_MEMBER(bool, parser->config, key->offset) = on;
    return true;
}

/* ---- lines ---- */

/* Ends @line at a comment: a # that is first or follows a blank begins one. */
static void
cut_comment(char *line)
{
    for (char *at = strchr(line, '#'); at != NULL; at = strchr(at + 1, '#')) {
        if (at == line || g_ascii_isspace(at[-1])) {
            *at = '\0';
            return;
        }
    }
}

/* Returns true if @text begins or ends with a space that is not ASCII. */
static bool
has_odd_space(const char *text)
{
    const char *last = g_utf8_find_prev_char(text, text + strlen(text));

    return last != NULL && g_utf8_validate(text, -1, NULL) &&
           (g_unichar_isspace(g_utf8_get_char(text)) ||
            g_unichar_isspace(g_utf8_get_char(last)));
}

/* Returns false if a bare CR or a # in @line would hide a rule or its scope. */
static bool
check_hidden_rule(const Parser *parser, const char *line, GError **error)
{
    static const char *const mistakes[][2] = {
        {"\\r\\s*permit\\s*=|^\\s*permit\\s*=.*\\r\\s*\\S",
         "a CR without LF, expected lines that end with LF"},
        {"^\\s*permit\\s*=[^#]*(?:(?<!\\s)#[^#]*)*\\s#(?![ \\t])",
         "a word that begins with #, expected quotes around such a scope, or "
         "a blank after the # of a comment"}};

    for (size_t i = 0; strstr(line, "permit") && i < G_N_ELEMENTS(mistakes);
         i++) {
        if (g_regex_match_simple(mistakes[i][0], line,
                                 G_REGEX_RAW | G_REGEX_DOTALL, 0)) {
            fail(error, parser, "permit: found %s", mistakes[i][1]);
            return false;
        }
    }
    return true;
}

static bool
parse_line(Parser *parser, char *line, GError **error)
{
    char *key, *equals;
    const char *value = "";

    if (!check_hidden_rule(parser, line, error)) {
        return false;
    }
    cut_comment(line);
    key = g_strstrip(line);
    equals = strchr(key, '=');
    if (key[0] == '\0') {
        return true;
    }
    if (equals != NULL) {
        *equals = '\0';
        g_strchomp(key);
        value = g_strchug(equals + 1);
    }
    /* The program judges the values of its own settings. */
    if (has_odd_space(key) ||
        (has_odd_space(value) && !g_str_has_prefix(key, "config."))) {
        fail(error, parser,
             "found a no-break or other special space, expected a plain space");
        return false;
    }
    if (equals == NULL) {
        fail(error, parser, "found '%s', expected 'key = value'", key);
        return false;
    }
    if (value[0] == '\0') {
        fail(error, parser, "%s: found nothing, expected a value", key);
        return false;
    }

    const Key *known = NULL;

    for (size_t i = 0; i < G_N_ELEMENTS(keys); i++) {
        if (strcmp(key, keys[i].name) == 0) {
            known = &keys[i];
        }
    }
    if (!g_hash_table_insert(parser->config->lines, g_strdup(key),
                             GUINT_TO_POINTER(parser->line)) &&
        (known == NULL || !known->repeats) && strcmp(key, "permit") != 0) {
        fail(error, parser, "%s: found the key twice, expected it once", key);
        return false;
    }
    if (known != NULL) {
        return known->parse(parser, value, error);
    }
    for (size_t i = 0; i < G_N_ELEMENTS(switches); i++) {
        if (strcmp(key, switches[i].name) == 0) {
            return parse_switch(parser, &switches[i], value, error);
        }
    }
    if (live_access_has_key(key)) {
        return parse_access(parser, key, value, error);
    }
    if (g_str_has_prefix(key, "peer.")) {
        parser->has_peers = true;
        return parse_peer(parser, key, value, error);
    }
    if (g_str_has_prefix(key, "config.")) {
        return parse_config(parser, key, value, error);
    }
    fail(error, parser,
         "%s: found an unknown key, expected self, program, data, peer.N, "
         "listen.peers, listen.clients, listen.http, " LIVE_ACCESS_KEYS ", "
         "config.KEY, io_threads, busy_poll, send_buffer, "
         "datagram_buffer, absent, founding, founding_wait, trust_peers, "
         "stop_timeout, log_format or log_probes",
         key);
    return false;
}

static bool
parse_peer(Parser *parser, const char *key, const char *value, GError **error)
{
    uint64_t id;
    GError *why = NULL;

    if (!g_ascii_string_to_unsigned(key + strlen("peer."), 10, 1, NODE_ID_MAX,
                                    &id, NULL)) {
        fail(error, parser,
             "%s: found no such peer, expected peer.1 to peer.%u", key,
             NODE_ID_MAX);
        return false;
    }
    if (!live_address_parse(&parser->peers[id], value, &why)) {
        fail(error, parser, "%s: %s", key, why->message);
        g_error_free(why);
        return false;
    }
    return true;
}

static bool
parse_config(Parser *parser, const char *key, const char *value, GError **error)
{
    const char *name = key + strlen("config.");

    if (name[0] == '\0') {
        fail(error, parser,
             "%s: found no name after the dot, expected config.KEY", key);
        return false;
    }
    g_string_append_printf(parser->config->program_config, "%s=%s\n", name,
                           value);
    if (strcmp(name, "founders") == 0) {
        guint64 founders = g_ascii_strtoull(value, NULL, 10);

        parser->config->founders = (unsigned)MIN(founders, G_MAXUINT);
    } else if (strcmp(name, "witnesses") == 0) {
        /* The program reports a wrong value. */
        read_nodes(value, &parser->config->witnesses);
    }
    return true;
}

static bool
check_nodes(Parser *parser, const char *key, const NodeSet *set, GError **error)
{
    NodeId stranger = node_set_next(set, parser->config->node_count);

    if (stranger != 0) {
        parser->line =
            GPOINTER_TO_UINT(g_hash_table_lookup(parser->config->lines, key));
        fail(error, parser, "%s: found %u, expected nodes with a peer line",
             key, stranger);
    }
    return stranger == 0;
}

/* Checks that all required keys are there, and sets the address to listen
 * on. */
static bool
finish(Parser *parser, GError **error)
{
    LiveConfig *config = parser->config;
    const char *missing = NULL;

    if (config->self == 0) {
        missing = "self";
    } else if (config->program == NULL) {
        missing = "program";
    } else if (config->data == NULL) {
        missing = "data";
    } else if (!parser->has_peers && config->self == 1 &&
               config->listen_peer_count == 0) {
        config->node_count = 1;
    } else if (parser->peers[config->self].text[0] == '\0') {
        fail(error, parser,
             "peer.%u: missing, expected this node's own address",
             config->self);
        return false;
    }
    if (missing != NULL) {
        fail(error, parser, "%s: missing, expected '%s = ...'", missing,
             missing);
        return false;
    }
    if (!check_peers(parser, error)) {
        return false;
    }
    if (config->founders > config->node_count) {
        parser->line = GPOINTER_TO_UINT(
            g_hash_table_lookup(config->lines, "config.founders"));
        fail(error, parser,
             "config.founders: found %u, expected at most %u, the number of "
             "peer lines",
             config->founders, config->node_count);
        return false;
    }
    if (!check_nodes(parser, "config.witnesses", &config->witnesses, error) ||
        !check_nodes(parser, "absent", &config->absent, error)) {
        return false;
    }
    if (parser->has_peers && config->listen_peer_count == 0) {
        config->listen_peers[0] = config->peers[config->self];
        config->listen_peer_count = 1;
    }
    return true;
}

/* Checks that no two peers have the same address. Port 0 stands for any. */
static bool
check_addresses(Parser *parser, GError **error)
{
    LiveConfig *config = parser->config;
    g_autoptr(GHashTable) owners = g_hash_table_new_full(
        g_bytes_hash, g_bytes_equal, (GDestroyNotify)g_bytes_unref, NULL);

    for (unsigned id = 1; id <= config->node_count; id++) {
        const LiveAddress *address = &config->peers[id];
        GBytes *bytes = g_bytes_new_static(&address->socket, address->size);
        unsigned other = GPOINTER_TO_UINT(g_hash_table_lookup(owners, bytes));

        if (other != 0 && !live_address_any_port(address)) {
            g_autofree char *key = g_strdup_printf("peer.%u", id);

            g_bytes_unref(bytes);
            parser->line =
                GPOINTER_TO_UINT(g_hash_table_lookup(config->lines, key));
            fail(error, parser,
                 "%s: found the address of peer.%u, expected another", key,
                 other);
            return false;
        }
        g_hash_table_replace(owners, bytes, GUINT_TO_POINTER(id));
    }
    return true;
}

static bool
check_peers(Parser *parser, GError **error)
{
    LiveConfig *config = parser->config;

    for (unsigned id = 1; id <= NODE_ID_MAX; id++) {
        if (parser->peers[id].text[0] == '\0') {
            continue;
        }
        if (id != config->node_count + 1) {
            fail(error, parser,
                 "peer.%u: found it without peer.%u, expected peer.1 to peer.N "
                 "without a gap",
                 id, config->node_count + 1);
            return false;
        }
        config->node_count = id;
    }
    config->peers = g_new0(LiveAddress, config->node_count + 1);
    memcpy(config->peers, parser->peers,
           (config->node_count + 1) * sizeof *config->peers);
    return check_addresses(parser, error);
}

static void
fail(GError **error, const Parser *parser, const char *format, ...)
{
    va_list arguments;
    g_autofree char *text = NULL;

    va_start(arguments, format);
    text = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_INVAL, "%s:%u: %s",
                parser->path, MAX(parser->line, 1), text);
}

char *
live_config_place(const LiveConfig *config, const char *key)
{
    guint line = GPOINTER_TO_UINT(g_hash_table_lookup(config->lines, key));

    return line == 0 ? g_strdup(config->path)
                     : g_strdup_printf("%s:%u", config->path, line);
}

/* Returns one of @addresses at which clients of other machines need no
 * certificate, or NULL. */
static const LiveAddress *
find_open(const LiveConfig *config, const LiveAddress *addresses,
          unsigned count)
{
    for (unsigned i = 0; i < count; i++) {
        if (!live_address_is_local(&addresses[i]) &&
            !(addresses[i].tls && config->access.tls.ca != NULL)) {
            return &addresses[i];
        }
    }
    return NULL;
}

bool
live_config_fits_rules(const LiveConfig *config, const Permits *permits,
                       GError **error)
{
    const GPtrArray *rules = config->access.rules;
    const LiveAddress *open =
        find_open(config, config->listen_clients, config->listen_client_count)
            ?: find_open(config, config->listen_http,
                         config->listen_http_count);
    const LiveAddress *peers =
        find_open(config, config->listen_peers, config->listen_peer_count);

    if (peers != NULL && (permits->offered & PERMIT_RUN) != 0 &&
        !config->trusts_peers) {
        g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_INVAL,
                    "%s: trust_peers: anyone who reaches %s can run commands; "
                    "use tls: with tls.ca, or add 'trust_peers = on'",
                    config->path, peers->text);
        return false;
    }
    if (rules == NULL && permits->offered == 0 && open != NULL) {
        g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_INVAL,
                    "%s: permit: the program %s serves anyone who reaches %s; "
                    "add 'permit = anyone all', or use tls.ca",
                    config->path, config->program, open->text);
        return false;
    }
    for (unsigned i = 0; rules != NULL && i < rules->len; i++) {
        g_autofree char *key = g_strdup_printf("permit %u", i + 1);
        g_autofree char *place = live_config_place(config, key);

        if (permits->offered == 0 && !live_rules_allows_all(rules, i)) {
            g_set_error(
                error, G_FILE_ERROR, G_FILE_ERROR_INVAL,
                "%s: permit: the program %s does not check permissions; "
                "remove the rules, or see PERMISSIONS in seedbed-node(1)",
                place, config->program);
            return false;
        }
        if (!live_rules_can_match(rules, i, permits,
                                  config->access.tls.ca != NULL, error)) {
            g_prefix_error(error, "%s: permit: ", place);
            return false;
        }
    }
    return true;
}

char *
live_config_refusal(const LiveConfig *config, const char *text)
{
    size_t size = strcspn(text, ":");
    g_autofree char *named = g_strdup_printf("config.%.*s", (int)size, text);
    bool is_key =
        text[size] == ':' && (strchr(named, ' ') == NULL ||
                              g_hash_table_contains(config->lines, named));
    const char *key = is_key ? named : "program";
    g_autofree char *place = live_config_place(config, key);

    return g_strconcat(place, ": ", key, is_key ? "" : ": ",
                       is_key ? text + size : text, NULL);
}

void
live_config_free(LiveConfig *config)
{
    if (config == NULL) {
        return;
    }
    live_certificates_clear(&config->access.tls);
    g_clear_pointer(&config->access.rules, g_ptr_array_unref);
    g_free(config->path);
    g_free(config->program);
    g_free(config->data);
    g_free(config->peers);
    g_string_free(config->program_config, TRUE);
    g_hash_table_unref(config->lines);
    g_free(config);
}
