/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Merges shards. A single machine stops a cell as soon as it has enough runs, but shards continue,
 * because none sees the others' runs. The campaign's stopping rule (question.h) is applied to all
 * runs together, and the surplus is dropped. The results and their digest then equal those of a
 * single machine. */
#include "sim/campaign/shard_merge.h"

#include "analysis/evaluate/evaluate.h"
#include "analysis/results/merge.h"
#include "sim/base/base.h"
#include "sim/base/hash.h"
#include "sim/base/map.h"
#include "sim/base/mistakes.h"
#include "sim/campaign/episode_work.h"
#include "sim/campaign/freshness.h"
#include "sim/campaign/mount_changes.h"
#include "sim/campaign/question.h"
#include "sim/campaign/shard.h"
#include "sim/campaign/stored.h"

#define ABSENT_SHOWN 20 /* shards */

/* ----------------------------------------------------------------------------- absent runs */

struct counting {
    struct results *results;
    const struct plan *plan;
    uint32_t count; /* number of shards */
    uint64_t *absent;
    struct results_identity identity; /* identity of the current cell */
    struct arena arena;
    struct err *err;
};

static bool take_identity(void *context, const struct results_row *row)
{
    struct counting *counting = context;
    counting->identity.spec = arena_strdup(&counting->arena, row->values[0].text);
    counting->identity.variant = arena_strdup(&counting->arena, row->values[1].text);
    return false;
}

static bool count_absent(struct counting *counting, const struct asked_cell *cell)
{
    static const char sql[] =
        "SELECT spec, variant FROM cell_identity WHERE cell_id=CAST(?1 AS INTEGER)";
    const char *const id = arena_printf(&counting->arena, "%lld", (long long)cell->id);
    counting->identity = (struct results_identity){.spec = "", .variant = ""};
    bool is_fine =
        results_query(counting->results, sql, &id, 1, take_identity, counting, counting->err);
    const uint64_t end = counting->plan->seed_count - cell->spared;
    for (uint64_t i = 0; i < end && is_fine; i++) {
        const uint64_t seed = plan_seed(counting->plan, i);
        bool has = false;
        is_fine = results_has_run(counting->results, cell->id, seed, &has, counting->err);
        if (!has) {
            counting
                ->absent[shard_of(&counting->identity, cell->spec, seed, counting->count) - 1]++;
        }
    }
    return is_fine;
}

bool shard_merge_tell_absent(struct results *results, const struct plan *plan,
                             const struct asked *asked, struct text *text, struct err *err)
{
    int64_t count = 0;
    if (!results_query_integer(results,
                               "SELECT of FROM shard WHERE of>1 ORDER BY shard_id DESC LIMIT 1", 0,
                               &count, err) ||
        count <= 1 || count > SHARDS_MAX) {
        return count <= 1 || count > SHARDS_MAX;
    }
    if (episode_work_is_divided(plan, 0, &(struct shard){.of = (uint32_t)count})) {
        text_printf(text, "  each run needs the episodes of all %u shards\n", (unsigned)count);
        return true;
    }
    struct counting counting = {
        .results = results, .plan = plan, .count = (uint32_t)count, .err = err};
    arena_init(&counting.arena);
    counting.absent = arena_alloc_array(&counting.arena, counting.count, sizeof(uint64_t));
    bool is_fine = true;
    for (uint32_t i = 0; i < asked->cell_count && is_fine; i++) {
        is_fine = count_absent(&counting, &asked->cells[i]);
    }
    uint32_t shown = 0;
    for (uint32_t i = 0; i < counting.count && is_fine; i++) {
        const unsigned long long absent = counting.absent[i];
        if (absent > 0 && shown++ < ABSENT_SHOWN) {
            text_printf(text, "  shard %u/%u is missing %llu %s\n", i + 1, counting.count, absent,
                        absent == 1 ? "run" : "runs");
        }
    }
    if (shown > ABSENT_SHOWN) {
        text_printf(text, "  and %u more shards\n", shown - ABSENT_SHOWN);
    }
    arena_release(&counting.arena);
    return is_fine;
}

/* ------------------------------------------------------------------------------- merged outcome */

struct needing {
    const struct plan *plan;
    uint64_t end; /* only the first seeds */
};

static bool is_needed(const void *context, uint64_t seed)
{
    const struct needing *needing = context;
    uint64_t index = 0;
    return !plan_find_seed(needing->plan, seed, &index) || index < needing->end;
}

/* Deletes the runs that shards made for cells that already had enough. */
static bool drop_surplus(struct shard_merge *joining, struct results *results,
                         struct stored *stored, uint64_t *dropped, struct err *err)
{
    *dropped = 0;
    bool is_fine = true;
    for (uint32_t i = 0; i < stored->asked.cell_count && is_fine; i++) {
        const struct asked_cell *cell = &stored->asked.cells[i];
        const struct needing needing = {&stored->plan, stored->plan.seed_count - cell->spared};
        uint64_t count = 0;
        is_fine =
            cell->spared == 0 || merge_drop(results, cell->id, is_needed, &needing, &count, err);
        *dropped += count;
    }
    joining->dropped += *dropped;
    return is_fine;
}

/* Opens the merged campaign for evaluation. */
static bool open_merged(struct shard_merge *joining, struct results *results, struct stored *stored,
                        struct err *err)
{
    uint64_t dropped = 0;
    if (!stored_open(stored, results, NULL, err)) {
        return false;
    }
    if (!drop_surplus(joining, results, stored, &dropped, err)) {
        stored_close(stored);
        return false;
    }
    if (dropped == 0) {
        return true;
    }
    const bool is_fine = results_choose_all(results, err);
    stored_close(stored);
    return is_fine && stored_open(stored, results, NULL, err);
}

/* kind, name, line */
static bool take_line(void *context, const struct results_row *row)
{
    const uint64_t key = hash_mix(hash_text(row->values[0].text), hash_text(row->values[1].text));
    map_put(context, key, (uint64_t)row->values[2].integer);
    return true;
}

static uint32_t line_of(const struct map *lines, enum outcome_kind kind, const char *name)
{
    const uint64_t *line =
        map_find(lines, hash_mix(hash_text(outcome_kind_name(kind)), hash_text(name)));
    return line == NULL ? 0 : (uint32_t)*line;
}

/* Restores the line numbers of the original scenario file, which the shards have read. */
static bool restore_lines(struct results *results, struct outcome *outcome, struct err *err)
{
    struct map lines;
    map_init(&lines);
    const bool is_fine = results_query(results, "SELECT kind, name, line FROM temp.claim_line",
                                       NULL, 0, take_line, &lines, err);
    struct outcome_claim *claims = outcome_amend_claims(outcome);
    for (uint32_t i = 0; i < outcome->claim_count; i++) {
        struct outcome_claim *claim = &claims[i];
        claim->line = line_of(&lines, claim->kind, claim->name);
    }
    for (uint32_t i = 0; i < outcome->threshold_count; i++) {
        struct results_threshold *threshold = &outcome->thresholds[i];
        threshold->line = line_of(&lines, OUTCOME_THRESHOLD, threshold->expression);
    }
    map_release(&lines);
    return is_fine;
}

static bool conclude(struct shard_merge *joining, struct results *results, struct err *err)
{
    struct stored stored;
    struct outcome outcome;
    if (!open_merged(joining, results, &stored, err)) {
        return false;
    }
    stored.asked.end = ASKED_WHOLE;
    bool is_fine = outcome_judge(results, &stored.asked, &outcome, err);
    if (is_fine) {
        joining->asked = outcome.asked;
        joining->missing = outcome.missing;
        is_fine =
            (outcome.missing == 0 || shard_merge_tell_absent(results, &stored.plan, &stored.asked,
                                                             &joining->absent, err)) &&
            restore_lines(results, &outcome, err) && results_choose_all(results, err) &&
            outcome_store(results, &stored.asked, &outcome, stored.is_whole, err) &&
            results_digest(results, joining->digest, err);
        outcome_release(&outcome);
    }
    stored_close(&stored);
    return is_fine;
}

/* --------------------------------------------------------------------------------------- public */

/* Opens the campaign of the first file. The other files must have the same campaign. */
static bool open_first(struct stored *stored, const char *file, struct err *err)
{
    struct results *results = results_open(file, RESULTS_READ, err);
    const bool is_fine = results != NULL && stored_open(stored, results, NULL, err);
    results_close(results, NULL); /* nothing was written */
    return is_fine;
}

/* Finds the damaged file, because SQLite does not report which of two attached files it is. */
static void find_damaged_file(const char *file, struct err *err)
{
    struct err damage = {0};
    struct results *results = results_open(file, RESULTS_READ, &damage);
    if (results == NULL || !results_verify(results, &damage)) {
        (damage.code == ERR_INPUT ? err_input : err_system)(
            err, err_kind_or(&damage, MISTAKE_UNREADABLE_FILE),
            "%.800s; if it is a shard, rerun it with --restart", damage.text);
    }
    results_close(results, NULL); /* nothing was written */
}

static bool add_file(struct shard_merge *joining, struct results *results, struct merge *merge,
                     struct err *err)
{
    if (!merge_add(results, merge, err)) {
        find_damaged_file(merge->path, err);
        return false;
    }
    joining->added += merge->added;
    joining->known += merge->known;
    joining->of_other_cpus += merge->of_other_cpus;
    return true;
}

bool shard_merge_run(struct shard_merge *joining, struct results *results, const char *name,
                     const struct vec *files, struct err *err)
{
    ASSERT(files->count > 0);
    const char *first = ((const struct stamp *)vec_at(files, 0))->path;
    struct stored stored;
    *joining = (struct shard_merge){0};
    text_init(&joining->absent);
    bool is_fine = open_first(&stored, first, err);
    if (!is_fine) {
        return err_wrap(err, "cannot merge '%s'", first);
    }
    for (uint32_t i = 0; i < files->count && is_fine; i++) {
        struct merge merge = {
            .path = ((const struct stamp *)vec_at(files, i))->path,
            .reference = i == 0 ? name : first,
            .advice = i == 0 ? NULL : "rerun or remove the older one",
            .is_asked = question_is_asked,
            .context = &stored.plan,
        };
        is_fine = add_file(joining, results, &merge, err);
        if (!is_fine && err->id != NULL && strcmp(err->id, MISTAKE_DIFFERENT_CAMPAIGN.id) == 0) {
            mount_changes_explain(&stored.plan, first, merge.path, err);
        }
    }
    is_fine =
        is_fine && episode_work_join(results, &stored.plan, &stored.asked, &joining->added, err);
    stored_close(&stored);
    return is_fine && conclude(joining, results, err);
}

void shard_merge_release(struct shard_merge *joining)
{
    text_release(&joining->absent);
}
