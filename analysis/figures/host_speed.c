/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/figures/host_speed.h"

#include "analysis/figures/loading.h"
#include "sim/base/units.h"
#include "sim/spec/computation.h"
#include "sim/spec/program.h"

#define FIGURE(name) "iif(c.figure='" name "', c.value, NULL)"

#define OF_CELL                                                                                    \
    " FROM run r CROSS JOIN computation c USING(run_id) WHERE r.cell_id=CAST(?1 AS INTEGER)"

bool host_speed_load(struct results *results, int64_t cell_id, struct host_speed *speed,
                     struct err *err)
{
    static const char sql[] =
        "SELECT count(DISTINCT machine), max(machine), avg(ns), 1.0*min(ns), 1.0*max(ns), "
        "avg(spread)/1000 FROM (SELECT " FIGURE(COMPUTATION_MACHINE) " machine, " //
        FIGURE(COMPUTATION_REFERENCE) " ns, " FIGURE(COMPUTATION_SPREAD) " spread" OF_CELL ")";
    *speed = (struct host_speed){0};
    struct results_cursor row = results_select(results, sql, cell_id, NULL, err);
    while (results_next(&row)) {
        const struct results_value *values = row.values;
        *speed = (struct host_speed){values[0].integer, values[1].integer, values[2].real,
                                     values[3].real,    values[4].real,    values[5].real};
    }
    return row.is_fine;
}

static void load_charged(struct loading *loading, uint32_t cell)
{
    struct vec groups;
    vec_init(&groups, sizeof(struct charged_group), UINT32_MAX);
    struct query_rows row =
        query_select(loading->query, cell,
                     "SELECT c.group_name, avg(c.value)" OF_CELL
                     " AND c.figure='" COMPUTATION_CHARGED "' GROUP BY 1 ORDER BY 1");
    while (query_next(&row)) {
        const struct charged_group group = {query_text(loading->query, row.values[0].text),
                                            row.values[1].real / NS_PER_S};
        vec_append(&groups, &group);
    }
    loading->cells[cell].charged_count = groups.count;
    loading->cells[cell].charged = arena_memdup(&loading->outcome->arena, groups.items,
                                                groups.count * sizeof(struct charged_group));
    vec_release(&groups);
}

void load_host_speeds(struct loading *loading)
{
    for (uint32_t i = 0; i < loading->asked->cell_count && loading->query->is_fine; i++) {
        const struct asked_cell *asked = &loading->asked->cells[i];
        struct host_speed *speed = &loading->cells[i].host;
        if (spec_measures_cpu(asked->spec)) {
            loading->query->is_fine =
                host_speed_load(loading->query->results, asked->id, speed, loading->query->err);
        }
        if (speed->machines > 0) {
            load_charged(loading, i);
        }
    }
}
