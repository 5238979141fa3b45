/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Stores scenarios, builds and cells. Their identities are hashes of their content. */
#include "analysis/results/results.h"
#include "analysis/results/store.h"
#include "analysis/results/write_plan.h"
#include "sim/base/base.h"
#include "sim/base/hash.h"
#include "sim/base/text.h"

#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* 63 bits, never 0. */
static int64_t id_of(const struct text *content)
{
    uint64_t hash = hash_bytes(text_of(content), content->length) >> 1;
    return hash == 0 ? 1 : (int64_t)hash;
}

/* Texts that are hashed together are ended by a NUL each, so that no two lists of texts are the
 * same bytes. */
static void add_part(struct text *content, const char *part)
{
    text_add_bytes(content, part == NULL ? "" : part, part == NULL ? 1 : strlen(part) + 1);
}

static void add_number(struct text *content, int64_t number)
{
    char digits[24];
    snprintf(digits, sizeof(digits), "%" PRId64, number);
    add_part(content, digits);
}

bool results_add_scenario(struct results *results, const struct results_scenario *scenario,
                          int64_t *scenario_id, struct err *err)
{
    ASSERT(scenario->name != NULL);
    ASSERT(scenario->yaml != NULL);
    struct text content;
    text_init(&content);
    add_part(&content, scenario->yaml);
    *scenario_id = id_of(&content);
    text_release(&content);
    sqlite3_stmt *statement = store_write(
        results, "INSERT INTO scenario VALUES(?1,?2,?3,?4,?5) ON CONFLICT DO NOTHING", err);
    if (statement == NULL) {
        return false;
    }
    bind_integer(statement, 1, *scenario_id);
    bind_text(statement, 2, scenario->name);
    bind_text(statement, 3, sha256_of(scenario->yaml, strlen(scenario->yaml)).hex);
    bind_text(statement, 4, scenario->yaml);
    bind_integer(statement, 5, scenario->schema_version);
    return store_finish(results, statement, err);
}

bool results_add_build(struct results *results, const struct results_build *build,
                       int64_t *build_id, struct err *err)
{
    struct text content;
    text_init(&content);
    add_part(&content, build->version);
    add_part(&content, build->git_commit);
    add_part(&content, build->compiler);
    add_part(&content, build->models_json);
    if (build->code != NULL) {
        add_part(&content, build->code);
    }
    *build_id = id_of(&content);
    text_release(&content);
    sqlite3_stmt *statement = store_write(
        results, "INSERT INTO build VALUES(?1,?2,?3,?4,?5) ON CONFLICT DO NOTHING", err);
    if (statement == NULL) {
        return false;
    }
    bind_integer(statement, 1, *build_id);
    bind_text(statement, 2, build->version);
    bind_text(statement, 3, build->git_commit);
    bind_text(statement, 4, build->compiler);
    bind_text(statement, 5, build->models_json);
    return store_finish(results, statement, err);
}

static bool add_param(struct results *results, int64_t cell_id, const struct results_param *param,
                      struct err *err)
{
    sqlite3_stmt *statement = store_write(
        results, "INSERT INTO cell_param VALUES(?1,?2,?3,?4) ON CONFLICT DO NOTHING", err);
    if (statement == NULL) {
        return false;
    }
    char *end = NULL;
    double number = strtod(param->value, &end);
    bool is_number = end != param->value && *end == '\0' && isfinite(number);
    bind_integer(statement, 1, cell_id);
    bind_text(statement, 2, param->name);
    bind_text(statement, 3, param->value);
    bind_real(statement, 4, is_number ? number : NAN);
    return store_finish(results, statement, err);
}

int64_t write_cell_id(const struct results_identity *identity, int64_t attempt)
{
    struct text content;
    text_init(&content);
    add_part(&content, identity->spec);
    add_part(&content, identity->code);
    add_number(&content, identity->engine);
    add_part(&content, identity->variant);
    add_number(&content, identity->judge);
    add_number(&content, attempt);
    const int64_t cell_id = id_of(&content);
    text_release(&content);
    return cell_id;
}

bool write_cell(struct results *results, int64_t cell_id, const struct results_cell *cell,
                struct err *err)
{
    ASSERT(cell->label != NULL);
    sqlite3_stmt *statement = store_write(
        results,
        "INSERT INTO cell VALUES(?1,?2,?3,?4,?5,?6) ON CONFLICT DO UPDATE SET "
        "scenario_id=excluded.scenario_id, build_id=excluded.build_id, label=excluded.label, "
        "replicas=excluded.replicas, params=excluded.params",
        err);
    if (statement == NULL) {
        return false;
    }
    struct text json;
    text_init(&json);
    text_add(&json, "{");
    for (uint32_t i = 0; i < cell->param_count; i++) {
        text_add(&json, i > 0 ? "," : "");
        text_add_json(&json, cell->params[i].name);
        text_add(&json, ":");
        text_add_json(&json, cell->params[i].value);
    }
    text_add(&json, "}");
    bind_integer(statement, 1, cell_id);
    bind_integer(statement, 2, cell->scenario_id);
    bind_integer(statement, 3, cell->build_id);
    bind_text(statement, 4, cell->label);
    bind_optional(statement, 5, cell->replicas);
    bind_text(statement, 6, text_of(&json));
    bool is_fine = store_finish(results, statement, err);
    text_release(&json);
    for (uint32_t i = 0; i < cell->param_count && is_fine; i++) {
        is_fine = add_param(results, cell_id, &cell->params[i], err);
    }
    return is_fine;
}

bool results_add_cell(struct results *results, const struct results_cell *cell, int64_t *cell_id,
                      struct err *err)
{
    ASSERT(cell->label != NULL);
    struct text content;
    text_init(&content);
    add_number(&content, cell->scenario_id);
    add_number(&content, cell->build_id);
    add_part(&content, cell->label);
    for (uint32_t i = 0; i < cell->param_count; i++) {
        add_part(&content, cell->params[i].name);
        add_part(&content, cell->params[i].value);
    }
    *cell_id = id_of(&content);
    text_release(&content);
    return write_cell(results, *cell_id, cell, err);
}

bool results_set_replay(struct results *results, int64_t cell_id, const char *command,
                        struct err *err)
{
    sqlite3_stmt *statement = store_write(
        results,
        "INSERT INTO cell_replay VALUES(?1,?2) ON CONFLICT DO UPDATE SET command=excluded.command",
        err);
    if (statement == NULL) {
        return false;
    }
    bind_integer(statement, 1, cell_id);
    bind_text(statement, 2, command);
    return store_finish(results, statement, err);
}
