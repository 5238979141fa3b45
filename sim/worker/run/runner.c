/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Also sets the assertion context: whatever fails inside a run names the scenario, the seed, the
 * instant and the command that repeats it. */
#include "sim/worker/run/runner.h"

#include "analysis/metastability/work_summary.h"
#include "sim/base/order.h"
#include "sim/host/program/startup.h"
#include "analysis/fleet/estimate.h"
#include "analysis/history/ordering.h"
#include "analysis/outcome/asked.h"
#include "sim/base/base.h"
#include "sim/base/cpu_recording.h"
#include "sim/base/host_view.h"
#include "sim/base/secrets.h"
#include "sim/base/units.h"
#include "sim/core/net.h"
#include "sim/fault/fault.h"
#include "sim/fault/fleet.h"
#include "sim/host/node.h"
#include "sim/host/program/first_boot.h"
#include "sim/host/program/work.h"
#include "sim/spec/first_boot.h"
#include "sim/spec/interference.h"
#include "sim/spec/outage.h"
#include "sim/spec/program.h"
#include "sim/worker/catalog.h"
#include "sim/worker/computation_export.h"
#include "sim/worker/idle_costs.h"
#include "sim/worker/crash/crash.h"
#include "sim/worker/run/cause_export.h"
#include "sim/worker/run/certificate_doubt.h"
#include "sim/worker/run/control/loss_reference.h"
#include "sim/worker/run/control/reference_run.h"
#include "sim/worker/run/control/replica_reference.h"
#include "sim/worker/stall_pace.h"
#include "sim/worker/function_coverage.h"
#include "sim/worker/run/limit_note.h"
#include "sim/worker/machine.h"
#include "sim/worker/run/observations.h"
#include "sim/worker/setup/setup.h"
#include "sim/worker/crash/stack_text.h"
#include "sim/worker/run/control/control_run.h"
#include "sim/worker/startup_wait.h"
#include "sim/worker/usage_export.h"

#include <stdlib.h>
#include <string.h>

static void print_literal(FILE *out, const char *word, size_t length)
{
    const bool is_plain =
        strspn(word, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_=./,:%+@") >=
        length;
    fputs(is_plain ? "" : "'", out);
    for (size_t i = 0; i < length; i++) {
        fputs(word[i] == '\'' ? "'\\''" : (char[]){word[i], '\0'}, out);
    }
    fputs(is_plain ? "" : "'", out);
}

void print_quoted(FILE *out, const char *word)
{
    fputs(*word == '\0' ? "''" : "", out);
    size_t offset = 0;
    for (const struct secret *secret = NULL;
         (secret = secrets_find_override(word, &offset)) != NULL; word += offset + secret->length) {
        const char *name = secret->reference + strlen(SECRETS_PREFIX);
        print_literal(out, word, offset);
        fprintf(out, "\"%.*s\"", (int)strlen(name) - 1, name);
    }
    print_literal(out, word, strlen(word));
}

static const char *path_of(const char *setting, size_t *length)
{
    *length = strcspn(setting, "=");
    return setting;
}

/* Does a later setting of the cell decide the same key? */
static bool is_decided(const struct cell *cell, const char *setting)
{
    size_t length;
    path_of(setting, &length);
    for (uint32_t i = 0; i < cell->set_count; i++) {
        size_t other;
        path_of(cell->sets[i], &other);
        if (other == length && strncmp(cell->sets[i], setting, length) == 0) {
            return true;
        }
    }
    return false;
}

static void print_command(FILE *out, const struct cell *cell, const char *const *sets,
                          uint32_t set_count, const char *folder)
{
    fputs("squall replay ", out);
    print_quoted(out, host_view_name(cell->spec.file));
    for (uint32_t i = 0; i < set_count; i++) {
        if (!is_decided(cell, sets[i])) {
            fputs(" --set ", out);
            print_quoted(out, sets[i]);
        }
    }
    for (uint32_t i = 0; i < cell->set_count; i++) {
        fputs(" --set ", out);
        print_quoted(out, cell->sets[i]);
    }
    if (catalog_runs_programs(&cell->spec) &&
        (catalog_allows_programs() || !asked_is_estimate(&cell->spec))) {
        fputs(" --allow-processes", out);
    }
    if (folder != NULL) {
        fputs(" --out ", out);
        print_quoted(out, folder);
    }
}

void replay_line(FILE *out, const struct cell *cell, const char *const *sets, uint32_t set_count,
                 const char *folder, uint64_t seed)
{
    print_command(out, cell, sets, set_count, folder);
    fprintf(out, " --seed 0x%016llx", (unsigned long long)seed);
}

const char *replay_command(struct arena *arena, const struct cell *cell, const char *const *sets,
                           uint32_t set_count, const char *folder)
{
    char *line = NULL;
    size_t size = 0;
    FILE *out = open_memstream(&line, &size);
    ASSERT(out != NULL);
    print_command(out, cell, sets, set_count, folder);
    fclose(out);
    const char *command = arena_strndup(arena, line, size);
    free(line);
    return command;
}

static void print_context(void *user, FILE *out)
{
    const struct runner *runner = user;
    if (runner->cell == NULL) {
        return;
    }
    char now[32];
    units_format_duration(world_now(runner->world), now, sizeof(now));
    fprintf(out, "  scenario %s, seed 0x%016llx, at %s, event %llu\n  ", runner->cell->spec.name,
            (unsigned long long)runner->seed, now, (unsigned long long)world_event(runner->world));
    const bool is_episode = runner->episode != NULL;
    replay_line(out, runner->cell, runner->sets, runner->set_count, NULL,
                is_episode ? runner->episode_of : runner->seed);
    fprintf(out, "%s%s\n", is_episode ? " --episode " : "", is_episode ? runner->episode : "");
}

static void pass_refusal(void *user, const char *text)
{
    const struct assert_context *outer = ((const struct runner *)user)->outer;
    if (outer != NULL && outer->on_refusal != NULL) {
        outer->on_refusal(outer->user, text);
    }
}

void runner_init(struct runner *runner, const char *const *sets, uint32_t set_count)
{
    *runner = (struct runner){
        .world = world_new(), .judge = judge_new(), .sets = sets, .set_count = set_count};
    judge_read_signatures(runner->judge, &runner->world->signature);
    runner->world->cpu_clock_ns = real_cpu_ns;
    runner->world->find_image = setup_find_image;
    runner->world->has_recovered = reference_run_has_recovered;
    runner->world->on_startup_wait = startup_wait_post;
    arena_init(&runner->retest_arena);
    static struct assert_context context;
    context = (struct assert_context){print_context, runner, pass_refusal};
    runner->outer = assert_context_set(&context);
}

void runner_init_watched(struct runner *runner, const char *const *sets, uint32_t set_count,
                         enum runner_clock clock)
{
    runner_init(runner, sets, set_count);
    runner->is_watched = true;
    if (clock == RUNNER_CLOCK_OFF) {
        runner->world->cpu_clock_ns = NULL;
    }
}

void runner_release(struct runner *runner)
{
    runner->cell = NULL;
    assert_context_set(runner->outer);
    judge_free(runner->judge);
    world_free(runner->world);
    if (runner->other != NULL) {
        world_free(runner->other);
    }
    arena_release(&runner->retest_arena);
}

const struct vec runner_empty_recording = {0};

struct seed_request runner_request(struct runner *runner, const struct cell *cell, uint64_t seed)
{
    return (struct seed_request){.runner = runner, .cell = cell, .spec = &cell->spec, .seed = seed};
}

static void prepare(const struct seed_request *request)
{
    struct runner *runner = request->runner;
    const struct run_spec *spec = request->spec;
    /* A calculated estimate is opened without the permission to run its programs. */
    ASSERT(!asked_is_estimate(spec) || !catalog_runs_programs(spec) || catalog_allows_programs());
    runner->cell = request->cell;
    runner->seed = request->seed;
    if (runner->is_watched) {
        crash_watch(runner, spec->cpu_limit_ns);
    }
    if (request->recording != NULL) {
        (void)cpu_recording_load(request->recording->items, request->recording->count, NULL);
    }
    (void)host_view_take_lacking(); /* it concerns no node of this run */
    function_coverage_begin();
    if (spec_measures_cpu(spec)) {
        (void)cpu_reference_recent(); /* `system.cpuReference` needs the host's speed */
    }
    stall_pace_prepare(spec);
}

void runner_begin(const struct seed_request *request)
{
    struct runner *runner = request->runner;
    prepare(request);
    judge_begin(runner->judge, world_adopt_spec(runner->world, request->spec), request->seed);
    world_reset(runner->world, request->spec, request->seed, judge_observer(runner->judge));
}

void runner_begin_unjudged(const struct seed_request *request)
{
    prepare(request);
    world_reset(request->runner->world, request->spec, request->seed, NULL);
}

void runner_finish_unjudged(struct runner *runner)
{
    if (runner->is_watched) {
        crash_unwatch();
    }
    runner->cell = NULL;
}

uint64_t runner_digest(const struct runner *runner)
{
    return runner->world->end == WORLD_CPU_LIMIT ? RUNNER_NO_DIGEST : world_digest(runner->world);
}

void runner_set_seed(struct runner *runner, uint64_t seed)
{
    struct world *world = runner->world;
    ASSERT(seed == runner->seed ||
           (world->is_at_start && spec_boot_seed(world->spec, seed) == world->number));
    runner->seed = seed;
    world->own_seed = seed;
}

static const char *limit_of(const struct world *world)
{
    switch (world->end) {
    case WORLD_EVENT_LIMIT:
        return "event-limit";
    case WORLD_CPU_LIMIT:
        return limit_note_has_full_recording(world) ? "recording-limit" : "cpu-limit";
    case WORLD_RUNNING:
    case WORLD_STOPPED:
        return "stopped";
    case WORLD_TIME_LIMIT:
        return NULL;
    }
    UNREACHABLE();
}

static void add_call(const struct world *world, uint32_t caller, const char *name,
                     const struct spec_client *client, struct run_result *result)
{
    const struct run_spec *spec = world->spec;
    const int64_t now_ns = world_now(world); /* earlier than the end where nothing was left to do */
    const bool is_whole = world->end == WORLD_TIME_LIMIT || now_ns > spec->limit_ns;
    const int64_t end_ns = is_whole ? spec->limit_ns : now_ns;
    const int64_t measured_ns = end_ns - spec->warmup_ns;
    const bool is_load = caller < spec->load_count;
    const struct stub_count *counts = &world_calls(world, caller)[client->target_group];
    struct result_call *call = vec_push(&result->calls);
    *call = (struct result_call){
        .is_load = is_load,
        .measured_ns = measured_ns > 0 ? measured_ns : 0,
    };
    for (uint32_t i = 0; i < spec_copies(client); i++) {
        call->sent += counts[i].sent;
        call->ok += counts[i].ok;
    }
    result_copy_text(call->caller, sizeof(call->caller), name);
    result_copy_text(call->callee, sizeof(call->callee),
                     client->copies > 0 ? client->target : spec->groups[client->target_group].name);
}

/* Who called whom: every pair that the spec provides for, also those that were silent. */
static void add_calls(const struct world *world, struct run_result *result)
{
    const struct run_spec *spec = world->spec;
    for (uint32_t i = 0; i < spec->load_count; i++) {
        add_call(world, i, spec->loads[i].name, &spec->loads[i].client, result);
    }
    for (uint32_t i = 0; i < spec->group_count; i++) {
        const struct spec_group *group = &spec->groups[i];
        for (uint32_t k = 0; k < group->client_count; k++) {
            add_call(world, spec->load_count + i, group->name, &group->clients[k], result);
        }
    }
}

static void add_notes(const struct world *world, struct run_result *result)
{
    for (uint32_t i = 0; i < world->notes.items.count; i++) {
        const struct notes_item *note = vec_at(&world->notes.items, i);
        struct result_note *row = vec_push(&result->notes);
        *row = (struct result_note){.kind = limit_note_kind_of(world, note), .count = note->count};
        result_copy_text(row->node, sizeof(row->node),
                         note->node == SQ_NODE_NONE ? "" : world->nodes[note->node].env.name);
        result_copy_text(row->subject, sizeof(row->subject), note->subject);
        result_copy_text(row->text, sizeof(row->text), note->text);
    }
}

int64_t runner_cpu_ns(const struct runner *runner)
{
    return real_cpu_ns() + runner->world->programs_cpu_ns_total +
           (runner->other != NULL ? runner->other->programs_cpu_ns_total : 0);
}

enum cpu_purpose runner_charge(struct runner *runner, enum cpu_purpose purpose)
{
    const enum cpu_purpose previous = runner->purpose;
    const int64_t now_ns = runner_cpu_ns(runner);
    runner->account.ns[previous] += now_ns - runner->charged_ns;
    runner->charged_ns = now_ns;
    runner->purpose = purpose;
    return previous;
}

enum cpu_purpose runner_count(struct runner *runner, enum cpu_purpose purpose)
{
    runner->account.counts[purpose]++;
    return runner_charge(runner, purpose);
}

/* struct ordering_again */
static bool run_again(void *context, uint64_t order, const struct sq_observer *observer)
{
    struct runner *runner = context;
    struct run_spec spec = *runner->world->spec;
    spec.delivery_order ^= order;
    struct control_run run;
    if (!control_run_open(&run, runner, CONTROL_RUN_ORDER)) {
        return false;
    }
    world_reset(run.world, &spec, runner->seed, observer);
    const enum world_end end = world_run(run.world, INT64_MAX, UINT64_MAX);
    world_finish(run.world);
    control_run_close(&run);
    return end == WORLD_TIME_LIMIT;
}

/* For the liveness checks, a fault lasts until the connections that it stalled have recovered.
 * Those that a permanent fault has cut never do, and the system must make progress without them. */
static const int64_t *stalled_until(const struct world *world)
{
    for (uint32_t i = 0; i < world->spec->fault_count; i++) {
        const struct spec_fault *fault = &world->spec->faults[i];
        const bool can_cut = fault->kind == SPEC_NODE_CHAOS || fault->kind == SPEC_NETWORK_CHAOS;
        if (fault->has_no_end && can_cut && fault_counts(world->faults)[i].began > 0) {
            return NULL;
        }
    }
    return net_stalled_until(world->net);
}

static void add_first_boots(const struct world *world, struct run_result *result)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < world->node_count; i++) {
        count += first_boot_is_cached(&world->nodes[i]) ? 1 : 0;
    }
    if (count > 0) {
        result_add_metric(result, FIRST_BOOT_METRIC, count);
    }
}

static void add_work(const struct world *world, struct run_result *result)
{
    const struct run_spec *spec = world->spec;
    if (world->work != NULL && spec->metastability.is_asked) {
        const int64_t since_ns = max_i64(fault_span_of_trigger(spec, result).end_ns,
                                         max_i64(spec->warmup_ns, spec->relief.until_ns));
        work_summary_add(work_series_of(world), (struct fault_gap){since_ns, world->limit_ns},
                         ARM_TRIGGER, &result->work);
    }
}

void runner_finish(struct runner *runner, int64_t cpu_ns, struct run_result *result)
{
    struct world *world = runner->world;
    const struct ordering_again again = {run_again, runner};
    limit_note_collect_stack(world);
    world_finish(world);
    limit_note_blame_threads(world);
    struct reference_run *reference = reference_run_new(runner);
    const struct replica_report replicas = replica_reference_report(runner);
    struct judge_end end = {
        .digest = runner_digest(runner),
        .events = world->sched.stats.fired,
        .sim_ns = world_now(world),
        .cpu_ns = cpu_ns,
        .limit = limit_of(world),
        .disks = &world->disks,
        .faults = fault_counts(world->faults),
        .powers = fault_power_counts(world->faults),
        .stalled_until_ns = stalled_until(world),
        .again = &again,
        .flows = &world->flows,
        .replicas = &replicas,
        .start_ns = startup_duration_ns(world),
        .final_error = world->final_error,
        .has_lost_program = limit_note_has_lost_program(world),
        .has_lost_writes = loss_reference_confirms(runner),
    };
    do {
        judge_request_branches(runner->judge, &end);
    } while (reference_run_continue(reference));
    judge_finish(runner->judge, &end, result);
    while (reference_run_continue(reference)) {
        judge_recovery_time(runner->judge, &world->flows, result);
    }
    result->programs_cpu_ns = world->programs_cpu_ns;
    result->boot_cpu_ns = world->boot_cpu_ns;
    result->seed = world->own_seed; /* runner_set_seed may have changed it since judge_begin */
    add_calls(world, result);
    usage_export(world, result);
    observations_export(world, reference, result);
    if (world->flows.count == 0 && world->spec->load_count == 1 && !world->spec->fleet.is_asked) {
        observations_add_stop(world, judge_final_stop(runner->judge), result);
    }
    add_notes(world, result);
    cause_export(runner, result);
    reference_run_free(reference);
    add_first_boots(world, result);
    add_work(world, result);
    if (world->spec->outage != NULL && world->spec->outage->backoff_ns > 0) {
        result_add_metric(result, OUTAGE_BACKOFF_METRIC, (double)world->spec->outage->backoff_ns);
    }
    limit_note_add(world, result);
    stack_text_explain(world, result);
    function_coverage_export(result);
    computation_export(world, result);
    idle_costs_export(world, result);
    certificate_doubt_review(world, result);
    limit_note_discard(world, result);
    result->is_unbooted = world->is_startup_cut;
    runner_finish_unjudged(runner);
}

void print_violations(const struct vec *violations)
{
    for (uint32_t i = 0; i < violations->count; i++) {
        const struct result_violation *violation = vec_at(violations, i);
        char when[32];
        printf("  %s %s at %s", violation->is_known ? "known " : "FAIL  ", violation->check,
               units_format_instant(violation->time_ns, when, sizeof(when)));
        if (violation->event != RESULT_EVENT_NONE) {
            printf(", event %llu", (unsigned long long)violation->event);
        }
        if (violation->node_name[0] != '\0') {
            printf(", %s", violation->node_name);
        }
        printf(": %s\n", violation->message);
    }
}

bool runner_estimate(const struct run_spec *spec, uint64_t seed, struct run_result *result)
{
    const struct spec_fleet *fleet = &spec->fleet;
    struct err err = {0};
    struct estimate_sums sums[FLEET_SERVICES];
    if (!asked_is_estimate(spec)) {
        return false;
    }
    const int64_t started_ns = real_cpu_ns();
    result_clear(result);
    result->seed = seed;
    if (!estimate_run(fleet, seed, sums, &result->digest, &result->events, &err)) {
        result_set_error(result, seed, err.text);
        return true;
    }
    for (uint32_t i = 0; i < fleet->service_count; i++) {
        vec_append(&result->estimates, &sums[i]);
    }
    result->cpu_ns = real_cpu_ns() - started_ns;
    return true;
}
