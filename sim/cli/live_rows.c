/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/cli/live_rows.h"

#include "analysis/evaluate/evaluate.h"
#include "analysis/tables/outages.h"
#include "sim/base/order.h"
#include "sim/campaign/progress.h"
#include "sim/campaign/question.h"
#include "sim/spec/outage_test.h"

#define TITLE "FIRST SEED"

struct live_rows {
    struct results *results;
    struct plan *plan;
    const struct campaign_outcome *campaign;
    uint32_t missing[NODE_SET_MAX + 1]; /* cases, by group */
    int name_width;
    bool has_head;
};

/* Later rows are not known yet, so the widths follow the titles. `row` is NULL for the head. */
static void print_row(const struct live_rows *live, const struct table_row *row)
{
    (void)fprintf(stderr, "%s%-*s", row != NULL ? "  " : "",
                  live->name_width + (row != NULL ? 0 : 2),
                  row != NULL ? row->values[0].text : TITLE);
    for (uint32_t i = 1; i < outages_table.column_count; i++) {
        const char *title = outages_table.columns[i].text_title;
        if (title != NULL) {
            (void)fprintf(stderr, "  %-*s", i == OUTAGES_DATA_TEXT ? 0 : (int)strlen(title) + 3,
                          row != NULL ? row->values[i].text : title);
        }
    }
    (void)fputc('\n', stderr);
}

static void print_rows(struct live_rows *live, struct outcome *outcome, const struct run_spec *spec)
{
    const struct outcome_table *table = outcome_table_of(outcome, &outages_table);
    const uint32_t group = spec_group_of_service(spec, spec->outage->service);
    progress_clear_line();
    for (const struct table_row *row = table->first; row != NULL; row = row->next) {
        const char *name = row->values[0].text; /* the setting of a sweep may follow */
        if (spec_group_of_service(spec, arena_strndup(&outcome->arena, name, strcspn(name, " "))) ==
            group) {
            if (!live->has_head) {
                print_row(live, NULL);
            }
            live->has_head = true;
            print_row(live, row);
        }
    }
}

/* NULL: the case belongs to no row. */
static uint32_t *missing_of(struct live_rows *live, const struct run_spec *spec)
{
    return spec_case_start_ns(spec) > 0 && spec->outage->service != NULL
               ? &live->missing[min_u64(spec_group_of_service(spec, spec->outage->service),
                                        NODE_SET_MAX)]
               : NULL;
}

static bool on_first_seed(void *context, uint32_t cell, bool is_new, struct err *err)
{
    struct live_rows *live = context;
    const struct run_spec *spec = &live->plan->cells[cell].spec;
    const struct question_options question = {.cell_ids = live->campaign->cell_ids};
    uint32_t *missing = missing_of(live, spec);
    struct results_choice choice;
    struct asked asked;
    struct outcome outcome;
    if (missing == NULL || --*missing > 0 || !is_new) {
        return true;
    }
    if (!results_choose(live->results, question_is_asked, live->plan, &choice, err) ||
        !question_of_plan(live->plan, &question, live->results, &asked, err) ||
        !outcome_judge(live->results, &asked, &outcome, err)) {
        return false;
    }
    print_rows(live, &outcome, spec);
    outcome_release(&outcome);
    return results_choose_all(live->results, err);
}

void live_rows_attach(struct campaign_options *options, struct results *results, struct plan *plan,
                      const struct campaign_outcome *campaign)
{
    if (plan->cells[0].spec.outage == NULL || plan->cell_count == 1 || options->is_quiet ||
        !progress_has_terminal()) {
        return;
    }
    struct live_rows *live = arena_alloc(&plan->arena, sizeof(*live));
    *live = (struct live_rows){results, plan, campaign, .name_width = (int)strlen(TITLE) - 2};
    for (uint32_t i = 0; i < plan->cell_count; i++) {
        const struct run_spec *spec = &plan->cells[i].spec;
        uint32_t *missing = missing_of(live, spec);
        if (missing != NULL) {
            ++*missing;
            live->name_width =
                (int)max_i64(live->name_width, (int64_t)strlen(spec->outage->service));
        }
    }
    options->on_first_seed = on_first_seed;
    options->context = live;
}
