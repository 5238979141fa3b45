/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The cells side by side: runs, operations, availability, recovery. */
#include "reports/html/page.h"

#include "analysis/statistics/statistics.h"
#include "reports/text/recovery_summary.h"

#include <math.h>
#include <string.h>

#define CELLS_SHOWN 200
#define CELLS_OPEN  24  /* the others are in a fold */
#define BATCHES     20u /* of a run that is alone */

/* Windows of one run, in order of time. */
struct windows {
    struct vec down; /* double: 0 or 1 */
    uint64_t cycles; /* outages that began */
    bool was_down;
};

static bool on_window(void *context, const struct results_row *row)
{
    struct windows *windows = context;
    const bool is_down = row->values[0].integer == 0;
    const double down = is_down ? 1 : 0;
    windows->cycles += is_down && !windows->was_down ? 1 : 0;
    windows->was_down = is_down;
    if (windows->down.count < REPORT_WINDOWS_MAX) {
        vec_append(&windows->down, &down);
    }
    return true;
}

/* One long run has an interval as well: that of the means of twenty parts of it, around what was
 * measured. NULL: nothing is known of its windows, or they are too few. */
static const char *interval_of_one(struct page *page, const struct report_cell *cell, double down)
{
    static const char sql[] = "SELECT up FROM window WHERE run_id=CAST(?1 AS INTEGER) AND "
                              "offered>0 ORDER BY t_ns";
    struct windows windows = {.cycles = 0};
    struct arena *arena = page->arena;
    const char *text = NULL;
    if (cell->share.runs != 1 || cell->kept_count != 1) {
        return NULL;
    }
    vec_init(&windows.down, sizeof(double), REPORT_WINDOWS_MAX);
    if (results_query_id(page->data->results, sql, cell->kept[0].run_id, on_window, &windows,
                         NULL)) {
        const struct batch_means batches =
            batch_means(windows.down.items, windows.down.count, BATCHES, windows.cycles, .95);
        const double half = (batches.mean.interval.high - batches.mean.interval.low) / 2;
        if (half > 0) {
            text =
                arena_printf(arena, "%s \xe2\x80\x93 %s, from %u batches of one run%s",
                             number_percent(page->arena, fmax(0, 1 - down - half)),
                             number_percent(page->arena, fmin(1, 1 - down + half)), BATCHES,
                             batches.is_too_short ? ", which is too short for a reliable CI" : "");
        }
    }
    vec_release(&windows.down);
    return text;
}

/* "99.93%, between 99.8% and 99.97%" */
static const char *availability_text(struct page *page, const struct outcome_cell *cell,
                                     const struct report_cell *stored)
{
    const struct outcome_range *range = &cell->availability;
    struct arena *arena = page->arena;
    if (isnan(range->value)) {
        return DASH;
    }
    if (range->is_bound) {
        return arena_printf(arena, "no downtime observed (lower bound %s)",
                            number_percent(arena, range->low));
    }
    const char *value = number_percent(arena, range->value);
    if (isnan(range->low)) {
        const char *one = stored == NULL || cell->boots < cell->runs
                              ? NULL
                              : interval_of_one(page, stored, 1 - range->value);
        return one == NULL ? value : arena_printf(arena, "%s (%s)", value, one);
    }
    return arena_printf(arena, "%s (%s \xe2\x80\x93 %s)", value, number_percent(arena, range->low),
                        number_percent(arena, range->high));
}

static void add_recovery(struct page *page, const struct outcome_cell *cell)
{
    struct arena *arena = page->arena;
    const double mean_s = recovery_summary_mean_s(cell);
    /* The recovery test keeps no maximum. */
    const double most_s = cell->arms.verdicts[OUTCOME_STABLE] > 0 ? mean_s : cell->recovery_s_max;
    const char *mean = number_seconds(arena, mean_s);
    const char *most = number_seconds(arena, most_s);
    const char *back = !(most_s > 0) ? "0 s"
                       : strcmp(mean, most) == 0
                           ? mean
                           : arena_printf(arena, "%s, at most %s", mean, most);
    const struct recovery_summary recovery = recovery_summary_of_cell(cell, back);
    table_field(page, recovery.unrecovered > 0 ? "no long" : "long",
                cell->struck == 0 ? "no fault injected" : recovery_summary_text(arena, &recovery));
}

/* "failed in 2 of 20 runs (1 of 5 boots), 1 undecided" */
static const char *runs_text(struct arena *arena, const struct outcome_cell *cell)
{
    const char *text =
        arena_printf(arena, "failed in %s of %s runs", number_grouped(arena, cell->fail),
                     number_grouped(arena, cell->runs));
    if (cell->boots < cell->runs) {
        text = arena_printf(arena, "%s (%s of %s boots)", text,
                            number_grouped(arena, cell->boots_failed),
                            number_grouped(arena, cell->boots));
    }
    if (cell->error > 0) {
        text = arena_printf(arena, "%s, %s ended in an error", text,
                            number_grouped(arena, cell->error));
    }
    if (cell->unknown > 0) {
        text = arena_printf(arena, "%s, %s undecided", text, number_grouped(arena, cell->unknown));
    }
    return cell->missing == 0 ? text
                              : arena_printf(arena, "%s, %s missing", text,
                                             number_grouped(arena, (int64_t)cell->missing));
}

static void add_cell(struct page *page, const struct outcome_cell *cell,
                     const struct report_cell *stored)
{
    struct arena *arena = page->arena;
    const double offered = (double)cell->offered;
    table_row_begin(page);
    table_field(page, "name", page_name(page, cell));
    table_field(page, cell->pass == cell->runs ? "" : "no", runs_text(arena, cell));
    table_field(page, "n", number_grouped(arena, cell->offered));
    table_field(page, "n",
                cell->offered == 0 || isnan(cell->success.value)
                    ? DASH
                    : number_percent(arena, (double)cell->ok / offered));
    table_field(page, "n",
                cell->offered == 0 ? DASH
                                   : arena_printf(arena, "%.2f", (double)cell->attempts / offered));
    table_field(page, "n wrap", availability_text(page, cell, stored));
    add_recovery(page, cell);
    table_row_end(page);
}

/* Converts a cell of an experiment, which has no outcome. */
static struct outcome_cell counted(const struct report_cell *cell)
{
    const struct share_interval down = share_interval_of(&cell->share, 0.95);
    return (struct outcome_cell){
        .label = cell->label,
        .name = cell->label,
        .fail = cell->fail,
        .error = cell->error,
        .runs = cell->runs,
        .boots = cell->runs,
        .pass = cell->pass,
        .unknown = cell->unknown,
        .offered = cell->offered,
        .ok = cell->ok,
        .attempts = cell->attempts,
        .availability = {1 - down.estimate, 1 - down.high, 1 - down.low, down.is_bound},
        .struck = cell->faulted,
        .recovered = cell->recovered,
        .unclear = cell->unclear,
        .recovery_s = cell->recovery_s,
        .recovery_s_max = cell->recovery_s_max,
    };
}

static const struct report_cell *find_stored(const struct report_data *data, int64_t id)
{
    for (uint32_t i = 0; i < data->cell_count; i++) {
        if (data->cells[i].cell_id == id) {
            return &data->cells[i];
        }
    }
    return NULL;
}

bool section_cells(struct page *page, struct err *)
{
    const struct report_data *data = page->data;
    const struct outcome *outcome = page->outcome;
    const uint32_t count = outcome == NULL ? data->cell_count : outcome->cell_count;
    if (!page->has_runs) {
        return true;
    }
    table_begin(page, "<h2 id=\"cells\">Results by configuration</h2>\n",
                arena_printf(page->arena,
                             "configuration|runs|#requests|#success rate|#%sattempts per request|"
                             "#availability (95%% CI)|recovery time",
                             data->has_hops ? "client " : ""));
    page->table.open = CELLS_OPEN;
    for (uint32_t i = 0; i < count && i < CELLS_SHOWN; i++) {
        const struct outcome_cell cell =
            outcome == NULL ? counted(&data->cells[i]) : outcome->cells[i];
        add_cell(page, &cell, outcome == NULL ? &data->cells[i] : find_stored(data, cell.id));
    }
    if (!table_end(page)) {
        return true;
    }
    if (count > CELLS_SHOWN) {
        text_printf(&page->text,
                    "<p>The first %d of %u configurations are shown. The view <code>v_cell</code> "
                    "of the results file has all of them.</p>\n",
                    CELLS_SHOWN, count);
    }
    if (outcome != NULL && outcome->unanswered[0] != '\0') {
        text_printf(&page->text, "<p>Failed requests: %s.</p>\n", outcome->unanswered);
    }
    if (outcome != NULL && outcome->gone[0] != '\0') {
        text_printf(&page->text, "<p>Exited processes: %s.</p>\n", outcome->gone);
    }
    if (outcome != NULL && outcome->conflicts[0] != '\0') {
        text_add(&page->text, "<p>Conflicts: ");
        html_escape(&page->text, outcome->conflicts); /* with the label of a cell */
        text_add(&page->text, ".</p>\n");
    }
    if (outcome != NULL && outcome->boots_text != NULL) {
        text_printf(&page->text, "<p>%s</p>\n", outcome->boots_text);
    }
    if (outcome != NULL && outcome->filesystems.description != NULL) {
        text_printf(&page->text, "<p>%s</p>\n", outcome->filesystems.description);
    }
    if (outcome != NULL && outcome->explored[0] != '\0') {
        text_add(&page->text,
                 "<details><summary>How many of the possible runs were tested</summary><p>");
        html_escape(&page->text, outcome->explored);
        text_add(&page->text, ".</p></details>\n");
    }
    const char *units = data->shares_boots ? "boots" : "seeds";
    text_printf(
        &page->text,
        "<details><summary>Definitions</summary><p>Availability is the fraction of the "
        "measured time that meets the scenario's availability condition. Its 95%% confidence "
        "interval (CI) comes from the variation between %s. If no downtime was observed, "
        "only a lower bound is known, and more %s raise it. Requests are those scheduled "
        "after the warm-up, excluding those cut off by the end of a run. Recovery time starts "
        "at the end of the last fault.</p></details>\n",
        units, units);
    return true;
}
