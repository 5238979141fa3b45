/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/client/html.h"

#include <string.h>

GumboOutput *html_open(const char *text)
{
    GumboOptions options = kGumboDefaultOptions;
    options.max_errors = 0; /* each would keep a copy of all open elements */
    return gumbo_parse_with_options(&options, text, strlen(text));
}

void html_close(GumboOutput *page)
{
    gumbo_destroy_output(&kGumboDefaultOptions, page);
}

const GumboNode *html_next(const GumboNode *element)
{
    size_t index = 0;
    while (element->type != GUMBO_NODE_DOCUMENT) {
        const GumboVector *children = &element->v.element.children;
        for (; index < children->length; index++) {
            const GumboNode *child = children->data[index];
            if (child->type == GUMBO_NODE_ELEMENT || child->type == GUMBO_NODE_TEMPLATE) {
                return child;
            }
        }
        index = element->index_within_parent + 1;
        element = element->parent;
    }
    return nullptr;
}

bool html_is_inside(const GumboNode *element, const GumboNode *ancestor)
{
    while (element != nullptr && element != ancestor) {
        element = element->parent;
    }
    return element != nullptr;
}

const char *html_attribute(const GumboNode *element, const char *name)
{
    const GumboAttribute *attribute = gumbo_get_attribute(&element->v.element.attributes, name);
    return attribute != nullptr ? attribute->value : "";
}
