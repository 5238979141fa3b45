/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Cycle search. It first computes the strongly connected components of the whole graph (Tarjan
 * 1972, in the form of Pearce 2016: one number per node, no recursion), which settles an acyclic
 * history. Each kind of cycle is then a pattern: a set of allowed edges and one required edge, the
 * pivot. A pivot lies on such a cycle if and only if both its ends are in one component of the
 * graph of allowed edges. Breadth-first search then finds the path from one end back to the other.
 *
 * To exclude consecutive rw edges, the walk has two states per node: reached by a rw edge, and
 * reached otherwise. Snapshot isolation forbids exactly these cycles (Cerone & Gotsman, "Analysing
 * Snapshot Isolation", PODC 2016).
 *
 * Auxiliary nodes have no cost in a walk, so the shortest walk has the fewest operations. */
#include "analysis/history/cycles.h"

#include "sim/base/vec.h"

#include <string.h>

#define STEP_BUDGET UINT64_C(7000000) /* edges looked at for shorter cycles of one kind */
#define STATES_MAX  (UINT32_C(1) << 31)
#define DONE        UINT32_MAX

#define RW (DEPENDENCY_RW | DEPENDENCY_TIMED_RW)
#define WW (DEPENDENCY_WW | DEPENDENCY_TIMED_WW)

/* Kinds of cycles, in the order of ANOMALY_G0 and what follows it; and what they rest on. */
enum { SHAPE_G0, SHAPE_G1C, SHAPE_SINGLE, SHAPE_NONADJACENT, SHAPE_G2, SHAPE_COUNT };
enum { GROUND_DATA, GROUND_PROCESS, GROUND_REALTIME, GROUND_COUNT };
#define KIND_COUNT ((uint32_t)SHAPE_COUNT * GROUND_COUNT)
static_assert(ANOMALY_G2_ITEM_REALTIME - ANOMALY_G0 + 1 == KIND_COUNT, "rows as here");

struct pattern {
    uint32_t edges; /* kinds that a walk may take */
    uint32_t pivot; /* kinds of which it must have one */
    bool is_apart;  /* it takes no rw right after another one */
};

struct frame {
    uint32_t state;
    uint32_t edge;
    bool is_root;
};

/* An edge of a cycle, and whence it leads. */
struct hop {
    uint32_t from;
    struct dependency_edge edge;
};

struct search {
    const struct dependencies *graph;
    struct anomalies *anomalies;
    struct pattern pattern;
    uint32_t *order;  /* of each state, as in Pearce's paper */
    uint32_t *part;   /* of each state: its component; 0: it is alone */
    uint32_t *region; /* of each node: its component in the whole graph; 0 the same */
    uint32_t part_count;
    struct vec frames; /* struct frame */
    struct vec stack;  /* uint32_t, states */
    /* Walks. */
    uint32_t *visited; /* of each state: the last walk that reached it */
    uint32_t *parent;  /* the state before */
    uint32_t *edge;    /* the edge from there */
    uint32_t walk;
    struct vec queues[2];        /* uint32_t, states: of this length, and of the next */
    struct vec hops;             /* struct hop: the cycle that was found last */
    struct vec best[KIND_COUNT]; /* struct hop: the shortest of each kind */
    uint32_t *found;             /* of each region: bits 1 << kind */
    uint32_t *tried;             /* of each region: 1 + the last kind that a walk was made for */
    uint64_t steps;
};

/* ---------------------------------------------------------------------------------- components */

static uint32_t node_of(const struct search *search, uint32_t state)
{
    const uint32_t count = search->graph->node_count;
    return state < count ? state : state - count;
}

/* The state after following the edge; DONE: the pattern does not allow it. */
static uint32_t follow(const struct search *search, uint32_t state,
                       const struct dependency_edge *edge)
{
    const struct pattern *pattern = &search->pattern;
    const uint32_t count = search->graph->node_count;
    const bool is_after_rw = state >= count;
    const uint32_t allowed = is_after_rw ? pattern->edges & ~(uint32_t)RW : pattern->edges;
    if (edge->kind == DEPENDENCY_PASS) {
        return is_after_rw ? edge->to + count : edge->to;
    }
    if ((allowed & edge->kind) == 0) {
        return DONE;
    }
    return pattern->is_apart && (edge->kind & RW) != 0 ? edge->to + count : edge->to;
}

static void enter(struct search *search, uint32_t state, uint32_t *next)
{
    search->order[state] = (*next)++;
    const struct frame frame = {
        .state = state, .edge = search->graph->first[node_of(search, state)], .is_root = true};
    vec_append(&search->frames, &frame);
}

static void lower(struct search *search, struct frame *frame, uint32_t other)
{
    if (search->order[other] < search->order[frame->state]) {
        search->order[frame->state] = search->order[other];
        frame->is_root = false;
    }
}

/* Leaves the newest frame after all its successors were visited. */
static void leave(struct search *search)
{
    const struct frame frame = *(struct frame *)vec_pop(&search->frames);
    if (!frame.is_root) {
        vec_append(&search->stack, &frame.state);
    } else {
        const uint32_t own = search->order[frame.state];
        uint32_t part = 0;
        while (search->stack.count > 0) {
            const uint32_t top = *(uint32_t *)vec_at(&search->stack, search->stack.count - 1);
            if (search->order[top] < own) {
                break;
            }
            part = part == 0 ? ++search->part_count : part;
            search->order[top] = DONE;
            search->part[top] = part;
            vec_pop(&search->stack);
        }
        search->order[frame.state] = DONE;
        search->part[frame.state] = part;
    }
    if (search->frames.count > 0) {
        lower(search, vec_at(&search->frames, search->frames.count - 1), frame.state);
    }
}

static void explore(struct search *search, uint32_t root, uint32_t *next)
{
    enter(search, root, next);
    while (search->frames.count > 0) {
        struct frame *frame = vec_at(&search->frames, search->frames.count - 1);
        const uint32_t node = node_of(search, frame->state);
        if (frame->edge == search->graph->first[node + 1]) {
            leave(search);
            continue;
        }
        const struct dependency_edge *edge = &search->graph->edges[frame->edge++];
        const uint32_t to = follow(search, frame->state, edge);
        search->steps++;
        if (to == DONE ||
            (search->region != NULL && search->region[node] != search->region[edge->to])) {
            continue;
        }
        if (search->order[to] == 0) {
            enter(search, to, next);
        } else {
            lower(search, frame, to);
        }
    }
}

/* Finds the components of the pattern's graph, within the regions where they are known. */
static void find_parts(struct search *search)
{
    const uint32_t count = search->graph->node_count;
    const uint32_t states = search->pattern.is_apart ? 2 * count : count;
    memset(search->order, 0, states * sizeof(uint32_t));
    memset(search->part, 0, states * sizeof(uint32_t));
    search->part_count = 0;
    uint32_t next = 1;
    for (uint32_t i = 0; i < states; i++) {
        if (search->order[i] == 0 &&
            (search->region == NULL || search->region[node_of(search, i)] != 0)) {
            explore(search, i, &next);
        }
    }
}

/* --------------------------------------------------------------------------------------- walks */

static bool is_operation(const struct search *search, uint32_t node)
{
    return node < search->graph->operation_count;
}

/* Reaches what one state leads to. True: the target is there. */
static bool expand(struct search *search, uint32_t state, uint32_t target)
{
    const struct dependencies *graph = search->graph;
    const uint32_t node = node_of(search, state);
    for (uint32_t i = graph->first[node]; i < graph->first[node + 1]; i++) {
        search->steps++;
        const uint32_t to = follow(search, state, &graph->edges[i]);
        if (to == DONE || search->visited[to] == search->walk ||
            search->region[graph->edges[i].to] != search->region[node]) {
            continue;
        }
        search->visited[to] = search->walk;
        search->parent[to] = state;
        search->edge[to] = i;
        if (to == target) {
            return true;
        }
        vec_append(&search->queues[is_operation(search, graph->edges[i].to) ? 1 : 0], &to);
    }
    return false;
}

/* Looks for a walk of less than `limit` further operations. */
static bool reach(struct search *search, uint32_t start, uint32_t target, uint32_t limit)
{
    search->walk++;
    search->visited[start] = search->walk;
    search->parent[start] = DONE;
    vec_clear(&search->queues[0]);
    vec_append(&search->queues[0], &start);
    for (uint32_t length = 0; length < limit && search->queues[0].count > 0; length++) {
        vec_clear(&search->queues[1]);
        for (uint32_t i = 0; i < search->queues[0].count; i++) {
            if (expand(search, *(uint32_t *)vec_at(&search->queues[0], i), target)) {
                return true;
            }
        }
        const struct vec swap = search->queues[0];
        search->queues[0] = search->queues[1];
        search->queues[1] = swap;
    }
    return false;
}

/* Writes down the cycle of a pivot and of the walk from its end back to its beginning, with a hop
 * from operation to operation. False: it meets one twice. */
static bool collect(struct search *search, const struct hop *pivot, uint32_t target)
{
    struct vec *raw = &search->queues[0]; /* not needed any more: states, backwards */
    vec_clear(raw);
    for (uint32_t state = target; search->parent[state] != DONE; state = search->parent[state]) {
        vec_append(raw, &state);
    }
    vec_clear(&search->hops);
    vec_append(&search->hops, pivot);
    for (uint32_t i = raw->count; i-- > 0;) {
        const uint32_t state = *(uint32_t *)vec_at(raw, i);
        const struct hop hop = {.from = node_of(search, search->parent[state]),
                                .edge = search->graph->edges[search->edge[state]]};
        if (is_operation(search, hop.from)) {
            vec_append(&search->hops, &hop);
            continue;
        }
        struct hop *before = vec_at(&search->hops, search->hops.count - 1);
        before->edge.to = hop.edge.to;
        if (hop.edge.kind == DEPENDENCY_PASS) {
            before->edge.about = hop.edge.about;
        }
    }
    for (uint32_t i = 0; i < search->hops.count; i++) {
        uint32_t *met = &search->order[((struct hop *)vec_at(&search->hops, i))->from];
        if (*met == search->walk) {
            return false;
        }
        *met = search->walk;
    }
    return true;
}

/* Which kind the cycle in `hops` is. */
static uint32_t classify(const struct search *search)
{
    const struct vec *hops = &search->hops;
    uint32_t kinds = 0;
    uint32_t missed = 0;
    bool is_adjacent = false;
    uint32_t before = ((struct hop *)vec_at(hops, hops->count - 1))->edge.kind;
    for (uint32_t i = 0; i < hops->count; i++) {
        const uint32_t kind = ((struct hop *)vec_at(hops, i))->edge.kind;
        kinds |= kind;
        missed += (kind & RW) != 0 ? 1 : 0;
        is_adjacent = is_adjacent || ((kind & RW) != 0 && (before & RW) != 0);
        before = kind;
    }
    const uint32_t timed = DEPENDENCY_REALTIME | DEPENDENCY_TIMED_WW | DEPENDENCY_TIMED_RW;
    const uint32_t ground = (kinds & timed) != 0                ? GROUND_REALTIME
                            : (kinds & DEPENDENCY_PROCESS) != 0 ? GROUND_PROCESS
                                                                : GROUND_DATA;
    uint32_t shape = (kinds & DEPENDENCY_WR) != 0 ? SHAPE_G1C : SHAPE_G0;
    if (missed > 0) {
        shape = missed == 1 ? SHAPE_SINGLE : is_adjacent ? SHAPE_G2 : SHAPE_NONADJACENT;
    }
    return ground * SHAPE_COUNT + shape;
}

/* ---------------------------------------------------------------------------------------- kinds */

static struct pattern pattern_of(uint32_t shape, uint32_t ground)
{
    static const struct pattern shapes[SHAPE_COUNT] = {
        [SHAPE_G0] = {.edges = WW, .pivot = WW},
        [SHAPE_G1C] = {.edges = WW | DEPENDENCY_WR, .pivot = DEPENDENCY_WR},
        [SHAPE_SINGLE] = {.edges = WW | DEPENDENCY_WR, .pivot = RW},
        [SHAPE_NONADJACENT] = {.edges = WW | DEPENDENCY_WR | RW, .pivot = RW, .is_apart = true},
        [SHAPE_G2] = {.edges = WW | DEPENDENCY_WR | RW, .pivot = RW},
    };
    struct pattern pattern = shapes[shape];
    if (ground != GROUND_REALTIME) {
        const uint32_t timed = DEPENDENCY_TIMED_WW | DEPENDENCY_TIMED_RW;
        pattern.edges &= ~timed;
        pattern.pivot &= ~timed;
    }
    pattern.edges |= ground == GROUND_DATA ? 0 : (uint32_t)DEPENDENCY_PROCESS;
    pattern.edges |= ground == GROUND_REALTIME ? (uint32_t)DEPENDENCY_REALTIME : 0;
    return pattern;
}

/* Returns the more severe anomalies of the same family, as bits. Each of them makes this one
 * redundant. */
static uint32_t worse_than(uint32_t shape, uint32_t ground)
{
    static const uint32_t worse[SHAPE_COUNT] = {
        [SHAPE_G1C] = 1 << SHAPE_G0,
        [SHAPE_NONADJACENT] = 1 << SHAPE_SINGLE,
        [SHAPE_G2] = 1 << SHAPE_SINGLE | 1 << SHAPE_NONADJACENT,
    };
    uint32_t kinds = worse[shape] << (ground * SHAPE_COUNT);
    for (uint32_t i = 0; i < ground; i++) {
        kinds |= (worse[shape] | UINT32_C(1) << shape) << (i * SHAPE_COUNT);
    }
    return kinds;
}

static void record(struct search *search, uint32_t region)
{
    const uint32_t kind = classify(search);
    if ((search->found[region] >> kind & 1) == 0) {
        search->found[region] |= UINT32_C(1) << kind;
        search->anomalies->cases[ANOMALY_G0 + kind].count++;
    }
    struct vec *best = &search->best[kind];
    if (best->count == 0 || search->hops.count < best->count) {
        const struct vec swap = *best;
        *best = search->hops;
        search->hops = swap;
    }
}

/* Looks for a cycle of this kind through the pivot. */
static void try_pivot(struct search *search, const struct hop *pivot, uint32_t kind, bool is_spent)
{
    const uint32_t shape = kind % SHAPE_COUNT;
    const uint32_t region = search->region[pivot->from];
    const bool is_apart = shape == SHAPE_SINGLE || shape == SHAPE_NONADJACENT;
    const uint32_t to = pivot->edge.to + (is_apart ? search->graph->node_count : 0);
    if (search->part[pivot->from] == 0 || search->part[pivot->from] != search->part[to] ||
        (search->found[region] & worse_than(shape, kind / SHAPE_COUNT)) != 0) {
        return;
    }
    const bool is_known = (search->found[region] >> kind & 1) != 0;
    if (is_spent && (is_known || search->tried[region] == kind + 1)) {
        return;
    }
    search->tried[region] = kind + 1;
    uint32_t limit = UINT32_MAX;
    if (is_known) {
        limit = search->best[kind].count - (is_operation(search, pivot->edge.to) ? 2 : 1);
    }
    const uint32_t start = shape == SHAPE_NONADJACENT ? to : pivot->edge.to;
    if (reach(search, start, pivot->from, limit) && collect(search, pivot, pivot->from)) {
        record(search, region);
    }
}

static void find_kind(struct search *search, uint32_t shape, uint32_t ground)
{
    /* One rw is a special case of several that are apart, and shares their components. */
    if (shape != SHAPE_NONADJACENT) {
        search->pattern = pattern_of(shape == SHAPE_SINGLE ? SHAPE_NONADJACENT : shape, ground);
        find_parts(search);
    }
    search->pattern = pattern_of(shape, ground);
    if (search->part_count == 0) {
        return;
    }
    const uint64_t budget = search->steps + STEP_BUDGET;
    for (uint32_t i = 0; i < search->graph->operation_count; i++) {
        for (uint32_t j = search->graph->first[i];
             search->region[i] != 0 && j < search->graph->first[i + 1]; j++) {
            const struct hop pivot = {.from = i, .edge = search->graph->edges[j]};
            if ((pivot.edge.kind & search->pattern.pivot) != 0) {
                try_pivot(search, &pivot, ground * SHAPE_COUNT + shape, search->steps > budget);
            }
        }
    }
}

/* ---------------------------------------------------------------------------------------- whole */

static void tell(const struct search *search, uint32_t kind)
{
    const struct vec *hops = &search->best[kind];
    struct anomaly_case *told = &search->anomalies->cases[ANOMALY_G0 + kind];
    for (uint32_t i = 0; i < hops->count && i < FINDING_OPERATIONS_MAX; i++) {
        const struct hop *hop = vec_at(hops, i);
        told->operations[told->operation_count++] = hop->from;
        text_add(&told->text, i > 0 ? "\n" : "");
        dependency_print(&told->text, search->graph, hop->from, &hop->edge);
    }
    if (hops->count > FINDING_OPERATIONS_MAX) {
        text_printf(&told->text,
                    "\n"
                    "... and %u more",
                    hops->count - FINDING_OPERATIONS_MAX);
    }
}

/* There are cycles: room for walks, and every kind. */
static void find_kinds(struct search *search)
{
    struct arena *arena = search->graph->versions->arena;
    const size_t states = (size_t)search->graph->node_count * 2;
    search->region = search->part;
    search->found = arena_alloc_array(arena, search->part_count + 1, sizeof(uint32_t));
    search->tried = arena_alloc_array(arena, search->part_count + 1, sizeof(uint32_t));
    search->part = arena_alloc_raw(arena, states * sizeof(uint32_t));
    search->order = arena_alloc_raw(arena, states * sizeof(uint32_t));
    search->visited = arena_alloc_array(arena, states, sizeof(uint32_t));
    search->parent = arena_alloc_raw(arena, states * sizeof(uint32_t));
    search->edge = arena_alloc_raw(arena, states * sizeof(uint32_t));
    for (uint32_t ground = 0; ground < GROUND_COUNT; ground++) {
        for (uint32_t shape = 0; shape < SHAPE_COUNT; shape++) {
            find_kind(search, shape, ground);
        }
    }
    for (uint32_t kind = 0; kind < KIND_COUNT; kind++) {
        tell(search, kind);
    }
}

uint64_t cycles_find(const struct dependencies *graph, struct anomalies *anomalies)
{
    struct arena *arena = graph->versions->arena;
    struct search search = {
        .graph = graph,
        .anomalies = anomalies,
        .pattern = {.edges = UINT8_MAX},
        .order = arena_alloc_raw(arena, graph->node_count * sizeof(uint32_t)),
        .part = arena_alloc_raw(arena, graph->node_count * sizeof(uint32_t)),
    };
    vec_init(&search.frames, sizeof(struct frame), STATES_MAX);
    vec_init(&search.stack, sizeof(uint32_t), STATES_MAX);
    vec_init(&search.queues[0], sizeof(uint32_t), STATES_MAX);
    vec_init(&search.queues[1], sizeof(uint32_t), STATES_MAX);
    vec_init(&search.hops, sizeof(struct hop), STATES_MAX);
    for (uint32_t i = 0; i < KIND_COUNT; i++) {
        vec_init(&search.best[i], sizeof(struct hop), STATES_MAX);
    }
    find_parts(&search);
    if (search.part_count > 0) {
        find_kinds(&search);
    }
    for (uint32_t i = 0; i < KIND_COUNT; i++) {
        vec_release(&search.best[i]);
    }
    vec_release(&search.hops);
    vec_release(&search.queues[0]);
    vec_release(&search.queues[1]);
    vec_release(&search.stack);
    vec_release(&search.frames);
    return search.steps;
}
