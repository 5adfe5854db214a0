/* SPDX-License-Identifier: Apache-2.0 */
/* HTTP and WebSocket for declared services. docs/simulate/platform.md is the
 * manual. Other folders use only gateway_of_platform and gateway_keys(). */
#ifndef SEEDBED_GATEWAY_H
#define SEEDBED_GATEWAY_H

#include "nodes/declared/node/front.h"
#include "nodes/web/monitor.h"
#include "nodes/web/prometheus.h"
#include "nodes/web/web_server.h"

extern const FrontGuest gateway_of_platform;
/* All paths outside /api/. The list ends with NULL. */
extern const char *const gateway_paths[];
extern const char *const gateway_roles[]; /* by DeclaredRole */

typedef struct GatewayTenant {
    SimTime due; /* when its requests so far are within its rate */
    unsigned connections;
    char name[64];
} GatewayTenant;

typedef struct GatewayUser {
    const char *name, *password;
    DeclaredRole role;
    GatewayTenant *tenant; /* the one called "" has no limits */
} GatewayUser;

typedef struct GatewaySettings {
    WebLimits limits;
    uint64_t rate, tenant_connections, token_lifetime;
    char hosts[1024], secret[1024], users[65536];
} GatewaySettings;

typedef struct Gateway {
    /* The platform has telemetry. The listen.http of any other program may be
     * meant only for monitoring, as in version 0.1.0. */
    bool platform;
    Front *front;
    Permits *permits;
    WebServer *server;
    Monitor *monitor;          /* NULL in a simulation */
    GatewaySettings *settings; /* the users point into them */
    WebLimits limits;
    GatewayUser anybody;         /* the caller if there are no users */
    GHashTable *users, *tenants; /* by name; tenants are never removed */
    GHashTable *wrong_passwords; /* like `due`, by a name's signature */
    Arena arena;                 /* of gateway_read() */
    char error[256];
    GString *json;
} Gateway;

typedef struct GatewayClient {
    Gateway *gateway;
    WebConnection *connection;
    GatewayTenant *tenant; /* that has it among its connections, or NULL */
    FrontCall *call;
    PermitRequest permit; /* what the log says about the current request */
    char *user_name;      /* a copy, because a call may outlast its user */
    Prometheus *metrics;  /* the page so far, or NULL */
    char *token;          /* of a WebSocket */
    GQueue subscriptions;
    uint64_t last_event; /* the id of the last one that was sent */
    uint64_t until;      /* the present watch sends no event beyond this id */
    bool needs_leader;   /* for the newest id, since this node may lag behind */
} GatewayClient;

/* Returns a message, or NULL with the reason in Gateway.error. */
void *gateway_read(Gateway *gateway, const ProtobufCMessageDescriptor *type,
                   Slice json);
/* The result of these two is valid until one of them is called again. */
Slice gateway_json(Gateway *gateway, const ProtobufCMessageDescriptor *type,
                   void *message);
Slice gateway_failure(Gateway *gateway, const char *code, const char *text);
/* Begins a FrontDone. It frees the results of gateway_read(). */
void gateway_enter(Gateway *gateway, Effects *fx);

/* Gives @own its defaults, and fills in the keys that point into it. */
#define GATEWAY_KEYS 9u
void gateway_keys(ConfigKey *keys, GatewaySettings *own);
bool gateway_configure(void *self, const char *config, GString *rest,
                       char *error, size_t error_size);
/* Counts a request. Returns false if the tenant has exceeded its rate. */
bool gateway_allow_request(GatewayClient *client);
/* Returns NULL if the password is wrong. If it was wrong too often, does not
 * check it, and sets @locked. */
const GatewayUser *gateway_login(Gateway *gateway, const char *name,
                                 const char *password, bool *locked);
/* Returns the answer to a login. */
Slice gateway_grant(Gateway *gateway, const GatewayUser *user);
/* Returns the user of a valid @token, or NULL. If no users are configured,
 * returns Gateway.anybody. Users are valid until the end of the step. */
const GatewayUser *gateway_verify(Gateway *gateway, const char *token);
/* Returns the request of @user for @operation, or for the metrics if that is
 * NULL. It has the permissions of the role. If there are no users, the host's
 * rules count. */
PermitRequest gateway_permit(const GatewayClient *client,
                             const GatewayUser *user,
                             const CatalogOperation *operation);
/* Returns true if a page of another site may have sent @request. */
bool gateway_is_foreign(const Gateway *gateway, const WebRequest *request);

/* The functions of WebHandler for subscriptions. */
void gateway_on_message(void *client, Slice text);
void gateway_on_pong(void *client);
void gateway_unsubscribe_all(GatewayClient *client);

/* Answers GET /metrics. */
void gateway_metrics(GatewayClient *client);

#endif
