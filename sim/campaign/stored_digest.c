/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Looks up a run by label and seed among a sweep's cells, and by its settings among those of
 * experiments. A campaign with other overrides has different runs with the same label and seed, so
 * the stored scenario is parsed and must give the same runs. Among several matches, one of the same
 * code and build is preferred. */
#include "sim/campaign/stored_digest.h"

#include "sim/base/base.h"
#include "sim/base/text.h"
#include "sim/campaign/changed_file.h"
#include "sim/campaign/identity.h"
#include "sim/core/engine.h"
#include "sim/worker/catalog.h"
#include "sim/worker/software/inputs.h"
#include "sim/worker/machine.h"
#include "sim/worker/run/runner.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct search {
    const struct cell *cell; /* NULL: the rows already belong to the right cell */
    const char *const *sets; /* settings that select this cell */
    uint32_t set_count;
    struct stored_digest *stored;
    const char *digest;
    const struct scenario *scenario;
    const char *changed_file;
};

/* Does the normalised scenario `yaml` give the same runs as this cell? */
static bool describes(const char *yaml, struct search *search)
{
    const struct cell *cell = search->cell;
    struct diag diag;
    struct plan plan;
    bool is_same = false;
    diag_init(&diag);
    diag.ignores_demands = true;
    struct scenario *scenario =
        scenario_parse(cell->spec.file, yaml, strlen(yaml), catalog_get(), &diag);
    const struct plan_options options = {
        .sets = search->sets, .set_count = search->set_count, .skips_text = true};
    if (scenario != NULL && plan_build(&plan, scenario, &options, &diag)) {
        is_same = identity_has_same_runs(&plan.cells[0].spec, &cell->spec);
        search->changed_file =
            !is_same && search->digest != NULL && search->scenario != NULL
                ? changed_file_find(search->scenario, &plan.cells[0].spec, &cell->spec)
                : NULL;
        plan_release(&plan);
    }
    scenario_free(scenario);
    diag_release(&diag);
    return is_same;
}

bool stored_digest_describes(const char *yaml, const struct cell *cell)
{
    return describes(
        yaml, &(struct search){.cell = cell, .sets = cell->sets, .set_count = cell->set_count});
}

/* digest, scenario, is it ours, run, verdict, reason. A run with a digest is preferred. */
static bool on_run(void *context, const struct results_row *row)
{
    struct search *search = context;
    struct stored_digest *stored = search->stored;
    const struct results_value *values = row->values;
    const bool has_crashed = strcmp(values[4].text, "error") == 0;
    const bool has_digest = !has_crashed && strtoull(values[0].text, NULL, 16) != RUNNER_NO_DIGEST;
    if ((!has_digest && stored->run_id != 0) ||
        (search->digest != NULL && strcmp(search->digest, values[0].text) != 0)) {
        return true;
    }
    const bool is_same = search->cell == NULL || describes(values[1].text, search);
    if (!is_same && search->digest == NULL) {
        return true;
    }
    *stored = (struct stored_digest){
        .run_id = values[3].integer,
        .has_failed = has_crashed || strcmp(values[4].text, "fail") == 0,
        .has_other_scenario = !is_same,
        .changed_file = search->changed_file,
        .is_ours = is_same && has_digest && values[2].integer != 0,
    };
    snprintf(stored->hex, sizeof(stored->hex), "%s", has_digest ? values[0].text : "");
    snprintf(stored->verdict, sizeof(stored->verdict), "%s", values[4].text);
    snprintf(stored->reason, sizeof(stored->reason), "%s", values[5].text);
    return !has_digest;
}

/* Runs, arms or episodes of cells that `which` picks by ?1; ?2: seed, ?3: version of the build, ?4:
 * the code and the engine's number, ?5: the part of the run. */
static void write_sql(const struct stored_question *question, const char *which, struct text *sql)
{
    const char *part = question->episode != NULL ? "JOIN episode x USING(run_id)"
                       : question->arm != NULL   ? "JOIN arm x USING(run_id)"
                                                 : "JOIN run x USING(run_id)";
    const char *name = question->episode != NULL ? "x.class||'#'||x.number=?5"
                       : question->arm != NULL   ? "x.arm=?5"
                                                 : "?5=''";
    text_printf(
        sql,
        "SELECT x.trace_hash, s.yaml, b.version=?3 AND EXISTS (SELECT 1 FROM cell_identity i WHERE "
        "i.cell_id=c.cell_id AND i.code||' '||i.engine=?4) AS ours, r.run_id, r.verdict, r.reason "
        "FROM run r %s JOIN cell c "
        "ON c.cell_id=r.cell_id JOIN scenario s USING(scenario_id) JOIN build b "
        "USING(build_id) WHERE r.seed=?2 AND %s AND %s "
        "ORDER BY ours DESC, r.run_id",
        part, name, which);
}

bool stored_digest_find(struct results *results, const struct stored_question *question,
                        struct stored_digest *stored, struct err *err)
{
    static const char by_id[] = "c.cell_id=CAST(?1 AS INTEGER)";
    static const char by_label[] = "c.label=?1";
    /* Matches the settings of the replay command. Parameter ?1 has one setting per line. */
    static const char by_settings[] =
        "EXISTS (SELECT 1 FROM cell_param p WHERE p.cell_id=c.cell_id) AND NOT EXISTS (SELECT 1 "
        "FROM cell_param p WHERE p.cell_id=c.cell_id AND "
        "instr(?1, char(10)||p.name||'='||p.value||char(10))=0)";
    ASSERT(results != NULL);
    ASSERT(question->cell != NULL);
    const struct cell *cell = question->cell;
    char seed[19];
    char hex[IDENTITY_HASH_SIZE];
    char code[IDENTITY_HASH_SIZE + 16];
    struct text sql;
    struct text settings;
    text_init(&sql);
    text_init(&settings);
    for (uint32_t i = 0; i < question->set_count; i++) {
        text_printf(&settings, "\n%s\n", question->sets[i]);
    }
    snprintf(seed, sizeof(seed), "0x%016" PRIx64, question->seed);
    identity_code(&cell->spec, hex);
    snprintf(code, sizeof(code), "%s %d", hex, ENGINE_NUMBER);
    *stored = (struct stored_digest){0};
    const bool is_known = question->cell_id != 0;
    char id[24];
    snprintf(id, sizeof(id), "%" PRId64, question->cell_id);
    struct search search = {
        is_known ? NULL : cell, cell->sets, cell->set_count, stored, question->digest,
        question->scenario,     NULL};
    const char *const part = question->episode != NULL ? question->episode
                             : question->arm != NULL   ? question->arm
                                                       : "";
    const char *parameters[] = {is_known ? id : cell->label, seed, build_version(), code, part};
    write_sql(question, is_known ? by_id : by_label, &sql);
    bool is_fine = results_query(results, text_of(&sql), parameters, 5, on_run, &search, err);
    if (is_fine && stored->hex[0] == '\0' && question->set_count > 0) {
        text_clear(&sql);
        write_sql(question, by_settings, &sql);
        parameters[0] = text_of(&settings);
        search.sets = question->sets;
        search.set_count = question->set_count;
        is_fine = results_query(results, text_of(&sql), parameters, 5, on_run, &search, err);
    }
    bool is_stale = false;
    is_fine = is_fine && (!stored->is_ours || inputs_have_changed(results, &cell->spec,
                                                                  stored->run_id, &is_stale, err));
    stored->is_ours = stored->is_ours && !is_stale;
    if (is_fine && stored->run_id != 0) {
        text_clear(&settings);
        is_fine = inputs_compare_cpu_features(results, stored->run_id, &settings, err);
        (void)snprintf(stored->other_cpu, sizeof(stored->other_cpu), "%s", text_of(&settings));
    }
    text_release(&settings);
    text_release(&sql);
    return is_fine;
}
