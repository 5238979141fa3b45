/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Verdicts of the four arms of each seed. */
#include "reports/html/page.h"

#include "reports/text/comebacks.h"
#include "sim/base/base.h"

#include <math.h>

/* "2 metastable, 1 undecided" */
static const char *verdicts_text(struct arena *arena, const struct outcome_arms *arms)
{
    const char *text = "";
    for (uint32_t i = 0; i < OUTCOME_VERDICT_COUNT; i++) {
        if (arms->verdicts[i] > 0) {
            text = arena_printf(arena, "%s%s%s %s", text, *text == '\0' ? "" : ", ",
                                number_grouped(arena, arms->verdicts[i]), outcome_verdict_name(i));
        }
    }
    return text;
}

static void add_arms(struct page *page, const struct outcome_cell *cell)
{
    const struct outcome_arms *arms = &cell->arms;
    struct arena *arena = page->arena;
    const char *verdicts = verdicts_text(arena, arms);
    if (*verdicts == '\0') {
        return;
    }
    const bool is_stable = arms->verdicts[OUTCOME_STABLE] == cell->runs;
    table_row_begin(page);
    table_field(page, "name", page_label(cell->label));
    table_field(page, is_stable ? "ok" : "no", verdicts);
    table_field(page, "n",
                isnan(cell->stuck.value)
                    ? DASH
                    : arena_printf(arena, "%.2f  [%.2f, %.2f]", cell->stuck.value, cell->stuck.low,
                                   cell->stuck.high));
    table_field(page, "n", number_percent(arena, arms->goodput));
    table_field(page, "n",
                isnan(arms->attempts) ? DASH : arena_printf(arena, "%.2f", arms->attempts));
    table_field(page, "n", number_percent(arena, arms->useless));
    const struct comebacks recovery = {.back = arms->verdicts[OUTCOME_STABLE],
                                       .never = arms->stuck,
                                       .mean = number_seconds(arena, arms->recovery_s),
                                       .looked = number_seconds(arena, arms->censored_s)};
    struct text text;
    text_init(&text);
    comebacks_add(&text, &recovery);
    table_field(page, "long", text_of(&text));
    text_release(&text);
    table_row_end(page);
}

bool section_metastability(struct page *page, struct err *err)
{
    (void)err;
    const struct outcome *outcome = page->outcome;
    if (!page->data->has_arms || outcome == NULL) {
        page_figures(page, PLOT_OF_VERDICTS);
        return true;
    }
    bool has_verdicts = false;
    for (uint32_t i = 0; i < outcome->cell_count; i++) {
        has_verdicts |= *verdicts_text(page->arena, &outcome->cells[i].arms) != '\0';
    }
    if (!has_verdicts) {
        return true;
    }
    text_add(&page->text, "<h2 id=\"metastability\">Does it come back by itself?</h2>\n");
    const bool has_grid = page_verdict_grid(page);
    table_begin(page, has_grid ? "<details><summary>All numbers, cell by cell</summary>\n" : "",
                "cell|verdict (runs)|#P(stuck), 95% interval|#goodput after the trigger|#sends "
                "each|#useless answers|recovery");
    for (uint32_t i = 0; i < outcome->cell_count && page->table.rows < ROWS_SHOWN; i++) {
        add_arms(page, &outcome->cells[i]);
    }
    text_add(&page->text, table_end(page) && has_grid ? "</details>\n" : "");
    text_add(
        &page->text,
        "<details><summary>How this is found out</summary><p>Every seed is run in up to four arms "
        "with the same arrivals. <em>Control</em>: "
        "without the trigger; when that fails, the load is <b>unstable</b> by itself. "
        "<em>Trigger</em>: as the scenario has it; when it comes back it is <b>stable</b>. "
        "<em>Doubled</em>: twice as long, for what has not come back yet; what is back only in "
        "part by then is <b>degraded</b>. <em>Probe</em>: "
        "what is still stuck is relieved for a while; when it then stays well it was held "
        "down by nothing but itself, <b>metastable</b>; when no more is answered in time than "
        "before, the damage is <b>permanent</b>. An inconclusive probe is extended up to 16 times "
        "its length. Anything else is <b>undecided</b>, and an undecided run that does not recover "
        "fails as <code>did-not-recover</code>. Goodput is compared "
        "with that of the control arm.</p></details>\n");
    page_figures(page, PLOT_OF_VERDICTS);
    return true;
}
