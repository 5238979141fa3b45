/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Decides whether the programs' uncharged CPU time (sim/spec/computation.h) could have changed a
 * verdict. The stored delays are turned into lost requests, latency and downtime, which are added
 * to the observed value of each threshold. Any request may pass through every group, so the delays
 * of the groups add up. Locks that squall cannot see, and results that threads see too early, are
 * evaluated in the same way. */
#include "analysis/doubt/interference.h"

#include "analysis/figures/threshold_data.h"
#include "sim/base/units.h"
#include "sim/spec/cluster.h"
#include "sim/spec/computation.h"
#include "sim/spec/judging.h"
#include "sim/spec/outage_test.h"
#include "sim/spec/part.h"
#include "sim/spec/program.h"
#include "sim/spec/verdict.h"

#include <inttypes.h>
#include <math.h>

#define PEAK_OF_RECOVERY_TEST ((double)COMPUTATION_FULL / VERDICT_CPU_HEADROOM_RECOVERY_TEST)
#define PEAK_OF_RECOVERY      ((double)COMPUTATION_FULL / VERDICT_CPU_HEADROOM)

/* One run, with the figures of its groups together. */
struct sample {
    int64_t id;
    double offered;
    double measured_ns;
    double recovery_ns; /* NaN: it has none */
    double latency_ns;  /* the median */
    bool has_failures;
    bool has_retries;
    double values[COMPUTATION_FIGURES][COMPUTATION_LEVELS];
};

/* What the computation would have done to the runs of a cell. */
struct harm {
    bool has_accepted; /* the groups that the scenario accepts are included */
    double timeout_ns; /* the shortest one of the loads */
    double users;      /* of the closed loads; infinite if a load is open */
    struct sample run; /* that is being read */
    /* The group with the largest single figure: */
    const char *group;
    const char *seed;
    double group_ns;
    /* Sums over the runs: */
    double runs;
    double offered;
    double measured_ns;
    double lost;                        /* requests */
    double down_ns;                     /* in availability windows */
    double service_ns;                  /* the mean computation per request */
    double wait_ns;                     /* the mean queue */
    double delayed[COMPUTATION_LEVELS]; /* the share of requests that wait longer than the level */
    /* Maxima over the runs: */
    double lost_share;
    double delay_ns;
    double start_ns;
    double retried_start_ns;
    double late_ns; /* the time in which requests would fail */
    double recovered_ns;
    double peak;
};

/* ------------------------------------------------------------------------------------- one run */

/* Interpolates a figure that has levels. It reaches 0 at `most_ns`. */
static double beyond(const double *levels, double most_ns, double delay_ns)
{
    uint32_t level = 0;
    while (level + 1 < COMPUTATION_LEVELS && (double)computation_level_ns(level + 1) <= delay_ns) {
        level++;
    }
    const double low_ns = (double)computation_level_ns(level);
    if (delay_ns >= most_ns || delay_ns <= low_ns) {
        return delay_ns >= most_ns ? 0 : levels[level];
    }
    const double next = level + 1 < COMPUTATION_LEVELS ? levels[level + 1] : 0;
    const double part = (delay_ns - low_ns) / (fmin(2 * low_ns, most_ns) - low_ns);
    return levels[level] + ((next - levels[level]) * fmin(part, 1));
}

/* The share of the run's requests that would take longer by more than this. */
static double delayed_share(const struct sample *run, double delay_ns)
{
    const double late_ns =
        beyond(run->values[COMPUTATION_LATE], run->values[COMPUTATION_DELAY_MAX][0], delay_ns);
    const double jobs =
        beyond(run->values[COMPUTATION_JOBS], run->values[COMPUTATION_JOB_MAX][0], delay_ns);
    return fmin((late_ns / run->measured_ns) + (run->offered > 0 ? jobs / run->offered : 0), 1);
}

static void add_latency(struct harm *harm, const struct sample *run, double service_ns)
{
    const double start_ns = run->has_retries ? run->values[COMPUTATION_START_MAX][0] : 0;
    const double down = fmin(run->values[COMPUTATION_DOWN][0] / run->measured_ns, 1);
    const double most_ns =
        fmax(run->values[COMPUTATION_DELAY_MAX][0], run->values[COMPUTATION_JOB_MAX][0]);
    for (uint32_t i = 0; i < COMPUTATION_LEVELS; i++) {
        const double level_ns = (double)computation_level_ns(i);
        const double middle_ns = (level_ns + fmin(2 * level_ns, most_ns)) / 2;
        harm->delayed[i] += delayed_share(run, level_ns) + (level_ns < start_ns ? down : 0);
        harm->wait_ns += fmax(2 * (middle_ns - level_ns), 0) / run->measured_ns *
                         beyond(run->values[COMPUTATION_LATE], most_ns, middle_ns);
    }
    harm->wait_ns += down * start_ns / 2;
    harm->service_ns += service_ns;
    harm->delay_ns = fmax(harm->delay_ns, most_ns);
    harm->retried_start_ns = fmax(harm->retried_start_ns, start_ns);
}

static void end_run(const struct run_spec *spec, struct harm *harm)
{
    struct sample *run = &harm->run;
    const double job_ns = run->values[COMPUTATION_JOB_MAX][0];
    const double each_ns = run->offered > 0 ? run->values[COMPUTATION_WORK][0] / run->offered : 0;
    double *delay_ns = &run->values[COMPUTATION_DELAY_MAX][0];
    if (isfinite(harm->users)) { /* they wait for their responses, which bounds the queue */
        *delay_ns = fmin(*delay_ns, (harm->users * each_ns) + job_ns);
    }
    const double down_ns = run->values[COMPUTATION_DOWN][0];
    const double slack_ns = fmax(harm->timeout_ns - run->latency_ns, harm->timeout_ns / 10);
    const double share = fmin(delayed_share(run, slack_ns) + (down_ns / run->measured_ns), 1);
    const double lost = floor(share * run->offered);
    const double slow_ns = (double)spec->availability.p99_max_ns - run->latency_ns;
    const double slow = delayed_share(run, fmin(slack_ns, slow_ns));
    const double late_ns = (delayed_share(run, slack_ns) * run->measured_ns) + down_ns;
    add_latency(harm, run, fmin(each_ns, fmax(*delay_ns, job_ns)));
    harm->runs++;
    harm->offered += run->offered;
    harm->measured_ns += run->measured_ns;
    harm->lost += lost;
    harm->lost_share = fmax(harm->lost_share, run->offered > 0 ? lost / run->offered : share);
    harm->down_ns += lost > 0 ? down_ns : 0;
    if (slow * run->offered >= 1) {
        harm->down_ns += (slow * run->measured_ns) + (double)spec->availability.window_ns;
    }
    harm->start_ns = fmax(harm->start_ns, run->values[COMPUTATION_START_MAX][0]);
    harm->late_ns = fmax(harm->late_ns, late_ns);
    if (late_ns > 0) {
        harm->recovered_ns = fmax(harm->recovered_ns, run->recovery_ns + late_ns);
    }
    harm->peak = fmax(harm->peak, run->values[COMPUTATION_PEAK][0]);
}

/* Does a slower restart of the group cost requests? Other nodes or retries may hide it. */
static bool is_missed(const struct harm *harm, const struct spec_group *group, double ns)
{
    const struct sample *run = &harm->run;
    return run->has_failures || (group->count == 1 && (!run->has_retries || ns > harm->timeout_ns));
}

/* Without a load, the programs may be their own clients. */
bool interference_is_reachable(const struct run_spec *spec, const struct spec_group *group,
                               bool has_hop)
{
    bool is_reached = has_hop || spec->load_count == 0;
    uint32_t index = 0;
    while (index < spec->group_count && &spec->groups[index] != group) {
        index++;
    }
    for (uint32_t i = 0; i < spec->load_count; i++) {
        const struct spec_client *client = &spec->loads[i].client;
        is_reached = is_reached || index - client->target_group < spec_copies(client);
    }
    for (uint32_t i = 0; i < spec->group_count; i++) {
        for (uint32_t k = 0; k < spec->groups[i].client_count; k++) {
            const struct spec_client *client = &spec->groups[i].clients[k];
            is_reached = is_reached || index - client->target_group < spec_copies(client);
        }
    }
    return is_reached || index == spec->group_count; /* it is a part of a cluster */
}

/* run, seed, offered, ok, attempts, measured_ns, recovery_ns, median latency, group, figure, level,
 * value, whether the group is in a hop */
static void take_figure(struct judging *judging, struct harm *harm, const struct query_rows *row)
{
    const struct results_value *values = row->values;
    const struct run_spec *spec = judging->asked->cells[row->cell].spec;
    const struct spec_group *group = spec_find_part(spec, values[8].text);
    const bool is_accepted =
        judging_accepts(judging, row->cell, INTERFERENCE_IGNORED_CPU, values[8].text);
    const double value = (double)values[11].integer;
    const uint64_t level = (uint64_t)values[10].integer;
    enum computation_figure figure = 0;
    while (figure < COMPUTATION_FIGURES &&
           strcmp(computation_figure_name(figure), values[9].text) != 0) {
        figure++;
    }
    if (harm->run.id != values[0].integer) {
        if (harm->run.id != 0) {
            end_run(spec, harm);
        }
        const int64_t measured_ns =
            values[5].integer > 0 ? values[5].integer : spec->limit_ns - spec->warmup_ns;
        harm->run = (struct sample){
            .id = values[0].integer,
            .offered = (double)values[2].integer,
            .measured_ns = fmax((double)measured_ns, 1),
            .recovery_ns = values[6].type == RESULTS_NULL ? (double)NAN : (double)values[6].integer,
            .latency_ns = (double)values[7].integer,
            .has_failures = (values[3].integer < values[2].integer),
            .has_retries = (values[4].integer > values[2].integer)};
    }
    if (group == NULL || figure == COMPUTATION_FIGURES || level >= COMPUTATION_LEVELS ||
        !interference_is_reachable(spec, group, values[12].integer != 0) ||
        (is_accepted && !harm->has_accepted) ||
        (figure == COMPUTATION_DOWN && !is_missed(harm, group, value))) {
        return;
    }
    double *sum = &harm->run.values[figure][level];
    *sum = figure == COMPUTATION_PEAK ? fmax(*sum, value) : *sum + value;
    const bool is_cause = figure == COMPUTATION_CPU && is_accepted == harm->has_accepted;
    if (is_cause && (harm->group == NULL || value > harm->group_ns)) {
        harm->group = group->name;
        harm->group_ns = value;
        harm->seed = query_text(judging->query, values[1].text);
    }
}

static void read_loads(const struct run_spec *spec, struct harm *harm)
{
    harm->timeout_ns = (double)spec->limit_ns;
    harm->users = spec->load_count > 0 ? 0 : (double)INFINITY;
    for (uint32_t i = 0; i < spec->load_count; i++) {
        const struct spec_load *load = &spec->loads[i];
        harm->timeout_ns = fmin(harm->timeout_ns, (double)load->client.timeout_ns);
        harm->users += load->executor == SPEC_CONSTANT_VUS ? load->vus : (double)INFINITY;
    }
}

static void load_harm(struct judging *judging, uint32_t cell, struct harm *harm)
{
    const struct run_spec *spec = judging->asked->cells[cell].spec;
    read_loads(spec, harm);
    struct query_rows row =
        query_select(judging->query, cell,
                     "SELECT r.run_id, r.seed, r.offered, r.ok, r.attempts, r.measured_ns, "
                     "r.recovery_ns, (SELECT CAST(total(value) AS INTEGER) FROM metric m WHERE "
                     "m.run_id=r.run_id AND m.name='latency_p50_ns'), c.group_name, c.figure, "
                     "c.level, c.value, " INTERFERENCE_SQL_IS_IN_HOP
                     " FROM run r CROSS JOIN computation c USING(run_id) WHERE "
                     "r.cell_id=?1 ORDER BY r.seed");
    while (query_next(&row)) {
        take_figure(judging, harm, &row);
    }
    if (harm->run.id != 0) {
        end_run(spec, harm);
    }
}

/* ------------------------------------------------------------------------------------ verdicts */

static double added_latency_ns(const struct harm *harm, const struct threshold *limit)
{
    const double service_ns = harm->service_ns / harm->runs;
    const double most_ns = fmax(harm->delay_ns, harm->retried_start_ns);
    if (limit->aggregation == THRESHOLD_MAX) {
        return most_ns;
    }
    if (limit->aggregation != THRESHOLD_MED && limit->aggregation != THRESHOLD_PERCENTILE) {
        return limit->aggregation == THRESHOLD_MIN ? 0 : service_ns + (harm->wait_ns / harm->runs);
    }
    const double tail =
        limit->aggregation == THRESHOLD_MED ? 0.5 : 1 - (limit->percentile_milli / 100000.0);
    uint32_t level = 0;
    while (level + 1 < COMPUTATION_LEVELS && harm->delayed[level] / harm->runs > tail) {
        level++;
    }
    if (level == 0) {
        return service_ns;
    }
    const double low_ns = (double)computation_level_ns(level - 1);
    const double above = harm->delayed[level - 1] - (tail * harm->runs);
    const double part = fmin(above / (harm->delayed[level - 1] - harm->delayed[level]), 1);
    return fmax(service_ns, low_ns + ((fmin(2 * low_ns, most_ns) - low_ns) * part));
}

/* The value that the threshold could have had. */
static double worsened(const struct harm *harm, const struct threshold *limit, double value)
{
    const double lost = harm->offered > 0 ? harm->lost / harm->offered : harm->lost_share;
    const enum threshold_metric metric = limit->metric;
    if (metric == THRESHOLD_LATENCY) {
        return value + added_latency_ns(harm, limit);
    }
    if (metric == THRESHOLD_OUTAGE) {
        return value + fmax(harm->delay_ns, harm->start_ns);
    }
    if (metric == THRESHOLD_RECOVERY) {
        const bool is_rate = limit->aggregation == THRESHOLD_RATE;
        return harm->peak >= PEAK_OF_RECOVERY ? (is_rate ? 0 : (double)INFINITY)
                                              : value + (is_rate ? 0 : harm->late_ns);
    }
    if (metric == THRESHOLD_METASTABLE) {
        return harm->peak >= PEAK_OF_RECOVERY_TEST ? 1 : value;
    }
    if (metric == THRESHOLD_AVAILABILITY) {
        return fmax(value - (harm->down_ns / harm->measured_ns), 0);
    }
    if (metric == THRESHOLD_GOODPUT) { /* by Little's law, a closed load slows down */
        const double added_s = (harm->service_ns / harm->runs) / NS_PER_S;
        const double busiest = harm->peak / COMPUTATION_FULL;
        const double slowdown = isfinite(harm->users) && harm->users > 0
                                    ? fmax(1 + (added_s * value / harm->users), busiest)
                                    : 1;
        return value * (1 - lost) / slowdown;
    }
    if (metric == THRESHOLD_FAILURES || metric == THRESHOLD_ABANDONED ||
        metric == THRESHOLD_AMPLIFICATION) {
        return value + (limit->aggregation == THRESHOLD_COUNT ? harm->lost / harm->runs : lost);
    }
    const bool is_success = metric == THRESHOLD_SUCCESS || metric == THRESHOLD_YIELD ||
                            metric == THRESHOLD_USER_UPTIME || metric == THRESHOLD_MCR ||
                            metric == THRESHOLD_WORST_SHARD;
    const double share = limit->aggregation == THRESHOLD_MIN ? harm->lost_share : lost;
    return is_success ? fmax(value - share, 0) : value;
}

/* Names a passed verdict that the harm could have changed; NULL: there is none. */
static const char *doubted_by(struct judging *judging, uint32_t cell, const struct harm *harm)
{
    const struct asked_cell *asked = &judging->asked->cells[cell];
    const struct run_spec *spec = asked->spec;
    struct arena *arena = &judging->outcome->arena;
    const char *test = interference_doubted_recovery_test(judging, cell);
    if (test != NULL && (harm->peak >= PEAK_OF_RECOVERY_TEST ||
                         harm->late_ns > (double)spec->metastability.within_ns)) {
        return test;
    }
    for (uint32_t i = 0; i < spec->check_count && !expects_violations(asked); i++) {
        const struct spec_check *check = &spec->checks[i];
        const struct check_row *row = figures_check(judging->figures, cell, check->name);
        /* One busy second after a restart cannot overload the light loads of an outage test. */
        const bool may_overload = spec_is_outage_check(spec, check)
                                      ? harm->late_ns > (double)check->within_ns
                                      : harm->peak >= PEAK_OF_RECOVERY;
        /* A slower start would move an automatic deadline. */
        const bool is_fixed = !spec_is_outage_check(spec, check) || !spec->outage->is_automatic;
        if (check->word == SPEC_EVENTUALLY && row != NULL && row->violated == 0 &&
            (may_overload || (is_fixed && harm->recovered_ns > (double)check->within_ns))) {
            return arena_printf(arena, "the check '%s'", check->name);
        }
    }
    for (uint32_t i = 0; i < spec->threshold_count; i++) {
        const struct threshold *limit = &spec->thresholds[i].limit;
        const struct outcome_claim *claim =
            interference_passed_threshold(judging, cell, &spec->thresholds[i]);
        if (claim != NULL && !limit->is_difference && threshold_holds(limit, claim->value) &&
            !threshold_holds(limit, worsened(harm, limit, claim->value))) {
            return arena_printf(arena, "the threshold '%s'", claim->name);
        }
    }
    return NULL;
}

/* False: there is no claim. */
static bool claim_harm(struct judging *judging, uint32_t cell, bool has_accepted)
{
    struct harm harm = {.has_accepted = has_accepted};
    load_harm(judging, cell, &harm);
    const char *doubted = harm.group != NULL ? doubted_by(judging, cell, &harm) : NULL;
    if (doubted == NULL) {
        return false;
    }
    const char *text =
        arena_printf(&judging->outcome->arena, "%s used %.2f s of CPU time in a run without a cost",
                     judging_group(judging, harm.group), harm.group_ns / NS_PER_S);
    judging_interference(judging, cell,
                         &(struct interference){.kind = INTERFERENCE_IGNORED_CPU,
                                                .subject = harm.group,
                                                .text = text,
                                                .seed = harm.seed,
                                                .doubted = doubted});
    return true;
}

/* A failed probe can change any verdict. Closed loads would slow down instead of building a queue,
 * so with them only starts count. False: there is no claim. */
static bool claim_probes(struct judging *judging, uint32_t cell)
{
    struct harm loads = {.users = 0};
    bool has_claim = false;
    read_loads(judging->asked->cells[cell].spec, &loads);
    struct query_rows row = query_select(
        judging->query, cell,
        "SELECT c.group_name, max(c.value), r.seed FROM run r CROSS JOIN computation "
        "c USING(run_id) WHERE r.cell_id=?1 AND c.figure IN ('%s', '%s') AND "
        "c.value>%d GROUP BY 1 ORDER BY 1",
        computation_figure_name(COMPUTATION_FIRST_PROBE),
        isfinite(loads.users) ? "" : computation_figure_name(COMPUTATION_PROBE), COMPUTATION_FULL);
    while (query_next(&row)) {
        const char *group = row.values[0].text;
        if (judging_accepts(judging, row.cell, INTERFERENCE_IGNORED_CPU, group)) {
            continue;
        }
        has_claim = true;
        const char *text = arena_printf(&judging->outcome->arena,
                                        "the CPU limit of %s would delay it by %.1f times "
                                        "what a probe or health check allows",
                                        judging_group(judging, group),
                                        (double)row.values[1].integer / COMPUTATION_FULL);
        judging_interference(
            judging, row.cell,
            &(struct interference){.kind = INTERFERENCE_IGNORED_CPU,
                                   .subject = group,
                                   .text = text,
                                   .seed = row.values[2].text,
                                   .doubted = "",
                                   .remedy = "raise the limit, give the probe more time, or set "
                                             "'system.cpuTime: measured' to test the throttling"});
    }
    return has_claim;
}

/* A long delay can lose any number of requests. Shorter ones only add latency, and Markov's
 * inequality bounds the share of the requests that each length affects. */
static void add_delay_harm(struct harm *harm, double mean_ns)
{
    harm->runs = harm->measured_ns = 1;
    harm->service_ns = mean_ns;
    for (uint32_t i = 0; (double)computation_level_ns(i) < harm->delay_ns && i < COMPUTATION_LEVELS;
         i++) {
        harm->delayed[i] = fmin(mean_ns / (double)computation_level_ns(i), 1);
    }
    if (harm->delay_ns >= fmin((double)VERDICT_SATURATED_LOCK_NS, harm->timeout_ns / 2)) {
        harm->offered = harm->lost = (double)INT64_MAX;
        harm->lost_share = harm->down_ns = 1;
        harm->late_ns = harm->delay_ns;
        harm->peak = COMPUTATION_FULL;
    }
}

const char *interference_doubted_by_loss(struct judging *judging, uint32_t cell, int64_t requests)
{
    const struct outcome_cell *totals = &judging->outcome->cells[cell];
    struct harm harm = {.runs = (double)totals->runs,
                        .measured_ns = 1,
                        .offered = (double)totals->offered,
                        .lost = (double)requests};
    harm.lost_share = fmin(harm.lost * harm.runs / fmax(harm.offered, 1), 1);
    read_loads(judging->asked->cells[cell].spec, &harm);
    return doubted_by(judging, cell, &harm);
}

/* cell, group, the longest delay, its seed, its mean delay, whether the group is in a hop, and the
 * requests that may have failed in all runs. */
static void take_delay(struct judging *judging, enum interference_kind kind,
                       const struct query_rows *row)
{
    const struct results_value *values = row->values;
    const struct run_spec *spec = judging->asked->cells[row->cell].spec;
    const struct spec_group *group = spec_find_part(spec, values[1].text);
    struct harm harm = {.delay_ns = (double)values[2].integer};
    if (group == NULL || !interference_is_reachable(spec, group, values[5].integer != 0)) {
        return;
    }
    read_loads(spec, &harm);
    add_delay_harm(&harm, values[4].real);
    const char *doubted = doubted_by(judging, row->cell, &harm);
    const char *text = arena_printf(&judging->outcome->arena, "threads in %s %s up to %.1f ms",
                                    judging_group(judging, group->name),
                                    kind == INTERFERENCE_IGNORED_LOCKS
                                        ? "computed in parallel, and a lock would delay them by"
                                        : "could see the result of a computation too early, by",
                                    harm.delay_ns / NS_PER_MS);
    const int64_t requests = (int64_t)ceil(values[6].real);
    if (doubted == NULL && requests > 0) {
        doubted = interference_doubted_by_loss(judging, row->cell, requests);
        text = arena_printf(&judging->outcome->arena,
                            "up to %" PRId64 " requests in %s could not see the state "
                            "of another thread's computation, such as a busy flag",
                            requests, judging_group(judging, group->name));
    }
    if (doubted != NULL) {
        judging_interference(judging, row->cell,
                             &(struct interference){.kind = kind,
                                                    .subject = group->name,
                                                    .text = text,
                                                    .seed = values[3].text,
                                                    .doubted = doubted});
    }
}

/* The requests that may have met a state which a computation has skipped. */
#define SQL_SKIPPED_REQUESTS                                                                       \
    "CASE c.figure WHEN 'early_sends' THEN c.value WHEN 'skipped_ns' THEN "                        \
    "1.0*c.value*r.offered/max(r.measured_ns, 1) END"

/* SQLite takes the other values from the row of the maximum. */
static void judge_delays(struct judging *judging, enum interference_kind kind)
{
    const bool is_lock = kind == INTERFERENCE_IGNORED_LOCKS;
    const char *longest =
        computation_figure_name(is_lock ? COMPUTATION_LOCK_MAX : COMPUTATION_EARLY_MAX);
    struct query_rows row = query_select(
        judging->query, OUTCOME_WHOLE,
        "SELECT r.cell_id, c.group_name, max(c.value*(c.figure='%s')), r.seed, (SELECT "
        "total(m.value) FROM computation m WHERE m.run_id=c.run_id AND "
        "m.group_name=c.group_name AND m.figure='%s') / %s, " INTERFERENCE_SQL_IS_IN_HOP
        ", total(" SQL_SKIPPED_REQUESTS ") FROM computation c CROSS JOIN run r USING(run_id) "
        "WHERE c.figure IN ('%s'%s) GROUP BY 1, 2 ORDER BY 1, 2",
        longest, computation_figure_name(is_lock ? COMPUTATION_LOCK_MEAN : COMPUTATION_EARLY),
        is_lock ? "1" : "max(r.offered, 1)", longest,
        is_lock ? "" : ", 'early_sends', 'skipped_ns'");
    while (query_next(&row)) {
        take_delay(judging, kind, &row);
    }
}

static const char *describe_derived_costs(const struct run_spec *spec, struct arena *arena)
{
    struct text text;
    text_init(&text);
    for (struct spec_parts at = {.spec = spec}; spec_next_part(&at);) {
        const struct spec_program *program = spec_program_of(at.part);
        char time[UNITS_BYTES];
        if (program->has_derived_costs) {
            text_printf(&text, "%s %s per request",
                        text.length > 0 ? "" : "costs derived from the programs' CPU time:",
                        units_format_duration(program->cost_ns[COST_REQUEST], time, sizeof(time)));
            if (program->cost_ns[COST_START] > 0) {
                text_printf(
                    &text, " and %s per start",
                    units_format_duration(program->cost_ns[COST_START], time, sizeof(time)));
            }
            text_printf(&text, " in '%s';", at.part->name);
        }
    }
    text_add(&text, text.length > 0 ? " a further " : "");
    return text_finish(&text, arena);
}

void judge_computation(struct judging *judging)
{
    struct arena *arena = &judging->outcome->arena;
    double cpu_ns = 0;
    double runs = 0;
    struct query_rows row = query_select(
        judging->query, OUTCOME_WHOLE,
        "SELECT r.cell_id, total(c.value), count(DISTINCT run_id) FROM computation c CROSS "
        "JOIN run r USING(run_id) WHERE c.figure='cpu_ns' GROUP BY 1");
    while (query_next(&row)) {
        const struct run_spec *spec = judging->asked->cells[row.cell].spec;
        cpu_ns += row.values[1].real;
        runs += row.values[2].real;
        if (!claim_probes(judging, row.cell) &&
            (spec->threshold_count > 0 || part_checks_recovery(spec)) &&
            !claim_harm(judging, row.cell, false)) {
            claim_harm(judging, row.cell, true);
        }
    }
    judge_delays(judging, INTERFERENCE_IGNORED_LOCKS);
    judge_delays(judging, INTERFERENCE_EARLY_RESULT);
    if (runs > 0) {
        judging_observation(
            judging, "cpu",
            arena_printf(arena, "%s%.2f s of CPU time per run took no virtual time",
                         describe_derived_costs(judging->asked->cells[0].spec, arena),
                         cpu_ns / runs / NS_PER_S));
    }
}
