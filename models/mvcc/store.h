/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The state machine of the model `mvcc`: revisioned keys, watches, leases and locks in memory. It
 * implements the steps as squall.h defines them, and does no I/O. */
#ifndef SQUALL_MODELS_MVCC_STORE_H
#define SQUALL_MODELS_MVCC_STORE_H

#include "squall.h"

#define MVCC_POLL_EVENTS_MAX 256
#define MVCC_WORDS_MAX       (4 + (MVCC_POLL_EVENTS_MAX + SQ_STEPS_MAX + 2) * SQ_WATCH_EVENT_WORDS)

/* A response on the wire: the number of words that follow, and then those words. */
struct mvcc_response {
    uint64_t count;
    uint64_t words[MVCC_WORDS_MAX];
};

struct mvcc_store;

struct mvcc_store *mvcc_store_new(struct sq_env *env);
/* Are the steps a request that squall.h allows? */
bool mvcc_is_valid(const struct sq_step *steps, uint32_t count);
/* Must the request be logged? Running the logged requests again restores the durable state. */
bool mvcc_is_durable(const struct sq_step *steps, uint32_t count);
/* Runs a valid request. */
enum sq_status mvcc_run(struct mvcc_store *store, const struct sq_step *steps, uint32_t count,
                        struct mvcc_response *response);
/* Ends recovery. Each lease starts its TTL again, because renewals are not logged. */
void mvcc_resume(struct mvcc_store *store);
/* The ID of a lease that has expired, or 0. It stays valid until it is revoked. */
uint64_t mvcc_find_expired(const struct mvcc_store *store);

#endif
