/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * HTML tables, written row by row. Each field carries its column title, because on a phone a row is
 * shown as a card without a table header. */
#include "reports/html/page.h"

#include "sim/base/base.h"

#include <math.h>
#include <string.h>

void table_begin(struct page *page, const char *before, const char *heads)
{
    ASSERT(before != NULL && heads != NULL);
    page->table = (struct table){.before = before, .heads = heads};
}

/* The title that begins at `head`, without its mark of a number; the one behind it. */
static const char *next_head(const char *head, const char **title, int *length)
{
    const size_t whole = strcspn(head, "|");
    const size_t mark = *head == '#' ? 1 : 0;
    *title = head + mark;
    *length = (int)(whole - mark);
    return head + whole + (head[whole] == '|' ? 1 : 0);
}

static void add_head(struct page *page)
{
    text_add(&page->text, "<div class=\"scroll\"><table><thead><tr>");
    for (const char *head = page->table.heads; *head != '\0';) {
        const bool is_number = *head == '#';
        const char *title;
        int length;
        head = next_head(head, &title, &length);
        text_printf(&page->text, "<th%s>%.*s</th>", is_number ? " class=\"n\"" : "", length, title);
    }
    text_add(&page->text, "</tr></thead><tbody>\n");
}

void table_row_begin(struct page *page)
{
    const uint32_t row = page->table.rows++;
    if (row == 0) {
        text_add(&page->text, page->table.before);
        add_head(page);
    } else if (row == page->table.open) {
        text_add(&page->text, "</tbody></table></div>\n<details><summary>More rows</summary>\n");
        add_head(page);
    }
    page->table.head = page->table.heads;
    text_add(&page->text, "<tr>");
}

void table_field_begin(struct page *page, const char *class)
{
    const char *title;
    int length;
    page->table.head = next_head(page->table.head, &title, &length);
    text_add(&page->text, "<td");
    if (*class != '\0') {
        text_printf(&page->text, " class=\"%s\"", class);
    }
    if (length > 0) {
        text_printf(&page->text, " data-head=\"%.*s\"", length, title);
    }
    text_add(&page->text, ">");
}

void table_field_end(struct page *page)
{
    text_add(&page->text, "</td>");
}

void table_field(struct page *page, const char *class, const char *string)
{
    table_field_begin(page, class);
    html_escape(&page->text, string);
    table_field_end(page);
}

void table_number(struct page *page, int64_t value)
{
    table_field(page, "n", number_grouped(page->arena, value));
}

void table_digits(struct page *page, int digits, double value)
{
    table_field(page, "n", isnan(value) ? DASH : arena_printf(page->arena, "%.*g", digits, value));
}

void table_row_end(struct page *page)
{
    text_add(&page->text, "</tr>\n");
}

bool table_end(struct page *page)
{
    const bool is_folded = page->table.open > 0 && page->table.rows > page->table.open;
    text_add(&page->text, page->table.rows > 0 ? "</tbody></table></div>\n" : "");
    text_add(&page->text, is_folded ? "</details>\n" : "");
    return page->table.rows > 0;
}
