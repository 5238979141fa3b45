/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Checks that each side of a partition is causally consistent on its own
 * (analysis/history/islands.h). Islands are derived from the run's partitions: nodes that reach
 * each other, by any path, but not all other nodes. An island that another cut leaves unchanged
 * continues. There are no islands if messages pass in one direction, or if each node sees a
 * majority (the shape ring). */
#include "analysis/history/islands.h"

#include "analysis/check/check.h"
#include "sim/base/units.h"

#include <inttypes.h>
#include <string.h>

/* A partition that is there. */
struct cut {
    uint32_t id;
    struct node_set one;
    struct node_set other;
};

struct islands {
    struct vec cuts;    /* struct cut */
    struct vec islands; /* struct island; `until` is INT64_MAX as long as they are there */
    bool is_begun;
};

static void release(struct check *check)
{
    struct islands *state = check->state;
    if (state->is_begun) {
        vec_release(&state->cuts);
        vec_release(&state->islands);
    }
}

static void begin(struct check *check)
{
    struct islands *state = check->state;
    if (!state->is_begun) {
        vec_init(&state->cuts, sizeof(struct cut), UINT32_MAX);
        vec_init(&state->islands, sizeof(struct island), UINT32_MAX);
        state->is_begun = true;
    }
    vec_clear(&state->cuts);
    vec_clear(&state->islands);
}

/* ---------------------------------------------------------------------------------------- cuts */

/* Nodes of a text as sq_fault_event.target has it, "n1,n2". */
static struct node_set read_names(const struct check *check, const char *text, size_t size)
{
    struct node_set nodes = {0};
    const char *end = text + size;
    while (text < end) {
        const size_t length = strcspn(text, ", ");
        for (sq_node i = 0; i < check->run->node_count; i++) {
            const char *name = check->run->nodes[i].name;
            if (strlen(name) == length && strncmp(name, text, length) == 0) {
                node_set_add(&nodes, i);
            }
        }
        text += length + 1;
    }
    return nodes;
}

static struct cut read_cut(const struct check *check, const struct sq_fault_event *fault)
{
    const char *bar = strstr(fault->target, " | ");
    const size_t size = bar == NULL ? strlen(fault->target) : (size_t)(bar - fault->target);
    struct cut cut = {.id = fault->id, .one = read_names(check, fault->target, size)};
    if (bar != NULL) {
        cut.other = read_names(check, bar + 3, strlen(bar + 3));
    } else {
        cut.other = node_set_range(0, check->run->node_count);
        node_set_take(&cut.other, &cut.one);
    }
    return cut;
}

static bool is_cut(const struct islands *state, sq_node one, sq_node other)
{
    bool is = false;
    for (uint32_t i = 0; i < state->cuts.count && !is; i++) {
        const struct cut *cut = vec_at(&state->cuts, i);
        is = (node_set_has(&cut->one, one) && node_set_has(&cut->other, other)) ||
             (node_set_has(&cut->other, one) && node_set_has(&cut->one, other));
    }
    return is;
}

/* -------------------------------------------------------------------------------------- islands */

/* Returns the nodes that are reachable from a node, including itself. */
static struct node_set reach(const struct check *check, sq_node from)
{
    const struct islands *state = check->state;
    struct node_set reached = {0};
    sq_node waiting[NODE_SET_MAX] = {from};
    uint32_t count = 1;
    node_set_add(&reached, from);
    while (count > 0) {
        const sq_node node = waiting[--count];
        for (sq_node i = 0; i < check->run->node_count; i++) {
            if (!node_set_has(&reached, i) && !is_cut(state, node, i)) {
                node_set_add(&reached, i);
                waiting[count++] = i;
            }
        }
    }
    return reached;
}

static struct island *find_open(const struct islands *state, const struct node_set *nodes)
{
    for (uint32_t i = state->islands.count; i > 0; i--) {
        struct island *island = vec_at(&state->islands, i - 1);
        if (island->until == INT64_MAX && node_set_equals(&island->nodes, nodes)) {
            return island;
        }
    }
    return NULL;
}

static void draw_map(const struct check *check, sq_time now)
{
    struct islands *state = check->state;
    const uint32_t before = state->islands.count;
    struct node_set seen = {0};
    struct node_set kept = {0}; /* those on islands that stay */
    for (sq_node i = 0; i < check->run->node_count && state->cuts.count > 0; i++) {
        if (node_set_has(&seen, i)) {
            continue;
        }
        const struct node_set nodes = reach(check, i);
        node_set_join(&seen, &nodes);
        if (node_set_count(&nodes) == check->run->node_count) {
            continue;
        }
        if (find_open(state, &nodes) != NULL) {
            node_set_join(&kept, &nodes);
        } else {
            vec_append(&state->islands, &(struct island){nodes, now, INT64_MAX});
        }
    }
    for (uint32_t i = 0; i < before; i++) {
        struct island *island = vec_at(&state->islands, i);
        if (island->until == INT64_MAX && !node_set_is_within(&island->nodes, &kept)) {
            island->until = now;
        }
    }
}

static bool divides(const struct check *check, const struct sq_fault_event *event)
{
    const struct run_spec *spec = check->run->spec;
    const struct spec_fault *fault =
        event->fault < spec->fault_count ? &spec->faults[event->fault] : NULL;
    return fault != NULL && fault->action == SPEC_ACTION_PARTITION &&
           fault->direction == SPEC_DIRECTION_BOTH && fault->shape != SPEC_SHAPE_RING;
}

static void on_fault(struct check *check)
{
    struct islands *state = check->state;
    const struct sq_fault_event *event = check->run->fault;
    if (!divides(check, event)) {
        return;
    }
    if (event->end == INT64_MAX) {
        const struct cut cut = read_cut(check, event);
        vec_append(&state->cuts, &cut);
        draw_map(check, event->start);
        return;
    }
    for (uint32_t i = 0; i < state->cuts.count; i++) {
        if (((struct cut *)vec_at(&state->cuts, i))->id == event->id) {
            *(struct cut *)vec_at(&state->cuts, i) =
                *(struct cut *)vec_at(&state->cuts, state->cuts.count - 1);
            (void)vec_pop(&state->cuts);
        }
    }
    draw_map(check, event->end);
}

static void judge(struct check *check, const struct island *island)
{
    struct finding finding;
    finding_init(&finding);
    island_judge(&check->run->op_history, island, &finding);
    if (finding.verdict != FINDING_NONE) {
        char since[32];
        text_printf(&finding.text,
                    " (in a partition of %" PRIu32 " nodes that includes %s, isolated since %s)",
                    node_set_count(&island->nodes),
                    check_node_name(check, node_set_first(&island->nodes)),
                    units_format_instant(island->from, since, sizeof(since)));
    }
    check_conclude(check, &finding);
    finding_release(&finding);
}

static void finish(struct check *check)
{
    const struct islands *state = check->state;
    for (uint32_t i = 0; i < state->islands.count && !check->is_violated; i++) {
        struct island *island = vec_at(&state->islands, i);
        const int64_t limit_ns = check->run->spec->limit_ns; /* when all faults heal */
        island->until = island->until < limit_ns ? island->until : limit_ns;
        if (island->until > island->from) {
            judge(check, island);
        }
    }
}

const struct check_ops check_causal_islands = {
    .needs_op_history = true,
    .state_size = sizeof(struct islands),
    .release = release,
    .begin = begin,
    .on_fault = on_fault,
    .finish = finish,
};
