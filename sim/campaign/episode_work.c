/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The results of probes decide which episodes follow, so the work has several rounds. */
#include "sim/campaign/episode_work.h"

#include "analysis/figures/downtime.h"
#include "analysis/fleet/fleet_store.h"
#include "analysis/results/episode_rows.h"
#include "analysis/run/result_flat.h"
#include "sim/base/diagnostics.h"
#include "sim/base/hash.h"
#include "sim/base/mistakes.h"
#include "sim/base/units.h"
#include "sim/campaign/identity.h"
#include "sim/campaign/recordings.h"
#include "sim/campaign/reuse_check.h"
#include "sim/spec/program.h"
#include "sim/worker/episode/episode_counts.h"
#include "sim/worker/episode/episodes.h"
#include "sim/worker/episode/long_outages.h"
#include "sim/worker/machine.h"
#include "sim/worker/software/inputs.h"

#include <string.h>

#define PROVISIONAL_NS (20 * NS_PER_S) /* until the first curve; the time then doubles */

/* Shards that measure their own probes could disagree about the episodes that a seed needs. */
bool episode_work_is_divided(const struct plan *plan, uint32_t cell, const struct shard *shard)
{
    const struct run_spec *spec = &plan->cells[cell].spec;
    return shard->of > plan->seed_count && episodes_are_stored(spec) && !spec_measures_cpu(spec) &&
           spec->fleet.episodes.validate_ns == 0;
}

/* Of the scenario's own run, in a divided cell. */
static uint64_t own_key(int64_t cell_id, uint64_t seed)
{
    return hash_mix((uint64_t)cell_id, seed);
}

/* -------------------------------------------------------------------------------------- caches */

/* A record that is not taken may have held inputs of the others, so it invalidates them all. */
static void take_row(void *context, const struct episode_row *row)
{
    struct episode_cache *cache = context;
    struct run_result record;
    struct err ignored = {0};
    result_init(&record);
    cache->is_foreign |= strcmp(row->build, build_version()) != 0;
    if (!episode_cache_is_full(cache) &&
        result_decode(&record, row->bytes.items, row->bytes.count, &ignored)) {
        episode_cache_add(cache, row->key, &record);
    } else {
        cache->system = 0;
    }
    result_release(&record);
}

static bool load(struct results *results, struct episode_cache *cache, struct err *err)
{
    return episode_rows_read(results, cache->system, (struct episode_rows_reader){take_row, cache},
                             err);
}

/* Cells that differ only in their rates share a cache. */
static bool open_cache(const struct episode_work *work, uint32_t cell, struct err *err)
{
    const struct plan *plan = work->pool->plan;
    const struct run_spec *spec = &plan->cells[cell].spec;
    struct episode_cache **caches = work->pool->episode_caches;
    const uint64_t system = identity_of_episodes(spec, &work->identities[cell]);
    for (uint32_t i = 0; i < plan->cell_count; i++) {
        if (caches[i] != NULL && caches[i]->system == system) {
            caches[cell] = caches[i];
            return true;
        }
    }
    caches[cell] = episode_cache_new(system);
    if (!load(work->results, caches[cell], err)) {
        return false;
    }
    if (caches[cell]->system == system && !inputs_are_stale(spec, &caches[cell]->inputs)) {
        return true;
    }
    caches[cell]->system = system;
    episode_cache_clear(caches[cell]);
    return episode_rows_drop(work->results, system, err);
}

void episode_work_release(const struct episode_work *work)
{
    struct episode_cache **caches = work->pool->episode_caches;
    for (uint32_t i = 0; i < work->pool->plan->cell_count; i++) {
        struct episode_cache *cache = caches[i];
        for (uint32_t k = i; cache != NULL && k < work->pool->plan->cell_count; k++) {
            caches[k] = caches[k] == cache ? NULL : caches[k];
        }
        if (cache != NULL) {
            episode_cache_free(cache);
        }
    }
}

/* -------------------------------------------------------------------------------------- rounds */

struct round {
    const struct episode_work *work;
    struct vec orders;
    uint32_t given;
    struct map ordered;       /* by system and key */
    struct run_result stored; /* room for one record */
    bool is_fine;
    struct err *err;
    int64_t show_at_ns; /* the next provisional curve */
};

static uint64_t key_of(const struct episode_work *work, const struct order *order)
{
    return order->part == ORDER_EPISODE ? episode_key(&order->episode)
                                        : own_key(work->cell_ids[order->cell], order->seed);
}

/* The episodes of another build are sampled like its runs (reuse_check.h). */
static void add_order(struct round *round, const struct order *order)
{
    struct episode_cache *cache = round->work->pool->episode_caches[order->cell];
    const uint64_t key = key_of(round->work, order);
    const bool is_stored = map_find(&cache->offsets, key) != NULL;
    const bool is_sampled =
        cache->is_foreign && (cache->repeated == 0 || key % 100 < REUSE_CHECK_PERCENT);
    if ((is_stored ? is_sampled : !episode_cache_is_full(cache)) &&
        map_find(&round->ordered, hash_mix(cache->system, key)) == NULL) {
        cache->repeated += is_stored;
        map_put(&round->ordered, hash_mix(cache->system, key), 0);
        vec_append(&round->orders, order);
    }
}

static bool is_in_shard(const struct shard *shard, uint32_t class_index, uint32_t number)
{
    return (class_index + number) % shard->of == shard->index - 1;
}

/* Every shard needs the probes. The order of the run reports an error of the design. */
static void add_episodes(struct round *round, struct order order, bool is_divided)
{
    const struct episode_work *work = round->work;
    struct episodes *episodes = episodes_new(NULL);
    struct err ignored = {0};
    episodes->cache = work->pool->episode_caches[order.cell];
    const bool is_designed =
        episodes_design(episodes, &work->pool->plan->cells[order.cell], &ignored);
    order.part = ORDER_EPISODE;
    for (uint32_t i = 0; i < episodes->missing.count; i++) {
        order.episode = *(const struct episode_id *)vec_at(&episodes->missing, i);
        add_order(round, &order);
    }
    for (uint32_t i = 0; is_designed && i < episodes->fleet.class_count; i++) {
        struct episode_id id = {EPISODE_MAIN, order.seed, .class_ = episodes->fleet.classes[i]};
        for (id.number = 0; id.number < episodes->allocation[i]; id.number++) {
            order.episode = episodes_id(episodes, order.seed, &id.class_, id.number);
            if (!is_divided || is_in_shard(&work->shard, i, id.number)) {
                add_order(round, &order);
            }
        }
        /* A merge can run nothing, and no shard knows the estimate. */
        const int64_t phase_ns = is_divided ? long_outages_phase_ns(episodes, i, 0) : 0;
        for (id.number = 0; phase_ns > 0 && id.number < LONG_OUTAGE_PROBES; id.number++) {
            order.episode = long_outages_probe(id, phase_ns);
            if (is_in_shard(&work->shard, i, id.number)) {
                add_order(round, &order);
            }
        }
    }
    episodes_free(episodes);
}

static bool add_cell(struct round *round, struct order order)
{
    const struct episode_work *work = round->work;
    const struct run_spec *spec = &work->pool->plan->cells[order.cell].spec;
    const bool is_divided = episode_work_is_divided(work->pool->plan, order.cell, &work->shard);
    const bool is_own = shard_has(&work->shard, &work->identities[order.cell], spec, order.seed);
    bool has_run = false;
    if (!episodes_are_stored(spec) || !(is_own || is_divided) ||
        recordings_has_own(&work->pool->plan->cells[order.cell], order.seed)) {
        return true;
    }
    if (!results_has_run(work->results, work->cell_ids[order.cell], order.seed, &has_run,
                         round->err) ||
        !open_cache(work, order.cell, round->err)) {
        return false;
    }
    if (!has_run) {
        add_episodes(round, order, is_divided);
    }
    if (!has_run && is_own && is_divided) {
        order.part = ORDER_WITHOUT_EPISODES;
        add_order(round, &order);
    }
    return true;
}

static bool next_order(void *context, struct order *order)
{
    struct round *round = context;
    if (round->given == round->orders.count) {
        return false;
    }
    *order = *(const struct order *)vec_at(&round->orders, round->given++);
    return true;
}

/* The repetition of a stored episode follows its recording. */
static bool find_recording(const struct pool_options *pool, const struct order *order,
                           struct vec *bytes, struct err *)
{
    struct round *round = pool->context;
    if (episode_cache_read(pool->episode_caches[order->cell], key_of(round->work, order),
                           &round->stored)) {
        vec_append_all(bytes, round->stored.recording.items, round->stored.recording.count);
    }
    return true;
}

static void on_delivery(void *context, const struct delivery *delivery)
{
    struct round *round = context;
    const struct episode_work *work = round->work;
    const struct run_result *record = delivery->result;
    struct episode_cache *cache = work->pool->episode_caches[delivery->order.cell];
    const uint64_t key = key_of(work, &delivery->order);
    work->progress->done++;
    if (episode_cache_read(cache, key, &round->stored)) {
        if (round->stored.digest == record->digest &&
            episodes_digest(&round->stored) == episodes_digest(record)) {
            return;
        }
        diagnostics_warn(MISTAKE_CHANGED_BUILD,
                         "the episodes of '%s' are from another build, and one now has another "
                         "digest. Rerunning all episodes",
                         work->pool->plan->name);
        episode_cache_clear(cache);
        map_clear(&round->ordered);
        round->is_fine =
            round->is_fine && episode_rows_drop(work->results, cache->system, round->err);
    }
    if (!episode_cache_is_full(cache)) {
        const struct episode_row row = {cache->system, key, build_version(),
                                        episode_cache_add(cache, key, record)};
        round->is_fine = round->is_fine && episode_rows_add(work->results, &row, round->err);
    }
}

/* Stores each cell's provisional downtime, which the summary of an unfinished campaign shows. */
static void estimate_early(struct round *round, struct text *line)
{
    const struct episode_work *work = round->work;
    struct arena arena;
    arena_init(&arena);
    for (uint32_t i = 0; i < work->pool->plan->cell_count && round->is_fine; i++) {
        const struct cell *cell = &work->pool->plan->cells[i];
        struct episodes *episodes = episodes_new(NULL);
        struct err ignored = {0};
        episodes->cache = work->pool->episode_caches[i];
        if (episodes->cache != NULL) {
            (void)episodes_design(episodes, cell, &ignored);
        }
        const double seconds = downtime_s_per_year(episode_counts_provisional(episodes));
        if (seconds >= 0) {
            round->is_fine =
                results_add_model_value(work->results, work->cell_ids[i], EPISODE_PROVISIONAL,
                                        "downtime_s", seconds, round->err);
            text_printf(line, "%s%s (%u replica%s)", line->length > 0 ? ", " : "",
                        downtime_brief(&arena, seconds), cell->spec.fleet.machines,
                        cell->spec.fleet.machines == 1 ? "" : "s");
        }
        episodes_free(episodes);
    }
    arena_release(&arena);
}

static void show_estimates(struct round *round, bool is_quiet)
{
    struct text line;
    text_init(&line);
    estimate_early(round, &line);
    if (line.length > 0 && !is_quiet) {
        progress_clear_line();
        (void)fprintf(stderr, "provisional downtime per year: %s\n", text_of(&line));
    }
    text_release(&line);
}

static void on_idle(void *context)
{
    struct round *round = context;
    const struct episode_work *work = round->work;
    if (real_wall_ns() >= round->show_at_ns) {
        round->show_at_ns = (2 * real_wall_ns()) - work->progress->started_ns;
        show_estimates(round, work->progress->is_quiet);
    }
    work->pool->on_idle(work->pool->context);
}

static bool is_cancelled(void *context)
{
    const struct round *round = context;
    return !round->is_fine || round->work->pool->is_cancelled(round->work->pool->context);
}

/* Later campaigns need not sample the records again that this build has reproduced. */
static void adopt_foreign(struct round *round)
{
    const struct episode_work *work = round->work;
    for (uint32_t i = 0; i < work->pool->plan->cell_count && !is_cancelled(round); i++) {
        struct episode_cache *cache = work->pool->episode_caches[i];
        if (cache != NULL && cache->is_foreign && cache->repeated > 0) {
            cache->is_foreign = false;
            round->is_fine =
                episode_rows_set_build(work->results, cache->system, build_version(), round->err);
        }
    }
}

bool episode_work_run(const struct episode_work *work, struct order run, struct err *err)
{
    struct round round = {
        .work = work, .is_fine = true, .err = err, .show_at_ns = real_wall_ns() + PROVISIONAL_NS};
    struct pool_options pool = *work->pool;
    pool.is_in_order = false;
    pool.next = next_order;
    pool.find_recording = find_recording;
    pool.on_delivery = on_delivery;
    pool.on_idle = on_idle;
    pool.is_cancelled = is_cancelled;
    pool.context = &round;
    const struct progress runs = *work->progress;
    work->progress->unit = "episodes";
    work->progress->may_grow = true;
    work->progress->done = work->progress->skipped = 0;
    work->progress->sim_ns = 0;
    work->progress->started_ns = real_wall_ns();
    vec_init(&round.orders, sizeof(struct order), UINT32_MAX);
    map_init(&round.ordered);
    result_init(&round.stored);
    for (bool has_more = true; has_more && !is_cancelled(&round);) {
        for (run.cell = 0; run.cell < pool.plan->cell_count && round.is_fine; run.cell++) {
            round.is_fine = add_cell(&round, run);
        }
        work->progress->total = round.orders.count;
        has_more = round.given < round.orders.count;
        round.is_fine = pool_run(&pool, err) && round.is_fine;
    }
    if (is_cancelled(&round)) {
        show_estimates(&round, true);
    }
    adopt_foreign(&round);
    result_release(&round.stored);
    map_release(&round.ordered);
    vec_release(&round.orders);
    *work->progress = runs;
    return round.is_fine;
}

/* ------------------------------------------------------------------------------- merged shards */

static bool join_run(struct results *results, const struct cell *cell, int64_t cell_id,
                     struct run_result *result, struct err *err)
{
    const uint64_t key = own_key(cell_id, result->seed);
    struct episode_cache *cache = episode_cache_new(0);
    struct episodes *episodes = episodes_new(NULL);
    struct results_cost cost = {0};
    episodes->cache = cache;
    bool is_fine =
        episode_rows_find(results, key, &cache->system, err) && load(results, cache, err) &&
        results_query_integer(results, "SELECT max(shard_id) FROM shard", 0, &cost.shard_id, err);
    if (is_fine && episode_cache_read(cache, key, result)) {
        episodes_run(episodes, cell, result->seed, result);
        episode_cache_add_inputs(cache, result);
        is_fine = episodes->missing.count > 0 ||
                  results_add_run(results, cell_id, result, &cost, NULL, err);
    }
    episodes_free(episodes);
    episode_cache_free(cache);
    return is_fine;
}

bool episode_work_join(struct results *results, const struct plan *plan, const struct asked *asked,
                       uint64_t *added, struct err *err)
{
    struct run_result result;
    bool is_fine = true;
    result_init(&result);
    for (uint32_t i = 0; i < plan->cell_count && is_fine; i++) {
        const struct run_spec *spec = &plan->cells[i].spec;
        const int64_t id = asked->cells[i].id;
        for (uint64_t k = 0; episodes_are_stored(spec) && k < plan->seed_count && is_fine; k++) {
            bool has_run = false;
            result.seed = plan_seed(plan, k);
            is_fine = results_has_run(results, id, result.seed, &has_run, err);
            if (is_fine && !has_run) {
                is_fine = join_run(results, &plan->cells[i], id, &result, err) &&
                          results_has_run(results, id, result.seed, &has_run, err);
                *added += has_run;
            }
        }
        is_fine = is_fine &&
                  (!episodes_are_asked(spec) || fleet_store_add(results, id, &spec->fleet, err));
    }
    result_release(&result);
    return is_fine && results_commit(results, err);
}
