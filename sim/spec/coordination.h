/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Decodes the responses to the steps of the workloads `watch` and `lock` (squall.h). Clients and
 * checkers share this code, so that they agree on which responses are valid. */
#ifndef SQUALL_SPEC_COORDINATION_H
#define SQUALL_SPEC_COORDINATION_H

#include "sim/spec/workload.h"
#include "squall_check.h"

static inline bool spec_is_coordination(const struct sq_operation *operation)
{
    return operation->step_count > 0 && spec_step_is_coordination(operation->steps[0].kind);
}

/* An unrenewed lease must have ended after twice its TTL plus this time. Stores look for expired
 * leases only periodically, etcd every 500 ms. */
#define SPEC_LEASE_SLACK_NS INT64_C(1000000000)
/* The locks from this key on test expiry. Each belongs to one client, which sends one request at a
 * time and never writes to the lock's resource. */
#define SPEC_EXPIRY_LOCKS (UINT64_C(1) << 30)

static inline struct sq_watch_event spec_event_at(const uint64_t *results, uint64_t index)
{
    const uint64_t *words = results + index * SQ_WATCH_EVENT_WORDS;
    return (struct sq_watch_event){words[0], words[1], words[2], words[3]};
}

/* The number of events in the valid response to a poll. */
static inline uint64_t spec_event_count(const struct sq_operation *poll)
{
    return poll->words[0] / SQ_WATCH_EVENT_WORDS;
}

static inline bool spec_results_fit(uint32_t kind, const uint64_t *results, uint64_t count)
{
    switch (kind) {
    case SQ_STEP_PUT:
    case SQ_STEP_WATCH:
    case SQ_STEP_GRANT:
    case SQ_STEP_LOCK:
    case SQ_STEP_SWAP:
        return count == 1;
    case SQ_STEP_DELETE:
        return count == 2;
    case SQ_STEP_GET:
        return count == 3;
    case SQ_STEP_POLL:
        for (uint64_t i = 0; i < count / SQ_WATCH_EVENT_WORDS; i++) {
            const struct sq_watch_event event = spec_event_at(results, i);
            if (event.kind < SQ_EVENT_PUT || event.kind > SQ_EVENT_COMPACTED) {
                return false;
            }
        }
        return count % SQ_WATCH_EVENT_WORDS == 0;
    default:
        return true;
    }
}

/* Did the operation succeed, with the results that each of its steps must have? */
static inline bool spec_has_results(const struct sq_operation *operation)
{
    uint64_t at = 0;
    for (uint32_t i = 0; i < operation->step_count; i++) {
        if (at >= operation->word_count || operation->words[at] >= operation->word_count - at ||
            !spec_results_fit(operation->steps[i].kind, operation->words + at + 1,
                              operation->words[at])) {
            return false;
        }
        at += 1 + operation->words[at];
    }
    return operation->outcome == SQ_OUTCOME_OK && at == operation->word_count;
}

/* The results of a step of such an operation. */
static inline const uint64_t *spec_results(const struct sq_operation *operation, uint32_t step)
{
    const uint64_t *words = operation->words;
    for (uint32_t i = 0; i < step; i++) {
        words += 1 + words[0];
    }
    return words + 1;
}

/* Did this step of such an operation change its key? */
static inline bool spec_has_changed(const struct sq_operation *operation, uint32_t step)
{
    const uint32_t kind = operation->steps[step].kind;
    return kind == SQ_STEP_PUT || (kind == SQ_STEP_DELETE && spec_results(operation, step)[1] != 0);
}

#endif
