/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Report section: the configured checks, rare events and thresholds, with their results. */
#include "reports/html/page.h"

#include <string.h>

#define THRESHOLDS_SHOWN 200

enum mark { MARK_HELD, MARK_BROKEN, MARK_OPEN };

static void add_mark(struct page *page, enum mark mark, const char *word)
{
    static const char *const signs[] = {"\xe2\x9c\x93", "\xe2\x9c\x97", "?"};
    static const char *const classes[] = {"ok", "no", "open"};
    table_field(page, classes[mark], arena_printf(page->arena, "%s %s", signs[mark], word));
}

/* "failed in 13 of 20 runs, 2 hit a known bug" */
static const char *runs_text(struct page *page, const struct outcome_check *check)
{
    struct arena *arena = page->arena;

    const char *text =
        arena_printf(arena, "failed in %s of %s runs", number_grouped(arena, check->violated),
                     number_grouped(arena, check->runs));
    if (check->withdrawn > 0) {
        text = arena_printf(arena, "%s, %s in doubt (%s)", text,
                            number_grouped(arena, check->withdrawn), check->withdrawn_by);
    }
    if (check->known > 0) {
        text = arena_printf(arena, "%s, %s hit a known bug", text,
                            number_grouped(arena, check->known));
    }
    if (check->missing != NULL) {
        return arena_printf(arena, "%s, %s not evaluated: %s", text,
                            number_grouped(arena, check->unknown), check->missing);
    }
    return check->unknown == 0 ? text
                               : arena_printf(arena, "%s, %s undecided", text,
                                              number_grouped(arena, check->unknown));
}

static void add_check(struct page *page, const struct outcome_check *check)
{
    const bool is_probe = strcmp(check->topic, "sometimes") == 0;
    table_row_begin(page);
    if (is_probe) {
        add_mark(page, check->runs > 0 ? MARK_HELD : MARK_OPEN,
                 check->runs > 0 ? "reached" : "never reached");
    } else if (standing_is_withdrawn(check->standing)) {
        add_mark(page, MARK_OPEN, "undecided");
    } else {
        const bool is_open = check->unknown > 0 || check->runs == 0 || check->idle > 0;
        add_mark(page,
                 check->violated > 0 ? MARK_BROKEN
                 : is_open           ? MARK_OPEN
                                     : MARK_HELD,
                 check->violated > 0 ? "failed"
                 : check->idle > 0   ? "nothing to check"
                 : is_open           ? "undecided"
                                     : "passed");
    }
    table_field(page, "name", check->name);
    table_field(page, "",
                is_probe ? arena_printf(page->arena, "in %s run%s",
                                        number_grouped(page->arena, check->runs),
                                        check->runs == 1 ? "" : "s")
                         : runs_text(page, check));
    table_field(page, "n",
                check->comparisons > 0 ? number_grouped(page->arena, check->comparisons) : DASH);
    table_row_end(page);
}

static void add_threshold(struct page *page, const struct outcome_claim *claim)
{
    const bool is_open = claim->status == EXIT_UNKNOWN || claim->is_open;
    const bool is_held = claim->status == EXIT_HELD && !claim->is_expected;
    const char *label =
        claim->cell == OUTCOME_WHOLE ? "" : page_name(page, &page->outcome->cells[claim->cell]);
    table_row_begin(page);
    add_mark(page,
             is_open   ? MARK_OPEN
             : is_held ? MARK_HELD
                       : MARK_BROKEN,
             is_open   ? "undecided"
             : is_held ? "passed"
                       : "failed");
    table_field(page, "name", claim->name);
    table_field(page, "n", claim->observed);
    table_field(page, "", page_label(label));
    table_row_end(page);
}

static uint32_t add_thresholds(struct page *page)
{
    uint32_t count = 0;
    table_begin(page, "<h2 id=\"thresholds\">Thresholds</h2>\n",
                "|threshold|#measured|configuration");
    for (uint32_t i = 0; i < page->outcome->claim_count; i++) {
        const struct outcome_claim *claim = &page->outcome->claims[i];
        if (claim->kind == OUTCOME_THRESHOLD && count++ < THRESHOLDS_SHOWN) {
            add_threshold(page, claim);
        }
    }
    table_end(page);
    return count;
}

bool section_checks(struct page *page, struct err *)
{
    if (page->outcome == NULL) {
        return true;
    }
    table_begin(page, "<h2 id=\"checks\">Checks</h2>\n", "|check|result|#comparisons");
    for (uint32_t i = 0; i < page->outcome->check_count; i++) {
        add_check(page, &page->outcome->checks[i]);
    }
    table_end(page);
    const uint32_t count = add_thresholds(page);
    if (count > THRESHOLDS_SHOWN) {
        text_printf(&page->text, "<p>The first %u of %u thresholds are shown.</p>\n",
                    THRESHOLDS_SHOWN, count);
    }
    return true;
}
