/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/results/boot_rows.h"

#include "analysis/results/store.h"
#include "sim/base/text.h"

#include <stdlib.h>

const struct boot_figure boot_figure_runs = {"0", "1"};

bool boot_rows_add(struct results *results, int64_t run_id, uint64_t boot_seed, struct err *err)
{
    char hex[19];
    const struct store_value row[] = {as_integer(run_id), as_text(store_hex(boot_seed, hex))};
    return store_put(results, "REPLACE INTO run_boot VALUES(?1,?2)", row, ARRAY_COUNT(row), err);
}

uint64_t boot_rows_read(const struct results_value *value)
{
    return value->type == RESULTS_NULL ? BOOT_UNSHARED : strtoull(value->text, NULL, 16);
}

static bool take_run(void *context, const struct results_row *row)
{
    const struct results_value *values = row->values;
    if (values[0].type == RESULTS_NULL) {
        return false; /* no other run of the cell has a row either */
    }
    if (values[2].real > 0) {
        boot_sample_add(context, boot_rows_read(&values[0]), values[1].real, values[2].real);
    }
    return true;
}

bool boot_rows_load(struct results *results, int64_t cell_id, const struct boot_figure *figure,
                    struct boot_sample *sample, struct err *err)
{
    struct text sql;
    text_init(&sql);
    text_printf(&sql,
                "SELECT " BOOT_ROWS_OF_RUN ", %s, %s FROM run r "
                "WHERE r.cell_id=CAST(?1 AS INTEGER) ORDER BY r.seed",
                figure->part, figure->whole);
    const bool is_fine = results_query_id(results, text_of(&sql), cell_id, take_run, sample, err);
    text_release(&sql);
    return is_fine;
}

bool boot_rows_regroup(struct results *results, int64_t cell_id, const struct boot_figure *figure,
                       struct share *share, struct err *err)
{
    struct boot_sample sample;
    boot_sample_init(&sample);
    const bool is_fine = boot_rows_load(results, cell_id, figure, &sample, err);
    if (boot_sample_is_shared(&sample)) {
        *share = boot_sample_share(&sample);
    }
    boot_sample_release(&sample);
    return is_fine;
}
