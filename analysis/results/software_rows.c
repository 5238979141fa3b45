/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A package is stored for a path and its contents, so it stays true after an upgrade, and when
 * results of several machines are merged. */
#include "analysis/results/software_rows.h"

#include "analysis/results/store.h"

/* Binds the first three parameters. */
static sqlite3_stmt *write_file(struct results *results, const char *sql,
                                const struct software_file *file, struct err *err)
{
    sqlite3_stmt *statement = store_write(results, sql, err);
    if (statement != NULL) {
        bind_text(statement, 1, file->real_path);
        bind_text(statement, 2, file->package);
        bind_text(statement, 3, file->version);
    }
    return statement;
}

bool software_rows_set_input(struct results *results, const struct software_input *input,
                             struct err *err)
{
    sqlite3_stmt *statement = write_file(
        results, "REPLACE INTO input_package VALUES(?4,?5,?6,?1,?2,?3)", &input->file, err);
    if (statement == NULL) {
        return false;
    }
    bind_text(statement, 4, input->path);
    bind_integer(statement, 5, input->state);
    bind_text(statement, 6, input->kind);
    return store_finish(results, statement, err);
}

bool software_rows_set_programs(struct results *results, int64_t cell_id,
                                const struct software_program *programs, uint32_t count,
                                struct err *err)
{
    sqlite3_stmt *statement =
        store_write(results, "DELETE FROM cell_program WHERE cell_id=?1", err);
    if (statement == NULL) {
        return false;
    }
    bind_integer(statement, 1, cell_id);
    bool is_fine = store_finish(results, statement, err);
    for (uint32_t i = 0; i < count && is_fine; i++) {
        statement = write_file(results, "INSERT INTO cell_program VALUES(?4,?5,?6,?7,?1,?2,?3,?8)",
                               &programs[i].file, err);
        if (statement == NULL) {
            return false;
        }
        bind_integer(statement, 4, cell_id);
        bind_integer(statement, 5, i);
        bind_text(statement, 6, programs[i].name);
        bind_integer(statement, 7, programs[i].is_named ? 1 : 0);
        bind_text(statement, 8, programs[i].other);
        is_fine = store_finish(results, statement, err);
    }
    return is_fine;
}

bool software_rows_set_image(struct results *results, int64_t cell_id,
                             const struct software_image *image, uint32_t index, struct err *err)
{
    sqlite3_stmt *statement =
        store_write(results, "REPLACE INTO cell_image VALUES(?1,?2,?3,?4,?5,?6)", err);
    if (statement == NULL) {
        return false;
    }
    bind_integer(statement, 1, cell_id);
    bind_integer(statement, 2, index);
    bind_text(statement, 3, image->group);
    bind_text(statement, 4, image->kind);
    bind_text(statement, 5, image->name);
    bind_text(statement, 6, image->digest);
    return store_finish(results, statement, err);
}

bool software_rows_add_host(struct results *results, int64_t shard_id, const char *name,
                            const char *version, struct err *err)
{
    sqlite3_stmt *statement = store_write(results, "REPLACE INTO shard_host VALUES(?1,?2,?3)", err);
    if (statement == NULL) {
        return false;
    }
    bind_integer(statement, 1, shard_id);
    bind_text(statement, 2, name);
    bind_text(statement, 3, version);
    return store_finish(results, statement, err);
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
        "other.shard_host o JOIN temp.shard_here h ON h.there=o.shard_id";
    static const char images_sql[] = "INSERT OR IGNORE INTO main.cell_image SELECT * FROM "
                                     "other.cell_image WHERE cell_id IN (SELECT cell_id FROM "
                                     "main.cell)";
    int64_t has_tables = 0;
    int64_t has_images = 0;
    return store_integer(results,
                         "SELECT count(*) FROM other.sqlite_schema WHERE name='shard_host'",
                         &has_tables, err) &&
           store_integer(results,
                         "SELECT count(*) FROM other.sqlite_schema WHERE name='cell_image'",
                         &has_images, err) &&
           (has_tables == 0 || store_execute(results, sql, "write", err)) &&
           (has_images == 0 || store_execute(results, images_sql, "write", err));
}
