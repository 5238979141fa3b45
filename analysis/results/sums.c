/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Per-cell sums (histograms, probes, counts of checks and calls) are accumulated in memory, and
 * added to their rows at the end of the transaction or on request. A hundred updates per run would
 * cost more than the run. Sums share a transaction with the runs that they count, so the two always
 * agree.
 *
 * A histogram keeps only the bins between its minimum and maximum, because thousands of cells have
 * sums at the same time. */
#include "analysis/results/sums.h"

#include "analysis/check/names.h"
#include "analysis/results/store.h"
#include "sim/base/base.h"
#include "sim/base/vec.h"

#include <stdlib.h>
#include <string.h>

#define BIN_MAX ((uint64_t)UINT32_MAX) /* of a histogram; none has more than its count */

struct pending_bins {
    uint64_t count;
    uint32_t first;
    uint32_t bin_count;
    uint32_t *bins; /* from `first` on */
};
struct pending_name {
    char name[RESULT_NAME_SIZE];
    uint64_t runs;
    uint64_t violated;
    uint64_t known;
    uint64_t unknown;
    uint64_t comparisons; /* probes: seeds that hit it */
    uint64_t first_seed;
};
struct pending_call {
    struct result_call call; /* its sums; `measured_ns` stays as it is */
    uint64_t runs;
    int64_t measured_us;
};
struct pending_cell {
    int64_t cell_id;
    struct pending_bins latency;
    struct pending_bins visibility;
    struct vec checks; /* struct pending_name */
    struct vec probes; /* struct pending_name */
    struct vec calls;  /* struct pending_call */
};

static struct pending_cell *pending_of(struct results *results, int64_t cell_id)
{
    const uint64_t *known = map_find(&results->cell_of, (uint64_t)cell_id);
    if (known != NULL) {
        return results->cells[*known];
    }
    ASSERT(results->cell_count < PENDING_CELLS_MAX);
    struct pending_cell *cell = calloc(1, sizeof(*cell));
    ASSERT(cell != NULL);
    cell->cell_id = cell_id;
    vec_init(&cell->checks, sizeof(struct pending_name), RESULT_CHECKS_MAX * 16);
    vec_init(&cell->probes, sizeof(struct pending_name), RESULT_PROBES_MAX * 16);
    vec_init(&cell->calls, sizeof(struct pending_call), UINT32_MAX);
    map_put(&results->cell_of, (uint64_t)cell_id, results->cell_count);
    results->cells[results->cell_count++] = cell;
    return cell;
}

/* Makes room for these bins too. */
static void widen(struct pending_bins *sum, struct histogram_span span)
{
    const uint32_t own_end = sum->first + sum->bin_count;
    const bool is_empty = sum->bin_count == 0;
    const uint32_t first = is_empty || span.first < sum->first ? span.first : sum->first;
    const uint32_t end = is_empty || span.end > own_end ? span.end : own_end;
    if (end - first == sum->bin_count) {
        return;
    }
    uint32_t *bins = calloc(end - first, sizeof(*bins));
    ASSERT(bins != NULL);
    for (uint32_t i = 0; i < sum->bin_count; i++) {
        bins[sum->first - first + i] = sum->bins[i];
    }
    free(sum->bins);
    sum->bins = bins;
    sum->first = first;
    sum->bin_count = end - first;
}

static void add_histogram(struct pending_bins *sum, const struct histogram *histogram)
{
    const struct histogram_span span = histogram_span(histogram);
    if (histogram->count == 0) {
        return;
    }
    widen(sum, span);
    for (uint32_t bin = span.first; bin < span.end; bin++) {
        sum->bins[bin - sum->first] += histogram->bins[bin];
    }
    sum->count += histogram->count;
}

static struct pending_name *pending_named(struct vec *names, const char *name)
{
    for (uint32_t i = 0; i < names->count; i++) {
        struct pending_name *known = vec_at(names, i);
        if (strcmp(known->name, name) == 0) {
            return known;
        }
    }
    struct pending_name *made = vec_push(names);
    result_copy_text(made->name, sizeof(made->name), name);
    made->first_seed = UINT64_MAX;
    return made;
}

/* All runs of a cell have the same calls, in the same order. */
static void add_call(struct vec *sums, uint32_t place, const struct result_call *call)
{
    struct pending_call *sum = place < sums->count ? vec_at(sums, place) : NULL;
    const bool is_same = sum != NULL && sum->call.is_load == call->is_load &&
                         strcmp(sum->call.caller, call->caller) == 0 &&
                         strcmp(sum->call.callee, call->callee) == 0;
    if (!is_same) {
        sum = vec_push(sums);
        *sum = (struct pending_call){.call = *call};
        sum->call.sent = 0;
        sum->call.ok = 0;
    }
    sum->runs++;
    sum->measured_us += call->measured_ns / 1000;
    sum->call.sent += call->sent;
    sum->call.ok += call->ok;
}

bool sums_add(struct results *results, int64_t cell_id, const struct run_result *result,
              struct err *err)
{
    ASSERT(result != NULL);
    if (results->cell_count == PENDING_CELLS_MAX && !sums_flush(results, err)) {
        return false;
    }
    struct pending_cell *cell = pending_of(results, cell_id);
    if (cell->latency.count > BIN_MAX - result->latency.count ||
        cell->visibility.count > BIN_MAX - result->visibility.count) {
        if (!sums_flush(results, err)) {
            return false;
        }
        cell = pending_of(results, cell_id);
    }
    add_histogram(&cell->latency, &result->latency);
    add_histogram(&cell->visibility, &result->visibility);
    for (uint32_t i = 0; i < result->checks.count; i++) {
        const struct result_check *check = vec_at(&result->checks, i);
        struct pending_name *sum = pending_named(&cell->checks, check->name);
        sum->runs++;
        sum->violated += check->is_violated;
        sum->known += check->is_known;
        sum->unknown += check->is_unknown;
        sum->comparisons += check->comparisons;
    }
    /* Instrumented code has thousands of probes, in much the same order in each run. */
    for (uint32_t i = 0, next = 0; i < result->probes.count; i++) {
        const struct result_probe *probe = vec_at(&result->probes, i);
        struct pending_name *sum = next < cell->probes.count ? vec_at(&cell->probes, next) : NULL;
        if (sum == NULL || strcmp(sum->name, probe->name) != 0) {
            sum = pending_named(&cell->probes, probe->name);
        }
        next = (uint32_t)(sum - (struct pending_name *)cell->probes.items) + 1;
        sum->comparisons += probe->hits > 0;
        if (probe->hits > 0 && (sum->comparisons == 1 || result->seed < sum->first_seed)) {
            sum->first_seed = result->seed;
        }
    }
    for (uint32_t i = 0; i < result->calls.count; i++) {
        add_call(&cell->calls, i, vec_at(&result->calls, i));
    }
    return true;
}

static bool flush_histogram(struct results *results, int64_t cell_id, const char *metric,
                            const struct pending_bins *sum, struct err *err)
{
    for (uint32_t i = 0; i < sum->bin_count; i++) {
        const uint32_t bin = sum->first + i;
        if (sum->bins[i] == 0) {
            continue;
        }
        const struct store_value row[] = {
            as_integer(cell_id), as_text(metric), as_count(histogram_bin_lo(bin)),
            as_count(histogram_bin_hi(bin)), as_integer(sum->bins[i])};
        if (!store_put(results,
                       "INSERT INTO hist VALUES(?1,?2,'',?3,?4,?5) ON CONFLICT DO UPDATE SET "
                       "n=n+excluded.n",
                       row, ARRAY_COUNT(row), err)) {
            return false;
        }
    }
    return true;
}

static bool flush_checks(struct results *results, const struct pending_cell *cell, struct err *err)
{
    for (uint32_t i = 0; i < cell->checks.count; i++) {
        const struct pending_name *sum = vec_at(&cell->checks, i);
        const struct store_value row[] = {as_integer(cell->cell_id), as_text(sum->name),
                                          as_count(sum->runs),       as_count(sum->violated),
                                          as_count(sum->known),      as_count(sum->unknown),
                                          as_count(sum->comparisons)};
        if (!store_put(
                results,
                "INSERT INTO check_count VALUES(?1,?2,?3,?4,?5,?6,?7) ON CONFLICT DO UPDATE SET "
                "runs=runs+excluded.runs, violated=violated+excluded.violated, "
                "known=known+excluded.known,"
                " unknown=unknown+excluded.unknown, comparisons=comparisons+excluded.comparisons",
                row, ARRAY_COUNT(row), err)) {
            return false;
        }
    }
    return true;
}

/* Names of squall's own probes have a place; what else there is, models made. */
static const char *source_of(const char *probe)
{
    for (uint32_t i = 0; checks_shown[i].name != NULL; i++) {
        if (strcmp(probe, checks_shown[i].name) == 0) {
            return "squall";
        }
    }
    return "model";
}

static bool flush_probes(struct results *results, const struct pending_cell *cell, struct err *err)
{
    for (uint32_t i = 0; i < cell->probes.count; i++) {
        const struct pending_name *sum = vec_at(&cell->probes, i);
        char seed[19];
        const struct store_value row[] = {
            as_integer(cell->cell_id), as_text(sum->name), as_text(source_of(sum->name)),
            as_count(sum->comparisons),
            as_text(sum->comparisons > 0 ? store_hex(sum->first_seed, seed) : NULL)};
        if (!store_put(
                results,
                "INSERT INTO probe VALUES(?1,?2,?3,?4,?5) ON CONFLICT DO UPDATE SET "
                "hits=hits+excluded.hits, first_seed=min(coalesce(first_seed,excluded.first_seed),"
                "coalesce(excluded.first_seed,first_seed))",
                row, ARRAY_COUNT(row), err)) {
            return false;
        }
    }
    return true;
}

/* Stores the runs' request counts by caller and callee. */
static bool flush_calls(struct results *results, const struct pending_cell *cell, struct err *err)
{
    for (uint32_t i = 0; i < cell->calls.count; i++) {
        const struct pending_call *sum = vec_at(&cell->calls, i);
        const struct store_value row[] = {as_integer(cell->cell_id), as_integer(sum->call.is_load),
                                          as_text(sum->call.caller), as_text(sum->call.callee),
                                          as_count(sum->runs),       as_integer(sum->measured_us),
                                          as_count(sum->call.sent),  as_count(sum->call.ok)};
        if (!store_put(
                results,
                "INSERT INTO call_count VALUES(?1,?2,?3,?4,?5,?6,?7,?8) ON CONFLICT DO UPDATE SET "
                "runs=runs+excluded.runs, measured_us=measured_us+excluded.measured_us, "
                "sent=sent+excluded.sent, ok=ok+excluded.ok",
                row, ARRAY_COUNT(row), err)) {
            return false;
        }
    }
    return true;
}

void sums_release(struct results *results)
{
    for (uint32_t i = 0; i < results->cell_count; i++) {
        free(results->cells[i]->latency.bins);
        free(results->cells[i]->visibility.bins);
        vec_release(&results->cells[i]->checks);
        vec_release(&results->cells[i]->probes);
        vec_release(&results->cells[i]->calls);
        free(results->cells[i]);
    }
    results->cell_count = 0;
    map_clear(&results->cell_of);
}

bool sums_flush(struct results *results, struct err *err)
{
    bool is_fine = true;
    for (uint32_t i = 0; i < results->cell_count; i++) {
        const struct pending_cell *cell = results->cells[i];
        is_fine = is_fine &&
                  flush_histogram(results, cell->cell_id, "latency", &cell->latency, err) &&
                  flush_histogram(results, cell->cell_id, "visibility", &cell->visibility, err) &&
                  flush_checks(results, cell, err) && flush_probes(results, cell, err) &&
                  flush_calls(results, cell, err);
    }
    sums_release(results);
    return is_fine;
}
