/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/results/recording_rows.h"

#include "analysis/results/store.h"

#include <inttypes.h>
#include <stdio.h>

bool recording_rows_add(struct results *results, int64_t run_id, const struct vec *bytes,
                        struct err *err)
{
    const struct store_value row[] = {as_integer(run_id), {.type = STORE_BLOB, .bytes = bytes}};
    return store_put(results, "INSERT OR IGNORE INTO run_recording VALUES(?1,?2)", row,
                     ARRAY_COUNT(row), err);
}

static bool take_bytes(struct results *, void *context, sqlite3_stmt *row, struct err *)
{
    const void *bytes = sqlite3_column_blob(row, 0);
    vec_append_all(context, bytes, (uint32_t)sqlite3_column_bytes(row, 0));
    return true;
}

bool recording_rows_read(struct results *results, int64_t run_id, struct vec *bytes,
                         struct err *err)
{
    vec_clear(bytes);
    return store_walk(results, "SELECT recording FROM run_recording WHERE run_id=?1", run_id,
                      take_bytes, bytes, err);
}

bool recording_rows_have(struct results *results, int64_t run_id)
{
    char sql[128];
    int64_t count = 0;
    (void)snprintf(sql, sizeof(sql),
                   "SELECT count(*) FROM run_recording WHERE length(recording)>0 AND "
                   "run_id=%" PRId64,
                   run_id);
    return store_integer(results, sql, &count, NULL) && count > 0;
}
