/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A container can use all CPUs of its machine, even with a quota. squall does not know their
 * number, and assumes as few as the quota needs, or one. A failed timing verdict is unknown if that
 * CPU was busy, or if a request that computes in parallel could have met its latency threshold. */
#include "analysis/doubt/interference.h"
#include "analysis/doubt/timing_claims.h"
#include "analysis/figures/threshold_data.h"
#include "analysis/run/usage_names.h"
#include "sim/base/units.h"
#include "sim/spec/cluster.h"
#include "sim/spec/cpu_quota.h"
#include "sim/spec/program.h"

#include <math.h>

/* More CPUs help only a program that pays for its work, and whose quota lets it use them. */
static bool could_use_more(const struct spec_program *program)
{
    return program->cpus == 0 && spec_has_cpu_costs(program) &&
           (program->cpu_quota_ns == 0 || program->cpu_quota_ns > CPU_QUOTA_PERIOD_NS);
}

/* Only measured time shows how a program divides a request between its threads. */
static bool could_use_more_briefly(const struct spec_program *program)
{
    const int64_t needed = (program->cpu_quota_ns + CPU_QUOTA_PERIOD_NS - 1) / CPU_QUOTA_PERIOD_NS;
    return program->measures_cpu &&
           (program->cpus == 0 || (spec_has_image(program) && program->cpus == needed));
}

static bool misses_by_cpu_time(const struct timing_doubt *doubt,
                               const struct speed_question *question,
                               const struct outcome_claim *claim)
{
    const struct threshold *limit =
        question->threshold != NULL ? &question->threshold->limit : NULL;
    return limit != NULL && limit->metric == THRESHOLD_LATENCY &&
           threshold_holds(limit, claim->value - (double)doubt->delay_ns);
}

/* group, the highest peak utilization of its CPU, the seed of that, whether it is in a hop, and the
 * mean utilization of that run, times the time per request */
static void take_peak(struct judging *judging, uint32_t cell, const struct results_row *row)
{
    const struct results_value *values = row->values;
    const struct run_spec *spec = judging->asked->cells[cell].spec;
    struct arena *arena = &judging->outcome->arena;
    const char *name = values[0].text;
    const struct spec_group *group = spec_find_part(spec, name);
    if (group == NULL || !spec_runs_programs(group)) {
        return;
    }
    const struct spec_program *program = spec_program_of(group);
    const double peak = fmin(values[1].real * group->host.cores, 1); /* it is their mean */
    struct timing_doubt doubt = {
        .found = {INTERFERENCE_UNKNOWN_CPUS, name, .seed = values[2].text},
        .is_reachable = interference_is_reachable(spec, group, values[3].integer != 0)};
    if (could_use_more(program) && peak >= USAGE_BUSY) {
        doubt.found.text = arena_printf(arena,
                                        "%s may use all CPUs of its machine, but squall "
                                        "assumed one, which was %.0f%% busy at its peak",
                                        judging_group(judging, name), 100 * peak);
    } else if (could_use_more_briefly(program)) {
        const double request_ns = values[4].real * group->host.cores * group->count;
        doubt.may_explain = misses_by_cpu_time;
        doubt.delay_ns = (int64_t)request_ns;
        doubt.found.text = arena_printf(arena,
                                        "%s computes for %.1f ms per request, and more CPUs "
                                        "than the assumed %u could shorten that",
                                        judging_group(judging, name), request_ns / NS_PER_MS,
                                        (unsigned)spec_cpus(program));
    }
    if (doubt.found.text != NULL && timing_claims_doubt_failures(judging, cell, &doubt)) {
        judging_interference(judging, cell, &doubt.found);
    }
}

void judge_unknown_cpus(struct judging *judging, uint32_t cell)
{
    judging_ask_cell(
        judging,
        arena_printf(&judging->outcome->arena,
                     "SELECT c.group_name, 1.0*max(c.value), c.seed, " INTERFERENCE_SQL_IS_IN_HOP
                     ", 1.0*coalesce(c.request_ns*(SELECT value FROM metric WHERE run_id=c.run_id "
                     "AND name='" USAGE_MEAN "'||c.group_name||' CPU'), 0) FROM (SELECT r.run_id, "
                     "r.seed, m.value, (r.sim_ns-%lld)/r.offered AS request_ns, substr(m.name, "
                     "length('" USAGE_PEAK "')+1, length(m.name)-length('" USAGE_PEAK " CPU')) AS "
                     "group_name FROM run r CROSS JOIN metric m USING(run_id) WHERE r.cell_id=?1 "
                     "AND m.name GLOB '" USAGE_PEAK "* CPU') c GROUP BY 1 ORDER BY 1",
                     (long long)judging->asked->cells[cell].spec->warmup_ns),
        cell, take_peak);
}
