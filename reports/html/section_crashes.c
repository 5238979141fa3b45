/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Report section: the results of a power loss after every I/O, one row per cell. */
#include "reports/html/page.h"

#include <stdio.h>

static void add_bad(struct page *page, int64_t count)
{
    char digits[24];
    snprintf(digits, sizeof(digits), "%lld", (long long)count);
    table_field(page, count > 0 ? "n no" : "n", digits);
}

bool section_crashes(struct page *page, struct err *)
{
    const struct outcome *outcome = page->outcome;
    if (outcome == NULL || outcome->images == NULL) {
        return true;
    }
    table_begin(page,
                "<h2 id=\"crashes\">Power loss after every I/O</h2>\n"
                "<p>A node was restarted from each disk image. Silent loss means that acknowledged "
                "data was missing and no error was reported. Corruption detected means that the "
                "store reported damage.</p>\n",
                "configuration|#disk images|#intact|#silent loss|#corruption detected|#crashed");
    for (uint32_t i = 0; i < outcome->cell_count; i++) {
        const struct outcome_images *own = &outcome->images[i];
        table_row_begin(page);
        table_field(page, "name", page_name(page, &outcome->cells[i]));
        table_number(page, own->count);
        table_number(page, own->count - own->lost - own->detected - own->died);
        add_bad(page, own->lost);
        add_bad(page, own->detected);
        add_bad(page, own->died);
        table_row_end(page);
    }
    table_end(page);
    return true;
}
