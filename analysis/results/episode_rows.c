/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/results/episode_rows.h"

#include "analysis/results/store.h"

#include <inttypes.h>
#include <stdio.h>

bool episode_rows_add(struct results *results, const struct episode_row *row, struct err *err)
{
    const struct store_value values[] = {as_integer((int64_t)row->system),
                                         as_integer((int64_t)row->key),
                                         as_text(row->build),
                                         {.type = STORE_BLOB, .bytes = &row->bytes}};
    return store_put(results, "REPLACE INTO episode_record VALUES(?1,?2,?3,?4)", values,
                     ARRAY_COUNT(values), err);
}

static bool take_row(struct results *, void *context, sqlite3_stmt *row, struct err *)
{
    const struct episode_rows_reader *reader = context;
    const void *bytes = sqlite3_column_blob(row, 1);
    struct episode_row taken = {.key = (uint64_t)sqlite3_column_int64(row, 0),
                                .build = (const char *)sqlite3_column_text(row, 2)};
    vec_init(&taken.bytes, 1, UINT32_MAX);
    vec_append_all(&taken.bytes, bytes, (uint32_t)sqlite3_column_bytes(row, 1));
    reader->take(reader->context, &taken);
    vec_release(&taken.bytes);
    return true;
}

bool episode_rows_read(struct results *results, uint64_t system, struct episode_rows_reader reader,
                       struct err *err)
{
    return store_walk(results, "SELECT key, record, build FROM episode_record WHERE system=?1",
                      (int64_t)system, take_row, &reader, err);
}

bool episode_rows_find(struct results *results, uint64_t key, uint64_t *system, struct err *err)
{
    char sql[128];
    (void)snprintf(sql, sizeof(sql),
                   "SELECT system FROM episode_record WHERE key=%" PRId64 " ORDER BY rowid DESC",
                   (int64_t)key);
    return store_integer(results, sql, (int64_t *)system, err);
}

bool episode_rows_drop(struct results *results, uint64_t system, struct err *err)
{
    const struct store_value value = as_integer((int64_t)system);
    return store_put(results, "DELETE FROM episode_record WHERE system=?1", &value, 1, err);
}

bool episode_rows_set_build(struct results *results, uint64_t system, const char *build,
                            struct err *err)
{
    const struct store_value values[] = {as_integer((int64_t)system), as_text(build)};
    return store_put(results, "UPDATE episode_record SET build=?2 WHERE system=?1", values,
                     ARRAY_COUNT(values), err);
}

bool episode_rows_merge(struct results *results, struct err *err)
{
    return store_execute(results,
                         "REPLACE INTO main.episode_record SELECT * FROM other.episode_record",
                         "write", err);
}
