/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The resident sizes and the free memory that programs read are estimates, because the real figures
 * depend on the host. Most programs only report them. To find those that act on them, a run with a
 * poor estimate is repeated with the host's figures. A campaign needs one such control that changes
 * no event. Without that, it needs one that reproduces each kind of failure, and so does the exit
 * of a node that has read a poor estimate. */
#include "sim/worker/run/control/controls.h"

#include "analysis/check/signature.h"
#include "sim/base/hash.h"
#include "sim/base/order.h"
#include "sim/host/node.h"
#include "sim/host/program/operator.h"
#include "sim/input/outages.h"
#include "sim/spec/check_kind.h"
#include "sim/spec/replicas.h"
#include "sim/spec/verdict.h"
#include "sim/worker/run/control/control_run.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#define CONTROL_SEED 1 /* the only one that is repeated although nothing has gone wrong */

static int64_t error_kib_of(struct node *node)
{
    return operator_memory(node)->size_error_kib;
}

/* A violation in the clients' history is a bug whatever the programs have read. Another timing may
 * hide it, so its absence from the control says nothing. Nor can a control make the run without
 * faults that a finding about a replica or a counted write may need. */
static bool has_failed_node(const struct run_spec *spec, const struct run_result *result)
{
    const struct result_violation *failure = result_first_violation(result);
    return failure != NULL && failure->node != SQ_NODE_NONE &&
           !check_has(failure->check, CHECK_OF_REPLICAS) &&
           !(spec->counts_writes && strcmp(failure->check, SPEC_LOST_WRITES_CHECK) == 0);
}

/* True for the errors with which a program may shed load. An overload causes timeouts instead, and
 * a workload's own conflicts have other errors. */
static bool is_rejection(uint32_t failure)
{
    return failure != SQ_OK && failure != SQ_E_TIMEOUT && failure != SQ_E_KEY_NOT_FOUND &&
           failure != SQ_E_KEY_EXISTS && failure != SQ_E_PRECONDITION && failure != SQ_E_CONFLICT &&
           failure != SQ_E_NOT_LEADER;
}

static bool is_break(uint32_t failure)
{
    return failure == SQ_E_REFUSED || failure == SQ_E_CRASH;
}

/* Most faults break connections, so that alone justifies a control only for one seed. */
static bool has_rejections(const struct run_result *result)
{
    const bool expects_breaks = result->fault_total > 0 && result->seed != CONTROL_SEED;
    for (uint32_t i = 0; i < STATUS_FAILURE_COUNT; i++) {
        if (result->unanswered[i] > 0 && is_rejection(i) && !(is_break(i) && expects_breaks)) {
            return true;
        }
    }
    return false;
}

/* Each error counts alone, so that those of a fault do not hide another one. */
static bool rejects_differently(const struct run_result *own, const struct run_result *control)
{
    for (uint32_t i = 0; i < STATUS_FAILURE_COUNT; i++) {
        const uint64_t fewer = min_u64(own->unanswered[i], control->unanswered[i]);
        const uint64_t more = max_u64(own->unanswered[i], control->unanswered[i]);
        if (is_rejection(i) && more >= (VERDICT_UNUSUAL_FACTOR * fewer) + VERDICT_FAILURES_MIN) {
            return true;
        }
    }
    return false;
}

static bool has_ended_after_reading(const struct run_result *result, struct node *node)
{
    const struct result_violation *failure = result_first_violation(result);
    return failure != NULL && strcmp(failure->check, SPEC_RUNS_CHECK) == 0 &&
           error_kib_of(node) > 0 && strcmp(node->env.name, failure->node_name) == 0;
}

/* The node whose readings may have changed the run, or NULL. Any error may explain its failure, or
 * rejected requests. A low estimate may have hidden both. */
static struct node *find_suspect(struct world *world, const struct run_result *result)
{
    struct node *worst = &world->nodes[0];
    for (uint32_t i = 0; i < world->node_count; i++) {
        struct node *node = &world->nodes[i];
        if (has_ended_after_reading(result, node) ||
            (operator_memory(node)->has_low_estimate && result->seed == CONTROL_SEED)) {
            return node;
        }
        worst = error_kib_of(node) > error_kib_of(worst) ? node : worst;
    }
    if (error_kib_of(worst) > 0 && has_rejections(result)) {
        return worst;
    }
    const bool is_flawed = has_failed_node(world->spec, result) ||
                           result->offered - result->ok > result->offered / VERDICT_MILD_ONE_IN;
    return error_kib_of(worst) >= VERDICT_SIZE_ERROR_KIB &&
                   (is_flawed || result->seed == CONTROL_SEED)
               ? worst
               : NULL;
}

static void repeat(const struct runner *runner, struct world *world, void *result)
{
    const struct run_spec *spec = runner->world->spec;
    struct runner control = {.world = world, .seed = runner->seed};
    control.judge = judge_new();
    judge_read_signatures(control.judge, &control.world->signature);
    judge_begin(control.judge, world_adopt_spec(control.world, spec), control.seed);
    world_reset(control.world, spec, control.seed, judge_observer(control.judge));
    for (uint32_t i = 0; i < control.world->node_count; i++) {
        operator_memory(&control.world->nodes[i])->has_host_sizes = true;
    }
    world_run(control.world, INT64_MAX, UINT64_MAX);
    runner_finish(&control, 0, result);
    judge_free(control.judge);
    if (control.other != NULL) {
        world_free(control.other);
    }
}

/* Do many faults wait for the programs' events, as most of the mix do? A control with another
 * timing then gets other faults, and only a large difference says anything. Measured CPU time
 * changes the timing too. */
static bool has_faults_by_timing(const struct run_spec *spec)
{
    bool has = spec->mix != NULL || spec_measures_cpu(spec);
    for (uint32_t i = 0; i < spec->fault_count; i++) {
        has |= spec->faults[i].when.is_repeated;
    }
    return has;
}

/* A failover that only one of them has can make a server unavailable, but only for a short time. */
static bool differs_beyond_faults(const struct run_result *own, const struct run_result *control)
{
    bool is_found =
        max_u64(own->ok, control->ok) > VERDICT_UNUSUAL_FACTOR * min_u64(own->ok, control->ok);
    for (uint32_t i = 0; i < STATUS_FAILURE_COUNT; i++) {
        const uint64_t excused = i == SQ_E_UNAVAILABLE ? own->offered / VERDICT_MILD_ONE_IN : 0;
        is_found |= is_rejection(i) && !is_break(i) &&
                    min_u64(own->unanswered[i], control->unanswered[i]) == 0 &&
                    own->unanswered[i] + control->unanswered[i] >= VERDICT_FAILURES_MIN + excused;
    }
    return is_found;
}

/* The limit or refusal that has ended the control early, or NULL. Such a control compares nothing.
 */
static const struct result_note *find_cut(const struct run_result *control)
{
    const struct result_note *found = NULL;
    for (uint32_t i = 0; control->is_cut && i < control->notes.count; i++) {
        const struct result_note *note = vec_at(&control->notes, i);
        const bool ends_run = interference_reach_of(note_kind_name(note->kind)) >= REACH_CUT;
        found = ends_run && (found == NULL || note->kind < found->kind) ? note : found;
    }
    return found;
}

static bool differs(const struct run_spec *spec, const struct run_result *own,
                    const struct run_result *control)
{
    const uint64_t gap = own->ok > control->ok ? own->ok - control->ok : control->ok - own->ok;
    /* The control can make no further runs, so its recovery may stay undecided. */
    const bool has_verdict = control->verdict == VERDICT_PASS || control->verdict == VERDICT_FAIL ||
                             (control->offered > 0 && !control->is_cut);
    if (!has_verdict || has_failed_node(spec, own) != has_failed_node(spec, control)) {
        return true;
    }
    return has_faults_by_timing(spec) ? differs_beyond_faults(own, control)
                                      : rejects_differently(own, control) ||
                                            gap > 1 + (own->offered / VERDICT_MILD_ONE_IN);
}

/* The cases of an outage test are one system. */
static uint64_t key_of(const struct cell *cell)
{
    uint64_t key = 0;
    for (uint32_t i = 0; i < cell->set_count; i++) {
        key = text_glob(OUTAGES_CASE_PATH "=*", cell->sets[i])
                  ? key
                  : hash_mix(key, hash_text(cell->sets[i]));
    }
    return key;
}

/* The signature of the failure, or else the set of errors that requests got. */
static uint64_t kind_of(const struct run_result *result)
{
    const struct result_violation *failure = result_first_violation(result);
    uint64_t errors = 0;
    for (uint32_t i = 0; i < STATUS_FAILURE_COUNT; i++) {
        errors = hash_mix(errors, result->unanswered[i] > 0);
    }
    return failure != NULL ? hash_text(failure->signature.text) : errors;
}

static bool is_needed(const struct control_subject *subject)
{
    const struct run_result *result = subject->result;
    struct world *world = subject->runner->world;
    const bool has_verdict = result->verdict == VERDICT_PASS || result->verdict == VERDICT_FAIL;
    if (!has_verdict || world->operator_state == NULL || find_suspect(world, result) == NULL) {
        return false;
    }
    const struct ledger *ledger = subject->runner->ledger;
    const uint64_t system = key_of(subject->cell);
    const bool is_kind_cleared =
        ledger_has(ledger, LEDGER_SIZES_INERT, hash_mix(system, kind_of(result)));
    bool is_system_cleared = ledger_has(ledger, LEDGER_SIZES_INERT, system);
    for (uint32_t i = 0; i < world->node_count; i++) {
        is_system_cleared &= !has_ended_after_reading(result, &world->nodes[i]);
    }
    return !is_kind_cleared && !is_system_cleared;
}

static bool may_depend_on_sizes(const struct control_subject *subject,
                                struct control_finding *finding)
{
    struct runner *runner = subject->runner;
    const struct run_result *result = subject->result;
    const struct result_violation *failure = result_first_violation(result);
    const uint64_t system = key_of(subject->cell);
    const uint64_t key = hash_mix(system, kind_of(result));
    struct run_result control;
    result_init(&control);
    const bool has_run = control_run(runner, repeat, &control);
    const struct result_note *cut = find_cut(&control);
    const bool may_depend =
        !has_run || cut != NULL || differs(&subject->cell->spec, result, &control);
    if (cut != NULL) {
        finding->note = *cut;
        (void)snprintf(finding->note.text, sizeof(finding->note.text),
                       "while squall repeated the run with the host's memory figures, %.190s",
                       cut->text);
    } else if (may_depend) {
        struct node *node = find_suspect(runner->world, result);
        ASSERT(node != NULL);
        finding->note = controls_note(INTERFERENCE_ESTIMATED_MEMORY, node);
        (void)snprintf(finding->note.text, sizeof(finding->note.text),
                       "the outcome depends on squall's estimate of the memory in use, which was "
                       "off by %" PRId64 " MiB on %.64s",
                       (error_kib_of(node) + 1023) / 1024, node->env.name);
    } else if (control.digest == result->digest) {
        ledger_add(runner->ledger, LEDGER_SIZES_INERT, system);
        ledger_add(runner->ledger, LEDGER_SIZES_INERT, key);
        ledger_add(runner->ledger, LEDGER_REPEATED, hash_mix(result->seed, result->digest));
    } else if (failure == NULL ||
               signature_is_among(&control.violations, &failure->signature, false)) {
        ledger_add(runner->ledger, LEDGER_SIZES_INERT, key);
    }
    result_release(&control);
    return may_depend;
}

/* Another worker's control may clear this run meanwhile. */
static bool compare(const struct control_subject *subject, struct control_finding *finding)
{
    struct ledger *ledger = subject->runner->ledger;
    const uint64_t system = key_of(subject->cell);
    ledger_begin(ledger, LEDGER_SIZES_TRIED, system);
    const bool may_depend = is_needed(subject) && may_depend_on_sizes(subject, finding);
    ledger_end(ledger, LEDGER_SIZES_TRIED, system);
    return may_depend;
}

const struct control_ops size_control = {is_needed, compare};
