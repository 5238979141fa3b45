/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A text may span several pieces of the body, so the window keeps the end of the previous ones. */
#include "sim/process/protocol/http_content.h"

#include "sim/base/secrets.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

static const char *const page_ends[] = {"</html>", "</HTML>"};

void http_content_begin(struct http_content *content)
{
    content->texts.size = 0;
    content->window.size = 0;
    content->size = 0;
    memset(content->end, 0, sizeof(content->end));
}

void http_content_add(struct sq_env *env, struct http_content *content, const char *data,
                      size_t size)
{
    struct http_buffer *texts = &content->texts;
    struct http_buffer *window = &content->window;
    content->size += size;
    const size_t fresh = size < sizeof(content->end) ? size : sizeof(content->end);
    if (fresh > 0) {
        memmove(content->end, content->end + fresh, sizeof(content->end) - fresh);
        memcpy(content->end + sizeof(content->end) - fresh, data + size - fresh, fresh);
    }
    if (texts->size == 0 || size == 0) {
        return;
    }
    http_buffer_add(env, window, data, size);
    size_t kept = 0;
    size_t longest = 0;
    for (size_t at = 0; at < texts->size;) {
        const size_t length = strlen(texts->data + at);
        if (memmem(window->data, window->size, texts->data + at, length) == NULL) {
            memmove(texts->data + kept, texts->data + at, length + 1);
            kept += length + 1;
            longest = length > longest ? length : longest;
        }
        at += length + 1;
    }
    texts->size = kept;
    http_buffer_drop(window, window->size > longest ? window->size - longest : 0);
}

const char *http_content_missing(const struct http_content *content)
{
    return content->texts.size > 0 ? content->texts.data : NULL;
}

/* Appends " NAME=VALUE" unless the value is blank. White space is reduced to single spaces. */
static void add_field(char text[HTTP_CONTENT_TEXT_SIZE], const char *name, const char *value,
                      size_t size)
{
    size_t used = strlen(text);
    size_t at = strspn(value, " \t\r\n");
    if (at >= size || used + strlen(name) + 3 >= HTTP_CONTENT_TEXT_SIZE) {
        return;
    }
    used += (size_t)snprintf(text + used, HTTP_CONTENT_TEXT_SIZE - used, " %s=", name);
    for (; at < size && used + 1 < HTTP_CONTENT_TEXT_SIZE; at++) {
        const bool is_space = strchr(" \t\r\n", value[at]) != NULL;
        if (!is_space) {
            text[used++] = (char)(value[at] > ' ' && value[at] <= '~' ? value[at] : '.');
        } else if (text[used - 1] != ' ') {
            text[used++] = ' ';
        }
    }
    text[used - (text[used - 1] == ' ')] = '\0';
}

void http_content_describe(const struct http_content *content, const struct http_call *call,
                           const char *start, const char *failed, char text[HTTP_CONTENT_TEXT_SIZE])
{
    (void)snprintf(text, HTTP_CONTENT_TEXT_SIZE, "status=%" PRIu32 " size=%" PRIu64, call->status,
                   content->size);
    if (failed != NULL) {
        add_field(text, "failed", failed, strlen(failed));
    }
    add_field(text, "type", call->content_type, strcspn(call->content_type, "; \t"));
    add_field(text, "location", call->location, strcspn(call->location, " \t"));
    if (call->is_encoded) {
        return;
    }
    for (size_t i = 0; i < sizeof(page_ends) / sizeof(*page_ends) && call->status / 100 == 2; i++) {
        if (memmem(content->end, sizeof(content->end), page_ends[i], strlen(page_ends[i])) !=
            NULL) {
            add_field(text, "end", page_ends[i], strlen(page_ends[i]));
        }
    }
    const char *title = strstr(call->content_type, "html") ? strcasestr(start, "<title") : NULL;
    title = title != NULL ? strchr(title, '>') : NULL;
    if (title != NULL && title[1] != '<') {
        add_field(text, "title", title + 1, strcspn(title + 1, "<"));
    } else {
        start = secrets_mask(start); /* before the field cuts a value */
        add_field(text, "body", start, strlen(start));
    }
}
