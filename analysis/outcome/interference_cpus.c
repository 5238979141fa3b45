/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * On Docker, a service without a CPU limit can use all CPUs of its machine. squall does not know
 * their number, and assumes one. A failed timing verdict is unknown if that CPU was busy. */
#include "analysis/outcome/interference.h"

#include "analysis/outcome/feedback_table.h"
#include "analysis/outcome/timing_claims.h"
#include "analysis/run/usage_names.h"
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

/* group, the highest peak utilization of its CPU, the seed of that, whether it is in a hop */
static void take_peak(struct judging *judging, uint32_t cell, const struct results_row *row)
{
    const struct results_value *values = row->values;
    const struct run_spec *spec = judging->asked->cells[cell].spec;
    const char *name = values[0].text;
    const struct spec_group *group = spec_find_part(spec, name);
    if (group == NULL || !spec_runs_programs(group) || !could_use_more(spec_program_of(group))) {
        return;
    }
    const double peak = fmin(values[1].real * group->host.cores, 1); /* it is their mean */
    if (peak < FEEDBACK_BUSY) {
        return;
    }
    const struct timing_doubt doubt = {
        .text = arena_printf(&judging->outcome->arena,
                             "the group '%s' may use all CPUs of its machine, but squall assumed "
                             "one, which was %.0f%% busy at its peak",
                             name, 100 * peak),
        .is_reachable = interference_is_reachable(spec, group, values[3].integer != 0),
        .is_accepted =
            spec_accepts(spec, interference_row_of(INTERFERENCE_UNKNOWN_CPUS)->word, name)};
    if (timing_claims_doubt_failures(judging, cell, &doubt)) {
        judging_interference(judging, cell,
                             &(struct interference){.kind = INTERFERENCE_UNKNOWN_CPUS,
                                                    .subject = name,
                                                    .text = doubt.text,
                                                    .seed = values[2].text});
    }
}

void judge_unknown_cpus(struct judging *judging)
{
    for (uint32_t i = 0; i < judging->asked->cell_count; i++) {
        if (interference_has_cpu_costs(judging->asked->cells[i].spec) &&
            timing_claims_may_be_withdrawn(judging, i)) {
            judging_ask_cell(
                judging,
                "SELECT c.group_name, 1.0*max(c.value), c.seed, " INTERFERENCE_SQL_IS_IN_HOP
                " FROM (SELECT r.run_id, r.seed, m.value, substr(m.name, length('" USAGE_PEAK
                "')+1, length(m.name)-length('" USAGE_PEAK " CPU')) AS group_name FROM run r "
                "CROSS JOIN metric m USING(run_id) WHERE r.cell_id=?1 AND m.name GLOB '" USAGE_PEAK
                "* CPU') c GROUP BY 1 ORDER BY 1",
                i, take_peak);
        }
    }
}
