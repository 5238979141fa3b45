/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Stores scenarios, builds and cells. Their identities are hashes of their content. */
#include "analysis/results/results.h"
#include "analysis/results/store.h"
#include "analysis/results/write_plan.h"
#include "sim/base/base.h"
#include "sim/base/hash.h"
#include "sim/base/json_writer.h"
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
    const struct store_value row[] = {
        as_integer(*scenario_id), as_text(scenario->name),
        as_text(sha256_of(scenario->yaml, strlen(scenario->yaml)).hex), as_text(scenario->yaml),
        as_integer(scenario->schema_version)};
    return store_put(results, "INSERT INTO scenario VALUES(?1,?2,?3,?4,?5) ON CONFLICT DO NOTHING",
                     row, ARRAY_COUNT(row), err);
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
    const struct store_value row[] = {as_integer(*build_id), as_text(build->version),
                                      as_text(build->git_commit), as_text(build->compiler),
                                      as_text(build->models_json)};
    return store_put(results, "INSERT INTO build VALUES(?1,?2,?3,?4,?5) ON CONFLICT DO NOTHING",
                     row, ARRAY_COUNT(row), err);
}

static bool add_param(struct results *results, int64_t cell_id, const struct results_param *param,
                      struct err *err)
{
    char *end = NULL;
    double number = strtod(param->value, &end);
    bool is_number = end != param->value && *end == '\0' && isfinite(number);
    const struct store_value row[] = {as_integer(cell_id), as_text(param->name),
                                      as_text(param->value), as_real(is_number ? number : NAN)};
    return store_put(results, "INSERT INTO cell_param VALUES(?1,?2,?3,?4) ON CONFLICT DO NOTHING",
                     row, ARRAY_COUNT(row), err);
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
    struct text json;
    text_init(&json);
    text_add(&json, "{");
    for (uint32_t i = 0; i < cell->param_count; i++) {
        json_add_string(&json, cell->params[i].name, cell->params[i].value);
    }
    text_add(&json, "}");
    const struct store_value row[] = {as_integer(cell_id),         as_integer(cell->scenario_id),
                                      as_integer(cell->build_id),  as_text(cell->label),
                                      as_optional(cell->replicas), as_text(text_of(&json))};
    bool is_fine = store_put(
        results,
        "INSERT INTO cell VALUES(?1,?2,?3,?4,?5,?6) ON CONFLICT DO UPDATE SET "
        "scenario_id=excluded.scenario_id, build_id=excluded.build_id, label=excluded.label, "
        "replicas=excluded.replicas, params=excluded.params",
        row, ARRAY_COUNT(row), err);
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
    const struct store_value row[] = {as_integer(cell_id), as_text(command)};
    return store_put(
        results,
        "INSERT INTO cell_replay VALUES(?1,?2) ON CONFLICT DO UPDATE SET command=excluded.command",
        row, ARRAY_COUNT(row), err);
}
