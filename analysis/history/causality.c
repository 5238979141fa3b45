/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The causal graph. Nodes are numbered client by client, so a node's predecessor is adjacent and a
 * clock entry is a count. Sorting uses Kahn's algorithm. If it fails, every remaining node depends
 * on a cycle, and walking backwards from any of them reaches one. */
#include "analysis/history/causality.h"

#include "sim/base/base.h"
#include "sim/base/map.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define ITEMS_MAX  (UINT32_C(1) << 30)
#define CLOCKS_MAX (UINT64_C(1) << 26)
#define NONE       CAUSALITY_NONE

/* ---------------------------------------------------------------------------------------- nodes */

static bool is_register(const struct causality *causality, uint32_t key)
{
    const struct version_key *known = &causality->versions.keys[key];
    return !known->is_unclear && !versions_is_list(known);
}

/* Does the step say or change anything? */
static bool counts(const struct causality *causality, uint32_t operation, uint32_t at)
{
    const struct op_history_step *step = vec_at(&causality->op_history->steps, at);
    const enum sq_outcome outcome = op_history_at(causality->op_history, operation)->outcome;
    if (!is_register(causality, step->key) || causality->versions.of_step[at] == VERSIONS_NONE) {
        return false;
    }
    return step->kind == SQ_STEP_WRITE
               ? outcome != SQ_OUTCOME_FAIL && causality->versions.has_happened[operation]
               : outcome == SQ_OUTCOME_OK;
}

/* Index of the client's session. */
static uint32_t session_of(struct causality *causality, struct map *known, uint32_t process)
{
    const uint64_t *index = map_find(known, process);
    if (index == NULL) {
        map_put(known, process, causality->sessions.count);
        vec_append(&causality->sessions, &(struct causality_session){.column = NONE});
        return causality->sessions.count - 1;
    }
    return (uint32_t)*index;
}

/* Calls for every step that counts; first to number the nodes of each session, then to fill them.
 */
static void for_steps(struct causality *causality, struct map *known, bool is_filling)
{
    const struct op_history *op_history = causality->op_history;
    for (uint32_t i = 0; i < op_history->operations.count; i++) {
        const struct op_history_operation *operation = op_history_at(op_history, i);
        for (uint32_t j = 0; j < operation->step_count; j++) {
            const uint32_t at = operation->first_step + j;
            if (!counts(causality, i, at)) {
                continue;
            }
            const struct op_history_step *step = vec_at(&op_history->steps, at);
            const uint32_t index = session_of(causality, known, operation->process);
            struct causality_session *session = vec_at(&causality->sessions, index);
            const uint32_t node = session->first + session->count++;
            if (is_filling) {
                causality->nodes[node] =
                    (struct causality_node){.operation = i,
                                            .step = at,
                                            .key = step->key,
                                            .session = index,
                                            .source = NONE,
                                            .reader = NONE,
                                            .edge = NONE,
                                            .is_write = step->kind == SQ_STEP_WRITE};
            } else if (step->kind == SQ_STEP_WRITE && session->column == NONE) {
                session->column = causality->columns++;
            }
        }
    }
}

static void make_nodes(struct causality *causality)
{
    struct map known;
    map_init(&known);
    for_steps(causality, &known, false);
    for (uint32_t i = 0; i < causality->sessions.count; i++) {
        struct causality_session *session = vec_at(&causality->sessions, i);
        session->first = causality->count;
        causality->count += session->count;
        session->count = 0;
    }
    causality->nodes =
        arena_alloc_array(&causality->arena, causality->count, sizeof(*causality->nodes));
    causality->order = arena_alloc_array(&causality->arena, causality->count, sizeof(uint32_t));
    for_steps(causality, &known, true);
    map_release(&known);
}

/* Finds the write of each read. */
static void find_sources(struct causality *causality)
{
    const struct versions *versions = &causality->versions;
    uint32_t *writer = arena_alloc_raw(&causality->arena, versions->count * sizeof(*writer));
    memset(writer, 0xFF, versions->count * sizeof(*writer));
    for (uint32_t i = 0; i < causality->count; i++) {
        if (causality->nodes[i].is_write) {
            writer[versions->of_step[causality->nodes[i].step]] = i;
        }
    }
    for (uint32_t i = causality->count; i > 0; i--) {
        struct causality_node *node = &causality->nodes[i - 1];
        if (!node->is_write) {
            node->source = writer[versions->of_step[node->step]];
            uint32_t *readers =
                node->source == NONE ? NULL : &causality->nodes[node->source].reader;
            if (readers != NULL) {
                node->reader = *readers;
                *readers = i - 1;
            }
        }
    }
}

static void fill_shelf(struct causality *causality, struct causality_shelf *shelf, bool with_writes)
{
    const uint32_t keys = causality->op_history->keys.count;
    uint32_t *starts = arena_alloc_array(&causality->arena, keys + 2, sizeof(uint32_t));
    for (uint32_t i = 0; i < causality->count; i++) {
        starts[causality->nodes[i].key + 2] += causality->nodes[i].is_write == with_writes ? 1 : 0;
    }
    for (uint32_t i = 2; i < keys + 2; i++) {
        starts[i] += starts[i - 1];
    }
    const uint32_t count = starts[keys + 1];
    shelf->nodes = arena_alloc_array(&causality->arena, count, sizeof(uint32_t));
    shelf->ends = arena_alloc_array(&causality->arena, count, sizeof(uint32_t));
    for (uint32_t i = 0; i < causality->count; i++) {
        if (causality->nodes[i].is_write == with_writes) {
            shelf->nodes[starts[causality->nodes[i].key + 1]++] = i;
        }
    }
    for (uint32_t i = count; i > 0; i--) {
        const struct causality_node *node = &causality->nodes[shelf->nodes[i - 1]];
        const struct causality_node *next = i == count ? NULL : &causality->nodes[shelf->nodes[i]];
        const bool is_same =
            next != NULL && next->key == node->key && next->session == node->session;
        shelf->ends[i - 1] = is_same ? shelf->ends[i] : i;
    }
    shelf->starts = starts;
}

void causality_init(struct causality *causality, const struct op_history *op_history)
{
    *causality = (struct causality){.op_history = op_history};
    arena_init(&causality->arena);
    anomalies_init(&causality->anomalies, op_history);
    versions_init(&causality->versions, op_history, &causality->arena, &causality->anomalies);
    vec_init(&causality->sessions, sizeof(struct causality_session), ITEMS_MAX);
    vec_init(&causality->edges, sizeof(struct causality_edge), ITEMS_MAX);
    make_nodes(causality);
    find_sources(causality);
    fill_shelf(causality, &causality->writes, true);
    fill_shelf(causality, &causality->reads, false);
}

void causality_release(struct causality *causality)
{
    free(causality->clocks);
    vec_release(&causality->sessions);
    vec_release(&causality->edges);
    versions_release(&causality->versions);
    anomalies_release(&causality->anomalies);
    arena_release(&causality->arena);
}

/* ---------------------------------------------------------------------------------------- order */

void causality_link(struct causality *causality, const struct causality_edge *edge)
{
    struct causality_node *from = &causality->nodes[edge->from];
    struct causality_edge *made = vec_push(&causality->edges);
    *made = *edge;
    made->next = from->edge;
    from->edge = causality->edges.count - 1;
}

void causality_unlink(struct causality *causality)
{
    for (uint32_t i = 0; i < causality->edges.count; i++) {
        causality->nodes[((struct causality_edge *)vec_at(&causality->edges, i))->from].edge = NONE;
    }
    vec_clear(&causality->edges);
}

/* Iterates over a node's direct successors: its client's next operation, its readers, and its
 * edges. */
struct follower {
    uint32_t node;
    uint32_t reader; /* the next one to be told */
    uint32_t edge;   /* the same */
    bool has_next;
};

static struct follower followers_of(const struct causality *causality, uint32_t node)
{
    const struct causality_node *from = &causality->nodes[node];
    return (struct follower){
        .node = node,
        .reader = from->is_write ? from->reader : NONE,
        .edge = from->edge,
        .has_next =
            node + 1 < causality->count && causality->nodes[node + 1].session == from->session,
    };
}

/* NONE: that was all. `why`: NULL, or where the edge goes that leads there; NONE: none does. */
static uint32_t next_follower(const struct causality *causality, struct follower *follower,
                              uint32_t *why)
{
    uint32_t edge = NONE;
    uint32_t found = NONE;
    if (follower->has_next) {
        follower->has_next = false;
        found = follower->node + 1;
    } else if (follower->reader != NONE) {
        found = follower->reader;
        follower->reader = causality->nodes[found].reader;
    } else if (follower->edge != NONE) {
        edge = follower->edge;
        const struct causality_edge *taken = vec_at(&causality->edges, edge);
        follower->edge = taken->next;
        found = taken->to;
    }
    if (why != NULL) {
        *why = edge;
    }
    return found;
}

bool causality_sort(struct causality *causality)
{
    uint32_t *waits = calloc((size_t)causality->count + 1, sizeof(*waits));
    if (waits == NULL) {
        machine_refused("out of memory (history of %u steps)", causality->count);
    }
    for (uint32_t i = 0; i < causality->count; i++) {
        struct follower follower = followers_of(causality, i);
        for (uint32_t to; (to = next_follower(causality, &follower, NULL)) != NONE;) {
            waits[to]++;
        }
    }
    causality->ordered = 0;
    for (uint32_t i = 0; i < causality->count; i++) {
        if (waits[i] == 0) {
            causality->order[causality->ordered++] = i;
        }
    }
    for (uint32_t i = 0; i < causality->ordered; i++) {
        struct follower follower = followers_of(causality, causality->order[i]);
        for (uint32_t to; (to = next_follower(causality, &follower, NULL)) != NONE;) {
            if (--waits[to] == 0) {
                causality->order[causality->ordered++] = to;
            }
        }
    }
    free(waits);
    return causality->ordered == causality->count;
}

static void merge(struct causality *causality, uint32_t into, uint32_t from)
{
    uint32_t *row = causality->clocks + (size_t)into * causality->columns;
    const uint32_t *other = causality_row(causality, from);
    for (uint32_t i = 0; i < causality->columns; i++) {
        row[i] = other[i] > row[i] ? other[i] : row[i];
    }
}

bool causality_tick(struct causality *causality)
{
    const uint64_t words = (uint64_t)causality->count * causality->columns;
    if (words > CLOCKS_MAX) {
        return false;
    }
    if (causality->clocks == NULL) {
        causality->clocks = malloc((words + 1) * sizeof(uint32_t));
        if (causality->clocks == NULL) {
            machine_refused("out of memory (clocks of %u steps)", causality->count);
        }
    }
    memset(causality->clocks, 0, words * sizeof(uint32_t));
    for (uint32_t i = 0; i < causality->count; i++) {
        const uint32_t node = causality->order[i];
        const struct causality_session *session = causality_session_of(causality, node);
        if (session->column != NONE) {
            causality->clocks[(size_t)node * causality->columns + session->column] =
                node - session->first + 1;
        }
        struct follower follower = followers_of(causality, node);
        for (uint32_t to; (to = next_follower(causality, &follower, NULL)) != NONE;) {
            merge(causality, to, node);
        }
    }
    return true;
}

bool causality_knows(const struct causality *causality, uint32_t node, uint32_t past)
{
    const struct causality_session *session = causality_session_of(causality, past);
    ASSERT(session->column != NONE);
    return causality_row(causality, node)[session->column] > past - session->first;
}

uint32_t causality_last(const struct causality_shelf *shelf, uint32_t from, uint32_t until,
                        uint32_t limit)
{
    const uint32_t start = from;
    while (from < until) {
        const uint32_t middle = from + (until - from) / 2;
        if (shelf->nodes[middle] < limit) {
            from = middle + 1;
        } else {
            until = middle;
        }
    }
    return from == start ? NONE : shelf->nodes[from - 1];
}

uint32_t causality_before(const struct causality *causality, const struct causality_shelf *shelf,
                          uint32_t key, uint32_t limit)
{
    const uint32_t found = causality_last(shelf, shelf->starts[key], shelf->starts[key + 1], limit);
    return found != NONE && causality->nodes[found].session == causality->nodes[limit].session
               ? found
               : NONE;
}

/* ------------------------------------------------------------------------------------- in words */

static void print_operation(struct text *text, const struct causality *causality, uint32_t node)
{
    text_printf(text, "#%" PRIu64,
                op_history_at(causality->op_history, causality->nodes[node].operation)->id);
}

/* "#3 wrote 2 to key x" */
static void print_write(struct text *text, const struct causality *causality, uint32_t node)
{
    print_operation(text, causality, node);
    text_add(text, " ");
    versions_print_write(text, &causality->versions,
                         causality->versions.of_step[causality->nodes[node].step]);
}

void causality_print_miss(struct text *text, const struct causality *causality, uint32_t reader,
                          uint32_t write)
{
    const uint32_t source = causality->nodes[reader].source;
    print_operation(text, causality, reader);
    text_add(text, " must see that ");
    print_write(text, causality, write);
    text_add(text, source != NONE                        ? ", but saw that "
                   : causality->op_history->has_elements ? ", but did not see that element"
                                                         : ", but read no value");
    if (source != NONE) {
        print_write(text, causality, source);
    }
}

/* A node that lies on a cycle: everything left has something left before it. */
static uint32_t find_cyclic(const struct causality *causality, const bool *is_left)
{
    uint32_t *before = calloc((size_t)causality->count + 1, sizeof(*before));
    ASSERT(before != NULL);
    uint32_t node = 0;
    for (uint32_t i = 0; i < causality->count; i++) {
        struct follower follower = followers_of(causality, i);
        for (uint32_t to; is_left[i] && (to = next_follower(causality, &follower, NULL)) != NONE;) {
            before[to] = i;
        }
        node = is_left[i] ? i : node;
    }
    for (uint32_t i = 0; i < causality->count; i++) {
        node = before[node];
    }
    free(before);
    return node;
}

struct arrival {
    uint32_t from; /* the node before; NONE: not reached */
    uint32_t edge; /* by which; NONE: by causality */
};

/* The shortest way from a node back to it; false: there is none. */
static void find_way(const struct causality *causality, uint32_t start, struct arrival *arrivals)
{
    struct vec queue;
    vec_init(&queue, sizeof(uint32_t), ITEMS_MAX);
    vec_append(&queue, &start);
    for (uint32_t i = 0; i < queue.count && arrivals[start].from == NONE; i++) {
        const uint32_t node = *(uint32_t *)vec_at(&queue, i);
        struct follower follower = followers_of(causality, node);
        uint32_t edge;
        for (uint32_t to; (to = next_follower(causality, &follower, &edge)) != NONE;) {
            if (arrivals[to].from == NONE) {
                arrivals[to] = (struct arrival){node, edge};
                vec_append(&queue, &to);
            }
        }
    }
    vec_release(&queue);
}

static void tell_step(const struct causality *causality, const struct arrival *arrival, uint32_t to,
                      struct text *text)
{
    if (arrival->edge != NONE) {
        const struct causality_edge *edge = vec_at(&causality->edges, arrival->edge);
        causality_print_miss(text, causality, edge->reader, edge->from);
        return;
    }
    print_operation(text, causality, to);
    if (causality->nodes[to].source == arrival->from) {
        text_add(text, " saw that ");
        print_write(text, causality, arrival->from);
    } else {
        text_add(text, " came after ");
        print_operation(text, causality, arrival->from);
        text_add(text, " on the same client");
    }
}

static bool is_next(const struct causality *causality, const struct arrival *arrival, uint32_t to)
{
    return arrival->edge == NONE && causality->nodes[to].source != arrival->from;
}

static void add_once(struct finding *finding, uint32_t operation)
{
    for (uint32_t i = 0; i < finding->operation_count; i++) {
        if (finding->operations[i] == operation) {
            return;
        }
    }
    finding_add(finding, operation);
}

void causality_tell_cycle(const struct causality *causality, struct finding *finding)
{
    bool *is_left = calloc((size_t)causality->count + 1, sizeof(*is_left));
    struct arrival *arrivals = malloc(((size_t)causality->count + 1) * sizeof(*arrivals));
    ASSERT(is_left != NULL);
    ASSERT(arrivals != NULL);
    memset(is_left, true, causality->count);
    memset(arrivals, 0xFF, causality->count * sizeof(*arrivals));
    for (uint32_t i = 0; i < causality->ordered; i++) {
        is_left[causality->order[i]] = false;
    }
    const uint32_t start = find_cyclic(causality, is_left);
    find_way(causality, start, arrivals);
    uint32_t to = start;
    do {
        struct arrival arrival = arrivals[to];
        /* Several steps of one client are told as one. */
        while (is_next(causality, &arrival, to) && arrival.from != start &&
               is_next(causality, &arrivals[arrival.from], arrival.from)) {
            arrival.from = arrivals[arrival.from].from;
        }
        text_add(&finding->text, finding->text.length > 0 ? "\n" : "");
        tell_step(causality, &arrival, to, &finding->text);
        add_once(finding, causality->nodes[to].operation);
        if (arrival.edge != NONE) {
            const struct causality_edge *edge = vec_at(&causality->edges, arrival.edge);
            add_once(finding, causality->nodes[edge->reader].operation);
        }
        to = arrival.from;
    } while (to != start);
    free(arrivals);
    free(is_left);
}
