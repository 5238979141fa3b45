/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The bars are HTML and not an image, so that they fit a phone. */
#include "reports/html/downtime.h"

#include "analysis/outcome/downtime.h"
#include "sim/base/base.h"

#include <math.h>

#define BARS_MAX  6
#define RATIO_MAX 100 /* of the longest bar to the shortest */

/* Okabe and Ito's palette, which readers with color blindness can tell apart. */
static const char *color_of(uint32_t index)
{
    static const char *const colors[] = {"#0072B2", "#E69F00", "#D55E00", "#009E73",
                                         "#CC79A7", "#56B4E9", "#F0E442", "#444444"};
    return colors[index % ARRAY_COUNT(colors)];
}

static const char *name_of(struct page *page, const struct outcome_downtime *row)
{
    const bool has_services = page->context->fleet.service_count > 1;
    return arena_printf(page->arena, "%u replica%s%s%s%s%s", row->replicas,
                        row->replicas == 1 ? "" : "s", has_services ? ", " : "",
                        has_services ? row->service : "", *row->variant == '\0' ? "" : ", ",
                        row->variant);
}

/* The length of the longest bar; 0: the estimates cannot be shown as bars. */
static double longest_bar(const struct outcome *outcome)
{
    double least = INFINITY;
    double most = 0;
    for (uint32_t i = 0; i < outcome->downtime_count; i++) {
        if (outcome->downtimes[i].cause_count == 0) {
            return 0;
        }
        least = fmin(least, outcome->downtimes[i].seconds.value);
        most = fmax(most, outcome->downtimes[i].seconds.value);
    }
    return outcome->downtime_count <= BARS_MAX && most <= RATIO_MAX * least ? most : 0;
}

static void add_bar_label(struct page *page, const struct outcome_downtime *row)
{
    struct arena *arena = page->arena;
    text_add(&page->text, "<div>");
    html_escape(&page->text, name_of(page, row));
    text_printf(&page->text, ": <b>%s</b>", downtime_words(arena, row->seconds.value));
    if (row->seconds.low < row->seconds.high) {
        text_printf(&page->text, " (%g%% CI %s to %s)", 100 * row->confidence,
                    downtime_words(arena, row->seconds.low),
                    downtime_words(arena, row->seconds.high));
    }
    text_add(&page->text, "</div>");
}

bool page_downtime_bars(struct page *page)
{
    const struct outcome *outcome = page->outcome;
    const double most = outcome == NULL ? 0 : longest_bar(outcome);
    if (outcome == NULL || !(most > 0)) {
        return false;
    }
    struct text *text = &page->text;
    uint32_t count = 0;
    const char **titles = downtime_cause_titles(outcome, page->arena, &count);
    text_add(text, "<div id=\"downtime-bars\">\n");
    for (uint32_t i = 0; i < outcome->downtime_count; i++) {
        add_bar_label(page, &outcome->downtimes[i]);
        text_add(text,
                 "<div style=\"display:flex;margin:.1rem 0 .6rem;print-color-adjust:exact\">");
        for (uint32_t c = 0; c < count; c++) {
            const struct downtime_cause *cause =
                downtime_find_cause(&outcome->downtimes[i], titles[c]);
            if (cause != NULL) {
                text_printf(text,
                            "<span style=\"height:1.6rem;width:%.2f%%;background:%s\"></span>",
                            100 * cause->seconds / most, color_of(c));
            }
        }
        text_add(text, "</div>\n");
    }
    text_add(text, "<p>");
    for (uint32_t c = 0; c < count; c++) {
        text_printf(text,
                    "<span style=\"white-space:nowrap;margin-right:1rem\"><span "
                    "style=\"color:%s\">\xe2\x96\xa0</span> ",
                    color_of(c));
        html_escape(text, titles[c]);
        text_add(text, "</span> ");
    }
    text_add(text, "</p></div>\n");
    return true;
}

static void add_gains(struct page *page)
{
    table_begin(page, "<h3>Gain from more replicas</h3>\n",
                "change|#downtime/year|#confidence interval");
    for (uint32_t i = 0; i < page->outcome->downtime_count && page->table.rows < ROWS_SHOWN; i++) {
        const struct outcome_downtime *row = &page->outcome->downtimes[i];
        if (row->fewer == NULL) {
            continue;
        }
        const char *interval = downtime_gain_interval(page->arena, row);
        const bool is_exact =
            estimate_is_exact(row->sums->method) && estimate_is_exact(row->fewer->sums->method);
        table_row_begin(page);
        table_field(
            page, "name",
            arena_printf(page->arena, "%u to %s", row->fewer->replicas, name_of(page, row)));
        table_field(page, "n",
                    isnan(row->gain.value) ? "unknown: no outage was observed"
                                           : downtime_change_text(page->arena, row->gain.value));
        table_field(page, "n", is_exact ? "exact" : *interval == '\0' ? DASH : interval);
        table_row_end(page);
    }
    table_end(page);
}

static void add_causes(struct page *page)
{
    uint32_t count = 0;
    const char **titles = downtime_cause_titles(page->outcome, page->arena, &count);
    const char *heads = "configuration";
    for (uint32_t c = 0; c < count; c++) {
        heads = arena_printf(page->arena, "%s|#%s", heads, titles[c]); /* names have no markup */
    }
    table_begin(page, "<h3>Downtime per year by cause</h3>\n", heads);
    for (uint32_t i = 0; i < page->outcome->downtime_count && page->table.rows < ROWS_SHOWN; i++) {
        const struct outcome_downtime *row = &page->outcome->downtimes[i];
        if (row->cause_count == 0) {
            continue;
        }
        table_row_begin(page);
        table_field(page, "name", name_of(page, row));
        for (uint32_t c = 0; c < count; c++) {
            const struct downtime_cause *cause = downtime_find_cause(row, titles[c]);
            table_field(page, "n",
                        cause == NULL ? DASH : downtime_cause_text(page->arena, row, cause));
        }
        table_row_end(page);
    }
    table_end(page);
    const char **notes = downtime_notes(page->outcome, page->arena, &count);
    for (uint32_t i = 0; i < count; i++) {
        text_add(&page->text, "<p>");
        html_escape(&page->text, notes[i]);
        text_add(&page->text, "</p>\n");
    }
}

static void add_precision_notes(struct page *page)
{
    for (uint32_t i = 0; i < page->outcome->downtime_count && i < ROWS_SHOWN; i++) {
        const struct outcome_downtime *row = &page->outcome->downtimes[i];
        if (*row->precision_note != '\0') {
            text_add(&page->text, "<p>");
            html_escape(&page->text, arena_printf(page->arena, "%s: %s", name_of(page, row),
                                                  row->precision_note));
            text_add(&page->text, "</p>\n");
        }
    }
}

void page_downtime_tables(struct page *page)
{
    if (page->outcome != NULL) {
        add_gains(page);
        add_causes(page);
        add_precision_notes(page);
    }
}
