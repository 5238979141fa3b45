/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/import/web/web_form.h"

#include "sim/client/html.h"
#include "sim/import/web/openapi.h"

#include <string.h>

static bool is_a(const GumboNode *element, GumboTag tag)
{
    return element->v.element.tag == tag;
}

static const char *value_of(struct arena *arena, const GumboNode *field)
{
    const char *type = html_attribute(field, "type");
    const char *value = html_attribute(field, "value");
    if (is_a(field, GUMBO_TAG_SELECT)) {
        for (const GumboNode *option = html_next(field);
             *value == '\0' && html_is_inside(option, field); option = html_next(option)) {
            value = html_attribute(option, "value");
        }
        return value;
    }
    return *value != '\0' || web_matches(type, "hidden") ? value
           : web_matches(type, "checkbox|number")
               ? "1"
               : openapi_sample(arena, web_matches(type, "password|email|date|url")
                                           ? type
                                           : html_attribute(field, "name"));
}

static bool is_sent(const GumboNode *element)
{
    const bool is_field = is_a(element, GUMBO_TAG_INPUT) || is_a(element, GUMBO_TAG_TEXTAREA) ||
                          is_a(element, GUMBO_TAG_SELECT) || is_a(element, GUMBO_TAG_BUTTON);
    return is_field && *html_attribute(element, "name") != '\0' &&
           !web_matches(html_attribute(element, "type"), "file|reset");
}

static struct web_request fill_in(struct arena *arena, const GumboNode *form, const char *path)
{
    /* HTML closes a form immediately if it begins between the rows of a table. It still has their
     * fields. */
    const GumboNode *whole = form->v.element.children.length > 0 ? form : form->parent;
    struct web_pairs fields = {0};
    for (const GumboNode *at = html_next(form);
         html_is_inside(at, whole) && !is_a(at, GUMBO_TAG_FORM); at = html_next(at)) {
        if (is_sent(at)) {
            (void)web_set(&fields, arena_strdup(arena, html_attribute(at, "name")),
                          arena_strdup(arena, value_of(arena, at)));
        }
    }
    const char *action = html_attribute(form, "action");
    struct web_request request = {
        .method = "POST",
        .path = strchr("#", *action) != nullptr ? path : web_resolve(arena, action, path)};
    web_set_body(arena, &request, &fields, false);
    (void)web_set(&request.headers, "Referer", arena_printf(arena, "http://localhost%s", path));
    return request;
}

void web_form_fill_all(struct arena *arena, const char *html, const char *path,
                       struct vec *requests)
{
    GumboOutput *page = html_open(html);
    for (const GumboNode *at = page->root; at != nullptr; at = html_next(at)) {
        if (is_a(at, GUMBO_TAG_FORM)) {
            *(struct web_request *)vec_push(requests) = fill_in(arena, at, path);
        }
    }
    html_close(page);
}
