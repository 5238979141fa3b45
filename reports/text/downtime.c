/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A name that is too long for its column gets a line of its own, so that no row is truncated or
 * wider than the summary. */
#include "reports/text/downtime.h"

#include "analysis/fleet/fleet_exact.h"

#include <math.h>
#include <string.h>

#define LINE_WIDTH     100
#define NAME_WIDTH_MIN 13
#define NAME_WIDTH_MAX 28
#define CAUSE_WIDTH    15

struct printer {
    const struct outcome *outcome;
    FILE *out;
    struct arena arena;
    int width; /* of the names */
};

const char *text_downtime_name(const struct outcome *outcome, const struct outcome_downtime *row,
                               struct arena *arena)
{
    const char *cell = outcome->cells[row->cell].name;
    return arena_printf(arena, "%s%s%s", cell, *cell == '\0' ? "" : " ", row->service);
}

static void print_name(struct printer *printer, const struct outcome_downtime *row)
{
    const char *name = text_downtime_name(printer->outcome, row, &printer->arena);
    if (strlen(name) > (size_t)printer->width) {
        fprintf(printer->out, "    %s\n", name);
        name = "";
    }
    fprintf(printer->out, "    %-*s", printer->width, name);
}

static const char *time_text(struct printer *printer, double seconds)
{
    char text[32];
    return arena_strdup(&printer->arena, downtime_format(seconds, text, sizeof(text)));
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

static void print_total(struct printer *printer, const struct outcome_downtime *row)
{
    struct arena *arena = &printer->arena;
    const struct outcome_range *seconds = &row->seconds;
    const double events = row->estimate.outages_per_h * HOURS_IN_A_YEAR;
    const bool is_known = !seconds->is_bound;
    const char *interval = estimate_is_exact(row->sums->method) ? "exact"
                           : isnan(seconds->high)               ? "unknown"
                           : is_known
                               ? arena_printf(arena, "%s .. %s", time_text(printer, seconds->low),
                                              time_text(printer, seconds->high))
                               : arena_printf(arena, "<= %s", time_text(printer, seconds->high));
    print_name(printer, row);
    fprintf(printer->out, "  %13s  %-22s  %13s  %11s\n",
            is_known ? time_text(printer, seconds->value) : "none observed", interval,
            is_known ? downtime_availability_text(arena, row->estimate.unavailability) : "-",
            is_known && !isnan(events) ? arena_printf(arena, "%.4g", events) : "-");
    if (text_downtime_doubt(row) != NULL) {
        fprintf(printer->out, "      ! %s\n", text_downtime_doubt(row));
    }
}

static void print_gain(struct printer *printer, const struct outcome_downtime *row)
{
    const char *interval = downtime_gain_interval(&printer->arena, row);
    fprintf(printer->out, "    going from %u to %u replicas (%s): ", row->fewer->replicas,
            row->replicas,
            *row->variant == '\0' ? arena_printf(&printer->arena, "service '%s'", row->service)
                                  : text_downtime_name(printer->outcome, row, &printer->arena));
    if (isnan(row->gain.value)) {
        fputs("unknown, because no outage was observed\n", printer->out);
        return;
    }
    fprintf(printer->out, "%s downtime per year\n",
            downtime_change_text(&printer->arena, row->gain.value));
    if (*interval != '\0') {
        fprintf(printer->out, "      %g%% CI: %s\n", 100 * row->confidence, interval);
    }
}

static int column_width(const char *title)
{
    return strlen(title) > CAUSE_WIDTH ? (int)strlen(title) : CAUSE_WIDTH;
}

/* Prints as many columns as fit, at least one, and returns their number. */
static uint32_t print_cause_block(struct printer *printer, const char *const *titles,
                                  uint32_t count)
{
    uint32_t fit = 0;
    int used = 4 + printer->width;
    fprintf(printer->out, "    %-*s", printer->width, "configuration");
    while (fit < count && (fit == 0 || used + 2 + column_width(titles[fit]) <= LINE_WIDTH)) {
        used += fprintf(printer->out, "  %*s", column_width(titles[fit]), titles[fit]);
        fit++;
    }
    fputc('\n', printer->out);
    for (uint32_t i = 0; i < printer->outcome->downtime_count; i++) {
        const struct outcome_downtime *row = &printer->outcome->downtimes[i];
        if (row->cause_count == 0) {
            continue;
        }
        print_name(printer, row);
        for (uint32_t c = 0; c < fit; c++) {
            const struct downtime_cause *cause = downtime_find_cause(row, titles[c]);
            fprintf(printer->out, "  %*s", column_width(titles[c]),
                    cause == NULL ? "-" : downtime_cause_text(&printer->arena, cause));
        }
        fputc('\n', printer->out);
    }
    return fit;
}

static void print_causes(struct printer *printer)
{
    uint32_t count = 0;
    uint32_t note_count = 0;
    const char **titles = downtime_cause_titles(printer->outcome, &printer->arena, &count);
    const char **notes = downtime_notes(printer->outcome, &printer->arena, &note_count);
    if (count == 1 && note_count == 0) {
        return; /* the table would repeat the totals */
    }
    fputs("\n  DOWNTIME PER YEAR BY CAUSE\n", printer->out);
    for (uint32_t done = 0; done < count;) {
        done += print_cause_block(printer, titles + done, count - done);
    }
    for (uint32_t i = 0; i < note_count; i++) {
        fprintf(printer->out, "    %s\n", notes[i]);
    }
}

void text_downtime(const struct outcome *outcome, FILE *out)
{
    struct printer printer = {.outcome = outcome, .out = out, .width = NAME_WIDTH_MIN};
    const struct outcome_downtime *first = NULL;
    arena_init(&printer.arena);
    for (uint32_t i = 0; i < outcome->downtime_count; i++) {
        const struct outcome_downtime *row = &outcome->downtimes[i];
        const size_t length = strlen(text_downtime_name(outcome, row, &printer.arena));
        printer.width =
            length <= NAME_WIDTH_MAX && (int)length > printer.width ? (int)length : printer.width;
        first = first == NULL && !row->is_loss ? row : first;
    }
    if (first != NULL) {
        fprintf(out, "\n  AVAILABILITY\n    %-*s  %13s  %-22s  %13s  %11s\n", printer.width,
                "configuration", "downtime/year",
                arena_printf(&printer.arena, "%g%% CI", 100 * first->confidence), "availability",
                "events/year");
    }
    for (uint32_t i = 0; i < outcome->downtime_count; i++) {
        if (!outcome->downtimes[i].is_loss) {
            print_total(&printer, &outcome->downtimes[i]);
        }
    }
    const char *heading = "\n  GAIN FROM MORE REPLICAS\n";
    for (uint32_t i = 0; i < outcome->downtime_count; i++) {
        if (outcome->downtimes[i].fewer != NULL) {
            fputs(heading, out);
            heading = "";
            print_gain(&printer, &outcome->downtimes[i]);
        }
    }
    if (first != NULL) {
        print_causes(&printer);
    }
    arena_release(&printer.arena);
}
