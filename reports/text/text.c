/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The text summary. Nothing is evaluated here: every mark and sentence comes from a claim. */
#include "reports/text/text.h"

#include "analysis/figures/baseline.h"
#include "analysis/fleet/episode.h"
#include "analysis/metastability/metastability.h"
#include "analysis/answer/stale_reads.h"
#include "analysis/outcome/action_nouns.h"
#include "reports/text/clients.h"
#include "reports/text/recovery_summary.h"
#include "reports/text/compare.h"
#include "reports/text/decompose.h"
#include "reports/text/estimate.h"
#include "reports/text/findings.h"
#include "reports/text/layout.h"
#include "reports/text/percent.h"
#include "reports/text/reach.h"
#include "reports/text/recovery.h"
#include "reports/text/same.h"
#include "reports/text/software.h"
#include "reports/text/tables.h"
#include "reports/text/unmet.h"
#include "reports/text/wrap.h"
#include "sim/base/base.h"
#include "sim/base/order.h"
#include "sim/base/text.h"
#include "sim/spec/check_kind.h"
#include "sim/spec/lifecycle.h"
#include "sim/spec/mix.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#define LEADER_END 42
#define SAME_LINES 8

enum mark { MARK_GOOD, MARK_BAD, MARK_OPEN };

struct page {
    const struct asked *asked;
    const struct outcome *outcome;
    FILE *out;
    bool is_quiet;
    bool is_utf8;
    bool is_brief;  /* a part of the default summary: no notes, and only claims with ... */
    enum mark only; /* ... this mark */
};

static bool is_hidden(const struct page *page, enum mark mark)
{
    return page->is_brief ? mark != page->only : page->is_quiet && mark == MARK_GOOD;
}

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
    int used = fprintf(page->out, "%-10s %s ..", word, name);
    for (; used < LEADER_END; used++) {
        fputc('.', page->out);
    }
    fputc(' ', page->out);
}

const char *text_cell_name(const struct outcome_cell *cell, struct arena *arena)
{
    return standing_marked(arena, cell->name[0] == '\0' ? "all runs" : cell->name, cell->standing);
}

static const char *runs_word(int64_t count)
{
    return count == 1 ? "run" : "runs";
}

/* --------------------------------------------------------------------------------------- checks */

static void print_probe(const struct page *page, const struct outcome_check *check)
{
    if (is_hidden(page, check->runs > 0 ? MARK_GOOD : MARK_OPEN)) {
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

/* With `mayLoseWrites`, only the run without an episode has this check. */
static bool is_counted_loss(const struct page *page, const struct outcome_check *check)
{
    const struct run_spec *spec = page->asked->cells[0].spec;
    return asked_has_episodes(spec) && spec->fleet.episodes.tolerates_loss &&
           check->violated == 0 && strcmp(check->name, SPEC_LOST_WRITES_CHECK) == 0;
}

static void print_counts(const struct page *page, const struct outcome_check *check)
{
    /* A model's own invariant has counts only for the runs that violate it. */
    const long long runs = check->is_asked ? check->runs : page->outcome->runs;
    if (check->violated > 0) {
        fprintf(page->out, "failed in %lld of %lld runs", (long long)check->violated, runs);
        fputs(standing_is_expected(check->standing) ? ", as expected" : "", page->out);
        if (check->withdrawn > 0) {
            fprintf(page->out, ", %lld of them in doubt (%s)", (long long)check->withdrawn,
                    check->withdrawn_by);
        }
        if (check_has(check->name, CHECK_OF_ARMS)) {
            fprintf(page->out, ": %s", metastability_description(check->name));
        }
    } else {
        fprintf(page->out, "passed in %lld of %lld runs",
                (long long)max_i64(runs - check->known - check->unknown, 0), runs);
    }
    if (check->known > 0) {
        fprintf(page->out, ", known bug in %lld", (long long)check->known);
    }
    if (check->unknown > 0) {
        fprintf(page->out, ", unknown in %lld", (long long)check->unknown);
    }
    if (check->is_asked && check->violated == 0 && strcmp(check->topic, "always") == 0) {
        fprintf(page->out, " (%lld observation%s checked)", (long long)check->comparisons,
                check->comparisons == 1 ? "" : "s");
    }
    if (check->idle > 0) {
        fprintf(page->out, ", not exercised in %lld of %u configurations", (long long)check->idle,
                page->outcome->cell_count);
    }
    const struct check_phrases *phrases = stale_reads_phrases(page->outcome, check->name);
    if (is_counted_loss(page, check)) {
        fputs(", which had no failure: the episodes count the losses instead", page->out);
    } else if (check->is_partial) {
        fputs(": " PARTIAL_RECOVERY_PHRASE, page->out);
    } else if (phrases != NULL && !check_has(check->name, CHECK_NEVER | CHECK_OF_ARMS) &&
               check->known == 0 && check->unknown == 0 && check->idle == 0) {
        fprintf(page->out, ": %s", check->violated > 0 ? phrases->failed : phrases->passed);
    }
    fputc('\n', page->out);
}

static void print_check(const struct page *page, const struct outcome_check *check)
{
    const bool is_withdrawn = standing_is_withdrawn(check->standing);
    const bool is_bad = check->violated > 0 && !is_withdrawn;
    const bool is_open = is_withdrawn || check->unknown > 0 || check->runs == 0 ||
                         check->idle > 0 || (!page->is_quiet && is_counted_loss(page, check));
    const enum mark result = is_bad ? MARK_BAD : is_open ? MARK_OPEN : MARK_GOOD;
    /* The answer and the failed runs have told it. */
    const bool is_told = page->is_brief && is_bad && page->outcome->failing > 0;
    if (is_hidden(page, result) || is_told) {
        return;
    }
    fprintf(page->out, "    %s ", mark(page, result));
    dotted(page, check_has(check->name, CHECK_NEVER) ? "never" : check->topic, check->name);
    if (is_withdrawn) {
        fprintf(page->out, "failed in %lld %s" STANDING_MARK "\n", (long long)check->violated,
                runs_word(check->violated), check->standing.doubt);
    } else if (check->missing != NULL && !is_bad) {
        fprintf(page->out, "not evaluated in %lld of %lld runs\n      %s\n",
                (long long)check->unknown, (long long)check->runs, check->missing);
    } else if (check->runs == 0 && !is_bad) {
        fputs("not evaluated in any run\n", page->out);
    } else if (check->idle > 0 && check->comparisons == 0 && !is_bad) {
        fprintf(page->out, "compared nothing in %lld %s\n", (long long)check->runs,
                runs_word(check->runs));
    } else {
        print_counts(page, check);
    }
}

static void print_checks(const struct page *page)
{
    const struct run_spec *spec = page->asked->cells[0].spec;
    if (page->outcome->check_count == 0 && page->is_quiet) {
        return;
    }
    heading(page, "CHECKS");
    bool has_workload = false;
    for (struct spec_parts at = {.spec = spec}; !page->is_quiet && spec_next_part(&at);) {
        if (spec_is_workload(spec, at.part)) {
            fprintf(page->out, "    The workload '%s' must exit with status 0.\n", at.part->name);
            has_workload = true;
        }
    }
    if (page->outcome->check_count == 0 && !has_workload) {
        fputs(
            spec->check_count > 0
                ? "    No check was evaluated.\n"
                : "    No checks are configured. `squall list checks` shows the available ones.\n",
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

const char *text_attempts_title(const struct asked *asked)
{
    const struct run_spec *spec = asked->cells[0].spec;
    uint32_t programs = 0;
    for (uint32_t i = 0; i < spec->group_count; i++) {
        programs += spec_runs_programs(&spec->groups[i]) ? 1 : 0;
    }
    return programs > 1 ? "client attempts per request" : "attempts per request";
}

static void add_recovery(struct layout *layout, const struct outcome_cell *cell)
{
    char mean[32];
    snprintf(mean, sizeof(mean), "%.2fs", recovery_summary_mean_s(cell));
    const struct recovery_summary recovery = recovery_summary_of_cell(cell, mean);
    layout_value(layout, "%s", recovery_summary_text(&layout->arena, &recovery));
}

/* The columns that are shown only if some cell has such runs. */
struct optional {
    bool has_unknown;
    bool has_errors;
    bool has_requests; /* false for services without load */
};

static void add_cell(struct layout *layout, const struct outcome_cell *cell, struct optional shown)
{
    layout_row(layout, strcmp(cell->plain_name, cell->label) == 0
                           ? text_cell_name(cell, &layout->arena)
                           : arena_printf(&layout->arena, "%s (%s)",
                                          text_cell_name(cell, &layout->arena), cell->label));
    layout_value(layout, "%lld", (long long)cell->runs);
    layout_value(layout, "%lld", (long long)cell->fail);
    if (shown.has_unknown) {
        layout_value(layout, "%lld", (long long)cell->unknown);
    }
    if (shown.has_errors) {
        layout_value(layout, "%lld", (long long)cell->error);
    }
    if (!shown.has_requests) {
        return;
    }
    if (cell->offered == 0 || isnan(cell->success.value)) {
        layout_value(layout, "-");
        layout_value(layout, "-");
    } else {
        /* An estimate replaces the rate of runs that had no failures (figures/error_budget.c). */
        const bool is_estimated = cell->ok == cell->offered && !cell->success.is_bound;
        layout_value(layout, "%s",
                     is_estimated && cell->success.value < 1
                         ? percent_of_share(cell->success.value).text
                         : percent_of_count(cell->ok, cell->offered).text);
        layout_value(layout, "%.2f", (double)cell->attempts / (double)cell->offered);
    }
    add_recovery(layout, cell);
}

static void print_cells(const struct page *page)
{
    const struct outcome *outcome = page->outcome;
    const char *const notes[][2] = {{"Failed requests in all runs: ", outcome->unanswered},
                                    {"conflicts: ", outcome->conflicts},
                                    {"", outcome->gone},
                                    {"", outcome->boots_text},
                                    {"", outcome->filesystems.description}};
    struct optional shown = {false, false, false};
    struct layout layout;
    if (page->is_quiet) {
        return;
    }
    for (uint32_t i = 0; i < outcome->cell_count; i++) {
        shown.has_unknown |= outcome->cells[i].unknown > 0;
        shown.has_errors |= outcome->cells[i].error > 0;
        const struct run_spec *spec = page->asked->cells[i].spec;
        shown.has_requests |= spec->load_count > 0 || !spec_has_services(spec);
    }
    layout_init(&layout, "RESULTS BY CONFIGURATION");
    layout_column(&layout, LAYOUT_NUMBER, "runs");
    layout_column(&layout, LAYOUT_NUMBER, "failed");
    if (shown.has_unknown) {
        layout_column(&layout, LAYOUT_NUMBER, "unknown");
    }
    if (shown.has_errors) {
        layout_column(&layout, LAYOUT_NUMBER, "errors");
    }
    if (shown.has_requests) {
        layout_column(&layout, LAYOUT_NUMBER, "success rate");
        layout_column(&layout, LAYOUT_NUMBER, text_attempts_title(page->asked));
        layout_column(&layout, LAYOUT_PHRASE, "recovery time");
    }
    for (uint32_t i = 0; i < outcome->cell_count; i++) {
        add_cell(&layout, &outcome->cells[i], shown);
        if (outcome->cells[i].because[0] != '\0') {
            layout_note(&layout, arena_one_line(&layout.arena, outcome->cells[i].because));
        }
    }
    layout_finish(&layout, page->out);
    for (uint32_t i = 0; i < ARRAY_COUNT(notes); i++) {
        if (notes[i][1] != NULL && notes[i][1][0] != '\0') {
            fprintf(page->out, "    %s%s\n", notes[i][0], notes[i][1]);
        }
    }
}

/* --------------------------------------------------------------------------------- crash points */

/* Adds "survived all 400", or "lost 12, detected 3 of 400". */
static void add_images(const struct outcome_images *images, struct text *text)
{
    const struct {
        const char *word;
        int64_t count;
    } parts[] = {{"lost", images->lost}, {"detected", images->detected}, {"crashed", images->died}};
    for (uint32_t i = 0; i < ARRAY_COUNT(parts); i++) {
        if (parts[i].count > 0) {
            text_printf(text, "%s%s %lld", text->length > 0 ? ", " : "", parts[i].word,
                        (long long)parts[i].count);
        }
    }
    text_printf(text, text->length > 0 ? " of %lld%s" : "survived all %lld%s",
                (long long)images->count, images->is_all ? " (exhaustive)" : "");
}

/* Prints the results of a crash after each I/O, if the scenario tests that. */
static void print_crashes(const struct page *page)
{
    if (page->is_quiet || page->outcome->images == NULL) {
        return;
    }
    struct layout layout;
    layout_init(&layout, "CRASH AFTER EVERY I/O");
    layout_column(&layout, LAYOUT_WORD, "disk images");
    for (uint32_t i = 0; i < page->outcome->cell_count; i++) {
        struct text text;
        text_init(&text);
        add_images(&page->outcome->images[i], &text);
        layout_row(&layout, text_cell_name(&page->outcome->cells[i], &layout.arena));
        layout_value(&layout, "%s", text_finish(&text, &layout.arena));
    }
    layout_finish(&layout, page->out);
    fputs("    Counts are disk images. lost: acknowledged data is missing, and the store "
          "reports no error.\n    detected: the store reports corruption. crashed: the process "
          "dies during recovery.\n",
          page->out);
}

/* ------------------------------------------------------------------------------------------------
 * thresholds */

static void print_threshold(const struct page *page, const struct outcome_claim *claim)
{
    const struct outcome_cell *cell =
        claim->cell == OUTCOME_WHOLE ? NULL : &page->outcome->cells[claim->cell];
    const bool is_open = claim->status == EXIT_UNKNOWN || claim->is_open;
    const bool is_held = claim->status == EXIT_HELD && !claim->is_expected;
    const enum mark result = is_open ? MARK_OPEN : is_held ? MARK_GOOD : MARK_BAD;
    if (page->is_brief ? result != page->only || text_is_repetition(page->outcome, claim)
                       : page->is_quiet && is_held) {
        return;
    }
    fprintf(page->out, "    %s ", mark(page, result));
    dotted(page, claim->topic, claim->name + strlen(claim->topic) + strlen(": "));
    fputs(claim->observed, page->out);
    if (claim->needed > 0) {
        struct arena arena;
        arena_init(&arena);
        fprintf(page->out, "   needs %s",
                outcome_needed_text(&arena, claim->needed, "runs", claim->boots_needed));
        arena_release(&arena);
    }
    if (claim->message[0] != '\0') {
        fprintf(page->out, "   %s", claim->message);
    }
    if (cell != NULL && cell->name[0] != '\0' && !claim->names_cell) {
        fprintf(page->out, "   %s", cell->name);
    }
    fputc('\n', page->out);
    if (claim->replay[0] != '\0') {
        fprintf(page->out, "      %s\n", claim->replay);
    }
}

/* Thresholds that apply to no single cell come last. */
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

/* --------------------------------------------------------------------------------------- faults */

/* "message loss, named 'lossy' in the scenario: injected 5 times, for 2.00s on average. ..." */
static void print_effect(const struct outcome_fault *fault, FILE *out)
{
    const char *noun = action_noun(fault->action);
    const bool stops_nodes =
        strcmp(fault->action, "kill") == 0 || strcmp(fault->action, "power-loss") == 0;
    fprintf(out, "    - %s, ", noun != NULL ? noun : fault->action);
    if (fault->is_of_mix) {
        fputs("chosen at random by the scenario's `faultMix`", out);
    } else {
        fprintf(out, "named '%s' in the scenario", fault->name);
    }
    fprintf(out, ": injected %lld %s", (long long)fault->strikes,
            fault->strikes == 1 ? "time" : "times");
    const bool is_rolling = fault->mean_s - fault->batch_mean_s >= 0.005;
    const char *average = fault->strikes == 1 ? "" : " on average";
    if (is_rolling) {
        fprintf(out, ", in batches over %.2fs%s", fault->mean_s, average);
    }
    if (fault->batch_mean_s >= 0.005 && strcmp(fault->action, "signal") != 0) {
        const char *words = !is_rolling   ? (stops_nodes ? "with the nodes down for" : "for")
                            : stops_nodes ? "with each node down for"
                                          : "on each node for";
        fprintf(out, ", %s %.2fs%s", words, fault->batch_mean_s, average);
    }
    fprintf(out, ". Total effect: %s\n", fault->effect);
}

static void print_effects(const struct page *page)
{
    bool is_headed = false;
    for (uint32_t i = 0; i < page->outcome->fault_count && !page->is_quiet; i++) {
        const struct outcome_fault *fault = &page->outcome->faults[i];
        if (fault->changed == 0) {
            continue;
        }
        if (!is_headed) {
            heading(page, "INJECTED FAULTS (totals of all runs)");
            is_headed = true;
        }
        print_effect(fault, page->out);
    }
}

/* A sweep that turns a load off in some configurations does so on purpose. */
static bool is_turned_off(const struct asked *asked, const struct outcome_claim *claim)
{
    const struct run_spec *spec = asked->cells[claim->cell == OUTCOME_WHOLE ? 0 : claim->cell].spec;
    bool is_off = false;
    for (uint32_t i = 0; i < spec->load_count && claim->kind == OUTCOME_LOAD; i++) {
        const struct spec_load *load = &spec->loads[i];
        is_off |= load->executor == SPEC_CONSTANT_ARRIVAL_RATE && load->rate_per_1000s == 0;
    }
    return is_off && asked->cell_count > 1;
}

/* Prints the faults and loads without effect, even if they do not affect the exit status. */
static void print_faults(const struct page *page)
{
    bool is_headed = false;
    for (uint32_t i = 0; i < page->outcome->claim_count; i++) {
        const struct outcome_claim *claim = &page->outcome->claims[i];
        /* The screen of an outage test has no room for each idle fault of the mix. */
        const bool has_room = page->is_brief ? page->asked->cells[0].spec->outage == NULL ||
                                                   !text_glob(SPEC_MIX_PREFIX "*", claim->name)
                                             : !page->is_quiet;
        const bool is_control = page->is_brief && is_turned_off(page->asked, claim);
        const bool is_worth =
            claim->status != EXIT_HELD || (claim->is_open && has_room && !is_control);
        if ((claim->kind != OUTCOME_FAULT && claim->kind != OUTCOME_LOAD) || !is_worth) {
            continue;
        }
        if (!is_headed) {
            heading(page, "NO EFFECT (these faults or loads may have tested nothing)");
            is_headed = true;
        }
        fprintf(page->out, "    %s ", mark(page, MARK_OPEN));
        dotted(page, claim->topic, claim->name);
        const char *label = page->outcome->cells[claim->cell].name;
        fputs(claim->observed, page->out);
        if (claim->line > 0) {
            fprintf(page->out, " (line %u of the scenario file)", claim->line);
        }
        fprintf(page->out, "%s%s\n", label[0] == '\0' ? "" : "   ", label);
    }
}

/* --------------------------------------------------------------------------- since the baseline */

static void print_change(const struct page *page, const struct outcome_claim *claim)
{
    const char *label = claim->cell == OUTCOME_WHOLE ? "" : page->outcome->cells[claim->cell].name;
    fprintf(page->out, "    %s ",
            mark(page, claim->is_open               ? MARK_OPEN
                       : claim->status == EXIT_HELD ? MARK_GOOD
                                                    : MARK_BAD));
    dotted(page, claim->topic, claim->name);
    fprintf(page->out, "%s%s%s%s\n", claim->observed,
            claim->is_expected ? "; allowed by `baseline`" : "", label[0] == '\0' ? "" : "   ",
            label);
    if (claim->replay[0] != '\0') {
        fprintf(page->out, "      new failure: %s\n", claim->replay);
    }
}

/* The first claim states which runs can be compared. */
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
            fprintf(page->out, "%s  COMPARED WITH BASELINE %s\n    %s %s\n",
                    page->is_quiet ? "" : "\n", page->asked->baseline->name,
                    claim->status == EXIT_HELD ? (page->is_utf8 ? "-" : "-   ")
                                               : mark(page, MARK_OPEN),
                    claim->observed);
        } else if (runs != NULL && is_told && strcmp(claim->topic, "same") != 0) {
            print_change(page, claim);
        }
        runs = runs == NULL ? claim : runs;
    }
    if (runs != NULL && !page->is_quiet && runs->status == EXIT_HELD && !runs->is_open &&
        !is_worse) {
        fprintf(page->out, "    %s no regression\n", mark(page, MARK_GOOD));
    }
    if (runs != NULL && !page->is_quiet && runs->message[0] != '\0') {
        fprintf(page->out, "    %s\n", runs->message);
    }
}

/* ---------------------------------------------------------------------------------- the verdict */

/* Prints the expectation of a cell if it is worth mentioning. */
static void print_expectation(const struct page *page, const struct outcome_claim *claim)
{
    const char *label = page->outcome->cells[claim->cell].name;
    const char *colon = label[0] == '\0' ? "" : ": ";
    const char *indent = page->is_brief ? "    " : "  ";
    if (page->is_brief && is_hidden(page, claim->status == EXIT_UNKNOWN ? MARK_OPEN : MARK_BAD)) {
        return;
    }
    const bool is_violation = strcmp(claim->topic, "violation") == 0;
    const bool is_verdict = strcmp(claim->topic, "verdict") == 0;
    if (is_verdict && claim->status != EXIT_HELD && page->outcome->cells[claim->cell].runs > 0) {
        fprintf(page->out, "%s%s%sexpected verdict %s: %s\n", indent, label, colon, claim->name,
                claim->observed);
    }
    if (is_verdict || (page->is_quiet && claim->status == EXIT_HELD)) {
        return;
    }
    if (is_violation) {
        fprintf(page->out, "%sexpected failure%s%s: %s\n", indent, label[0] != '\0' ? " with " : "",
                label, claim->observed);
    } else {
        fprintf(page->out, "%s%s%sgate %s\n", indent, label, colon, claim->observed);
    }
    if (claim->message[0] != '\0') {
        fprintf(page->out, "%s%s%s%s\n", page->is_brief ? "      " : indent,
                is_violation ? "" : label, is_violation ? "" : colon, claim->message);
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
                cells == 1 ? "configuration" : "configurations");
    }
}

static void print_determinism(const struct page *page)
{
    const struct outcome *outcome = page->outcome;
    if (outcome->nondeterministic > 0) {
        fprintf(
            page->out,
            "%sNONDETERMINISM: %lld %s a different digest when rerun. The shortest has seed %s.\n"
            "%sRun `squall doctor` with that seed to find the first event that differs.\n",
            page->is_brief ? "    " : "  ", (long long)outcome->nondeterministic,
            outcome->nondeterministic == 1 ? "run gave" : "runs gave",
            outcome->nondeterministic_seed, page->is_brief ? "      " : "  ");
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

/* Prints the tables that explain the results but do not affect the verdict. */
static bool print_tables(const struct page *page, struct results *results, struct err *err)
{
    return page->is_quiet ||
           (text_clients(results, page->asked, page->outcome, page->out, err) &&
            (page->outcome->images != NULL ||
             text_differences(results, page->asked, page->outcome, page->out, err)) &&
            text_same(results, page->asked, page->outcome, SAME_LINES, page->out, err));
}

static bool print_sections(const struct page *page, struct results *results, struct err *err)
{
    const struct asked *asked = page->asked;
    const struct outcome *outcome = page->outcome;
    const bool is_quiet = page->is_quiet;
    FILE *out = page->out;
    if (!is_quiet) {
        text_estimates(asked, outcome, out);
    }
    if (!outcome->is_estimate) {
        print_checks(page);
        print_cells(page);
    }
    text_tables(outcome, is_quiet, out);
    if (!is_quiet && !text_recovery(results, asked, outcome, out, err)) {
        return false;
    }
    print_crashes(page);
    if (!print_tables(page, results, err)) {
        return false;
    }
    text_decompositions(asked, outcome, is_quiet, out);
    print_thresholds(page);
    print_effects(page);
    print_faults(page);
    text_unmet(outcome, is_quiet, out);
    if (!is_quiet) {
        text_tested(outcome, false, out);
    }
    print_baseline(page);
    text_software(outcome, is_quiet, out);
    text_reach(outcome, is_quiet, out);
    text_findings(asked, outcome, is_quiet, out);
    if (!is_quiet) {
        fputc('\n', out);
    }
    print_expectations(page);
    print_determinism(page);
    text_warnings(outcome, out);
    return true;
}

bool text_write(struct results *results, const struct asked *asked, const struct outcome *outcome,
                bool is_quiet, FILE *out, struct err *err)
{
    char *sections = NULL;
    size_t size = 0;
    FILE *memory = open_memstream(&sections, &size);
    ASSERT(memory != NULL);
    const struct page page = {.asked = asked,
                              .outcome = outcome,
                              .out = memory,
                              .is_quiet = is_quiet,
                              .is_utf8 = text_has_symbols()};
    const bool is_fine = print_sections(&page, results, err);
    const int closed = fclose(memory);
    ASSERT(closed == 0);
    if (!is_quiet) {
        fputc('\n', out);
        wrap_paragraph(out, 2, outcome->answer.text);
        if (outcome->answer.rows[TOPIC_FAULTS] != NULL) { /* other sweeps have their own sections */
            text_question(outcome, out);
        }
        text_rows(outcome, out);
    } else if (outcome->status != EXIT_HELD || outcome->answer.remark[0] != '\0') {
        wrap_paragraph(out, 2, outcome->answer.text);
    }
    wrap_print(out, sections);
    free(sections);
    return is_fine;
}

static struct page brief_page(const struct asked *asked, const struct outcome *outcome, FILE *out)
{
    return (struct page){.asked = asked,
                         .outcome = outcome,
                         .out = out,
                         .is_utf8 = text_has_symbols(),
                         .is_brief = true};
}

void text_claims(const struct asked *asked, const struct outcome *outcome, enum text_claims which,
                 FILE *out)
{
    struct page page = brief_page(asked, outcome, out);
    page.is_quiet = which != TEXT_BASELINE;
    page.only = which == TEXT_FAILED ? MARK_BAD : MARK_OPEN;
    if (which == TEXT_BASELINE) {
        print_baseline(&page);
        return;
    }
    if (which == TEXT_IDLE) {
        print_faults(&page);
        return;
    }
    if (which == TEXT_FAILED) {
        print_determinism(&page);
    }
    print_expectations(&page);
    if (!outcome->is_estimate) {
        print_checks(&page);
    }
    print_thresholds(&page);
}

void text_verdict(const struct outcome *outcome, FILE *out)
{
    const char *remark = outcome->status == EXIT_HELD ? outcome->answer.remark : "";
    fprintf(out, "%s (exit %d)%s%s\n", outcome_word(outcome), outcome->status,
            remark[0] != '\0' ? ": " : "", remark);
}
