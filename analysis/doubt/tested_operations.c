/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The line "operations" under "Tested": how often the runs of a search had each operation
 * (sim/spec/operations.h), and how often with a fault inside. */
#include "analysis/doubt/interference.h"
#include "analysis/doubt/tested_part.h"
#include "sim/spec/operations.h"

struct tally {
    const char *name;
    long long count;
    long long hit_count; /* negative: squall does not see when the operation begins */
    long long ok_count;  /* negative: it is no command */
};

/* The operations of the store come before the actions. */
static void sum_cells(struct judging *judging, struct vec *tallies)
{
    struct query_rows row = query_select(
        judging->query, OUTCOME_WHOLE,
        "SELECT r.cell_id, substr(m.name, %zu) AS operation, CAST(total(m.value) AS INTEGER), "
        "CAST(coalesce(sum(h.value), -1) AS INTEGER), CAST(coalesce(sum(k.value), -1) AS INTEGER) "
        "FROM run r CROSS JOIN metric m ON "
        "m.run_id=r.run_id AND m.name GLOB '" OPERATION_METRIC_ALL "*' LEFT JOIN metric h ON "
        "h.run_id=r.run_id AND h.name='" OPERATION_METRIC_HIT "'||substr(m.name, %zu) "
        "LEFT JOIN metric k ON k.run_id=r.run_id AND k.name='" OPERATION_METRIC_OK
        "'||substr(m.name, %zu) "
        "GROUP BY 1, 2 ORDER BY operation GLOB '" OPERATION_COMMAND "*', 2",
        sizeof(OPERATION_METRIC_ALL), sizeof(OPERATION_METRIC_ALL), sizeof(OPERATION_METRIC_ALL));
    while (query_next(&row)) {
        struct tally *tally = tallies->count > 0 ? vec_at(tallies, tallies->count - 1) : NULL;
        if (tally == NULL || strcmp(tally->name, row.values[1].text) != 0) {
            tally = vec_push(tallies);
            *tally = (struct tally){.name = query_text(judging->query, row.values[1].text)};
        }
        tally->count += row.values[2].integer;
        tally->hit_count += row.values[3].integer;
        tally->ok_count += row.values[4].integer;
    }
}

void testing_describe_operations(struct testing *testing)
{
    struct arena *arena = testing->arena;
    const char *seen = "";
    const char *missing = "";
    const char *legend = " with a fault inside";
    struct vec tallies;
    vec_init(&tallies, sizeof(struct tally), UINT32_MAX);
    sum_cells(testing->judging, &tallies);
    for (uint32_t i = 0; i < tallies.count; i++) {
        const struct tally *tally = vec_at(&tallies, i);
        if (tally->count == 0) {
            missing = arena_printf(arena, "%s%s%s", missing,
                                   *missing == '\0' ? "never happened: " : ", ", tally->name);
            continue;
        }
        seen = arena_printf(arena, "%s%s%s %lld time%s", seen, *seen == '\0' ? "" : ", ",
                            tally->name, tally->count, tally->count == 1 ? "" : "s");
        if (tally->ok_count == 0) {
            seen = arena_printf(arena, "%s (it never succeeded: see --program-log)", seen);
        } else if (tally->hit_count >= 0) {
            seen = arena_printf(arena, "%s (%lld%s)", seen, tally->hit_count, legend);
            legend = " with one";
        }
    }
    if (tallies.count > 0) {
        judging_observation(testing->judging, "operations",
                            arena_printf(arena, "%s%s%s", seen,
                                         *seen != '\0' && *missing != '\0' ? "; " : "", missing));
    }
    vec_release(&tallies);
}
