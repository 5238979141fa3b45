/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/worker/calibrate/calibration.h"

#include "models/models.h"
#include "sim/base/mistakes.h"
#include "sim/base/units.h"
#include "sim/host/pod/pod.h"
#include "sim/host/program/lifecycle.h"
#include "sim/host/node.h"
#include "sim/host/program/program.h"
#include "sim/run.h"
#include "sim/spec/cluster.h"
#include "sim/worker/capacity.h"
#include "sim/worker/machine.h"
#include "sim/worker/setup/setup.h"
#include "sim/base/order.h"

#include <inttypes.h>
#include <stdio.h>

#define SEED                1
#define WINDOW_REQUESTS     256             /* a window has at least this many requests */
#define GROUP_REQUESTS      32              /* of which each group that gets any has this many */
#define WINDOW_REQUESTS_MAX 4096            /* unless the window has this many already */
#define WINDOW_OWN_NS       (4 * NS_PER_MS) /* and at least this CPU time in the programs' code */
#define SILENCE_NS          (30 * NS_PER_S) /* without a request, after which the run ends */
#define REQUEST_GAP_NS      INT64_C(100000) /* the least time between batches, per request */
#define UTILIZATION         0.4
#define THINK_UTILIZATION   0.3 /* if think time paces the clients */
#define SLICE_NS            (2 * NS_PER_MS)
#define FAILED_PERCENT      10 /* limit of failed operations, which would distort the costs */

struct trial {
    struct calibration *calibration;
    struct world *world;
    struct meter_totals *before; /* by node: the totals when the window began */
    uint64_t *incarnations;      /* by node, when the meters began; NULL before that */
    int64_t now_ns;
    uint32_t batch;
    struct spec_load *load;
    uint64_t operations; /* that completed in this window */
    bool is_unheld;      /* the programs read requests before their release */
    char problem[512];   /* "": none */
};

/* The counts of the current window. */
struct progress {
    int64_t requests;
    int64_t own_ns;
    double busiest_ns; /* the native CPU time of the busiest node */
};

const struct spec_load *calibration_load(const struct run_spec *spec)
{
    for (uint32_t i = 0; i < spec->load_count; i++) {
        if (!spec->loads[i].is_trigger && spec->loads[i].executor != SPEC_REPLAY) {
            return &spec->loads[i];
        }
    }
    return NULL;
}

/* ------------------------------------------------------------------------------------ observer */

static void on_complete(void *context, const struct sq_operation *operation)
{
    struct calibration *calibration = ((struct trial *)context)->calibration;
    ((struct trial *)context)->operations++;
    calibration->answered += sq_is_answered(operation) ? 1 : 0;
    calibration->failed += sq_is_answered(operation) ? 0 : 1;
}

static void on_always(void *context, sq_node, sq_time, uint64_t, const char *name, const char *text)
{
    struct trial *trial = context;
    if (trial->problem[0] == '\0') {
        (void)snprintf(trial->problem, sizeof(trial->problem), "the check '%s' failed: %s", name,
                       text != NULL ? text : "");
    }
}

/* ------------------------------------------------------------------------------------- the run */

/* False for spares, one-shot programs and init containers. */
static bool must_run(struct node *node)
{
    return !lifecycle_has_completed(node) && program_is_member(&node->env, node->index) &&
           !(pod_has(node) && pod_is_idle(node)) &&
           (node->model != &model_process || !spec_is_job(spec_program_of(node->group)));
}

/* A service may have restarted until its dependencies were up. */
static bool has_stayed_up(const struct trial *trial, struct node *node)
{
    if (!trial->calibration->nodes[node->index].is_metered && !must_run(node)) {
        return true;
    }
    return node->state == NODE_UP &&
           (trial->incarnations != NULL ? node->env.incarnation == trial->incarnations[node->index]
                                        : node->env.incarnation == 1 || lifecycle_is_service(node));
}

/* Runs until trial->now_ns. False: the run cannot continue. */
static bool advance(struct trial *trial, struct err *err)
{
    const struct world *world = trial->world;
    const enum world_end end = world_run(trial->world, trial->now_ns, UINT64_MAX);
    if (trial->problem[0] != '\0') {
        return err_set(err, ERR_INPUT, "%s", trial->problem);
    }
    if (end != WORLD_RUNNING) {
        return err_set(err, ERR_INPUT, "%s",
                       end == WORLD_CPU_LIMIT
                           ? "the run exceeded time.cpuLimit. Raise it, or lower --rounds"
                           : "the run ended early. Check the scenario with 'squall run'");
    }
    for (uint32_t i = 0; i < world->node_count; i++) {
        if (!has_stayed_up(trial, &world->nodes[i])) {
            return err_set(err, ERR_INPUT,
                           "the node %s did not stay up. Check the scenario with 'squall run'",
                           world->nodes[i].env.name);
        }
    }
    return true;
}

static struct meter_totals window_of(const struct trial *trial, uint32_t node)
{
    struct meter_totals totals = {0};
    if (trial->calibration->nodes[node].is_metered) {
        totals = *models_meter_read(&trial->world->nodes[node].env);
        calibration_add(&totals, &trial->before[node], -1);
    }
    return totals;
}

static struct progress progress_of(const struct trial *trial)
{
    struct progress progress = {0};
    for (uint32_t i = 0; i < trial->world->node_count; i++) {
        const struct meter_totals totals = window_of(trial, i);
        const double kernel_ns = calibration_price(&totals, trial->calibration->kernel_ns);
        progress.requests += totals.count[COST_REQUEST];
        progress.own_ns += totals.own_ns;
        progress.busiest_ns = max_double(progress.busiest_ns, (double)totals.own_ns + kernel_ns);
    }
    return progress;
}

/* True if a group that is called rarely, such as a database behind a cache, needs more requests. */
static bool has_starved_group(const struct trial *trial)
{
    const struct run_spec *spec = trial->world->spec;
    for (const struct spec_group *group = spec->groups; group < spec->groups + spec->group_count;
         group++) {
        int64_t earlier = 0;
        int64_t requests = 0;
        for (uint32_t i = group->first; i < group->first + group->count; i++) {
            earlier += trial->before[i].count[COST_REQUEST];
            requests += window_of(trial, i).count[COST_REQUEST];
        }
        if (earlier + requests > 0 && requests < GROUP_REQUESTS) {
            return true;
        }
    }
    return false;
}

static void release(struct trial *trial)
{
    const struct item item = {
        .kind = ITEM_POST, .run = models_meter_release, .argument = &trial->batch};
    for (uint32_t i = 0; i < trial->world->node_count; i++) {
        if (trial->calibration->nodes[i].is_metered) {
            node_post(&trial->world->nodes[i], item);
        }
    }
}

/* Advances by one step. A server that accepts a connection for each request finds the request
 * without a release. Its clients then complete several operations per step, and from then on their
 * think time must keep the utilization low. */
static bool run_step(struct trial *trial, int64_t end_ns, struct err *err)
{
    const uint64_t before = trial->operations;
    const uint32_t users = trial->load->vus;
    while (trial->now_ns < end_ns) {
        trial->now_ns = end_ns - trial->now_ns > SLICE_NS ? trial->now_ns + SLICE_NS : end_ns;
        if (!advance(trial, err)) {
            return false;
        }
        trial->is_unheld = trial->is_unheld || trial->operations - before > 2 * (uint64_t)users;
        if (trial->is_unheld && trial->operations >= users) {
            const double ns = progress_of(trial).busiest_ns / (double)trial->operations;
            trial->load->think.a = (int64_t)max_double(NS_PER_MS, users * ns / THINK_UTILIZATION);
        }
    }
    return true;
}

/* `index` is the window's place in calibration_node.windows. */
static bool run_window(struct trial *trial, uint32_t index, struct err *err)
{
    const int64_t start_ns = trial->now_ns;
    int64_t request_ns = start_ns; /* when a program last read a request */
    struct progress progress = {0};
    trial->operations = 0;
    trial->batch = calibration_batch[index % CALIBRATION_SIZES];
    while (progress.requests < WINDOW_REQUESTS || progress.own_ns < WINDOW_OWN_NS ||
           (progress.requests < WINDOW_REQUESTS_MAX && has_starved_group(trial))) {
        const int64_t paced_ns = start_ns + (int64_t)(progress.busiest_ns / UTILIZATION);
        const int64_t requests = progress.requests;
        const bool is_silent = trial->now_ns - request_ns > NS_PER_S;
        const int64_t end_ns =
            trial->now_ns + (is_silent ? NS_PER_S / 10 : trial->batch * REQUEST_GAP_NS);
        release(trial);
        if (!run_step(trial, paced_ns > end_ns ? paced_ns : end_ns, err)) {
            return false;
        }
        progress = progress_of(trial);
        request_ns = progress.requests > requests ? trial->now_ns : request_ns;
        if (trial->now_ns - request_ns > SILENCE_NS) {
            return err_input(
                err, MISTAKE_NO_REQUESTS,
                "no program read a request for %d simulated seconds. Check with 'squall "
                "run' that the load '%s' reaches a program",
                (int)(SILENCE_NS / NS_PER_S), trial->calibration->load);
        }
    }
    for (uint32_t i = 0; i < trial->world->node_count; i++) {
        struct calibration_node *node = &trial->calibration->nodes[i];
        node->windows[index] = window_of(trial, i);
        calibration_add(&node->run, &node->windows[index], 1);
        trial->before[i] = node->run;
    }
    return true;
}

static bool run_rounds(struct trial *trial, uint32_t rounds, struct err *err)
{
    bool is_fine = true;
    trial->calibration->answered = trial->calibration->failed = 0;
    for (uint32_t index = 0; index < rounds * CALIBRATION_SIZES && is_fine; index++) {
        is_fine = run_window(trial, index, err);
    }
    return is_fine;
}

static bool check_results(const struct trial *trial, int64_t duration_ns, struct err *err)
{
    struct calibration *calibration = trial->calibration;
    const uint64_t operations = calibration->answered + calibration->failed;
    for (uint32_t i = 0; i < trial->world->node_count; i++) {
        struct meter_totals sum = {0};
        for (uint32_t index = 0; index < calibration->rounds * CALIBRATION_SIZES; index++) {
            calibration_add(&sum, &calibration->nodes[i].windows[index], 1);
        }
        const double ns = (double)sum.own_ns + calibration_price(&sum, calibration->kernel_ns);
        calibration->utilization = max_double(calibration->utilization, ns / (double)duration_ns);
    }
    if (operations == 0 || calibration->failed * 100 > operations * FAILED_PERCENT) {
        return err_set(err, ERR_INPUT,
                       "%" PRIu64 " of %" PRIu64 " operations failed without faults. Use a "
                       "workload that succeeds with %u concurrent clients",
                       calibration->failed, operations, calibration_batch[CALIBRATION_SIZES - 1]);
    }
    return calibration->utilization <= 0.5 ||
           err_set(err, ERR_INPUT,
                   "a node was %.0f%% utilized, but costs must be measured at 50%% or less. Stop "
                   "the program's background work",
                   100 * calibration->utilization);
}

static bool measure(struct trial *trial, struct arena *arena, struct err *err)
{
    struct calibration *calibration = trial->calibration;
    if (!advance(trial, err)) {
        return false;
    }
    trial->incarnations = arena_alloc_array(arena, trial->world->node_count, sizeof(uint64_t));
    for (uint32_t i = 0; i < trial->world->node_count; i++) {
        struct node *node = &trial->world->nodes[i];
        trial->incarnations[i] = node->env.incarnation;
        calibration->nodes[i].is_metered =
            node->model == &model_process && must_run(node) && models_meter_begin(&node->env);
    }
    if (!run_rounds(trial, (calibration->rounds + 3) / 4, err)) { /* the warm-up */
        return false;
    }
    const int64_t start_ns = trial->now_ns;
    return run_rounds(trial, calibration->rounds, err) &&
           check_results(trial, trial->now_ns - start_ns, err);
}

static void remove_host_costs(struct spec_group *group, struct arena *arena)
{
    struct spec_group *parts = group;
    if (group->part_count > 0) {
        parts = arena_memdup(arena, group->parts, group->part_count * sizeof(*parts));
        group->parts = parts;
    }
    for (uint32_t i = 0; i < spec_part_count(group); i++) {
        parts[i].host.per_message_ns = parts[i].host.per_byte_ps = parts[i].host.per_timer_ns = 0;
    }
}

bool calibration_run(struct calibration *calibration, const struct run_spec *spec,
                     struct arena *arena, struct err *err)
{
    const uint32_t load = (uint32_t)(calibration_load(spec) - spec->loads);
    struct run_spec derived = capacity_closed_loop(spec, load, arena);
    struct trial trial = {.calibration = calibration, .world = world_new()};
    const struct sq_observer observer = {
        .context = &trial, .on_complete = on_complete, .on_always = on_always};
    trial.load = &derived.loads[0];
    derived.loads[0].vus = calibration_batch[CALIBRATION_SIZES - 1];
    trial.now_ns = derived.loads[0].start_ns + NS_PER_S; /* every node has booted by then */
    derived.loads[0].start_ns = trial.now_ns + 1;
    trial.before = arena_alloc_array(arena, spec->node_count, sizeof(*trial.before));
    calibration->utilization = 0;
    calibration->load = spec->loads[load].name;
    calibration->nodes = arena_alloc_array(arena, spec->node_count, sizeof(*calibration->nodes));
    for (uint32_t i = 0; i < spec->node_count; i++) {
        calibration->nodes[i].windows = arena_alloc_array(
            arena, (size_t)calibration->rounds * CALIBRATION_SIZES, sizeof(struct meter_totals));
    }
    for (uint32_t i = 0; i < derived.group_count; i++) {
        remove_host_costs(&derived.groups[i], arena);
    }
    trial.world->cpu_clock_ns = real_cpu_ns;
    trial.world->find_image = setup_find_image;
    world_reset(trial.world, &derived, SEED, &observer);
    const bool is_fine = measure(&trial, arena, err);
    world_free(trial.world);
    return is_fine;
}
