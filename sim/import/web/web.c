/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * libhttp-parser reads the responses, as it does for a load. Each arrives in one piece. */
#include "sim/import/web/web.h"

#include "sim/spec/http.h"
#include "sim/base/json_writer.h"
#include "sim/base/time.h"
#include "sim/base/units.h"
#include "sim/base/url.h"
#include "sim/client/capture.h"

#include <ctype.h>
#include <http_parser.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define PAUSE_NS   (23 * NS_PER_MS) /* between requests; no multiple of it is a usual period */
#define RESTART_NS (15 * NS_PER_S)

/* --------------------------------------------------------------------------------------- texts */

static uint32_t index_of(const struct web_pairs *pairs, const char *name)
{
    uint32_t at = 0;
    while (at < pairs->count && strcasecmp(pairs->names[at], name) != 0) {
        at++;
    }
    return at;
}

const char *web_get(const struct web_pairs *pairs, const char *name)
{
    const uint32_t at = index_of(pairs, name);
    return at < pairs->count ? pairs->values[at] : "";
}

bool web_set(struct web_pairs *pairs, const char *name, const char *value)
{
    const uint32_t at = index_of(pairs, name);
    if (value != NULL && at < WEB_PAIRS_MAX) {
        pairs->count += at == pairs->count;
        pairs->names[at] = name;
        pairs->values[at] = value;
    } else if (at < pairs->count) {
        pairs->count--;
        pairs->names[at] = pairs->names[pairs->count];
        pairs->values[at] = pairs->values[pairs->count];
    }
    return value == NULL || at < WEB_PAIRS_MAX;
}

bool web_matches(const char *text, const char *patterns)
{
    char lower[512] = "";
    for (size_t i = 0; text[i] != '\0' && i + 1 < sizeof(lower); i++) {
        lower[i] = (char)tolower((unsigned char)text[i]);
    }
    bool is_found = false;
    while (*patterns != '\0' && !is_found) {
        char pattern[64];
        const size_t length = strcspn(patterns, "|");
        (void)snprintf(pattern, sizeof(pattern), "%.*s", (int)length, patterns);
        is_found = text_glob(pattern, lower);
        patterns += length + (patterns[length] == '|');
    }
    return is_found;
}

bool web_is_plain_path(const char *path)
{
    const char *at = path;
    while (*at > ' ' && *at < '\x7f' && strchr("{}$\"'\\()#", *at) == NULL) {
        at++;
    }
    return path[0] == '/' && path[1] != '/' && *at == '\0';
}

const char *web_path_of(const char *url)
{
    if (!web_matches(url, "http://*|https://*")) {
        return url;
    }
    const char *path = strchr(strchr(url, '/') + 2, '/');
    return path != NULL ? path : "/";
}

const char *web_bare_path(struct arena *arena, const char *path)
{
    return arena_strndup(arena, path, strcspn(path, "?"));
}

/* The start of a path's last segment, which may end with a slash. */
static const char *last_segment(const char *path)
{
    const char *at = path + strcspn(path, "?") - 1;
    while (at > path && at[-1] != '/') {
        at--;
    }
    return at > path ? at : path + 1;
}

const char *web_last_segment(struct arena *arena, const char *path)
{
    return arena_strndup(arena, last_segment(path), strcspn(last_segment(path), "/?"));
}

const char *web_with_last_segment(struct arena *arena, const char *path, const char *text)
{
    const char *last = last_segment(path);
    return arena_printf(arena, "%.*s%s%s", (int)(last - path), path, text,
                        last + strcspn(last, "/?"));
}

const char *web_replace(struct arena *arena, const char *text, const char *old,
                        const char *replacement)
{
    struct text out;
    text_init(&out);
    for (const char *at = strstr(text, old); at != NULL && *old != '\0'; at = strstr(text, old)) {
        text_printf(&out, "%.*s%s", (int)(at - text), text, replacement);
        text = at + strlen(old);
    }
    text_add(&out, text);
    return text_finish(&out, arena);
}

const char *web_encode(struct arena *arena, const char *text)
{
    struct text out;
    text_init(&out);
    url_add_encoded(&out, text);
    return text_finish(&out, arena);
}

const char *web_decode(struct arena *arena, const char *text)
{
    struct text out;
    text_init(&out);
    url_add_decoded(&out, web_replace(arena, text, "+", " "));
    return text_finish(&out, arena);
}

/* Browsers and curl escape only these characters in the names of a form. */
static const char *part_name(struct arena *arena, const char *name)
{
    name = web_replace(arena, web_replace(arena, name, "\r", "%0D"), "\n", "%0A");
    return web_replace(arena, name, "\"", "%22");
}

void web_add_part(struct arena *arena, struct text *body, struct web_part part)
{
    text_printf(body, "--" WEB_BOUNDARY "\r\nContent-Disposition: form-data; name=\"%s\"",
                part_name(arena, part.name));
    if (part.file != NULL) {
        text_printf(body, "; filename=\"%s\"", part_name(arena, part.file));
    }
    if (part.type != NULL) {
        text_printf(body, "\r\nContent-Type: %s", part.type);
    }
    text_printf(body, "\r\n\r\n%s\r\n", part.value);
}

void web_set_body(struct arena *arena, struct web_request *request, const struct web_pairs *fields,
                  bool is_json)
{
    struct text body;
    text_init(&body);
    text_add(&body, is_json ? "{" : "");
    for (uint32_t i = 0; i < fields->count; i++) {
        if (is_json) {
            json_add_string(&body, fields->names[i], fields->values[i]);
        } else {
            text_printf(&body, "%s%s=%s", i > 0 ? "&" : "", web_encode(arena, fields->names[i]),
                        web_encode(arena, fields->values[i]));
        }
    }
    text_add(&body, is_json ? "}" : "");
    request->body = text_finish(&body, arena);
    (void)web_set(&request->headers, "Content-Type",
                  is_json ? "application/json" : "application/x-www-form-urlencoded");
}

/* ----------------------------------------------------------------------------------- responses */

struct reading {
    uint32_t status; /* 0: the headers of the final response have not ended */
    struct text headers;
    struct text body;
};

static int on_header_name(http_parser *parser, const char *data, size_t size)
{
    struct reading *reading = parser->data;
    text_printf(&reading->headers, "\n%.*s:", (int)size, data);
    return 0;
}

static int on_header_value(http_parser *parser, const char *data, size_t size)
{
    struct reading *reading = parser->data;
    text_add_bytes(&reading->headers, data, size);
    return 0;
}

/* Returns 1 if no body follows. */
static int on_headers(http_parser *parser)
{
    struct reading *reading = parser->data;
    const bool is_interim = parser->status_code / 100 == 1 && parser->status_code != 101;
    if (is_interim) {
        text_clear(&reading->headers);
    } else {
        reading->status = parser->status_code;
    }
    return is_interim;
}

static int on_body(http_parser *parser, const char *data, size_t size)
{
    struct reading *reading = parser->data;
    text_add_bytes(&reading->body, data, size);
    return 0;
}

static int on_complete(http_parser *parser)
{
    const struct reading *reading = parser->data;
    const bool is_final = reading->status != 0;
    http_parser_pause(parser, is_final);
    return 0;
}

/* An incomplete body still counts, because a survey cuts long replies. */
static struct web_response parse(const struct survey_reply *reply, struct arena *arena)
{
    static const http_parser_settings settings = {.on_header_field = on_header_name,
                                                  .on_header_value = on_header_value,
                                                  .on_headers_complete = on_headers,
                                                  .on_body = on_body,
                                                  .on_message_complete = on_complete};
    struct reading reading = {0};
    text_init(&reading.headers);
    text_init(&reading.body);
    http_parser parser = {.data = &reading};
    http_parser_set_max_header_size(UINT32_MAX); /* the size of a reply is limited already */
    http_parser_init(&parser, HTTP_RESPONSE);
    (void)http_parser_execute(&parser, &settings, reply->data, reply->size);
    const struct web_response response = {
        .status = reading.status,
        .headers = reading.status != 0 ? arena_strdup(arena, text_of(&reading.headers)) : "",
        .body = arena_memdup(arena, text_of(&reading.body), reading.body.length + 1),
        .size = reading.body.length,
        .reached = reply->reached};
    text_release(&reading.headers);
    text_release(&reading.body);
    return response;
}

const char *web_header(struct arena *arena, const struct web_response *response, const char *name)
{
    const char *headers = response->headers;
    struct text value;
    text_init(&value);
    (void)capture_header(&headers, name, &value);
    return text_finish(&value, arena);
}

static struct text cookies_of(const struct web_session *session)
{
    struct text cookies;
    text_init(&cookies);
    text_add(&cookies, session->cookies != NULL ? session->cookies : "");
    return cookies;
}

const char *web_capture(const struct web_session *session, const struct web_response *response,
                        const char *source)
{
    const struct spec_http_capture capture = {
        .source = text_glob("header:*", source)   ? SPEC_CAPTURE_HEADER
                  : text_glob("cookie:*", source) ? SPEC_CAPTURE_COOKIE
                  : text_glob("input:*", source)  ? SPEC_CAPTURE_INPUT
                  : text_glob("after:*", source)  ? SPEC_CAPTURE_AFTER
                  : text_glob("link:*", source)   ? SPEC_CAPTURE_LINK
                                                  : SPEC_CAPTURE_JSON,
        .selector = strchr(source, ':') + 1};
    const struct capture_response from = {
        .headers = response->headers, .body = response->body, .size = response->size};
    struct text cookies = cookies_of(session);
    struct text value;
    text_init(&value);
    if (!capture_value(&capture, &from, &cookies, &value)) {
        text_clear(&value);
    }
    text_release(&cookies);
    return text_finish(&value, session->arena);
}

const char *web_resolve(struct arena *arena, const char *url, const char *base)
{
    struct text path;
    text_init(&path);
    url_add_target(&path, url, base);
    return text_finish(&path, arena);
}

/* ------------------------------------------------------------------------------------ requests */

static const char *filled(const struct web_session *session, const char *text, bool encodes)
{
    struct arena *arena = session->arena;
    for (uint32_t i = 0; i < session->values.count && strchr(text, '{') != NULL; i++) {
        const char *value = session->values.values[i];
        text = web_replace(arena, text, arena_printf(arena, "{%s}", session->values.names[i]),
                           encodes ? web_encode(arena, value) : value);
    }
    return text;
}

/* A survey is short, so only a cookie that is deleted expires. */
static struct cookies_request cookies_request_of(const struct web_session *session,
                                                 const char *target)
{
    return (struct cookies_request){target,
                                    (TIME_EPOCH_NS + session->visit->date_shift_ns) / NS_PER_S};
}

const char *web_cookies(const struct web_session *session, const char *written, const char *target)
{
    struct text all;
    text_init(&all);
    cookies_add_header(&all, session->cookies != NULL ? session->cookies : "", written,
                       cookies_request_of(session, target));
    return text_finish(&all, session->arena);
}

static const char *message_of(const struct web_session *session, const struct web_request *request,
                              const char *target)
{
    struct web_pairs headers = request->headers;
    const char *body = filled(session, request->body != NULL ? request->body : "",
                              web_matches(web_get(&headers, "content-type"), "*urlencoded*"));
    if (*web_get(&headers, "host") == '\0') {
        (void)web_set(&headers, "Host", session->host != NULL ? session->host : "localhost");
    }
    const char *cookies = web_cookies(session, web_get(&headers, "cookie"), target);
    (void)web_set(&headers, "Cookie", *cookies != '\0' ? cookies : NULL);
    if (*web_get(&headers, "content-type") == '\0') {
        (void)web_set(&headers, "Content-Type", NULL);
    }
    struct text out;
    text_init(&out);
    text_printf(&out, "%s %s HTTP/1.1\r\nConnection: close\r\n",
                request->method != NULL ? request->method : "GET", target);
    for (uint32_t i = 0; i < headers.count; i++) {
        text_printf(&out, "%s: %s\r\n", headers.names[i],
                    filled(session, headers.values[i], false));
    }
    if (request->body != NULL || request->method != NULL) {
        text_printf(&out, "Content-Length: %zu\r\n", strlen(body));
    }
    text_printf(&out, "\r\n%s", body);
    return text_finish(&out, session->arena);
}

/* On a node that serves HTTPS, any name may be its own. `url` begins with "https://". */
static bool is_same_page(const struct web_session *session, const struct web_request *request,
                         const char *url, const char *target)
{
    const char *host = web_get(&request->headers, "host");
    host = *host != '\0' ? host : session->host != NULL ? session->host : "localhost";
    const char *named = url + strlen("https://");
    const size_t length = strcspn(host, ":");
    bool is_own = strcspn(named, ":/?#") == length && strncasecmp(named, host, length) == 0;
    for (uint32_t i = 0; session->node != NULL && i < session->node->port_count; i++) {
        is_own |= session->node->ports[i] == SPEC_HTTP_TLS_PORT;
    }
    return is_own && strcmp(web_path_of(url), target) == 0;
}

struct web_response web_send(struct web_session *session, const struct web_request *request)
{
    struct survey_visit *visit = session->visit;
    const char *target = filled(session, request->path, request->path[0] == '/');
    const struct survey_reply reply =
        visit->send(visit, session->node, session->port, session->uses_tls,
                    message_of(session, request, target));
    struct web_response response = parse(&reply, session->arena);
    const char *location =
        response.status / 100 == 3 ? web_header(session->arena, &response, "location") : "";
    if (!session->uses_tls && web_matches(location, "https://*") &&
        spec_http_is_upgrade(response.status, is_same_page(session, request, location, target))) {
        response.upgrade = location;
        response.status = 0;
    }
    struct text cookies = cookies_of(session);
    capture_cookies(&cookies, &(struct capture_response){.headers = response.headers},
                    cookies_request_of(session, target));
    session->cookies = text_finish(&cookies, session->arena);
    /* Some servers exit at a request that they do not expect. */
    visit->wait(visit, reply.has_ended_node ? RESTART_NS : PAUSE_NS);
    if (request->capture != NULL) {
        (void)web_set(&session->values, request->capture,
                      web_capture(session, &response, request->source));
    }
    return response;
}

static void put_value(struct outline *item, const char *key, const char *value, bool is_text)
{
    if (value != NULL) {
        outline_put(item, key, is_text ? outline_quote(item->arena, value) : value, NULL);
    }
}

struct outline *web_put(const struct web_request *request, struct outline *list)
{
    struct outline *item = outline_item(list);
    put_value(item, "operation", request->operation, false);
    put_value(item, "method", request->method, true);
    put_value(item, "path", request->path, true);
    for (uint32_t i = 0; i < request->headers.count; i++) {
        put_value(outline_at(item, "headers"),
                  outline_quote(list->arena, request->headers.names[i]), request->headers.values[i],
                  true);
    }
    /* A proxy would keep a lasting connection on one healthy server, and hide the others. */
    put_value(outline_at(item, "headers"), "Connection", "close", false);
    put_value(item, "body", request->body, true);
    put_value(outline_at(item, "capture"), request->capture, request->source, true);
    put_value(item, "contains", request->contains, true);
    put_value(item, "pages", request->pages, false);
    put_value(item, "unknownId", request->unknown_id, false);
    put_value(item, "afterRestartOf", request->restarted, false);
    put_value(item, "success", request->success, false);
    return item;
}
