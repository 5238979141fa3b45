/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The cookies of an HTTP client (RFC 6265, section 5). The client has one server, and stands for a
 * browser that reaches it under any name and through TLS. So `Domain` and `Secure` have no effect.
 *
 * A jar is a text, so that its owner can copy it. Any response is allowed. */
#ifndef SQUALL_SIM_COOKIES_H
#define SQUALL_SIM_COOKIES_H

#include "sim/base/text.h"

/* The request that gets or causes cookies. */
struct cookies_request {
    const char *target; /* its path, perhaps with a query. NULL: any */
    int64_t now_s;      /* since 1970 */
};

/* Applies the value of one Set-Cookie header. */
void cookies_store(struct text *jar, const char *line, struct cookies_request request);
/* Appends the value of the Cookie header. `written` has the request's own cookies, which the
 * server's replace if they have the same name. */
void cookies_add_header(struct text *out, const char *jar, const char *written,
                        struct cookies_request request);
/* Appends the value of the newest cookie with this name, for any path. */
void cookies_add_value(struct text *out, const char *jar, const char *name);

#endif
