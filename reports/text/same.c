/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A sweep over a key that never comes to bear looks like a comparison in which both sides are
 * equally good. Digests tell: where every event of every run is the same, nothing was compared.
 * Each cell is held against the first one that differs from it in one key; there are many pairs,
 * and one seed that both ran tells most of them apart. Keys that only judge (what counts as up,
 * thresholds, the relief of a stuck run) may leave the runs as they are, and are not looked at; nor
 * are estimates, which simulate no code. */
#include "reports/text/same.h"

#include "sim/base/base.h"

#include <stdlib.h>
#include <string.h>

#define CELLS_LOOKED_AT 1000

/* Does the setting "client.retry.pushback=exact" belong to what is simulated? */
static bool is_simulated(const char *setting)
{
    static const char *const heads[] = {"system.", "network.", "disk.",
                                        "load.",   "client.",  "faults"};
    for (uint32_t i = 0; i < ARRAY_COUNT(heads); i++) {
        if (strncmp(setting, heads[i], strlen(heads[i])) == 0) {
            return true;
        }
    }
    return false;
}

/* The setting of `left` in which alone the two differ; NULL: there are more, or it only judges. */
static const char *only_difference(const struct asked_cell *left, const struct asked_cell *right)
{
    const char *found = NULL;
    if (left->set_count != right->set_count) {
        return NULL;
    }
    for (uint32_t i = 0; i < left->set_count; i++) {
        if (strcmp(left->sets[i], right->sets[i]) == 0) {
            continue;
        }
        if (found != NULL || !is_simulated(left->sets[i])) {
            return NULL;
        }
        found = left->sets[i];
    }
    return found;
}

static bool on_answer(void *context, const struct results_row *row)
{
    *(int64_t *)context = row->values[0].integer;
    return true;
}

static bool are_same(struct results *results, int64_t left_id, int64_t right_id, int64_t *answer,
                     struct err *err)
{
    static const char sql[] =
        "WITH both AS (SELECT a.trace_hash=b.trace_hash AS is_same FROM run a JOIN run b ON "
        "b.cell_id=CAST(?2 AS INTEGER) AND b.seed=a.seed WHERE a.cell_id=CAST(?1 AS INTEGER)) "
        "SELECT EXISTS(SELECT 1 FROM both) AND NOT EXISTS(SELECT 1 FROM both WHERE NOT is_same)";
    char left[24];
    char right[24];
    snprintf(left, sizeof(left), "%lld", (long long)left_id);
    snprintf(right, sizeof(right), "%lld", (long long)right_id);
    const char *parameters[] = {left, right};
    return results_query(results, sql, parameters, 2, on_answer, answer, err);
}

/* A run of a cell: that of its first seed. */
struct witness {
    char seed[RESULT_NAME_SIZE];
    char digest[RESULT_NAME_SIZE];
};

static bool on_witness(void *context, const struct results_row *row)
{
    struct witness *witness = context;
    result_copy_text(witness->seed, sizeof(witness->seed), row->values[0].text);
    result_copy_text(witness->digest, sizeof(witness->digest), row->values[1].text);
    return true;
}

static bool find_witness(struct results *results, int64_t cell_id, struct witness *witness,
                         struct err *err)
{
    return results_query_id(results,
                            "SELECT seed, trace_hash FROM run WHERE cell_id=CAST(?1 AS INTEGER) "
                            "ORDER BY seed LIMIT 1",
                            cell_id, on_witness, witness, err);
}

static bool are_apart(const struct witness *left, const struct witness *right)
{
    return strcmp(left->seed, right->seed) == 0 && strcmp(left->digest, right->digest) != 0;
}

static bool is_looked_at(const struct asked_cell *cell)
{
    return !cell->spec->fleet.is_asked;
}

/* The first cell before the `index`-th that ran as it did; `index`: there is none. */
static bool find_same(struct results *results, const struct asked *asked, uint32_t index,
                      const struct witness *witnesses, uint32_t *same, struct err *err)
{
    const struct asked_cell *cell = &asked->cells[index];
    int64_t answer = 0;
    *same = index;
    for (uint32_t i = 0; i < index && answer == 0 && is_looked_at(cell); i++) {
        if (are_apart(&witnesses[i], &witnesses[index]) ||
            only_difference(cell, &asked->cells[i]) == NULL) {
            continue;
        }
        if (!are_same(results, asked->cells[i].id, cell->id, &answer, err)) {
            return false;
        }
        *same = answer != 0 ? i : index;
    }
    return true;
}

bool text_same(struct results *results, const struct asked *asked, const struct outcome *outcome,
               uint32_t lines_max, FILE *out, struct err *err)
{
    uint32_t lines = 0;
    const uint32_t count = asked->cell_count > CELLS_LOOKED_AT ? 0 : asked->cell_count;
    struct witness *witnesses = calloc((size_t)count + 1, sizeof(*witnesses));
    ASSERT(witnesses != NULL);
    bool is_fine = true;
    for (uint32_t i = 0; i < count && is_fine; i++) {
        uint32_t same = i;
        is_fine = find_witness(results, asked->cells[i].id, &witnesses[i], err) &&
                  find_same(results, asked, i, witnesses, &same, err);
        if (same != i && lines++ < lines_max) {
            fprintf(out, "%s  no difference: %s and %s gave identical runs\n",
                    lines == 1 ? "\n" : "", outcome->cells[same].name, outcome->cells[i].name);
        }
    }
    free(witnesses);
    if (is_fine && lines > lines_max) {
        fprintf(out, "    and %u more\n", lines - lines_max);
    }
    return is_fine;
}
