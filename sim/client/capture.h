/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Takes values out of an HTTP response, and keeps cookies. Any response is allowed. */
#ifndef SQUALL_SIM_CAPTURE_H
#define SQUALL_SIM_CAPTURE_H

#include "sim/base/text.h"
#include "sim/client/cookies.h"
#include "sim/spec/http_session.h"

#define CAPTURE_WORD SPEC_CAPTURE_LETTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZ-"

struct capture_response {
    uint32_t status;
    const char *headers; /* lines of the form "name:value" */
    const char *body;    /* followed by a NUL */
    size_t size;
    bool is_expected; /* it has passed the request's checks of status and content */
};

/* Sets `value` to the next header of this name, and moves `*headers` past it. False: none. */
bool capture_header(const char **headers, const char *name, struct text *value);
/* The value at a path such as "items.0.price" in valid JSON, or NULL. */
const char *capture_json_at(const char *json, const char *path);
/* False: the value is absent, empty, too long, or has a control character. */
bool capture_value(const struct spec_http_capture *capture, const struct capture_response *response,
                   const struct text *cookies, struct text *value);
/* Applies the Set-Cookie headers to a jar. */
void capture_cookies(struct text *jar, const struct capture_response *response,
                     struct cookies_request request);

#endif
