/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Three kinds of delay are missing from a run: CPU time that no cost covers
 * (sim/spec/computation.h), locks that squall cannot see, and results that threads see too early.
 * One rule doubts the passed verdicts that such a delay could change. */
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
#define PEAK_OF_RECOVERY      ((double)COMPUTATION_FULL)

/* What the runs of a cell lack. */
struct delay {
    double mean_ns;   /* per request */
    double spread_ns; /* the part of that mean whose distribution is unknown */
    double longest_ns;
    double start_ns;
    double stalled;  /* the share of the requests that may wait for `longest_ns` */
    double lost;     /* the share that may fail */
    double lost_max; /* the same in the worst run */
    double down;     /* the share of the time that may be unavailable */
    double late_ns;  /* the time in which requests may fail */
    double recovered_ns;
    double peak;
};

static double shortest_timeout_ns(const struct run_spec *spec)
{
    double ns = spec->load_count > 0 ? (double)INFINITY : (double)spec->limit_ns;
    for (uint32_t i = 0; i < spec->load_count; i++) {
        ns = fmin(ns, (double)spec->loads[i].client.timeout_ns);
    }
    return ns;
}

/* Infinite if a load is open. */
static double users_of(const struct run_spec *spec)
{
    double users = spec->load_count > 0 ? 0 : (double)INFINITY;
    for (uint32_t i = 0; i < spec->load_count; i++) {
        const struct spec_load *load = &spec->loads[i];
        users += load->executor == SPEC_CONSTANT_VUS ? load->vus : (double)INFINITY;
    }
    return users;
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

/* ------------------------------------------------------------------------------------ verdicts */

/* Markov's inequality bounds the tail of an unknown distribution. Stalls count as uniform. */
static double added_latency_ns(const struct delay *delay, const struct threshold *limit)
{
    const enum threshold_aggregation kind = limit->aggregation;
    if (kind != THRESHOLD_MED && kind != THRESHOLD_PERCENTILE && kind != THRESHOLD_MAX) {
        return kind == THRESHOLD_MIN ? 0
                                     : delay->mean_ns + (delay->stalled * delay->longest_ns / 2);
    }
    const double tail = kind == THRESHOLD_MED ? 0.5 : 1 - (limit->percentile_milli / 100000.0);
    if (kind == THRESHOLD_MAX || delay->stalled <= tail) {
        return kind == THRESHOLD_MAX
                   ? delay->longest_ns
                   : fmax(delay->mean_ns, fmin(delay->longest_ns, delay->spread_ns / tail));
    }
    const double shortest_ns = fmin((double)COMPUTATION_STALL_NS, delay->longest_ns);
    return fmax(delay->mean_ns,
                shortest_ns + ((delay->longest_ns - shortest_ns) * (1 - (tail / delay->stalled))));
}

/* The value that the threshold could have had. */
static double worsened(const struct delay *delay, const struct threshold *limit, double value,
                       double users, double requests)
{
    const bool is_rate = limit->aggregation == THRESHOLD_RATE;
    const enum threshold_metric metric = limit->metric;
    if (metric == THRESHOLD_LATENCY) {
        return value + added_latency_ns(delay, limit);
    }
    if (metric == THRESHOLD_OUTAGE) {
        return value + fmax(delay->longest_ns, delay->start_ns);
    }
    if (metric == THRESHOLD_RECOVERY) {
        return delay->peak >= PEAK_OF_RECOVERY ? (is_rate ? 0 : (double)INFINITY)
                                               : value + (is_rate ? 0 : delay->late_ns);
    }
    if (metric == THRESHOLD_METASTABLE) {
        return delay->peak >= PEAK_OF_RECOVERY_TEST ? 1 : value;
    }
    if (metric == THRESHOLD_AVAILABILITY) {
        return fmax(value - delay->down, 0);
    }
    if (metric == THRESHOLD_GOODPUT) { /* by Little's law, a closed load slows down */
        const double slowdown = isfinite(users) && users > 0
                                    ? fmax(1 + (delay->mean_ns / NS_PER_S * value / users),
                                           delay->peak / COMPUTATION_FULL)
                                    : 1;
        return value * fmax(1 - delay->lost, 0) / slowdown;
    }
    if (metric == THRESHOLD_FAILURES || metric == THRESHOLD_ABANDONED ||
        metric == THRESHOLD_AMPLIFICATION) {
        return value + (delay->lost * (limit->aggregation == THRESHOLD_COUNT ? requests : 1));
    }
    const bool is_success = metric == THRESHOLD_SUCCESS || metric == THRESHOLD_YIELD ||
                            metric == THRESHOLD_USER_UPTIME || metric == THRESHOLD_MCR ||
                            metric == THRESHOLD_WORST_SHARD;
    const double share = limit->aggregation == THRESHOLD_MIN ? delay->lost_max : delay->lost;
    return is_success ? fmax(value - share, 0) : value;
}

/* Names a passed verdict that the delay could have changed; NULL: there is none. */
static const char *doubted_by(struct judging *judging, uint32_t cell, const struct delay *delay)
{
    const struct asked_cell *asked = &judging->asked->cells[cell];
    const struct run_spec *spec = asked->spec;
    struct arena *arena = &judging->outcome->arena;
    const struct outcome_cell *totals = &judging->outcome->cells[cell];
    const double requests = (double)totals->offered / fmax((double)totals->runs, 1);
    const char *test = interference_doubted_recovery_test(judging, cell);
    if (test != NULL && (delay->peak >= PEAK_OF_RECOVERY_TEST ||
                         delay->late_ns > (double)spec->metastability.within_ns)) {
        return test;
    }
    for (uint32_t i = 0; i < spec->check_count && !expects_violations(asked); i++) {
        const struct spec_check *check = &spec->checks[i];
        const struct check_row *row = figures_check(judging->figures, cell, check->name);
        /* One busy second after a restart cannot overload the light loads of an outage test. */
        const bool may_overload = spec_is_outage_check(spec, check)
                                      ? delay->late_ns > (double)check->within_ns
                                      : delay->peak >= PEAK_OF_RECOVERY;
        /* A slower start would move an automatic deadline. */
        const bool is_fixed = !spec_is_outage_check(spec, check) || !spec->outage->is_automatic;
        if (check->word == SPEC_EVENTUALLY && row != NULL && row->violated == 0 &&
            (may_overload || (is_fixed && delay->recovered_ns > (double)check->within_ns))) {
            return arena_printf(arena, "the check '%s'", check->name);
        }
    }
    for (uint32_t i = 0; i < spec->threshold_count; i++) {
        const struct threshold *limit = &spec->thresholds[i].limit;
        const struct outcome_claim *claim =
            interference_passed_threshold(judging, cell, &spec->thresholds[i]);
        if (claim != NULL && !limit->is_difference && threshold_holds(limit, claim->value) &&
            !threshold_holds(limit,
                             worsened(delay, limit, claim->value, users_of(spec), requests))) {
            return arena_printf(arena, "the threshold '%s'", claim->name);
        }
    }
    return NULL;
}

/* ---------------------------------------------------------------------------- uncharged CPU time
 */

enum column {
    SEED,
    GROUP,
    IN_HOP,
    OFFERED,
    OK,
    ATTEMPTS,
    MEASURED,
    RECOVERY,
    MEDIAN,
    CPU,
    WORK,
    JOB_MAX,
    DELAY_MAX,
    START_MAX,
    DOWN,
    PEAK,
    LATE,
    JOBS,
    COLUMNS
};

#define FIGURE(name, level) ", total(c.value*(c.figure='" name "' AND c.level=" level "))"

/* Adds one group in one run. Any request may pass through every group, so their shares add up. */
static void add_group(struct delay *delay, const struct run_spec *spec,
                      const struct spec_group *group, const double *own, double runs)
{
    const double measured_ns =
        own[MEASURED] > 0 ? own[MEASURED] : fmax((double)(spec->limit_ns - spec->warmup_ns), 1);
    const double offered = own[OFFERED] > 0 ? own[OFFERED] : (double)INFINITY;
    const double timeout_ns = shortest_timeout_ns(spec);
    const double users = users_of(spec); /* they wait for their responses, which bounds the queue */
    const double mean_ns = own[WORK] / offered;
    const double queue_ns =
        isfinite(users) ? fmin(own[DELAY_MAX], (users * mean_ns) + own[JOB_MAX]) : own[DELAY_MAX];
    const double longest_ns = fmax(queue_ns, own[JOB_MAX]);
    const double stalled = fmin((own[LATE] / measured_ns) + (own[JOBS] / offered), 1);
    /* Other nodes or retries may hide a slower restart. */
    const bool has_retries = own[ATTEMPTS] > own[OFFERED];
    const bool is_missed =
        own[OK] < own[OFFERED] || (group->count == 1 && (!has_retries || own[DOWN] > timeout_ns));
    const double refused = is_missed ? own[DOWN] / measured_ns : 0;
    const double slack_ns = fmax(timeout_ns - own[MEDIAN], timeout_ns / 10);
    const double late = fmin(refused + (longest_ns > slack_ns ? stalled : 0), 1);
    const double lost = late * offered >= 1 ? late : 0;
    const bool is_slow =
        stalled * offered >= 1 &&
        longest_ns > fmin(slack_ns, (double)spec->availability.p99_max_ns - own[MEDIAN]);
    delay->mean_ns += fmin(mean_ns, longest_ns) / runs;
    delay->longest_ns = fmax(delay->longest_ns, fmax(longest_ns, has_retries ? own[START_MAX] : 0));
    delay->start_ns = fmax(delay->start_ns, own[START_MAX]);
    delay->stalled += (stalled + (has_retries ? refused : 0)) / runs;
    delay->lost += lost / runs;
    delay->lost_max = fmax(delay->lost_max, lost);
    delay->down +=
        ((lost > 0 ? refused : 0) +
         (is_slow ? stalled + ((double)spec->availability.window_ns / measured_ns) : 0)) /
        runs;
    delay->late_ns = fmax(delay->late_ns, late * measured_ns);
    delay->recovered_ns =
        fmax(delay->recovered_ns, late > 0 ? own[RECOVERY] + (late * measured_ns) : 0);
    delay->peak = fmax(delay->peak, own[PEAK]);
}

/* `has_accepted` includes the groups that the scenario accepts. False: there is no claim. */
static bool claim_uncharged(struct judging *judging, uint32_t cell, bool has_accepted)
{
    static_assert(COMPUTATION_STALL_LEVEL == 8);
    const struct run_spec *spec = judging->asked->cells[cell].spec;
    struct delay delay = {};
    struct interference found = {.kind = INTERFERENCE_IGNORED_CPU};
    double most_ns = 0;
    struct query_rows row = query_select(
        judging->query, cell,
        "SELECT r.seed, c.group_name, " INTERFERENCE_SQL_IS_IN_HOP ", r.offered, r.ok, r.attempts, "
        "r.measured_ns, r.recovery_ns, (SELECT total(value) FROM metric m WHERE m.run_id=r.run_id "
        "AND m.name='latency_p50_ns')"                                                 //
        FIGURE("cpu_ns", "0") FIGURE("work_ns", "0") FIGURE("job_ns_max", "0")         //
        FIGURE("delay_ns_max", "0") FIGURE("start_ns_max", "0") FIGURE("down_ns", "0") //
        FIGURE("peak_millionths", "0") FIGURE("late_ns", "8") FIGURE("jobs", "8")      //
        " FROM run r CROSS JOIN computation c USING(run_id) WHERE r.cell_id=?1 GROUP BY 1, 2");
    while (query_next(&row)) {
        const struct spec_group *group = spec_find_part(spec, row.values[GROUP].text);
        const bool is_accepted =
            judging_accepts(judging, cell, INTERFERENCE_IGNORED_CPU, row.values[GROUP].text);
        if (group == nullptr || (is_accepted && !has_accepted) ||
            !interference_is_reachable(spec, group, row.values[IN_HOP].integer != 0)) {
            continue;
        }
        double own[COLUMNS] = {};
        for (enum column i = OFFERED; i < COLUMNS; i++) {
            own[i] = row.values[i].real;
        }
        add_group(&delay, spec, group, own, fmax((double)judging->outcome->cells[cell].runs, 1));
        if (is_accepted == has_accepted && (found.subject == nullptr || own[CPU] > most_ns)) {
            found.subject = group->name;
            found.seed = query_text(judging->query, row.values[SEED].text);
            most_ns = own[CPU];
        }
    }
    found.doubted = found.subject != nullptr ? doubted_by(judging, cell, &delay) : nullptr;
    if (found.doubted != nullptr) {
        found.text = arena_printf(&judging->outcome->arena,
                                  "%s used %.2f s of CPU time in a run without a cost",
                                  judging_group(judging, found.subject), most_ns / NS_PER_S);
        judging_interference(judging, cell, &found);
    }
    return found.doubted != nullptr;
}

/* A failed probe can change any verdict. Closed loads would slow down instead of building a queue,
 * so with them only starts count. False: there is no claim. */
static bool claim_probes(struct judging *judging, uint32_t cell)
{
    const bool is_closed = isfinite(users_of(judging->asked->cells[cell].spec));
    bool has_claim = false;
    struct query_rows row =
        query_select(judging->query, cell,
                     "SELECT c.group_name, max(c.value), r.seed FROM run r CROSS JOIN computation "
                     "c USING(run_id) WHERE r.cell_id=?1 AND c.figure IN ('%s', '%s') AND "
                     "c.value>%d GROUP BY 1 ORDER BY 1",
                     computation_figure_name(COMPUTATION_FIRST_PROBE),
                     is_closed ? "" : computation_figure_name(COMPUTATION_PROBE), COMPUTATION_FULL);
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

/* ---------------------------------------------------------------------- locks and early results */

const char *interference_doubted_by_loss(struct judging *judging, uint32_t cell, int64_t requests)
{
    const struct outcome_cell *totals = &judging->outcome->cells[cell];
    const double lost = (double)requests / fmax((double)totals->offered, 1);
    return doubted_by(judging, cell,
                      &(struct delay){.lost = lost, .lost_max = lost * (double)totals->runs});
}

/* cell, group, the longest delay, its seed, its mean delay, whether the group is in a hop, and the
 * requests that may have failed in all runs. */
static void take_delay(struct judging *judging, enum interference_kind kind,
                       const struct query_rows *row)
{
    const struct results_value *values = row->values;
    const struct run_spec *spec = judging->asked->cells[row->cell].spec;
    const struct spec_group *group = spec_find_part(spec, values[1].text);
    struct delay delay = {values[4].real, values[4].real, .longest_ns = (double)values[2].integer};
    if (group == NULL || !interference_is_reachable(spec, group, values[5].integer != 0)) {
        return;
    }
    /* A long delay can lose any number of requests. Shorter ones only add latency. */
    if (delay.longest_ns >=
        fmin((double)VERDICT_SATURATED_LOCK_NS, shortest_timeout_ns(spec) / 2)) {
        delay.lost = delay.lost_max = delay.down = 1;
        delay.late_ns = delay.longest_ns;
        delay.peak = COMPUTATION_FULL;
    }
    const char *doubted = doubted_by(judging, row->cell, &delay);
    const char *text = arena_printf(&judging->outcome->arena, "threads in %s %s up to %.1f ms",
                                    judging_group(judging, group->name),
                                    kind == INTERFERENCE_IGNORED_LOCKS
                                        ? "computed in parallel, and a lock would delay them by"
                                        : "could see the result of a computation too early, by",
                                    delay.longest_ns / NS_PER_MS);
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
            !claim_uncharged(judging, row.cell, false)) {
            claim_uncharged(judging, row.cell, true);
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
