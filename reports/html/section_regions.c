/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Report section: client-side results, one row per region. */
#include "reports/html/page.h"

#include "reports/text/comebacks.h"
#include "sim/base/base.h"

#define OPEN  12 /* lines above the fold */
#define SHOWN 400
#define HEADS "#operations|#answered|#median latency|#99% within|back after the last fault"

static void add_region(struct page *page, const struct outcome_region *region)
{
    struct arena *arena = page->arena;
    const char *label = page->outcome->cells[region->cell].label;
    const double offered = (double)region->offered;
    const char *mean =
        region->recovery_s > 0 ? number_seconds(arena, region->recovery_s) : "at once";
    const struct comebacks recovery = comebacks_of_region(region, mean);
    struct text text;
    text_init(&text);
    comebacks_add(&text, &recovery);
    table_row_begin(page);
    table_field(page, "name", region->name);
    if (page->outcome->cell_count > 1) {
        table_field(page, "", page_label(label));
    }
    table_field(page, "n", number_about(arena, region->offered));
    table_field(page, "n",
                region->offered == 0 ? DASH : number_percent(arena, (double)region->ok / offered));
    table_field(page, "n", region->ok == 0 ? DASH : number_seconds(arena, region->median_s));
    table_field(page, "n", region->ok == 0 ? DASH : number_seconds(arena, region->p99_s));
    table_field(page, recovery.never > 0 ? "no long" : "",
                region->struck == 0 ? "no fault struck" : text_of(&text));
    table_row_end(page);
    text_release(&text);
}

bool section_regions(struct page *page, struct err *err)
{
    (void)err;
    const struct outcome *outcome = page->outcome;
    if (outcome == NULL) {
        return true;
    }
    table_begin(page, "<h2 id=\"regions\">By place of the clients</h2>\n",
                outcome->cell_count > 1 ? "clients in|cell|" HEADS : "clients in|" HEADS);
    page->table.open = OPEN;
    for (uint32_t i = 0; i < outcome->region_count && i < SHOWN; i++) {
        add_region(page, &outcome->regions[i]);
    }
    if (table_end(page) && outcome->region_count > SHOWN) {
        text_printf(&page->text,
                    "<p>The first %d of %u lines; all are in the view <code>v_region</code> of the "
                    "results file.</p>\n",
                    SHOWN, outcome->region_count);
    }
    return true;
}
