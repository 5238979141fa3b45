/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * `squall merge` and an unsharded `squall run` record the stamps of the shards that they supersede
 * (table shard_seen). A shard with an unrecorded stamp was written later. Clocks cannot decide
 * this: stored times have a resolution of 1 s and come from different machines. They are the
 * fallback for files without the table and for shards from another directory. */
#include "sim/campaign/freshness.h"

#include "analysis/results/merge.h"
#include "sim/base/diagnostics.h"
#include "sim/base/hash.h"
#include "sim/base/map.h"
#include "sim/base/mistakes.h"
#include "sim/base/text.h"

#include <glob.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

void freshness_find_shards(const char *directory, struct arena *arena, struct vec *paths)
{
    glob_t found;
    struct text pattern;
    text_init(&pattern);
    for (const char *at = directory; *at != '\0'; at++) {
        text_printf(&pattern, "%s%c", strchr("*?[\\", *at) != NULL ? "\\" : "", *at);
    }
    text_add(&pattern, "/shard-*-of-*/results.sqlite");
    const bool has_any = glob(text_of(&pattern), 0, NULL, &found) == 0;
    for (size_t i = 0; has_any && i < found.gl_pathc; i++) {
        const char *path = arena_strdup(arena, found.gl_pathv[i]);
        vec_append(paths, (const void *)&path);
    }
    globfree(&found);
    text_release(&pattern);
}

/* -------------------------------------------------------------------------------------- stamps */

static const char runs_sql[] =
    "SELECT printf('%d %s %s %s', cell_id, seed, trace_hash, verdict) FROM main.run";

static uint64_t hash_row(const struct results_row *row)
{
    uint64_t hash = 0;
    for (uint32_t i = 0; i < row->count; i++) {
        hash = hash_mix(hash, hash_text(row->values[i].text));
    }
    return hash;
}

/* The sum does not depend on the order of the rows. */
static bool add_row(void *context, const struct results_row *row)
{
    *(uint64_t *)context += hash_row(row);
    return true;
}

static bool take_invocation(void *context, const struct results_row *row)
{
    struct stamp *stamp = context;
    stamp->index = (uint32_t)row->values[0].integer;
    stamp->of = (uint32_t)row->values[1].integer;
    stamp->has_only_shards = row->values[2].integer != 0;
    (void)snprintf(stamp->started_at, sizeof(stamp->started_at), "%s", row->values[3].text);
    stamp->invocation = hash_row(row);
    return false;
}

static bool read_stamp(struct stamp *stamp, struct results *results, struct err *err)
{
    /* The fields that merge_add compares. */
    static const char campaign_sql[] =
        "SELECT scenario, yaml, seeds FROM main.outcome UNION ALL SELECT o.ord, o.cell_id, "
        "c.build_id FROM main.outcome_cell o JOIN main.cell c USING(cell_id)";
    static const char invocation_sql[] =
        "SELECT idx, of, NOT EXISTS(SELECT 1 FROM main.shard WHERE of=1 AND argv NOT LIKE "
        "'% --shard%'), (SELECT max(started_at) FROM main.shard), shard_id, host, argv FROM "
        "main.shard ORDER BY shard_id DESC LIMIT 1";
    /* A run stores its campaign at its end. Until then the file describes the previous one. */
    static const char unfinished_sql[] =
        "WITH plan AS (SELECT shard_id, exit_code, printf('%d %d', scenario_id, build_id) AS id "
        "FROM main.shard JOIN main.shard_plan USING(shard_id)) SELECT (SELECT id FROM plan ORDER "
        "BY shard_id DESC LIMIT 1)<>(SELECT id FROM plan WHERE exit_code IS NOT NULL ORDER BY "
        "shard_id DESC LIMIT 1)";
    int64_t is_unfinished = 0;
    if (!results_query(results, campaign_sql, NULL, 0, add_row, &stamp->campaign, err) ||
        !results_query_integer(results, unfinished_sql, 0, &is_unfinished, err) ||
        !results_query(results, runs_sql, NULL, 0, add_row, &stamp->content, err) ||
        !results_query(results, invocation_sql, NULL, 0, take_invocation, stamp, err)) {
        return false;
    }
    stamp->content = hash_mix(stamp->content, stamp->campaign);
    stamp->invocation = hash_mix(stamp->invocation, stamp->content);
    return is_unfinished == 0 ||
           err_input(err, MISTAKE_UNFINISHED_CAMPAIGN,
                     "'%s' contains a new, unfinished campaign. Wait for that "
                     "`squall run` to finish, or rerun it",
                     stamp->path);
}

void stamp_read(struct stamp *stamp, const char *path, struct arena *arena)
{
    struct err err = {0};
    *stamp = (struct stamp){.path = path};
    struct results *results = results_open(path, RESULTS_READ, &err);
    if (results == NULL || !read_stamp(stamp, results, &err)) {
        stamp->problem = arena_strdup(arena, err.text);
        stamp->code = err.code;
        stamp->kind = err_suggest(err_kind_or(&err, MISTAKE_UNREADABLE_FILE), NULL);
        stamp->campaign = 0;
        const char *name = strstr(path, "shard-");
        stamp->invocation = hash_mix(stamp->invocation, hash_text(name != NULL ? name : path));
    }
    results_close(results, NULL); /* nothing was written */
}

/* ----------------------------------------------------------------------------------- recording */

bool freshness_record(struct results *results, const struct vec *shards, struct err *err)
{
    bool is_fine = true;
    for (uint32_t i = 0; i < shards->count && is_fine; i++) {
        const struct stamp *shard = vec_at(shards, i);
        is_fine = merge_note_seen(results, shard->content, err) &&
                  merge_note_seen(results, shard->invocation, err);
    }
    return is_fine;
}

bool freshness_record_directory(struct results *results, const char *directory, struct err *err)
{
    struct arena arena;
    struct vec paths;
    struct vec shards;
    arena_init(&arena);
    vec_init(&paths, sizeof(const char *), UINT32_MAX);
    vec_init(&shards, sizeof(struct stamp), UINT32_MAX);
    freshness_find_shards(directory, &arena, &paths);
    for (uint32_t i = 0; i < paths.count; i++) {
        stamp_read(vec_push(&shards), *(const char **)vec_at(&paths, i), &arena);
    }
    const bool is_fine = freshness_record(results, &shards, err);
    vec_release(&shards);
    vec_release(&paths);
    arena_release(&arena);
    return is_fine;
}

/* ----------------------------------------------------------------------------------- comparing */

static bool is_recorded(struct results *results, uint64_t hash)
{
    char sql[96];
    int64_t count = 0;
    (void)snprintf(sql, sizeof(sql), "SELECT count(*) FROM main.shard_seen WHERE stamp=%" PRId64,
                   (int64_t)hash);
    return results_query_integer(results, sql, 0, &count, NULL) && count > 0;
}

bool freshness_is_newer(const struct stamp *shard, bool is_sibling, struct results *results,
                        const struct stamp *own)
{
    /* A rerun that adds nothing to the same campaign does not make it stale. */
    const bool is_same = shard->campaign == own->campaign && shard->campaign != 0;
    if (is_recorded(results, is_same ? shard->content : shard->invocation)) {
        return false;
    }
    int64_t is_merged = 0;
    (void)results_query_integer(results, "SELECT EXISTS(SELECT 1 FROM main.shard_seen)", 0,
                                &is_merged, NULL); /* without records, the times decide */
    if ((is_merged != 0 && is_sibling) || shard->started_at[0] == '\0') {
        return true;
    }
    const int order = strcmp(shard->started_at, own->started_at);
    return is_same ? order > 0 : order >= 0;
}

static bool keep_run(void *context, const struct results_row *row)
{
    map_put(context, hash_row(row), 1);
    return true;
}

struct search {
    const struct map *runs;
    bool is_lacking;
};

static bool find_run(void *context, const struct results_row *row)
{
    struct search *search = context;
    search->is_lacking = map_find(search->runs, hash_row(row)) == NULL;
    return !search->is_lacking;
}

/* Does the shard's campaign have a run that is not in `runs`, or has another result there? */
static bool has_other_runs(const char *path, const struct map *runs)
{
    char sql[sizeof(runs_sql) + 64];
    struct search search = {.runs = runs};
    (void)snprintf(sql, sizeof(sql), "%s WHERE cell_id IN (SELECT cell_id FROM main.outcome_cell)",
                   runs_sql);
    struct results *shard = results_open(path, RESULTS_READ, NULL);
    const bool is_read =
        shard != NULL && results_query(shard, sql, NULL, 0, find_run, &search, NULL);
    results_close(shard, NULL); /* nothing was written */
    return !is_read || search.is_lacking;
}

/* `runs`: those of `results`, read on first use. */
static const char *check_shard(const struct stamp *shard, struct results *results,
                               const struct stamp *own, struct map *runs, struct arena *arena)
{
    if (!freshness_is_newer(shard, true, results, own)) {
        return NULL;
    }
    if (shard->problem != NULL) {
        return arena_printf(arena, "'%s' may be stale: %s", own->path, shard->problem);
    }
    const bool is_same = shard->campaign == own->campaign;
    if (is_same && runs->count == 0) {
        (void)results_query(results, runs_sql, NULL, 0, keep_run, runs, NULL);
    }
    if (is_same && !has_other_runs(shard->path, runs)) {
        return NULL;
    }
    return arena_printf(arena, "'%s' is stale: the newer shard '%s' has %s; run `squall merge`",
                        own->path, shard->path,
                        is_same ? "unmerged runs" : "a different scenario, seed list or build");
}

static const char *find_staleness(const char *path, struct arena *arena)
{
    const char *slash = strrchr(path, '/');
    if (strcmp(slash == NULL ? path : slash + 1, "results.sqlite") != 0) {
        return NULL; /* a renamed copy is old on purpose */
    }
    struct vec paths;
    struct map runs;
    struct stamp own = {.path = path};
    const char *reason = NULL;
    vec_init(&paths, sizeof(const char *), UINT32_MAX);
    map_init(&runs);
    freshness_find_shards(slash == NULL ? "." : arena_strndup(arena, path, (size_t)(slash - path)),
                          arena, &paths);
    struct results *results = paths.count > 0 ? results_open(path, RESULTS_READ, NULL) : NULL;
    if (results != NULL) {
        (void)read_stamp(&own, results, NULL); /* an incomplete stamp matches no shard */
    }
    for (uint32_t i = 0; i < paths.count && results != NULL && reason == NULL; i++) {
        struct stamp shard;
        stamp_read(&shard, *(const char **)vec_at(&paths, i), arena);
        reason = check_shard(&shard, results, &own, &runs, arena);
    }
    results_close(results, NULL); /* nothing was written */
    map_release(&runs);
    vec_release(&paths);
    return reason;
}

const char *freshness_check(const char *path, struct arena *arena)
{
    const char *why = find_staleness(path, arena);
    if (why != NULL) {
        diagnostics_record(&(struct diagnostic){
            .is_warning = true, .id = MISTAKE_STALE_RESULTS.id, .message = why, .file = path});
    }
    return why;
}
