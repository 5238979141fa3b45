/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Stores the result of one run: its row, and the rows that refer to it. */
#include "analysis/results/input_rows.h"
#include "analysis/results/results.h"
#include "analysis/results/share.h"
#include "analysis/results/store.h"
#include "analysis/results/sums.h"
#include "analysis/results/write_run.h"
#include "sim/base/base.h"
#include "sim/base/hash.h"
#include "sim/base/secrets.h"
#include "sim/base/text.h"
#include "sim/spec/computation.h"
#include "sim/spec/status.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

/* Rows lie in the order of ids, and what is written or read together should lie together: a million
 * runs all over the file would cost a page of each table for each. So 2^32 neighbouring seeds have
 * ids one after the other, from a hash on. */
int64_t results_run_id(int64_t cell_id, uint64_t seed)
{
    const uint64_t words[2] = {(uint64_t)cell_id, seed >> 32};
    const uint64_t id = ((hash_bytes(words, sizeof(words)) >> 1) + (uint32_t)seed) & INT64_MAX;
    return id == 0 ? 1 : (int64_t)id;
}

/* Which of the 64 runs with the ids from `first` on does the file have? */
static bool look_up(struct results *results, int64_t first, uint64_t *has, struct err *err)
{
    /* Within a transaction the file is locked once, and not for each question. */
    if (results->mode == RESULTS_APPEND && !store_begin(results, err)) {
        return false;
    }
    sqlite3_stmt *statement = store_prepare(
        results, "SELECT run_id FROM main.run WHERE run_id BETWEEN ?1 AND ?1+63", err);
    if (statement == NULL) {
        return false;
    }
    bind_integer(statement, 1, first);
    int rc;
    *has = 0;
    while ((rc = sqlite3_step(statement)) == SQLITE_ROW) {
        *has |= UINT64_C(1) << (sqlite3_column_int64(statement, 0) - first);
    }
    const bool is_fine = rc == SQLITE_DONE || store_fail(results, "read", err);
    sqlite3_reset(statement);
    return is_fine;
}

bool results_has_run(struct results *results, int64_t cell_id, uint64_t seed, bool *has,
                     struct err *err)
{
    const uint64_t run_id = (uint64_t)results_run_id(cell_id, seed);
    const uint64_t *known = map_find(&results->known, run_id / 64);
    uint64_t runs = 0;
    if (known != NULL) {
        runs = *known;
    } else if (look_up(results, (int64_t)(run_id / 64 * 64), &runs, err)) {
        map_put(&results->known, run_id / 64, runs);
    } else {
        return false;
    }
    *has = (runs >> run_id % 64 & 1) != 0;
    return true;
}

/* A rise of a load has no injection. Readers still have to know that the run had a trigger. */
static uint64_t fault_count_of(const struct run_result *result)
{
    const bool has_only_rise =
        result->fault_total == 0 && result->recovery_ns != RESULT_RECOVERY_NO_FAULT;
    return has_only_rise ? 1 : result->fault_total;
}

static bool add_run_row(struct results *results, int64_t run_id, int64_t cell_id,
                        const struct run_result *result, struct err *err)
{
    char hex[19];
    char digest[17];
    snprintf(digest, sizeof(digest), "%016" PRIx64, result->digest);
    const struct store_value row[] = {as_integer(run_id),
                                      as_integer(cell_id),
                                      as_text(store_hex(result->seed, hex)),
                                      as_text(verdict_name(result->verdict)),
                                      as_text(result->reason),
                                      as_text(digest),
                                      as_count(result->events),
                                      as_integer(result->sim_ns),
                                      as_count(result->offered),
                                      as_count(result->attempts),
                                      as_count(result->ok),
                                      as_count(result->failed),
                                      as_count(result->info),
                                      as_integer(result->up_ns),
                                      as_integer(result->measured_ns),
                                      as_count(fault_count_of(result)),
                                      as_integer(result->is_metastable),
                                      as_optional(result->recovery_ns)};
    return store_put(
        results,
        "INSERT INTO run VALUES(?1,?2,?3,?4,?5,?6,?7,?8,?9,?10,?11,?12,?13,?14,?15,?16,?17,?18)",
        row, ARRAY_COUNT(row), err);
}

/* Violations that fail the run come first, so `ord` 0 is the most relevant. */
static bool add_violations(struct results *results, int64_t run_id, const struct run_result *result,
                           bool is_known, uint32_t *ord, struct err *err)
{
    for (uint32_t i = 0; i < result->violations.count; i++) {
        const struct result_violation *violation = vec_at(&result->violations, i);
        if (violation->is_known != is_known) {
            continue;
        }
        const struct store_value row[] = {
            as_integer(run_id),
            as_integer((*ord)++),
            as_text(violation->check),
            as_integer(violation->time_ns),
            as_integer(violation->event == RESULT_EVENT_NONE ? -1 : (int64_t)violation->event),
            as_text(violation->node_name[0] == '\0' ? NULL : violation->node_name),
            as_text(violation->message),
            as_integer(violation->is_known),
            as_text(violation->signature.text[0] == '\0' ? NULL
                                                         : secrets_mask(violation->signature.text)),
            as_text(violation->stack)};
        if (!store_put(results,
                       "INSERT INTO "
                       "violation(run_id,ord,invariant,sim_ns,event_no,node,message,known,detail) "
                       "VALUES(?1,?2,?3,?4,?5,?6,?7,?8,iif(?10='',json_object('signature',?9),"
                       "json_object('signature',?9,'stack',?10)))",
                       row, ARRAY_COUNT(row), err)) {
            return false;
        }
    }
    return true;
}

static bool add_doubts(struct results *results, int64_t run_id, const struct run_result *result,
                       struct err *err)
{
    for (uint32_t i = 0; i < result->checks.count; i++) {
        const struct result_check *check = vec_at(&result->checks, i);
        if (!check->is_unknown || check->why[0] == '\0') {
            continue;
        }
        const struct store_value row[] = {as_integer(run_id), as_integer(i), as_text(check->name),
                                          as_text(check->why)};
        if (!store_put(results, "INSERT INTO doubt VALUES(?1,?2,?3,?4)", row, ARRAY_COUNT(row),
                       err)) {
            return false;
        }
    }
    return true;
}

/* All in one statement: that costs a third of one for each. */
static bool write_metrics(struct results *results, int64_t run_id, struct err *err)
{
    struct store_value row[1 + 2 * METRICS_AT_ONCE] = {as_integer(run_id)};
    for (uint32_t i = 0; i < results->metric_count; i++) {
        row[1 + 2 * i] = as_text(results->metrics[i].name);
        row[2 + 2 * i] = as_real(results->metrics[i].value);
    }
    results->metric_count = 0;
    return store_put(
        results,
        "INSERT OR FAIL INTO metric SELECT ?1, column1, column2 FROM (VALUES(?2,?3),(?4,?5),"
        "(?6,?7),(?8,?9),(?10,?11),(?12,?13),(?14,?15),(?16,?17),(?18,?19),(?20,?21),(?22,?23),"
        "(?24,?25)) WHERE column1 IS NOT NULL",
        row, ARRAY_COUNT(row), err);
}

bool write_metric(struct results *results, int64_t run_id, const char *name, double value,
                  struct err *err)
{
    results->metrics[results->metric_count++] = (struct store_metric){name, value};
    return results->metric_count < METRICS_AT_ONCE || write_metrics(results, run_id, err);
}

static bool add_computation(struct results *results, int64_t run_id,
                            const struct result_metric *metric, struct err *err)
{
    const char *rest = metric->name + strlen(COMPUTATION_METRIC);
    const int length = (int)strcspn(rest, " ");
    char figure[RESULT_NAME_SIZE];
    char *group = NULL;
    const long level = strtol(rest + length, &group, 10);
    ASSERT(group[0] == ' ');
    snprintf(figure, sizeof(figure), "%.*s", length, rest);
    const struct store_value row[] = {as_integer(run_id), as_text(group + 1), as_text(figure),
                                      as_integer(level), as_integer((int64_t)metric->value)};
    return store_put(results, "INSERT INTO computation VALUES(?1,?2,?3,?4,?5)", row,
                     ARRAY_COUNT(row), err);
}

/* Stores the metrics that cannot be derived from the columns of `run` or the cell's sums. */
static bool add_metrics(struct results *results, int64_t run_id, const struct run_result *result,
                        struct err *err)
{
    bool is_fine = true;
    if (result->latency.count > 0) {
        is_fine = write_metric(results, run_id, "latency_p50_ns",
                               (double)histogram_quantile(&result->latency, 500), err) &&
                  write_metric(results, run_id, "latency_p99_ns",
                               (double)histogram_quantile(&result->latency, 990), err);
    }
    if (is_fine && result->baseline_per_1000s >= 0) {
        is_fine = write_metric(results, run_id, "baseline_per_s",
                               (double)result->baseline_per_1000s / 1000, err);
    }
    if (is_fine && result->recovery_ns == RESULT_RECOVERY_UNKNOWN) {
        is_fine = write_metric(results, run_id, RESULT_UNKNOWN_RECOVERY, 1, err);
    }
    if (is_fine && result->cut_off > 0) {
        is_fine = write_metric(results, run_id, "cut_off", (double)result->cut_off, err);
    }
    if (is_fine && result->dropped > 0) {
        is_fine = write_metric(results, run_id, "dropped", (double)result->dropped, err);
    }
    if (is_fine && result->gaps_ns > 0) {
        is_fine = write_metric(results, run_id, RESULT_GAPS, (double)result->gaps_ns, err);
    }
    for (uint32_t i = 0; i < result->metrics.count && is_fine; i++) {
        const struct result_metric *metric = vec_at(&result->metrics, i);
        is_fine = computation_is_metric(metric->name)
                      ? add_computation(results, run_id, metric, err)
                      : write_metric(results, run_id, metric->name, metric->value, err);
    }
    return is_fine;
}

static bool add_unanswered(struct results *results, int64_t run_id, const struct run_result *result,
                           struct err *err)
{
    bool is_fine = true;
    for (uint32_t i = 0; i < STATUS_FAILURE_COUNT && is_fine; i++) {
        if (result->unanswered[i] == 0) {
            continue;
        }
        const struct store_value row[] = {as_integer(run_id), as_text(status_failure_name(i)),
                                          as_count(result->unanswered[i])};
        is_fine = store_put(results, "INSERT INTO unanswered VALUES(?1,?2,?3)", row,
                            ARRAY_COUNT(row), err);
    }
    return is_fine;
}

static bool add_notes(struct results *results, int64_t run_id, const struct run_result *result,
                      struct err *err)
{
    bool is_fine = true;
    for (uint32_t i = 0; i < result->notes.count && is_fine; i++) {
        const struct result_note *note = vec_at(&result->notes, i);
        const struct store_value row[] = {
            as_integer(run_id),   as_integer(i),          as_text(note_kind_name(note->kind)),
            as_text(note->node),  as_text(note->subject), as_text(note->text),
            as_count(note->count)};
        is_fine = store_put(results, "INSERT INTO note VALUES(?1,?2,?3,?4,?5,?6,?7)", row,
                            ARRAY_COUNT(row), err);
    }
    return is_fine;
}

/* {"38010880": 3}: the lower ends of the bins and what is in them. */
static void add_latency(struct text *text, const struct histogram *latency)
{
    text_add(text, "{");
    const struct histogram_span span = histogram_span(latency);
    for (uint32_t bin = span.first; bin < span.end; bin++) {
        if (latency->bins[bin] > 0) {
            text_printf(text, "%s\"%" PRIu64 "\":%" PRIu32, text->length > 1 ? "," : "",
                        histogram_bin_lo(bin), latency->bins[bin]);
        }
    }
    text_add(text, "}");
}

static bool add_regions(struct results *results, int64_t run_id, const struct run_result *result,
                        struct err *err)
{
    struct text latency;
    bool is_fine = true;
    text_init(&latency);
    for (uint32_t i = 0; i < result->regions.count && is_fine; i++) {
        const struct result_region *region = vec_at(&result->regions, i);
        const bool is_known = region->recovery_ns >= RESULT_RECOVERY_NEVER;
        text_clear(&latency);
        add_latency(&latency, &region->latency);
        const struct store_value row[] = {as_integer(run_id),
                                          as_integer(i),
                                          as_text(region->name),
                                          as_count(region->offered),
                                          as_count(region->attempts),
                                          as_count(region->ok),
                                          as_count(region->cut_off),
                                          as_integer(region->up_ns),
                                          as_integer(region->measured_ns),
                                          as_optional(is_known ? region->recovery_ns >= 0 : -1),
                                          as_optional(region->recovery_ns),
                                          as_text(text_of(&latency))};
        is_fine =
            store_put(results, "INSERT INTO region VALUES(?1,?2,?3,?4,?5,?6,?7,?8,?9,?10,?11,?12)",
                      row, ARRAY_COUNT(row), err);
    }
    text_release(&latency);
    return is_fine;
}

/* Stores a window's counts that are attributed to an operation's scheduled start. */
static bool add_window_good(struct results *results, int64_t run_id,
                            const struct result_window *window, struct err *err)
{
    const struct store_value row[] = {as_integer(run_id),           as_integer(window->t_ns),
                                      as_integer(window->judged),   as_integer(window->good),
                                      as_integer(window->timeouts), as_integer(window->unwanted)};
    return store_put(results, "INSERT INTO window_good VALUES(?1,?2,?3,?4,?5,?6)", row,
                     ARRAY_COUNT(row), err);
}

static bool add_windows(struct results *results, int64_t run_id, const struct run_result *result,
                        struct err *err)
{
    for (uint32_t i = 0; i < result->windows.count; i++) {
        const struct result_window *window = vec_at(&result->windows, i);
        const struct store_value row[] = {as_integer(run_id),
                                          as_integer(window->t_ns),
                                          as_integer(window->duration_ns),
                                          as_integer(window->offered),
                                          as_integer(window->attempts),
                                          as_integer(window->ok),
                                          as_integer((int64_t)window->failed + window->info),
                                          as_optional(window->p50_ns),
                                          as_optional(window->p99_ns),
                                          as_real(window->in_flight),
                                          as_integer(window->is_up)};
        if (!store_put(results, "INSERT INTO window VALUES(?1,?2,?3,?4,?5,?6,?7,?8,?9,?10,?11)",
                       row, ARRAY_COUNT(row), err) ||
            !add_window_good(results, run_id, window, err)) {
            return false;
        }
    }
    return true;
}

static bool add_gauges(struct results *results, int64_t run_id, const struct run_result *result,
                       struct err *err)
{
    for (uint32_t i = 0; i < result->gauge_windows.count; i++) {
        const struct result_gauge_window *window = vec_at(&result->gauge_windows, i);
        const struct result_gauge *gauge = vec_at(&result->gauges, window->gauge);
        const struct store_value row[] = {
            as_integer(run_id),          as_text(gauge->name),
            as_text(gauge->node),        as_text(gauge->is_counter ? "counter" : "gauge"),
            as_integer(window->t_ns),    as_integer(gauge->window_ns),
            as_count(window->count),     as_integer(window->sum),
            as_integer(window->minimum), as_integer(window->maximum),
            as_integer(window->last)};
        if (!store_put(results, "INSERT INTO gauge VALUES(?1,?2,?3,?4,?5,?6,?7,?8,?9,?10,?11)", row,
                       ARRAY_COUNT(row), err)) {
            return false;
        }
    }
    return true;
}

static bool add_faults(struct results *results, int64_t run_id, const struct run_result *result,
                       struct err *err)
{
    for (uint32_t i = 0; i < result->faults.count; i++) {
        const struct result_fault *fault = vec_at(&result->faults, i);
        const struct store_value row[] = {
            as_integer(run_id),
            as_integer(i),
            as_text(fault->kind),
            as_text(fault->target),
            as_integer(fault->start_ns),
            as_optional(fault->end_ns == INT64_MAX ? -1 : fault->end_ns),
            as_text(fault->name),
            as_text(fault->action)};
        if (!store_put(results, "INSERT INTO fault VALUES(?1,?2,?7,?3,?8,?4,?5,?6,NULL)", row,
                       ARRAY_COUNT(row), err)) {
            return false;
        }
    }
    return true;
}

static bool add_effects(struct results *results, int64_t run_id, const struct run_result *result,
                        struct err *err)
{
    bool is_fine = true;
    for (uint32_t i = 0; i < result->effects.count && is_fine; i++) {
        const struct result_effect *effect = vec_at(&result->effects, i);
        const struct store_value row[] = {as_integer(run_id),
                                          as_integer(i),
                                          as_text(effect->name),
                                          as_count(effect->count.began),
                                          as_count(effect->count.passed),
                                          as_count(effect->count.changed),
                                          as_integer((int64_t)effect->count.reach)};
        is_fine = store_put(results, "INSERT INTO fault_effect VALUES(?1,?2,?3,?4,?5,?6,?7)", row,
                            ARRAY_COUNT(row), err);
    }
    return is_fine;
}

bool results_spread_cost(struct results *results, int64_t shard_id, int64_t cpu_ns, struct err *err)
{
    const struct store_value row[] = {as_integer(shard_id), as_integer(cpu_ns)};
    return store_put(results,
                     "UPDATE run_cost SET cpu_ns=cpu_ns+?2/(SELECT count(*) FROM run_cost WHERE "
                     "shard_id=?1) WHERE shard_id=?1",
                     row, ARRAY_COUNT(row), err);
}

static bool add_cost(struct results *results, int64_t run_id, const struct run_result *result,
                     const struct results_cost *cost, struct err *err)
{
    const struct store_value row[] = {
        as_integer(run_id), as_optional(cost->shard_id == 0 ? -1 : cost->shard_id),
        as_integer(result->cpu_ns), as_optional(cost->wall_ns == 0 ? -1 : cost->wall_ns),
        as_optional(cost->rss_kib == 0 ? -1 : cost->rss_kib)};
    return store_put(results, "INSERT INTO run_cost VALUES(?1,?2,?3,?4,?5)", row, ARRAY_COUNT(row),
                     err);
}

static bool add_share(struct results *results, int64_t run_id, const struct run_result *result,
                      struct err *err)
{
    struct vec bytes;
    vec_init(&bytes, 1, UINT32_MAX);
    share_encode(result, &bytes);
    const struct store_value row[] = {as_integer(run_id), {.type = STORE_BLOB, .bytes = &bytes}};
    const bool is_fine =
        store_put(results, "INSERT INTO run_share VALUES(?1,?2)", row, ARRAY_COUNT(row), err);
    vec_release(&bytes);
    return is_fine;
}

bool results_add_run(struct results *results, int64_t cell_id, const struct run_result *result,
                     const struct results_cost *cost, bool *added, struct err *err)
{
    ASSERT(results != NULL);
    ASSERT(result != NULL);
    bool has = false;
    if (!results_has_run(results, cell_id, result->seed, &has, err)) {
        return false;
    }
    if (added != NULL) {
        *added = !has;
    }
    if (has) {
        return true;
    }
    int64_t run_id = results_run_id(cell_id, result->seed);
    uint32_t ord = 0;
    if (!add_run_row(results, run_id, cell_id, result, err) ||
        !add_violations(results, run_id, result, false, &ord, err) ||
        !add_violations(results, run_id, result, true, &ord, err) ||
        !add_doubts(results, run_id, result, err) || !add_metrics(results, run_id, result, err) ||
        !add_unanswered(results, run_id, result, err) || !add_notes(results, run_id, result, err) ||
        !input_rows_add(results, run_id, result, err) ||
        !add_regions(results, run_id, result, err) || !add_windows(results, run_id, result, err) ||
        !add_faults(results, run_id, result, err) || !add_effects(results, run_id, result, err) ||
        !add_gauges(results, run_id, result, err) || !write_hops(results, run_id, result, err) ||
        !write_estimates(results, run_id, result, err) ||
        !write_episodes(results, run_id, result, err) ||
        !write_verdict(results, run_id, result, err) || !write_metrics(results, run_id, err) ||
        !add_share(results, run_id, result, err) ||
        (cost != NULL && !add_cost(results, run_id, result, cost, err))) {
        return false;
    }
    if (!sums_add(results, cell_id, result, err)) {
        return false;
    }
    *map_find(&results->known, (uint64_t)run_id / 64) |= UINT64_C(1) << run_id % 64;
    results->runs_since_commit++;
    bool is_due =
        results->commit_every > 0 && results->runs_since_commit % results->commit_every == 0;
    return !is_due || results_commit_soon(results, err);
}

bool results_add_recheck(struct results *results, int64_t cell_id, uint64_t seed, uint64_t digest,
                         int64_t shard_id, struct err *err)
{
    char hex[17];
    snprintf(hex, sizeof(hex), "%016" PRIx64, digest);
    const struct store_value row[] = {as_integer(results_run_id(cell_id, seed)),
                                      as_optional(shard_id == 0 ? -1 : shard_id), as_text(hex)};
    return store_put(results, "INSERT INTO recheck VALUES(?1,?2,?3) ON CONFLICT DO NOTHING", row,
                     ARRAY_COUNT(row), err);
}

bool results_set_metastable(struct results *results, int64_t cell_id, uint64_t seed,
                            bool is_metastable, struct err *err)
{
    const struct store_value row[] = {as_integer(results_run_id(cell_id, seed)),
                                      as_integer(is_metastable)};
    return store_put(results, "UPDATE run SET metastable=?2 WHERE run_id=?1", row, ARRAY_COUNT(row),
                     err);
}
