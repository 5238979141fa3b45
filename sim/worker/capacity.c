/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A closed loop saturates the system without building an unbounded queue. Short trials double the
 * number of virtual users until two in a row gain less than 5% of goodput. One long trial on the
 * plateau then gives the capacity. The trials run in a child process, because a model may crash or
 * keep state in static variables.
 *
 * A stack of real programs has timeouts, retries and thread limits of its own, so more users than
 * it needs can make it collapse. Its search ends at the first plateau, and its long trial has the
 * fewest users that reached the best goodput. */
#include "sim/worker/capacity.h"

#include "analysis/outcome/asked.h"
#include "analysis/run/run_verdict.h"
#include "sim/base/base.h"
#include "sim/base/map.h"
#include "sim/base/units.h"
#include "sim/input/cpu_costs.h"
#include "sim/run.h"
#include "sim/spec/cluster.h"
#include "sim/spec/program.h"
#include "sim/worker/catalog.h"
#include "sim/worker/fork_run.h"
#include "sim/worker/machine.h"
#include "sim/worker/setup/setup.h"

#include <string.h>

#define SEED                  1
#define USERS_MIN             256 /* batching can raise goodput again after an early plateau */
#define USERS_MAX             16384
#define SHORT_RESPONSES       1000
#define LONG_RESPONSES        20000
#define STACK_SHORT_RESPONSES 300 /* real programs are slow to simulate */
#define STACK_LONG_RESPONSES  2000
#define ROUNDS                8 /* responses per user, at least: users may complete in batches */
#define EVENTS_MAX            UINT64_C(4000000) /* per trial */
#define EVENTS_STEP           1024
#define THINK_NS              1000000 /* so that rejected users do not spin */
#define TIMEOUT_NS_MIN        (10 * NS_PER_S)
#define TRIAL_NS_MAX          (86400 * NS_PER_S)

struct trial {
    uint64_t skipped; /* responses that only warm the system up */
    uint64_t wanted;  /* further responses */
    uint64_t seen;
    int64_t first_ns;
    int64_t last_ns;
};

static void on_complete(void *context, const struct sq_operation *operation)
{
    struct trial *trial = context;
    if (sq_is_answered(operation) && trial->seen < trial->skipped + trial->wanted) {
        trial->seen++;
        trial->first_ns = trial->seen <= trial->skipped ? operation->completed : trial->first_ns;
        trial->last_ns = operation->completed;
    }
}

/* The same routing, with one attempt and a timeout that queueing does not reach. */
static struct spec_client without_retries(const struct spec_client *policy)
{
    return (struct spec_client){
        .target = policy->target,
        .target_group = policy->target_group,
        .copies = policy->copies,
        .count = policy->count,
        .callers = policy->callers,
        .deadline_ns = INT64_MAX,
        .timeout_ns = policy->timeout_ns > TIMEOUT_NS_MIN ? policy->timeout_ns : TIMEOUT_NS_MIN,
        .route = policy->route,
        .choice_count = policy->choice_count,
        .attempts_max = 1,
        .backoff_multiplier_milli = 1000,
        .redirects_max = policy->redirects_max,
        .has_priority = policy->has_priority,
        .priority = policy->priority,
    };
}

struct run_spec capacity_closed_loop(const struct run_spec *spec, uint32_t index,
                                     struct arena *arena)
{
    struct run_spec derived = *spec;
    struct spec_load *load = arena_memdup(arena, &spec->loads[index], sizeof(*load));
    load->executor = SPEC_CONSTANT_VUS;
    load->start_ns = load->start_ns > spec->warmup_ns ? load->start_ns : spec->warmup_ns;
    load->duration_ns = INT64_MAX;
    load->stage_count = 0;
    load->think = (struct dist){.kind = DIST_CONSTANT, .a = THINK_NS};
    load->client = without_retries(&load->client);
    derived.loads = load;
    derived.load_count = 1;
    derived.groups = arena_memdup(arena, spec->groups, spec->group_count * sizeof(*spec->groups));
    for (uint32_t i = 0; i < spec->group_count; i++) {
        struct spec_group *group = &derived.groups[i];
        group->clients = arena_alloc_array(arena, group->client_count + 1, sizeof(*group->clients));
        for (uint32_t k = 0; k < group->client_count; k++) {
            const struct spec_client *own = &spec->groups[i].clients[k];
            group->clients[k] = without_retries(own);
            /* A tier's connection pool is a part of the system. */
            group->clients[k].limits = own->limits;
            group->clients[k].concurrency_max = own->concurrency_max;
            group->clients[k].queue_limit = own->queue_limit;
        }
    }
    derived.fault_count = 0;
    derived.check_count = 0;
    derived.counts_writes = false;
    derived.has_one_history = false;
    derived.limit_ns = load->start_ns + TRIAL_NS_MAX;
    derived.event_limit = UINT64_MAX;
    return derived;
}

/* Goodput per 1000 s; 0: too few responses, or a limit ended the trial. */
static uint64_t run_trial(struct world *world, const struct run_spec *spec, uint64_t responses)
{
    const uint64_t users = spec->loads[0].vus;
    struct trial trial = {.skipped = (2 * users) + (responses / 10),
                          .wanted = responses > ROUNDS * users ? responses : ROUNDS * users};
    const struct sq_observer observer = {.context = &trial, .on_complete = on_complete};
    world_reset(world, spec, SEED, &observer);
    world_run(world, spec->loads[0].start_ns - 1, UINT64_MAX);
    const uint64_t last_event = world_event(world) + EVENTS_MAX;
    while (trial.seen < trial.skipped + trial.wanted && world_event(world) < last_event &&
           world->end == WORLD_RUNNING) {
        world_run(world, INT64_MAX, world_event(world) + EVENTS_STEP);
    }
    if (trial.seen < trial.skipped + users || trial.last_ns == trial.first_ns) {
        return 0;
    }
    return (trial.seen - trial.skipped) * 1000 * NS_PER_S /
           (uint64_t)(trial.last_ns - trial.first_ns);
}

static uint64_t three_digits(uint64_t value)
{
    uint64_t unit = 1;
    while (value / unit >= 1000) {
        unit *= 10;
    }
    return (value + (unit / 2)) / unit * unit;
}

/* True if several groups of real programs have CPU costs. */
static bool is_stack(const struct run_spec *spec)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < spec->group_count; i++) {
        count += spec_has_cpu_costs(spec_program_of(&spec->groups[i])) ? 1 : 0;
    }
    return count > 1;
}

/* Runs in the child. result->ok is the capacity per 1000 s. On failure it is 0, and the verdict is
 * unknown if goodput never stops growing. */
static void search(void *context, uint32_t load, struct run_result *result)
{
    struct arena arena;
    arena_init(&arena);
    struct run_spec spec = capacity_closed_loop(context, load, &arena);
    struct world *world = world_new();
    uint64_t best = 0;
    uint32_t plateau_users = 1;
    uint32_t flat = 0;
    const bool is_fragile = is_stack(&spec);
    const uint32_t users_min = is_fragile ? 0 : USERS_MIN;
    world->cpu_clock_ns = real_cpu_ns;
    world->find_image = setup_find_image;
    for (uint32_t users = 1; users <= USERS_MAX && (users <= users_min || flat < 2); users *= 2) {
        spec.loads[0].vus = users;
        const uint64_t goodput =
            run_trial(world, &spec, is_fragile ? STACK_SHORT_RESPONSES : SHORT_RESPONSES);
        if (world->end == WORLD_CPU_LIMIT) {
            result->is_cut = true;
            return;
        }
        flat = goodput * 100 > best * 105 ? 0 : flat + 1;
        const bool is_best = is_fragile ? goodput * 100 > best * 101 : goodput * 100 >= best * 95;
        plateau_users = is_best ? users : plateau_users;
        best = goodput > best ? goodput : best;
    }
    if (flat == 0) {
        run_verdict_add_doubt(result, "unbounded");
        run_verdict_decide(result);
    } else if (best > 0) {
        /* If a full queue rejects most users, their requests can use up the trial's events. */
        for (uint32_t users = plateau_users; users > 0 && result->ok == 0 && !result->is_cut;
             users /= 2) {
            spec.loads[0].vus = users;
            result->ok = three_digits(
                run_trial(world, &spec, is_fragile ? STACK_LONG_RESPONSES : LONG_RESPONSES));
            result->is_cut = world->end == WORLD_CPU_LIMIT;
        }
    }
}

bool capacity_measure(const struct run_spec *spec, uint32_t load, int64_t *per_1000s,
                      struct err *err)
{
    if (catalog_runs_programs(spec) && !spec_charges_cpu(spec)) {
        return err_set(err, ERR_INPUT,
                       "real programs have no finite capacity without CPU costs, which 'squall "
                       "calibrate' measures and writes to the file in 'system.cpuCosts'");
    }
    if (spec_measures_cpu(spec)) {
        return err_set(err, ERR_INPUT,
                       "with 'cpuTime: measured', the capacity differs in each measurement, so no "
                       "run could be replayed. Give the load a 'rate'");
    }
    struct run_spec copy = *spec;
    struct run_result result;
    result_init(&result);
    const struct fork_job job = {
        .go_on = search, .context = &copy, .way = load, .cpu_limit_ns = spec->cpu_limit_ns};
    const bool is_done = fork_run(&job, &result);
    const bool has_failed = !is_done && result.verdict == VERDICT_ERROR;
    const bool is_cut = result.is_cut;
    const bool is_unbounded = result.verdict == VERDICT_UNKNOWN;
    *per_1000s = is_done && !is_cut ? (int64_t)result.ok : 0;
    result_release(&result);
    if (has_failed) {
        machine_refused("cannot measure the capacity of the system");
    }
    if (!is_done || is_cut) {
        return err_set(err, ERR_INPUT, "the capacity measurement %s",
                       is_done ? "exceeded time.cpuLimit" : "crashed, hung or was interrupted");
    }
    if (is_unbounded) {
        return err_set(err, ERR_INPUT,
                       "the system has no finite capacity: its goodput still grows at %d "
                       "concurrent requests",
                       USERS_MAX);
    }
    return *per_1000s > 0 ||
           err_set(err, ERR_INPUT,
                   "the system has no capacity: almost no request succeeds, even without faults");
}

/* Equal for configurations that differ only in sections that the measurement does not read. */
static uint64_t key_of(const struct run_spec *spec, uint32_t load)
{
    static const char *const unread[] = {"faults:", "metastability:", "thresholds:", "checks:"};
    uint64_t key = hash_mix(hash_text(spec->file), load);
    bool is_read = true;
    for (const char *at = spec->canonical; *at != '\0'; at++) {
        if ((at == spec->canonical || at[-1] == '\n') && *at >= 'a' && *at <= 'z') {
            is_read = true;
            for (uint32_t i = 0; i < ARRAY_COUNT(unread); i++) {
                is_read = is_read && strncmp(at, unread[i], strlen(unread[i])) != 0;
            }
        }
        key = is_read ? hash_mix(key, (unsigned char)*at) : key;
    }
    return key;
}

static bool resolve_load(const struct run_spec *spec, uint32_t index, struct err *err)
{
    static struct map known; /* experiments and shrinking open a scenario many times */
    struct spec_load *load = &spec->loads[index];
    if (known.slots == NULL) {
        map_init(&known);
    }
    const uint64_t key = key_of(spec, index);
    const uint64_t *capacity = map_find(&known, key);
    if (capacity != NULL) {
        load->capacity_per_1000s = (int64_t)*capacity;
    } else if (capacity_measure(spec, index, &load->capacity_per_1000s, err)) {
        map_put(&known, key, (uint64_t)load->capacity_per_1000s);
    } else {
        return false;
    }
    load->rate_per_1000s = load->capacity_per_1000s * load->utilization / 1000000;
    return (load->rate_per_1000s > 0 && load->rate_per_1000s <= LOAD_RATE_MAX) ||
           err_set(err, ERR_INPUT, "the resulting rate is out of range");
}

bool capacity_resolve(struct plan *plan, struct diag *diag)
{
    const bool is_needed = !catalog_runs_nothing() && !cpu_costs_is_calibration();
    for (uint32_t i = 0; i < plan->cell_count && is_needed; i++) {
        const struct cell *cell = &plan->cells[i];
        for (uint32_t k = 0; k < cell->spec.load_count && !asked_is_estimate(&cell->spec); k++) {
            const struct spec_load *load = &cell->spec.loads[k];
            struct err err = {0};
            if (load->utilization > 0 && !resolve_load(&cell->spec, k, &err)) {
                diag_error(diag, load->utilization_place, 1, MISTAKE_UNKNOWN_CAPACITY,
                           "utilization%s%s: %s. Give the load '%s' a 'rate' instead",
                           *cell->label == '\0' ? "" : " with ", cell->label, err.text, load->name);
                return false;
            }
        }
    }
    return true;
}
