/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The verdict grid of a sweep. Each cell is a box whose colour and word give the verdict, split
 * where the seeds disagree. The deciding factor is shown next to each row. On a phone, a row is its
 * name, its boxes side by side, and that sentence below them. */
#include "reports/html/page.h"

#include "reports/text/grid.h"
#include "sim/base/base.h"

#include <string.h>

#define COLUMNS_MAX 12
#define ROWS_MAX    200

static const struct {
    uint32_t verdict;
    const char *colour;
    const char *meaning;
} looks[] = {
    {OUTCOME_STABLE, "#a9dec9", "recovers on its own after the trigger"},
    {OUTCOME_METASTABLE, "#f0a070",
     "stays overloaded after the trigger, and recovers only with mitigation"},
    {OUTCOME_UNSTABLE, "#e4b8d4", "is overloaded even without a trigger"},
    {OUTCOME_PERMANENT, "#b4b4b4", "does not recover, even with mitigation"},
    {OUTCOME_UNDECIDED, "#f2f2f2", "the recovery test was inconclusive"},
    {OUTCOME_DEGRADED, "#f7d488", "recovers only partly after the trigger"},
};
static_assert(ARRAY_COUNT(looks) == OUTCOME_VERDICT_COUNT, "a colour for each verdict");

/* "stable", or "metastable 1, stable 2" over a box that is divided like that. */
static void add_box(struct page *page, const struct grid *grid, const struct outcome_cell *cell)
{
    struct text *text = &page->text;
    const char *label = grid_column(grid, cell->label);
    int64_t total = 0;
    for (uint32_t i = 0; i < OUTCOME_VERDICT_COUNT; i++) {
        total += cell->arms.verdicts[i];
    }
    struct text words;
    text_init(&words);
    grid_add_values(&words, label, label + strlen(label));
    text_add(text, "<td class=\"verdict\" data-head=\"");
    html_escape(text, text_of(&words));
    text_add(text, "\" style=\"background:linear-gradient(90deg");
    text_clear(&words);
    int64_t done = 0;
    for (uint32_t i = 0; i < ARRAY_COUNT(looks); i++) {
        const int64_t runs = cell->arms.verdicts[looks[i].verdict];
        if (runs == 0) {
            continue;
        }
        text_printf(text, ",%s %lld%% %lld%%", looks[i].colour, (long long)(100 * done / total),
                    (long long)(100 * (done + runs) / total));
        text_printf(&words, "%s%s", done == 0 ? "" : ", ", outcome_verdict_name(looks[i].verdict));
        if (runs < total) {
            text_printf(&words, " %lld", (long long)runs);
        }
        done += runs;
    }
    text_printf(text, "%s)\">%s</td>", total == 0 ? ",#fff,#fff" : "",
                total == 0 ? "not run"
                           : standing_marked(page->arena, text_of(&words), cell->arms.standing));
    text_release(&words);
}

static void add_because(struct page *page, const struct grid *grid, uint32_t row)
{
    struct text columns;
    text_init(&columns);
    text_add(&page->text, "<td class=\"long\">");
    const char *because = NULL;
    for (uint32_t i = 0;
         (because = grid_because(grid, page->outcome->cells, row, i, &columns)) != NULL; i++) {
        text_add(&page->text, i == 0 ? "" : "<br>");
        if (columns.length > 0) {
            text_add(&page->text, "<b>");
            html_escape(&page->text, text_of(&columns));
            text_add(&page->text, "</b>: ");
        }
        html_escape(&page->text, because);
    }
    text_add(&page->text, "</td>");
    text_release(&columns);
}

static void add_head(struct page *page, const struct grid *grid, bool has_because)
{
    const struct outcome_cell *cells = page->outcome->cells;
    struct text words;
    text_init(&words);
    grid_add_names(&words, cells[0].label, grid_column(grid, cells[0].label));
    text_add(&page->text, "<table class=\"verdicts\"><thead><tr><th>");
    html_escape(&page->text, text_of(&words));
    for (uint32_t i = 0; i < grid->columns; i++) {
        const char *label = grid_column(grid, cells[i].label);
        text_clear(&words);
        grid_add_values(&words, label, label + strlen(label));
        text_add(&page->text, "</th><th>");
        html_escape(&page->text, text_of(&words));
    }
    text_add(&page->text, has_because ? "</th><th>reason" : "");
    text_add(&page->text, "</th></tr></thead><tbody>\n");
    text_release(&words);
}

/* Explains the verdicts that occur in any run. */
static void add_meanings(struct page *page)
{
    text_add(&page->text, "<p>");
    for (uint32_t i = 0; i < ARRAY_COUNT(looks); i++) {
        int64_t runs = 0;
        for (uint32_t cell = 0; cell < page->outcome->cell_count; cell++) {
            runs += page->outcome->cells[cell].arms.verdicts[looks[i].verdict];
        }
        if (runs > 0) {
            text_printf(&page->text, "<b style=\"background:%s\">%s</b>: %s. ", looks[i].colour,
                        outcome_verdict_name(looks[i].verdict), looks[i].meaning);
        }
    }
    text_add(&page->text, "A box with several verdicts gives the number of runs for each.</p>\n");
}

bool page_verdict_grid(struct page *page)
{
    const struct outcome *outcome = page->outcome;
    struct grid grid;
    if (!grid_find(outcome->cells, outcome->cell_count, &grid) || grid.columns > COLUMNS_MAX ||
        grid.rows > ROWS_MAX) {
        return false;
    }
    bool has_because = false;
    for (uint32_t i = 0; i < outcome->cell_count; i++) {
        has_because |= outcome->cells[i].because[0] != '\0';
    }
    add_head(page, &grid, has_because);
    for (uint32_t row = 0; row < grid.rows; row++) {
        const struct outcome_cell *cells = &outcome->cells[(size_t)row * grid.columns];
        struct text name;
        text_init(&name);
        grid_add_values(&name, cells[0].label, grid_column(&grid, cells[0].label));
        text_add(&page->text, "<tr><td class=\"name\">");
        html_escape(&page->text, text_of(&name));
        text_add(&page->text, "</td>");
        text_release(&name);
        for (uint32_t i = 0; i < grid.columns; i++) {
            add_box(page, &grid, &cells[i]);
        }
        if (has_because) {
            add_because(page, &grid, row);
        }
        text_add(&page->text, "</tr>\n");
    }
    text_add(&page->text, "</tbody></table>\n");
    add_meanings(page);
    return true;
}
