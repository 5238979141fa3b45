/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Verdicts of the four arms of each seed. */
#include "reports/html/page.h"

#include "reports/text/recovery_summary.h"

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
    table_field(page, "name", page_name(page, cell));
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
    const struct recovery_summary recovery = {.recovered = arms->verdicts[OUTCOME_STABLE],
                                              .unrecovered = arms->stuck,
                                              .mean = number_seconds(arena, arms->recovery_s),
                                              .observed = number_seconds(arena, arms->censored_s)};
    table_field(page, "long", recovery_summary_text(arena, &recovery));
    table_row_end(page);
}

bool section_metastability(struct page *page, struct err *)
{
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
    text_add(&page->text, "<h2 id=\"metastability\">Recovery test</h2>\n");
    const bool has_grid = page_verdict_grid(page);
    table_begin(page, has_grid ? "<details><summary>Measurements by configuration</summary>\n" : "",
                arena_printf(page->arena,
                             "configuration|verdict (runs)|#probability of no recovery [95%% CI]|"
                             "#goodput after the trigger, of control run|#%sattempts per request|"
                             "#wasted work|recovery time",
                             page->data->has_hops ? "client " : ""));
    for (uint32_t i = 0; i < outcome->cell_count && page->table.rows < ROWS_SHOWN; i++) {
        add_arms(page, &outcome->cells[i]);
    }
    text_add(&page->text, table_end(page) && has_grid ? "</details>\n" : "");
    text_add(&page->text,
             "<details><summary>Method</summary><p>Each seed is run up to four times with the same "
             "arrivals. The <em>control run</em> has no trigger. If it fails, the load is "
             "<b>unstable</b>. The second run has the trigger. If goodput recovers, the verdict is "
             "<b>stable</b>. Otherwise an <em>extended run</em> observes twice as long, and "
             "partial recovery is <b>degraded</b>.</p><p>Without a full recovery, the last "
             "run applies a temporary <em>mitigation</em>. If the system then stays healthy, while "
             "the extended run is still stuck well after that, the failure was <b>metastable</b>. "
             "If goodput does not improve, it was <b>permanent</b>. "
             "An inconclusive mitigation is extended up to 16 times its length. Any other result "
             "is <b>undecided</b>, and fails as <code>did-not-recover</code> if the run did not "
             "recover.</p><p>Goodput is given as a fraction of the control run's. Wasted work is "
             "the fraction of responses for which no client was waiting.</p></details>\n");
    page_figures(page, PLOT_OF_VERDICTS);
    return true;
}
