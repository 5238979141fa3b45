/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The banner, which has the campaign's finding and its verdict, and the section on what was tested.
 * That has the expectations and the claims that did not pass. A claim that fails in several cells
 * takes one line. */
#include "reports/html/page.h"

#include "analysis/outcome/reach.h"
#include "analysis/outcome/tested.h"
#include "sim/base/base.h"
#include "sim/base/hash.h"
#include "sim/base/map.h"

#define GROUPS_SHOWN 8

/* Claims of the same name and status, in different cells. */
struct group {
    const struct outcome_claim *claim; /* the first one */
    uint32_t count;
};

static void group_claims(const struct outcome *outcome, struct vec *groups)
{
    struct map places;
    map_init(&places);
    for (uint32_t i = 0; i < outcome->claim_count; i++) {
        const struct outcome_claim *claim = &outcome->claims[i];
        if (claim->status == EXIT_HELD && !claim->is_expected) {
            continue;
        }
        const uint64_t key =
            hash_mix(hash_text(claim->name),
                     (uint64_t)claim->kind << 32 | (uint64_t)(uint32_t)claim->status);
        const uint64_t *place = map_find(&places, key);
        if (place != NULL) {
            ((struct group *)vec_at(groups, (uint32_t)*place))->count++;
        } else {
            map_put(&places, key, groups->count);
            const struct group group = {claim, 1};
            vec_append(groups, &group);
        }
    }
    map_release(&places);
}

/* "✗ linearizable: violated in 3 of 20 runs (nodes=5, and 2 more cells)" */
static void add_group(struct page *page, const struct group *group)
{
    const struct outcome_claim *claim = group->claim;
    struct text *text = &page->text;
    text_add(text, claim->is_expected                                ? "<li>\xe2\x9c\x93 <b>"
                   : claim->status == EXIT_UNKNOWN || claim->is_open ? "<li>? <b>"
                                                                     : "<li>\xe2\x9c\x97 <b>");
    html_escape(text, claim->name);
    text_add(text, "</b>: ");
    html_escape(text, claim->observed);
    text_add(text, claim->is_expected ? ", as the scenario expects" : "");
    const struct outcome_cell *cell =
        claim->cell == OUTCOME_WHOLE ? NULL : &page->outcome->cells[claim->cell];
    if (cell != NULL && cell->label[0] != '\0') {
        text_add(text, " <small>in ");
        html_escape(text, page_name(page, cell));
        if (group->count > 1) {
            text_printf(text, " and %s more configuration%s",
                        number_grouped(page->arena, group->count - 1),
                        group->count == 2 ? "" : "s");
        }
        text_add(text, "</small>");
    }
    text_add(text, "</li>\n");
}

static void add_groups(struct page *page)
{
    struct vec groups; /* struct group */
    vec_init(&groups, sizeof(struct group), UINT32_MAX);
    group_claims(page->outcome, &groups);
    text_add(&page->text, groups.count > 0 ? "<ul class=\"claims\">\n" : "");
    /* First what decides the exit status. */
    uint32_t shown = 0;
    for (uint32_t i = 0; i < 2 * groups.count && shown < GROUPS_SHOWN; i++) {
        const struct group *group = vec_at(&groups, i % groups.count);
        if ((group->claim->status == page->outcome->status) == (i < groups.count)) {
            add_group(page, group);
            shown++;
        }
    }
    if (groups.count > GROUPS_SHOWN) {
        text_printf(&page->text, "<li>and %s more</li>\n",
                    number_grouped(page->arena, groups.count - GROUPS_SHOWN));
    }
    text_add(&page->text, groups.count > 0 ? "</ul>\n" : "");
    vec_release(&groups);
}

/* "9 checks, 3 rare events": names that were asked for, however many cells they are about. */
static const char *asked_text(struct page *page)
{
    static const char *const words[] = {"check",       "coverage probe", "threshold",
                                        "expectation", "validation",     "fault"};
    int64_t counts[ARRAY_COUNT(words)] = {0};
    struct map seen;
    map_init(&seen);
    for (uint32_t i = 0; i < page->outcome->claim_count; i++) {
        const struct outcome_claim *claim = &page->outcome->claims[i];
        const uint64_t key = hash_mix(hash_text(claim->name), (uint64_t)claim->kind);
        if (claim->kind < ARRAY_COUNT(words) && map_find(&seen, key) == NULL) {
            map_put(&seen, key, 1);
            counts[claim->kind]++;
        }
    }
    map_release(&seen);
    const char *text = "";
    for (uint32_t i = 0; i < ARRAY_COUNT(words); i++) {
        if (counts[i] > 0) {
            text = arena_printf(page->arena, "%s%s%s %s%s", text, *text == '\0' ? "" : ", ",
                                number_grouped(page->arena, counts[i]), words[i],
                                counts[i] == 1 ? "" : "s");
        }
    }
    return text;
}

/* "Seeds 1..20 in 4 cells: 80 runs. 12 are missing." */
static void add_asked(struct page *page)
{
    const struct outcome *outcome = page->outcome;
    struct text *text = &page->text;
    text_add(text, "<p>Seeds ");
    html_escape(text, outcome->seeds);
    if (outcome->cell_count > 1) {
        text_printf(text, " in %s configurations",
                    number_grouped(page->arena, outcome->cell_count));
    }
    text_printf(text, ": %s run%s", number_grouped(page->arena, outcome->runs),
                outcome->runs == 1 ? "" : "s");
    if (outcome->boots < outcome->runs) {
        text_printf(text, " (%s boot%s)", number_grouped(page->arena, outcome->boots),
                    outcome->boots == 1 ? "" : "s");
    }
    if (outcome->failing > 0) {
        text_printf(text, ", %s did not pass", number_grouped(page->arena, outcome->failing));
    }
    if (outcome->missing > 0) {
        text_printf(text, ", <b>%s missing</b>",
                    number_grouped(page->arena, (int64_t)outcome->missing));
    }
    if (outcome->spared > 0) {
        text_printf(text, ", %s not needed", number_grouped(page->arena, (int64_t)outcome->spared));
    }
    const char *asked = asked_text(page);
    text_printf(text, *asked == '\0' ? ".%s</p>\n" : ". Evaluated: %s.</p>\n", asked);
}

/* "verdicts: metastable: [all]; share: 100%" */
static const char *expectation_text(struct arena *arena, const struct canonical *node)
{
    const char *text = "";
    for (const struct canonical *at = node == NULL ? NULL : node->first; at != NULL;
         at = at->next) {
        const bool is_mapping = at->first != NULL && at->first->key[0] != '\0';
        text = arena_printf(arena, "%s%s%s: %s", text, *text == '\0' ? "" : "; ", at->key,
                            is_mapping ? expectation_text(arena, at) : canonical_flow(arena, at));
    }
    return text;
}

static void add_expectation(struct page *page)
{
    const char *text = expectation_text(page->arena, canonical_at(page->scenario, "expect"));
    if (*text != '\0') {
        text_add(&page->text, "<p>The scenario expects: <code>");
        html_escape(&page->text, text);
        text_add(&page->text, "</code></p>\n");
    }
}

/* The warning about a weak PASS, and one paragraph for each other name, with the first cell's text.
 */
static void add_warnings(struct page *page)
{
    const struct outcome_reach *reach = page->outcome->reach;
    if (reach != NULL && reach->warning[0] != '\0') {
        text_add(&page->text, "<p><b>Warning:</b> ");
        html_escape(&page->text, reach->warning);
        text_add(&page->text, "</p>\n");
    }
    struct map seen;
    map_init(&seen);
    for (uint32_t i = 0; i < page->outcome->claim_count; i++) {
        const struct outcome_claim *claim = &page->outcome->claims[i];
        if (!outcome_is_warning(claim) || map_find(&seen, hash_text(claim->name)) != NULL) {
            continue;
        }
        map_put(&seen, hash_text(claim->name), 0);
        text_add(&page->text, "<p><b>Warning:</b> ");
        if (page->outcome->cell_count > 1) {
            text_add(&page->text, "with ");
            html_escape(&page->text, page_name(page, &page->outcome->cells[claim->cell]));
            text_add(&page->text, ", ");
        }
        html_escape(&page->text, claim->observed);
        text_add(&page->text, ": ");
        html_escape(&page->text, claim->message);
        text_add(&page->text, ".</p>\n");
    }
    map_release(&seen);
}

static void add_tested(struct page *page)
{
    const struct outcome_tested *tested = page->outcome->tested;
    if (tested == NULL || tested->line_count == 0) {
        return;
    }
    text_add(&page->text, "<section id=\"tested\"><dl>\n");
    for (uint32_t i = 0; i < tested->line_count; i++) {
        text_add(&page->text, "<dt>");
        html_escape(&page->text, tested->lines[i].topic);
        text_add(&page->text, "</dt><dd>");
        html_escape(&page->text, tested->lines[i].text);
        text_add(&page->text, "</dd>\n");
    }
    text_add(&page->text, "</dl></section>\n");
}

/* Without a failure, the finding is worth only as much as the test, so its extent is not folded. */
static bool found_nothing(const struct outcome *outcome)
{
    return !outcome->has_expected_failure && !outcome->is_estimate &&
           (outcome->status == EXIT_HELD || outcome->status == EXIT_UNKNOWN);
}

bool section_caveats(struct page *page, struct err *)
{
    if (page->outcome != NULL) {
        add_warnings(page);
        if (found_nothing(page->outcome)) {
            add_tested(page);
        }
    }
    return true;
}

bool section_tested(struct page *page, struct err *)
{
    if (page->outcome != NULL) {
        if (!found_nothing(page->outcome)) {
            add_tested(page);
        }
        add_asked(page);
        add_groups(page);
        add_expectation(page);
    }
    return true;
}

struct banner {
    const char *class;
    const char *mark;
    const char *word;
};

/* A failure is not green, even if the scenario expects or accepts it. */
static struct banner banner_of(const struct outcome *outcome)
{
    static const char cross[] = "\xe2\x9c\x97 ";
    const char *word = outcome_word(outcome);
    if (outcome->status == EXIT_UNKNOWN || outcome->status == EXIT_INTERRUPTED) {
        return (struct banner){" open", "? ", word};
    }
    if (outcome->status != EXIT_HELD) {
        return (struct banner){" bad", cross, word};
    }
    if (outcome->has_expected_failure) {
        return (struct banner){" bad", cross, "Expected failure"};
    }
    if (outcome->answer.rows[TOPIC_KNOWN_BUGS] != NULL) {
        return (struct banner){" bad", cross, "Known bug"};
    }
    return outcome->answer.is_only_estimate ? (struct banner){"", "", word}
                                            : (struct banner){" good", "\xe2\x9c\x93 ", word};
}

bool section_finding(struct page *page, struct err *)
{
    const struct outcome *outcome = page->outcome;
    if (outcome == NULL) {
        return true;
    }
    if (outcome->summary[0] != '\0') {
        text_add(&page->text, "<p class=\"question\">");
        html_escape(&page->text, outcome->summary);
        text_add(&page->text, "</p>\n");
    }
    const struct banner banner = banner_of(outcome);
    text_printf(&page->text, "<div class=\"outcome%s\"><p class=\"finding\">", banner.class);
    html_escape(&page->text, outcome->answer.headline);
    text_printf(&page->text,
                "</p>\n<p class=\"word\">%s%s <small>exit status %d</small></p></div>\n",
                banner.mark, banner.word, outcome->status);
    return true;
}
