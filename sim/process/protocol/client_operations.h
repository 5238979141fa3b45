/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The lines of `protocol: client`: writes a request as JSON, and reads the results from the
 * response. docs/reference/clients.md defines the operations. */
#ifndef SQUALL_PROCESS_PROTOCOL_CLIENT_OPERATIONS_H
#define SQUALL_PROCESS_PROTOCOL_CLIENT_OPERATIONS_H

#include "squall.h"

struct client_request {
    const struct client_operation *operation;
    uint64_t session;
    uint64_t pin;     /* requests with the same pin go to the same copy; 0: any copy will do */
    bool is_plain;    /* a read or an update, not a list of steps */
    const char *node; /* the member whose own copy it reads; NULL: the client chooses */
    uint32_t step_count;
    struct sq_step steps[SQ_STEPS_MAX];
};

/* The reply to a request (squall.h). `words` comes from env->mem. */
struct client_results {
    struct sq_env *env;
    uint64_t *words;
    size_t count;
    size_t capacity;
    const char *node; /* that of the request */
};

/* False: the protocol has no such operation. */
bool client_request_decode(struct sq_env *env, const struct sq_request *from,
                           struct client_request *request);
/* Returns the request without a newline. The caller frees it with env->mem. */
char *client_request_write(struct sq_env *env, const struct client_request *request, uint64_t id);
/* Replaces the results with those of an `ok` response, which must be valid JSON. Returns NULL, or
 * what is wrong with the response. */
const char *client_response_read(const struct client_request *request, const char *response,
                                 struct client_results *results);

#endif
