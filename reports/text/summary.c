/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Chooses the sections of the default summary, their order, and their shares of the screen. */
#include "reports/text/summary.h"

#include "analysis/outcome/tested.h"
#include "analysis/tables/case_causes.h"
#include "analysis/tables/outages.h"
#include "reports/text/decompose.h"
#include "reports/text/findings.h"
#include "reports/text/reach.h"
#include "reports/text/same.h"
#include "reports/text/screen.h"
#include "reports/text/software.h"
#include "reports/text/tables.h"
#include "reports/text/text.h"
#include "reports/text/unmet.h"

#define PASS_LINES    40
#define FAILURE_LINES 50
/* The command prints a title of up to two lines, two notes on runs that it did not make, a hint
 * about boots, the place of the results, and the verdict. */
#define COMMAND_LINES 7
#define CAUSE_LINES   3
#define HINT_LINES    2
#define LIST_MAX      5
#define KINDS_WANTED  3
#define ROWS_WANTED   4
#define ROWS_MAX      24

enum rank { RANK_ANSWER, RANK_REASON, RANK_WARNING, RANK_TESTED, RANK_OTHER };

static FILE *add_list(struct screen *screen, const char *heading, enum rank rank)
{
    return screen_add(screen, (struct screen_section){.heading = heading,
                                                      .rank = rank,
                                                      .entries_wanted = 1,
                                                      .entries_max = LIST_MAX});
}

static FILE *add_whole(struct screen *screen, bool is_paragraph)
{
    return screen_add(screen, (struct screen_section){.heading = "",
                                                      .is_paragraph = is_paragraph,
                                                      .is_whole = true,
                                                      .rank = RANK_ANSWER,
                                                      .entries_wanted = 1,
                                                      .entries_max = 1});
}

/* The causes belong to the answer, so the screen grows with them. Returns about their lines. */
static uint32_t add_causes(struct screen *screen, const struct outcome *outcome)
{
    const struct table_row *row = outcome_table_of(outcome, &causes_table)->first;
    uint32_t count = 0;
    for (; row != NULL && count < ROWS_MAX; row = row->next) {
        count += *row->values[CAUSE_SENTENCE].text != '\0';
    }
    if (count > 0) {
        const struct screen_section section = {
            .heading = "", .rank = RANK_ANSWER, .entries_wanted = count, .entries_max = count};
        text_causes(outcome, screen_add(screen, section));
    }
    return CAUSE_LINES * count;
}

/* The table of an outage test is the answer, so the screen grows with it. Returns its lines, of
 * which a note takes about two. */
static uint32_t add_outages(struct screen *screen, const struct outcome *outcome)
{
    const uint32_t count = outcome_table_of(outcome, &outages_table)->row_count +
                           (2 * outcome_table_of(outcome, &outage_notes_table)->row_count);
    /* A table that is too wide has a second block, with its own titles. */
    const uint32_t entries = (2 * count) + ROWS_WANTED;
    struct screen_section section = {
        .rank = RANK_ANSWER, .entries_wanted = entries, .entries_max = entries};
    if (count > 0) {
        text_outages(outcome, screen_add(screen, section));
        section.heading = "";
        text_outage_notes(outcome, screen_add(screen, section));
    }
    return count;
}

static void add_reasons(struct screen *screen, const struct asked *asked,
                        const struct outcome *outcome, struct arena *arena)
{
    /* A pass has such entries only if the scenario expects or accepts them. */
    const enum rank rank = outcome->status == EXIT_HELD ? RANK_OTHER : RANK_REASON;
    text_decompositions(asked, outcome, true, add_list(screen, "", RANK_REASON));
    text_claims(asked, outcome, TEXT_FAILED, add_list(screen, "FAILED", rank));
    text_failures(asked, outcome,
                  screen_add(screen, (struct screen_section){.rank = RANK_REASON,
                                                             .entries_wanted = KINDS_WANTED,
                                                             .entries_max = LIST_MAX}));
    text_claims(asked, outcome, TEXT_BASELINE,
                screen_add(screen, (struct screen_section){.rank = RANK_REASON,
                                                           .entries_wanted = ROWS_WANTED,
                                                           .entries_max = ROWS_MAX}));
    for (enum interference_family family = 0; family < FAMILY_COUNT; family++) {
        /* A pass must name the replicas and the failover that it has not tested. */
        const bool qualifies_pass = family == FAMILY_UNTESTED && outcome->status == EXIT_HELD;
        FILE *out = screen_add(
            screen, (struct screen_section){.heading = text_family_heading(family, arena),
                                            .rank = RANK_REASON,
                                            .entries_wanted = qualifies_pass ? ROWS_WANTED : 1,
                                            .entries_max = LIST_MAX});
        text_family(outcome, family, TEXT_DOUBTS_DECISIVE, out);
        if (family == FAMILY_UNTESTED) {
            text_claims(asked, outcome, TEXT_IDLE, out);
            text_family(outcome, family, TEXT_DOUBTS_ACCEPTED, out);
        }
    }
    FILE *out = add_list(screen, "UNDECIDED", rank);
    text_claims(asked, outcome, TEXT_UNDECIDED, out);
    text_missed_assertions(outcome, out);
}

static bool add_warnings(struct screen *screen, struct results *results, const struct asked *asked,
                         const struct outcome *outcome, struct err *err)
{
    FILE *out = screen_add(screen, (struct screen_section){.heading = "",
                                                           .rank = RANK_WARNING,
                                                           .entries_wanted = LIST_MAX,
                                                           .entries_max = ROWS_MAX});
    text_warnings(outcome, out);
    text_reach_warning(outcome, out);
    text_software(outcome, true, out);
    text_unmatched(outcome, out);
    if (outcome->gone[0] != '\0' && outcome_table_of(outcome, &outages_table)->row_count == 0) {
        fprintf(out, "  %s\n", outcome->gone);
    }
    text_refusals(outcome, out);
    return text_same(results, asked, outcome, 1, out, err);
}

static bool can_shrink(const struct outcome *outcome)
{
    bool has_run = outcome->status == EXIT_CHECK_FAILED && outcome->failure_count > 0;
    for (uint32_t i = 0; i < outcome->claim_count; i++) {
        const struct outcome_claim *claim = &outcome->claims[i];
        has_run = has_run || (claim->kind == OUTCOME_THRESHOLD && claim->status == EXIT_THRESHOLD &&
                              claim->replay[0] != '\0');
    }
    return has_run;
}

static bool write_screen(struct results *results, const struct asked *asked,
                         const struct outcome *outcome, FILE *out, struct err *err)
{
    struct screen screen;
    screen_init(&screen);
    fputs(outcome->answer.headline, add_whole(&screen, true));
    const uint32_t outage_lines = add_outages(&screen, outcome);
    if (outage_lines == 0) {
        text_question(outcome, add_whole(&screen, false));
    }
    text_rows(outcome, add_whole(&screen, false));
    fputs(outcome->answer.notes, add_whole(&screen, true));
    const uint32_t cause_lines = add_causes(&screen, outcome);
    text_service_notes(outcome, screen_add(&screen, (struct screen_section){.heading = "",
                                                                            .rank = RANK_REASON,
                                                                            .entries_wanted = 2,
                                                                            .entries_max = 2}));
    struct arena headings;
    arena_init(&headings);
    add_reasons(&screen, asked, outcome, &headings);
    text_tested(outcome, true,
                screen_add(&screen, (struct screen_section){.rank = RANK_TESTED,
                                                            .entries_wanted = TESTED_LINES_MAX,
                                                            .entries_max = TESTED_LINES_MAX}));
    const bool is_fine = add_warnings(&screen, results, asked, outcome, err);
    const uint32_t lines = outcome->status == EXIT_HELD ? PASS_LINES : FAILURE_LINES;
    screen_finish(&screen, lines + cause_lines + outage_lines - COMMAND_LINES - HINT_LINES, out);
    arena_release(&headings);
    fprintf(out, "\n  Add --details for all sections.%s\n",
            can_shrink(outcome) ? " To minimize a failure, change `replay` to `shrink`." : "");
    return is_fine;
}

bool summary_write(struct results *results, const struct asked *asked,
                   const struct outcome *outcome, enum summary_length length, FILE *out,
                   struct err *err)
{
    return length == SUMMARY_SCREEN
               ? write_screen(results, asked, outcome, out, err)
               : text_write(results, asked, outcome, length == SUMMARY_QUIET, out, err);
}
