/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Report section: success rates of a store's shards, one row per cell. */
#include "reports/html/page.h"

#include <inttypes.h>

#define OPEN 12 /* lines above the fold */
#define HEADS                                                                                      \
    "#median shard answered|#worst shard|#shards that answered all|#out at once|worst of all runs"

static void add_shards(struct page *page, const struct outcome_shards *shards)
{
    struct arena *arena = page->arena;
    table_row_begin(page);
    if (page->outcome->cell_count > 1) {
        table_field(page, "name", page_label(page->outcome->cells[shards->cell].label));
    }
    table_field(page, "n", number_percent(arena, shards->median));
    table_field(page, "n", number_percent(arena, shards->worst));
    table_field(page, "n", number_percent(arena, shards->whole));
    table_field(page, "n", number_percent(arena, shards->out));
    table_field(page, "",
                shards->whole == 1
                    ? DASH
                    : arena_printf(arena, "%s: %s, seed 0x%" PRIx64, shards->name,
                                   number_percent(arena, shards->least), shards->seed));
    table_row_end(page);
}

bool section_shards(struct page *page, struct err *err)
{
    (void)err;
    const struct outcome *outcome = page->outcome;
    if (outcome == NULL) {
        return true;
    }
    table_begin(page, "<h2 id=\"shards\">By shard</h2>\n",
                outcome->cell_count > 1 ? "cell|" HEADS : HEADS);
    page->table.open = OPEN;
    for (uint32_t i = 0; i < outcome->shards_count; i++) {
        add_shards(page, &outcome->shards[i]);
    }
    table_end(page);
    return true;
}
