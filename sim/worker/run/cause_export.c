/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Decides which service to blame when a run of real programs fails, and stores that cause in the
 * run's result. A run gets at most one cause, from the first case that applies:
 *
 * 1. Requests did not recover. call_trail.c finds the service, whose output is quoted.
 *    So are the lines that new_lines.h finds.
 * 2. A program failed in an outage test. That program is at fault.
 * 3. Writes were lost. judge_loss.c finds the service.
 *
 * Example: api logs "pool exhausted", and never calls db again. The result says that api has
 * stopped calling db, and quotes the log line.
 *
 * Floods of failed connection attempts (storm.c) are stored separately, even if the run passes. */
#include "sim/worker/run/cause_export.h"

#include "analysis/recovery/storm.h"
#include "analysis/run/judge_cause.h"
#include "sim/base/units.h"
#include "sim/host/node.h"
#include "sim/host/program/last_output.h"
#include "sim/host/program/new_lines.h"
#include "sim/host/program/recurring.h"
#include "sim/spec/cause_note.h"
#include "sim/spec/check_kind.h"
#include "sim/worker/story/message_text.h"

#include <inttypes.h>
#include <stdio.h>

#define NEW_LINES_MAX 2

/* `others` have logged such a line too. */
static void add_line(const struct node *node, uint32_t others, const char *label,
                     const struct output_line *line, struct run_result *result)
{
    char more[32] = "";
    if (others > 0) {
        (void)snprintf(more, sizeof(more), " and %u other node%s", others, others == 1 ? "" : "s");
    }
    struct result_note note = {.kind = NOTE_OUTPUT, .count = 1};
    result_copy_text(note.node, sizeof(note.node), node->env.name);
    (void)snprintf(note.subject, sizeof(note.subject), "%.20s of %.40s%s at %" PRId64 "s", label,
                   note.node, more, line->time_ns / NS_PER_S);
    result_copy_text(note.text, sizeof(note.text), line->text);
    result_add_note(result, &note);
}

/* Without a single node at fault, it is the one with the latest error. */
static const struct node *find_witness(const struct world *world, const struct call_trail *trail)
{
    if (trail->cause.node != SQ_NODE_NONE) {
        return &world->nodes[trail->cause.node];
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

static bool is_within(const struct output_line *line, struct new_lines_question outage)
{
    return line->text[0] != '\0' && line->time_ns >= outage.fault_ns &&
           line->time_ns <= outage.until_ns;
}

/* `quoted` may be NULL. Returns true if it has added a line. */
static bool add_new_lines(const struct world *world, struct new_lines_question outage,
                          const struct output_line *quoted, struct run_result *result)
{
    struct new_line found[NEW_LINES_MAX];
    const uint32_t count = new_lines_find(world, outage, found, NEW_LINES_MAX);
    for (uint32_t i = 0; i < count; i++) {
        const uint32_t others = node_set_count(&found[i].nodes) - 1;
        if (quoted == NULL ||
            recurring_shape(quoted->text) != recurring_shape(found[i].line->text)) {
            add_line(&world->nodes[node_set_first(&found[i].nodes)], others, "Repeated output",
                     found[i].line, result);
        }
    }
    return count > 0;
}

/* What a program wrote before the first fault or after the outage is not about the failure. If the
 * witness's calls have stopped, its first error from then on tells more than later ones, unless it
 * has panicked. Its last lines count if it has then fallen silent. */
static void add_output(const struct node *node, const struct call_trail *trail,
                       const struct unrecovered *unrecovered, struct run_result *result)
{
    const struct recovery_answer *answer = &unrecovered->finding.answer;
    const struct new_lines_question outage = {
        unrecovered->terms.start_ns,
        answer->state == RECOVERY_LATE && answer->until_ns > 0 ? answer->until_ns : INT64_MAX};
    const struct last_output *output = services_last_output(node);
    const struct output_line *error = is_within(&output->error, outage) ? &output->error
                                      : trail->has_stopped
                                          ? last_output_error_since(output, trail->last_call_ns)
                                          : NULL;
    const struct output_line *earlier = error != NULL ? error : &output->previous;
    const bool is_distinct =
        is_within(earlier, outage) && strstr(output->last.text, earlier->text) == NULL;
    if (error != NULL && is_distinct) {
        add_line(node, 0, "Error", error, result);
    }
    const bool is_last_error = error != NULL && !is_distinct;
    const bool has_new_lines = add_new_lines(node->world, outage, error, result);
    if (!has_new_lines && error == NULL && is_distinct) {
        add_line(node, 0, "Output", earlier, result);
    }
    if ((!has_new_lines || is_last_error) && is_within(&output->last, outage)) {
        add_line(node, 0, "Last output", &output->last, result);
    }
}

/* The other service that the program's last line or last error names, or NULL. The signature of an
 * exit has no digits, so it does not tell "cannot reach db1" from "cannot reach db2". */
static const char *find_mentioned_peer(const struct node *node)
{
    const struct run_spec *spec = node->world->spec;
    const struct last_output *output = services_last_output(node);
    const char *const lines[] = {output->last.text, output->error.text};
    const char *longest = NULL; /* "db-2" also has the word "db" */
    for (uint32_t line = 0; line < ARRAY_COUNT(lines) && longest == NULL; line++) {
        for (uint32_t i = 0; i < spec->group_count; i++) {
            const char *name = spec->groups[i].name;
            if (i != node->group_index && message_text_has_word(lines[line], name) &&
                (longest == NULL || strlen(name) > strlen(longest))) {
                longest = name;
            }
        }
    }
    return longest;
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
    struct failure_cause loss;
    if (unrecovered != NULL) {
        const struct call_trail trail = call_trail_follow(unrecovered, result);
        failure_cause_add(world->spec, &trail.cause, result);
        add_output(find_witness(world, &trail), &trail, unrecovered, result);
    } else if (first != NULL && world->spec->outage != NULL && first->node < world->node_count &&
               strcmp(first->check, SPEC_RUNS_CHECK) == 0) {
        const struct node *node = &world->nodes[first->node];
        const struct failure_cause cause = {.form = FORM_EXITED,
                                            .group = node->group_index,
                                            .node = first->node,
                                            .time_ns = first->time_ns,
                                            .peer = find_mentioned_peer(node)};
        failure_cause_add(world->spec, &cause, result);
    } else if (judge_explain_loss(runner->judge, world->limit_ns, result, &loss)) {
        failure_cause_add(world->spec, &loss, result);
    }
}
