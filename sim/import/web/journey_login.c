/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A pasted token or session belongs to the user's own installation, so the test needs new ones. */
#include "sim/import/web/journey.h"

#include "sim/base/units.h"
#include "sim/import/web/web_fields.h"

#include <string.h>

#define RESTART_POLL_NS   (2 * NS_PER_S)
#define RESTART_POLLS_MAX 60

struct web_request journey_authorize(const struct web_session *session,
                                     const struct web_request *sample)
{
    struct web_request request = *sample;
    const char *token = web_get(&session->values, "token");
    const char *header = "Authorization";
    const char *scheme = "Bearer ";
    for (uint32_t i = 0; i < sample->headers.count; i++) {
        const char *name = sample->headers.names[i];
        const char *value = sample->headers.values[i];
        if (!web_matches(name, WEB_CREDENTIALS) || web_matches(name, WEB_CSRF "|*key*")) {
            continue;
        }
        (void)web_set(&request.headers, name, NULL);
        if (!web_matches(name, "cookie")) {
            header = name;
            scheme = strchr(value, ' ') != NULL
                         ? arena_strndup(session->arena, value, strcspn(value, " ") + 1)
                         : "";
        }
    }
    if (*token != '\0') {
        (void)web_set(
            &request.headers, header,
            arena_printf(session->arena, "%s{token}", strchr(token, ' ') != NULL ? "" : scheme));
    }
    return request;
}

static const char *csrf_name_in(const struct web_pairs *pairs)
{
    for (uint32_t i = 0; i < pairs->count; i++) {
        if (web_matches(pairs->names[i], WEB_CSRF)) {
            return pairs->names[i];
        }
    }
    return "";
}

/* Sends the request, and sets its source if the response has a CSRF token. */
static struct web_response find_csrf(struct web_session *session, struct web_request *page,
                                     const char *input)
{
    struct arena *arena = session->arena;
    const struct web_response response = web_send(session, page);
    struct web_fields members = web_fields_parse(arena, response.body);
    struct web_fields cookies =
        web_fields_parse(arena, web_replace(arena, web_cookies(session, "", NULL), "; ", "&"));
    const struct web_field *member = web_fields_find(&members, WEB_CSRF);
    const struct web_field *cookie = web_fields_find(&cookies, "xsrf*|csrf*|*csrf*token");
    const char *sources[] = {
        arena_printf(arena, "input:%s", input), "input:_csrf", "input:csrf_token",
        arena_printf(arena, "json:%s", member != NULL ? member->path : "token"),
        arena_printf(arena, "cookie:%s", cookie != NULL ? cookie->name : "_csrf")};
    for (uint32_t i = 0;
         i < ARRAY_COUNT(sources) && page->source == NULL && response.status / 100 == 2; i++) {
        page->source = *web_capture(session, &response, sources[i]) != '\0' ? sources[i] : NULL;
    }
    return response;
}

void journey_renew_csrf(struct journey *journey, struct web_session *session,
                        struct web_request *request)
{
    struct arena *arena = session->arena;
    struct web_fields fields = web_fields_of(arena, request);
    struct web_field *field = web_fields_find(&fields, WEB_CSRF);
    const char *header = csrf_name_in(&request->headers);
    const char *paths[] = {web_path_of(web_get(&request->headers, "referer")),
                           request->path,
                           "/",
                           "/csrf-token",
                           "/api/csrf-token",
                           "/api/csrf",
                           "/sanctum/csrf-cookie"};
    struct web_request page = {0};
    struct web_response response = {0};
    for (uint32_t i = 0;
         i < ARRAY_COUNT(paths) && page.source == NULL && (field != NULL || *header != '\0'); i++) {
        page.path = paths[i];
        if (web_is_plain_path(page.path)) {
            response = find_csrf(session, &page, field != NULL ? field->path : "csrf-token");
        }
    }
    if (page.source == NULL) {
        return;
    }
    page.capture = arena_printf(arena, "csrf%u", journey->login_count + 1);
    journey->login[journey->login_count++] = page;
    (void)web_set(&session->values, page.capture, web_capture(session, &response, page.source));
    const char *placeholder = arena_printf(arena, "{%s}", page.capture);
    (void)web_set(&request->headers, header, *header != '\0' ? placeholder : NULL);
    if (field != NULL) {
        field->replacement = placeholder;
        web_fields_apply(&fields, request);
    }
}

static void capture_token(struct web_session *session, const struct web_response *response,
                          struct web_request *step)
{
    struct web_fields fields = web_fields_parse(session->arena, response->body);
    const struct web_field *field =
        web_fields_find(&fields, "token|access*token|auth*token|id*token|access|jwt*|bearer*|key");
    for (uint32_t i = 0; i < fields.count && field == NULL; i++) { /* a JWT has any name */
        field = text_glob("*eyJ*.*.*", fields.items[i].value) ? &fields.items[i] : NULL;
    }
    const char *sources[] = {
        arena_printf(session->arena, "json:%s", field != NULL ? field->path : ""),
        "header:Auth-Token", "header:X-Auth-Token", "header:Authorization"};
    for (uint32_t i = 0; i < ARRAY_COUNT(sources); i++) {
        const char *token = web_capture(session, response, sources[i]);
        if (*token != '\0' &&
            (strpbrk(token, " <") == NULL || web_matches(token, "bearer *|jwt *|token *"))) {
            step->capture = "token";
            step->source = sources[i];
            (void)web_set(&session->values, step->capture, token);
        }
    }
}

/* An installer may restart its server, also a moment after its response. */
static void await_server(struct web_session session)
{
    for (uint32_t i = 0; i < RESTART_POLLS_MAX; i++) {
        session.visit->wait(session.visit, RESTART_POLL_NS);
        const uint32_t status = web_send(&session, &(struct web_request){.path = "/"}).status;
        const bool is_away = status == 0 || (status >= 502 && status <= 504);
        if (!is_away) {
            return;
        }
    }
}

bool journey_log_in(struct journey *journey, struct web_session *session,
                    const struct journey_samples *samples)
{
    ASSERT(samples->login_count <= JOURNEY_SAMPLES_MAX);
    if (samples->setup != NULL) {
        struct web_request step = journey_authorize(session, samples->setup);
        (void)web_send(session, &step);
        await_server(*session);
        step.success = web_send(session, &step).status >= 400 ? JOURNEY_REPEATED : NULL;
        journey->login[journey->login_count++] = step;
    }
    for (uint32_t i = 0; i < samples->login_count; i++) {
        struct web_request step = journey_authorize(session, &samples->login[i]);
        journey_renew_csrf(journey, session, &step);
        const struct web_response response = web_send(session, &step);
        const bool logs_in = i + 1 == samples->login_count && step.success == NULL;
        if (response.status == 0 || response.status == 404 || (logs_in && response.status >= 400)) {
            return false;
        }
        if (logs_in) {
            capture_token(session, &response, &step);
        } else {
            step.success = JOURNEY_REPEATED;
            /* A first registration may log in too, but the later steps must not rely on that. */
            session->cookies =
                i == 0 && !web_matches(step.path, JOURNEY_LOGIN_PATHS) ? NULL : session->cookies;
        }
        journey->login[journey->login_count++] = step;
    }
    return true;
}
