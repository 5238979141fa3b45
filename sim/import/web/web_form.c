/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/import/web/web_form.h"

#include "sim/client/capture.h"
#include "sim/import/web/openapi.h"

#include <string.h>

static const char *attribute(struct arena *arena, const char *tag, const char *name)
{
    struct text value;
    text_init(&value);
    (void)capture_attribute(tag + 1, name, &value);
    return text_finish(&value, arena);
}

/* The next tag that matches, or else the end of the text. */
static const char *next_tag(const char *at, const char *patterns)
{
    while (*(at += strcspn(at, "<")) != '\0' && !web_matches(at + 1, patterns)) {
        at++;
    }
    return at;
}

static const char *value_of(struct arena *arena, const char *tag)
{
    const char *type = attribute(arena, tag, "type");
    const char *value = attribute(arena, tag, "value");
    if (web_matches(tag, "<select*")) {
        while (*value == '\0' && web_matches(tag = next_tag(tag + 1, "option*|/select*"), "<o*")) {
            value = attribute(arena, tag, "value");
        }
        return value;
    }
    return *value != '\0' || web_matches(type, "hidden") ? value
           : web_matches(type, "checkbox|number")
               ? "1"
               : openapi_sample(arena, web_matches(type, "password|email|date|url")
                                           ? type
                                           : attribute(arena, tag, "name"));
}

bool web_form_next(struct arena *arena, const char **html, const char *path,
                   struct web_request *request)
{
    const char *tag = next_tag(*html, "form*");
    if (*tag == '\0') {
        return false;
    }
    const char *action = attribute(arena, tag, "action");
    struct web_pairs fields = {0};
    while (*(tag = next_tag(tag + 1, "input*|textarea*|select*|button*|/form*")) != '\0' &&
           tag[1] != '/') {
        const char *name = attribute(arena, tag, "name");
        if (*name != '\0' && !web_matches(attribute(arena, tag, "type"), "file|reset")) {
            (void)web_set(&fields, name, value_of(arena, tag));
        }
    }
    *html = tag;
    *request = (struct web_request){
        .method = "POST",
        .path = strchr("#", *action) != NULL ? path : web_resolve(arena, action, path)};
    web_set_body(arena, request, &fields, false);
    (void)web_set(&request->headers, "Referer", arena_printf(arena, "http://localhost%s", path));
    return true;
}
