/* SPDX-License-Identifier: Apache-2.0 */
/* As much of HTTP/1.1 (RFC 9112) as monitoring needs. */
#include "nodes/broker/broker_http.h"

#include "nodes/broker/broker_metrics.h"

#define REQUEST_MAX 16384u

/* Writes the @body for a request with these @words. Returns the status. */
static const char *
answer(Broker *broker, char **words, GString *body)
{
    const char *trouble;

    if (g_strv_length(words) < 3 ||
        (strcmp(words[0], "GET") != 0 && strcmp(words[0], "HEAD") != 0)) {
        g_string_append(body, "expected GET /metrics or GET /health\n");
        return "400 Bad Request";
    }
    if (strcmp(words[1], "/metrics") == 0) {
        broker_metrics_write(broker, body);
        return "200 OK";
    }
    if (strcmp(words[1], "/health") != 0) {
        g_string_append(body, "expected /metrics or /health\n");
        return "404 Not Found";
    }
    trouble = broker_trouble(broker);
    g_string_append_printf(body, "%s\n", trouble != NULL ? trouble : "ok");
    return trouble != NULL ? "503 Service Unavailable" : "200 OK";
}

bool
broker_http(BrokerClient *client, Slice bytes)
{
    Turn *turn = &client->broker->turn;
    GString *request = client->http;
    g_autoptr(GString) body = g_string_new(NULL);
    g_auto(GStrv) words = NULL;
    const char *status;
    Slice parts[2];

    g_string_append_len(request, (const char *)bytes.data,
                        (gssize)MIN(bytes.size, REQUEST_MAX));
    if (strstr(request->str, "\n\r\n") == NULL &&
        strstr(request->str, "\n\n") == NULL && request->len < REQUEST_MAX &&
        strlen(request->str) == request->len) {
        return false;
    }
    words = g_strsplit_set(request->str, " ?", 3);
    status = answer(client->broker, words, body);
    parts[0] =
        slice_text(turn_text(turn,
                             "HTTP/1.1 %s\r\n"
                             "Content-Type: text/plain; version=0.0.4\r\n"
                             "Content-Length: %zu\r\n"
                             "Connection: close\r\n\r\n",
                             status, body->len));
    parts[1] = turn_keep(turn, slice_of(body->str, body->len));
    effects_send(turn->fx, client->link, link_channel(client->link), parts,
                 g_str_has_prefix(request->str, "HEAD ") ? 1 : 2);
    return true;
}
