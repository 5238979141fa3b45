/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/results/recount.h"

#include "analysis/results/share.h"
#include "analysis/results/store.h"
#include "analysis/results/sums.h"
#include "sim/base/mistakes.h"
#include "sim/base/text.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* The state while the runs of one cell are added to its sums. */
struct recount {
    const struct recount_options *options;
    int64_t cell_id; /* 0: none yet */
    struct share_names names;
    struct run_result result;
    uint64_t *vague;
};

static bool take_name(struct results *, void *context, sqlite3_stmt *row, struct err *)
{
    result_copy_text(vec_push(context), RESULT_NAME_SIZE,
                     (const char *)sqlite3_column_text(row, 0));
    return true;
}

/* is_load, caller, callee */
static bool take_call(struct results *, void *context, sqlite3_stmt *row, struct err *)
{
    struct result_call *call = vec_push(context);
    call->is_load = sqlite3_column_int(row, 0) != 0;
    result_copy_text(call->caller, sizeof(call->caller), (const char *)sqlite3_column_text(row, 1));
    result_copy_text(call->callee, sizeof(call->callee), (const char *)sqlite3_column_text(row, 2));
    return true;
}

static bool load_names(struct results *results, struct recount *recount, int64_t cell_id,
                       struct err *err)
{
    recount->cell_id = cell_id;
    vec_clear(&recount->names.checks);
    vec_clear(&recount->names.probes);
    vec_clear(&recount->names.calls);
    return store_walk(results, "SELECT name FROM main.check_count WHERE cell_id=?1", cell_id,
                      take_name, &recount->names.checks, err) &&
           store_walk(results, "SELECT name FROM main.probe WHERE cell_id=?1", cell_id, take_name,
                      &recount->names.probes, err) &&
           (!recount->options->has_calls ||
            store_walk(results,
                       "SELECT is_load, caller, callee FROM main.call_count WHERE cell_id=?1",
                       cell_id, take_call, &recount->names.calls, err));
}

/* A run without a stored contribution still records its violated checks, and why it is unknown. */
static bool take_violation(struct results *, void *context, sqlite3_stmt *row, struct err *)
{
    struct result_check *check =
        result_check_row(context, (const char *)sqlite3_column_text(row, 0));
    check->is_known |= sqlite3_column_int(row, 1) == 1;
    check->is_violated |= sqlite3_column_int(row, 1) == 0;
    check->is_unknown |= sqlite3_column_int(row, 1) == 2;
    return true;
}

static bool guess_share(struct results *results, struct recount *recount, int64_t run_id,
                        struct err *err)
{
    for (uint32_t i = 0; i < recount->names.checks.count; i++) {
        result_check_row(&recount->result, vec_at(&recount->names.checks, i))->comparisons = 1;
    }
    (*recount->vague)++;
    return store_walk(
        results,
        "SELECT invariant, known FROM main.violation WHERE run_id=?1 UNION ALL SELECT "
        "reason, 2 FROM main.run WHERE run_id=?1 AND verdict='unknown' AND reason IN "
        "(SELECT name FROM main.check_count k WHERE k.cell_id=main.run.cell_id)",
        run_id, take_violation, &recount->result, err);
}

/* cell, seed, run, share */
static bool take_run(struct results *results, void *context, sqlite3_stmt *row, struct err *err)
{
    struct recount *recount = context;
    struct run_result *result = &recount->result;
    const int64_t cell_id = sqlite3_column_int64(row, 0);
    const void *share = sqlite3_column_blob(row, 3);
    if (cell_id != recount->cell_id && !load_names(results, recount, cell_id, err)) {
        return false;
    }
    result_clear(result);
    result->seed = strtoull((const char *)sqlite3_column_text(row, 1), NULL, 16);
    if (share == NULL) {
        return guess_share(results, recount, sqlite3_column_int64(row, 2), err) &&
               sums_add(results, cell_id, result, err);
    }
    if (!share_decode(share, (size_t)sqlite3_column_bytes(row, 3), &recount->names, result)) {
        return err_input(err, MISTAKE_CORRUPT_RESULTS,
                         "'%s' is corrupt: a run's contribution to the totals cannot be read",
                         results->path);
    }
    return sums_add(results, cell_id, result, err);
}

bool recount_add(struct results *results, const struct recount_options *options, uint64_t *vague,
                 struct err *err)
{
    struct recount recount = {.options = options, .vague = vague};
    struct text sql;
    text_init(&sql);
    vec_init(&recount.names.checks, RESULT_NAME_SIZE, UINT32_MAX);
    vec_init(&recount.names.probes, RESULT_NAME_SIZE, UINT32_MAX);
    vec_init(&recount.names.calls, sizeof(struct result_call), UINT32_MAX);
    result_init(&recount.result);
    /* The runs of a cell lie together, so its names are read once. */
    text_printf(&sql,
                "SELECT r.cell_id, r.seed, r.run_id, s.share FROM main.run r LEFT JOIN "
                "main.run_share s USING(run_id) WHERE %s",
                options->where);
    const bool is_fine = store_walk(results, text_of(&sql), 0, take_run, &recount, err);
    result_release(&recount.result);
    vec_release(&recount.names.checks);
    vec_release(&recount.names.probes);
    vec_release(&recount.names.calls);
    text_release(&sql);
    return is_fine;
}

bool recount_drop(struct results *results, int64_t cell_id, const char *runs, struct err *err)
{
    uint64_t vague = 0;
    char where[48];
    struct text sql;
    text_init(&sql);
    text_printf(&sql,
                "DELETE FROM main.run WHERE run_id IN (%2$s);"
                "DELETE FROM main.hist WHERE cell_id=%1$" PRId64 ";"
                "UPDATE main.check_count SET runs=0, violated=0, known=0, unknown=0, comparisons=0 "
                "WHERE cell_id=%1$" PRId64 ";"
                "UPDATE main.probe SET hits=0, first_seed=NULL WHERE cell_id=%1$" PRId64 ";"
                "UPDATE main.call_count SET runs=0, measured_us=0, sent=0, ok=0 WHERE "
                "cell_id=%1$" PRId64,
                cell_id, runs);
    snprintf(where, sizeof(where), "r.cell_id=%" PRId64, cell_id);
    const struct recount_options all = {.where = where, .has_calls = true};
    const bool is_fine = sums_flush(results, err) && store_delete(results, text_of(&sql), err) &&
                         recount_add(results, &all, &vague, err) && sums_flush(results, err);
    text_release(&sql);
    return is_fine;
}
