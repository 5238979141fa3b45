/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A group gets costs if its CPU time matters:
 *
 * - Its requests occupy a tenth of its CPUs.
 * - They take a tenth of a latency that a threshold allows, or that a baseline has.
 * - A restart takes a tenth of an outage that a threshold allows, or a second.
 *
 * Earlier costs stay while the measurement is within half of them, so that noise discards no runs.
 * A comparison keeps its baseline's costs unless the two measurements differ over fourfold.
 *
 * Searches, regression tests and expected failures depend on their seeds, so they get no costs. Nor
 * does a campaign that has already failed without them.
 *
 * Example: a server computes for 20 ms in each of 30 requests per second. That is 60% of its CPU,
 * so the campaign starts again with `cpuPerRequest: 20ms`. */
#include "sim/campaign/derived_costs.h"

#include "analysis/doubt/speed_question.h"
#include "analysis/figures/threshold_data.h"
#include "analysis/results/cursor.h"
#include "sim/base/order.h"
#include "sim/base/units.h"
#include "sim/input/yaml_text.h"
#include "sim/spec/cluster.h"
#include "sim/spec/computation.h"
#include "sim/spec/derived_setting.h"
#include "sim/spec/interference.h"
#include "sim/spec/program.h"

#include <string.h>

constexpr double SHARE = 0.1;
constexpr double STALE_FACTOR = 1.5;
constexpr double CHANGE_FACTOR = 4;
/* Linux samples user time once per tick, so a shorter measurement says little. */
constexpr double NOISE_NS = 25e6;

/* Each group once. Its copies share its program. */
static bool next_group(struct spec_parts *at)
{
    const struct spec_program *before = at->part != nullptr ? at->part->program : nullptr;
    const char *word = interference_row_of(INTERFERENCE_IGNORED_CPU)->word;
    while (spec_next_part(at)) {
        const struct spec_program *program = at->part->program;
        if (program != nullptr && program != before && program->protocol != SPEC_PROTOCOL_CLIENT &&
            spec_written_costs(at->part) == 0 && !spec_accepts(at->spec, word, at->part->name)) {
            return true;
        }
    }
    return false;
}

bool derived_costs_apply(const struct plan *plan)
{
    bool is_asked = false;
    for (uint32_t i = 0; i < plan->cell_count; i++) {
        const struct run_spec *spec = &plan->cells[i].spec;
        if (spec->mix != nullptr || spec->regression.is_asked || spec->fleet.is_asked ||
            spec->expect == SPEC_EXPECT_VIOLATED || spec_has_derived_costs(spec)) {
            return false;
        }
        is_asked |= spec->load_count > 0 && next_group(&(struct spec_parts){.spec = spec});
    }
    return is_asked;
}

/* ------------------------------------------------------------------------------------- settings */

static int64_t duration_at(const struct yaml_node *entry, const char *key)
{
    int64_t ns = 0;
    return units_duration(yaml_text_at(entry, key), &ns, &(struct err){0}) ? ns : 0;
}

/* The plan may have lost a group since, or have given it costs. */
static const char *setting_in(const char *yaml, struct plan *plan)
{
    struct text setting;
    text_init(&setting);
    const struct yaml_node *system = strstr(yaml, SPEC_DERIVED_COSTS_KEY) != nullptr
                                         ? yaml_find(yaml_parse_own(yaml, &plan->arena), "system")
                                         : nullptr;
    const struct yaml_node *list = yaml_find(system, SPEC_DERIVED_COSTS_KEY);
    for (struct spec_parts at = {.spec = &plan->cells[0].spec}; next_group(&at);) {
        const char *group = at.part->program->group_name;
        for (uint32_t i = 0; list != nullptr && i < list->count; i++) {
            const struct yaml_node *entry = list->items[i];
            if (strcmp(yaml_text_at(entry, "group"), group) == 0) {
                derived_setting_add(
                    &setting, (struct derived_cost){group, duration_at(entry, "cpuPerRequest"),
                                                    duration_at(entry, "cpuPerStart")});
            }
        }
    }
    return derived_setting_finish(&setting, &plan->arena);
}

bool derived_costs_recall(struct results *results, struct plan *plan,
                          const struct baseline *baseline, const char **setting, struct err *err)
{
    *setting = "";
    if (baseline != nullptr && baseline->uses.count > 0) {
        *setting = setting_in(baseline->yaml, plan);
        return true;
    }
    struct results_cursor row =
        results_select(results,
                       "SELECT yaml FROM shard_plan JOIN scenario USING(scenario_id) WHERE name=?2 "
                       "ORDER BY shard_id DESC LIMIT 1",
                       0, plan->name, err);
    while (results_next(&row)) {
        *setting = setting_in(row.values[0].text, plan);
    }
    return row.is_fine;
}

/* ---------------------------------------------------------------------------------- measurement */

static struct cpu_use *use_of(const struct cpu_uses *uses, const char *group)
{
    for (uint32_t i = 0; i < uses->count; i++) {
        if (strcmp(uses->items[i].group, group) == 0) {
            return &uses->items[i];
        }
    }
    return nullptr;
}

#define FIGURE(name) "total(iif(c.figure='" name "', c.value, 0))/count(DISTINCT r.run_id)"

/* Configurations may differ in their programs, so none gets over twice its own cost. */
static void add_cell(struct cpu_use *use, const struct spec_group *group,
                     const struct results_value *values)
{
    const double request_ns = values[1].real;
    const double work_ns = request_ns * values[2].real;
    if (values[2].real > 0) {
        use->request_ns_max =
            use->requests > 0 ? min_double(use->request_ns_max, 2 * request_ns) : 2 * request_ns;
        use->requests += values[2].real;
        use->work_ns += work_ns;
    }
    if (values[3].real > 0) {
        use->start_ns =
            use->start_ns > 0 ? min_double(use->start_ns, values[3].real) : values[3].real;
    }
    use->utilization = max_double(use->utilization, work_ns / max_double(values[4].real, 1) /
                                                        group->count / spec_cpus(group->program));
    use->client_ns = max_double(use->client_ns, work_ns / max_double(values[5].real, 1));
    use->latency_ns = max_double(use->latency_ns, values[6].real);
}

bool derived_costs_measure(struct results *results, struct plan *plan, const int64_t *cell_ids,
                           struct cpu_uses *uses, struct err *err)
{
    static const char sql[] =
        "SELECT max(r.verdict='fail'), " FIGURE(COMPUTATION_REQUEST_NAME) ", " //
        FIGURE(COMPUTATION_REQUESTS_NAME) ", 1.0*max(iif(c.figure='" COMPUTATION_RESTART_NAME
                                          "', c.value, 0)), "
                                          "avg(r.measured_ns), avg(r.offered), avg((SELECT "
                                          "total(value) FROM metric m WHERE "
                                          "m.run_id=r.run_id AND m.name='latency_p50_ns')) FROM "
                                          "run r CROSS JOIN computation c "
                                          "USING(run_id) WHERE r.cell_id=?1 AND c.group_name=?2 "
                                          "GROUP BY r.cell_id";
    *uses = (struct cpu_uses){
        .items = arena_alloc_array(&plan->arena, NODE_SET_MAX, sizeof(struct cpu_use))};
    bool is_fine = true;
    for (uint32_t i = 0; i < plan->cell_count && is_fine; i++) {
        for (struct spec_parts at = {.spec = &plan->cells[i].spec}; is_fine && next_group(&at);) {
            const char *group = at.part->program->group_name;
            struct results_cursor row =
                results_select(results, sql, cell_ids[i], at.part->name, err);
            while (results_next(&row)) {
                if (use_of(uses, group) == nullptr && uses->count < NODE_SET_MAX) {
                    uses->items[uses->count++].group = group;
                }
                if (use_of(uses, group) != nullptr) {
                    add_cell(use_of(uses, group), at.part, row.values);
                }
                uses->has_failure |= row.values[0].integer != 0;
            }
            is_fine = row.is_fine;
        }
    }
    return is_fine;
}

/* --------------------------------------------------------------------------------------- choice */

static double request_ns_of(const struct cpu_use *use)
{
    return use->requests > 0 ? min_double(use->work_ns / use->requests, use->request_ns_max) : 0;
}

/* An outage test sets its own deadlines. */
static bool matters(const struct run_spec *spec, const struct cpu_use *use, bool is_compared)
{
    const bool is_timed = is_compared || speed_has_question(spec);
    double latency_ns = is_compared ? use->latency_ns : (double)INT64_MAX;
    double start_ns = is_timed && spec->outage == nullptr ? NS_PER_S : (double)INT64_MAX;
    for (uint32_t i = 0; i < spec->threshold_count; i++) {
        const struct threshold *limit = &spec->thresholds[i].limit;
        const bool is_time = !limit->is_difference && limit->aggregation != THRESHOLD_RATE &&
                             limit->aggregation != THRESHOLD_COUNT && threshold_holds(limit, 0);
        if (is_time && limit->metric == THRESHOLD_LATENCY) {
            latency_ns = min_double(latency_ns, limit->value);
        } else if (is_time &&
                   (limit->metric == THRESHOLD_OUTAGE || limit->metric == THRESHOLD_RECOVERY)) {
            start_ns = min_double(start_ns, SHARE * limit->value);
        }
    }
    const bool is_busy =
        (is_timed && use->utilization >= SHARE) || use->client_ns >= SHARE * latency_ns;
    return (is_busy && use->work_ns >= 2 * NOISE_NS) ||
           use->start_ns >= max_double(start_ns, 2 * NOISE_NS);
}

/* `count` such times were measured. */
static bool exceeds(double ns, double other_ns, double factor, double count)
{
    return ns > factor * (other_ns + (NOISE_NS / max_double(count, 1)));
}

static bool is_slower(const struct cpu_use *one, const struct cpu_use *other, double factor)
{
    return exceeds(request_ns_of(one), request_ns_of(other), factor, one->requests) ||
           (other->start_ns > 0 && exceeds(one->start_ns, other->start_ns, factor, 1));
}

static int64_t round_ns(double ns, int64_t most_ns)
{
    const int64_t whole_ns = (int64_t)min_double(ns, (double)most_ns);
    int64_t unit = 1;
    while (whole_ns >= 100 * unit) {
        unit *= 10;
    }
    return min_i64((whole_ns + (unit / 2)) / unit * unit, most_ns);
}

/* A faster build keeps a baseline's lack of costs, which it would otherwise pay alone. */
static bool keeps_costs(const struct spec_program *program, const struct cpu_use *use,
                        const struct cpu_use *compared)
{
    if (compared != nullptr) {
        return !is_slower(use, compared, CHANGE_FACTOR) &&
               !(program->has_derived_costs && is_slower(compared, use, CHANGE_FACTOR));
    }
    const double request_ns = (double)program->cost_ns[COST_REQUEST];
    const struct cpu_use charged = {.requests = use->requests,
                                    .work_ns = request_ns * use->requests,
                                    .request_ns_max = request_ns,
                                    .start_ns = (double)program->cost_ns[COST_START] + 1};
    return program->has_derived_costs && !is_slower(use, &charged, STALE_FACTOR) &&
           !is_slower(&charged, use, STALE_FACTOR);
}

const char *derived_costs_choose(struct plan *plan, const struct cpu_uses *uses,
                                 const struct baseline *baseline)
{
    const struct run_spec *first = &plan->cells[0].spec;
    if (uses->has_failure && !spec_has_derived_costs(first)) {
        return "";
    }
    struct text setting;
    text_init(&setting);
    for (struct spec_parts at = {.spec = first}; next_group(&at);) {
        const struct spec_program *program = at.part->program;
        const struct cpu_use *use = use_of(uses, program->group_name);
        const struct cpu_use *compared =
            baseline != nullptr ? use_of(&baseline->uses, program->group_name) : nullptr;
        struct derived_cost cost = {program->group_name, program->cost_ns[COST_REQUEST],
                                    program->cost_ns[COST_START]};
        if (use != nullptr && !keeps_costs(program, use, compared)) {
            bool is_needed = false;
            for (uint32_t i = 0; i < plan->cell_count; i++) {
                is_needed |= matters(&plan->cells[i].spec, use, compared != nullptr);
            }
            cost.request_ns = is_needed ? round_ns(request_ns_of(use), SPEC_COST_NS_MAX) : 0;
            cost.start_ns = is_needed ? round_ns(use->start_ns, SPEC_START_NS_MAX) : 0;
        }
        derived_setting_add(&setting, cost);
    }
    return derived_setting_finish(&setting, &plan->arena);
}
