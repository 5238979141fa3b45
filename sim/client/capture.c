/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/client/capture.h"

#include "sim/base/base.h"
#include "sim/base/json.h"
#include "sim/base/order.h"
#include "sim/base/url.h"
#include "sim/client/html.h"

#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#define VALUE_BYTES_MAX 16384

#define SPACE " \t\r\n"

bool capture_header(const char **headers, const char *name, struct text *value)
{
    const size_t length = strlen(name);
    text_clear(value);
    while (**headers != '\0') {
        const char *line = *headers;
        *headers += strcspn(line, "\n");
        *headers += **headers == '\n';
        if (strncasecmp(line, name, length) == 0 && line[length] == ':') {
            line += length + 1 + strspn(line + length + 1, " \t");
            text_add_bytes(value, line, strcspn(line, "\r\n"));
            return true;
        }
    }
    return false;
}

/* ------------------------------------------------------------------------------------- cookies */

void capture_cookies(struct text *jar, const struct capture_response *response,
                     struct cookies_request request)
{
    struct text line;
    text_init(&line);
    for (const char *rest = response->headers; capture_header(&rest, "set-cookie", &line);) {
        cookies_store(jar, text_of(&line), request);
    }
    text_release(&line);
}

/* Decodes the value, as a script does that copies it into a header. */
static void from_cookie(const struct text *jar, const char *name, struct text *value)
{
    struct text encoded;
    text_init(&encoded);
    cookies_add_value(&encoded, text_of(jar), name);
    url_add_decoded(value, text_of(&encoded));
    text_release(&encoded);
}

/* -------------------------------------------------------------------------------------- bodies */

const char *capture_json_at(const char *json, const char *path)
{
    while (json != NULL && *path != '\0') {
        char name[128];
        const size_t length = strcspn(path, ".");
        (void)snprintf(name, sizeof(name), "%.*s", (int)length, path);
        if (*json == '[' && strspn(name, "0123456789") == length) {
            json = json_first(json);
            for (long index = strtol(name, NULL, 10); json != NULL && index > 0; index--) {
                json = json_next(json);
            }
        } else {
            json = json_find(json, name);
        }
        path += length + (path[length] == '.');
    }
    return json;
}

static void from_json(const char *body, const char *path, struct text *value)
{
    body += strspn(body, SPACE);
    const char *json = json_is_valid(body) ? capture_json_at(body, path) : NULL;
    char *string = json != NULL ? json_string(json) : NULL;
    if (string != NULL) {
        text_add(value, string);
    } else if (json != NULL && strchr("-0123456789", *json) != NULL) {
        text_add_bytes(value, json, json_length(json));
    } else if (json == NULL && *path == '\0') { /* a token as plain text */
        text_add_bytes(value, body, strcspn(body, "\r\n"));
    }
    free(string);
}

static bool has_word(const char *words, size_t size, const char *word)
{
    for (const char *at = words; at < words + size; at += strspn(at, SPACE)) {
        const size_t length = min_u64(strcspn(at, SPACE), (size_t)(words + size - at));
        if (length == strlen(word) && strncmp(at, word, length) == 0) {
            return true;
        }
        at += length;
    }
    return false;
}

/* Finds the element whose first attribute has the word, and takes its second or third one. */
static void from_page(const char *body, const char *const attributes[3], const char *word,
                      struct text *value)
{
    GumboOutput *page = html_open(body);
    for (const GumboNode *at = page->root; at != NULL && value->length == 0; at = html_next(at)) {
        const char *words = html_attribute(at, attributes[0]);
        for (int i = 1; i < 3 && value->length == 0 && has_word(words, strlen(words), word); i++) {
            text_add(value, html_attribute(at, attributes[i]));
        }
    }
    html_close(page);
}

/* `at` follows the target of an entry in a Link header (RFC 8288, 3). */
static bool has_relation(const char *at, const char *relation)
{
    while (*(at += strspn(at, SPACE)) == ';') {
        at += strspn(at, SPACE ";");
        const size_t length = strcspn(at, SPACE "=;,");
        const bool is_relation = length == strlen("rel") && strncasecmp(at, "rel", length) == 0;
        at += length + strspn(at + length, SPACE "=");
        const char quote[] = {*at == '"' || *at == '\'' ? *at++ : '\0', '\0'};
        const size_t size = strcspn(at, *quote != '\0' ? quote : SPACE ",;");
        if (is_relation) {
            return has_word(at, size, relation);
        }
        at += size + (*quote != '\0' && at[size] != '\0');
    }
    return false;
}

static void from_link(const struct capture_response *response, const char *relation,
                      struct text *value)
{
    struct text line;
    text_init(&line);
    for (const char *rest = response->headers; capture_header(&rest, "link", &line);) {
        for (const char *at = strchr(text_of(&line), '<'); at != NULL; at = strchr(at, '<')) {
            const size_t length = strcspn(++at, ">");
            if (value->length == 0 && at[length] == '>' &&
                has_relation(at + length + 1, relation)) {
                text_add_bytes(value, at, length);
            }
        }
    }
    text_release(&line);
    if (value->length == 0) {
        from_page(response->body, (const char *[]){"rel", "href", "href"}, relation, value);
    }
}

static void from_text(const char *body, const char *prefix, struct text *value)
{
    const char *at = strstr(body, prefix);
    if (at != NULL) {
        at += strlen(prefix);
        text_add_bytes(value, at, strspn(at, CAPTURE_WORD));
    }
}

bool capture_value(const struct spec_http_capture *capture, const struct capture_response *response,
                   const struct text *cookies, struct text *value)
{
    const char *headers = response->headers;
    text_clear(value);
    switch (capture->source) {
    case SPEC_CAPTURE_JSON:
        from_json(response->body, capture->selector, value);
        break;
    case SPEC_CAPTURE_HEADER:
        (void)capture_header(&headers, capture->selector, value);
        break;
    case SPEC_CAPTURE_COOKIE:
        from_cookie(cookies, capture->selector, value);
        break;
    case SPEC_CAPTURE_INPUT:
        from_page(response->body, (const char *[]){"name", "value", "content"}, capture->selector,
                  value);
        break;
    case SPEC_CAPTURE_AFTER:
        from_text(response->body, capture->selector, value);
        break;
    case SPEC_CAPTURE_LINK:
        from_link(response, capture->selector, value);
        break;
    }
    for (size_t i = 0; i < value->length; i++) {
        if ((unsigned char)value->data[i] < ' ') {
            return false;
        }
    }
    return value->length > 0 && value->length <= VALUE_BYTES_MAX;
}
