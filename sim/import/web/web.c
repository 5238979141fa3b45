/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A response is complete when it gets here, so it is split in one pass. */
#include "sim/import/web/web.h"

#include "sim/base/json_writer.h"
#include "sim/base/order.h"
#include "sim/base/units.h"
#include "sim/client/capture.h"

#include <ctype.h>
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
    for (const unsigned char *at = (const unsigned char *)text; *at != '\0'; at++) {
        text_printf(&out, isalnum(*at) || strchr("-._~", *at) != NULL ? "%c" : "%%%02X", *at);
    }
    return text_finish(&out, arena);
}

const char *web_decode(struct arena *arena, const char *text)
{
    char *plain = arena_alloc(arena, strlen(text) + 1);
    for (char *out = plain; *text != '\0'; out++, text++) {
        *out = (char)(*text == '+' ? ' ' : *text);
        if (*text == '%' && isxdigit((unsigned char)text[1]) && isxdigit((unsigned char)text[2])) {
            *out = (char)strtol((const char[]){text[1], text[2], '\0'}, NULL, 16);
            text += 2;
        }
    }
    return plain;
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

static void join_chunks(struct web_response *response, struct arena *arena)
{
    const char *end = response->body + response->size;
    char *joined = arena_alloc(arena, response->size + 1);
    response->size = 0;
    for (const char *at = response->body; at < end && strchr(at, '\n') != NULL;) {
        const char *data = strchr(at, '\n') + 1;
        const size_t size = min_u64(strtoull(at, NULL, 16), (uint64_t)(end - data));
        memcpy(joined + response->size, data, size);
        response->size += size;
        at = size > 0 ? data + size + strspn(data + size, "\r\n") : end;
    }
    response->body = joined;
}

static struct web_response parse(const struct survey_reply *reply, struct arena *arena)
{
    struct web_response response = {.headers = "", .body = reply->data, .reached = reply->reached};
    while (response.status < 200 && web_matches(response.body, "http/1.? ???*")) {
        response.status = (uint32_t)strtoul(response.body + strlen("HTTP/1.1 "), NULL, 10);
        struct text line;
        struct text headers;
        text_init(&line);
        text_init(&headers);
        while (text_next_line(&response.body, &line) && strcspn(text_of(&line), "\r") > 0) {
            text_printf(&headers, "%.*s\n", (int)strcspn(text_of(&line), "\r"), text_of(&line));
        }
        text_release(&line);
        response.headers = text_finish(&headers, arena);
    }
    response.size = reply->size - (size_t)(response.body - reply->data);
    if (web_matches(web_header(arena, &response, "transfer-encoding"), "chunked")) {
        join_chunks(&response, arena);
    }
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
    capture_add_target(&path, url, base);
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

/* The server's cookies replace those of the same name in the request. */
static const char *merged_cookies(const struct web_session *session, const char *written)
{
    const char *pairs = arena_printf(session->arena, "%s;%s", written,
                                     session->cookies != NULL ? session->cookies : "");
    struct text all;
    text_init(&all);
    for (; *(pairs += strspn(pairs, "; ")) != '\0'; pairs += strcspn(pairs, ";")) {
        capture_set_cookie(&all, pairs);
    }
    pairs = text_finish(&all, session->arena);
    return *pairs != '\0' ? pairs : NULL;
}

static const char *message_of(const struct web_session *session, const struct web_request *request)
{
    struct web_pairs headers = request->headers;
    const char *body = filled(session, request->body != NULL ? request->body : "",
                              web_matches(web_get(&headers, "content-type"), "*urlencoded*"));
    if (*web_get(&headers, "host") == '\0') {
        (void)web_set(&headers, "Host", session->host != NULL ? session->host : "localhost");
    }
    (void)web_set(&headers, "Cookie", merged_cookies(session, web_get(&headers, "cookie")));
    struct text out;
    text_init(&out);
    text_printf(&out, "%s %s HTTP/1.1\r\nConnection: close\r\n",
                request->method != NULL ? request->method : "GET",
                filled(session, request->path, request->path[0] == '/'));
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

struct web_response web_send(struct web_session *session, const struct web_request *request)
{
    struct survey_visit *visit = session->visit;
    const struct survey_reply reply =
        visit->send(visit, session->node, session->port, message_of(session, request));
    const struct web_response response = parse(&reply, session->arena);
    struct text cookies = cookies_of(session);
    capture_cookies(&cookies, &(struct capture_response){.headers = response.headers});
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
    put_value(item, "success", request->success, false);
    return item;
}
