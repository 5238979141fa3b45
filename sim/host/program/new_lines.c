/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/host/program/new_lines.h"

#include "sim/base/units.h"
#include "sim/core/world.h"
#include "sim/host/node.h"
#include "sim/host/program/recurring.h"

#include <stdio.h>

#define KINDS_MAX 256 /* of one node; further kinds are ignored */
#define SLOTS     (UINT64_C(2) * KINDS_MAX)
#define REPEAT_NS (100 * NS_PER_MS) /* a burst of lines is one occurrence */

struct line_kind {
    uint64_t shape;
    struct output_line first;
    int64_t again_ns; /* its second occurrence; 0: there is none */
};

struct line_kinds {
    uint32_t count;
    struct line_kind *slots[SLOTS]; /* by open addressing */
};

static struct line_kind **slot_of(struct line_kinds *kinds, uint64_t shape)
{
    uint32_t at = (uint32_t)(shape % SLOTS);
    while (kinds->slots[at] != NULL && kinds->slots[at]->shape != shape) {
        at = (at + 1) % SLOTS;
    }
    return &kinds->slots[at];
}

void new_lines_add(const struct node *node, struct output_news news)
{
    struct last_output *output = services_last_output(node);
    struct arena *arena = &node->world->arena;
    const int64_t now_ns = world_now(node->world);
    if (output->kinds == NULL) {
        output->kinds = arena_alloc(arena, sizeof(*output->kinds));
    }
    const uint64_t shape = recurring_shape(news.line);
    struct line_kind **slot = slot_of(output->kinds, shape);
    if (*slot != NULL) {
        const bool is_repeated =
            (*slot)->again_ns == 0 && now_ns - (*slot)->first.time_ns >= REPEAT_NS;
        (*slot)->again_ns = is_repeated ? now_ns : (*slot)->again_ns;
    } else if (output->kinds->count < KINDS_MAX) {
        output->kinds->count++;
        *slot = arena_alloc(arena, sizeof(**slot));
        (*slot)->shape = shape;
        (*slot)->first.time_ns = now_ns;
        (void)snprintf((*slot)->first.text, sizeof((*slot)->first.text), "%s", news.line);
    }
}

/* The nodes that repeat such a line in the outage. None do if any node has logged it before. */
static struct node_set find_nodes(const struct world *world, uint64_t shape,
                                  struct new_lines_question question)
{
    struct node_set nodes = {{0}};
    for (sq_node i = 0; i < world->node_count; i++) {
        struct line_kinds *kinds = services_last_output(&world->nodes[i])->kinds;
        const struct line_kind *kind = kinds != NULL ? *slot_of(kinds, shape) : NULL;
        if (kind != NULL && kind->first.time_ns < question.fault_ns) {
            return (struct node_set){{0}};
        }
        if (kind != NULL && kind->again_ns > 0 && kind->again_ns <= question.until_ns &&
            world->flows.up_since_ns[i] != FLOW_NEVER) {
            node_set_add(&nodes, i);
        }
    }
    return nodes;
}

static bool tells_more(const struct new_line *one, const struct new_line *other)
{
    const bool is_error = recurring_is_error(one->line->text);
    if (is_error != recurring_is_error(other->line->text)) {
        return is_error;
    }
    const uint32_t count = node_set_count(&one->nodes);
    return count != node_set_count(&other->nodes) ? count > node_set_count(&other->nodes)
                                                  : one->line->time_ns > other->line->time_ns;
}

static uint32_t insert(struct new_line line, struct new_line *found, uint32_t count, uint32_t room)
{
    uint32_t at = count;
    for (; at > 0 && tells_more(&line, &found[at - 1]); at--) {
        if (at < room) {
            found[at] = found[at - 1];
        }
    }
    if (at < room) {
        found[at] = line;
    }
    return count < room ? count + 1 : room;
}

uint32_t new_lines_find(const struct world *world, struct new_lines_question question,
                        struct new_line *found, uint32_t room)
{
    uint32_t count = 0;
    for (sq_node i = 0; i < world->node_count && world->flows.up_since_ns != NULL; i++) {
        const struct line_kinds *kinds = services_last_output(&world->nodes[i])->kinds;
        for (uint32_t at = 0; kinds != NULL && at < SLOTS; at++) {
            const struct line_kind *kind = kinds->slots[at];
            if (kind == NULL || kind->again_ns == 0) {
                continue;
            }
            const struct new_line line = {&kind->first, find_nodes(world, kind->shape, question)};
            if (node_set_count(&line.nodes) > 0 && node_set_first(&line.nodes) == i) {
                count = insert(line, found, count, room);
            }
        }
    }
    /* Next to an error, other lines only distract. */
    while (count > 1 && recurring_is_error(found[0].line->text) &&
           !recurring_is_error(found[count - 1].line->text)) {
        count--;
    }
    return count;
}
