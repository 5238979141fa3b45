/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The bars are HTML and not an image, so that they fit a phone. */
#include "reports/html/downtime.h"

#include "analysis/figures/downtime.h"
#include "analysis/answer/question.h"
#include "sim/base/base.h"

#include <math.h>

#define BARS_MAX 12

/* Okabe and Ito's palette, which readers with color blindness can tell apart. */
static const char *color_of(uint32_t index)
{
    static const char *const colors[] = {"#0072B2", "#E69F00", "#D55E00", "#009E73",
                                         "#CC79A7", "#56B4E9", "#F0E442", "#444444"};
    return colors[index % ARRAY_COUNT(colors)];
}

/* False: a more reliable method has estimated the same design. */
static bool is_shown(const struct page *page, const struct outcome_downtime *row)
{
    return question_point_of(page->outcome->answer.data, row) != UINT32_MAX;
}

static const char *name_of(struct page *page, const struct outcome_downtime *row)
{
    const struct question *question = page->outcome->answer.data;
    return question_point_name(question, question_point_of(question, row), page->arena);
}

static void add_bar_label(struct page *page, const struct outcome_downtime *row)
{
    struct arena *arena = page->arena;
    text_add(&page->text, "<div>");
    html_escape(&page->text, name_of(page, row));
    text_printf(&page->text, ": <b>%s</b>", downtime_words(arena, row->seconds.value));
    text_add(&page->text, "</div>");
}

/* Each bar has its own scale, because the totals of a curve differ by orders of magnitude. */
static void add_bars(struct page *page)
{
    const struct outcome *outcome = page->outcome;
    struct text *text = &page->text;
    uint32_t count = 0;
    const char **titles = downtime_cause_titles(outcome, page->arena, &count);
    if (count < 2 || question_point_count(outcome->answer.data) > BARS_MAX) {
        return;
    }
    text_add(text, "<h3>Share of each cause</h3>\n<div id=\"downtime-bars\">\n");
    for (uint32_t i = 0; i < outcome->downtime_count; i++) {
        if (outcome->downtimes[i].cause_count == 0 || !is_shown(page, &outcome->downtimes[i])) {
            continue;
        }
        add_bar_label(page, &outcome->downtimes[i]);
        text_add(text,
                 "<div style=\"display:flex;margin:.1rem 0 .6rem;print-color-adjust:exact\">");
        for (uint32_t c = 0; c < count; c++) {
            const struct downtime_cause *cause =
                downtime_find_cause(&outcome->downtimes[i], titles[c]);
            if (cause != NULL) {
                text_printf(text, "<span style=\"height:1rem;width:%.2f%%;background:%s\"></span>",
                            100 * cause->share, color_of(c));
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
}

static void add_gains(struct page *page)
{
    table_begin(page, "<h3>Gain from more replicas</h3>\n",
                "change|#downtime/year|#confidence interval");
    for (uint32_t i = 0; i < page->outcome->downtime_count && page->table.rows < ROWS_SHOWN; i++) {
        const struct outcome_downtime *row = &page->outcome->downtimes[i];
        if (row->fewer == NULL || !is_shown(page, row)) {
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
        if (row->cause_count == 0 || !is_shown(page, row)) {
            continue;
        }
        table_row_begin(page);
        table_field(page, "name", name_of(page, row));
        for (uint32_t c = 0; c < count; c++) {
            const struct downtime_cause *cause = downtime_find_cause(row, titles[c]);
            table_field(page, "n", cause == NULL ? DASH : downtime_cause_text(page->arena, cause));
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
        if (*row->precision_note != '\0' && is_shown(page, row)) {
            text_add(&page->text, "<p>");
            html_escape(&page->text, arena_printf(page->arena, "%s: %s", name_of(page, row),
                                                  row->precision_note));
            text_add(&page->text, "</p>\n");
        }
    }
}

void page_downtime_causes(struct page *page)
{
    if (page->outcome != NULL && page->outcome->downtime_count > 0) {
        add_bars(page);
        add_causes(page);
        add_gains(page);
        add_precision_notes(page);
    }
}
