/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The parts that judge a run: checks, thresholds and announced assertions. Also the scenario as a
 * whole, which must have something that judges it. */
#include "analysis/doubt/tested_part.h"

#include "analysis/outcome/reach.h"
#include "sim/base/order.h"
#include "sim/base/units.h"
#include "sim/spec/judging.h"
#include "sim/spec/lifecycle.h"
#include "sim/spec/threshold.h"

#include <string.h>

/* -------------------------------------------------------------------------------------- checks */

void list_check(struct testing *testing, const struct run_spec *spec)
{
    for (uint32_t i = 0; i < spec->check_count; i++) {
        const struct spec_check *check = &spec->checks[i];
        testing_add(testing, (struct part){.name = check->name,
                                           .index = i,
                                           .line = judging_line(testing->judging, check->place)});
    }
}

/* True for a command that runs only once, and before any load has started. */
static bool precedes_loads(const struct run_spec *spec, const struct spec_command *command)
{
    bool precedes = command != NULL && spec->load_count > 0 && !command->is_at_end &&
                    !command->is_after_restart && command->after == NULL &&
                    command->every_ns == INT64_MAX;
    for (uint32_t i = 0; i < spec->load_count && precedes; i++) {
        precedes = command->at_ns <= spec->loads[i].start_ns;
    }
    return precedes;
}

/* A check of the initial state is fine if another one sees the load. */
static bool all_checks_precede_loads(const struct run_spec *spec)
{
    uint32_t i = 0;
    while (i < spec->check_count && precedes_loads(spec, spec->checks[i].command)) {
        i++;
    }
    return i == spec->check_count && spec->threshold_count == 0;
}

/* A check that lacks its evidence (analysis/check/evidence.h) leaves its runs without a verdict,
 * which `accept` cannot change. */
void observe_check(struct testing *testing, struct part *part, const struct run_spec *spec)
{
    const bool is_probe = spec->checks[part->index].word == SPEC_SOMETIMES;
    struct outcome_claim *claim =
        is_probe ? testing_claim(testing, OUTCOME_PROBE, OUTCOME_WHOLE, part->name)
                 : testing_claim(testing, OUTCOME_CHECK, part->cell, part->name);
    if (claim == NULL) {
        return;
    }
    if (all_checks_precede_loads(spec)) {
        part->gap = arena_printf(testing->arena, "the check '%s' ran only before the load started",
                                 part->name);
    } else if (claim->is_open && !claim->is_idle) {
        part->state = PART_EXCUSED;
    } else {
        testing_adopt(part, claim, is_probe ? claim->status == EXIT_HELD : !claim->is_idle);
    }
}

/* ---------------------------------------------------------------------------------- thresholds */

static struct outcome_claim *claim_of(struct testing *testing, uint32_t cell,
                                      const struct spec_threshold *threshold)
{
    return testing_claim(
        testing, OUTCOME_THRESHOLD, cell,
        arena_printf(testing->arena, "%s: %s", threshold->text, threshold->expression));
}

void list_threshold(struct testing *testing, const struct run_spec *spec)
{
    for (uint32_t i = 0; i < spec->threshold_count; i++) {
        const struct spec_threshold *threshold = &spec->thresholds[i];
        if (!threshold->is_elsewhere) {
            testing_add(testing,
                        (struct part){.name = threshold->text,
                                      .index = i,
                                      .line = judging_line(testing->judging, threshold->place)});
        }
    }
}

/* Each metric declares when it has no value (sim/spec/threshold.def). */
void observe_threshold(struct testing *testing, struct part *part, const struct run_spec *spec)
{
    struct outcome_claim *claim = claim_of(testing, part->cell, &spec->thresholds[part->index]);
    if (claim != NULL) {
        testing_adopt(part, claim, !claim->is_idle);
    }
}

/* ---------------------------------------------------------------------------------- assertions */

/* The runs announce the assertions. One hit in any cell is enough, so the first cell has them. */
void list_assertion(struct testing *testing, const struct run_spec *)
{
    const struct outcome_reach *reach = testing->judging->outcome->reach;
    const size_t length = strlen(SPEC_ANTITHESIS_PREFIX);
    for (uint32_t i = 0; testing->cell == 0 && reach != NULL && i < reach->probe_count; i++) {
        if (strncmp(reach->probes[i].name, SPEC_ANTITHESIS_PREFIX, length) == 0) {
            testing_add(testing, (struct part){.name = reach->probes[i].name + length, .index = i});
        }
    }
}

void observe_assertion(struct testing *testing, struct part *part, const struct run_spec *)
{
    const struct reach_probe *probe = &testing->judging->outcome->reach->probes[part->index];
    part->state = probe->runs > 0 ? PART_CLEARED : PART_UNTESTED;
    part->claim = testing_claim(testing, OUTCOME_PROBE, OUTCOME_WHOLE, probe->name);
    part->gap = arena_printf(testing->arena, "no run reached the assertion '%s', or found it true",
                             part->name);
}

/* -------------------------------------------------------------------------------- the scenario */

void list_scenario(struct testing *testing, const struct run_spec *spec)
{
    if (spec_has_services(spec)) {
        testing_add(testing, (struct part){.name = ""});
    }
}

/* A run with an unfinished or failed workload has no note, because that is reported itself. */
void observe_scenario(struct testing *testing, struct part *part, const struct run_spec *)
{
    const struct observation *seen = testing_observation(testing, part);
    if (testing_explain(testing, part) == NULL) {
        part->state = seen != NULL && seen->max > 0 ? PART_CLEARED : PART_EXCUSED;
    }
}
