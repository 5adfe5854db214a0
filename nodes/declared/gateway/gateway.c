/* SPDX-License-Identifier: Apache-2.0 */
/* Admits requests, and turns them into calls. */
#include "nodes/declared/gateway/gateway.h"

#include "nodes/quantity.h"
#include "nodes/tables/json_tokens.h"
#include "nodes/tables/message_json.h"
#include "proto/gateway.pb-c.h"

#define PRIVATE "Cache-Control: no-store\r\nX-Content-Type-Options: nosniff\r\n"

static const unsigned char page[] = {
#include "nodes/declared/gateway/page.html.h"
};

const char *const gateway_paths[] = {"/",        "/health", "/login",
                                     "/metrics", "/ws",     NULL};

void *
gateway_read(Gateway *gateway, const ProtobufCMessageDescriptor *type,
             Slice json)
{
    return message_json_read(type, json, &gateway->arena, gateway->error,
                             sizeof gateway->error);
}

Slice
gateway_json(Gateway *gateway, const ProtobufCMessageDescriptor *type,
             void *message)
{
    arena_complete(type, message);
    message_json_write(message, g_string_truncate(gateway->json, 0));
    return slice_of(gateway->json->str, gateway->json->len);
}

Slice
gateway_failure(Gateway *gateway, const char *code, const char *text)
{
    return gateway_json(
        gateway, &gateway__failure__descriptor,
        &(Gateway__Failure){.error = (char *)code, .message = (char *)text});
}

void
gateway_enter(Gateway *gateway, Effects *fx)
{
    arena_reset(&gateway->arena);
    web_server_enter(gateway->server, front_input(gateway->front)->now, fx);
}

/* Answers with an error, and logs it if it is a refusal of access. */
static void
fail(GatewayClient *client, const char *code, const char *text)
{
    static const struct {
        const char *pattern;
        unsigned status;
        const char *header;
    } rows[] = {{"invalid*", 400, ""},
                {"missing*", 400, ""},
                {"unauthorized", 401, "WWW-Authenticate: Bearer\r\n"},
                {"*forbidden", 403, ""},
                {"*not_found", 404, ""},
                {"unknown_operation", 404, ""},
                {"needs_get", 405, "Allow: GET, HEAD\r\n"},
                {"needs_post", 405, "Allow: POST\r\n"},
                {"expired", 410, ""},
                {"too_large", 413, ""},
                {"key_reused", 422, ""},
                {"quota", 429, ""},
                {"too_many*", 429, "Retry-After: 1\r\n"},
                {"busy", 503, "Retry-After: 1\r\n"},
                {"unavailable", 503, "Retry-After: 1\r\n"},
                {"timeout", 504, ""},
                {"unknown", 504, ""},
                {"no_memory", 507, ""},
                {"*", 409, ""}};
    unsigned i = 0;
    g_autofree char *headers = NULL;
    Slice body = gateway_failure(client->gateway, code, text);

    while (!g_pattern_match_simple(rows[i].pattern, code)) {
        i++;
    }
    headers = g_strconcat(WEB_JSON PRIVATE, rows[i].header, NULL);
    if (rows[i].status == 401 || rows[i].status == 403 ||
        strcmp(code, "too_many_logins") == 0) {
        permit_refuse(client->gateway->permits, &client->permit);
    }
    web_answer(client->connection, rows[i].status, headers, body);
}

static void
on_done(void *context, const FrontAnswer *answer, Effects *fx)
{
    GatewayClient *client = context;

    g_assert(client->call != NULL && client->tenant != NULL);
    client->call = NULL;
    gateway_enter(client->gateway, fx);
    /* Each KiB of an answer counts as one more request. */
    client->tenant->due =
        MAX(client->tenant->due, front_input(client->gateway->front)->now) +
        answer->body.size / 1024 * (SIM_S / client->gateway->settings->rate);
    if (answer->code != NULL) {
        fail(client, answer->code, (const char *)answer->body.data);
    } else {
        web_answer(client->connection, 200, WEB_JSON PRIVATE, answer->body);
    }
}

/* Adds a parameter of the URL to @json. A list or a message is JSON itself. */
static void
add_field(GString *json, const ProtobufCMessageDescriptor *type,
          const char *name, const char *value)
{
    const ProtobufCFieldDescriptor *field =
        protobuf_c_message_descriptor_get_field_by_name(type, name);

    g_string_append_c(json, json->len == 0 ? '{' : ',');
    json_tokens_put_string(json_tokens_append, json, slice_text(name));
    g_string_append_c(json, ':');
    if (field != NULL && (field->label == PROTOBUF_C_LABEL_REPEATED ||
                          (field->type >= PROTOBUF_C_TYPE_FLOAT &&
                           field->type <= PROTOBUF_C_TYPE_BOOL) ||
                          field->type == PROTOBUF_C_TYPE_MESSAGE)) {
        g_string_append(json, value);
    } else {
        json_tokens_put_string(json_tokens_append, json, slice_text(value));
    }
}

/* Returns what is wrong with @query, or NULL. */
static const char *
read_query(const char *query, const CatalogOperation *operation,
           FrontRequest *call, GString *json)
{
    g_auto(GStrv) pairs = g_strsplit(query, "&", -1);

    for (char **pair = pairs; *pair != NULL; pair++) {
        char *encoded = g_strdelimit(*pair, "+", ' ');
        const char *name = strsep(&encoded, "=");
        g_autofree char *value = g_uri_unescape_string(encoded ?: "true", NULL);

        if (value == NULL) {
            return "the URL has a wrong escape after %";
        } else if (strcmp(name, "stale") == 0) {
            call->stale = strcmp(value, "true") == 0 || strcmp(value, "1") == 0;
        } else if (strcmp(name, "wait") == 0) {
            if (!quantity_duration(value, &call->wait, NULL) ||
                call->wait > 3600 * SIM_S) {
                return "wait: expected a time such as 5s, and at most 1h";
            }
        } else if (*name != '\0') {
            add_field(json, operation->request, name, value);
        }
    }
    return json->len > 0 && call->json.size > 0
               ? "expected the fields in the body or in the URL, not in both"
               : NULL;
}

/* Returns a short key for an Idempotency-Key. It begins with the user's hash.
 */
static char *
key_of(const GatewayUser *user, const char *given)
{
    g_autofree char *owner =
        g_compute_checksum_for_string(G_CHECKSUM_SHA256, user->name, -1);
    g_autofree char *key =
        g_compute_checksum_for_string(G_CHECKSUM_SHA256, given, -1);

    return g_strdup_printf("@%.16s%.32s", owner, key);
}

/* Returns false after it has answered. Without @operation, the request is for
 * the metrics. */
static bool
is_allowed(GatewayClient *client, const GatewayUser *user,
           const CatalogOperation *operation)
{
    PermitRequest request = gateway_permit(client, user, operation);

    g_free(client->user_name);
    client->permit = request;
    client->permit.user = client->user_name = g_strdup(request.user);
    request.quiet = true; /* fail() logs it */
    if (operation == NULL && *user->tenant->name != '\0') {
        fail(client, "forbidden", "the metrics are not open to tenants");
    } else if (!permit_check(client->gateway->permits, &request)) {
        g_autofree char *line = g_strconcat(
            "this operation needs the role ",
            gateway_roles[operation ? operation->role : ROLE_VIEWER], NULL);

        fail(client, "forbidden",
             request.user != NULL ? line
                                  : permit_refusal(client->gateway->permits));
    } else {
        return true;
    }
    return false;
}

static void
call_operation(GatewayClient *client, const GatewayUser *user,
               const WebRequest *request)
{
    Front *front = client->gateway->front;
    g_autofree char *name =
        g_strdelimit(g_strdup(request->path + strlen("/api/")), "/", '.');
    const CatalogOperation *operation =
        front_operation(front, slice_text(name));
    const char *given = web_request_header(request, "Idempotency-Key");
    g_autofree char *key = given != NULL ? key_of(user, given) : NULL;
    FrontRequest call = {.operation = name,
                         .key = key,
                         .json =
                             slice_of(request->body->str, request->body->len),
                         .tenant = user->tenant->name};
    g_autoptr(GString) json = g_string_new(NULL);
    const char *mistake;

    if (operation == NULL) {
        fail(client, "unknown_operation",
             "there is no such operation; /api/cluster/describe lists all");
    } else if (request->parser.method != HTTP_POST && !operation->query) {
        fail(client, "needs_post", "this operation is a command");
    } else if (!is_allowed(client, user, operation)) {
        return;
    } else if (g_strcmp0(given, "") == 0) {
        fail(client, "invalid", "Idempotency-Key is empty, or has two values");
    } else if ((mistake = read_query(request->query, operation, &call, json))) {
        fail(client, "invalid", mistake);
    } else {
        call.json = json->len > 0
                        ? slice_text(g_string_append_c(json, '}')->str)
                        : call.json;
        client->call = front_call(front, &call, on_done, client);
        front_audit(client->call, &client->permit);
    }
}

/* Returns the user, or NULL after it has answered. */
static const GatewayUser *
check_password(GatewayClient *client, const char *name, const char *password)
{
    bool locked;
    const GatewayUser *user =
        gateway_login(client->gateway, name, password, &locked);

    /* An unknown name may be a password in the wrong field. */
    if (user == NULL && g_hash_table_contains(client->gateway->users, name)) {
        client->permit.name = slice_text(name);
    }
    if (g_hash_table_size(client->gateway->users) == 0) {
        fail(client, "invalid", "this node has no users; send no password");
    } else if (locked) {
        fail(client, "too_many_logins", "the password was wrong too often");
    } else if (user == NULL) {
        fail(client, "unauthorized", "the user or the password is wrong");
    }
    return user;
}

/* Returns the user, or NULL after it has answered. */
static const GatewayUser *
identify(GatewayClient *client, const WebRequest *request)
{
    Gateway *gateway = client->gateway;
    const char *given = web_request_header(request, "Authorization") ?: "";
    const GatewayUser *user;

    if (strcmp(request->path, "/login") == 0) {
        const Gateway__Login *login =
            gateway_read(gateway, &gateway__login__descriptor,
                         slice_text(request->body->str));

        if (login != NULL) {
            return check_password(client, login->user, login->password);
        }
        fail(client, "invalid", gateway->error);
        return NULL;
    }
    if (g_ascii_strncasecmp(given, "Basic ", 6) == 0 &&
        strcmp(request->path, "/ws") != 0) {
        gsize size;
        g_autofree guchar *bytes = g_base64_decode(given + 6, &size);
        g_autofree char *both = g_strndup((const char *)bytes, size);
        char *password = both;
        const char *name = strsep(&password, ":");

        return check_password(client, name ?: "", password ?: "");
    }
    /* A browser cannot give a WebSocket headers. */
    g_free(client->token);
    client->token =
        g_strdup(g_ascii_strncasecmp(given, "Bearer ", 7) == 0 ? given + 7
                 : strcmp(request->path, "/ws") == 0 &&
                         g_str_has_prefix(request->query, "token=")
                     ? request->query + 6
                     : "");
    if ((user = gateway_verify(gateway, client->token)) == NULL) {
        fail(client, "unauthorized", "expected a valid token from POST /login");
    }
    return user;
}

static void
set_tenant(GatewayClient *client, GatewayTenant *tenant)
{
    if (client->tenant != NULL) {
        g_assert(client->tenant->connections > 0);
        client->tenant->connections--;
    }
    if ((client->tenant = tenant) != NULL) {
        tenant->connections++;
    }
}

static void
serve(GatewayClient *client, const GatewayUser *user, const WebRequest *request)
{
    Gateway *gateway = client->gateway;

    set_tenant(client, user->tenant);
    if (*user->tenant->name != '\0' &&
        user->tenant->connections > gateway->settings->tenant_connections) {
        set_tenant(client, NULL);
        fail(client, "too_many_connections", "the tenant is at its limit");
    } else if (!gateway_allow_request(client)) {
        fail(client, "too_many_requests", "the tenant is at its limit");
    } else if (g_str_has_prefix(request->path, "/api/")) {
        call_operation(client, user, request);
    } else if (strcmp(request->path, "/login") == 0) {
        web_answer(client->connection, 200, WEB_JSON PRIVATE,
                   gateway_grant(gateway, user));
    } else if (strcmp(request->path, "/ws") == 0) {
        if (is_allowed(
                client, user,
                front_operation(gateway->front, slice_text("cluster.watch")))) {
            web_upgrade(client->connection);
        }
    } else if (is_allowed(client, user, NULL)) {
        gateway_metrics(client);
    }
}

static void
on_request(void *context, void *state, WebConnection *connection,
           const WebRequest *request)
{
    GatewayClient *client = state;
    const char *path = request->path;
    bool api = g_str_has_prefix(path, "/api/"), login = !strcmp(path, "/login");
    Gateway *gateway = context;
    Monitor *monitor = gateway->monitor;
    bool health = strcmp(path, "/health") == 0;
    bool anonymous =
        !gateway->platform && g_hash_table_size(gateway->users) == 0;
    /* As in a program without a gateway, no header matters for these. */
    bool monitors = anonymous && (health || strcmp(path, "/metrics") == 0);
    bool post = request->parser.method == HTTP_POST;
    bool get = request->parser.method == HTTP_GET ||
               request->parser.method == HTTP_HEAD;
    const GatewayUser *user;

    g_assert(client->call == NULL && client->subscriptions.length == 0);
    client->gateway = context;
    client->connection = connection;
    client->permit =
        (PermitRequest){web_link(connection), .act = "authenticate"};
    if (!monitors && gateway_is_foreign(gateway, request)) {
        client->permit.act = "send a request from another site";
        fail(client, "forbidden",
             "Host or Origin names another site; see gateway_hosts");
    } else if (!(api || g_strv_contains(gateway_paths, path)) ||
               (health && monitor == NULL)) {
        fail(client, "not_found",
             "expected /, /api/SERVICE/OPERATION, /login, /ws or /metrics");
    } else if (login ? !post : !get && !(api && post)) {
        fail(client, api || login ? "needs_post" : "needs_get",
             "this path does not take this method");
    } else if (health) {
        const char *trouble = monitor->trouble(monitor);
        g_autofree char *line = g_strconcat(trouble ?: "ok", "\n", NULL);

        web_answer(connection, trouble != NULL ? 503 : 200,
                   PROMETHEUS_TYPE PRIVATE, slice_text(line));
    } else if (strcmp(path, "/") == 0) {
        web_answer(connection, 200,
                   "Content-Type: text/html; charset=utf-8\r\n" PRIVATE
                   "Content-Security-Policy: frame-ancestors 'none'; "
                   "require-trusted-types-for 'script'\r\n",
                   slice_of(page, sizeof page));
    } else if (monitors) {
        serve(client, &gateway->anybody, request);
    } else if ((user = identify(client, request)) != NULL) {
        serve(client, user, request);
    }
}

static void
on_closed(void *state)
{
    GatewayClient *client = state;

    g_clear_pointer(&client->call, front_cancel);
    g_clear_pointer(&client->token, g_free);
    g_clear_pointer(&client->user_name, g_free);
    g_clear_pointer(&client->metrics, prometheus_free);
    gateway_unsubscribe_all(client);
    set_tenant(client, NULL);
}

static void *
make(Front *front, const NodeSetup *setup)
{
    static const WebHandler handler = {sizeof(GatewayClient), on_request,
                                       gateway_on_message, gateway_on_pong,
                                       on_closed};
    Gateway *gateway = g_new0(Gateway, 1);

    if (setup->traits != NULL) {
        setup->traits->serves_http = true;
    }
    gateway->front = front;
    gateway->permits = permit_take(setup, PERMIT_READ);
    gateway->monitor = setup->monitor;
    gateway->server =
        web_server_new(&handler, gateway, &gateway->limits, FRONT_GUEST_TIMER);
    gateway->tenants =
        g_hash_table_new_full(g_str_hash, g_str_equal, NULL, g_free);
    gateway->wrong_passwords =
        g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);
    gateway->json = g_string_new(NULL);
    arena_init(&gateway->arena);
    return gateway;
}

static void
step(void *self, const Input *input, Effects *fx)
{
    gateway_enter(self, fx);
    web_server_step(((Gateway *)self)->server, input, fx);
}

static void
free_gateway(void *self)
{
    Gateway *gateway = self;

    web_server_free(gateway->server);
    g_clear_pointer(&gateway->users, g_hash_table_unref);
    g_hash_table_unref(gateway->tenants);
    g_hash_table_unref(gateway->wrong_passwords);
    g_string_free(gateway->json, true);
    arena_clear(&gateway->arena);
    g_free(gateway->settings);
    g_free(gateway);
}

static void *
make_for_platform(Front *front, const NodeSetup *setup)
{
    Gateway *gateway = make(front, setup);

    gateway->platform = true;
    return gateway;
}

const FrontGuest gateway_of_platform = {UINT64_C(1) << CHANNEL_HTTP,
                                        make_for_platform, gateway_configure,
                                        step, free_gateway};

void *
declared_make(const Declared *const *services, const NodeSetup *setup,
              char *error, size_t error_size)
{
    static const FrontGuest guest = {UINT64_C(1) << CHANNEL_HTTP, make,
                                     gateway_configure, step, free_gateway};

    return front_make(services, &guest, setup, error, error_size);
}
