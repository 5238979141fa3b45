/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Restricts queries to a selection of seeds. SQLite resolves temporary tables first, so a temporary
 * view `run` and temporary tables hist, probe and check_count shadow those of the file. Queries
 * then see only the selected seeds, without any change. The tables are summed from the per-run
 * contributions (share.h) by the code that sums a campaign. The file's views (v_...) still see all
 * runs. */
#include "analysis/results/store.h"
#include "analysis/results/recount.h"
#include "analysis/results/sums.h"
#include "sim/base/base.h"

static const char make_sql[] =
    "CREATE TEMP TABLE chosen(seed TEXT PRIMARY KEY) WITHOUT ROWID;"
    "CREATE TEMP TABLE hist AS SELECT * FROM main.hist LIMIT 0;"
    "CREATE UNIQUE INDEX temp.hist_key ON hist(cell_id,metric,phase,lo);"
    "CREATE TEMP TABLE probe AS SELECT * FROM main.probe LIMIT 0;"
    "CREATE UNIQUE INDEX temp.probe_key ON probe(cell_id,name);"
    "CREATE TEMP TABLE check_count AS SELECT * FROM main.check_count LIMIT 0;"
    "CREATE UNIQUE INDEX temp.check_count_key ON check_count(cell_id,name);";
static const char hide_sql[] =
    "CREATE TEMP VIEW run AS SELECT * FROM main.run WHERE seed IN (SELECT seed FROM temp.chosen);";
static const char drop_sql[] =
    "DROP VIEW IF EXISTS temp.run; DROP TABLE IF EXISTS temp.chosen; DROP TABLE IF EXISTS "
    "temp.hist; DROP TABLE IF EXISTS temp.probe; DROP TABLE IF EXISTS temp.check_count;";

/* ---------------------------------------------------------------------------------------- seeds */

static bool keep_seeds(struct results *results, const struct vec *seeds, struct err *err)
{
    bool is_fine = true;
    for (uint32_t i = 0; i < seeds->count && is_fine; i++) {
        char hex[19];
        const struct store_value row[] = {
            as_text(store_hex(*(const uint64_t *)vec_at(seeds, i), hex))};
        is_fine = store_put(results, "INSERT INTO temp.chosen(seed) VALUES(?1)", row,
                            ARRAY_COUNT(row), err);
    }
    return is_fine;
}

/* ----------------------------------------------------------------------------------------- sums */

/* Latencies and probes of runs without a share are known for their whole cells only. */
static bool add_vague(struct results *results, struct err *err)
{
    return store_execute(results,
                         "INSERT OR REPLACE INTO temp.hist SELECT * FROM main.hist;"
                         "INSERT OR REPLACE INTO temp.probe SELECT * FROM main.probe;",
                         "read", err);
}

static bool sum_up(struct results *results, struct results_choice *choice, struct err *err)
{
    const struct recount_options all = {
        .where = "r.seed IN (SELECT seed FROM temp.chosen)",
    };
    return recount_add(results, &all, &choice->vague, err) && sums_flush(results, err) &&
           (choice->vague == 0 || add_vague(results, err));
}

/* --------------------------------------------------------------------------------------- public */

bool results_choose(struct results *results, bool (*is_chosen)(const void *context, uint64_t seed),
                    const void *context, struct results_choice *choice, struct err *err)
{
    ASSERT(is_chosen != NULL);
    ASSERT(!results->is_choosing);
    struct vec seeds; /* uint64_t: all, then the chosen ones */
    *choice = (struct results_choice){0};
    vec_init(&seeds, sizeof(uint64_t), UINT32_MAX);
    bool is_fine = results_seeds(results, "main.run", &seeds, err);
    choice->there = seeds.count;
    for (uint32_t i = 0; i < seeds.count; i++) {
        const uint64_t seed = *(const uint64_t *)vec_at(&seeds, i);
        if (is_chosen(context, seed)) {
            *(uint64_t *)vec_at(&seeds, (uint32_t)choice->chosen++) = seed;
        }
    }
    seeds.count = (uint32_t)choice->chosen;
    if (is_fine && choice->chosen < choice->there) {
        results->is_choosing = true;
        is_fine = store_execute(results, make_sql, "read", err) &&
                  keep_seeds(results, &seeds, err) && sum_up(results, choice, err) &&
                  store_execute(results, hide_sql, "read", err);
        results->is_choosing = false;
    }
    vec_release(&seeds);
    return is_fine;
}

bool results_choose_all(struct results *results, struct err *err)
{
    return store_execute(results, drop_sql, "read", err);
}
