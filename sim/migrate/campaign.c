/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * squall 0.1.0 stored a campaign's scenario and runs, but not what it had planned. The cells that
 * ran last become the campaign, in the order of their sweep, with all seeds that the file has. */
#include "sim/base/json.h"
#include "sim/migrate/migrate.h"
#include "sim/migrate/steps.h"

#include <string.h>

/* A scenario keeps its id and its hash, which identify the text that ran. */
static const char scenarios_sql[] =
    "UPDATE scenario SET yaml=scenario_of(yaml) WHERE yaml<>scenario_of(yaml);"
    "UPDATE outcome SET yaml=scenario_of(yaml) WHERE yaml<>scenario_of(yaml);";

static const char cells_sql[] =
    "WITH last AS (SELECT scenario_id, build_id FROM run JOIN cell USING(cell_id) LEFT JOIN "
    "run_cost USING(run_id) ORDER BY shard_id DESC LIMIT 1) "
    "INSERT INTO outcome_cell SELECT row_number() OVER (ORDER BY place_of(yaml, params))-1, "
    "cell_id, 0 FROM last JOIN cell USING(scenario_id, build_id) JOIN scenario USING(scenario_id)";

/* ?1 is the list of seeds. */
static const char outcome_sql[] =
    "INSERT INTO outcome SELECT 1, name, '', yaml, ?1, 0, 'whole', runs, runs, 0, "
    "ifnull((SELECT exit_code FROM shard ORDER BY shard_id DESC LIMIT 1), 0) FROM (SELECT "
    "scenario_id, count(*) AS runs FROM outcome_cell JOIN cell USING(cell_id) JOIN run "
    "USING(cell_id)) JOIN scenario USING(scenario_id)";

/* scenario_of(yaml) */
static void sql_scenario(sqlite3_context *context, int, sqlite3_value **values)
{
    struct arena arena;
    arena_init(&arena);
    sqlite3_result_text(context, migrate_scenario(migrate_text(values[0]), &arena), -1,
                        SQLITE_TRANSIENT);
    arena_release(&arena);
}

/* Has the cell the value number `index` of this axis? An axis of one value fits every number. */
static bool has_value(const struct yaml_node *tree, const char *params, const char *path,
                      uint32_t index)
{
    const struct yaml_node *values = yaml_find(yaml_find(tree, "sweep"), path);
    const char *own = json_find(params, path);
    if (values == nullptr || own == nullptr || index >= values->count || values->count == 1) {
        return true;
    }
    struct text text;
    text_init(&text);
    yaml_write_flow(values->items[index], &text);
    const bool is_same = json_is(own, text_of(&text));
    text_release(&text);
    return is_same;
}

/* The same for the axes that are zipped with this one, whose values may repeat. */
static bool has_row(const struct yaml_node *tree, const char *params, const char *path,
                    uint32_t index)
{
    const struct yaml_node *zips = yaml_find(tree, "zip");
    bool has = has_value(tree, params, path, index);
    for (uint32_t i = 0; has && zips != nullptr && i < zips->count; i++) {
        bool is_zipped = false;
        bool has_all = true;
        for (uint32_t k = 0; k < zips->items[i]->count; k++) {
            const char *other = zips->items[i]->items[k]->text;
            is_zipped |= other != nullptr && strcmp(other, path) == 0;
            has_all &= other == nullptr || has_value(tree, params, other, index);
        }
        has = !is_zipped || has_all;
    }
    return has;
}

/* place_of(yaml, params): a text that sorts cells as their sweep does, the last axis fastest. */
static void sql_place(sqlite3_context *context, int, sqlite3_value **values)
{
    struct arena arena;
    struct text place;
    arena_init(&arena);
    text_init(&place);
    const struct yaml_node *tree = migrate_parse(migrate_text(values[0]), &arena);
    const struct yaml_node *sweep = yaml_find(tree, "sweep");
    for (uint32_t i = 0; sweep != nullptr && sweep->kind == YAML_MAPPING && i < sweep->count; i++) {
        uint32_t index = 0;
        while (index < sweep->items[i]->count &&
               !has_row(tree, migrate_text(values[1]), sweep->keys[i]->text, index)) {
            index++;
        }
        text_printf(&place, "%010u", index);
    }
    sqlite3_result_text(context, text_of(&place), -1, SQLITE_TRANSIENT);
    text_release(&place);
    arena_release(&arena);
}

static bool add_outcome(struct results *results, struct err *err)
{
    struct text seeds;
    text_init(&seeds);
    const bool is_listed = results_list_seeds(results, &seeds, err);
    const struct store_value list = as_text(text_of(&seeds));
    const bool is_fine = is_listed && migrate_define(results, "place_of", 2, sql_place, err) &&
                         store_execute(results, cells_sql, "migrate", err) &&
                         store_put(results, outcome_sql, &list, 1, err);
    text_release(&seeds);
    return is_fine;
}

bool migrate_campaign(struct results *results, struct err *err)
{
    int64_t is_described = 0; /* an experiment has no outcome in any release */
    return store_integer(results,
                         "SELECT EXISTS(SELECT 1 FROM outcome) OR EXISTS(SELECT 1 FROM experiment)",
                         &is_described, err) &&
           (is_described != 0 || add_outcome(results, err)) &&
           migrate_define(results, "scenario_of", 1, sql_scenario, err) &&
           store_execute(results, scenarios_sql, "migrate", err);
}
