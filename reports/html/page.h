/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The state of the HTML page being written, shared by its sections. Verdicts come from the outcome,
 * and run details from the results file. Nothing is evaluated here. */
#ifndef SQUALL_REPORTS_PAGE_H
#define SQUALL_REPORTS_PAGE_H

#include "analysis/outcome/outcome.h"
#include "reports/html/canonical.h"
#include "reports/html/first_picture.h"
#include "reports/html/html.h"
#include "reports/html/number.h"
#include "reports/plot/plot.h"

#define ROWS_SHOWN 400 /* of a table with a row for each estimate */

/* A table whose header is written with its first row, so an empty table produces no output. */
struct table {
    const char *before; /* HTML above it */
    const char *heads;
    const char *head; /* of the next field */
    uint32_t rows;
    uint32_t open; /* rows shown before the rest is collapsed; 0: never collapsed */
};

struct page {
    struct text text;
    struct plot_context *context;
    struct report_data *data;
    const struct outcome *outcome; /* NULL: an experiment, which expects nothing */
    struct arena *arena;           /* of the data */
    const struct canonical *scenario;
    const char *cell_ids; /* "(1,2,3)" for IN */
    struct table table;
    const struct plot_figure *shown; /* the timeline that tells most, once it is on the page */
    const struct plot_figure *lead;  /* another chart above the folds, or NULL */
    struct first_picture first;
    bool has_figures;    /* bars above the folds have all figures of the answer's table */
    bool has_story;      /* the story of the lead failure is on the page */
    bool has_experiment; /* the cells are points of an experiment */
    bool is_single;      /* the page has no links to other files */
    bool is_whole;       /* false: an image could not be read, and `err` has the reason */
    struct err *err;     /* of the whole page */
    bool has_runs;       /* there are runs for checks to evaluate, not only fleet estimates */
};

/* Each writes its part of the page, or nothing when it has nothing to show. */
[[nodiscard]] bool section_finding(struct page *page, struct err *err);
[[nodiscard]] bool section_answer(struct page *page, struct err *err);
[[nodiscard]] bool section_real_code(struct page *page, struct err *err);
[[nodiscard]] bool section_tested(struct page *page, struct err *err);
[[nodiscard]] bool section_comparison(struct page *page, struct err *err);
[[nodiscard]] bool section_caveats(struct page *page, struct err *err);
[[nodiscard]] bool section_lead(struct page *page, struct err *err);
[[nodiscard]] bool section_experiment(struct page *page, struct err *err);
[[nodiscard]] bool section_fleet(struct page *page, struct err *err);
[[nodiscard]] bool section_clients(struct page *page, struct err *err);
/* The timeline that tells most, or NULL. */
const struct plot_figure *page_find_timeline(const struct page *page);
/* Adds the timeline that tells most, without a heading. */
[[nodiscard]] bool page_timeline(struct page *page, struct err *err);
/* Adds the table of an outage test and its notes, if there are any. */
void page_outages(struct page *page);
/* The first figure whose name starts with `prefix`, preferring the answer's configuration. */
const struct plot_figure *page_find_figure(const struct page *page, const char *prefix);
/* The failure whose story follows the answer, or NULL. */
const struct outcome_failure *page_lead_failure(const struct page *page);
/* Adds the story of that failure. */
void page_lead_story(struct page *page);
[[nodiscard]] bool section_prominent_tables(struct page *page, struct err *err);
[[nodiscard]] bool section_other_tables(struct page *page, struct err *err);
[[nodiscard]] bool section_system(struct page *page, struct err *err);
[[nodiscard]] bool section_failures(struct page *page, struct err *err);
[[nodiscard]] bool section_crashes(struct page *page, struct err *err);
[[nodiscard]] bool section_metastability(struct page *page, struct err *err);
[[nodiscard]] bool section_checks(struct page *page, struct err *err);
[[nodiscard]] bool section_cells(struct page *page, struct err *err);
[[nodiscard]] bool section_plots(struct page *page, struct err *err);
[[nodiscard]] bool section_differences(struct page *page, struct err *err);
[[nodiscard]] bool section_faults(struct page *page, struct err *err);
[[nodiscard]] bool section_software(struct page *page, struct err *err);
[[nodiscard]] bool section_reach(struct page *page, struct err *err);
[[nodiscard]] bool section_timelines(struct page *page, struct err *err);

/* -------------------------------------------------------------------------- for the sections */

/* Queries the results file. Each %s in `sql` is replaced by the list of cells. */
[[nodiscard]] bool page_ask(struct page *page, const char *sql,
                            bool (*on_row)(void *context, const struct results_row *row),
                            struct err *err);
/* "all runs" for the only cell of a scenario without a sweep. */
const char *page_label(const char *label);
/* The readable name of a cell, followed by its label if they differ: "always (arguments=#1:n1)". */
const char *page_name(const struct page *page, const struct outcome_cell *cell);
/* True if the figure shows only the cell that the answer is about, or the answer names no cell. */
bool page_is_about_answer(const struct page *page, const struct plot_figure *figure);
/* True if the answer is about recovery, or a recovery test ran and the answer has no subject. */
bool page_asks_recovery(const struct page *page);
void page_figure(struct page *page, const struct plot_figure *figure);
/* The same, with an SVG element that replaces the chart on a phone. `phone` may be empty. `note`
 * follows it. */
void page_figure_or(struct page *page, const struct plot_figure *figure, const struct text *phone,
                    const char *note);
/* Notes a chart or diagram, which counts if it is the first one on the page. */
void page_note_picture(struct page *page, struct first_picture picture);
/* The section that shows a figure: an experiment shows single runs as its own. */
enum plot_section page_section_of(const struct page *page, const struct plot_figure *figure);
/* Adds all figures of a section. */
void page_figures(struct page *page, enum plot_section section);

/* Writes the four-arm verdicts as a grid of coloured boxes. False if the sweep is not a grid. */
bool page_verdict_grid(struct page *page);

/* `heads`: titles, separated by '|'; a leading '#' marks a number. Both texts must outlive the
 * table. */
void table_begin(struct page *page, const char *before, const char *heads);
void table_row_begin(struct page *page);
void table_field(struct page *page, const char *class, const char *string);
/* The caller writes the field's HTML between these two calls. */
void table_field_begin(struct page *page, const char *class);
void table_field_end(struct page *page);
void table_number(struct page *page, int64_t value);
/* Prints this many significant digits, or a dash for NaN. */
void table_digits(struct page *page, int digits, double value);
void table_row_end(struct page *page);
/* False: there was no row, and nothing is written. */
bool table_end(struct page *page);

#endif
