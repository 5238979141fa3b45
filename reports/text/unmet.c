/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Claims with the same name and status are one entry, which shows the first cell's text. */
#include "reports/text/unmet.h"

#include "reports/text/text.h"
#include "sim/base/base.h"
#include "sim/base/hash.h"
#include "sim/base/map.h"
#include "sim/base/text.h"

#include <string.h>

static uint64_t key_of(const struct outcome_claim *claim)
{
    return hash_mix(hash_text(claim->name), (uint64_t)claim->status);
}

static void print_entry(const struct outcome *outcome, const struct outcome_claim *claim,
                        uint64_t cell_count, FILE *out)
{
    static const struct text_escape escapes[] = {{'\n', "\\n"}, {'\t', " "}, {0, NULL}};
    const char *label = outcome->cells[claim->cell].name;
    struct text text;
    text_init(&text);
    const bool is_listed_only = claim->status == EXIT_HELD && !claim->is_open;
    text_printf(&text, "    %-*s %s", text_has_symbols() ? 1 : 4, is_listed_only ? "-" : "?",
                claim->name);
    if (claim->line > 0) {
        text_printf(&text, "   line %u", claim->line);
    }
    /* The text has the counts of one cell, so a sweep always names that cell. */
    if (outcome->cell_count > 1) {
        text_printf(&text, "   occurred in the runs with %s", label);
    }
    if (cell_count > 1) {
        text_printf(&text, " (also in %llu other %s)", (unsigned long long)cell_count - 1,
                    cell_count == 2 ? "configuration" : "configurations");
    }
    const char *const lines[] = {claim->observed, claim->status == EXIT_HELD ? "" : claim->message,
                                 claim->replay};
    for (uint32_t i = 0; i < ARRAY_COUNT(lines); i++) {
        text_add(&text, lines[i][0] == '\0' ? "" : "\n      ");
        text_add_escaped(&text, lines[i], escapes);
    }
    fprintf(out, "%s\n", text_of(&text));
    text_release(&text);
}

/* Prints either the error responses of servers, which faults normally cause, or all other entries.
 */
static void print_section(const struct outcome *outcome, struct map *counts, bool is_errors,
                          const char *heading, FILE *out)
{
    for (uint32_t i = 0; i < outcome->claim_count; i++) {
        const struct outcome_claim *claim = &outcome->claims[i];
        const uint64_t *count =
            claim->kind == OUTCOME_UNMET ? map_find(counts, key_of(claim)) : NULL;
        if (count != NULL && *count > 0 &&
            (strcmp(claim->topic, "server-error") == 0) == is_errors) {
            fputs(heading, out);
            heading = "";
            print_entry(outcome, claim, *count, out);
            map_put(counts, key_of(claim), 0);
        }
    }
}

void text_unmet(const struct outcome *outcome, bool is_quiet, FILE *out)
{
    struct map counts; /* by key_of: cells; 0 once the entry is printed */
    map_init(&counts);
    for (uint32_t i = 0; i < outcome->claim_count; i++) {
        const struct outcome_claim *claim = &outcome->claims[i];
        if (claim->kind == OUTCOME_UNMET && (claim->status != EXIT_HELD || !is_quiet)) {
            const uint64_t *count = map_find(&counts, key_of(claim));
            map_put(&counts, key_of(claim), count == NULL ? 1 : *count + 1);
        }
    }
    print_section(outcome, &counts, false, is_quiet ? "" : "\n  REQUESTED BUT NOT DONE\n", out);
    print_section(outcome, &counts, true,
                  is_quiet ? "" : "\n  ERROR RESPONSES (N stands for a number)\n", out);
    map_release(&counts);
}
