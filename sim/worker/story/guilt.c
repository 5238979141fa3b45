/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The removal of one injection shifts the later ones, which then hit other requests. So a rerun
 * omits all injections from some point on, and bisection finds the point at which the check begins
 * to fail. The two runs on either side are equal up to the guilty injection, and have no later one.
 * That injection is usually an early one, so the bisection tries those first.
 *
 * Later requests may repair the damage, and that injection may only have kept them away. So a
 * command or the final reads also examine the state before it, in a rerun whose loads stop there.
 * If that fails, the bisection is repeated with such reruns.
 *
 * Faults with fixed times do not shift, so the earlier ones are then also omitted one by one. */
#include "sim/worker/story/guilt.h"

#include "sim/base/base.h"
#include "sim/base/json_writer.h"
#include "sim/base/order.h"
#include "sim/base/units.h"
#include "sim/client/audit.h"
#include "sim/client/load.h"
#include "sim/spec/mix.h"
#include "sim/spec/program.h"
#include "sim/worker/run/rerun.h"
#include "sim/worker/run/seed_run.h"
#include "sim/worker/trace_format.h"
#include "sim/worker/story/disk_survey.h"

#include <string.h>

#define INSTEAD_NS (2 * NS_PER_S)

enum rerun_outcome { RERUN_FAILS, RERUN_PASSES, RERUN_UNDECIDED };

static bool is_named(const struct result_fault *injection, const char *name)
{
    return strncmp(injection->name, name, sizeof(injection->name) - 1) == 0;
}

/* Without the repairs of the fault mix, a correct system may not recover. A reset can also break
 * an invariant, so it is a suspect for a command. */
static bool is_exempt(const struct guilt *guilt, const struct spec_fault *fault)
{
    return spec_mix_is_repair(fault) && !(guilt->is_command && fault->kind == SPEC_NETWORK_CHAOS);
}

/* The simultaneous injections of one fault are one suspect. UINT32_MAX: there is none. */
static uint32_t find_suspect(const struct guilt *guilt, const char *name, int64_t time_ns)
{
    for (uint32_t i = 0; i < guilt->suspects.count; i++) {
        const struct result_fault *injection = guilt_at(guilt, i)->fault;
        if (injection->start_ns == time_ns && is_named(injection, name)) {
            return i;
        }
    }
    return UINT32_MAX;
}

static void list_suspects(struct guilt *guilt, const struct vec *injections)
{
    const struct run_spec *spec = guilt->run->spec;
    for (uint32_t i = 0; i < injections->count; i++) {
        const struct result_fault *injection = vec_at(injections, i);
        for (uint32_t k = 0; k < spec->fault_count; k++) {
            const struct spec_fault *fault = &spec->faults[k];
            if (injection->start_ns <= guilt->violation.time_ns &&
                is_named(injection, fault->name) && !is_exempt(guilt, fault) &&
                find_suspect(guilt, fault->name, injection->start_ns) == UINT32_MAX) {
                const bool is_timed = fault->has_at && fault->at_ns == injection->start_ns;
                vec_append(&guilt->suspects, &(struct guilt_suspect){injection, is_timed, false});
            }
        }
    }
}

/* -------------------------------------------------------------------------------------- reruns */

static bool omits(struct fault_veto *veto, const struct spec_fault *fault)
{
    const struct guilt *guilt = CONTAINER_OF(veto, struct guilt, veto);
    const int64_t now_ns = world_now(guilt->run->runner->world);
    const uint32_t index = find_suspect(guilt, fault->name, now_ns);
    if (is_exempt(guilt, fault) || (index < guilt->kept && index != guilt->omitted)) {
        return false;
    }
    const struct world *world = guilt->run->runner->world;
    for (uint32_t i = 0; guilt->stops_loads && index == guilt->kept && i < world->load_count; i++) {
        load_set_scale(world->loads[i], 0);
    }
    if (guilt->recording != NULL && index == guilt->kept) {
        guilt->recording->from_ns = now_ns;
        guilt->recording->until_ns = now_ns + INSTEAD_NS;
    }
    return true;
}

static uint32_t first_operation(const struct result_violation *violation)
{
    uint32_t first = UINT32_MAX;
    for (uint32_t i = 0; i < violation->operation_count; i++) {
        first = min_u32(first, violation->operations[i]);
    }
    return first;
}

/* A check that did not run has not passed. */
static enum rerun_outcome outcome_of(const struct guilt *guilt, struct run_result *result)
{
    const struct result_violation *original = &guilt->violation;
    const struct result_violation *found = result_find_violation(result, original->check);
    if (found != NULL) {
        return strcmp(found->signature.text, original->signature.text) == 0 &&
                       first_operation(found) == first_operation(original)
                   ? RERUN_FAILS
                   : RERUN_UNDECIDED;
    }
    const struct result_check *row = result_check_row(result, original->check);
    return !result->is_cut && !row->is_unknown && row->comparisons > 0 ? RERUN_PASSES
                                                                       : RERUN_UNDECIDED;
}

/* Makes the rest of a run that has begun. */
static void continue_with_veto(struct guilt *guilt, struct run_result *result)
{
    struct world *world = guilt->run->runner->world;
    fault_set_veto(world->faults, &guilt->veto);
    if (guilt->recording != NULL) {
        exchanges_begin(guilt->recording, world);
        guilt->recording->has_contents = true;
        guilt->recording->from_ns = INT64_MAX;
    }
    world_run(world, INT64_MAX, UINT64_MAX);
    if (guilt->recording != NULL) {
        exchanges_end(guilt->recording);
    }
    fault_set_veto(world->faults, NULL);
    seed_run_end(guilt->run, (struct seed_options){.extent = SEED_WITHOUT_CONTROLS}, result);
}

static void continue_in_twin(void *context, uint32_t, struct run_result *result)
{
    struct guilt *guilt = context;
    rerun_resume_in_twin(guilt->run);
    continue_with_veto(guilt, result);
    vec_clear(&guilt->bytes);
    if (guilt->recording != NULL && guilt->recording->items.count > 0) {
        const struct vec *items = &guilt->recording->items;
        vec_append_all(&guilt->bytes, items->items,
                       items->count * (uint32_t)sizeof(struct exchange));
    }
    rerun_end_in_twin(guilt->run);
}

/* False: the rerun must start from its beginning. */
static bool run_in_twin(struct guilt *guilt, struct run_result *result)
{
    struct runner *runner = guilt->run->runner;
    runner_charge(runner, runner->purpose);
    const struct fork_job job = {.go_on = continue_in_twin,
                                 .context = guilt,
                                 .cpu_limit_ns = guilt->run->spec->cpu_limit_ns,
                                 .bytes = &guilt->bytes,
                                 .account = &runner->account};
    if (!fork_point_run(&guilt->boot, job, result) || result->verdict == VERDICT_ERROR) {
        return false;
    }
    if (guilt->recording != NULL) {
        exchanges_begin(guilt->recording, runner->world);
        exchanges_end(guilt->recording);
    }
    if (guilt->recording != NULL && guilt->bytes.count > 0) {
        vec_append_all(&guilt->recording->items, guilt->bytes.items,
                       guilt->bytes.count / (uint32_t)sizeof(struct exchange));
    }
    return true;
}

/* The reruns share their boot. The story's own run is not forked. */
static enum rerun_outcome run_with_veto(struct guilt *guilt, struct run_result *result)
{
    struct runner *runner = guilt->run->runner;
    if (guilt->reruns++ == 0) {
        seed_run_begin(guilt->run);
        if (world_boot(runner->world)) {
            fork_point_open(&guilt->boot, runner->world);
        }
        rerun_stop(guilt->run); /* only twins continue it */
    }
    runner->account.counts[CPU_REPETITIONS]++;
    result_clear(result);
    if (!run_in_twin(guilt, result)) {
        fork_point_close(&guilt->boot);
        result_clear(result);
        seed_run_begin(guilt->run);
        continue_with_veto(guilt, result);
    }
    guilt->recording = NULL;
    return outcome_of(guilt, result);
}

static void bisect(struct guilt *guilt, uint32_t reruns_max, struct run_result *result)
{
    bool has_passed = false;
    while (guilt->cleared < guilt->failing && guilt->reruns < reruns_max) {
        struct exchanges exchanges;
        guilt->kept = min_u32(guilt->cleared + ((guilt->failing - guilt->cleared) / 2),
                              2 * (guilt->cleared + 1));
        guilt->recording = &exchanges;
        const enum rerun_outcome outcome = run_with_veto(guilt, result);
        if (outcome == RERUN_FAILS) {
            guilt->failing = guilt->kept;
            guilt->violation = *result_find_violation(result, guilt->violation.check);
            exchanges_release(&exchanges);
        } else {
            guilt->cleared = guilt->kept + 1;
            has_passed = outcome == RERUN_PASSES;
            exchanges_release(&guilt->instead);
            guilt->instead = exchanges;
        }
    }
    guilt->verdict = guilt->failing == 0                           ? GUILT_NONE
                     : guilt->failing > max_u32(guilt->cleared, 1) ? GUILT_OPEN
                     : has_passed                                  ? GUILT_CONFIRMED
                                                                   : GUILT_SUSPECTED;
}

/* The accused injection stays confirmed only if the state before it is sound. */
static void examine_earlier_state(struct guilt *guilt, uint32_t reruns_max,
                                  struct run_result *result)
{
    const uint32_t accused = guilt->failing - 1;
    const struct result_violation violation = guilt->violation;
    guilt->stops_loads = true;
    guilt->kept = accused;
    const enum rerun_outcome before =
        guilt->reruns < reruns_max ? run_with_veto(guilt, result) : RERUN_UNDECIDED;
    if (before == RERUN_FAILS) {
        guilt->violation = *result_find_violation(result, violation.check);
        guilt->cleared = 0;
        guilt->failing = accused;
        bisect(guilt, reruns_max, result);
        if (guilt->verdict == GUILT_CONFIRMED) {
            ((struct guilt_suspect *)vec_at(&guilt->suspects, accused))->is_needed = true;
            return;
        }
    }
    guilt->stops_loads = false;
    guilt->cleared = guilt->failing = accused + 1;
    guilt->violation = violation;
    /* Without later requests, a check of the history often lacks its evidence. */
    const bool is_sound =
        before == RERUN_PASSES || (before == RERUN_UNDECIDED && !guilt->is_command);
    guilt->verdict = is_sound ? GUILT_CONFIRMED : GUILT_SUSPECTED;
}

static void find_needed(struct guilt *guilt, uint32_t reruns_max, struct run_result *result)
{
    guilt->kept = guilt->failing;
    for (uint32_t i = guilt->failing - 1; i > 0 && guilt->reruns < reruns_max; i--) {
        struct guilt_suspect *earlier = vec_at(&guilt->suspects, i - 1);
        if (!guilt_at(guilt, i)->is_timed || !earlier->is_timed) {
            break;
        }
        guilt->omitted = i - 1;
        earlier->is_needed = run_with_veto(guilt, result) == RERUN_PASSES;
    }
    guilt->omitted = UINT32_MAX;
}

void guilt_init(struct guilt *guilt, const struct seed_request *run,
                const struct result_violation *violation, struct cause_search search)
{
    struct run_result result;
    *guilt = (struct guilt){.veto = {omits},
                            .run = run,
                            .is_command = failure_trace_is_command(run->spec, violation->check),
                            .omitted = UINT32_MAX,
                            .violation = *violation};
    vec_init(&guilt->suspects, sizeof(struct guilt_suspect), RESULT_FAULTS_MAX);
    if (search.faults != NULL && search.faults->count < RESULT_FAULTS_MAX &&
        spec_has_programs(run->spec)) {
        list_suspects(guilt, search.faults);
    }
    guilt->failing = guilt->suspects.count;
    /* With measured CPU time, the results of the reruns would depend on the host. */
    const uint32_t reruns_max = guilt->suspects.count < 2 || spec_measures_cpu(run->spec)
                                    ? 0
                                    : min_u32(search.fault_reruns_max, GUILT_RERUNS_MAX);
    result_init(&result);
    vec_init(&guilt->bytes, 1, UINT32_MAX);
    bisect(guilt, reruns_max, &result);
    const bool sees_final_state = guilt->is_command || audit_is_wanted(run->spec);
    if (guilt->verdict == GUILT_CONFIRMED && sees_final_state && guilt->failing > 1 &&
        run->spec->load_count > 0) {
        examine_earlier_state(guilt, reruns_max, &result);
    }
    if (guilt->verdict == GUILT_CONFIRMED) {
        find_needed(guilt, reruns_max, &result);
    }
    fork_point_close(&guilt->boot);
    vec_release(&guilt->bytes);
    result_release(&result);
}

void guilt_release(struct guilt *guilt)
{
    vec_release(&guilt->suspects);
    exchanges_release(&guilt->instead);
}

const struct result_fault *guilt_fault(const struct guilt *guilt)
{
    return guilt->verdict == GUILT_CONFIRMED || guilt->verdict == GUILT_SUSPECTED
               ? guilt_at(guilt, guilt->failing - 1)->fault
               : NULL;
}

void guilt_shorten(struct guilt *guilt)
{
    guilt->kept = guilt->failing;
    if (guilt->failing < guilt->suspects.count) {
        fault_set_veto(guilt->run->runner->world->faults, &guilt->veto);
    }
}

/* --------------------------------------------------------------------------------------- words */

static void add_fault(struct text *out, const char *before, const struct result_fault *fault,
                      const char *step)
{
    char when[UNITS_BYTES];
    text_printf(out, "%s '", before);
    trace_add_action(out, &(struct sq_fault_event){
                              .name = fault->name, .kind = fault->kind, .action = fault->action});
    trace_add_target(out, fault->target);
    text_printf(out, "' at %s%s%s.\n", units_format_instant(fault->start_ns, when, sizeof(when)),
                step[0] != '\0' ? ", just " : "", step);
}

void guilt_explain(const struct guilt *guilt, const char *step, struct text *out)
{
    const uint32_t count = guilt->suspects.count;
    switch (guilt->verdict) {
    case GUILT_OPEN:
        text_printf(out,
                    "squall has not found the guilty fault. After %u rerun%s, it can be any of "
                    "the faults %u to %u of %u.\n",
                    guilt->reruns, guilt->reruns == 1 ? "" : "s", max_u32(guilt->cleared, 1),
                    guilt->failing, count);
        break;
    case GUILT_SUSPECTED:
        add_fault(out,
                  count == 1 ? "The only fault before the failure is" : "The suspected fault is",
                  guilt_fault(guilt), step);
        text_add(out, "No rerun has shown that it caused the damage.\n");
        break;
    case GUILT_CONFIRMED:
        add_fault(out, "The guilty fault is", guilt_fault(guilt), step);
        text_printf(out,
                    "It is fault %u of %u. The check passes if the faults%s stop before it, and "
                    "fails if they stop after it.\n",
                    guilt->failing, count, guilt->stops_loads ? " and loads" : "");
        break;
    case GUILT_NONE:
        text_printf(out, "The check also fails in a rerun without the %u faults.\n", count);
        break;
    }
    for (uint32_t i = 0; i < count; i++) {
        if (guilt_at(guilt, i)->is_needed) {
            add_fault(out,
                      i < guilt->failing ? "The check also passes without"
                                         : "Later requests would have repaired the damage, but for",
                      guilt_at(guilt, i)->fault, "");
        }
    }
}

void guilt_name_concurrent(const struct world *world, const struct result_violation *violation,
                           const struct vec *injections, struct text *out)
{
    const struct vec *operations = &world->history.operations;
    const struct sq_operation *write = NULL;
    for (uint32_t i = 0; i < violation->operation_count; i++) {
        const uint32_t id = violation->operations[i];
        const struct sq_operation *named = id < operations->count ? vec_at(operations, id) : NULL;
        if (named != NULL && survey_is_acknowledged_write(named) &&
            (write == NULL || named->completed > write->completed)) {
            write = named;
        }
    }
    for (uint32_t i = 0; write != NULL && i < injections->count; i++) {
        const struct result_fault *fault = vec_at(injections, i);
        if (fault->start_ns <= write->completed && write->completed < fault->end_ns) {
            text_printf(out, "  Write #%llu ", (unsigned long long)write->id);
            add_fault(out, "was acknowledged under the fault", fault, "");
        }
    }
}

void guilt_write_json(const struct guilt *guilt, struct text *out)
{
    static const char *const verdicts[] = {"open", "suspected", "confirmed", "none"};
    text_add(out, "{");
    json_add_string(out, "check", guilt->violation.check);
    json_add_string(out, "result", verdicts[guilt->verdict]);
    json_add_count(out, "injections", guilt->suspects.count);
    json_add_count(out, "reruns", guilt->reruns);
    json_add_raw(out, "faults", "[");
    const uint32_t count = guilt->suspects.count;
    for (uint32_t back = 1; back <= count; back++) {
        /* The guilty one comes first, then the earlier ones, and then a later one. */
        const uint32_t i = (guilt->failing + count - back) % count;
        const struct result_fault *fault = guilt_at(guilt, i)->fault;
        const bool is_guilty = i + 1 == guilt->failing && guilt->verdict != GUILT_OPEN;
        if (is_guilty || guilt_at(guilt, i)->is_needed) {
            text_add(out, is_guilty ? "{" : ",{");
            json_add_string(out, "name", fault->name);
            json_add_string(out, "action", fault->action);
            json_add_string(out, "target", fault->target);
            json_add_count(out, "time_ns", (uint64_t)fault->start_ns);
            text_add(out, "}");
        }
    }
    text_add(out, "]}");
}
