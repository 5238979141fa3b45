/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The top of the page: the question that the campaign asks, and what was tested. The question is
 * the scenario's summary. Without one, it is built from the system, the faults and the checks. */
#include "reports/html/page.h"

#include "sim/base/base.h"
#include "sim/spec/program.h"

#include <string.h>

#define ITEMS_SHOWN 4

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
    if (i < items->count || *name == '\0') {
        return;
    }
    if (items->count == ITEMS_SHOWN) {
        items->has_more = true;
    } else {
        items->names[items->count++] = name;
    }
}

/* "a, b and c" */
static const char *items_text(struct arena *arena, const struct items *items)
{
    const char *text = "";
    for (uint32_t i = 0; i < items->count; i++) {
        const bool is_last = i + 1 == items->count && !items->has_more;
        const char *separator = is_last ? " and " : ", ";
        text = arena_printf(arena, "%s%s%s", text, i == 0 ? "" : separator, items->names[i]);
    }
    return items->has_more ? arena_printf(arena, "%s and others", text) : text;
}

/* True if the sweep changes a key with this last component, in any group. */
static bool is_swept(const struct page *page, const char *key)
{
    const struct canonical *sweep = canonical_at(page->scenario, "sweep");
    for (const struct canonical *axis = sweep == NULL ? NULL : sweep->first; axis != NULL;
         axis = axis->next) {
        const char *dot = strrchr(axis->key, '.');
        const char *last = dot == NULL ? axis->key : dot + 1;
        if (strncmp(axis->key, "system", strlen("system")) == 0 && strcmp(last, key) == 0) {
            return true;
        }
    }
    return false;
}

/* True if the name of this program says nothing about the system that it runs. */
static bool is_interpreter(const char *program)
{
    static const char *const names[] = {"sh", "bash", "env", "python3", "java", "node", "ruby"};
    for (uint32_t i = 0; i < ARRAY_COUNT(names); i++) {
        if (strcmp(program, names[i]) == 0) {
            return true;
        }
    }
    return false;
}

/* "raft-sqlite (3 nodes)". A program is named by its command. A script or an image without a
 * command is named by its group. */
static const char *group_text(const struct page *page, const struct canonical *group)
{
    const char *model = canonical_text(group, "model");
    const struct canonical *command = canonical_at(group, "options.command");
    const char *nodes = canonical_text(group, "nodes");
    if (spec_is_process_model(model) && command != NULL) {
        const char *path = command->first != NULL ? command->first->text : command->text;
        const char *slash = path == NULL ? NULL : strrchr(path, '/');
        model = slash != NULL ? slash + 1 : path;
        if (model != NULL && is_interpreter(model)) {
            model = canonical_text(group, "name");
        }
    }
    if (command == NULL && *canonical_text(group, "options.image") != '\0') {
        const char *name = canonical_text(group, "name");
        model = *name != '\0' ? name : canonical_text(group, "options.image");
    }
    if (model == NULL || *model == '\0' || *nodes == '\0' || is_swept(page, "nodes")) {
        return model == NULL ? "" : model;
    }
    return arena_printf(page->arena, "%s (%s node%s)", model, nodes,
                        strcmp(nodes, "1") == 0 ? "" : "s");
}

/* "": the scenario has no single system, as in a sweep over models. */
static const char *system_text(const struct page *page)
{
    const struct canonical *groups = canonical_at(page->scenario, "system.groups");
    struct items items = {.count = 0};
    if (is_swept(page, "model") || is_swept(page, "system") || is_swept(page, "groups")) {
        return "";
    }
    if (groups == NULL) {
        return group_text(page, canonical_at(page->scenario, "system"));
    }
    for (const struct canonical *group = groups->first; group != NULL; group = group->next) {
        items_add(&items, group_text(page, group));
    }
    return items_text(page->arena, &items);
}

static const char *faults_text(const struct page *page)
{
    const struct outcome *outcome = page->outcome;
    struct items items = {.count = 0};
    for (uint32_t i = 0; outcome != NULL && i < outcome->fault_count; i++) {
        const struct outcome_fault *fault = &outcome->faults[i];
        const char *action = strcmp(fault->action, "fault") == 0 ? "disk error" : fault->action;
        items_add(&items, fault->strikes > 0 ? action : "");
    }
    return items_text(page->arena, &items);
}

static const char *checks_text(const struct page *page)
{
    const struct outcome *outcome = page->outcome;
    struct items items = {.count = 0};
    for (uint32_t i = 0; outcome != NULL && i < outcome->check_count; i++) {
        items_add(&items, outcome->checks[i].is_asked ? outcome->checks[i].name : "");
    }
    if (page->data->has_arms) {
        items_add(&items, "the recovery test");
    }
    return items_text(page->arena, &items);
}

static const char *question_text(const struct page *page)
{
    const struct outcome *outcome = page->outcome;
    struct arena *arena = page->arena;
    if (outcome->summary[0] != '\0') {
        return outcome->summary;
    }
    const char *system = system_text(page);
    const char *faults = faults_text(page);
    const char *under = *faults == '\0' ? "" : arena_printf(arena, " under %s faults", faults);
    const struct outcome_claim *claim = outcome->answer.claim;
    /* Several groups would be a plural subject. The line below the question lists them. */
    const struct canonical *groups = canonical_at(page->scenario, "system.groups");
    const bool has_several = groups != NULL && groups->first != NULL && groups->first->next != NULL;
    system = *system == '\0' || has_several ? "the system" : system;
    switch (page_asks_recovery(page) ? OUTCOME_ASKS_RECOVERY : outcome->answer.question) {
    case OUTCOME_ASKS_RECOVERY:
        return arena_printf(arena, "Does %s recover on its own after the fault ends?", system);
    case OUTCOME_ASKS_AVAILABILITY:
        return arena_printf(arena, "How much downtime does %s have?", system);
    case OUTCOME_ASKS_THRESHOLD:
        return arena_printf(arena, "Does %s meet its thresholds%s?", system, under);
    case OUTCOME_ASKS_CORRECTNESS:
    case OUTCOME_ASKS_OTHER:
    case OUTCOME_QUESTION_COUNT:
        break;
    }
    return claim != NULL && strcmp(claim->name, "no-lost-acked-write") == 0
               ? arena_printf(arena, "Does %s lose acknowledged writes%s?", system, under)
               : arena_printf(arena, "Does %s pass its checks%s?", system, under);
}

/* "postgres 15.18-0+deb12u1 and python3 3.11.2-6" */
static const char *programs_text(struct page *page)
{
    struct items items = {.count = 0};
    for (uint32_t i = 0; page->outcome != NULL && i < page->outcome->software.images.count; i++) {
        const struct software_item *item = &page->outcome->software.images.items[i];
        items_add(&items, arena_printf(page->arena, "%s (%.19s)", item->path, item->version));
    }
    for (uint32_t i = 0; page->outcome != NULL && i < page->outcome->software.programs.count; i++) {
        const struct software_item *item = &page->outcome->software.programs.items[i];
        if (item->is_main) {
            items_add(&items, item->version[0] == '\0'
                                  ? item->path
                                  : arena_printf(page->arena, "%s %s", item->name, item->version));
        }
    }
    return items_text(page->arena, &items);
}

static void add_fact(struct page *page, const char *title, const char *text)
{
    if (*text != '\0') {
        text_printf(&page->text, "%s: ", title);
        html_escape(&page->text, text);
        text_add(&page->text, ". ");
    }
}

bool section_question(struct page *page, struct err *err)
{
    (void)err;
    if (page->outcome != NULL) {
        text_add(&page->text, "<p class=\"question\">");
        html_escape(&page->text, question_text(page));
        text_add(&page->text, "</p>\n");
    }
    text_add(&page->text, "<p class=\"tested\">");
    if (page->has_runs) {
        add_fact(page, "System", system_text(page));
        add_fact(page, "Programs", programs_text(page));
        add_fact(page, "Injected faults", faults_text(page));
        add_fact(page, "Checks", checks_text(page));
    }
    text_add(&page->text,
             page->is_single ? "</p>\n" : "<a href=\"#scenario\">About this scenario</a></p>\n");
    return true;
}
