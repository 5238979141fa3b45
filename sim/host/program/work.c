/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/host/program/work.h"

#include "sim/base/hash.h"
#include "sim/base/map.h"
#include "sim/base/order.h"
#include "sim/base/units.h"
#include "sim/host/node.h"
#include "sim/host/program/recurring.h"
#include "sim/spec/replicas.h"

#include <stdio.h>

#define POINT_NS        (100 * NS_PER_MS) /* closer events share a point */
#define LINE_SHAPES_MAX 2048              /* of a node, whose lines may hold random words */

struct node_lines {
    uint32_t shape_count;
    uint32_t last; /* 1 + the index of the latest line's series; 0: none */
    int64_t last_ns;
};

struct work_log {
    struct vec series;
    struct map indexes;
    bool has_only_lag; /* which costs nothing until the final reads */
    struct node_lines nodes[];
};

void work_begin(struct world *world)
{
    const struct run_spec *spec = world->spec;
    ASSERT(world->work == NULL);
    const bool has_all_work =
        spec->metastability.is_asked || (spec->mix != NULL && spec->outage == NULL);
    if (world->services != NULL && (has_all_work || spec_examines_replicas(spec))) {
        world->work =
            arena_alloc(&world->arena,
                        sizeof(struct work_log) + (spec->node_count * sizeof(struct node_lines)));
        world->work->has_only_lag = !has_all_work;
        vec_init(&world->work->series, sizeof(struct work_series), UINT32_MAX);
        map_init(&world->work->indexes);
    }
}

void work_release(struct world *world)
{
    struct work_log *log = world->work;
    if (log == NULL) {
        return;
    }
    for (uint32_t i = 0; i < log->series.count; i++) {
        vec_release(&((struct work_series *)vec_at(&log->series, i))->points);
    }
    vec_release(&log->series);
    map_release(&log->indexes);
    world->work = NULL;
}

const struct vec *work_series_of(const struct world *world)
{
    return &world->work->series;
}

static bool is_recorded(const struct node *node)
{
    const struct world *world = node->world;
    return world->work != NULL && !world->work->has_only_lag && world->startup == NULL &&
           !world->is_auditing && node->program != NULL;
}

static void describe(const struct node *node, struct work_node *out)
{
    *out = (struct work_node){node->index, node->group_index,
                              out->has_role || node->role != SQ_ROLE_NONE};
}

/* NULL: the node has too many kinds of line. */
static struct work_series *series_of(const struct node *node, enum work_kind kind,
                                     const struct node *peer, uint64_t shape)
{
    struct work_log *log = node->world->work;
    const uint64_t key =
        hash_mix((uint64_t)kind << 48 | (uint64_t)node->index << 24 | peer->index, shape);
    const uint64_t *index = map_find(&log->indexes, key);
    if (index == NULL) {
        if (kind == WORK_LINE) {
            if (log->nodes[node->index].shape_count == LINE_SHAPES_MAX) {
                return NULL;
            }
            log->nodes[node->index].shape_count++;
        }
        map_put(&log->indexes, key, log->series.count);
        struct work_series *added = vec_push(&log->series);
        added->subject.kind = kind;
        added->subject.shape = shape;
        vec_init(&added->points, sizeof(struct work_point), UINT32_MAX);
    }
    struct work_series *series =
        vec_at(&log->series, index != NULL ? (uint32_t)*index : log->series.count - 1);
    describe(node, &series->subject.node);
    describe(peer, &series->subject.peer);
    return series;
}

static void add_point(const struct world *world, struct work_series *series, uint64_t amount)
{
    struct work_point *last =
        series->points.count > 0 ? vec_at(&series->points, series->points.count - 1) : NULL;
    if (last != NULL && world_now(world) - last->time_ns < POINT_NS) {
        last->amount += amount;
    } else {
        vec_append(&series->points, &(struct work_point){world_now(world), amount});
    }
}

void work_add(const struct node *node, enum work_kind kind, const struct node *peer,
              uint64_t amount)
{
    if (is_recorded(node)) {
        add_point(node->world, series_of(node, kind, peer, 0), amount);
    }
}

void work_add_line(const struct node *node, struct output_news news)
{
    if (!is_recorded(node)) {
        return;
    }
    struct work_log *log = node->world->work;
    struct node_lines *lines = &log->nodes[node->index];
    struct work_series *series = series_of(node, WORK_LINE, node, recurring_shape(news.whole));
    if (series == NULL) {
        return;
    }
    const bool is_new = series->points.count == 0; /* the search for these words is slow */
    if (is_new && (recurring_is_error(news.whole) || strcasestr(news.whole, "warn") != NULL)) {
        series->subject.kind = WORK_ERROR_LINE;
    }
    add_point(node->world, series, 1);
    (void)snprintf(series->subject.text, sizeof(series->subject.text), "%s", news.line);
    series->subject.silence_ns = world_now(node->world) - lines->last_ns;
    lines->last = (uint32_t)(series - (struct work_series *)log->series.items) + 1;
    lines->last_ns = world_now(node->world);
}

void work_add_probe(const struct node *node, const char *name)
{
    if (!is_recorded(node)) {
        return;
    }
    const struct work_log *log = node->world->work;
    const struct node_lines *lines = &log->nodes[node->index];
    struct work_series *series = series_of(node, WORK_PROBE, node, hash_text(name));
    add_point(node->world, series, 1);
    (void)snprintf(series->subject.text, sizeof(series->subject.text), "%s", name);
    if (lines->last > 0 && lines->last_ns == world_now(node->world)) {
        ((struct work_series *)vec_at(&log->series, lines->last - 1))->subject.is_probed = true;
    }
}

void work_add_lag(const struct node *node, int64_t lag_ns)
{
    const struct world *world = node->world;
    if (world->work != NULL) {
        const struct work_point sample = {min_i64(world_now(world), world->limit_ns - 1),
                                          (uint64_t)(lag_ns / NS_PER_MS)};
        vec_append(&series_of(node, WORK_LAG, node, 0)->points, &sample);
    }
}
