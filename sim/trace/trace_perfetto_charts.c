/* SPDX-License-Identifier: Apache-2.0 */
/* Charts as tracks. Slices of one track must nest, so spans that overlap get
 * several tracks with the name of their lane. The viewer shows these as one. */
#include "sim/trace/trace_perfetto_private.h"

typedef struct Layer {
    uint64_t track;
    SimTime free_from;
} Layer;

typedef struct ChartTracks {
    PerfettoWriter *writer;
    uint64_t chart, group; /* the current tracks */
    uint64_t counter;      /* of the current lane, or 0 */
    const char *lane;
    GArray *layers; /* Layer: of the current lane */
} ChartTracks;

/* Describes a track for row @index, and returns its uuid. */
static uint64_t
add_track(const ChartTracks *tracks, unsigned index, uint64_t parent,
          const char *name, bool counter)
{
    bool top = parent == trace_perfetto_uuid(TRACK_RUN, 0);
    PerfettoTrack track = {.uuid = trace_perfetto_uuid(TRACK_CHART, index),
                           .parent = parent,
                           .name = name,
                           .counter = counter,
                           .rank = top ? TRACK_HOST * TRACK_RANKS : index};

    perfetto_writer_track(tracks->writer, &track);
    return track.uuid;
}

/* Returns a track of the current lane that has room for @row. */
static uint64_t
free_track(ChartTracks *tracks, unsigned index, const ChartRow *row)
{
    Layer fresh = {.free_from = row->end};

    for (unsigned i = 0; i < tracks->layers->len; i++) {
        Layer *layer = &g_array_index(tracks->layers, Layer, i);

        if (layer->free_from <= row->start) {
            layer->free_from = row->end;
            return layer->track;
        }
    }
    fresh.track = add_track(tracks, index, tracks->group, tracks->lane, false);
    g_array_append_val(tracks->layers, fresh);
    return fresh.track;
}

static void
add_event(ChartTracks *tracks, unsigned index, const ChartRow *row)
{
    g_autofree char *name =
        g_strconcat(row->meaning,
                    row->meaning[0] != '\0' && row->text[0] != '\0' ? ": " : "",
                    row->text, NULL);
    PerfettoEvent event = {.at = row->start,
                           .track = free_track(tracks, index, row),
                           .type = row->end > row->start ? PERFETTO_SLICE_BEGIN
                                                         : PERFETTO_INSTANT,
                           .category = "chart",
                           .name = name};

    perfetto_writer_event(tracks->writer, &event);
    if (row->end > row->start) {
        event = (PerfettoEvent){
            .at = row->end, .track = event.track, .type = PERFETTO_SLICE_END};
        perfetto_writer_event(tracks->writer, &event);
    }
}

static void
add_level(ChartTracks *tracks, unsigned index, const ChartRow *row)
{
    PerfettoEvent event = {.at = row->start,
                           .type = PERFETTO_COUNTER,
                           .value = g_ascii_strtoll(row->text, NULL, 10)};

    if (tracks->counter == 0) {
        tracks->counter =
            add_track(tracks, index, tracks->group, tracks->lane, true);
    }
    event.track = tracks->counter;
    perfetto_writer_event(tracks->writer, &event);
}

void
trace_perfetto_charts(TracePerfetto *perfetto, const Charts *charts)
{
    g_autoptr(GArray) layers = g_array_new(FALSE, FALSE, sizeof(Layer));
    ChartTracks tracks = {.writer = perfetto->writer, .layers = layers};

    for (unsigned i = 0; i < charts->rows->len; i++) {
        const ChartRow *row = charts_row(charts, i);

        if (row->look == CHART_TITLE) {
            tracks.chart = tracks.group =
                add_track(&tracks, i, trace_perfetto_uuid(TRACK_RUN, 0),
                          row->text, false);
        } else if (row->look == CHART_GROUP) {
            tracks.group =
                add_track(&tracks, i, tracks.chart, row->text, false);
        } else if (row->look <= CHART_NOTE) {
            tracks.lane = row->look == CHART_LANE ? row->text : "notes";
            g_array_set_size(layers, 0);
            tracks.counter = 0;
        }
        if (row->look == CHART_LEVEL) {
            add_level(&tracks, i, row);
        } else if (row->look >= CHART_NOTE && row->look != CHART_SCALE &&
                   row->look != CHART_SHADE) {
            add_event(&tracks, i, row);
        }
    }
}
