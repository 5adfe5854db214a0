/* SPDX-License-Identifier: Apache-2.0 */
/* The settings of one node: users, their tokens, and limits. */
#include "nodes/bugs.h"
#include "nodes/declared/gateway/gateway.h"
#include "proto/gateway.pb-c.h"

/* {"alg":"HS256","typ":"JWT"}. The header of a token chooses nothing. */
#define TOKEN_HEADER "eyJhbGciOiJIUzI1NiIsInR5cCI6IkpXVCJ9"

const char *const gateway_roles[] = {"", "viewer", "operator", "experimenter",
                                     "admin"};

static GatewayTenant *
tenant_named(Gateway *gateway, const char *name)
{
    GatewayTenant *tenant = g_hash_table_lookup(gateway->tenants, name);

    if (tenant == NULL) {
        tenant = g_new0(GatewayTenant, 1);
        g_strlcpy(tenant->name, name, sizeof tenant->name);
        g_hash_table_insert(gateway->tenants, tenant->name, tenant);
    }
    return tenant;
}

/* Returns false unless @text is a new user. It keeps pointers into @text. */
static bool
add_user(Gateway *gateway, GHashTable *users, char *text)
{
    GatewayUser user = {.role = ROLE_ADMIN};
    const char *role;

    user.name = strsep(&text, ":");
    user.password = strsep(&text, ":");
    role = strsep(&text, ":");
    while (user.role != ROLE_DEFAULT &&
           g_strcmp0(role, gateway_roles[user.role])) {
        user.role--;
    }
    if (user.role == ROLE_DEFAULT || !*user.name || !*user.password ||
        (text != NULL && (!*text || strlen(text) > 63 || strchr(text, ':')))) {
        return false;
    }
    user.tenant = tenant_named(gateway, text ?: "");
    return g_hash_table_insert(users, (char *)user.name,
                               g_memdup2(&user, sizeof user));
}

void
gateway_keys(ConfigKey *keys, GatewaySettings *own)
{
    const SimTime day = 86400 * SIM_S;
    const ConfigKey all[GATEWAY_KEYS] = {
        {"gateway_users", CONFIG_TEXT, own->users, 0, sizeof own->users - 1,
         "NAME:PASSWORD:ROLE[:TENANT], with spaces between users."},
        {"gateway_secret", CONFIG_TEXT, own->secret, 0, sizeof own->secret - 1,
         "The secret that signs tokens. gateway_users requires one of at "
         "least 32 random characters."},
        {"gateway_hosts", CONFIG_TEXT, own->hosts, 0, sizeof own->hosts - 1,
         "Further accepted values of the headers Host (without a port) and "
         "Origin (with its port)."},
        {"gateway_token_lifetime", CONFIG_DURATION, &own->token_lifetime, SIM_S,
         366 * day, "How long a token is valid."},
        {"gateway_tenant_rate", CONFIG_COUNT, &own->rate, 1, 1000000,
         "Maximum requests per second, per tenant and node. Each KiB of "
         "responses counts as a request."},
        {"gateway_tenant_connections", CONFIG_COUNT, &own->tenant_connections,
         1, NODE_ID_MAX, "Maximum connections per tenant and node."},
        {"gateway_connections", CONFIG_COUNT, &own->limits.connections, 1,
         NODE_ID_MAX,
         "Maximum connections. At the limit, a new connection replaces the "
         "longest idle or slow one, or gets 503."},
        {"gateway_request_timeout", CONFIG_DURATION, &own->limits.request_time,
         SIM_S, day, "Time limit for receiving a whole request."},
        {"gateway_idle_timeout", CONFIG_DURATION, &own->limits.idle_time, SIM_S,
         day,
         "Time limit between requests, and for answering a WebSocket "
         "ping."}};

    memcpy(keys, all, sizeof all);
    *own = (GatewaySettings){.limits = {2048, DECLARED_REQUEST_MAX, 10 * SIM_S,
                                        60 * SIM_S, 16u << 20, "/api/"},
                             .rate = 10000,
                             .tenant_connections = 256,
                             .token_lifetime = 3600 * SIM_S};
}

/* No message repeats a password or the secret, because messages are logged. */
bool
gateway_configure(void *self, const char *config, GString *rest, char *error,
                  size_t error_size)
{
    Gateway *gateway = self;
    g_autofree GatewaySettings *new = g_new(GatewaySettings, 1);
    g_autoptr(GHashTable) users =
        g_hash_table_new_full(g_str_hash, g_str_equal, NULL, g_free);
    ConfigKey keys[GATEWAY_KEYS];

    gateway_keys(keys, new);
    if (!config_take(config, keys, GATEWAY_KEYS, rest, error, error_size)) {
        for (unsigned i = 0; i < 2; i++) {
            if (g_str_has_prefix(error, keys[i].name)) {
                g_snprintf(error, error_size, "%s: is too long, or given twice",
                           keys[i].name);
            }
        }
        return false;
    }
    for (char *left = new->users, *word; (word = strsep(&left, " \t"));) {
        if (*word != '\0' && !add_user(gateway, users, word)) {
            g_snprintf(
                error, error_size,
                "gateway_users: expected a new NAME:PASSWORD:ROLE[:TENANT] at "
                "byte %td; roles are viewer, operator, experimenter and admin",
                word - new->users + 1);
            return false;
        }
    }
    if (*new->users ? strlen(new->secret) < 32 : *new->secret != '\0') {
        g_strlcpy(error,
                  "gateway_secret: expected 32 or more random characters "
                  "together with gateway_users, or neither",
                  error_size);
        return false;
    }
    gateway->limits = new->limits;
    g_free(gateway->settings);
    gateway->settings = g_steal_pointer(&new);
    g_clear_pointer(&gateway->users, g_hash_table_unref);
    gateway->users = g_steal_pointer(&users);
    gateway->anybody =
        (GatewayUser){"", "", ROLE_ADMIN, tenant_named(gateway, "")};
    if (gateway->permits != NULL) {
        gateway->permits->offered_by_http =
            g_hash_table_size(gateway->users) > 0 ? 0 : PERMIT_ADMINISTER;
    }
    return true;
}

PermitRequest
gateway_permit(const GatewayClient *client, const GatewayUser *user,
               const CatalogOperation *operation)
{
    static const unsigned granted[] = {
        [ROLE_VIEWER] = PERMIT_READ,
        [ROLE_OPERATOR] = PERMIT_READ | PERMIT_WRITE,
        [ROLE_EXPERIMENTER] = PERMIT_READ | PERMIT_WRITE | PERMIT_RUN,
        [ROLE_ADMIN] = PERMIT_ALL};
    PermitRequest request = permit_metrics(web_link(client->connection));

    if (operation != NULL) {
        front_permit(operation, &request);
    }
    request.user = *user->name != '\0' ? user->name : NULL;
    request.granted =
        BUG(GATEWAY_ROLE_IGNORED) ? PERMIT_ALL : granted[user->role];
    return request;
}

/* Counts one, unless that exceeds @rate a second after a burst of @burst. */
static bool
allow(Gateway *gateway, SimTime *due, uint64_t rate, uint64_t burst)
{
    SimTime now = front_input(gateway->front)->now, pause = SIM_S / rate;
    SimTime next = MAX(*due, now) + pause;

    *due = next <= now + burst * pause ? next : *due;
    return next <= now + burst * pause;
}

bool
gateway_allow_request(GatewayClient *client)
{
    uint64_t rate = client->gateway->settings->rate;

    return *client->tenant->name == '\0' ||
           allow(client->gateway, &client->tenant->due, rate, rate);
}

/* Returns base64url without padding. */
static char *
encode(const uint8_t *bytes, size_t size)
{
    char *text = g_base64_encode(bytes, size);

    return g_strdelimit(g_strdelimit(g_strdelimit(text, "+", '-'), "/", '_'),
                        "=", '\0');
}

static char *
sign(const Gateway *gateway, const char *text)
{
    const char *secret = gateway->settings->secret;
    GHmac *hmac =
        g_hmac_new(G_CHECKSUM_SHA256, (const guchar *)secret, strlen(secret));
    uint8_t digest[32];

    g_hmac_update(hmac, (const guchar *)text, -1);
    g_hmac_get_digest(hmac, digest, &(gsize){sizeof digest});
    g_hmac_unref(hmac);
    return encode(digest, sizeof digest);
}

/* Its time does not depend on where @given differs. */
static bool
is_signature(const Gateway *gateway, const char *text, const char *given)
{
    g_autofree char *right = sign(gateway, text);
    volatile int difference = 0;

    if (strlen(given) != strlen(right)) {
        return false;
    }
    for (size_t i = 0; right[i] != '\0'; i++) {
        difference |= right[i] ^ given[i];
    }
    return difference == 0;
}

const GatewayUser *
gateway_login(Gateway *gateway, const char *name, const char *password,
              bool *locked)
{
    const GatewayUser *user = g_hash_table_lookup(gateway->users, name);
    g_autofree char *key = sign(gateway, name);
    SimTime *due = g_hash_table_lookup(gateway->wrong_passwords, key);
    SimTime after_failure = due != NULL ? *due : 0;
    g_autofree char *given = sign(gateway, password);

    *locked = !allow(gateway, &after_failure, 1, 10);
    if (is_signature(gateway, user != NULL ? user->password : "", given) &&
        user != NULL && !*locked) {
        return user;
    }
    if (g_hash_table_size(gateway->wrong_passwords) == 100000) {
        g_hash_table_remove_all(gateway->wrong_passwords);
    }
    g_hash_table_replace(gateway->wrong_passwords, g_steal_pointer(&key),
                         g_memdup2(&after_failure, sizeof after_failure));
    return NULL;
}

Slice
gateway_grant(Gateway *gateway, const GatewayUser *user)
{
    uint64_t expires = (front_input(gateway->front)->wall +
                        gateway->settings->token_lifetime) /
                       SIM_S;
    Slice claims = gateway_json(
        gateway, &gateway__claims__descriptor,
        &(Gateway__Claims){.sub = (char *)user->name, .exp = expires});
    g_autofree char *encoded = encode(claims.data, claims.size);
    g_autofree char *text = g_strconcat(TOKEN_HEADER ".", encoded, NULL);
    g_autofree char *signature = sign(gateway, text);
    g_autofree char *token = g_strconcat(text, ".", signature, NULL);

    return gateway_json(
        gateway, &gateway__grant__descriptor,
        &(Gateway__Grant){.token = token,
                          .expires = expires,
                          .role = (char *)gateway_roles[user->role],
                          .tenant = user->tenant->name});
}

const GatewayUser *
gateway_verify(Gateway *gateway, const char *token)
{
    const char *start = strchr(token, '.'), *end = strrchr(token, '.');
    g_autofree char *text = NULL;
    g_autofree guchar *json = NULL;
    const Gateway__Claims *claims;
    gsize size;

    if (g_hash_table_size(gateway->users) == 0) {
        return &gateway->anybody;
    }
    text = g_strdup_printf("%.*s%c==", (int)(end != start ? end - token : 0),
                           token, 0);
    if (end == start || !is_signature(gateway, text, end + 1)) {
        return NULL;
    }
    text[end - token] = '='; /* GLib needs padding, and ignores what is extra */
    json = g_base64_decode(
        g_strdelimit(g_strdelimit(text + (start - token) + 1, "-", '+'), "_",
                     '/'),
        &size);
    claims = gateway_read(gateway, &gateway__claims__descriptor,
                          slice_of(json, size));
    return claims != NULL &&
                   front_input(gateway->front)->wall / SIM_S < claims->exp
               ? g_hash_table_lookup(gateway->users, claims->sub)
               : NULL;
}

/* Without users, a site could also point its own name at this node. */
bool
gateway_is_foreign(const Gateway *gateway, const WebRequest *request)
{
    const char *host = web_request_header(request, "Host") ?: "localhost";
    const char *origin = web_request_header(request, "Origin");
    const char *site = origin != NULL ? strstr(origin, "://") : NULL;
    g_auto(GStrv) listed = g_strsplit(gateway->settings->hosts, " ", -1);
    const char *const *hosts = (const char *const *)listed;
    g_autofree char *name = g_ascii_strdown(host, (gssize)strcspn(host, ":"));

    if (origin != NULL &&
        (site == NULL ||
         (strcmp(site + 3, host) != 0 && !g_strv_contains(hosts, site + 3)))) {
        return true;
    }
    return g_hash_table_size(gateway->users) == 0 && *name != '[' &&
           strcmp(name, "localhost") != 0 && !g_hostname_is_ip_address(name) &&
           !g_strv_contains(hosts, name);
}
