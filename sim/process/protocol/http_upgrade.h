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

/* `path` is that of the request. */
struct http_upgrade http_upgrade_of(const struct http_call *call, const char *path);
/* Appends the lines of the request's headers, with the new Host. */
void http_upgrade_add_headers(struct sq_env *env, const struct http_upgrade *upgrade,
                              const char *headers, struct http_buffer *message);
/* The name in a request's header Host, without its port. It may be empty. */
const char *http_host_of(const char *message, char name[HTTP_HOST_SIZE]);

#endif
