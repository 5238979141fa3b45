/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Each table has a row for each service of each configuration. */
#include "reports/text/downtime.h"

#include "analysis/fleet/fleet_exact.h"
#include "reports/text/layout.h"

#include <math.h>

const char *text_downtime_name(const struct outcome *outcome, const struct outcome_downtime *row,
                               struct arena *arena)
{
    const char *cell = outcome->cells[row->cell].name;
    return arena_printf(arena, "%s%s%s", cell, *cell == '\0' ? "" : " ", row->service);
}

static const char *time_text(struct arena *arena, double seconds)
{
    char text[32];
    return arena_strdup(arena, downtime_format(seconds, text, sizeof(text)));
}

const char *text_downtime_doubt(const struct outcome_downtime *row)
{
    const struct estimate *estimate = &row->estimate;
    if (estimate->is_bound) {
        return "No outage was observed, so only an upper bound is known. Run more seeds.";
    }
    if (row->sums->method == ESTIMATE_DECOMPOSE) {
        return *row->precision_note != '\0' ? row->precision_note : NULL;
    }
    if (estimate->hits > 0 && estimate->hits < ESTIMATE_HITS_MIN) {
        return "Few outages were observed. Run more seeds.";
    }
    if (estimate->hits > 0 && estimate->weight_share > ESTIMATE_SHARE_MAX) {
        return "One sample makes up over 5% of the estimate. Run more seeds, or use another "
               "estimator.";
    }
    return NULL;
}

static void add_total(struct layout *layout, const struct outcome_downtime *row)
{
    struct arena *arena = &layout->arena;
    const struct outcome_range *seconds = &row->seconds;
    const double events = row->estimate.outages_per_h * HOURS_IN_A_YEAR;
    const bool is_known = !seconds->is_bound;
    layout_value(layout, "%s", is_known ? time_text(arena, seconds->value) : "none observed");
    if (estimate_is_exact(row->sums->method) || isnan(seconds->high)) {
        layout_value(layout, "%s", estimate_is_exact(row->sums->method) ? "exact" : "unknown");
    } else {
        layout_value(layout, "%s%s %s", is_known ? time_text(arena, seconds->low) : "",
                     is_known ? " .." : "<=", time_text(arena, seconds->high));
    }
    layout_value(layout, "%s",
                 is_known ? downtime_availability_text(arena, row->estimate.unavailability) : "-");
    layout_value(layout, "%s",
                 is_known && !isnan(events) ? arena_printf(arena, "%.4g", events) : "-");
    if (text_downtime_doubt(row) != NULL) {
        layout_note(layout, arena_printf(arena, "! %s", text_downtime_doubt(row)));
    }
}

static void add_loss(struct layout *layout, const struct outcome_downtime *row)
{
    const struct estimate *estimate = &row->estimate;
    if (estimate->is_bound) {
        layout_value(layout, "none observed");
        layout_value(layout, "<= %.4g%%", 100 * estimate->interval.high);
        return;
    }
    layout_value(layout, "%.4g%%", 100 * estimate->unavailability);
    if (estimate_is_exact(row->sums->method)) {
        layout_value(layout, "closed form");
    } else {
        layout_value(layout, "%.4g%% .. %.4g%%", 100 * estimate->interval.low,
                     100 * estimate->interval.high);
    }
}

static void print_totals(const struct outcome *outcome, bool is_loss, FILE *out)
{
    struct layout layout;
    layout_init(&layout,
                is_loss ? "DATA LOSS WHEN MANY NODES FAIL SIMULTANEOUSLY" : "AVAILABILITY");
    layout_column(&layout, LAYOUT_NUMBER, is_loss ? "probability" : "downtime/year");
    layout_column(&layout, LAYOUT_WORD,
                  arena_printf(&layout.arena, "%g%% CI", 100 * outcome->downtimes->confidence));
    if (!is_loss) {
        layout_column(&layout, LAYOUT_NUMBER, "availability");
        layout_column(&layout, LAYOUT_NUMBER, "events/year");
    }
    for (uint32_t i = 0; i < outcome->downtime_count; i++) {
        const struct outcome_downtime *row = &outcome->downtimes[i];
        if (row->is_loss == is_loss) {
            layout_row(&layout, text_downtime_name(outcome, row, &layout.arena));
            (is_loss ? add_loss : add_total)(&layout, row);
        }
    }
    layout_finish(&layout, out);
}

static void print_gains(const struct outcome *outcome, FILE *out)
{
    struct layout layout;
    layout_init(&layout, "GAIN FROM MORE REPLICAS");
    layout_column(&layout, LAYOUT_WORD, "replicas");
    layout_column(&layout, LAYOUT_WORD, "downtime/year");
    layout_column(&layout, LAYOUT_PHRASE, "confidence interval");
    for (uint32_t i = 0; i < outcome->downtime_count; i++) {
        const struct outcome_downtime *row = &outcome->downtimes[i];
        if (row->fewer != NULL) {
            layout_row(&layout, text_downtime_name(outcome, row, &layout.arena));
            layout_value(&layout, "%u to %u", row->fewer->replicas, row->replicas);
            layout_value(&layout, "%s",
                         isnan(row->gain.value)
                             ? "unknown"
                             : downtime_change_text(&layout.arena, row->gain.value));
            layout_value(&layout, "%s", downtime_gain_interval(&layout.arena, row));
        }
    }
    layout_finish(&layout, out);
}

static void print_causes(const struct outcome *outcome, struct arena *arena, FILE *out)
{
    uint32_t count = 0;
    uint32_t note_count = 0;
    const char **titles = downtime_cause_titles(outcome, arena, &count);
    const char **notes = downtime_notes(outcome, arena, &note_count);
    if (count == 1 && note_count == 0) {
        return; /* the table would repeat the totals */
    }
    struct layout layout;
    layout_init(&layout, "DOWNTIME PER YEAR BY CAUSE");
    for (uint32_t i = 0; i < count; i++) {
        layout_column(&layout, LAYOUT_NUMBER, titles[i]);
    }
    for (uint32_t i = 0; i < outcome->downtime_count; i++) {
        const struct outcome_downtime *row = &outcome->downtimes[i];
        if (row->cause_count > 0) {
            layout_row(&layout, text_downtime_name(outcome, row, arena));
        }
        for (uint32_t k = 0; k < count && row->cause_count > 0; k++) {
            const struct downtime_cause *cause = downtime_find_cause(row, titles[k]);
            layout_value(&layout, "%s", cause == NULL ? "-" : downtime_cause_text(arena, cause));
        }
    }
    layout_finish(&layout, out);
    for (uint32_t i = 0; i < note_count; i++) {
        fprintf(out, "%s    %s\n", count + i == 0 ? "\n  DOWNTIME PER YEAR BY CAUSE\n" : "",
                notes[i]);
    }
}

void text_downtime(const struct outcome *outcome, struct arena *arena, FILE *out)
{
    print_totals(outcome, false, out);
    print_gains(outcome, out);
    if (!outcome->downtimes->is_loss) {
        print_causes(outcome, arena, out);
    }
    print_totals(outcome, true, out);
}
