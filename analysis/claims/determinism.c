/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A row of `recheck` has the shard that made the second run. Without a shard, the two runs had
 * equal conditions. */
#include "analysis/claims/determinism.h"

#include "analysis/figures/replay_commands.h"
#include "analysis/results/input_rows.h"
#include "analysis/results/software_rows.h"

/* Two shards may have used different cores. Programs can notice that if they reach the real cpuid.
 * Bit 62 of the CPU's features is VIRTUAL_CPU. */
#define OTHER_CORE                                                                                 \
    "(SELECT 'possibly the CPU core, which cpuid reveals' FROM run_input u JOIN input i "          \
    "USING(set_id) WHERE a.shard_id<>k.shard_id AND u.run_id=r.run_id AND "                        \
    "i.path='" INPUT_CPU_FEATURES                                                                  \
    "' AND (i.state>>62=0 OR EXISTS (SELECT 1 FROM shard_host h WHERE "                            \
    "h.shard_id=k.shard_id AND h.version GLOB '*" HOST_CPU_UNTRAPPED "')))"

/* The runs with another digest. `conditions` names what differs between the hosts, or is NULL. */
#define DIFFERING_RUNS                                                                             \
    "(SELECT r.cell_id, r.run_id, r.seed, r.events, ifnull((SELECT group_concat(name, ', ') FROM " \
    "shard_host x JOIN shard_host y USING(name) WHERE x.shard_id=a.shard_id AND "                  \
    "y.shard_id=k.shard_id AND x.version<>y.version), " OTHER_CORE ") AS conditions FROM recheck " \
    "a CROSS JOIN run r USING(run_id) LEFT JOIN run_cost k USING(run_id) WHERE "                   \
    "a.trace_hash<>r.trace_hash)"

/* Runs that gave another digest when they were done again, in this campaign or an earlier one. */
static void claim_determinism(struct judging *judging)
{
    struct outcome *outcome = judging->outcome;
    int64_t repeated = 0;
    struct query_rows row =
        query_select(judging->query, OUTCOME_WHOLE,
                     "SELECT cell_id, seed FROM " DIFFERING_RUNS
                     " WHERE conditions IS NULL GROUP BY run_id ORDER BY events, seed");
    while (query_next(&row)) {
        if (outcome->nondeterministic++ == 0) { /* the shortest run */
            outcome->nondeterministic_seed = query_text(judging->query, row.values[1].text);
            outcome->nondeterministic_cell = row.cell;
        }
    }
    judging->query->is_fine =
        judging->query->is_fine &&
        results_query_integer(judging->query->results,
                              "SELECT count(DISTINCT run_id) FROM recheck JOIN run USING(run_id)",
                              0, &repeated, judging->query->err);
    const bool is_bad = outcome->nondeterministic > 0;
    judging_claim(
        judging,
        (struct outcome_claim){
            .kind = OUTCOME_DETERMINISM,
            .cell = OUTCOME_WHOLE,
            .topic = "determinism",
            .name = "one seed, one digest",
            .observed =
                is_bad ? arena_printf(&outcome->arena, "%lld %s a different digest when rerun",
                                      (long long)outcome->nondeterministic,
                                      outcome->nondeterministic == 1 ? "run gave" : "runs gave")
                       : arena_printf(&outcome->arena, "%lld %s repeated", (long long)repeated,
                                      repeated == 1 ? "run was" : "runs were"),
            .status = is_bad ? EXIT_NONDETERMINISM : EXIT_HELD,
            .is_open = repeated == 0,
            .replay = is_bad ? query_replay(judging->query, outcome->nondeterministic_cell,
                                            outcome->nondeterministic_seed)
                             : "",
        });
}

/* cell, number of runs, and the seed and conditions of the shortest one */
static void claim_unexplained(struct judging *judging, uint32_t cell, const struct results_row *row)
{
    const struct results_value *values = row->values;
    judging_claim(
        judging,
        (struct outcome_claim){
            .kind = OUTCOME_DETERMINISM,
            .cell = cell,
            .topic = "determinism",
            .name = "one seed, one digest on all machines",
            .observed = arena_printf(&judging->outcome->arena,
                                     "%lld %s another digest in other merged results, for an "
                                     "unknown cause (seed %s; these conditions differ: %s)",
                                     (long long)values[1].integer,
                                     values[1].integer == 1 ? "run has" : "runs have",
                                     values[2].text, values[3].text),
            .status = EXIT_UNKNOWN,
            .replay =
                query_replay(judging->query, cell, query_text(judging->query, values[2].text)),
        });
}

void determinism_judge(struct judging *judging)
{
    claim_determinism(judging);
    judging_ask(
        judging,
        "SELECT cell_id, count(DISTINCT run_id), seed, conditions, min(events) FROM " DIFFERING_RUNS
        " WHERE conditions IS NOT NULL GROUP BY cell_id",
        claim_unexplained);
}
