/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A holder is careful: it writes only right after it has acquired the lock or renewed its lease.
 * Some holders pause between the renewal and the write, like a process in a long garbage
 * collection (Kleppmann, "How to do distributed locking", 2016). Only a fencing token stops that
 * write. */
#include "sim/client/contenders.h"

#include "sim/base/base.h"
#include "sim/base/time.h"
#include "sim/base/units.h"
#include "sim/spec/coordination.h"

#include <stdlib.h>

#define SWAPS_MIN      2 /* another holder can only be seen between two writes */
#define PAUSE_TTLS     2
#define TTL_MS_MAX     (INT64_MAX / NS_PER_MS / PAUSE_TTLS)
#define EXPIRY_TESTERS 4
#define LOAD_LOCK_BITS 20 /* in the key of a tester's lock, below its load */

struct contender {
    uint32_t next; /* the kind of its next step; 0: it needs a lease */
    uint32_t swaps;
    uint64_t lease;
    uint64_t idle_lease; /* of a tester: its previous lease, which must have ended; 0: none */
    uint64_t key;
    uint64_t token;
    int64_t ttl_ns;     /* granted time to live */
    int64_t release_ns; /* when a holder releases the lock */
    int64_t resume_ns;  /* the end of its pause */
    bool is_busy;
    bool is_holder;
    bool will_pause;
};

struct contenders {
    struct workload *workload;
    const struct spec_lock *spec;
    uint32_t count; /* with the testers of expiry, which come last */
    uint32_t turn;
    int64_t next_test_ns; /* no tester starts with a new lock before then */
    uint32_t test_count;
    struct contender items[];
};

struct contenders *contenders_new(struct workload *workload)
{
    const struct spec_lock *spec = &workload->spec->lock;
    ASSERT(spec->contender_count > 0);
    const uint32_t count = spec->contender_count + EXPIRY_TESTERS;
    struct contenders *contenders =
        calloc(1, sizeof(*contenders) + count * sizeof(struct contender));
    if (contenders == NULL) {
        machine_refused("out of memory (%u contenders of a load)", spec->contender_count);
    }
    contenders->workload = workload;
    contenders->spec = spec;
    contenders->count = count;
    return contenders;
}

void contenders_free(struct contenders *contenders)
{
    free(contenders);
}

static void begin(struct contenders *contenders, struct contender *contender,
                  struct workload_source *source)
{
    *contender = (struct contender){.next = SQ_STEP_GRANT,
                                    .lease = workload_new_value(contenders->workload)};
    contender->key = keys_draw(&contenders->workload->law, &source->keys);
    contender->will_pause = rng_chance(&source->kinds, contenders->spec->pause_proportion);
}

static int64_t expiry_limit_ns(int64_t ttl_ns)
{
    return time_add(time_add(ttl_ns, ttl_ns), SPEC_LEASE_SLACK_NS);
}

/* A tester that holds its lock keeps it for the next test. */
static void begin_test(struct contenders *contenders, struct contender *tester, int64_t now_ns)
{
    const uint64_t number = (uint64_t)contenders->workload->load << LOAD_LOCK_BITS;
    const struct contender before = *tester;
    *tester = (struct contender){.next = SQ_STEP_GRANT,
                                 .lease = workload_new_value(contenders->workload)};
    if (before.is_holder) {
        tester->key = before.key;
        tester->idle_lease = before.lease;
        return;
    }
    tester->key = SPEC_EXPIRY_LOCKS + (number + contenders->test_count++) % SPEC_EXPIRY_LOCKS;
    contenders->next_test_ns =
        time_add(now_ns, expiry_limit_ns(contenders->spec->ttl_ns) / EXPIRY_TESTERS);
}

bool contenders_draw(struct contenders *contenders, struct workload_source *source, int64_t now_ns,
                     struct workload_call *call)
{
    const struct spec_lock *spec = contenders->spec;
    for (uint32_t i = 0; i < contenders->count; i++) {
        const uint32_t actor = contenders->turn;
        struct contender *contender = &contenders->items[actor];
        contenders->turn = (actor + 1) % contenders->count;
        const bool is_new_test = actor >= spec->contender_count && contender->next == 0;
        if (contender->is_busy || now_ns < contender->resume_ns ||
            (is_new_test && !contender->is_holder && now_ns < contenders->next_test_ns)) {
            continue;
        }
        if (is_new_test) {
            begin_test(contenders, contender, now_ns);
        } else if (contender->next == 0) {
            begin(contenders, contender, source);
        }
        struct sq_step *step = workload_add_step(call, contender->next, contender->key);
        const bool is_idle = step->kind == SQ_STEP_RENEW && contender->idle_lease != 0;
        step->value = is_idle ? contender->idle_lease : contender->lease;
        if (step->kind == SQ_STEP_GRANT) {
            step->other = (uint64_t)((spec->ttl_ns + NS_PER_MS - 1) / NS_PER_MS);
        } else if (step->kind == SQ_STEP_SWAP && spec->is_fenced) {
            step->other = contender->token;
        }
        contender->is_busy = true;
        call->actor = actor;
        return true;
    }
    return false;
}

static uint32_t after_grant(struct contender *contender, const struct sq_operation *operation)
{
    /* A late attempt could create the lease again after it has expired. */
    if (!spec_has_results(operation) || operation->attempts > 1) {
        return 0;
    }
    const uint64_t ttl_ms = spec_results(operation, 0)[0];
    contender->ttl_ns = (ttl_ms < TTL_MS_MAX ? (int64_t)ttl_ms : TTL_MS_MAX) * NS_PER_MS;
    return SQ_STEP_LOCK;
}

static uint32_t after_renewal(struct contender *contender, const struct sq_operation *operation)
{
    if (operation->status == SQ_E_PRECONDITION) {
        return SQ_STEP_REVOKE;
    }
    if (operation->outcome != SQ_OUTCOME_OK) {
        const bool is_late = contender->is_holder && operation->completed >= contender->release_ns;
        return is_late ? SQ_STEP_REVOKE : SQ_STEP_RENEW;
    }
    if (contender->is_holder && contender->will_pause) {
        contender->will_pause = false;
        contender->resume_ns = time_add(operation->completed, PAUSE_TTLS * contender->ttl_ns);
    }
    return contender->is_holder ? SQ_STEP_SWAP : SQ_STEP_LOCK;
}

static uint32_t next_step(const struct spec_lock *spec, struct contender *contender,
                          const struct sq_operation *operation)
{
    switch (contender->next) {
    case SQ_STEP_GRANT:
        return after_grant(contender, operation);
    case SQ_STEP_RENEW:
        return after_renewal(contender, operation);
    case SQ_STEP_LOCK:
        if (!spec_has_results(operation)) {
            return SQ_STEP_RENEW;
        }
        contender->is_holder = true;
        contender->token = spec_results(operation, 0)[0];
        contender->release_ns = time_add(operation->completed, spec->hold_ns);
        return SQ_STEP_SWAP;
    case SQ_STEP_SWAP:
        contender->swaps++;
        return operation->status == SQ_E_PRECONDITION ||
                       (contender->swaps >= SWAPS_MIN &&
                        operation->completed >= contender->release_ns)
                   ? SQ_STEP_REVOKE
                   : SQ_STEP_RENEW;
    default: /* if the revocation has failed, the lease expires */
        return 0;
    }
}

/* No request is repeated, because a failed one may still arrive. */
static uint32_t next_test_step(struct contender *tester, const struct sq_operation *operation)
{
    if (tester->next == SQ_STEP_GRANT) {
        const uint32_t next = after_grant(tester, operation);
        tester->release_ns = time_add(operation->completed, expiry_limit_ns(tester->ttl_ns));
        return next;
    }
    if (tester->next == SQ_STEP_LOCK) {
        tester->is_holder = spec_has_results(operation) && operation->attempts == 1;
        if (tester->idle_lease != 0) {
            return SQ_STEP_RENEW;
        }
    }
    tester->resume_ns = tester->is_holder ? tester->release_ns : 0;
    return 0;
}

void contenders_complete(struct contenders *contenders, uint32_t actor,
                         const struct sq_operation *operation)
{
    struct contender *contender = &contenders->items[actor];
    ASSERT(contender->is_busy);
    contender->is_busy = false;
    contender->next = actor < contenders->spec->contender_count
                          ? next_step(contenders->spec, contender, operation)
                          : next_test_step(contender, operation);
}
