/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The lines about replicas and failovers under "Tested". */
#include "analysis/doubt/tested_part.h"
#include "analysis/doubt/interference.h"
#include "analysis/run/judge_replicas.h"
#include "sim/base/order.h"
#include "sim/base/units.h"
#include "sim/spec/replicas.h"

struct total {
    long long count;
    long long sum;
    int64_t most;
};

/* Of the metrics with this prefix, in all runs. */
static struct total total_of(struct judging *judging, const char *prefix)
{
    struct total total = {0};
    struct query_rows row =
        query_select(judging->query, OUTCOME_WHOLE,
                     "SELECT r.cell_id, count(*), CAST(total(m.value) AS INTEGER), "
                     "CAST(max(m.value) AS INTEGER) FROM run r CROSS JOIN metric m ON "
                     "m.run_id=r.run_id AND m.name GLOB '%s*' GROUP BY 1",
                     prefix);
    while (query_next(&row)) {
        total.count += row.values[1].integer;
        total.sum += row.values[2].integer;
        total.most = max_i64(total.most, row.values[3].integer);
    }
    return total;
}

/* squall polls, so these times are upper bounds. */
static const char *round_up(struct arena *arena, int64_t ns)
{
    const int64_t step_ns = ns > 10 * NS_PER_S ? NS_PER_S : NS_PER_S / 10;
    char text[UNITS_BYTES];
    return arena_strdup(
        arena, units_format_duration((ns + step_ns - 1) / step_ns * step_ns, text, sizeof(text)));
}

static void describe_copies(struct testing *testing)
{
    const struct total complete = total_of(testing->judging, REPLICAS_METRIC_COMPLETE);
    if (complete.count == 0) {
        return;
    }
    const int64_t lag_ns = total_of(testing->judging, REPLICAS_METRIC_LAG).most;
    const char *when =
        lag_ns == 0 ? "at the first reads"
                    : arena_printf(testing->arena, "within %s", round_up(testing->arena, lag_ns));
    judging_observation(testing->judging, "replicas",
                        arena_printf(testing->arena, "%lld %s complete %s after the load",
                                     complete.sum, complete.sum == 1 ? "copy was" : "copies were",
                                     when));
}

static void describe_failovers(struct testing *testing)
{
    struct judging *judging = testing->judging;
    const struct total done = total_of(judging, FAILOVER_METRIC_DONE);
    if (done.sum > 0) {
        const long long unwritten = done.sum - total_of(judging, FAILOVER_METRIC_WRITTEN).sum;
        const char *text =
            arena_printf(testing->arena, "%lld dead leader%s replaced within %s", done.sum,
                         done.sum == 1 ? " was" : "s were",
                         round_up(testing->arena, total_of(judging, FAILOVER_METRIC_LONGEST).most));
        judging_observation(judging, "failover",
                            unwritten == 0
                                ? text
                                : arena_printf(testing->arena,
                                               "%s; %lld left too few copies for a write", text,
                                               unwritten));
    } else if (done.count == 0 && total_of(judging, FAILOVER_METRIC_LEFT).count > 0) {
        judging_observation(
            judging, "failover",
            arena_printf(testing->arena,
                         "no leader stayed down; the seeds %d, %d and so on test that",
                         SPEC_FAILOVER_SEED, SPEC_FAILOVER_SEED + SPEC_FAILOVER_PERIOD));
    }
}

/* Sums over the passing runs would distract from a failure. */
void testing_describe_replicas(struct testing *testing)
{
    if (spec_has_programs(testing->judging->asked->cells[0].spec) &&
        outcome_is_clean(testing->judging->outcome)) {
        describe_copies(testing);
        describe_failovers(testing);
    }
}
