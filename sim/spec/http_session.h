/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The parts of an HTTP load that depend on earlier responses: its login, captures and records.
 *
 * An insert is a write of a key that is never written again, and a find is a read of such a key. */
#ifndef SQUALL_SPEC_HTTP_SESSION_H
#define SQUALL_SPEC_HTTP_SESSION_H

#include "sim/spec/http.h"

/* A record's key and value are these numbers plus its ordinal. Each has 9 digits, so it fits any
 * integer column, and hardly occurs elsewhere in a page. */
#define SPEC_RECORD_KEYS   UINT64_C(600000000)
#define SPEC_RECORD_VALUES UINT64_C(700000000)
#define SPEC_RECORDS_MAX   UINT64_C(100000000)

#define SPEC_CAPTURE_LETTERS "abcdefghijklmnopqrstuvwxyz0123456789_"

enum spec_capture_source {
    SPEC_CAPTURE_JSON,
    SPEC_CAPTURE_HEADER,
    SPEC_CAPTURE_COOKIE,
    SPEC_CAPTURE_INPUT,
    SPEC_CAPTURE_LINK,
    SPEC_CAPTURE_AFTER,
};

struct spec_http_capture {
    const char *name; /* of its placeholder */
    enum spec_capture_source source;
    const char *selector;
};

/* What a find returns. */
enum spec_find {
    SPEC_FIND_RECORD,
    SPEC_FIND_LIST,
    SPEC_FIND_NUMBERED, /* one page of a list, by its number or offset */
    SPEC_FIND_CURSOR,   /* one page, with the {page} of the next */
    SPEC_FIND_LINKED,   /* one page, with the URL of the next */
};

struct spec_http_session {
    const struct spec_http_request *login;
    uint32_t login_count;
    /* Entries of the load's `requests`. Both are NULL if it has no records. */
    const struct spec_http_request *insert;
    const struct spec_http_request *find;
    enum spec_find shape;
    uint64_t page_first;
    uint64_t page_step;
    struct spec_http_capture next_page;
    /* The text of a response for an unknown id. "": only its status tells. NULL: a record counts as
     * found only with its value. */
    const char *unknown_id;
    const char *const *restarted; /* the services that restart before the final reads */
    uint32_t restarted_count;
};

static inline uint64_t spec_record_value(uint64_t key)
{
    return key - SPEC_RECORD_KEYS + SPEC_RECORD_VALUES;
}

/* The length of NAME if the text starts with "{NAME}", and otherwise 0. */
static inline size_t spec_placeholder_length(const char *text)
{
    const size_t length = *text == '{' ? strspn(text + 1, SPEC_CAPTURE_LETTERS) : 0;
    return length > 0 && text[length + 1] == '}' ? length : 0;
}

static inline bool spec_is_placeholder(const char *text, const char *name)
{
    return spec_placeholder_length(text) == strlen(name) &&
           strncmp(text + 1, name, strlen(name)) == 0;
}

static inline bool spec_http_mentions(const struct spec_http_request *request, const char *text)
{
    return strstr(request->path, text) != NULL || strstr(request->headers, text) != NULL ||
           (request->body != NULL && strstr(request->body, text) != NULL);
}

#endif
