/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads a redirect from a plain connection to HTTPS. The client follows it on the same node, with
 * the same method and body. */
#ifndef SQUALL_PROCESS_PROTOCOL_HTTP_UPGRADE_H
#define SQUALL_PROCESS_PROTOCOL_HTTP_UPGRADE_H

#include "sim/process/protocol/http.h"

#define HTTP_HOST_SIZE 256

struct http_upgrade {
    uint32_t status; /* 0: the response is no such redirect */
    uint32_t port;   /* 0: it leads to another page, and is not followed */
    char authority[sizeof((struct http_call){}.location)];
};

/* `path` and `host` are those of the request. `host` is NULL if the node serves HTTPS, so that any
 * name may be its own. */
struct http_upgrade http_upgrade_of(const struct http_call *call, const char *path,
                                    const char *host);
/* Appends the lines of the request's headers, with the new Host. */
void http_upgrade_add_headers(struct sq_env *env, const struct http_upgrade *upgrade,
                              const char *headers, struct http_buffer *message);
/* The name in the header Host of a request or its headers, without the port. It may be empty. */
const char *http_host_of(const char *message, char name[HTTP_HOST_SIZE]);

#endif
