/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Work that the scenario charges also occupies the cores. A node therefore has two queues, one with
 * all work and one with the charged work. The difference is the delay that the run lacks. */
#include "sim/host/program/backlog.h"

#include "sim/base/base.h"
#include "sim/base/order.h"
#include "sim/base/time.h"
#include "sim/base/units.h"
#include "sim/host/node.h"
#include "sim/host/program/request_time.h"
#include "sim/host/usage.h"
#include "sim/spec/cpu_quota.h"
#include "sim/spec/program.h"
#include "sim/spec/verdict.h"

#define SLOTS       10 /* of the sliding second */
#define SLOT_NS     (NS_PER_S / SLOTS)
#define WORK_NS_MAX (INT64_C(1) << 42) /* of one report; it keeps the sums from overflowing */

/* How far the quota would have set the programs back. Unlike the queues, it includes the time
 * before 0. */
struct lag {
    int64_t at_ns;
    int64_t start_ns;   /* by all work since the boot or the startup probe */
    int64_t running_ns; /* by the work since the latest first success of a probe */
};

struct backlog {
    int64_t at_ns;           /* the instant of the two queue lengths */
    int64_t total_ns;        /* until the cores would be idle */
    int64_t charged_ns;      /* the same with the charged work alone */
    int64_t credit_ns;       /* what the costs have covered in advance */
    int64_t whole_credit_ns; /* what they have charged in advance */
    int64_t debt_ns;         /* until the quota would have covered all work */
    int64_t charged_debt_ns; /* the same with the charged work alone */
    int64_t locked_ns;       /* the work of backlog_add_lock_delay */
    cpu_amount lock_delays;  /* the sum of that work times its delay */
    bool has_listened;
    bool is_starting;
    int64_t start_ns; /* of the latest start */
    int64_t slot;     /* the number of the latest one since time 0 */
    int64_t slots_ns[SLOTS];
    int64_t restart_ns; /* all real time of the latest start */
    struct request_time requests;
    struct lag lag;
    struct computation figures;
};

static struct backlog *backlog_of(struct sq_env *env)
{
    struct world *world = node_of(env)->world;
    if (world->usage->backlogs == NULL) {
        world->usage->backlogs =
            arena_alloc_array(&world->arena, world->node_count, sizeof(struct backlog));
    }
    return &world->usage->backlogs[env->self];
}

static void raise_to(struct computation *figures, enum computation_figure figure, int64_t value)
{
    figures->values[figure] = max_i64(figures->values[figure], value);
}

static bool is_sum(enum computation_figure figure)
{
    return figure == COMPUTATION_CPU || figure == COMPUTATION_WORK || figure == COMPUTATION_DOWN ||
           figure == COMPUTATION_JOBS || figure == COMPUTATION_DEADLINES ||
           figure == COMPUTATION_EARLY || figure == COMPUTATION_EARLY_SENDS ||
           figure == COMPUTATION_SKIPPED || figure == COMPUTATION_OVERLAPS;
}

static void drain(const struct world *world, struct backlog *backlog, int64_t until_ns)
{
    ASSERT(until_ns >= backlog->at_ns && backlog->total_ns >= backlog->charged_ns);
    const int64_t delay_ns = backlog->total_ns - backlog->charged_ns;
    const int64_t from_ns = max_i64(backlog->at_ns, world->spec->warmup_ns);
    if (delay_ns > COMPUTATION_STALL_NS) {
        const int64_t below_ns = backlog->at_ns + backlog->total_ns - COMPUTATION_STALL_NS;
        backlog->figures.values[COMPUTATION_LATE] +=
            max_i64(min_i64(below_ns, until_ns) - from_ns, 0);
    }
    if (from_ns < until_ns) {
        const int64_t queued_ns = backlog->total_ns - (from_ns - backlog->at_ns);
        raise_to(&backlog->figures, COMPUTATION_DELAY_MAX, min_i64(delay_ns, queued_ns));
    }
    backlog->total_ns = max_i64(backlog->total_ns - (until_ns - backlog->at_ns), 0);
    backlog->charged_ns = max_i64(backlog->charged_ns - (until_ns - backlog->at_ns), 0);
    backlog->debt_ns = max_i64(backlog->debt_ns - (until_ns - backlog->at_ns), 0);
    backlog->charged_debt_ns = max_i64(backlog->charged_debt_ns - (until_ns - backlog->at_ns), 0);
    backlog->at_ns = until_ns;
}

static void count_utilization(struct backlog *backlog, int64_t ns)
{
    const int64_t slot = backlog->at_ns / SLOT_NS;
    for (int64_t i = max_i64(backlog->slot, slot - SLOTS) + 1; i <= slot; i++) {
        backlog->slots_ns[i % SLOTS] = 0;
    }
    backlog->slot = slot;
    backlog->slots_ns[slot % SLOTS] += ns;
    int64_t second_ns = 0;
    for (uint32_t i = 0; i < SLOTS; i++) {
        second_ns += backlog->slots_ns[i];
    }
    raise_to(&backlog->figures, COMPUTATION_PEAK, second_ns / (NS_PER_S / COMPUTATION_FULL));
}

static void count_job(struct backlog *backlog, int64_t ns)
{
    backlog->figures.values[COMPUTATION_WORK] += ns;
    raise_to(&backlog->figures, COMPUTATION_JOB_MAX, ns);
    backlog->figures.values[COMPUTATION_JOBS] += ns > COMPUTATION_STALL_NS;
}

static bool has_written_slowdown(const struct run_spec *spec)
{
    bool is_found = false;
    for (uint32_t i = 0; i < spec->fault_count && !is_found; i++) {
        const struct spec_fault *fault = &spec->faults[i];
        is_found = fault->mixed == nullptr &&
                   (fault->action == SPEC_ACTION_CPU || fault->action == SPEC_ACTION_CAPACITY);
    }
    return is_found;
}

/* How long the work takes under the CPU faults of the host. Slowdowns that only a search has drawn
 * raise no doubt. */
static int64_t slowed_ns(const struct node *node, int64_t ns)
{
    const struct cpu *cpu = &node->host->cpu;
    const bool is_slowed = cpu->slowdown_milli != 1000 || cpu->capacity != CPU_CAPACITY_FULL;
    if (!is_slowed || !has_written_slowdown(node->world->spec)) {
        return min_i64(ns, WORK_NS_MAX);
    }
    const cpu_amount slowed = (cpu_amount)(uint64_t)ns * cpu->slowdown_milli *
                              (CPU_CAPACITY_FULL / 1000) / (cpu->capacity > 0 ? cpu->capacity : 1);
    return slowed < WORK_NS_MAX ? (int64_t)slowed : WORK_NS_MAX;
}

/* A request's cost is charged when it is read, before the program computes. A charge therefore
 * covers later work too, but unused charges do not add up beyond one per core. */
static int64_t uncharged_ns(int64_t *credit_ns, int64_t covers, const struct backlog_work *work)
{
    const int64_t most_ns = max_i64(*credit_ns, covers * work->charged_ns * work->cores);
    const int64_t left_ns = work->real_ns - *credit_ns - (covers * work->charged_ns);
    *credit_ns = min_i64(max_i64(-left_ns, 0), most_ns);
    return max_i64(left_ns, 0);
}

/* The time in which the quota covers this work; 0: there is no quota. */
static int64_t quota_time_ns(const struct backlog_work *work, int64_t ns)
{
    return work->quota_ns > 0
               ? (int64_t)((cpu_amount)ns * CPU_QUOTA_PERIOD_NS / (uint64_t)work->quota_ns)
               : 0;
}

/* How long the uncharged work would wait for the quota. The first period has no wait. */
static int64_t throttled_ns(const struct backlog *backlog)
{
    return max_i64(backlog->debt_ns - max_i64(backlog->charged_debt_ns, CPU_QUOTA_PERIOD_NS), 0);
}

bool backlog_is_measured(struct sq_env *env)
{
    const struct world *world = node_of(env)->world;
    return world->startup == NULL && !world->is_at_start && !world->is_auditing;
}

bool backlog_is_after_warmup(struct sq_env *env)
{
    const struct world *world = node_of(env)->world;
    return backlog_is_measured(env) && world_now(world) >= world->spec->warmup_ns;
}

bool backlog_needs_work(struct sq_env *env)
{
    const struct node *node = node_of(env);
    return backlog_is_measured(env) || (node->program->cpu_quota_ns > 0 &&
                                        !node->program->measures_cpu && !node->world->is_auditing);
}

/* The clock returns to 0 when the startup phase ends. */
static void drain_lag(struct lag *lag, int64_t now_ns)
{
    const int64_t passed_ns = now_ns >= lag->at_ns ? now_ns - lag->at_ns : now_ns;
    lag->start_ns = max_i64(lag->start_ns - passed_ns, 0);
    lag->running_ns = max_i64(lag->running_ns - passed_ns, 0);
    lag->at_ns = now_ns;
}

/* A starting program refuses a probe immediately, and a busy one lets it time out. */
void backlog_on_probe(struct sq_env *env, const struct backlog_probe *probe)
{
    ASSERT(probe->period_ns > 0 && probe->timeout_ns >= 0 && probe->grace_ns >= 0);
    struct backlog *backlog = backlog_of(env);
    struct lag *lag = &backlog->lag;
    const bool is_later = probe->kind == BACKLOG_PROBE_LATER;
    const int64_t run_ns =
        is_later ? probe->timeout_ns : min_i64(probe->timeout_ns, probe->period_ns);
    const int64_t allowed_ns =
        time_add(time_scale(max_i64(probe->period_ns, run_ns), max_i64(probe->failures_left, 0), 1),
                 probe->grace_ns + run_ns + CPU_QUOTA_PERIOD_NS);
    drain_lag(lag, world_now(node_of(env)->world));
    if (probe->kind != BACKLOG_PROBE_READY) {
        raise_to(
            &backlog->figures, is_later ? COMPUTATION_PROBE : COMPUTATION_FIRST_PROBE,
            time_scale(is_later ? lag->running_ns : lag->start_ns, COMPUTATION_FULL, allowed_ns));
    }
    lag->running_ns = is_later ? lag->running_ns : 0;
    lag->start_ns = probe->kind == BACKLOG_PROBE_STARTUP ? 0 : lag->start_ns;
}

void backlog_on_boot(struct sq_env *env)
{
    struct backlog *backlog = backlog_of(env);
    const struct world *world = node_of(env)->world;
    backlog->lag = (struct lag){0};
    if (backlog_is_measured(env)) {
        drain(world, backlog, max_i64(world_now(world), backlog->at_ns));
        backlog->total_ns = backlog->charged_ns = backlog->start_ns = backlog->restart_ns = 0;
        backlog->credit_ns = backlog->whole_credit_ns = 0;
        backlog->debt_ns = backlog->charged_debt_ns = 0;
        backlog->is_starting = backlog->has_listened;
    }
}

void backlog_on_listen(struct sq_env *env)
{
    struct backlog *backlog = backlog_of(env);
    backlog->has_listened = true;
    backlog->is_starting = false;
}

void backlog_add_misorder(struct sq_env *env, enum computation_figure figure, int64_t value)
{
    if (value > 0 && backlog_is_after_warmup(env)) {
        int64_t *own = &backlog_of(env)->figures.values[figure];
        *own = is_sum(figure) ? *own + value : max_i64(*own, value);
    }
}

void backlog_on_measured_turn(struct sq_env *env)
{
    node_of(env)->world->usage->has_measured_cpu |= backlog_is_measured(env);
}

void backlog_add(struct sq_env *env, const struct backlog_work *work)
{
    ASSERT(work->jobs > 0 && work->cores > 0 && work->real_ns >= 0 && work->charged_ns >= 0);
    const struct node *node = node_of(env);
    const struct world *world = node->world;
    struct backlog *backlog = backlog_of(env);
    const int64_t whole_ns = uncharged_ns(&backlog->whole_credit_ns, 1, work);
    drain_lag(&backlog->lag, world_now(world));
    backlog->lag.start_ns += quota_time_ns(work, whole_ns);
    backlog->lag.running_ns += quota_time_ns(work, whole_ns);
    if (!backlog_is_measured(env)) {
        return;
    }
    if (backlog->is_starting) {
        backlog->restart_ns += work->real_ns;
        raise_to(&backlog->figures, COMPUTATION_RESTART, backlog->restart_ns);
    } else if (backlog->has_listened && world_now(world) >= world->spec->warmup_ns) {
        request_time_add(&backlog->requests,
                         (struct request_window){work->real_ns, work->requests});
    }
    const int64_t since_ns = backlog->at_ns;
    const int64_t now_ns =
        max_i64(min_i64(world_now(world) + work->ahead_ns, world->limit_ns), since_ns);
    const int64_t charged_ns = slowed_ns(node, work->charged_ns) / work->jobs;
    const int64_t covers = node->program->has_derived_costs ? VERDICT_DERIVED_COST_COVERS
                                                            : VERDICT_WRITTEN_COST_COVERS;
    const int64_t part_ns = uncharged_ns(&backlog->credit_ns, covers, work);
    const int64_t cpu_ns = slowed_ns(node, part_ns) / work->jobs;
    const int64_t covered_ns = quota_time_ns(work, whole_ns / work->jobs);
    const int64_t charged_covered_ns = quota_time_ns(work, work->charged_ns / work->jobs);
    backlog->figures.values[COMPUTATION_CPU] += whole_ns;
    if (!backlog->has_listened && protocol_traits[node->program->protocol].port != 0) {
        return; /* a real load would begin after a server's first start */
    }
    for (uint32_t i = work->jobs; i-- > 0;) {
        drain(world, backlog, now_ns - ((now_ns - since_ns) / work->jobs * i));
        const bool counts = backlog->at_ns >= world->spec->warmup_ns;
        backlog->charged_debt_ns += charged_covered_ns;
        backlog->debt_ns += charged_covered_ns + covered_ns;
        const int64_t job_ns = max_i64(cpu_ns, min_i64(throttled_ns(backlog), covered_ns));
        if (backlog->is_starting) {
            backlog->start_ns += counts ? job_ns : 0;
            backlog->figures.values[COMPUTATION_DOWN] += counts ? job_ns : 0;
            raise_to(&backlog->figures, COMPUTATION_START_MAX, backlog->start_ns);
            continue;
        }
        backlog->charged_ns += charged_ns / work->cores;
        backlog->total_ns += (charged_ns + cpu_ns) / work->cores;
        backlog->total_ns = max_i64(backlog->total_ns, backlog->charged_ns + throttled_ns(backlog));
        if (counts && job_ns > 0) {
            count_job(backlog, job_ns);
            count_utilization(backlog, max_i64(cpu_ns / work->cores, covered_ns));
        }
    }
}

void backlog_add_lock_delay(struct sq_env *env, struct backlog_lock lock)
{
    ASSERT(lock.work_ns > 0 && lock.delay_ns >= 0);
    struct backlog *backlog = backlog_of(env);
    if (backlog_is_after_warmup(env)) {
        backlog->locked_ns += lock.work_ns;
        backlog->lock_delays += (cpu_amount)lock.work_ns * (uint64_t)lock.delay_ns;
        raise_to(&backlog->figures, COMPUTATION_LOCK_MAX, lock.delay_ns);
    }
}

void backlog_summarize(const struct world *world, const struct spec_group *group,
                       struct computation *summary)
{
    *summary = (struct computation){0};
    if (world->usage->backlogs == NULL) {
        return;
    }
    struct request_window all_requests = {0};
    for (sq_node node = group->first; node < group->first + group->count; node++) {
        struct backlog backlog = world->usage->backlogs[node];
        const struct request_window own_requests = request_time_typical(&backlog.requests);
        all_requests.ns += own_requests.ns;
        all_requests.count += own_requests.count;
        drain(world, &backlog, max_i64(world->limit_ns, backlog.at_ns));
        backlog.figures.values[COMPUTATION_DOWN] /= group->count;
        backlog.figures.values[COMPUTATION_LOCK_MEAN] =
            (int64_t)(backlog.lock_delays / (uint64_t)max_i64(backlog.locked_ns, 1));
        for (uint32_t figure = 0; figure < COMPUTATION_FIGURES; figure++) {
            int64_t *all = &summary->values[figure];
            const int64_t own = backlog.figures.values[figure];
            *all = is_sum(figure) ? *all + own : max_i64(*all, own);
        }
    }
    summary->values[COMPUTATION_REQUESTS] = all_requests.count;
    summary->values[COMPUTATION_REQUEST] =
        all_requests.count > 0 ? all_requests.ns / all_requests.count : 0;
}
