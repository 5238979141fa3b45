/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Experiments: axes, curves and single figures. */
#include "analysis/results/results.h"
#include "analysis/results/store.h"
#include "analysis/results/write_plan.h"
#include "sim/base/base.h"

#include <math.h>

static bool add_experiment_axis(struct results *results, const char *kind, uint32_t index,
                                const struct results_axis *axis, struct err *err)
{
    const struct store_value row[] = {as_text(kind), as_integer(index), as_text(axis->name),
                                      as_text(axis->path), as_text(axis->unit)};
    bool is_fine = store_put(results, "INSERT INTO experiment_axis VALUES(?1,?2,?3,?4,?5)", row,
                             ARRAY_COUNT(row), err);
    for (uint32_t i = 0; i < axis->count && is_fine; i++) {
        const struct store_value point[] = {as_text(kind), as_integer(index), as_integer(i),
                                            as_text(axis->values[i]), as_real(axis->numbers[i])};
        is_fine = store_put(results, "INSERT INTO experiment_point VALUES(?1,?2,?3,?4,?5)", point,
                            ARRAY_COUNT(point), err);
    }
    return is_fine;
}

static struct store_value as_finite(double value)
{
    return as_real(isfinite(value) ? value : (double)NAN);
}

static bool add_experiment_value(struct results *results, const char *kind, uint32_t ord,
                                 const struct results_point *point, struct err *err)
{
    const struct store_value row[] = {
        as_text(kind),          as_text(point->series),
        as_integer(ord),        as_finite(point->x),
        as_finite(point->y),    as_finite(point->low),
        as_finite(point->high), as_text(point->note == NULL ? "" : point->note)};
    return store_put(results, "INSERT INTO experiment_value VALUES(?1,?2,?3,?4,?5,?6,?7,?8)", row,
                     ARRAY_COUNT(row), err);
}

static bool replace_experiment(struct results *results, const struct results_experiment *experiment,
                               struct err *err)
{
    char sql[96];
    snprintf(sql, sizeof(sql), "DELETE FROM experiment WHERE kind='%s'", experiment->kind);
    if (!store_begin(results, err) || !store_delete(results, sql, err)) {
        return false;
    }
    const struct store_value row[] = {
        as_text(experiment->kind), as_integer(experiment->scenario_id),
        as_integer(experiment->build_id), as_count(experiment->seeds), as_text(experiment->theory)};
    return store_put(results, "INSERT INTO experiment VALUES(?1,?2,?3,?4,?5)", row,
                     ARRAY_COUNT(row), err);
}

bool results_set_experiment(struct results *results, const struct results_experiment *experiment,
                            struct err *err)
{
    ASSERT(experiment->kind != NULL);
    ASSERT(experiment->theory != NULL);
    bool is_fine = replace_experiment(results, experiment, err) && write_no_outcome(results, err);
    for (uint32_t i = 0; i < experiment->axis_count && is_fine; i++) {
        is_fine = add_experiment_axis(results, experiment->kind, i, &experiment->axes[i], err);
    }
    uint32_t ord = 0;
    for (uint32_t i = 0; i < experiment->point_count && is_fine; i++) {
        is_fine =
            add_experiment_value(results, experiment->kind, ord++, &experiment->points[i], err);
    }
    return is_fine;
}
