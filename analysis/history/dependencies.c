/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Builds the dependency graph. Edges are generated twice, first to count them and then to store
 * them, so no separate edge list is needed.
 *
 * A transaction that reads a key's last certain version and also writes the key must not reach
 * itself through the key's node, so it gets direct edges to the other writers. Two such
 * transactions already form a cycle. A third gets no edges, which keeps the edge count linear. */
#include "analysis/history/dependencies.h"

#include "analysis/history/ending.h"
#include "analysis/history/version_order.h"
#include "sim/base/base.h"
#include "sim/base/map.h"
#include "sim/base/vec.h"

#define NONE VERSIONS_NONE

struct builder {
    struct dependencies *graph;
    const struct versions *versions;
    const struct dependencies_options *options;
    bool is_filling;
    uint32_t *writer; /* for each key: 1 + the last operation that was looked at and wrote it */
    uint32_t (*updaters)[2]; /* for each key: operations that read its end and wrote it, or NONE */
    struct ending *endings;  /* in order of time */
    uint32_t ending_count;
};

static void link(struct builder *builder, uint32_t from, uint32_t to, enum dependency kind,
                 uint32_t about)
{
    struct dependencies *graph = builder->graph;
    if (from == to || from == NONE) {
        return;
    }
    if (!builder->is_filling) {
        graph->first[from + 2]++;
        return;
    }
    graph->edges[graph->first[from + 1]++] =
        (struct dependency_edge){.to = to, .about = about, .kind = (uint8_t)kind};
}

/* ---------------------------------------------------------------------------------------- data */

static const struct op_history_step *step_at(const struct builder *builder, uint32_t at)
{
    return vec_at(&builder->versions->op_history->steps, at);
}

static void link_end_reader(struct builder *builder, uint32_t reader, uint32_t key)
{
    if (builder->writer[key] != reader + 1) {
        link(builder, reader, builder->graph->operation_count + key, DEPENDENCY_RW, NONE);
        return;
    }
    uint32_t *updaters = builder->updaters[key];
    if (updaters[0] == NONE) {
        updaters[0] = reader;
    } else if (updaters[0] != reader && updaters[1] == NONE) {
        updaters[1] = reader;
    }
}

static void link_read(struct builder *builder, uint32_t reader, uint32_t read)
{
    const struct versions *versions = builder->versions;
    const struct version *version = &versions->items[read];
    link(builder, version->writer, reader, DEPENDENCY_WR, read);
    if (version->next != NONE) {
        link(builder, reader, versions->items[version->next].writer, DEPENDENCY_RW, version->next);
    }
    const uint32_t *later = builder->graph->later;
    if (later != NULL && later[read] != NONE) {
        const bool is_declared = builder->options->has_linearizable_keys;
        link(builder, reader, versions->items[later[read]].writer,
             is_declared ? DEPENDENCY_RW : DEPENDENCY_TIMED_RW, later[read]);
    }
    const struct version_key *key = &versions->keys[version->key];
    if (key->end == read && key->open > 0) {
        link_end_reader(builder, reader, version->key);
    }
}

static void link_operation(struct builder *builder, uint32_t index)
{
    const struct op_history_operation *operation =
        op_history_at(builder->versions->op_history, index);
    const uint32_t end = operation->first_step + operation->step_count;
    for (uint32_t at = operation->first_step; at < end; at++) {
        const struct op_history_step *step = step_at(builder, at);
        if (step->kind == SQ_STEP_APPEND || step->kind == SQ_STEP_WRITE) {
            builder->writer[step->key] = index + 1;
        }
    }
    for (uint32_t at = operation->first_step; at < end; at++) {
        const struct op_history_step *step = step_at(builder, at);
        const uint32_t version = builder->versions->of_step[at];
        if (version != NONE && (step->kind == SQ_STEP_LIST || step->kind == SQ_STEP_READ)) {
            link_read(builder, index, version);
        }
    }
}

static void link_version(struct builder *builder, uint32_t index)
{
    const struct versions *versions = builder->versions;
    const struct version *version = &versions->items[index];
    if (version->next != NONE) {
        link(builder, version->writer, versions->items[version->next].writer, DEPENDENCY_WW, index);
    }
    const uint32_t *later = builder->graph->later;
    if (later != NULL && later[index] != NONE) {
        const bool is_declared = builder->options->has_linearizable_keys;
        link(builder, version->writer, versions->items[later[index]].writer,
             is_declared ? DEPENDENCY_WW : DEPENDENCY_TIMED_WW, index);
    }
    if (!versions_is_open(versions, version)) {
        return;
    }
    link(builder, builder->graph->operation_count + version->key, version->writer, DEPENDENCY_PASS,
         index);
    const uint32_t end = versions->keys[version->key].end;
    link(builder, versions->items[end].writer, version->writer, DEPENDENCY_WW, index);
    for (uint32_t i = 0; i < 2; i++) {
        link(builder, builder->updaters[version->key][i], version->writer, DEPENDENCY_RW, index);
    }
}

/* ---------------------------------------------------------------------------------------- time */

static void find_endings(struct builder *builder, struct arena *arena)
{
    const struct versions *versions = builder->versions;
    const uint32_t count = versions->op_history->operations.count;
    builder->endings = arena_alloc_raw(arena, count * sizeof(struct ending));
    for (uint32_t i = 0; i < count; i++) {
        const uint64_t finish = op_history_at(versions->op_history, i)->finish;
        if (finish != OP_HISTORY_PENDING) {
            builder->endings[builder->ending_count++] =
                (struct ending){.finish = finish, .index = i};
        }
    }
    sort_stable(builder->endings, builder->ending_count, sizeof(struct ending), compare_endings);
}

/* A new moment for every invocation before which something has ended since the last. */
static void link_moments(struct builder *builder)
{
    struct dependencies *graph = builder->graph;
    uint32_t ended = 0;
    uint32_t moment = NONE;
    graph->node_count = graph->operation_count + builder->versions->op_history->keys.count;
    for (uint32_t i = 0; i < graph->operation_count; i++) {
        const uint64_t start = op_history_at(builder->versions->op_history, i)->start;
        if (!builder->versions->has_happened[i]) {
            continue;
        }
        if (ended < builder->ending_count && builder->endings[ended].finish < start) {
            const uint32_t next = graph->node_count++;
            link(builder, moment, next, DEPENDENCY_REALTIME, NONE);
            moment = next;
        }
        while (ended < builder->ending_count && builder->endings[ended].finish < start) {
            link(builder, builder->endings[ended++].index, moment, DEPENDENCY_REALTIME, NONE);
        }
        if (moment != NONE) {
            link(builder, moment, i, DEPENDENCY_REALTIME, NONE);
        }
    }
}

static void link_clients(struct builder *builder)
{
    const struct op_history *op_history = builder->versions->op_history;
    struct map last; /* client -> its last operation */
    map_init(&last);
    for (uint32_t i = 0; i < builder->graph->operation_count; i++) {
        const struct op_history_operation *operation = op_history_at(op_history, i);
        if (!builder->versions->has_happened[i]) {
            continue;
        }
        const uint64_t *before = map_find(&last, operation->process);
        if (before != NULL &&
            op_history_at(op_history, (uint32_t)*before)->finish < operation->start) {
            link(builder, (uint32_t)*before, i, DEPENDENCY_PROCESS, NONE);
        }
        map_put(&last, operation->process, i);
    }
    map_release(&last);
}

/* --------------------------------------------------------------------------------------- whole */

static void link_all(struct builder *builder)
{
    const struct versions *versions = builder->versions;
    for (uint32_t i = 0; i < versions->op_history->keys.count; i++) {
        builder->writer[i] = 0;
        builder->updaters[i][0] = NONE;
        builder->updaters[i][1] = NONE;
    }
    for (uint32_t i = 0; i < builder->graph->operation_count; i++) {
        if (versions->has_happened[i]) {
            link_operation(builder, i);
        }
    }
    for (uint32_t i = 0; i < versions->count; i++) {
        link_version(builder, i);
    }
    if (builder->options->has_time) {
        link_moments(builder);
        link_clients(builder);
    }
}

void dependencies_init(struct dependencies *graph, const struct versions *versions,
                       const struct dependencies_options *options)
{
    struct arena *arena = versions->arena;
    const uint32_t operations = versions->op_history->operations.count;
    const uint32_t keys = versions->op_history->keys.count;
    *graph = (struct dependencies){
        .versions = versions, .operation_count = operations, .node_count = operations + keys};
    struct builder builder = {
        .graph = graph,
        .versions = versions,
        .options = options,
        .writer = arena_alloc_raw(arena, keys * sizeof(uint32_t)),
        .updaters = arena_alloc_raw(arena, keys * sizeof(uint32_t[2])),
    };
    if (options->has_time || options->has_linearizable_keys) {
        graph->later = version_order_find(versions);
    }
    if (options->has_time) {
        find_endings(&builder, arena);
    }
    /* There are no more moments than operations. */
    const size_t nodes = (size_t)operations * (options->has_time ? 2 : 1) + keys;
    ASSERT(nodes < UINT32_MAX / 2);
    graph->first = arena_alloc_array(arena, nodes + 2, sizeof(uint32_t));
    link_all(&builder);
    for (uint32_t i = 2; i < graph->node_count + 2; i++) {
        graph->first[i] += graph->first[i - 1];
    }
    const uint32_t edges = graph->first[graph->node_count + 1];
    graph->edges = arena_alloc_raw(arena, edges * sizeof(struct dependency_edge));
    builder.is_filling = true;
    link_all(&builder);
}

/* ------------------------------------------------------------------------------------- in words */

static void print_order(struct text *text, const struct dependencies *graph, uint32_t from,
                        const struct dependency_edge *edge)
{
    const struct versions *versions = graph->versions;
    const struct version *about = &versions->items[edge->about];
    uint32_t earlier = edge->about;
    uint32_t later = edge->about;
    if (about->writer != from) {
        earlier = versions->keys[about->key].end;
    } else if (about->next != NONE && versions->items[about->next].writer == edge->to) {
        later = about->next;
    } else {
        later = graph->later[edge->about];
    }
    versions_print_operation(text, versions, from);
    text_add(text, " ");
    versions_print_write(text, versions, earlier);
    /* No read has seen the later append, so it may have been lost instead. */
    const bool is_unseen = about->writer != from && versions_is_list(&versions->keys[about->key]);
    text_add(text, is_unseen ? ", whose list lacked what " : " before ");
    versions_print_operation(text, versions, edge->to);
    text_add(text, is_unseen                                       ? " appended: "
                   : versions_is_list(&versions->keys[about->key]) ? " appended "
                                                                   : " wrote ");
    op_history_print_value(text, versions->op_history, versions->items[later].value);
}

void dependency_print(struct text *text, const struct dependencies *graph, uint32_t from,
                      const struct dependency_edge *edge)
{
    const struct versions *versions = graph->versions;
    switch ((enum dependency)edge->kind) {
    case DEPENDENCY_WW:
    case DEPENDENCY_TIMED_WW:
        print_order(text, graph, from, edge);
        return;
    case DEPENDENCY_WR:
        versions_print_operation(text, versions, from);
        text_add(text, " ");
        versions_print_write(text, versions, edge->about);
        text_add(text, ", which ");
        versions_print_operation(text, versions, edge->to);
        text_add(text, " saw");
        return;
    case DEPENDENCY_RW:
    case DEPENDENCY_TIMED_RW:
        versions_print_operation(text, versions, from);
        text_add(text, " did not see that ");
        versions_print_operation(text, versions, edge->to);
        text_add(text, " ");
        versions_print_write(text, versions, edge->about);
        return;
    case DEPENDENCY_PROCESS:
    case DEPENDENCY_REALTIME:
        versions_print_operation(text, versions, from);
        text_add(text, " completed before ");
        versions_print_operation(text, versions, edge->to);
        text_add(text, edge->kind == DEPENDENCY_PROCESS ? " began on the same client" : " began");
        return;
    case DEPENDENCY_PASS:
        break;
    }
    UNREACHABLE();
}
