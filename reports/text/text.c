/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The text summary. Nothing is evaluated here: every mark and sentence comes from a claim. */
#include "reports/text/text.h"

#include "analysis/outcome/baseline.h"
#include "analysis/outcome/gate.h"
#include "reports/text/clients.h"
#include "reports/text/comebacks.h"
#include "reports/text/compare.h"
#include "reports/text/crashes.h"
#include "reports/text/decompose.h"
#include "reports/text/estimate.h"
#include "reports/text/grid.h"
#include "reports/text/same.h"
#include "reports/text/tables.h"
#include "reports/text/unmet.h"
#include "sim/base/base.h"
#include "sim/base/text.h"
#include "sim/base/units.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#define LINE_WIDTH    60
#define LABEL_MIN     28
#define LABEL_MAX     64
#define FAILING_SHOWN 5

struct page {
    const struct asked *asked;
    const struct outcome *outcome;
    FILE *out;
    bool is_quiet;
    bool is_utf8;
};

enum mark { MARK_GOOD, MARK_BAD, MARK_OPEN };

static const char *mark(const struct page *page, enum mark mark)
{
    static const char *const signs[] = {"✓", "✗", "?"};
    static const char *const words[] = {"ok  ", "FAIL", "?   "};
    return page->is_utf8 ? signs[mark] : words[mark];
}

static void heading(const struct page *page, const char *text)
{
    if (!page->is_quiet) {
        fprintf(page->out, "\n  %s\n", text);
    }
}

static void dotted(const struct page *page, const char *word, const char *name)
{
    int used = fprintf(page->out, "%-10s %s ", word, name);
    for (; used < LINE_WIDTH; used++) {
        fputc('.', page->out);
    }
    fputc(' ', page->out);
}

/* "-" for the only cell of a scenario without a sweep. */
static const char *label_of(const struct outcome_cell *cell)
{
    return cell->label[0] == '\0' ? "-" : cell->label;
}

/* --------------------------------------------------------------------------------------- checks */

static void print_probe(const struct page *page, const struct outcome_check *check)
{
    if (page->is_quiet && check->runs > 0) {
        return;
    }
    fprintf(page->out, "    %s ", mark(page, check->runs > 0 ? MARK_GOOD : MARK_OPEN));
    dotted(page, check->topic, check->name);
    if (check->runs > 0) {
        fprintf(page->out, "hit in %lld %s\n", (long long)check->runs,
                check->runs == 1 ? "run" : "runs");
    } else {
        fputs("never hit\n", page->out);
    }
}

static void print_check(const struct page *page, const struct outcome_check *check)
{
    const bool is_bad = check->violated > 0;
    const bool is_open = check->unknown > 0 || check->runs == 0 || check->idle > 0;
    if (page->is_quiet && !is_bad && !is_open) {
        return;
    }
    fprintf(page->out, "    %s ", mark(page, is_bad ? MARK_BAD : is_open ? MARK_OPEN : MARK_GOOD));
    dotted(page, check->topic, check->name);
    if (check->missing != NULL && !is_bad) {
        fprintf(page->out, "not evaluated in %lld of %lld %s\n      %s\n",
                (long long)check->unknown, (long long)check->runs,
                check->runs == 1 ? "run" : "runs", check->missing);
        return;
    }
    if (check->idle > 0 && check->comparisons == 0) {
        fprintf(page->out, "compared nothing in %lld %s\n", (long long)check->runs,
                check->runs == 1 ? "run" : "runs");
        return;
    }
    if (!check->is_asked) {
        fprintf(page->out, "violated in %lld\n", (long long)check->violated);
        return;
    }
    fprintf(page->out, "%lld of %lld",
            (long long)(check->runs - check->violated - check->known - check->unknown),
            (long long)check->runs);
    if (check->known > 0) {
        fprintf(page->out, "   %lld known defect", (long long)check->known);
    }
    if (check->unknown > 0) {
        fprintf(page->out, "   %lld unknown", (long long)check->unknown);
    }
    if (strcmp(check->topic, "always") == 0) {
        fprintf(page->out, "   %lld comparisons", (long long)check->comparisons);
    }
    if (check->idle > 0) {
        fprintf(page->out, ", none in %lld of %u cells", (long long)check->idle,
                page->outcome->cell_count);
    }
    fputc('\n', page->out);
}

static void print_checks(const struct page *page)
{
    heading(page, "CHECKS");
    if (page->asked->cells[0].spec->check_count == 0 && !page->is_quiet) {
        fputs(page->asked->cells[0].spec->metastability.is_asked
                  ? "    the scenario asks whether it comes back, and for no other\n"
                  : "    the scenario asks for none; `squall list checks` names them\n",
              page->out);
    }
    for (uint32_t i = 0; i < page->outcome->check_count; i++) {
        const struct outcome_check *check = &page->outcome->checks[i];
        if (strcmp(check->topic, "sometimes") == 0) {
            print_probe(page, check);
        } else {
            print_check(page, check);
        }
    }
}

/* ---------------------------------------------------------------------------------------- cells */

/* Of the column of labels in tables of cells. */
static int label_width(const struct page *page)
{
    size_t width = LABEL_MIN;
    for (uint32_t i = 0; i < page->outcome->cell_count; i++) {
        size_t length = strlen(page->outcome->cells[i].label);
        width = length > width ? length : width;
    }
    return width < LABEL_MAX ? (int)width : LABEL_MAX;
}

static double ratio(int64_t part, int64_t whole)
{
    return whole == 0 ? 0 : (double)part / (double)whole;
}

static void print_recovery(const struct page *page, const struct outcome_cell *cell)
{
    char mean[32];
    struct text text;
    text_init(&text);
    snprintf(mean, sizeof(mean), "%.2fs", cell->recovery_s);
    const struct comebacks recovery = comebacks_of(cell, mean);
    comebacks_add(&text, &recovery);
    fprintf(page->out, "  %8s\n", text_of(&text));
    text_release(&text);
}

static void print_cells(const struct page *page)
{
    const int width = label_width(page);
    if (page->is_quiet) {
        return;
    }
    fprintf(page->out, "\n  %-*s %6s %6s %6s %6s %6s  %9s  %8s  %8s\n", width + 2, "CELLS", "runs",
            "pass", "fail", "unknwn", "error", "ok", "attempts", "recovery");
    for (uint32_t i = 0; i < page->outcome->cell_count; i++) {
        const struct outcome_cell *cell = &page->outcome->cells[i];
        fprintf(page->out, "    %-*s %6lld %6lld %6lld %6lld %6lld", width, label_of(cell),
                (long long)cell->runs, (long long)cell->pass, (long long)cell->fail,
                (long long)cell->unknown, (long long)cell->error);
        if (cell->offered == 0) {
            fprintf(page->out, "  %9s  %8s", "-", "-");
        } else {
            fprintf(page->out, "  %8.4f%%  %8.2f", 100 * ratio(cell->ok, cell->offered),
                    ratio(cell->attempts, cell->offered));
        }
        print_recovery(page, cell);
    }
    if (page->outcome->unanswered[0] != '\0') {
        fprintf(page->out, "    not answered: %s\n", page->outcome->unanswered);
    }
    if (page->outcome->conflicts[0] != '\0') {
        fprintf(page->out, "    conflicts: %s\n", page->outcome->conflicts);
    }
    if (page->outcome->gone[0] != '\0') {
        fprintf(page->out, "    gone: %s\n", page->outcome->gone);
    }
    if (page->outcome->dropped[0] != '\0') {
        fprintf(page->out, "    %s\n", page->outcome->dropped);
    }
    if (page->outcome->cut_off[0] != '\0') {
        fprintf(page->out, "    %s\n", page->outcome->cut_off);
    }
}

/* ------------------------------------------------------------------------------------------------
 * four arms */

/* Is every cell judged by the same test? A sweep may be over gates. */
static bool is_one_gate(const struct asked *asked)
{
    const struct sprt first = gate_test(asked->cells[0].spec);
    for (uint32_t i = 1; i < asked->cell_count; i++) {
        const struct sprt test = gate_test(asked->cells[i].spec);
        if (test.p0 != first.p0 || test.p1 != first.p1 || test.alpha != first.alpha ||
            asked->cells[i].spec->metastability.has_gate !=
                asked->cells[0].spec->metastability.has_gate) {
            return false;
        }
    }
    return true;
}

/* "gate 1%/10%", and below the table what that is. */
static void name_gate(const struct page *page, char *name, size_t size)
{
    const struct sprt test = gate_test(page->asked->cells[0].spec);
    if (is_one_gate(page->asked)) {
        snprintf(name, size, "gate %.4g%%/%.4g%%", 100 * test.p0, 100 * test.p1);
    } else {
        snprintf(name, size, "gate, as each cell has it");
    }
}

static void explain_gate(const struct page *page)
{
    const struct run_spec *spec = page->asked->cells[0].spec;
    const struct sprt test = gate_test(spec);
    if (is_one_gate(page->asked)) {
        fprintf(page->out,
                "  gate: sequential test (SPRT) of P(stuck) <= %.4g%% against >= %.4g%%, wrong "
                "with a chance of %.4g%%%s",
                100 * test.p0, 100 * test.p1, 100 * test.alpha,
                spec->metastability.has_gate ? "; it decides on cells that must be stable"
                                             : "; metastability.gate lets it decide");
    } else {
        fputs("  gate: sequential test (SPRT) of P(stuck), with the shares and the chance of an "
              "error of each cell's own metastability.gate",
              page->out);
    }
    fputc('\n', page->out);
}

static void print_extended_probes(const struct page *page)
{
    for (uint32_t i = 0; i < page->outcome->cell_count; i++) {
        const struct outcome_cell *cell = &page->outcome->cells[i];
        char from[32];
        char to[32];
        if (cell->arms.extended == 0) {
            continue;
        }
        units_format_duration(page->asked->cells[i].spec->metastability.probe_ns, from,
                              sizeof(from));
        fprintf(page->out, "  probe: extended from %s to at most %s in %lld of %lld runs%s%s\n",
                from, units_format_duration(cell->arms.probe_ns, to, sizeof(to)),
                (long long)cell->arms.extended, (long long)cell->runs,
                cell->label[0] != '\0' ? " of " : "", cell->label);
    }
}

/* After the trigger. */
static void print_return(const struct page *page, const struct outcome_arms *arms)
{
    char mean[32];
    char looked[32];
    struct text text;
    text_init(&text);
    snprintf(mean, sizeof(mean), "%.2fs", arms->recovery_s);
    snprintf(looked, sizeof(looked), "%.0fs", arms->censored_s);
    const struct comebacks recovery = {.back = arms->verdicts[OUTCOME_STABLE],
                                       .never = arms->stuck,
                                       .mean = mean,
                                       .looked = looked};
    comebacks_add(&text, &recovery);
    fprintf(page->out, "%s\n", text_of(&text));
    text_release(&text);
}

static void print_verdicts(const struct page *page, const struct outcome_cell *cell, int width)
{
    const struct outcome_arms *arms = &cell->arms;
    fprintf(page->out, "    %-*s", width, label_of(cell));
    for (uint32_t i = 0; i < OUTCOME_VERDICT_COUNT; i++) {
        fprintf(page->out, " %6lld", (long long)arms->verdicts[i]);
    }
    if (isnan(cell->stuck.value)) {
        fprintf(page->out, "  %-18s", "-");
    } else {
        fprintf(page->out, "  %.3f [%.2f, %.2f]", cell->stuck.value, cell->stuck.low,
                cell->stuck.high);
    }
    if (isnan(arms->goodput)) {
        fprintf(page->out, " %7s ", "-");
    } else {
        fprintf(page->out, " %6.1f%% ", 100 * arms->goodput);
    }
    if (isnan(arms->attempts)) {
        fprintf(page->out, "%8s ", "-");
    } else {
        fprintf(page->out, "%8.2f ", arms->attempts);
    }
    if (isnan(arms->useless)) {
        fputs("       -", page->out);
    } else {
        fprintf(page->out, "%6.1f%% ", 100 * arms->useless);
    }
    fprintf(page->out, "  %-19s  ", isnan(cell->stuck.value) ? "-" : arms->gate);
    print_return(page, arms);
}

/* Goodput, sends and useless answers are after the trigger. */
static void print_metastability(const struct page *page)
{
    const int width = label_width(page);
    char gate[64];
    if (page->is_quiet || !page->asked->cells[0].spec->metastability.is_asked) {
        return;
    }
    name_gate(page, gate, sizeof(gate));
    fprintf(page->out, "\n  %-*s %6s %6s %6s %6s %6s %6s  %-18s %7s %8s %8s  %-19s  %s\n",
            width + 2, "FOUR ARMS", "stable", "metast", "unstab", "perman", "degrad", "undec",
            "P(stuck)", "goodput", "attempts", "useless", gate, "recovery");
    for (uint32_t i = 0; i < page->outcome->cell_count; i++) {
        print_verdicts(page, &page->outcome->cells[i], width);
    }
    print_extended_probes(page);
    explain_gate(page);
}

/* ------------------------------------------------------------------------------------------------
 * verdicts as a table */

/* "stable 5", or "stable 3 metastable 2": the most frequent first, then by name. */
static void list_verdicts(const struct outcome_arms *arms, struct text *text)
{
    static const uint32_t by_name[] = {OUTCOME_DEGRADED, OUTCOME_METASTABLE, OUTCOME_PERMANENT,
                                       OUTCOME_STABLE,   OUTCOME_UNDECIDED,  OUTCOME_UNSTABLE};
    bool is_said[OUTCOME_VERDICT_COUNT] = {false};
    for (uint32_t round = 0; round < OUTCOME_VERDICT_COUNT; round++) {
        uint32_t most = OUTCOME_VERDICT_COUNT;
        for (uint32_t i = 0; i < OUTCOME_VERDICT_COUNT; i++) {
            if (!is_said[i] && arms->verdicts[by_name[i]] > 0 &&
                (most == OUTCOME_VERDICT_COUNT ||
                 arms->verdicts[by_name[i]] > arms->verdicts[by_name[most]])) {
                most = i;
            }
        }
        if (most == OUTCOME_VERDICT_COUNT) {
            return;
        }
        is_said[most] = true;
        text_printf(text, "%s%s %lld", text->length > 0 ? " " : "",
                    outcome_verdict_name(by_name[most]), (long long)arms->verdicts[by_name[most]]);
    }
}

#define TABLE_COLUMNS_MAX 12

/* The widths of the row's name and of each column grow to what cell `index` needs. */
static void widen(const struct grid *grid, const char *label, const struct text *text, int *row,
                  int *column)
{
    const char *own = grid_column(grid, label);
    const int needed[] = {(int)(own - label) - 1, (int)strlen(own), (int)text->length};
    *row = needed[0] > *row ? needed[0] : *row;
    *column = needed[1] > *column ? needed[1] : *column;
    *column = needed[2] > *column ? needed[2] : *column;
}

/* What decides the verdicts of the row, if anybody says so. */
static void print_because(const struct page *page, const struct grid *grid, uint32_t row)
{
    struct text columns;
    text_init(&columns);
    const char *because = NULL;
    for (uint32_t i = 0;
         (because = grid_because(grid, page->outcome->cells, row, i, &columns)) != NULL; i++) {
        fprintf(page->out, "\n        %s%s%s", text_of(&columns), columns.length > 0 ? ": " : "",
                because);
    }
    text_release(&columns);
}

static void print_table(const struct page *page, const char *title, const struct text *texts,
                        const struct grid *grid)
{
    const struct outcome_cell *cells = page->outcome->cells;
    int widths[TABLE_COLUMNS_MAX] = {0};
    int width = 0;
    for (uint32_t i = 0; i < page->outcome->cell_count; i++) {
        widen(grid, cells[i].label, &texts[i], &width, &widths[i % grid->columns]);
    }
    fprintf(page->out, "\n  %s\n    %-*s", title, width, "");
    for (uint32_t i = 0; i < grid->columns; i++) {
        fprintf(page->out, "  %-*s", widths[i], grid_column(grid, cells[i].label));
    }
    for (uint32_t row = 0; row < grid->rows; row++) {
        const uint32_t first = row * grid->columns;
        const char *label = cells[first].label;
        fprintf(page->out, "\n    %-*.*s", width, (int)(grid_column(grid, label) - label) - 1,
                label);
        for (uint32_t i = 0; i < grid->columns; i++) {
            const struct text *text = &texts[first + i];
            fprintf(page->out, "  %-*s", widths[i], text->length > 0 ? text_of(text) : "-");
        }
        print_because(page, grid, row);
    }
    fputc('\n', page->out);
}

static void print_verdict_table(const struct page *page)
{
    const uint32_t count = page->outcome->cell_count;
    struct grid grid;
    if (page->is_quiet || !page->asked->cells[0].spec->metastability.is_asked ||
        !grid_find(page->outcome->cells, count, &grid) || grid.columns > TABLE_COLUMNS_MAX) {
        return;
    }
    struct text *texts = calloc(count, sizeof(*texts));
    ASSERT(texts != NULL);
    for (uint32_t i = 0; i < count; i++) {
        list_verdicts(&page->outcome->cells[i].arms, &texts[i]);
    }
    print_table(page, "VERDICTS, runs of each", texts, &grid);
    for (uint32_t i = 0; i < count; i++) {
        text_release(&texts[i]);
    }
    free(texts);
}

/* How recovery went after each I/O, where the scenario asks for that. */
static bool print_crashes(const struct page *page, struct results *results, struct err *err)
{
    static const char title[] = "CRASHES AFTER EVERY I/O, images of the disk";
    const struct outcome_cell *cells = page->outcome->cells;
    const uint32_t count = page->outcome->cell_count;
    struct grid grid;
    if (page->is_quiet || !crashes_are_asked(page->asked)) {
        return true;
    }
    struct crashes *crashes = calloc(count, sizeof(*crashes));
    struct text *texts = calloc(count, sizeof(*texts));
    ASSERT(crashes != NULL);
    ASSERT(texts != NULL);
    const bool is_read = crashes_read(results, page->outcome, crashes, err);
    for (uint32_t i = 0; i < count; i++) {
        crashes_tell(&crashes[i], &texts[i]);
    }
    free(crashes);
    if (is_read && grid_find(cells, count, &grid) && grid.columns <= TABLE_COLUMNS_MAX) {
        print_table(page, title, texts, &grid);
    } else if (is_read) {
        fprintf(page->out, "\n  %s\n", title);
        for (uint32_t i = 0; i < count; i++) {
            fprintf(page->out, "    %-32s %s\n", cells[i].label[0] != '\0' ? cells[i].label : "-",
                    text_of(&texts[i]));
        }
    }
    if (is_read) {
        fputs("    loses: what was acknowledged is missing, and nobody says so; detects: the store "
              "says that it is damaged\n",
              page->out);
    }
    for (uint32_t i = 0; i < count; i++) {
        text_release(&texts[i]);
    }
    free(texts);
    return is_read;
}

/* ------------------------------------------------------------------------------------------------
 * thresholds */

static void print_threshold(const struct page *page, const struct outcome_claim *claim)
{
    const struct outcome_cell *cell =
        claim->cell == OUTCOME_WHOLE ? NULL : &page->outcome->cells[claim->cell];
    const bool is_open = claim->status == EXIT_UNKNOWN || claim->is_open;
    const bool is_held = claim->status == EXIT_HELD && !claim->is_expected;
    if (page->is_quiet && is_held) {
        return;
    }
    fprintf(page->out, "    %s ", mark(page, is_open ? MARK_OPEN : is_held ? MARK_GOOD : MARK_BAD));
    dotted(page, claim->topic, claim->name + strlen(claim->topic) + strlen(": "));
    fputs(claim->observed, page->out);
    if (claim->needed > 0) {
        fprintf(page->out, "   %llu runs would settle it", (unsigned long long)claim->needed);
    }
    if (claim->message[0] != '\0') {
        fprintf(page->out, "   %s", claim->message);
    }
    /* The message of a comparison between two cells begins with the label. */
    if (cell != NULL && strncmp(claim->message, cell->label, strlen(cell->label)) != 0) {
        fprintf(page->out, "   %s", cell->label);
    }
    fputc('\n', page->out);
}

/* Those that no cell was judged by come last. */
static void print_thresholds(const struct page *page)
{
    const struct outcome *outcome = page->outcome;
    bool is_headed = false;
    for (uint32_t whole = 0; whole < 2; whole++) {
        for (uint32_t i = 0; i < outcome->claim_count; i++) {
            const struct outcome_claim *claim = &outcome->claims[i];
            if (claim->kind != OUTCOME_THRESHOLD ||
                (claim->cell == OUTCOME_WHOLE) != (whole == 1)) {
                continue;
            }
            if (!is_headed) {
                heading(page, "THRESHOLDS");
                is_headed = true;
            }
            print_threshold(page, claim);
        }
    }
}

/* ---------------------------------------------------------------------------------------- faults
 */

/* "5 times for 2.00s: 812 messages lost" */
static void print_effects(const struct page *page)
{
    bool is_headed = false;
    for (uint32_t i = 0; i < page->outcome->fault_count && !page->is_quiet; i++) {
        const struct outcome_fault *fault = &page->outcome->faults[i];
        if (fault->changed == 0) {
            continue;
        }
        if (!is_headed) {
            heading(page, "FAULTS");
            is_headed = true;
        }
        fputs("    ", page->out);
        dotted(page, fault->action, fault->name);
        fprintf(page->out, "%lld %s", (long long)fault->strikes,
                fault->strikes == 1 ? "time" : "times");
        if (fault->mean_s >= 0.005) {
            fprintf(page->out, " for %.2fs", fault->mean_s);
        }
        fprintf(page->out, ": %s\n", fault->effect);
    }
}

/* Those that changed nothing, whether that decides anything or not. */
static void print_faults(const struct page *page)
{
    bool is_headed = false;
    for (uint32_t i = 0; i < page->outcome->claim_count; i++) {
        const struct outcome_claim *claim = &page->outcome->claims[i];
        const bool is_worth = claim->status != EXIT_HELD || (claim->is_open && !page->is_quiet);
        if ((claim->kind != OUTCOME_FAULT && claim->kind != OUTCOME_LOAD) || !is_worth) {
            continue;
        }
        if (!is_headed) {
            heading(page, "WITHOUT EFFECT");
            is_headed = true;
        }
        fprintf(page->out, "    %s ", mark(page, MARK_OPEN));
        dotted(page, claim->topic, claim->name);
        const char *label = page->outcome->cells[claim->cell].label;
        fputs(claim->observed, page->out);
        if (claim->line > 0) {
            fprintf(page->out, "   line %u", claim->line);
        }
        fprintf(page->out, "%s%s\n", label[0] == '\0' ? "" : "   ", label);
    }
}

/* --------------------------------------------------------------------------- since the baseline */

static void print_change(const struct page *page, const struct outcome_claim *claim)
{
    const char *label = claim->cell == OUTCOME_WHOLE ? "" : page->outcome->cells[claim->cell].label;
    fprintf(page->out, "    %s ",
            mark(page, claim->is_open               ? MARK_OPEN
                       : claim->status == EXIT_HELD ? MARK_GOOD
                                                    : MARK_BAD));
    dotted(page, claim->topic, claim->name);
    fprintf(page->out, "%s%s%s%s\n", claim->observed,
            claim->is_expected ? "; `baseline` allows that" : "", label[0] == '\0' ? "" : "   ",
            label);
    if (claim->replay[0] != '\0') {
        fprintf(page->out, "      new: %s\n", claim->replay);
    }
}

/* The first claim says what can be compared at all. */
static void print_baseline(const struct page *page)
{
    const struct outcome_claim *runs = NULL;
    bool is_worse = false;
    for (uint32_t i = 0; i < page->outcome->claim_count; i++) {
        const struct outcome_claim *claim = &page->outcome->claims[i];
        const bool is_told = !page->is_quiet || claim->status != EXIT_HELD;
        if (claim->kind != OUTCOME_BASELINE) {
            continue;
        }
        is_worse |= strcmp(claim->topic, "worse") == 0;
        if (runs == NULL && is_told) {
            fprintf(page->out, "%s  SINCE %s\n    %s %s\n", page->is_quiet ? "" : "\n",
                    page->asked->baseline->name,
                    mark(page, claim->status == EXIT_HELD ? MARK_GOOD : MARK_OPEN),
                    claim->observed);
        } else if (runs != NULL && is_told && strcmp(claim->topic, "same") != 0) {
            print_change(page, claim);
        }
        runs = runs == NULL ? claim : runs;
    }
    if (runs != NULL && !page->is_quiet && runs->status == EXIT_HELD && !is_worse) {
        fprintf(page->out, "    %s no worse\n", mark(page, MARK_GOOD));
    }
    if (runs != NULL && !page->is_quiet && runs->message[0] != '\0') {
        fprintf(page->out, "    %s\n", runs->message);
    }
}

/* --------------------------------------------------------------------------------- failing runs */

static void print_failures(const struct page *page)
{
    const struct outcome *outcome = page->outcome;
    if (outcome->failing == 0) {
        return;
    }
    fprintf(page->out, "%s  %lld %s not pass%s:\n", page->is_quiet ? "" : "\n",
            (long long)outcome->failing, outcome->failing == 1 ? "run does" : "runs do",
            outcome->failing > FAILING_SHOWN ? "; the shortest" : "");
    for (uint32_t i = 0; i < outcome->failure_count && i < FAILING_SHOWN; i++) {
        const struct outcome_failure *failure = &outcome->failures[i];
        fprintf(page->out, "    %s%s%s\n      %s\n", failure->reason,
                failure->message[0] != '\0' ? ": " : "", failure->message, failure->replay);
        if (failure->struck[0] != '\0') {
            fprintf(page->out, "      struck by %s\n", failure->struck);
        }
    }
}

/* ---------------------------------------------------------------------------------- the verdict */

/* What was expected of a cell, where that has to be said. */
static void print_expectation(const struct page *page, const struct outcome_claim *claim)
{
    const char *label = page->outcome->cells[claim->cell].label;
    const char *colon = label[0] == '\0' ? "" : ": ";
    const bool is_violation = strcmp(claim->topic, "violation") == 0;
    const bool is_verdict = strcmp(claim->topic, "verdict") == 0;
    if (is_verdict && claim->status != EXIT_HELD && page->outcome->cells[claim->cell].runs > 0) {
        fprintf(page->out, "  %s%sexpected verdict %s: %s\n", label, colon, claim->name,
                claim->observed);
    }
    if (is_verdict || (page->is_quiet && claim->status == EXIT_HELD)) {
        return;
    }
    if (is_violation) {
        fprintf(page->out, "  expected violation%s%s: %s\n", label[0] != '\0' ? " in " : "", label,
                claim->observed);
    } else {
        fprintf(page->out, "  %s%sgate %s\n", label, colon, claim->observed);
    }
    if (claim->message[0] != '\0') {
        fprintf(page->out, "  %s%s%s\n", is_violation ? "" : label, is_violation ? "" : colon,
                claim->message);
    }
}

static void print_expectations(const struct page *page)
{
    uint32_t cells = 0;
    uint32_t met = 0;
    for (uint32_t i = 0; i < page->outcome->claim_count; i++) {
        const struct outcome_claim *claim = &page->outcome->claims[i];
        if (claim->kind == OUTCOME_EXPECTATION) {
            const bool is_verdict = strcmp(claim->topic, "violation") != 0;
            cells += is_verdict ? 1 : 0;
            met += is_verdict && claim->status == EXIT_HELD ? 1 : 0;
            print_expectation(page, claim);
        }
    }
    if (cells > 0 && !page->is_quiet) {
        fprintf(page->out, "  expected verdicts in %u of %u %s\n", met, cells,
                cells == 1 ? "cell" : "cells");
    }
}

static void print_determinism(const struct page *page)
{
    const struct outcome *outcome = page->outcome;
    if (outcome->nondeterministic > 0) {
        fprintf(page->out,
                "  NONDETERMINISM: %lld %s another digest when done again, seed %s the shortest; "
                "`squall doctor`\n"
                "  with that seed names the first event that differs\n",
                (long long)outcome->nondeterministic,
                outcome->nondeterministic == 1 ? "run gave" : "runs gave",
                outcome->nondeterministic_seed);
    }
}

bool text_has_symbols(void)
{
    static const char *const names[] = {"LC_ALL", "LC_CTYPE", "LANG"};
    for (uint32_t i = 0; i < ARRAY_COUNT(names); i++) {
        const char *value = getenv(names[i]);
        if (value != NULL && *value != '\0') {
            return strstr(value, "UTF-8") != NULL || strstr(value, "utf8") != NULL;
        }
    }
    return false;
}

/* What explains the numbers, and decides nothing. */
static bool print_tables(const struct page *page, struct results *results, struct err *err)
{
    return page->is_quiet || (text_estimates(results, page->asked, page->out, err) &&
                              text_clients(results, page->asked, page->out, err) &&
                              (crashes_are_asked(page->asked) ||
                               text_differences(results, page->asked, page->out, err)) &&
                              text_same(results, page->asked, page->out, err));
}

bool text_write(struct results *results, const struct asked *asked, const struct outcome *outcome,
                bool is_quiet, FILE *out, struct err *err)
{
    const struct page page = {asked, outcome, out, is_quiet, text_has_symbols()};
    if (!outcome->is_estimate) {
        print_checks(&page);
        print_cells(&page);
        text_tables(outcome, is_quiet, out);
    }
    print_metastability(&page);
    print_verdict_table(&page);
    if (!print_crashes(&page, results, err) || !print_tables(&page, results, err)) {
        return false;
    }
    text_decompositions(asked, outcome, is_quiet, out);
    print_thresholds(&page);
    print_effects(&page);
    print_faults(&page);
    text_unmet(outcome, is_quiet, out);
    print_baseline(&page);
    print_failures(&page);
    if (!is_quiet) {
        fputc('\n', out);
    }
    print_expectations(&page);
    print_determinism(&page);
    return true;
}
