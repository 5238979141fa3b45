/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The parts `fault` and `restart`. faults.c decides whether a fault changed anything. A fault must
 * also occur at a time at which something judges the system. */
#include "analysis/doubt/tested_part.h"

#include "sim/base/order.h"
#include "sim/base/units.h"
#include "sim/spec/check_kind.h"
#include "sim/spec/cluster.h"
#include "sim/spec/judging.h"
#include "sim/spec/lifecycle.h"
#include "sim/spec/lookup.h"
#include "sim/spec/templates.h"
#include "sim/spec/threshold.h"

#include <string.h>

/* -------------------------------------------------------------------------------------- faults */

/* The faults of the mix are one part, which has a claim only if none had an effect. */
void list_fault(struct testing *testing, const struct run_spec *spec)
{
    for (uint32_t i = 0; i < spec->fault_count; i++) {
        const struct spec_fault *fault = &spec->faults[i];
        if (fault->mixed == NULL) {
            testing_add(testing, (struct part){.name = fault->name,
                                               .index = i,
                                               .line = judging_line(testing->judging, fault->place),
                                               .is_shared = true});
        }
    }
    if (spec->mix != NULL) {
        testing_add(testing, (struct part){.name = "mix", .index = UINT32_MAX});
    }
}

static bool judges_whole_run(const struct spec_check *check)
{
    const struct spec_command *command = check->command;
    if (command != NULL) {
        return command->is_at_end || command->is_after_restart || command->after != NULL ||
               command->every_ns != INT64_MAX;
    }
    return check->word != SPEC_SOMETIMES && strcmp(check->name, SPEC_RUNS_CHECK) != 0;
}

/* True if something other than the measurement of requests judges the run from this time on. */
static bool is_checked_after(const struct testing *testing, const struct part *part,
                             const struct run_spec *spec, int64_t start_ns)
{
    bool is_checked =
        spec->metastability.is_asked || (spec->load_count == 0 && !spec_has_command_check(spec));
    for (uint32_t i = 0; i < spec->check_count; i++) {
        const struct spec_check *check = &spec->checks[i];
        is_checked = is_checked || judges_whole_run(check) ||
                     (check->command != NULL && check->command->at_ns >= start_ns);
    }
    for (uint32_t i = 0; i < spec->threshold_count; i++) {
        const struct spec_threshold *threshold = &spec->thresholds[i];
        const enum threshold_metric metric = threshold->limit.metric;
        is_checked = is_checked || metric == THRESHOLD_VIOLATIONS ||
                     ((metric == THRESHOLD_GAUGE || metric == THRESHOLD_COUNTER) &&
                      threshold->gauge.until_ns > start_ns);
    }
    for (struct spec_parts at = {.spec = spec}; spec_next_part(&at);) {
        const struct spec_program *program = spec_program_of(at.part);
        is_checked = is_checked || program->forbidden_log.count > 0 ||
                     program->compare[0] != '\0' || spec_is_workload(spec, at.part);
    }
    return is_checked ||
           testing_claim(testing, OUTCOME_CHECK, part->cell, SPEC_ANTITHESIS) != NULL ||
           testing_claim(testing, OUTCOME_CHECK, part->cell, SPEC_TEMPLATES_CHECK) != NULL;
}

/* A fault's injections in the runs of a cell, and the time in which requests are measured. */
struct timing {
    int64_t from_ns;
    int64_t until_ns;
    int64_t injections;
    int64_t measured;
    int64_t start_ns; /* the earliest */
};

/* The group of programs that has all of the fault's nodes, if only its own loads reach it. */
static const struct spec_group *isolated_group(struct judging *judging, const struct part *part,
                                               const struct run_spec *spec)
{
    const struct spec_fault *fault = &spec->faults[part->index];
    const struct spec_group *found = NULL;
    for (uint32_t i = 0; i < spec->load_count && spec_runs_only_programs(spec); i++) {
        const struct spec_group *group = &spec->groups[spec->loads[i].client.target_group];
        const struct node_set nodes = node_set_range(group->first, group->count);
        found = node_set_is_within(&fault->selector.nodes, &nodes) ? group : found;
    }
    int64_t hops = 1;
    if (found != NULL && found->part_count == 0 && spec->load_count > 1 && fault->loads == NULL) {
        const char *name = query_literal(judging->query, found->name);
        hops = query_sum(query_select(judging->query, part->cell,
                                      "SELECT count(*) FROM run r CROSS JOIN hop h USING(run_id) "
                                      "WHERE r.cell_id=CAST(?1 AS INTEGER) AND NOT h.is_load AND "
                                      "(h.callee=%s)<>(h.caller=%s)",
                                      name, name));
    }
    return hops == 0 ? found : NULL;
}

/* An injection that starts early counts if it lasts to the end, or if four fifths of it are
 * measured. */
static struct timing timing_of(struct judging *judging, const struct part *part,
                               const struct run_spec *spec)
{
    const struct spec_group *only = isolated_group(judging, part, spec);
    struct timing timing = {.from_ns = spec->limit_ns};
    for (uint32_t i = 0; i < spec->load_count; i++) {
        const struct spec_load *load = &spec->loads[i];
        if (only == NULL || only == &spec->groups[load->client.target_group]) {
            timing.from_ns = min_i64(timing.from_ns, load->start_ns);
            timing.until_ns =
                max_i64(timing.until_ns, min_i64(spec_load_end(load), spec->limit_ns));
        }
    }
    timing.from_ns = max_i64(timing.from_ns, spec->warmup_ns);
    struct query_rows row =
        query_select(judging->query, part->cell,
                     "SELECT count(*), coalesce(sum(f.start_ns<b AND (f.start_ns>=a OR coalesce("
                     "f.end_ns>=min(b, r.sim_ns) OR f.end_ns-a>=4*(a-f.start_ns), 1))), 0), "
                     "coalesce(min(f.start_ns), 0) FROM (SELECT %lld AS a, %lld AS b) CROSS JOIN "
                     "run r CROSS JOIN fault f USING(run_id) WHERE r.cell_id=CAST(?1 AS INTEGER) "
                     "AND f.name=%s",
                     (long long)timing.from_ns, (long long)timing.until_ns,
                     query_literal(judging->query, part->name));
    while (query_next(&row)) {
        timing.injections = row.values[0].integer;
        timing.measured = row.values[1].integer;
        timing.start_ns = row.values[2].integer;
    }
    return timing;
}

static void explain_timing(struct testing *testing, struct part *part, const struct timing *timing,
                           const struct run_spec *spec)
{
    const bool is_early = timing->start_ns < timing->until_ns;
    char bound[32];
    if (spec->load_count == 0) {
        part->gap = arena_printf(testing->arena, "no check ran after the fault '%s'", part->name);
        part->remedy = "move its entry in 'faults' to an earlier time, or add a later check";
        return;
    }
    units_format_duration(is_early ? timing->from_ns : timing->until_ns, bound, sizeof(bound));
    part->gap = arena_printf(
        testing->arena, "the fault '%s' %s the measurement of requests %s at %s", part->name,
        is_early ? "began before" : "began after", is_early ? "began" : "had ended", bound);
    part->remedy = is_early && timing->from_ns == spec->warmup_ns
                       ? "lower time.warmup, or move its entry in 'faults' to a later time"
                       : "move its entry in 'faults' into the time of the load";
}

/* squall chooses the times of a repeated fault. They may miss the measured time at random. */
static bool may_be_measured(const struct spec_fault *fault, const struct timing *timing)
{
    return !fault->has_at && fault->when.kind == SPEC_EVENT_NONE &&
           fault->every.kind != DIST_CONSTANT && fault->until_ns > timing->from_ns &&
           fault->from_ns < timing->until_ns;
}

/* Only a seed without an injection shows that `crashAt` has run out of steps or disk sites. The
 * first of them belongs to seed 1. */
static bool has_steps_left(struct judging *judging, const struct part *part,
                           const struct run_spec *spec)
{
    const struct outcome_cell *cell = &judging->outcome->cells[part->cell];
    const struct asked_seeds *seeds = &judging->asked->seeds;
    uint64_t index = 0;
    return spec->faults[part->index].when.is_numbered && cell->fail == 0 &&
           (timing_of(judging, part, spec).injections >= cell->runs ||
            !seeds->find(seeds->context, 1, &index));
}

void observe_fault(struct testing *testing, struct part *part, const struct run_spec *spec)
{
    struct outcome_claim *claim = testing_claim(testing, OUTCOME_FAULT, part->cell, part->name);
    if (part->index == UINT32_MAX) {
        part->state = claim == NULL || claim->status == EXIT_HELD ? PART_CLEARED : PART_UNTESTED;
        part->claim = claim;
        return;
    }
    if (claim == NULL) { /* the results are older than the counts of faults */
        part->state = PART_EXCUSED;
        return;
    }
    /* A power loss that kept all unsynced data has still stopped its nodes. */
    const char *survived = interference_row_of(INTERFERENCE_UNSYNCED_DATA_SURVIVED)->word;
    testing_adopt(part, claim, claim->gap == NULL || strcmp(claim->gap, survived) == 0);
    if (part->state == PART_CLEARED && has_steps_left(testing->judging, part, spec)) {
        part->state = PART_UNTESTED;
        part->claim = NULL;
        const char *places =
            spec->faults[part->index].when.kind == SPEC_EVENT_IO ? "disk sites" : "steps";
        part->gap =
            arena_printf(testing->arena, "the fault '%s' may have %s left", part->name, places);
        part->remedy =
            arena_printf(testing->arena, "run more seeds than there are %s, from seed 1", places);
    }
    if (part->state != PART_CLEARED || is_checked_after(testing, part, spec, spec->limit_ns)) {
        return;
    }
    const struct timing timing = timing_of(testing->judging, part, spec);
    const bool is_lasting =
        spec->faults[part->index].has_no_end && timing.start_ns < timing.until_ns;
    if (timing.injections > 0 && timing.measured == 0 && !is_lasting &&
        !is_checked_after(testing, part, spec, timing.start_ns)) {
        part->state =
            may_be_measured(&spec->faults[part->index], &timing) ? PART_EXCUSED : PART_UNTESTED;
        part->claim = NULL;
        explain_timing(testing, part, &timing, spec);
    }
}

/* ------------------------------------------------------------------------------------ restarts */

/* Only a run shows which groups a fault has left down (sim/fault/unfinished.h). */
void list_restart(struct testing *testing, const struct run_spec *spec)
{
    for (uint32_t i = 0; i < spec->group_count; i++) {
        struct part part = {
            .kind = PART_UNTESTED_RESTART, .cell = testing->cell, .name = spec->groups[i].name};
        if (testing_explain(testing, &part) != NULL) {
            testing_add(testing, part);
        }
    }
}

void observe_restart(struct testing *testing, struct part *part, const struct run_spec *)
{
    if (testing_explain(testing, part)->runs < testing->judging->outcome->cells[part->cell].runs) {
        part->state = PART_CLEARED;
    }
}
