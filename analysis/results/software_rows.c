/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A package is stored for a path and its contents, so it stays true after an upgrade, and when
 * results of several machines are merged. */
#include "analysis/results/software_rows.h"

#include "analysis/results/store.h"

bool software_rows_set_input(struct results *results, const struct software_input *input,
                             struct err *err)
{
    const struct software_file *file = &input->file;
    const struct store_value row[] = {as_text(input->path),   as_integer(input->state),
                                      as_text(input->kind),   as_text(file->real_path),
                                      as_text(file->package), as_text(file->version)};
    return store_put(results, "REPLACE INTO input_package VALUES(?1,?2,?3,?4,?5,?6)", row,
                     ARRAY_COUNT(row), err);
}

bool software_rows_set_programs(struct results *results, int64_t cell_id,
                                const struct software_program *programs, uint32_t count,
                                struct err *err)
{
    const struct store_value row[] = {as_integer(cell_id)};
    bool is_fine =
        store_put(results, "DELETE FROM cell_program WHERE cell_id=?1", row, ARRAY_COUNT(row), err);
    for (uint32_t i = 0; i < count && is_fine; i++) {
        const struct software_file *file = &programs[i].file;
        const struct store_value program[] = {
            as_integer(cell_id),       as_integer(i),
            as_text(programs[i].name), as_integer(programs[i].is_named),
            as_text(file->real_path),  as_text(file->package),
            as_text(file->version),    as_text(programs[i].other)};
        is_fine = store_put(results, "INSERT INTO cell_program VALUES(?1,?2,?3,?4,?5,?6,?7,?8)",
                            program, ARRAY_COUNT(program), err);
    }
    return is_fine;
}

bool software_rows_set_image(struct results *results, int64_t cell_id,
                             const struct software_image *image, uint32_t index, struct err *err)
{
    const struct store_value row[] = {as_integer(cell_id),   as_integer(index),
                                      as_text(image->group), as_text(image->kind),
                                      as_text(image->name),  as_text(image->digest)};
    return store_put(results, "REPLACE INTO cell_image VALUES(?1,?2,?3,?4,?5,?6)", row,
                     ARRAY_COUNT(row), err);
}

bool software_rows_add_host(struct results *results, int64_t shard_id, const char *name,
                            const char *version, struct err *err)
{
    const struct store_value row[] = {as_integer(shard_id), as_text(name), as_text(version)};
    return store_put(results, "REPLACE INTO shard_host VALUES(?1,?2,?3)", row, ARRAY_COUNT(row),
                     err);
}

const char *software_rows_sqlite_version(void)
{
    return sqlite3_libversion();
}

bool software_rows_merge(struct results *results, struct err *err)
{
    static const char sql[] =
        "INSERT OR IGNORE INTO main.input_package SELECT * FROM other.input_package;"
        "INSERT OR IGNORE INTO main.cell_program SELECT * FROM other.cell_program WHERE cell_id IN "
        "(SELECT cell_id FROM main.cell);"
        "INSERT OR IGNORE INTO main.shard_host SELECT h.here, o.name, o.version FROM "
        "other.shard_host o JOIN temp.shard_here h ON h.there=o.shard_id;"
        "INSERT OR IGNORE INTO main.cell_image SELECT * FROM other.cell_image WHERE cell_id IN "
        "(SELECT cell_id FROM main.cell)";
    return store_execute(results, sql, "write", err);
}
