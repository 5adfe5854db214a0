/* SPDX-License-Identifier: Apache-2.0 */
/* As much of HTTP/1.1 (RFC 9112) as monitoring needs. */
#include "nodes/broker/broker_http.h"

#include "nodes/broker/broker_client.h"
#include "nodes/broker/broker_metrics.h"

#define REQUEST_MAX 16384u

/* The first of the @parts gets the header. The others have @size bytes. */
static void
answer(BrokerClient *client, const char *status, Slice *parts, unsigned count,
       size_t size)
{
    Turn *turn = &client->broker->turn;

    parts[0] =
        slice_text(turn_text(turn,
                             "HTTP/1.1 %s\r\n"
                             "Content-Type: text/plain; version=0.0.4\r\n"
                             "Content-Length: %zu\r\n"
                             "Connection: close\r\n\r\n",
                             status, size));
    effects_send(turn->fx, client->link, link_channel(client->link), parts,
                 g_str_has_prefix(client->http->str, "HEAD ") ? 1 : count);
    broker_client_close(client, 0);
}

static void
answer_line(BrokerClient *client, const char *status, const char *line)
{
    Slice parts[2] = {
        [1] = slice_text(turn_text(&client->broker->turn, "%s\n", line))};

    answer(client, status, parts, 2, parts[1].size);
}

/* Clients share a page, but none gets one that was begun before it asked. */
void
broker_http_work(Broker *broker)
{
    BrokerClient *client;

    if (broker->page_clients.length == 0) {
        g_clear_pointer(&broker->page, broker_metrics_free);
        while ((client = g_queue_peek_head(&broker->next_page_clients))) {
            broker_seat(&client->blocked, &broker->page_clients);
        }
    }
    if (broker->page == NULL && broker->page_clients.length > 0) {
        broker->page = broker_metrics_new(broker);
    }
    if (broker->page != NULL && broker_metrics_write(broker->page)) {
        g_autoptr(GArray) parts = g_array_new(false, true, sizeof(Slice));
        size_t size =
            broker_metrics_parts(broker->page, g_array_set_size(parts, 1));

        while ((client = g_queue_peek_head(&broker->page_clients)) != NULL) {
            answer(client, "200 OK", &g_array_index(parts, Slice, 0),
                   parts->len, size);
        }
        g_clear_pointer(&broker->page, broker_metrics_free);
    }
}

static void
ask_for_metrics(BrokerClient *client)
{
    Broker *broker = client->broker;

    broker_seat(&client->blocked, &broker->next_page_clients);
    if (broker->page == NULL) {
        broker_http_work(broker);
    }
    /* If the client ends its own direction, that must not end the link. */
    if (!client->closed) {
        client->paused = true;
        effects_pause(broker->turn.fx, client->link, true);
    }
}

void
broker_http(BrokerClient *client, Slice bytes)
{
    GString *request = client->http;
    g_auto(GStrv) words = NULL;
    const char *trouble;

    if (client->paused) {
        return;
    }
    g_string_append_len(request, (const char *)bytes.data,
                        (gssize)MIN(bytes.size, REQUEST_MAX));
    if (strstr(request->str, "\n\r\n") == NULL &&
        strstr(request->str, "\n\n") == NULL && request->len < REQUEST_MAX &&
        strlen(request->str) == request->len) {
        return;
    }
    words = g_strsplit_set(request->str, " ?", 3);
    if (g_strv_length(words) < 3 ||
        (strcmp(words[0], "GET") != 0 && strcmp(words[0], "HEAD") != 0)) {
        answer_line(client, "400 Bad Request",
                    "expected GET /metrics or GET /health");
    } else if (strcmp(words[1], "/metrics") == 0) {
        ask_for_metrics(client);
    } else if (strcmp(words[1], "/health") != 0) {
        answer_line(client, "404 Not Found", "expected /metrics or /health");
    } else if ((trouble = broker_trouble(client->broker)) != NULL) {
        answer_line(client, "503 Service Unavailable", trouble);
    } else {
        answer_line(client, "200 OK", "ok");
    }
}
