/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The story around a violation, a row for each event. */
#include "analysis/results/results.h"
#include "analysis/results/store.h"

bool results_set_story(struct results *results, int64_t run_id, const struct vec *moments,
                       struct err *err)
{
    const struct store_value run = as_integer(run_id);
    bool is_fine = moments->count == 0 ||
                   store_put(results, "DELETE FROM story WHERE run_id=?1", &run, 1, err);
    for (uint32_t i = 0; i < moments->count && is_fine; i++) {
        const struct result_moment *moment = vec_at(moments, i);
        const struct store_value row[] = {
            as_integer(run_id),
            as_integer(i),
            as_text(moment->kind),
            as_integer(moment->start_ns),
            as_optional(moment->end_ns == INT64_MAX ? -1 : moment->end_ns),
            as_text(moment->who),
            as_text(moment->whom),
            as_integer(moment->is_marked),
            as_text(moment->text)};
        is_fine = store_put(
            results, "INSERT INTO story VALUES(?1,?2,?3,?4,?5,?6,?7,?8,?9) ON CONFLICT DO NOTHING",
            row, ARRAY_COUNT(row), err);
    }
    return is_fine;
}

static bool on_moment(void *context, const struct results_row *row)
{
    struct vec *moments = context;
    const struct results_value *values = row->values;
    struct result_moment *moment = vec_push(moments);
    result_copy_text(moment->kind, sizeof(moment->kind), values[0].text);
    moment->start_ns = values[1].integer;
    moment->end_ns = values[2].type == RESULTS_NULL ? INT64_MAX : values[2].integer;
    result_copy_text(moment->who, sizeof(moment->who), values[3].text);
    result_copy_text(moment->whom, sizeof(moment->whom), values[4].text);
    moment->is_marked = values[5].integer != 0;
    result_copy_text(moment->text, sizeof(moment->text), values[6].text);
    return moments->count < RESULT_MOMENTS_MAX;
}

bool results_read_story(struct results *results, int64_t run_id, struct vec *moments,
                        struct err *err)
{
    vec_clear(moments);
    return results_query_id(
        results,
        "SELECT kind, start_ns, end_ns, who, whom, marked, text FROM story WHERE "
        "run_id=CAST(?1 AS INTEGER) ORDER BY ord",
        run_id, on_moment, moments, err);
}

bool results_has_story(struct results *results, int64_t run_id)
{
    struct vec moments;
    vec_init(&moments, sizeof(struct result_moment), RESULT_MOMENTS_MAX);
    const bool has = results_read_story(results, run_id, &moments, NULL) && moments.count > 0;
    vec_release(&moments);
    return has;
}
