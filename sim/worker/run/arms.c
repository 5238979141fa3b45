/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The run as the scenario has it is the trigger arm: asking for a verdict changes neither it nor
 * its digest.
 *
 * A control arm is a function of the seed and of all that is not the trigger, so a campaign over
 * sizes of a trigger would run the same one again for each of them. The caller says by a key which
 * cells have the same; the last few are kept. What is kept is the result as a worker would send it,
 * so a shared arm has the rows and the digest that a run of its own would have. */
#include "sim/worker/run/arms.h"

#include "analysis/metastability/arm_plan.h"
#include "analysis/metastability/feedback.h"
#include "analysis/metastability/loop_cause.h"
#include "analysis/metastability/metastability.h"
#include "analysis/run/own_limits.h"
#include "analysis/run/result_flat.h"
#include "sim/base/base.h"
#include "sim/base/hash.h"
#include "sim/fault/fault.h"
#include "sim/host/node.h"
#include "sim/host/program/assertions.h"
#include "sim/host/program/program_load.h"
#include "sim/spec/interference.h"
#include "sim/spec/judging.h"
#include "sim/spec/lookup.h"
#include "sim/spec/program.h"
#include "sim/worker/computation_export.h"
#include "sim/worker/run/limit_note.h"

#include <string.h>

void arms_init(struct arms *arms)
{
    *arms = (struct arms){0};
    arena_init(&arms->arena);
    result_init(&arms->result);
    for (uint32_t i = 0; i < ARMS_CONTROLS; i++) {
        result_init(&arms->controls[i].result);
    }
}

void arms_release(struct arms *arms)
{
    for (uint32_t i = 0; i < ARMS_CONTROLS; i++) {
        result_release(&arms->controls[i].result);
    }
    result_release(&arms->result);
    arena_release(&arms->arena);
}

static const struct run_result *find_control(const struct arms *arms, uint64_t seed)
{
    for (uint32_t i = 0; i < ARMS_CONTROLS && arms->control_key != 0; i++) {
        const struct arms_control *control = &arms->controls[i];
        if (control->key == arms->control_key && control->seed == seed) {
            return &control->result;
        }
    }
    return NULL;
}

/* One that a limit has cut is nobody else's. */
static const struct run_result *keep_control(struct arms *arms, uint64_t seed)
{
    struct arms_control *control = &arms->controls[arms->next_control];
    struct vec bytes;
    vec_init(&bytes, 1, UINT32_MAX);
    result_encode(&arms->result, &bytes);
    struct err err = {0};
    bool is_kept = result_decode(&control->result, bytes.items, bytes.count, &err);
    vec_release(&bytes);
    ASSERT(is_kept);
    control->key = arms->result.is_cut ? 0 : arms->control_key;
    control->seed = seed;
    arms->next_control = (arms->next_control + 1) % ARMS_CONTROLS;
    return &control->result;
}

static void run_derived(struct arms *arms, const struct run_spec *spec, enum run_arm arm,
                        arms_run_fn *run, void *context)
{
    struct run_spec *derived = arena_alloc(&arms->arena, sizeof(*derived));
    metastability_derive(spec, arm, &arms->arena, derived);
    run(context, arm, derived, &arms->result);
}

void arms_begin(struct arms *arms, const struct run_spec *spec, uint64_t seed, arms_run_fn *run,
                void *context)
{
    arms->control = NULL;
    if (!spec->metastability.is_asked) {
        return;
    }
    arena_reset(&arms->arena);
    arms->control = find_control(arms, seed);
    if (arms->control == NULL) {
        run_derived(arms, spec, ARM_CONTROL, run, context);
        arms->control = keep_control(arms, seed);
    }
}

/* A trigger that restarts a node can hide a leak, which the other arms then show. */
static void adopt_memory_excess(const struct run_result *arm, struct run_result *result)
{
    for (uint32_t i = 0; i < arm->notes.count; i++) {
        const struct result_note *note = vec_at(&arm->notes, i);
        if (note->kind == interference_note(INTERFERENCE_EXCEEDED_MEMORY)) {
            result_add_note(result, note);
        }
    }
}

/* The summary must name the limit that has left an arm without an outcome. */
static void adopt_own_limits(const struct run_spec *spec, const struct run_result *arm,
                             struct run_result *result)
{
    for (uint32_t i = 0; i < arm->notes.count; i++) {
        const struct result_note *note = vec_at(&arm->notes, i);
        if (own_limits_effect_of(spec, note_kind_name(note->kind), note->subject) !=
            OWN_LIMITS_NONE) {
            result_add_note(result, note);
        }
    }
}

static void adopt_notes(const struct run_spec *spec, const struct run_result *arm, bool is_cut,
                        struct run_result *result)
{
    limit_note_adopt(arm, result);
    adopt_memory_excess(arm, result);
    if (is_cut) {
        adopt_own_limits(spec, arm, result);
    }
    computation_adopt(arm, result);
}

void arms_complete(struct arms *arms, const struct run_spec *spec, struct run_result *result,
                   arms_run_fn *run, void *context)
{
    arena_reset(&arms->arena);
    metastability_add_arm(spec, ARM_TRIGGER, result, result);
    struct run_spec current = *spec;
    enum run_arm arm;
    while (arm_plan_next(result, &arm) && (arm != ARM_PROBE || arm_plan_probe(&current, result))) {
        const struct run_result *known = arm == ARM_CONTROL   ? arms->control
                                         : arm == ARM_DOUBLED ? arms->doubled
                                                              : NULL;
        if (known == NULL) {
            run_derived(arms, &current, arm, run, context);
            known = &arms->result;
        }
        metastability_add_arm(&current, arm, known, result);
        adopt_notes(spec, known, result_arm_outcome(result, arm) == ARM_CUT, result);
        arm_plan_extend_probe(spec, &current, result);
    }
    if (arm_plan_extend_doubled(&current, result)) {
        run_derived(arms, &current, ARM_DOUBLED, run, context);
        arm_plan_replace_doubled(&current, &arms->result, result);
        adopt_notes(spec, &arms->result, own_limits_explain(spec, &arms->result), result);
    }
    arms->control = NULL;
    arms->doubled = NULL;
    metastability_decide(spec, result);
}

void arms_explain(const struct run_spec *spec, const struct run_result *control,
                  struct run_result *result)
{
    loop_cause_add(spec, feedback_measure(spec, control, result), result);
    vec_clear(&result->work);
}

void arms_run(struct arms *arms, const struct run_spec *spec, struct run_result *result,
              arms_run_fn *run, void *context)
{
    if (spec->metastability.is_asked) {
        arms_complete(arms, spec, result, run, context);
        arms_explain(spec, NULL, result);
    }
}

/* Those of the last span whose fate is known are looked at. When they are well, the run has
 * recovered, and there is nothing to go on with; should that be wrong, the arms run alone. */
static bool is_well(const struct run_spec *spec, const struct judge *judge)
{
    const struct spec_metastability *asked = &spec->metastability;
    int64_t timeout_ns = 0;
    for (uint32_t i = 0; i < spec->load_count; i++) {
        const int64_t own_ns = spec->loads[i].client.timeout_ns;
        timeout_ns = own_ns > timeout_ns ? own_ns : timeout_ns;
    }
    const int64_t until_ns = spec->limit_ns - timeout_ns;
    return until_ns > 0 &&
           judge_is_served(judge, until_ns - asked->hold_ns, until_ns, asked->ratio_millionths);
}

/* The other arms have no checks, and a later time limit. Without a load, that limit is an event. */
static bool has_diverged(struct world *world)
{
    const struct run_spec *spec = world->spec;
    bool differs =
        world->limit_ns != spec->limit_ns || world->load_count == 0 || spec_has_command_check(spec);
    for (uint32_t i = 0; i < world->node_count; i++) {
        struct sq_env *env = &world->nodes[i].env;
        differs = differs || (spec_runs_programs(world->nodes[i].group) &&
                              program_needs_sessions(env));
    }
    return differs;
}

bool arms_may_part(struct arms *arms, const struct run_spec *spec, const struct runner *runner)
{
    struct run_spec doubled;
    arena_reset(&arms->arena);
    metastability_derive(spec, ARM_DOUBLED, &arms->arena, &doubled);
    return runner->world->end == WORLD_RUNNING && metastability_shares_past(spec, &doubled) &&
           !fault_awaits_end(runner->world->faults) && !has_diverged(runner->world) &&
           !is_well(spec, runner->judge);
}

bool arms_digest(const struct run_result *result, uint64_t *digest)
{
    bool is_whole = true;
    *digest = 0;
    for (uint32_t i = 0; i < result->arms.count; i++) {
        const struct result_arm *arm = vec_at(&result->arms, i);
        is_whole = is_whole && arm->digest != RUNNER_NO_DIGEST;
        *digest = hash_mix(*digest, hash_mix(arm->arm, arm->digest));
    }
    return is_whole;
}

bool arms_find(const char *name, enum run_arm *arm)
{
    for (uint32_t i = 0; i < ARM_COUNT; i++) {
        if (strcmp(arm_name((enum run_arm)i), name) == 0) {
            *arm = (enum run_arm)i;
            return true;
        }
    }
    return false;
}
