/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Encodes an operation as a request to a store, and records the store's response in the history.
 * Loads and the audit both use it. */
#ifndef SQUALL_SIM_REQUEST_H
#define SQUALL_SIM_REQUEST_H

#include "sim/client/history.h"
#include "sim/client/stub.h"

#include <stddef.h>

/* The fields of a request that do not come from the operation. */
struct request_sender {
    uint64_t session;
    uint64_t sequence;
    uint32_t value_bytes;              /* value size of an update, or the size of an HTTP request */
    const struct spec_http_wire *http; /* NULL or zeroed: the operation is no HTTP request */
};

/* A buffer size that fits any request. */
size_t request_size_max(uint32_t value_bytes);
/* Writes the request; returns its size. */
size_t request_write(unsigned char *data, const struct sq_operation *operation,
                     const struct request_sender *sender);
/* Returns the group, among the policy's targets, that holds the request's keys. UINT32_MAX: no
 * single group holds them all. Data that is not a store request goes to the group of the key
 * `otherwise`. */
uint32_t request_group(const struct spec_client *policy, const void *data, size_t size,
                       uint64_t otherwise);
/* False if the request only reads, so that a repetition is harmless. */
bool request_changes(const void *data, size_t size);
/* Records the outcome and the response of the operation's finished call in the history. */
void request_complete(struct history *history, uint64_t id, const struct stub_result *result);

#endif
