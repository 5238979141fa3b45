/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The parts that are programs: services, workloads and the commands of test templates. Each passing
 * run must have seen its services and workloads. One run is enough for a command. */
#include "analysis/doubt/interference.h"
#include "analysis/doubt/tested_part.h"
#include "analysis/outcome/reach.h"
#include "sim/spec/boot.h"
#include "sim/spec/lifecycle.h"
#include "sim/spec/program.h"

#include <string.h>

/* The lowest observation among the cell's passing runs; 0 if one of them has none. */
static int64_t lowest_of(const struct testing *testing, const struct part *part)
{
    const struct observation *seen = testing_observation(testing, part);
    const int64_t passes = testing->judging->outcome->cells[part->cell].pass;
    return seen != NULL && passes > 0 && seen->passes == passes ? seen->min_passed : 0;
}

/* ------------------------------------------------------------------------------------ services */

void list_service(struct testing *testing, const struct run_spec *spec)
{
    for (struct spec_parts at = {.spec = spec}; spec_next_part(&at);) {
        if (spec_is_service_part(spec, at.part) &&
            testing_has_observations(testing, testing->cell)) {
            testing_add(testing, (struct part){.name = at.part->name});
        }
    }
}

/* A program that also completes without a fault is a job. */
void observe_service(struct testing *testing, struct part *part, const struct run_spec *)
{
    const int64_t lowest = lowest_of(testing, part);
    if (testing->judging->outcome->cells[part->cell].pass == 0) {
        part->state = PART_EXCUSED;
    } else if (lowest >= SERVICE_RUNNING ||
               (lowest == SERVICE_QUIT &&
                testing_observation(testing, part)->max == SERVICE_COMPLETED)) {
        part->state = PART_CLEARED;
    } else {
        const struct part_note *note = testing_explain(testing, part);
        /* A program whose calls have stopped is still running, so it is no one-shot job. */
        if (lowest == SERVICE_BROKEN && note != NULL &&
            query_fact(testing->judging->query, part->cell, note->seed, FACT_STOPPED_CALLS,
                       part->name) > 0) {
            part->remedy =
                "see why with --program-log; an 'eventually' check on goodput makes this a failure";
        }
    }
}

/* ----------------------------------------------------------------------------------- workloads */

void list_workload(struct testing *testing, const struct run_spec *spec)
{
    for (struct spec_parts at = {.spec = spec}; spec_next_part(&at);) {
        if (spec_is_workload(spec, at.part)) {
            testing_add(testing, (struct part){.name = at.part->name});
        }
    }
}

void observe_workload(struct testing *testing, struct part *part, const struct run_spec *)
{
    if (testing_explain(testing, part) == NULL &&
        (lowest_of(testing, part) > 0 || !testing_has_observations(testing, part->cell))) {
        part->state = PART_CLEARED;
    }
}

/* --------------------------------------------------------------------------- measured CPU time */

void list_measurement(struct testing *testing, const struct run_spec *spec)
{
    if (spec_measures_cpu(spec)) {
        testing_add(testing, (struct part){.name = "", .is_shared = true});
    }
}

void observe_measurement(struct testing *testing, struct part *part, const struct run_spec *)
{
    if (testing_observation(testing, part) != NULL) {
        part->state = PART_CLEARED;
    } else {
        part->gap = "no program with measured CPU time ran after time 0";
    }
}

/* ------------------------------------------------------------------------------- test commands */

/* The runs find the commands in the images. */
void list_command(struct testing *testing, const struct run_spec *)
{
    const struct outcome_reach *reach = testing->judging->outcome->reach;
    for (uint32_t i = 0; reach != NULL && i < reach->command_count; i++) {
        const struct part part = {.kind = PART_UNTESTED_COMMAND,
                                  .cell = testing->cell,
                                  .name = reach->commands[i].name,
                                  .index = i,
                                  .is_shared = true};
        if (testing_observation(testing, &part) != NULL) {
            testing_add(testing, part);
        }
    }
}

/* The runs report some reasons themselves (sim/host/program/templates.c). */
static bool has_failed_command(const struct testing *testing, const struct part *part)
{
    const char *const subjects[] = {part->name, "setup_complete", "testTemplates"};
    const char *word = interference_row_of(INTERFERENCE_FAILED_COMMAND)->word;
    for (uint32_t i = 0; i < ARRAY_COUNT(subjects); i++) {
        const char *name = judging_accept_entry(testing->judging, word, subjects[i]);
        if (testing_claim(testing, OUTCOME_UNMET, part->cell, name) != NULL) {
            return true;
        }
    }
    return false;
}

void observe_command(struct testing *testing, struct part *part, const struct run_spec *spec)
{
    const struct reach_command *command = &testing->judging->outcome->reach->commands[part->index];
    const bool is_finally = strstr(part->name, "/finally_") != NULL;
    const struct part_note *hang = testing_explain(testing, part);
    if (hang != NULL && hang->passes > 0) {
        part->is_shared = false;
        part->remedy = "see what it waits for with --program-log";
    } else if (testing_observation(testing, part)->sum > 0) {
        part->state = PART_CLEARED;
    } else if (has_failed_command(testing, part)) {
        part->state = PART_EXCUSED;
    } else if (command->runs > 0) {
        part->gap = arena_printf(
            testing->arena, "the test command '%s' started, but never ran to its end", part->name);
        part->remedy = "raise time.limit, or keep the faults away from its container";
    } else {
        part->gap = arena_printf(testing->arena, "the test command '%s' never started", part->name);
        part->remedy =
            is_finally ? "it starts only if no driver was interrupted, so raise "
                         "time.limit, run more seeds, or inject fewer faults"
            : spec_shares_boots(spec)
                ? "each boot runs one template, so lower seedsPerBoot, or run more seeds"
                : "each run chooses its commands, so run more seeds, or raise time.limit";
    }
}
