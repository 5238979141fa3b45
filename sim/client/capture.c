/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/client/capture.h"

#include "sim/base/base.h"
#include "sim/base/json.h"
#include "sim/base/url.h"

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

static void add_unescaped(struct text *value, const char *at, const char *end)
{
    while (at < end) {
        char byte = *at++;
        if (byte == '&' && strncmp(at, "amp;", strlen("amp;")) == 0) {
            at += strlen("amp;");
        } else if (byte == '&' && *at == '#') {
            char *rest;
            const long code = at[1] == 'x' ? strtol(at + 2, &rest, 16) : strtol(at + 1, &rest, 10);
            if (*rest == ';' && code > 0 && code <= '~') {
                byte = (char)code;
                at = rest + 1;
            }
        }
        text_add_bytes(value, &byte, 1);
    }
}

bool capture_attribute(const char *at, const char *name, struct text *value)
{
    text_clear(value);
    while (*at != '\0' && *at != '>' && *at != '<') {
        const size_t length = strcspn(at, SPACE "=;<>");
        const bool is_wanted = length == strlen(name) && strncasecmp(at, name, length) == 0;
        at += length + strspn(at + length, SPACE ";");
        if (*at == '=') {
            at += 1 + strspn(at + 1, SPACE);
            const bool is_quoted = *at == '"' || *at == '\'';
            const char *start = at + is_quoted;
            at = start + strcspn(start, !is_quoted ? SPACE ",;>" : *at == '"' ? "\"" : "'");
            if (is_wanted) {
                add_unescaped(value, start, at);
                return true;
            }
            at += is_quoted && *at != '\0';
        }
    }
    return false;
}

/* True if the word is one of those in the attribute. */
static bool has_word(const char *tag, const char *attribute, const char *word)
{
    struct text words;
    bool is_found = false;
    text_init(&words);
    (void)capture_attribute(tag, attribute, &words);
    for (const char *at = text_of(&words); *at != '\0'; at += strspn(at, SPACE)) {
        const size_t length = strcspn(at, SPACE);
        is_found |= length == strlen(word) && strncmp(at, word, length) == 0;
        at += length;
    }
    text_release(&words);
    return is_found;
}

static void from_input(const char *body, const char *name, struct text *value)
{
    for (const char *at = strchr(body, '<'); at != NULL && value->length == 0;
         at = strchr(at, '<')) {
        if (has_word(++at, "name", name) && !capture_attribute(at, "value", value)) {
            (void)capture_attribute(at, "content", value);
        }
    }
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
                has_word(at + length + 1, "rel", relation)) {
                text_add_bytes(value, at, length);
            }
        }
    }
    text_release(&line);
    for (const char *at = strchr(response->body, '<'); at != NULL && value->length == 0;
         at = strchr(at, '<')) {
        if (has_word(++at, "rel", relation)) {
            (void)capture_attribute(at, "href", value);
        }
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
        from_input(response->body, capture->selector, value);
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
