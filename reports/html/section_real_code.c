/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Report section: which parts of the tested system are real code, and which are squall's models.
 * Programs, images, plugins and the libraries inside a model are real. The version of a built-in
 * model names those libraries: "1, sqlite 3.40.1". */
#include "reports/html/page.h"

#include "sim/base/base.h"
#include "sim/spec/model.h"
#include "sim/spec/program.h"
#include "sim/spec/versions.h"

#include <string.h>

#define ITEMS_SHOWN 8

/* Distinct names, of which the first few are kept. */
struct items {
    const char *names[ITEMS_SHOWN];
    uint32_t count;
    bool has_more;
};

static void items_add(struct items *items, const char *name)
{
    uint32_t i = 0;
    while (i < items->count && strcmp(items->names[i], name) != 0) {
        i++;
    }
    if (i < items->count) {
        return;
    }
    if (items->count == ITEMS_SHOWN) {
        items->has_more = true;
    } else {
        items->names[items->count++] = name;
    }
}

/* "a, b, c" */
static void add_items(struct page *page, const struct items *items)
{
    for (uint32_t i = 0; i < items->count; i++) {
        text_add(&page->text, i == 0 ? "" : ", ");
        html_escape(&page->text, items->names[i]);
    }
    text_add(&page->text, items->has_more ? " and others" : "");
}

static void add_programs(struct page *page, struct items *real)
{
    const struct outcome_software *software = &page->outcome->software;
    for (uint32_t i = 0; i < software->images.count; i++) {
        const struct software_item *item = &software->images.items[i];
        items_add(real, arena_printf(page->arena, "%s (%.19s)", item->path, item->version));
    }
    for (uint32_t i = 0; i < software->programs.count; i++) {
        const struct software_item *item = &software->programs.items[i];
        /* The version of a wrapper's package is not that of the program. A further file without a
         * package may only have been read. */
        const bool is_unclear =
            text_glob("*-common", item->package) || (item->package[0] == '\0' && real->count > 0);
        real->has_more |= item->is_main && is_unclear && real->count > 0;
        if (item->is_main && !is_unclear) {
            const char *version = versions_upstream(item->version, page->arena);
            items_add(real, *version == '\0'
                                ? item->name
                                : arena_printf(page->arena, "%s %s", item->name, version));
        }
    }
}

/* True if the scenario or its sweep gives `model` this value. NULL stands for any plugin. */
static bool names_model(const struct canonical *node, const char *name, bool is_model,
                        uint32_t depth)
{
    is_model |= strcmp(node->key, "model") == 0 || text_glob("*.model", node->key);
    bool is_named = is_model && node->text != NULL &&
                    (name != NULL ? strcmp(node->text, name) == 0 : spec_is_plugin(node->text));
    for (const struct canonical *at = node->first; at != NULL && depth > 0; at = at->next) {
        is_named = is_named || names_model(at, name, is_model, depth - 1);
    }
    return is_named;
}

/* The scenario names a built-in model, but only the file of a plugin. */
static bool is_plugin(const struct page *page, const char *model)
{
    enum { DEPTH = 8 };
    return page->scenario != NULL && names_model(page->scenario, NULL, false, DEPTH) &&
           !names_model(page->scenario, model, false, DEPTH);
}

static void add_model(struct page *page, const struct canonical *model, struct items *real,
                      struct items *models)
{
    if (is_plugin(page, model->key)) {
        items_add(real, arena_printf(page->arena, "the plugin '%s'", model->key));
        return;
    }
    for (const char *at = model->text; *at != '\0'; at += strspn(at, ", ")) {
        const char *part = arena_strndup(page->arena, at, strcspn(at, ","));
        if (strchr(part, ' ') != NULL) {
            items_add(real, part);
        }
        at += strlen(part);
    }
    /* Those replace libraft's own code for disks and sockets. */
    items_add(models, arena_printf(page->arena, "'%s'%s", model->key,
                                   text_glob("libraft *", model->text)
                                       ? " (with the log store and the transport that libraft uses)"
                                       : ""));
}

bool section_real_code(struct page *page, struct err *)
{
    if (page->outcome != NULL ? page->outcome->is_estimate : !page->has_runs) {
        text_add(&page->text, "<p class=\"code\"><b>Real code:</b> none. The figures come from a "
                              "model of the failures.</p>\n");
        return true;
    }
    struct items real = {.count = 0};
    struct items models = {.count = 0};
    if (page->outcome != NULL) {
        add_programs(page, &real);
    }
    const bool knows_programs = real.count > 0;
    const struct canonical *all = canonical_read(page->arena, page->data->models);
    for (const struct canonical *at = all != NULL ? all->first : NULL; at != NULL; at = at->next) {
        if (!spec_is_process_model(at->key) && at->text != NULL) {
            add_model(page, at, &real, &models);
        } else if (!knows_programs) {
            items_add(&real, "the scenario's programs");
        }
    }
    text_add(&page->text, "<p class=\"code\"><b>Real code:</b> ");
    add_items(page, &real);
    text_printf(&page->text, "%s. <b>squall's models:</b> ", real.count == 0 ? "none" : "");
    add_items(page, &models);
    text_printf(&page->text, "%sthe load, the network, the disks and the clocks.</p>\n",
                models.count > 0 ? ", " : "");
    return true;
}
