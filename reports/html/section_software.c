/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Report section: the tested images and programs, their libraries, and the host. */
#include "reports/html/page.h"

#define CELLS_SHOWN 3

static const char *cells_text(struct page *page, const struct software_item *item)
{
    const struct outcome *outcome = page->outcome;
    const char *text = "";
    if (item->cell_count == outcome->cell_count) {
        return "all";
    }
    for (uint32_t i = 0; i < item->cell_count && i < CELLS_SHOWN; i++) {
        text = arena_printf(page->arena, "%s%s%s", text, i > 0 ? "; " : "",
                            outcome->cells[item->cells[i]].name);
    }
    return item->cell_count > CELLS_SHOWN
               ? arena_printf(page->arena, "%s; %u more", text, item->cell_count - CELLS_SHOWN)
               : text;
}

/* Adds a table of the items whose `is_main` has this value. `summary`: it is collapsed under that
 * title; NULL: it is visible. */
static void add_table(struct page *page, const struct software_list *list, bool is_main,
                      const char *summary)
{
    const bool is_sweep = page->outcome->cell_count > 1;
    table_begin(
        page,
        summary == NULL ? ""
                        : arena_printf(page->arena, "<details><summary>%s</summary>\n", summary),
        is_sweep ? "name|path|package|version|configurations" : "name|path|package|version");
    for (uint32_t i = 0; i < list->count; i++) {
        const struct software_item *item = &list->items[i];
        if (item->is_main == is_main) {
            table_row_begin(page);
            table_field(page, "name", item->name);
            table_field(page, "long", item->path);
            table_field(page, "", item->package[0] != '\0' ? item->package : "unknown");
            table_field(page, "", item->version[0] != '\0' ? item->version : "unknown");
            if (is_sweep) {
                table_field(page, "", cells_text(page, item));
            }
            table_row_end(page);
        }
    }
    if (table_end(page) && summary != NULL) {
        text_add(&page->text, "</details>\n");
    }
}

static void add_digests(struct page *page, const struct software_list *list, const char *title)
{
    const bool is_sweep = page->outcome->cell_count > 1;
    table_begin(
        page, "",
        arena_printf(page->arena, "group|%s|digest%s", title, is_sweep ? "|configurations" : ""));
    for (uint32_t i = 0; i < list->count; i++) {
        const struct software_item *item = &list->items[i];
        table_row_begin(page);
        table_field(page, "name", item->name);
        table_field(page, "long", item->path);
        table_field(page, "long", item->version);
        if (is_sweep) {
            table_field(page, "", cells_text(page, item));
        }
        table_row_end(page);
    }
    (void)table_end(page);
}

bool section_software(struct page *page, struct err *)
{
    if (page->outcome != NULL && page->outcome->software.images.count > 0) {
        text_add(&page->text, "<h2 id=\"images\">Tested images</h2>\n");
        add_digests(page, &page->outcome->software.images, "image");
        add_digests(page, &page->outcome->software.mounts, "bind mount");
    }
    if (page->outcome == NULL || page->outcome->software.programs.count == 0) {
        return true;
    }
    const struct outcome_software *software = &page->outcome->software;
    text_add(&page->text, "<h2 id=\"programs\">Tested programs</h2>\n");
    add_table(page, &software->programs, true, NULL);
    for (uint32_t i = 0; i < software->programs.count; i++) {
        if (software->programs.items[i].warning[0] != '\0') {
            text_add(&page->text, "<p><b>Warning:</b> ");
            html_escape(&page->text, software->programs.items[i].warning);
            text_add(&page->text, "</p>\n");
        }
    }
    add_table(page, &software->programs, false, "Other programs that the runs used");
    add_table(page, &software->libraries, false, "Shared libraries");
    return true;
}
