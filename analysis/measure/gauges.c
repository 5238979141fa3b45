/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Single samples are kept only of gauges whose percentiles a threshold asks for.
 *
 * Every series has one open window; when a sample falls into a later one it is closed and appended
 * to `cells`. So a sample costs a look at its series and a few additions, and a series that is
 * silent costs nothing. Sums are integers and saturate. */
#include "analysis/measure/gauges.h"

#include "analysis/measure/gauge_summary.h"
#include "analysis/measure/measure.h"
#include "sim/base/base.h"
#include "sim/base/hash.h"
#include "sim/base/time.h"
#include "sim/base/units.h"

#include <stdlib.h>
#include <string.h>

struct gauge_series {
    char name[RESULT_NAME_SIZE];
    uint32_t node;
    bool is_counter;
    bool is_open;
    bool is_sampled;
    struct result_gauge_window open;
};

/* One value as it was shown. */
struct gauge_sample {
    int64_t time_ns;
    int64_t value;
    uint32_t gauge;
};

#define SAMPLES_MAX (UINT32_C(1) << 27)
#define WANTED_MAX  64
#define SERIES_MAX  (UINT32_C(64) * NODE_SET_MAX)
#define CELLS_MAX   (UINT32_C(1) << 24)
#define ROW_NONE    UINT32_MAX /* a series that the result has not by itself */
#define CELLS_MANY  (1 << 17)  /* of one gauge of all nodes of a large world */

void gauges_init(struct gauges *gauges)
{
    ASSERT(gauges != NULL);
    *gauges = (struct gauges){0};
    vec_init(&gauges->series, sizeof(struct gauge_series), SERIES_MAX);
    map_init(&gauges->places);
    vec_init(&gauges->wanted, sizeof(const char *), WANTED_MAX);
    vec_init(&gauges->samples, sizeof(struct gauge_sample), SAMPLES_MAX);
    vec_init(&gauges->cells, sizeof(struct result_gauge_window), CELLS_MAX);
}

void gauges_release(struct gauges *gauges)
{
    ASSERT(gauges != NULL);
    vec_release(&gauges->series);
    map_release(&gauges->places);
    vec_release(&gauges->cells);
    vec_release(&gauges->wanted);
    vec_release(&gauges->samples);
}

void gauges_begin(struct gauges *gauges, int64_t window_ns, int64_t limit_ns, uint32_t nodes)
{
    ASSERT(window_ns > 0);
    gauges->window_ns = window_ns;
    while (limit_ns / gauges->window_ns >= RESULT_WINDOWS_MAX) {
        gauges->window_ns *= 2;
    }
    while (nodes > GAUGE_SUMMARY_NODES && limit_ns / gauges->window_ns > CELLS_MANY / nodes) {
        gauges->window_ns *= 2;
    }
    gauges->dropped = 0;
    gauges->last = 0;
    vec_clear(&gauges->series);
    map_clear(&gauges->places);
    vec_clear(&gauges->cells);
    vec_clear(&gauges->wanted);
    vec_clear(&gauges->samples);
}

void gauges_want(struct gauges *gauges, const char *name)
{
    if (gauges->wanted.count < WANTED_MAX) {
        vec_append(&gauges->wanted, &name);
    }
}

static bool is_wanted(const struct gauges *gauges, const char *name)
{
    for (uint32_t i = 0; i < gauges->wanted.count; i++) {
        if (strcmp(*(const char **)vec_at(&gauges->wanted, i), name) == 0) {
            return true;
        }
    }
    return false;
}

static uint64_t key_of(const struct sq_seen *seen, const char *name)
{
    return hash_mix(hash_mix(seen->node, seen->what), hash_text(name));
}

/* Its place among the series, where it gets one when it is new: results keep the beginning of a
 * name, so some texts share one. */
static uint64_t place_of(struct gauges *gauges, const struct sq_seen *seen)
{
    char name[RESULT_NAME_SIZE];
    result_copy_text(name, sizeof(name), seen->text);
    const uint64_t key = key_of(seen, name);
    const uint64_t *known = map_find(&gauges->places, key);
    if (known != NULL) {
        return *known;
    }
    const uint64_t place = gauges->series.count < SERIES_MAX ? gauges->series.count : SERIES_MAX;
    if (place < SERIES_MAX) {
        struct gauge_series *made = vec_push(&gauges->series);
        memcpy(made->name, name, sizeof(name));
        made->node = seen->node;
        made->is_counter = seen->what == SQ_SEE_COUNTER;
        made->is_sampled = !made->is_counter && is_wanted(gauges, name);
    }
    map_put(&gauges->places, key, place);
    return place;
}

/* Mostly it is the one that has shown something before. */
static struct gauge_series *find_last(const struct gauges *gauges, const struct sq_seen *seen)
{
    struct gauge_series *last =
        gauges->series.count > 0 ? vec_at(&gauges->series, gauges->last) : NULL;
    const bool is_same = last != NULL && last->node == seen->node &&
                         last->is_counter == (seen->what == SQ_SEE_COUNTER) &&
                         strcmp(last->name, seen->text) == 0;
    return is_same ? last : NULL;
}

static struct gauge_series *find(struct gauges *gauges, const struct sq_seen *seen)
{
    struct gauge_series *last = find_last(gauges, seen);
    if (last != NULL) {
        return last;
    }
    const uint64_t key = key_of(seen, seen->text);
    const uint64_t *known = map_find(&gauges->places, key);
    const uint64_t place = known != NULL ? *known : place_of(gauges, seen);
    if (known == NULL) {
        map_put(&gauges->places, key, place);
    }
    if (place == SERIES_MAX) {
        gauges->dropped++;
        return NULL;
    }
    gauges->last = (uint32_t)place;
    return vec_at(&gauges->series, gauges->last);
}

static void close_window(struct gauges *gauges, struct gauge_series *series)
{
    if (series->is_open && gauges->cells.count < CELLS_MAX) {
        vec_append(&gauges->cells, &series->open);
    }
    series->is_open = false;
}

void gauges_on_seen(struct gauges *gauges, const struct sq_seen *seen)
{
    ASSERT(seen->what == SQ_SEE_GAUGE || seen->what == SQ_SEE_COUNTER);
    if (seen->text == NULL || seen->text[0] == '\0') {
        return;
    }
    struct gauge_series *series = find(gauges, seen);
    if (series == NULL) {
        return;
    }
    const int64_t value = seen->a > INT64_MAX ? INT64_MAX : (int64_t)seen->a;
    const int64_t start_ns = seen->time - seen->time % gauges->window_ns;
    if (series->is_open && series->open.t_ns != start_ns) {
        close_window(gauges, series);
    }
    if (!series->is_open) {
        uint32_t index = (uint32_t)(series - (struct gauge_series *)gauges->series.items);
        series->open =
            (struct result_gauge_window){.gauge = index, .t_ns = start_ns, .minimum = INT64_MAX};
        series->open.maximum = INT64_MIN;
        series->is_open = true;
    }
    if (series->is_sampled && gauges->samples.count < SAMPLES_MAX) {
        struct gauge_sample *sample = vec_push(&gauges->samples);
        *sample = (struct gauge_sample){seen->time, value, series->open.gauge};
    }
    struct result_gauge_window *open = &series->open;
    open->count++;
    open->sum = time_add(open->sum, value);
    open->minimum = value < open->minimum ? value : open->minimum;
    open->maximum = value > open->maximum ? value : open->maximum;
    open->last = value;
    open->last_ns = seen->time;
}

void gauges_finish(struct gauges *gauges)
{
    for (uint32_t i = 0; i < gauges->series.count; i++) {
        close_window(gauges, vec_at(&gauges->series, i));
    }
}

/* Is what series number `index` showed at t_ns asked about? */
static bool is_meant(const struct gauges *gauges, const struct gauges_question *question,
                     uint32_t index, int64_t t_ns)
{
    const struct gauge_series *series = vec_at(&gauges->series, index);
    const struct spec_gauge *gauge = question->gauge;
    return series->is_counter == question->is_counter && strcmp(series->name, gauge->name) == 0 &&
           t_ns >= gauge->from_ns && t_ns < gauge->until_ns &&
           (gauge->node == NULL || strcmp(question->nodes[series->node].name, gauge->node) == 0);
}

/* Nearest rank, as for latencies. */
static bool percentile(const struct gauges *gauges, const struct gauges_question *question,
                       double *value)
{
    const bool is_median = question->aggregation == THRESHOLD_MED;
    const uint64_t milli = is_median ? 50000 : question->percentile_milli;
    struct vec values;
    vec_init(&values, sizeof(int64_t), SAMPLES_MAX);
    for (uint32_t i = 0; i < gauges->samples.count; i++) {
        const struct gauge_sample *sample = vec_at(&gauges->samples, i);
        if (is_meant(gauges, question, sample->gauge, sample->time_ns)) {
            vec_append(&values, &sample->value);
        }
    }
    const uint32_t count = values.count;
    if (count > 0) {
        const uint64_t rank = (count * milli + 99999) / 100000;
        vec_sort(&values, compare_i64);
        *value = (double)*(const int64_t *)vec_at(&values, (uint32_t)(rank > 0 ? rank - 1 : 0));
    }
    vec_release(&values);
    return count > 0;
}

bool gauges_value(const struct gauges *gauges, const struct gauges_question *question,
                  double *value)
{
    const struct spec_gauge *gauge = question->gauge;
    struct result_gauge_window all = {
        .minimum = INT64_MAX, .maximum = INT64_MIN, .last_ns = INT64_MIN};
    if (question->aggregation == THRESHOLD_MED || question->aggregation == THRESHOLD_PERCENTILE) {
        return percentile(gauges, question, value);
    }
    for (uint32_t i = 0; i < gauges->cells.count; i++) {
        const struct result_gauge_window *cell = vec_at(&gauges->cells, i);
        if (!is_meant(gauges, question, cell->gauge, cell->t_ns)) {
            continue;
        }
        all.count += cell->count;
        all.sum = time_add(all.sum, cell->sum);
        all.minimum = cell->minimum < all.minimum ? cell->minimum : all.minimum;
        all.maximum = cell->maximum > all.maximum ? cell->maximum : all.maximum;
        if (cell->last_ns >= all.last_ns) {
            all.last = cell->last;
            all.last_ns = cell->last_ns;
        }
    }
    int64_t until_ns = gauge->until_ns < question->end_ns ? gauge->until_ns : question->end_ns;
    double seconds = (double)(until_ns - gauge->from_ns) / 1e9;
    switch (question->aggregation) {
    case THRESHOLD_AVG:
        *value = (double)all.sum / (double)(all.count > 0 ? all.count : 1);
        break;
    case THRESHOLD_MIN:
        *value = (double)all.minimum;
        break;
    case THRESHOLD_MAX:
        *value = (double)all.maximum;
        break;
    case THRESHOLD_LAST:
        *value = (double)all.last;
        break;
    case THRESHOLD_COUNT: /* nothing counted is 0, and no lack of evidence */
        *value = (double)all.sum;
        return true;
    case THRESHOLD_RATE:
        *value = seconds > 0 ? (double)all.sum / seconds : 0;
        return seconds > 0;
    case THRESHOLD_MED:
    case THRESHOLD_PERCENTILE:
    case THRESHOLD_VALUE:
        UNREACHABLE();
    }
    return all.count > 0;
}

static int compare_cells(const void *left, const void *right)
{
    const struct result_gauge_window *a = left;
    const struct result_gauge_window *b = right;
    if (a->gauge != b->gauge) {
        return a->gauge < b->gauge ? -1 : 1;
    }
    return a->t_ns < b->t_ns ? -1 : a->t_ns > b->t_ns;
}

/* The nodes that show what this series shows. */
static uint32_t count_nodes(const struct gauges *gauges, const struct gauge_series *like)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < gauges->series.count; i++) {
        const struct gauge_series *series = vec_at(&gauges->series, i);
        count += series->is_counter == like->is_counter && strcmp(series->name, like->name) == 0;
    }
    return count;
}

static int compare_times(const void *left, const void *right)
{
    const struct result_gauge_window *a = left;
    const struct result_gauge_window *b = right;
    return a->t_ns < b->t_ns ? -1 : a->t_ns > b->t_ns;
}

/* All series of this name and kind; `rows` says of each that it is done. */
static void export_crowd(const struct gauges *gauges, const struct gauge_series *like,
                         uint32_t *rows, struct run_result *result)
{
    struct gauge_summary crowd = {
        .gauge = {.is_counter = like->is_counter, .window_ns = gauges->window_ns}};
    uint32_t *members = calloc(gauges->series.count, sizeof(*members)); /* 0: is none */
    ASSERT(members != NULL);
    memcpy(crowd.gauge.name, like->name, sizeof(crowd.gauge.name));
    for (uint32_t i = 0; i < gauges->series.count; i++) {
        const struct gauge_series *series = vec_at(&gauges->series, i);
        if (series->is_counter == like->is_counter && strcmp(series->name, like->name) == 0) {
            members[i] = ++crowd.nodes;
            rows[i] = ROW_NONE;
        }
    }
    vec_init(&crowd.windows, sizeof(struct result_gauge_window), CELLS_MAX);
    for (uint32_t i = 0; i < gauges->cells.count; i++) {
        const struct result_gauge_window *cell = vec_at(&gauges->cells, i);
        if (members[cell->gauge] > 0) {
            struct result_gauge_window *window = vec_push(&crowd.windows);
            *window = *cell;
            window->gauge = members[cell->gauge] - 1;
        }
    }
    vec_sort(&crowd.windows, compare_times);
    gauge_summary_export(&crowd, result);
    vec_release(&crowd.windows);
    free(members);
}

void gauges_export(const struct gauges *gauges, const struct sq_node_info *nodes,
                   struct run_result *result)
{
    ASSERT(result->gauges.count == 0);
    uint32_t *rows = calloc((size_t)gauges->series.count + 1, sizeof(*rows)); /* 0: none yet */
    ASSERT(rows != NULL);
    for (uint32_t i = 0; i < gauges->series.count; i++) {
        const struct gauge_series *series = vec_at(&gauges->series, i);
        const uint32_t room = RESULT_GAUGES_MAX - result->gauges.count;
        const bool is_crowd = rows[i] != ROW_NONE && gauges->series.count > GAUGE_SUMMARY_NODES &&
                              count_nodes(gauges, series) > GAUGE_SUMMARY_NODES;
        if (is_crowd && room >= GAUGE_SUMMARY_ROWS) {
            export_crowd(gauges, series, rows, result);
        }
        if (rows[i] == ROW_NONE || is_crowd || room == 0) {
            rows[i] = ROW_NONE;
            continue;
        }
        struct result_gauge *row = vec_push(&result->gauges);
        memcpy(row->name, series->name, sizeof(row->name));
        result_copy_text(row->node, sizeof(row->node), nodes[series->node].name);
        row->is_counter = series->is_counter;
        row->window_ns = gauges->window_ns;
        rows[i] = result->gauges.count;
    }
    for (uint32_t i = 0; i < gauges->cells.count; i++) {
        const struct result_gauge_window *cell = vec_at(&gauges->cells, i);
        const uint32_t row = rows[cell->gauge];
        if (row != ROW_NONE && result->gauge_windows.count < RESULT_GAUGE_WINDOWS_MAX) {
            struct result_gauge_window *window = vec_push(&result->gauge_windows);
            *window = *cell;
            window->gauge = row - 1;
        }
    }
    free(rows);
    vec_sort(&result->gauge_windows, compare_cells);
}

/* ------------------------------------------------------------ measure */

/* Of all counters that are named like this, in all nodes. Not there: nobody counted any. */
#define CONFLICTS ".conflicts"

static void add_conflicts(const struct gauges *gauges, struct run_result *result)
{
    int64_t sum = 0;
    for (uint32_t i = 0; i < gauges->cells.count; i++) {
        const struct result_gauge_window *cell = vec_at(&gauges->cells, i);
        const struct gauge_series *series = vec_at(&gauges->series, cell->gauge);
        const size_t size = strlen(series->name);
        if (series->is_counter && size >= sizeof(CONFLICTS) &&
            strcmp(series->name + size + 1 - sizeof(CONFLICTS), CONFLICTS) == 0) {
            sum = time_add(sum, cell->sum);
        }
    }
    if (sum > 0) {
        result_add_metric(result, "conflicts", (double)sum);
    }
}

static bool begin(struct measure *measure)
{
    const struct run_spec *spec = measure->run->spec;
    for (uint32_t i = 0; i < spec->threshold_count; i++) {
        const struct spec_threshold *asked = &spec->thresholds[i];
        const enum threshold_aggregation aggregation = asked->limit.aggregation;
        if (asked->gauge.name != NULL &&
            (aggregation == THRESHOLD_MED || aggregation == THRESHOLD_PERCENTILE)) {
            gauges_want(&measure->run->gauges, asked->gauge.name);
        }
    }
    return true;
}

static void finish(struct measure *measure, sq_time now, struct run_result *result)
{
    const struct run_spec *spec = measure->run->spec;
    for (uint32_t i = 0; i < spec->threshold_count; i++) {
        const struct spec_threshold *asked = &spec->thresholds[i];
        if (asked->gauge.name == NULL || asked->is_elsewhere) {
            continue;
        }
        const struct gauges_question question = {
            .gauge = &asked->gauge,
            .is_counter = asked->limit.metric == THRESHOLD_COUNTER,
            .aggregation = asked->limit.aggregation,
            .percentile_milli = asked->limit.percentile_milli,
            .nodes = measure->run->nodes,
            .end_ns = now < spec->limit_ns ? now : spec->limit_ns,
        };
        char name[RESULT_METRIC_SIZE];
        double value = 0;
        threshold_metric_name(&asked->limit, asked->text, name, sizeof(name));
        if (gauges_value(&measure->run->gauges, &question, &value)) {
            result_add_metric(result, name, value);
        }
    }
    add_conflicts(&measure->run->gauges, result);
}

/* Thresholds on gauges and counters, and conflicts whether somebody asks for them or not. */
const struct measure_ops measure_shown = {.begin = begin, .finish = finish};
