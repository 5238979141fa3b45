/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The version that made a run decides where its facts come from. From 0.8.0 on, they are metrics,
 * and the run's messages are never searched. Older runs have only messages (facts_stored.c).
 *
 * Example: a plugin's message happens to begin with "not evaluated: ". A run of 0.8.0 has no metric
 * for that, so its check does not count as lacking evidence. */
#include "analysis/results/facts.h"

#include <stdio.h>

static bool take_value(void *context, const struct results_row *row)
{
    size_t *value = context;
    *value = row->values[0].integer > 0 ? (size_t)row->values[0].integer : 0;
    return false;
}

bool facts_read(struct results *results, struct fact_key key, size_t *value, struct err *err)
{
    static const char older[] =
        "SELECT count(*) FROM main.run JOIN main.cell USING(cell_id) JOIN build USING(build_id) "
        "WHERE run_id=CAST(?1 AS INTEGER) AND version GLOB '0.[0-7].*'";
    static const char metric[] =
        "SELECT CAST(value AS INTEGER) FROM metric WHERE run_id=CAST(?1 AS INTEGER) AND name=?2";
    size_t older_runs = 0;
    *value = 0;
    if (!results_query_id(results, older, key.run_id, take_value, &older_runs, err)) {
        return false;
    }
    const bool is_older = older_runs > 0;
    char id[24];
    char name[RESULT_METRIC_SIZE];
    (void)snprintf(id, sizeof(id), "%lld", (long long)key.run_id);
    const char *const parameters[] = {id, is_older ? key.subject
                                                   : fact_name(key.fact, key.subject, name)};
    return results_query(results, is_older ? facts_stored_sql(key.fact) : metric, parameters, 2,
                         take_value, value, err);
}
