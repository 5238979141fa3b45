/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Examines the body of an HTTP response while it arrives, and keeps only its start. It decides the
 * keys `contains`, `minSize` and `maxSize` of a request, and describes the response for people. */
#ifndef SQUALL_PROCESS_PROTOCOL_HTTP_CONTENT_H
#define SQUALL_PROCESS_PROTOCOL_HTTP_CONTENT_H

#include "sim/process/protocol/http.h"

#define HTTP_CONTENT_START_SIZE 2048 /* of a body, in which a page's title is looked for */
#define HTTP_CONTENT_TEXT_SIZE  256

/* A zeroed struct is valid. Its buffers are reused for the next response. */
struct http_content {
    struct http_buffer texts;  /* those that are still missing, each followed by a NUL */
    struct http_buffer window; /* the end of the body so far, where a text may have begun */
    uint64_t size;
    char end[16]; /* the latest bytes, aligned to the right */
};

/* Starts a response. The caller then appends the required texts to `texts`. */
void http_content_begin(struct http_content *content);
void http_content_add(struct sq_env *env, struct http_content *content, const char *data,
                      size_t size);
/* The first required text that the body has not contained so far, or NULL. */
const char *http_content_missing(const struct http_content *content);
/* Writes "status=N size=N [failed=KEY] [type=TYPE] [location=URL] [end=</html>] [title=TEXT |
 * body=TEXT]" in printable ASCII. Only the last value can have spaces. `start` is the start of the
 * body. `failed` is NULL, or the check that the body fails, usually a key of the request. */
void http_content_describe(const struct http_content *content, const struct http_call *call,
                           const char *start, const char *failed,
                           char text[HTTP_CONTENT_TEXT_SIZE]);

#endif
