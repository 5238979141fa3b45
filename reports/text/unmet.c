/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Claims with the same name and status are one entry, which shows the first cell's text. */
#include "reports/text/unmet.h"

#include "reports/text/text.h"
#include "sim/base/base.h"
#include "sim/base/hash.h"
#include "sim/base/map.h"
#include "sim/base/text.h"

#include <ctype.h>
#include <string.h>

#define REFUSED_CALL "refused-call"
#define NAMES_MAX    6 /* in a line of refusals, exits or ports */

static const struct text_escape escapes[] = {{'\n', "\\n"}, {'\t', " "}, {0, NULL}};

static uint64_t key_of(const struct outcome_claim *claim)
{
    return hash_mix(hash_text(claim->name), (uint64_t)claim->status);
}

static void print_entry(const struct outcome *outcome, const struct outcome_claim *claim,
                        uint64_t cell_count, FILE *out)
{
    struct text text;
    text_init(&text);
    const bool is_listed_only = claim->status == EXIT_HELD && !claim->is_open;
    text_printf(&text, "    %-*s %s", text_has_symbols() ? 1 : 4, is_listed_only ? "-" : "?",
                claim->name);
    if (claim->line > 0) {
        text_printf(&text, "   line %u", claim->line);
    }
    /* The text has the counts of one cell, so a sweep always names that cell. */
    if (outcome->cell_count > 1 && claim->cell != OUTCOME_WHOLE) {
        text_printf(&text, "   occurred in the runs with %s", outcome->cells[claim->cell].name);
    }
    if (cell_count > 1) {
        text_printf(&text, " (also in %llu other %s)", (unsigned long long)cell_count - 1,
                    cell_count == 2 ? "configuration" : "configurations");
    }
    const bool is_remark =
        claim->kind == OUTCOME_UNTESTED && claim->status == EXIT_HELD && !claim->is_expected;
    const char *const lines[] = {claim->observed, claim->status == EXIT_HELD ? "" : claim->message,
                                 is_remark ? "" : claim->replay};
    for (uint32_t i = 0; i < ARRAY_COUNT(lines); i++) {
        text_add(&text, lines[i][0] == '\0' ? "" : "\n      ");
        text_add_escaped(&text, lines[i], escapes);
    }
    fprintf(out, "%s\n", text_of(&text));
    text_release(&text);
}

/* The first sections are the families of doubts. */
enum section {
    SECTION_UNMET = FAMILY_UNMET,
    SECTION_NONE = FAMILY_COUNT,
    SECTION_HARMLESS,
    SECTION_ERRORS,
    SECTION_HEALED,
    SECTION_WARNINGS
};

/* Programs probe for features that they can do without. A refusal may explain a failure, but needs
 * no details once all runs have passed. The exception warns that runs may not be repeatable. */
static bool is_harmless(const struct outcome *outcome, const struct outcome_claim *claim)
{
    return outcome->status == EXIT_HELD && outcome->failing == 0 &&
           strcmp(claim->topic, REFUSED_CALL) == 0 &&
           strcmp(claim->name, REFUSED_CALL ": std::random_device") != 0;
}

/* Faults normally cause the error responses of servers, so these have a section of their own. */
static enum section section_of(const struct outcome *outcome, const struct outcome_claim *claim)
{
    if (claim->kind == OUTCOME_INTERFERENCE || claim->kind == OUTCOME_UNTESTED) {
        const struct interference_row *row = interference_row_of(interference_find(claim->topic));
        return outcome_is_warning(claim) ? SECTION_WARNINGS : (enum section)row->family;
    }
    if (claim->kind != OUTCOME_UNMET) {
        return SECTION_NONE;
    }
    if (is_harmless(outcome, claim)) {
        return SECTION_HARMLESS;
    }
    if (strcmp(claim->topic, NOTE_HEALED_EXIT_WORD) == 0) {
        return SECTION_HEALED;
    }
    const bool is_error = strcmp(claim->topic, "server-error") == 0 ||
                          strcmp(claim->topic, NOTE_LOOPBACK_ONLY_WORD) == 0;
    return is_error ? SECTION_ERRORS : SECTION_UNMET;
}

static void print_warning(const struct outcome *outcome, const struct outcome_claim *claim,
                          uint64_t cell_count, FILE *out)
{
    struct text text;
    text_init(&text);
    text_add(&text, "  warning: ");
    if (outcome->cell_count > 1) {
        text_printf(&text, "with %s", outcome->cells[claim->cell].name);
        text_add(&text, ", ");
    }
    text_add_escaped(&text, claim->observed, escapes);
    if (cell_count > 1) {
        text_printf(&text, ", and likewise in %llu more configuration%s",
                    (unsigned long long)cell_count - 1, cell_count > 2 ? "s" : "");
    }
    text_add(&text, ": ");
    text_add_escaped(&text, claim->message, escapes);
    fprintf(out, "%s.\n", text_of(&text));
    text_release(&text);
}

static void print_section(const struct outcome *outcome, enum section section,
                          enum text_doubts which, const char *heading, FILE *out)
{
    struct map counts; /* by key_of: cells; 0 once the entry is printed */
    map_init(&counts);
    for (uint32_t i = 0; i < outcome->claim_count; i++) {
        const struct outcome_claim *claim = &outcome->claims[i];
        if (section_of(outcome, claim) == section &&
            (which == TEXT_DOUBTS_ALL ||
             (which == TEXT_DOUBTS_DECISIVE) == (claim->status != EXIT_HELD))) {
            const uint64_t *count = map_find(&counts, key_of(claim));
            map_put(&counts, key_of(claim), count == NULL ? 1 : *count + 1);
        }
    }
    for (uint32_t i = 0; i < outcome->claim_count; i++) {
        const struct outcome_claim *claim = &outcome->claims[i];
        const uint64_t *count =
            section_of(outcome, claim) == section ? map_find(&counts, key_of(claim)) : NULL;
        if (count != NULL && *count > 0) {
            fputs(heading, out);
            heading = "";
            (section == SECTION_WARNINGS ? print_warning : print_entry)(outcome, claim, *count,
                                                                        out);
            map_put(&counts, key_of(claim), 0);
        }
    }
    map_release(&counts);
}

/* Names the refused calls of a section that do not affect the exit status, in one line. */
static void print_refusals(const struct outcome *outcome, enum section section, FILE *out)
{
    struct map seen;
    struct text text;
    uint32_t count = 0;
    map_init(&seen);
    text_init(&text);
    for (uint32_t i = 0; i < outcome->claim_count; i++) {
        const struct outcome_claim *claim = &outcome->claims[i];
        if (section_of(outcome, claim) != section || claim->status != EXIT_HELD ||
            strcmp(claim->topic, REFUSED_CALL) != 0 || map_find(&seen, key_of(claim)) != NULL) {
            continue;
        }
        map_put(&seen, key_of(claim), 1);
        if (count++ < NAMES_MAX) {
            text_add(&text, count > 1 ? ", " : "");
            text_add_escaped(&text, claim->name + strlen(REFUSED_CALL ": "), escapes);
        }
    }
    if (count > NAMES_MAX) {
        text_printf(&text, " and %u more", count - NAMES_MAX);
    }
    if (count > 0) {
        fprintf(out, "\n  " REFUSED_CALL ": %s. %s\n", text_of(&text),
                section == SECTION_HARMLESS ? "`--format json` has the details."
                                            : "--details explains why this may matter.");
    }
    text_release(&text);
    map_release(&seen);
}

/* Names the notes of one kind in one line, with their counts in all cells if they have any. */
static void print_notes(const struct outcome *outcome, const char *topic, const char *title,
                        const char *ending, FILE *out)
{
    struct map totals; /* by key_of; an entry is set to UINT64_MAX once it is printed */
    struct text text;
    uint32_t count = 0;
    map_init(&totals);
    text_init(&text);
    for (uint32_t i = 0; i < outcome->claim_count; i++) {
        const struct outcome_claim *claim = &outcome->claims[i];
        if (claim->kind == OUTCOME_UNMET && strcmp(claim->topic, topic) == 0) {
            const uint64_t *total = map_find(&totals, key_of(claim));
            map_put(&totals, key_of(claim),
                    (total != NULL ? *total : 0) + (claim->value > 0 ? (uint64_t)claim->value : 0));
        }
    }
    for (uint32_t i = 0; i < outcome->claim_count; i++) {
        const struct outcome_claim *claim = &outcome->claims[i];
        const uint64_t *total = map_find(&totals, key_of(claim));
        if (total == NULL || *total == UINT64_MAX) {
            continue;
        }
        if (count++ < NAMES_MAX) {
            text_add(&text, count > 1 ? "; " : "");
            text_add_escaped(&text, claim->name + strlen(topic) + strlen(": "), escapes);
            if (*total > 0) {
                text_printf(&text, " (%llu time%s)", (unsigned long long)*total,
                            *total == 1 ? "" : "s");
            }
        }
        map_put(&totals, key_of(claim), UINT64_MAX);
    }
    if (count > NAMES_MAX) {
        text_printf(&text, "; %u others", count - NAMES_MAX);
    }
    if (count > 0) {
        fprintf(out, "  %s: %s.%s\n", title, text_of(&text), ending);
    }
    text_release(&text);
    map_release(&totals);
}

void text_service_notes(const struct outcome *outcome, FILE *out)
{
    print_notes(outcome, NOTE_LOOPBACK_ONLY_WORD, "Listened only on loopback",
                " Docker forwards no connection there, so clients were refused. Listen on 0.0.0.0.",
                out);
    print_notes(outcome, NOTE_HEALED_EXIT_WORD, "Exited and restarted", "", out);
}

const char *text_family_heading(enum interference_family family, struct arena *arena)
{
    char *heading = arena_strdup(arena, interference_family_title(family));
    for (char *at = heading; *at != '\0'; at++) {
        *at = (char)toupper((unsigned char)*at);
    }
    return heading;
}

void text_family(const struct outcome *outcome, enum interference_family family,
                 enum text_doubts which, FILE *out)
{
    print_section(outcome, (enum section)family, which, "", out);
}

void text_unmet(const struct outcome *outcome, bool is_quiet, FILE *out)
{
    struct arena arena;
    arena_init(&arena);
    for (enum interference_family family = 0; family < FAMILY_COUNT; family++) {
        print_section(
            outcome, (enum section)family, is_quiet ? TEXT_DOUBTS_DECISIVE : TEXT_DOUBTS_ALL,
            is_quiet ? "" : arena_printf(&arena, "\n  %s\n", text_family_heading(family, &arena)),
            out);
    }
    arena_release(&arena);
    if (!is_quiet) {
        print_section(outcome, SECTION_ERRORS, TEXT_DOUBTS_ALL,
                      "\n  ERROR RESPONSES (N stands for a number)\n", out);
        print_section(outcome, SECTION_HEALED, TEXT_DOUBTS_ALL,
                      "\n  EXITS THAT A RESTART POLICY COVERED\n", out);
        print_refusals(outcome, SECTION_HARMLESS, out);
    }
}

void text_refusals(const struct outcome *outcome, FILE *out)
{
    print_refusals(outcome, SECTION_UNMET, out);
}

void text_warnings(const struct outcome *outcome, FILE *out)
{
    for (uint32_t i = 0; i < outcome->claim_count; i++) {
        const struct outcome_claim *claim = &outcome->claims[i];
        if (claim->kind == OUTCOME_RUNS && strcmp(claim->topic, OUTCOME_INCONCLUSIVE) == 0) {
            print_warning(outcome, claim, 1, out);
        }
    }
    print_section(outcome, SECTION_WARNINGS, TEXT_DOUBTS_ALL, "", out);
}
