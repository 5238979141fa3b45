/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/cli/help/doubts.h"

#include "sim/base/base.h"
#include "sim/cli/help/reference.h"
#include "sim/cli/terminal.h"
#include "sim/spec/interference.h"

#include <stdio.h>

static const char *const scopes[] = {[SCOPE_RUN] = "run", [SCOPE_CAMPAIGN] = "campaign"};

static const char *const reaches[] = {
    [REACH_NONE] = "nothing (a warning)",
    [REACH_CHECKS] = "passed 'always' checks",
    [REACH_RECOVERY] = "passes on recovery, latency or goodput",
    [REACH_ESTIMATE] = "passed thresholds on the estimate",
    [REACH_REJECTED] = "passes on latency or overload",
    [REACH_UNSENT] = "passes on requests or recovery",
    [REACH_PASSES] = "a pass",
    [REACH_TIMING] = "timing verdicts, even failures",
    [REACH_SERVICE] = "a pass, crossed thresholds and recovery",
    [REACH_CUT] = "the run, unless a check has failed",
    [REACH_VOID] = "the whole run, unless accepted",
    [REACH_LOST] = "the whole run",
};
static_assert(ARRAY_COUNT(reaches) == REACH_LOST + 1, "one text for each");

bool doubts_explain(const char *word)
{
    if (interference_find(word) == INTERFERENCE_KIND_COUNT) {
        return false;
    }
    const struct interference_row *row = interference_row_of(interference_find(word));
    char page[128] = "";
    if (strncmp(row->page, "../", 3) == 0) {
        snprintf(page, sizeof(page), "docs/%s", row->page + 3);
    } else if (row->page[0] != '\0') {
        snprintf(page, sizeof(page), "docs/reference/%s", row->page);
    }
    const char *const lines[][2] = {{"family", interference_family_title(row->family)},
                                    {"cause", row->description},
                                    {"remedy", row->remedy},
                                    {"in doubt", reaches[row->reach]},
                                    {"scope", scopes[row->scope]},
                                    {"subject", row->subject},
                                    {"reference", page}};
    printf("doubt %s\n", word);
    for (uint32_t i = 0; i < ARRAY_COUNT(lines); i++) {
        if (lines[i][1][0] != '\0') {
            terminal_row(&(struct terminal_row){
                .name = lines[i][0], .name_columns = 11, .text = lines[i][1]});
        }
    }
    printf("\nTo tolerate it, add `accept: [%s]`.%s\n", word,
           row->subject[0] != '\0' ? " A subject after a colon limits the entry." : "");
    return true;
}

bool doubts_print_page(struct err *)
{
    static const char *const descriptions[] = {
#define FAMILY(family, title, description) description,
#include "sim/spec/doubt.def"
    };
    printf("A doubt gives [UNKNOWN](../results.md#why-is-the-verdict-unknown) or a warning, unless "
           "the scenario "
           "[accepts](../results.md#accepting-a-cause) it. A [replay](../results.md#replays) "
           "applies the "
           "kinds whose scope is a run. `squall explain KIND` also prints the remedy.\n");
    for (enum interference_kind kind = 0; kind < INTERFERENCE_KIND_COUNT; kind++) {
        const struct interference_row *row = interference_row_of(kind);
        if (kind == 0 || interference_row_of(kind - 1)->family != row->family) {
            printf(
                "\n## %s\n\n%s.\n\n| Kind | Cause | Subject | Key to change | In doubt | Scope |\n"
                "|---|---|---|---|---|---|\n",
                interference_family_title(row->family), descriptions[row->family]);
        }
        printf(row->page[0] != '\0' ? "| [`%s`](%s) |" : "| `%s`%s |", row->word, row->page);
        reference_cell(row->description);
        reference_cell(row->subject);
        reference_code_cell(row->key);
        printf(" %s | %s |\n", reaches[row->reach], scopes[row->scope]);
    }
    return true;
}
