/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/worker/run/cause_export.h"

#include "analysis/recovery/storm.h"
#include "analysis/run/judge_cause.h"
#include "sim/base/units.h"
#include "sim/host/node.h"
#include "sim/host/program/last_output.h"
#include "sim/spec/cause_note.h"
#include "sim/spec/cluster.h"

#include <inttypes.h>
#include <stdio.h>

static void add_cause(const struct world *world, const struct call_trail *trail,
                      struct run_result *result)
{
    const struct spec_group *group = &world->spec->groups[trail->group];
    struct result_note note = {.kind = NOTE_CAUSE, .count = 1};
    result_copy_text(note.node, sizeof(note.node),
                     trail->node != SQ_NODE_NONE ? spec_part_of(group, trail->node)->name
                                                 : group->name);
    result_copy_text(note.subject, sizeof(note.subject), trail->kind);
    result_copy_text(note.text, sizeof(note.text), trail->text);
    result_add_note(result, &note);
}

static void add_line(const struct node *node, const char *label, const struct output_line *line,
                     struct run_result *result)
{
    struct result_note note = {.kind = NOTE_OUTPUT, .count = 1};
    result_copy_text(note.node, sizeof(note.node), node->env.name);
    (void)snprintf(note.subject, sizeof(note.subject), "%s of %s at %" PRId64 "s", label, note.node,
                   line->time_ns / NS_PER_S);
    result_copy_text(note.text, sizeof(note.text), line->text);
    result_add_note(result, &note);
}

/* Without a single node at fault, it is the one with the latest error. */
static const struct node *find_witness(const struct world *world, const struct call_trail *trail)
{
    if (trail->node != SQ_NODE_NONE) {
        return &world->nodes[trail->node];
    }
    const struct spec_group *group = &world->spec->groups[trail->witness];
    const struct node *found = &world->nodes[group->first];
    for (uint32_t i = 1; i < group->count; i++) {
        const struct node *node = &world->nodes[group->first + i];
        if (services_last_output(node)->error.time_ns >
            services_last_output(found)->error.time_ns) {
            found = node;
        }
    }
    return found;
}

static bool is_since(const struct output_line *line, int64_t since_ns)
{
    return line->text[0] != '\0' && line->time_ns >= since_ns;
}

/* What a program wrote before the first fault is not about the failure. */
static void add_output(const struct node *node, int64_t since_ns, struct run_result *result)
{
    const struct last_output *output = services_last_output(node);
    const bool has_error = is_since(&output->error, since_ns);
    const struct output_line *earlier = has_error ? &output->error : &output->previous;
    if (is_since(earlier, since_ns) && strstr(output->last.text, earlier->text) == NULL) {
        add_line(node, has_error ? "Error" : "Output", earlier, result);
    }
    if (is_since(&output->last, since_ns)) {
        add_line(node, "Last output", &output->last, result);
    }
}

void cause_export(const struct runner *runner, struct run_result *result)
{
    const struct world *world = runner->world;
    if (world->services == NULL) {
        return;
    }
    storm_add_notes(world->spec, result);
    const struct result_violation *first = result_first_violation(result);
    const struct unrecovered *unrecovered = judge_unrecovered(runner->judge);
    struct call_trail loss;
    if (unrecovered != NULL) {
        const struct call_trail trail = call_trail_follow(unrecovered, result);
        add_cause(world, &trail, result);
        add_output(find_witness(world, &trail), unrecovered->terms.start_ns, result);
    } else if (first != NULL && world->spec->outage != NULL && first->node < world->node_count &&
               strcmp(first->check, "process.runs") == 0) {
        const struct call_trail trail = {"stopped", world->nodes[first->node].group_index,
                                         .node = first->node};
        add_cause(world, &trail, result);
    } else if (judge_explain_loss(runner->judge, world->limit_ns, result, &loss)) {
        add_cause(world, &loss, result);
    }
}
