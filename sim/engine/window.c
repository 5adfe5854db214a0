/* SPDX-License-Identifier: Apache-2.0 */
/* A window takes its events from the queue and groups them by cell. Workers run
 * the cells, and a second queue sorts their records. */
#include "sim/engine/window.h"

/* All records of a window are kept until its end. This limits their memory. */
#define EVENTS_ENOUGH 1024u

/* What a worker lends to the cell that it runs, and what the cells leave. */
typedef struct Lane {
    Queue *queue;       /* the events of this cell */
    GArray *outbox;     /* Event, for later windows */
    GPtrArray *outputs; /* CellOutput; the first `used` have records */
    unsigned used;
    uint64_t event_count;
    char gap[64]; /* two lanes never share a cache line */
} Lane;

struct Window {
    CellWorld *shared;
    Queue *queue;
    Workers *workers;
    SimTime end;
    Lane *lanes; /* by worker */
    unsigned lane_count;
    GArray **due; /* by cell: Event, taken from the queue */
    NodeId *busy; /* the cells that have such events */
    unsigned busy_count;
    unsigned taken;    /* atomic: how many of them have a worker */
    Queue *order;      /* an event for each record; data = CellOutput */
    CellOutput *shown; /* of the record that the caller has, or NULL */
};

static void gather(Window *window);
static void add_due(Window *window, const Event *event);
static void run_cells(Window *window, WindowMode mode);
static void run_own(void *user, unsigned worker);
static void run_any(void *user, unsigned worker);
static void run_cell(Window *window, Lane *lane, NodeId id);
static uint64_t collect(Window *window, Lane *lane);

uint64_t
window_run(Window *window, SimTime end, WindowMode mode)
{
    uint64_t count = 0;

    window->end = end;
    gather(window);
    run_cells(window, mode);
    for (unsigned i = 0; i < window->lane_count; i++) {
        count += collect(window, &window->lanes[i]);
    }
    return count;
}

Record *
window_next(Window *window)
{
    Event event;

    g_clear_pointer(&window->shown, cell_output_reset);
    if (!queue_pop(window->order, &event)) {
        return NULL;
    }
    window->shown = event.data;
    return &window->shown->record;
}

/* Takes the events of the window from the queue. The window may end early, but
 * never between two events of the same time: the world comes first then. */
static void
gather(Window *window)
{
    unsigned count = 0;
    Event event;

    window->busy_count = 0;
    while (queue_pop_before(window->queue, window->end, &event)) {
        if (event_cell(&event) == 0) {
            queue_push(window->queue, &event);
            window->end = event_at(&event);
            return;
        }
        add_due(window, &event);
        if (++count == EVENTS_ENOUGH) {
            window->end = event_at(&event) + 1;
        }
    }
}

static void
add_due(Window *window, const Event *event)
{
    GArray *due = window->due[event_cell(event)];

    g_assert(event_cell(event) != 0 && event_at(event) < window->end);
    if (due->len == 0) {
        window->busy[window->busy_count++] = event_cell(event);
    }
    g_array_append_val(due, *event);
}

static void
run_cells(Window *window, WindowMode mode)
{
    NodeId *busy = window->busy;
    uint64_t owners = 0;

    if (mode == WINDOW_ALONE) {
        for (unsigned i = 0; i < window->busy_count; i++) {
            run_cell(window, &window->lanes[0], busy[i]);
        }
        return;
    }
    if (mode == WINDOW_FIXED) {
        for (unsigned i = 0; i < window->busy_count; i++) {
            owners |= (uint64_t)1 << (busy[i] - 1) % window->lane_count;
        }
        workers_run(window->workers, run_own, window, owners);
        return;
    }
    /* The busiest cell begins, so that the workers end close together. */
    for (unsigned i = 1; i < window->busy_count; i++) {
        NodeId id = busy[i];

        if (window->due[id]->len > window->due[busy[0]]->len) {
            busy[i] = busy[0];
            busy[0] = id;
        }
    }
    window->taken = 0;
    workers_share(window->workers, run_any, window, window->busy_count);
}

static void
run_own(void *user, unsigned worker)
{
    Window *window = user;

    for (unsigned i = 0; i < window->busy_count; i++) {
        if ((window->busy[i] - 1) % window->lane_count == worker) {
            run_cell(window, &window->lanes[worker], window->busy[i]);
        }
    }
}

static void
run_any(void *user, unsigned worker)
{
    Window *window = user;
    unsigned next;

    while ((next = __atomic_fetch_add(&window->taken, 1, __ATOMIC_RELAXED)) <
           window->busy_count) {
        run_cell(window, &window->lanes[worker], window->busy[next]);
    }
}

/* Runs one cell to the end of the window. */
static void
run_cell(Window *window, Lane *lane, NodeId id)
{
    Cell *cell = window->shared->cells[id];
    GArray *due = window->due[id];
    SimTime end = window->end;
    Event event;

    for (unsigned i = 0; i < due->len; i++) {
        queue_push(lane->queue, &g_array_index(due, Event, i));
    }
    g_array_set_size(due, 0);
    cell->queue = lane->queue;
    cell->outbox = lane->outbox;
    while (queue_pop_before(lane->queue, end, &event)) {
        if (lane->used == lane->outputs->len) {
            g_ptr_array_add(lane->outputs, cell_output_new());
        }
        cell->out = lane->outputs->pdata[lane->used];
        lane->event_count++;
        cell_look_ahead(cell, &event, end);
        if (cell_handle(cell, &event)) {
            cell_output_keep(cell->out);
            lane->used++;
        } else {
            cell_forget(cell);
        }
    }
    while (queue_pop(lane->queue, &event)) {
        g_array_append_val(lane->outbox, event);
    }
    cell->queue = window->queue;
    cell->outbox = NULL;
    cell->out = window->shared->output;
}

/* Queues the new events and the records of @lane. Returns how many events it
 * has handled. */
static uint64_t
collect(Window *window, Lane *lane)
{
    uint64_t count = lane->event_count;

    for (unsigned i = 0; i < lane->outbox->len; i++) {
        const Event *event = &g_array_index(lane->outbox, Event, i);

        g_assert(event_at(event) >= window->end);
        queue_push(window->queue, event);
    }
    for (unsigned i = 0; i < lane->used; i++) {
        CellOutput *out = lane->outputs->pdata[i];
        Event place = out->event;

        place.data = out;
        queue_push(window->order, &place);
    }
    g_array_set_size(lane->outbox, 0);
    lane->used = 0;
    lane->event_count = 0;
    return count;
}

Window *
window_new(CellWorld *shared, Queue *queue, Workers *workers)
{
    Window *window = g_new(Window, 1);
    unsigned lanes = workers_count(workers);

    *window = (Window){.shared = shared,
                       .queue = queue,
                       .workers = workers,
                       .lanes = g_new0(Lane, lanes),
                       .lane_count = lanes,
                       .due = g_new0(GArray *, shared->host_count + 1),
                       .busy = g_new(NodeId, shared->host_count),
                       .order = queue_new()};
    for (unsigned i = 0; i < lanes; i++) {
        Lane *lane = &window->lanes[i];

        lane->queue = queue_new();
        lane->outbox = g_array_new(FALSE, FALSE, sizeof(Event));
        lane->outputs =
            g_ptr_array_new_with_free_func((GDestroyNotify)cell_output_free);
    }
    for (NodeId id = 1; id <= shared->host_count; id++) {
        window->due[id] = g_array_new(FALSE, FALSE, sizeof(Event));
    }
    return window;
}

void
window_free(Window *window)
{
    for (unsigned i = 0; i < window->lane_count; i++) {
        queue_free(window->lanes[i].queue);
        g_array_unref(window->lanes[i].outbox);
        g_ptr_array_unref(window->lanes[i].outputs);
    }
    for (NodeId id = 1; id <= window->shared->host_count; id++) {
        g_array_unref(window->due[id]);
    }
    queue_free(window->order);
    g_free(window->lanes);
    g_free(window->due);
    g_free(window->busy);
    g_free(window);
}
