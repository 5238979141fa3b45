/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A worker needs few variants for each cell and question:
 *
 *   passing runs   the first PASSES at half speed
 *   failing runs   at double speed, until one still fails there
 *                  for a threshold also one at half speed, because an edited limit may let it pass
 *
 * Runs whose threads have overlapped are repeated with preemption in the same way: the first PASSES
 * of the passing ones, and the failing ones until one still fails.
 *
 * An experiment looks for close verdicts, which the host's noise alone can change. Its points are
 * therefore repeated only with preemption, and at a speed that favors their own result. */
#include "sim/worker/run/control/speed_variants.h"

#include "sim/base/cpu_recording.h"
#include "sim/base/hash.h"
#include "sim/spec/cluster.h"
#include "sim/spec/computation.h"
#include "sim/spec/interference.h"
#include "sim/spec/program.h"
#include "sim/spec/verdict.h"

#include <stdio.h>

#define PASSES 2

void speed_variants_init(struct speed_variants *variants, speed_variants_run_fn *run, void *context)
{
    *variants = (struct speed_variants){.run = run, .context = context};
    map_init(&variants->counts);
    arena_init(&variants->arenas[0]);
    arena_init(&variants->arenas[1]);
    result_init(&variants->result);
}

static void scale_program(struct spec_group *group, uint32_t percent, struct arena *arena)
{
    if (spec_program_of(group)->measures_cpu || spec_program_of(group)->has_derived_costs) {
        struct spec_program *program = arena_memdup(arena, group->program, sizeof(*program));
        program->cpu_speed = program->cpu_speed * percent / SPEED_OWN;
        group->program = program;
    }
}

static struct cell *derive(const struct cell *cell, uint32_t percent, struct arena *arena)
{
    struct cell *variant = arena_memdup(arena, cell, sizeof(*cell));
    struct run_spec *spec = &variant->spec;
    struct spec_group *groups =
        arena_memdup(arena, spec->groups, spec->group_count * sizeof(*groups));
    for (uint32_t i = 0; i < spec->group_count; i++) {
        scale_program(&groups[i], percent, arena);
        if (groups[i].part_count > 0) {
            struct spec_group *parts =
                arena_memdup(arena, groups[i].parts, groups[i].part_count * sizeof(*parts));
            for (uint32_t k = 0; k < groups[i].part_count; k++) {
                scale_program(&parts[k], percent, arena);
            }
            groups[i].parts = parts;
        }
    }
    spec->groups = groups;
    spec->metastability.is_repetition = true;
    spec->metastability.probe = SPEC_PROBE_NONE;
    if (percent != SPEED_HALF && spec->cpu_limit_ns < INT64_MAX / 4) {
        spec->cpu_limit_ns *= 2; /* for twice the work of a saturated CPU, or for the preemptions */
    }
    return variant;
}

struct repetition {
    uint32_t percent; /* of the scenario's speed */
    bool is_preempted;
    bool has_arms;
};

/* The result is in variants->result. */
static void repeat(struct speed_variants *variants, const struct cell *cell,
                   struct repetition repetition)
{
    struct arena *arena = &variants->arenas[variants->turn++ % 2];
    arena_reset(arena);
    struct cell *variant = derive(cell, repetition.percent, arena);
    variant->spec.metastability.is_asked &= repetition.has_arms;
    cpu_recording_set_preemptive(repetition.is_preempted);
    variants->run(variants->context, variant, &variants->result);
    cpu_recording_set_preemptive(false);
}

static bool is_unsafe(const struct run_spec *spec, const struct run_result *result)
{
    for (uint32_t i = 0; i < result->violations.count; i++) {
        const struct result_violation *violation = vec_at(&result->violations, i);
        if (!violation->is_known && speed_is_safety_check(spec, violation->check)) {
            return true;
        }
    }
    return result->verdict == VERDICT_ERROR;
}

static bool needs_arms(const struct speed_question *question)
{
    return question->threshold != NULL ? question->threshold->limit.metric == THRESHOLD_METASTABLE
                                       : question->check == NULL;
}

static uint64_t key_of(const struct speed_question *question, enum speed speed, bool passes)
{
    const uint64_t cell = hash_mix((uintptr_t)question->spec, question->next);
    return hash_mix(cell, ((uint64_t)speed * 2) + (passes ? 1 : 0));
}

static uint64_t count_of(const struct speed_variants *variants, uint64_t key)
{
    const uint64_t *count = map_find(&variants->counts, key);
    return count != NULL ? *count : 0;
}

static bool is_wanted(const struct speed_variants *variants, const struct speed_question *question,
                      enum speed speed, const struct run_result *result)
{
    if (!speed_is_answered(question, result)) {
        return false;
    }
    const bool passes = speed_passes(question, speed_value(question, result));
    const uint64_t count = count_of(variants, key_of(question, speed, passes));
    if (passes) {
        return speed != SPEED_DOUBLE && count < PASSES;
    }
    return count == 0 && (speed != SPEED_HALF || question->threshold != NULL);
}

/* Several thresholds may differ only in their limits, and then share their metrics. */
static void add_values(const struct run_spec *spec, enum speed speed, const struct run_result *run,
                       struct run_result *result)
{
    for (struct speed_question at = {.spec = spec}; speed_next_question(&at);) {
        char name[RESULT_METRIC_SIZE];
        speed_metric_name(&at, speed, name);
        result_add_metric(result, name, speed_value(&at, run));
    }
}

static void run_variant(struct speed_variants *variants, const struct cell *cell, enum speed speed,
                        struct run_result *result)
{
    const struct run_spec *spec = &cell->spec;
    bool is_needed = false;
    bool has_arms = false;
    for (struct speed_question at = {.spec = spec}; speed_next_question(&at);) {
        if (is_wanted(variants, &at, speed, result)) {
            is_needed = true;
            has_arms = has_arms || needs_arms(&at);
        }
    }
    if (!is_needed) {
        return;
    }
    const bool is_preempted = speed == SPEED_PREEMPTED;
    repeat(variants, cell,
           (struct repetition){is_preempted ? SPEED_OWN : speed, is_preempted, has_arms});
    add_values(spec, speed, &variants->result, result);
    if (speed != SPEED_DOUBLE && is_unsafe(spec, &variants->result)) {
        result_add_metric(result, speed == SPEED_HALF ? SPEED_METRIC_UNSAFE : SPEED_METRIC_RACE, 1);
    }
    for (struct speed_question at = {.spec = spec}; speed_next_question(&at);) {
        const bool passes = speed_passes(&at, speed_value(&at, result));
        if (is_wanted(variants, &at, speed, result) &&
            (passes || speed == SPEED_HALF ||
             !speed_passes(&at, speed_value(&at, &variants->result)))) {
            const uint64_t key = key_of(&at, speed, passes);
            map_put(&variants->counts, key, count_of(variants, key) + 1);
        }
    }
}

/* Has preemption changed the figure, although the speed works against that? NaN: no answer. */
static double point_change(struct speed_variants *variants, const struct cell *cell,
                           enum point_figure figure, struct run_result *result)
{
    const struct run_spec *spec = &cell->spec;
    const struct point_loss own = speed_point_loss(spec, figure, result);
    bool has_race = false;
    double shift = 0;
    if (own.value > own.noise) {
        repeat(variants, cell, (struct repetition){VERDICT_SLOWER_PERCENT, true, true});
        shift = own.value - speed_point_loss(spec, figure, &variants->result).value;
        has_race = is_unsafe(spec, &variants->result);
    }
    if (shift <= own.noise && own.value < 1 - own.noise) {
        repeat(variants, cell, (struct repetition){VERDICT_FASTER_PERCENT, true, true});
        shift = speed_point_loss(spec, figure, &variants->result).value - own.value;
        has_race = has_race || is_unsafe(spec, &variants->result);
    }
    if (has_race) {
        result_add_metric(result, SPEED_METRIC_RACE, 1);
    }
    return __builtin_isnan(shift) ? shift : shift > own.noise;
}

/* The values are stored as those of the recovery test. A ramp counts as a pass. A changed figure
 * gives the repetition the opposite verdict. */
static void confirm_point(struct speed_variants *variants, const struct cell *cell,
                          enum point_figure figure, struct run_result *result)
{
    const struct speed_question question = {.spec = &cell->spec};
    if (__builtin_isnan(speed_point_loss(&cell->spec, figure, result).value)) {
        return;
    }
    const bool passes = figure == POINT_GOODPUT || speed_value(&question, result) == 0;
    const uint64_t key = key_of(&question, SPEED_PREEMPTED, passes);
    char name[RESULT_METRIC_SIZE];
    speed_metric_name(&question, SPEED_OWN, name);
    result_add_metric(result, name, passes ? 0 : 1);
    const double change = count_of(variants, key) == 0
                              ? point_change(variants, cell, figure, result)
                              : __builtin_nan("");
    if (!__builtin_isnan(change)) {
        speed_metric_name(&question, SPEED_PREEMPTED, name);
        result_add_metric(result, name, passes ? change : 1 - change);
        map_put(&variants->counts, key, passes || change == 0);
    }
}

/* `has_doubt` becomes true if the scenario does not accept that for one of the groups. */
static bool has_overlap(const struct run_spec *spec, const struct run_result *result,
                        bool *has_doubt)
{
    const char *word = interference_row_of(INTERFERENCE_EARLY_RESULT)->word;
    bool is_found = false;
    for (struct spec_parts at = {.spec = spec}; spec_next_part(&at);) {
        char name[RESULT_METRIC_SIZE];
        (void)snprintf(name, sizeof(name), COMPUTATION_METRIC "%s 0 %s",
                       computation_figure_name(COMPUTATION_OVERLAPS), at.part->name);
        for (uint32_t i = 0; i < result->metrics.count; i++) {
            const struct result_metric *metric = vec_at(&result->metrics, i);
            if (strcmp(metric->name, name) == 0) {
                is_found = true;
                *has_doubt = *has_doubt || !spec_accepts(spec, word, at.part->name);
            }
        }
    }
    return is_found;
}

void speed_variants_run(struct speed_variants *variants, const struct cell *cell,
                        enum point_figure figure, struct run_result *result)
{
    const struct run_spec *spec = &cell->spec;
    bool has_doubt = false;
    if (!speed_is_uncertain(spec) || is_unsafe(spec, result)) {
        return;
    }
    if (has_overlap(spec, result, &has_doubt)) {
        result_add_metric(result, SPEED_METRIC_OVERLAP, 1);
    }
    if (figure != POINT_NONE) {
        if (has_doubt) {
            confirm_point(variants, cell, figure, result);
        }
        return;
    }
    add_values(spec, SPEED_OWN, result, result);
    if (speed_is_confirmed(spec)) {
        run_variant(variants, cell, SPEED_HALF, result);
        run_variant(variants, cell, SPEED_DOUBLE, result);
    }
    if (has_doubt) {
        run_variant(variants, cell, SPEED_PREEMPTED, result);
    }
}
