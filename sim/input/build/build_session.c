/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/input/build/build_session.h"

#include "sim/input/language.h"
#include "sim/spec/cluster.h"
#include "sim/spec/program.h"

static const struct schema_key pages_keys[] = {
    {.name = "first",
     .type = SCHEMA_COUNT,
     .max = 1000000000,
     .description = "Value of {page} for the first page. Default: 1",
     .example = "0"},
    {.name = "step",
     .type = SCHEMA_COUNT,
     .min = 1,
     .max = 1000000000,
     .description = "Increase of {page} from one page to the next. Default: 1",
     .example = "100"},
    {.name = "next",
     .type = SCHEMA_TEXT,
     .description = "Where a page names the next one, as in 'capture'. The value replaces {page}, "
                    "which is empty at first. Without {page}, it is a URL",
     .example = "link:next"},
};
const struct schema_object http_pages_object = OBJECT("pages", pages_keys);

bool build_session_is(struct view request, const char *operation)
{
    return view_has(request, "operation") &&
           strcmp(view_text(request, "operation"), operation) == 0;
}

static struct spec_http_capture read_source(struct build *build, struct view view, const char *key,
                                            const char *text)
{
    static const char *const prefixes[] = {
        [SPEC_CAPTURE_JSON] = "json:",     [SPEC_CAPTURE_HEADER] = "header:",
        [SPEC_CAPTURE_COOKIE] = "cookie:", [SPEC_CAPTURE_INPUT] = "input:",
        [SPEC_CAPTURE_LINK] = "link:",     [SPEC_CAPTURE_AFTER] = "after:"};
    for (enum spec_capture_source i = 0; text != NULL && i < ARRAY_COUNT(prefixes); i++) {
        const size_t length = strlen(prefixes[i]);
        if (strncmp(text, prefixes[i], length) == 0 &&
            (text[length] != '\0' || i == SPEC_CAPTURE_JSON)) {
            return (struct spec_http_capture){.source = i, .selector = text + length};
        }
    }
    build_complain(
        build, view, key, MISTAKE_INVALID_VALUE,
        "expected json:PATH, header:NAME, cookie:NAME, input:NAME, link:RELATION or after:TEXT");
    return (struct spec_http_capture){.selector = ""};
}

static void read_captures(struct build *build, struct view view, struct spec_http_request *request)
{
    const struct yaml_node *map = view_node(view, "capture");
    const uint32_t count = view_count(view, "capture");
    struct spec_http_capture *captures =
        arena_alloc_array(build->arena, count + 1, sizeof(*captures));
    for (uint32_t i = 0; i < count; i++) {
        const char *name = map->keys[i]->text;
        captures[i] = read_source(build, view, "capture", map->items[i]->text);
        captures[i].name = name;
        if (*name == '\0' || name[strspn(name, SPEC_CAPTURE_LETTERS)] != '\0' ||
            strcmp(name, "key") == 0 || strcmp(name, "value") == 0 || strcmp(name, "page") == 0) {
            build_complain(build, view, "capture", MISTAKE_INVALID_VALUE,
                           "'%s' cannot name a capture: use lower-case letters, digits and '_', "
                           "but not key, value or page",
                           name);
        }
    }
    request->captures = captures;
    request->capture_count = count;
}

static bool provides(const struct spec_http_request *request, const char *placeholder)
{
    bool is_found = false;
    for (uint32_t i = 0; request != NULL && i < request->capture_count; i++) {
        is_found |= spec_is_placeholder(placeholder, request->captures[i].name);
    }
    return is_found;
}

/* Braces in headers and bodies may be ordinary text. Only a captured URL can start a path. */
static void check_request(struct build *build, struct view view,
                          const struct spec_http_session *session,
                          const struct spec_http_request *request)
{
    const bool is_find = build_session_is(view, "find");
    static const char *const of_find[] = {"pages", "unknownId", "afterRestartOf"};
    for (size_t i = 0; i < ARRAY_COUNT(of_find) && !is_find; i++) {
        if (view_has(view, of_find[i])) {
            build_complain(build, view, of_find[i], MISTAKE_MISSING_PREREQUISITE,
                           "'%s' requires 'operation: find'", of_find[i]);
        }
    }
    for (const char *at = strchr(request->path, '{'); at != NULL; at = strchr(at + 1, '{')) {
        const bool is_number = spec_is_placeholder(at, "key") || spec_is_placeholder(at, "value") ||
                               (is_find && spec_is_placeholder(at, "page"));
        bool is_known = is_number ? at != request->path : is_find && provides(session->insert, at);
        for (uint32_t i = 0; i < session->login_count; i++) {
            is_known |= provides(&session->login[i], at);
        }
        if (!is_known) {
            build_complain(build, view, "path", MISTAKE_INVALID_VALUE,
                           "the path has an unknown placeholder: write {key} or {value} after the "
                           "first '/', the name of an earlier capture, or %%7B for a brace");
            return;
        }
    }
}

static void read_find(struct build *build, struct view view, struct spec_http_session *session,
                      struct spec_http_request *find)
{
    const struct view pages = view_at(view, "pages");
    const bool has_page = spec_http_mentions(find, "{page}");
    bool has_id = spec_http_mentions(find, "{key}");
    if (spec_http_mentions(find, "{value}") ||
        (has_id && !spec_http_mentions(session->insert, "{key}"))) {
        build_complain(build, view, "operation", MISTAKE_INCONSISTENT_VALUES,
                       "a find must not send {value}, which the server could echo, or a {key} that "
                       "the insert lacks: use a captured id, or {key} in both");
    }
    for (uint32_t i = 0; i < session->insert->capture_count; i++) {
        has_id |= spec_http_mentions(
            find, arena_printf(build->arena, "{%s}", session->insert->captures[i].name));
    }
    session->shape = has_page ? SPEC_FIND_NUMBERED : SPEC_FIND_LIST;
    session->page_first = (uint64_t)view_number(pages, "first", 1);
    session->page_step = (uint64_t)view_number(pages, "step", 1);
    if (view_has(pages, "next")) {
        session->shape = has_page ? SPEC_FIND_CURSOR : SPEC_FIND_LINKED;
        session->next_page = read_source(build, pages, "next", view_text(pages, "next"));
    }
    if (session->next_page.source == SPEC_CAPTURE_COOKIE) {
        build_complain(build, pages, "next", MISTAKE_INVALID_VALUE,
                       "a cookie cannot name the next page: use the body or a header");
    } else if ((view_has(pages, "first") || view_has(pages, "step")) &&
               session->shape != SPEC_FIND_NUMBERED) {
        build_complain(build, view, "pages", MISTAKE_MISSING_PREREQUISITE,
                       "'first' and 'step' require {page} in the request, and no 'next'");
    } else if (has_id && session->shape != SPEC_FIND_LIST) {
        build_complain(build, view, "operation", MISTAKE_CONFLICTING_KEYS,
                       "a find of one record has no pages: remove its id, or {page} and 'pages'");
    } else if (has_id) {
        session->shape = SPEC_FIND_RECORD;
        spec_http_add(&find->success, 404, 404);
        spec_http_add(&find->success, 410, 410);
    }
}

static void read_unknown_id(struct build *build, struct view view,
                            struct spec_http_session *session)
{
    if (!view_has(view, "unknownId")) {
        return;
    }
    const char *text = view_text(view, "unknownId");
    session->unknown_id = strcmp(text, "404") == 0 ? "" : text;
    if (session->shape != SPEC_FIND_RECORD) {
        build_complain(build, view, "unknownId", MISTAKE_MISSING_PREREQUISITE,
                       "'unknownId' requires a find of one record: send a captured id, or {key}");
    }
}

static void read_restarted(struct build *build, struct view view, struct spec_http_session *session)
{
    const uint32_t count = view_count(view, "afterRestartOf");
    const char **names = arena_alloc_array(build->arena, count + 1, sizeof(const char *));
    for (uint32_t i = 0; i < count; i++) {
        names[i] = view_item_text(view, "afterRestartOf", i);
        const struct spec_group *service = spec_find_part(build->spec, names[i]);
        if (service == NULL || !spec_runs_programs(service)) {
            build_complain(build, view, "afterRestartOf", MISTAKE_INVALID_VALUE,
                           "no group of programs is called '%s': name a service of the system",
                           names[i]);
        }
    }
    session->restarted = names;
    session->restarted_count = count;
}

static bool checks_only_ids(struct view load)
{
    bool is_found = false;
    for (uint32_t i = 0; i < view_count(load, "requests"); i++) {
        is_found |= view_has(view_item(load, "requests", i), "unknownId");
    }
    return is_found;
}

static void read_records(struct build *build, struct view load, struct spec_http_session *session,
                         struct spec_http_request *requests)
{
    uint32_t operations = 0;
    for (uint32_t i = 0; i < view_count(load, "requests"); i++) {
        const struct view view = view_item(load, "requests", i);
        operations += requests[i].operation != SPEC_HTTP_OTHER;
        session->find = build_session_is(view, "find") ? &requests[i] : session->find;
        if (build_session_is(view, "insert")) {
            session->insert = &requests[i];
            read_captures(build, view, &requests[i]);
            if (!spec_http_mentions(&requests[i], "{value}") && !checks_only_ids(load)) {
                build_complain(build, view, "operation", MISTAKE_MISSING_PREREQUISITE,
                               "an insert needs {value} in its path, headers or body");
            }
        } else if (view_has(view, "capture")) {
            build_complain(build, view, "capture", MISTAKE_MISSING_PREREQUISITE,
                           "'capture' requires 'operation: insert': move other requests that "
                           "provide values to 'login'");
        }
    }
    if (session->insert != NULL && session->find != NULL && operations == 2) {
        const uint32_t index = (uint32_t)(session->find - requests);
        const struct view find = view_item(load, "requests", index);
        read_find(build, find, session, &requests[index]);
        read_unknown_id(build, find, session);
        read_restarted(build, find, session);
    } else if (session->insert != NULL || session->find != NULL) {
        build_complain(build, load, "requests", MISTAKE_MISSING_PREREQUISITE,
                       "a load needs one insert together with one find: give other operations a "
                       "load of their own");
    }
}

const struct spec_http_session *build_session(struct build *build, struct view load,
                                              struct spec_http_request *login,
                                              struct spec_http_request *requests)
{
    struct spec_http_session *session = arena_alloc(build->arena, sizeof(*session));
    session->login = login;
    for (; session->login_count < view_count(load, "login"); session->login_count++) {
        const struct view step = view_item(load, "login", session->login_count);
        check_request(build, step, session, &login[session->login_count]);
        read_captures(build, step, &login[session->login_count]);
    }
    read_records(build, load, session, requests);
    for (uint32_t i = 0; i < view_count(load, "requests"); i++) {
        check_request(build, view_item(load, "requests", i), session, &requests[i]);
    }
    return session->login_count > 0 || session->insert != NULL ? session : NULL;
}
