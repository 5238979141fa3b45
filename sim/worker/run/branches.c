/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Each arm is a run with a derived spec, so it has a digest and can be replayed by itself. The
 * branch as written pauses before its end, and goes on if the decision wants more of it. So does a
 * mitigation. An arm that has ended is repeated for a longer request, from a fork if its runner has
 * one. */
#include "sim/worker/run/branches.h"

#include "analysis/metastability/arm_spec.h"
#include "analysis/run/own_limits.h"
#include "analysis/run/result_flat.h"
#include "sim/base/hash.h"
#include "sim/core/request_flows.h"
#include "sim/fault/fault.h"
#include "sim/host/node.h"
#include "sim/host/program/program_load.h"
#include "sim/spec/judging.h"
#include "sim/spec/lookup.h"
#include "sim/spec/program.h"
#include "sim/worker/run/control/reference_run.h"
#include "sim/worker/run/limit_note.h"

#include <string.h>

void branches_init(struct branches *branches, branch_run_fn *run, void *context)
{
    *branches = (struct branches){.run = run, .context = context};
    arena_init(&branches->arena);
    result_init(&branches->next);
    for (uint32_t i = 0; i < ARM_COUNT; i++) {
        result_init(&branches->runs[i]);
        flows_init(&branches->flows[i]);
    }
    for (uint32_t i = 0; i < BRANCHES_CONTROLS; i++) {
        vec_init(&branches->controls[i].bytes, 1, UINT32_MAX);
    }
}

void branches_release(struct branches *branches)
{
    for (uint32_t i = 0; i < BRANCHES_CONTROLS; i++) {
        vec_release(&branches->controls[i].bytes);
    }
    for (uint32_t i = 0; i < ARM_COUNT; i++) {
        result_release(&branches->runs[i]);
        flows_release(&branches->flows[i]);
    }
    result_release(&branches->next);
    arena_release(&branches->arena);
}

void branches_reset(struct branches *branches, const struct run_spec *spec)
{
    arena_reset(&branches->arena);
    branches->arms = (struct recovery_arms){.of[ARM_TRIGGER].spec = spec};
}

void branches_keep(const struct runner *runner, struct run_result *result)
{
    judge_add_series(runner->judge, result);
    flows_encode(&runner->world->flows, &result->flows);
}

/* ------------------------------------------------------------------------------------- requests */

static const struct run_spec *derive(struct branches *branches, struct recovery_request request)
{
    struct run_spec *derived = arena_alloc(&branches->arena, sizeof(*derived));
    arm_spec_derive(branches->arms.of[ARM_TRIGGER].spec, request, &branches->arena, derived);
    return derived;
}

/* The `until_ns` of the arm's request. */
static int64_t pause_ns_of(enum run_arm arm, const struct run_spec *spec)
{
    return arm == ARM_PROBE ? spec->relief.until_ns : spec->limit_ns;
}

static void hold(struct branches *branches, enum run_arm arm, const struct run_spec *spec,
                 const struct run_result *run)
{
    struct flows *flows = &branches->flows[arm];
    flows->count = 0;
    flows->until_ns = 0;
    if (run->flows.count > 0) {
        flows_decode(flows, run->flows.items);
    }
    if (arm >= ARM_DOUBLED && flows->until_ns > spec->limit_ns) { /* it has been continued */
        spec = derive(branches, (struct recovery_request){
                                    arm, pause_ns_of(arm, spec) + flows->until_ns - spec->limit_ns,
                                    spec->metastability.probe});
    }
    branches->arms.of[arm] =
        (struct recovery_arm){spec, run, flows, .is_limited = own_limits_explain(spec, run)};
}

/* A longer run that a limit has cut does not replace the shorter one. */
static bool simulate(struct branches *branches, struct recovery_request request)
{
    const enum run_arm arm = request.arm;
    const struct run_result *next = &branches->next;
    branches->arm = arm;
    branches->spec = derive(branches, request);
    branches->run(branches->context, &branches->next);
    if (branches->arms.of[arm].run != nullptr && arm != ARM_PROBE &&
        (next->is_cut || next->verdict == VERDICT_ERROR ||
         own_limits_explain(branches->spec, next))) {
        branches->arms.of[arm].is_final = true;
        return false;
    }
    const struct run_result earlier = branches->runs[arm];
    branches->runs[arm] = *next;
    branches->next = earlier;
    hold(branches, arm, branches->spec, &branches->runs[arm]);
    return true;
}

void branches_run_control(struct branches *branches, uint64_t seed)
{
    const struct run_spec *spec = branches->arms.of[ARM_TRIGGER].spec;
    const struct recovery_request request = {ARM_CONTROL, 2 * spec->limit_ns, SPEC_PROBE_NONE};
    struct run_result *run = &branches->runs[ARM_CONTROL];
    for (uint32_t i = 0; i < BRANCHES_CONTROLS && branches->control_key != 0; i++) {
        const struct branch_control *kept = &branches->controls[i];
        if (kept->key == branches->control_key && kept->seed == seed &&
            result_decode(run, kept->bytes.items, kept->bytes.count, &(struct err){0})) {
            hold(branches, ARM_CONTROL, derive(branches, request), run);
            return;
        }
    }
    simulate(branches, request);
    if (branches->control_key != 0 && !run->is_cut) {
        struct branch_control *kept = &branches->controls[branches->next_control];
        branches->next_control = (branches->next_control + 1) % BRANCHES_CONTROLS;
        kept->key = branches->control_key;
        kept->seed = seed;
        vec_clear(&kept->bytes);
        result_encode(run, &kept->bytes);
    }
}

static void take_work(const struct branches *branches, enum run_arm arm, struct run_result *result)
{
    const struct vec *work = &branches->runs[arm].work;
    result_remove_work(result, arm);
    for (uint32_t i = 0; i < work->count; i++) {
        struct result_work *row = vec_push(&result->work);
        *row = *(const struct result_work *)vec_at(work, i);
        row->arm = arm;
    }
}

/* Only the fault mix records the work of a run that has no recovery test. */
struct diagnosis branches_decide(struct branches *branches, const struct run_spec *test,
                                 struct run_result *result)
{
    struct recovery_arms *arms = &branches->arms;
    hold(branches, ARM_TRIGGER, test, result);
    arms->work = &result->work;
    arms->knows_usual_work =
        !test->metastability.is_implied || (test->mix != nullptr && result->work.count > 0);
    if (arms->of[ARM_CONTROL].run != nullptr) {
        take_work(branches, ARM_CONTROL, result);
    }
    for (;;) {
        const struct diagnosis diagnosis = recovery_diagnose(arms);
        if (diagnosis.is_decided) {
            return diagnosis;
        }
        if (simulate(branches, diagnosis.request)) {
            take_work(branches, diagnosis.request.arm, result);
        } else if (!test->metastability.is_implied) {
            limit_note_adopt_of_arm(test, &branches->next, true, result);
        }
    }
}

/* ---------------------------------------------------------------------------------- paused runs */

/* The arms of a recovery test have no checks. Without a load, the time limit is an event. */
bool branches_can_part(struct world *world)
{
    const struct run_spec *spec = world->spec;
    bool can_part = world->end == WORLD_RUNNING && !fault_awaits_end(world->faults) &&
                    world->limit_ns == spec->limit_ns && world->load_count > 0 &&
                    !spec_has_command_check(spec);
    for (uint32_t i = 0; i < world->node_count && can_part; i++) {
        struct node *node = &world->nodes[i];
        can_part = !spec_runs_programs(node->group) || !program_needs_sessions(&node->env);
    }
    return can_part;
}

/* It looks at the last requests whose fate is known. If it errs, the arms repeat their past. */
bool branches_may_follow(const struct runner *runner)
{
    const struct run_spec *spec = runner->world->spec;
    const struct spec_metastability *test = &spec->metastability;
    int64_t until_ns = test->watch_ns;
    for (uint32_t i = 0; i < spec->load_count; i++) {
        until_ns = min_i64(until_ns, test->watch_ns - spec->loads[i].client.timeout_ns);
    }
    return until_ns <= 0 || !judge_is_served(runner->judge, until_ns - test->hold_ns, until_ns,
                                             test->ratio_millionths);
}

bool branches_continue(struct branches *branches, struct runner *runner, struct run_spec *spec)
{
    struct world *world = runner->world;
    const enum run_arm arm = branches->arm;
    if (arm < ARM_DOUBLED || spec->metastability.watch_ns >= pause_ns_of(arm, spec)) {
        return false;
    }
    world_run(world, pause_ns_of(arm, spec) - 1, UINT64_MAX);
    if (world->cpu_clock_ns != nullptr) {
        world->cpu_spent_ns = world->cpu_clock_ns() - world->cpu_started_ns;
    }
    if (!branches_can_part(world)) {
        return false;
    }
    struct recovery_arms arms = branches->arms;
    struct run_result so_far;
    int64_t up_since_ns[NODE_SET_MAX];
    const struct flows flows = reference_run_flows(world, spec->limit_ns, up_since_ns);
    result_init(&so_far);
    judge_peek(runner->judge, &so_far);
    arms.of[arm] = (struct recovery_arm){spec, &so_far, .flows = &flows};
    const struct diagnosis diagnosis =
        arm == ARM_PROBE ? (struct diagnosis){.request = recovery_continue_relief(&arms)}
                         : recovery_diagnose(&arms);
    result_release(&so_far);
    const bool goes_on = !diagnosis.is_decided && diagnosis.request.arm == arm &&
                         diagnosis.request.until_ns > 0 &&
                         arm_spec_continue(spec, derive(branches, diagnosis.request));
    world->limit_ns = spec->limit_ns;
    return goes_on;
}

bool branches_digest(const struct run_result *result, uint64_t *digest)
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

bool branches_find(const char *name, enum run_arm *arm)
{
    for (uint32_t i = 0; i < ARM_COUNT; i++) {
        if (strcmp(arm_name((enum run_arm)i), name) == 0) {
            *arm = (enum run_arm)i;
            return true;
        }
    }
    return false;
}
