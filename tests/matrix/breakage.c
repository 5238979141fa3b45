/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The store's own state is never touched, so this works for any store. To forget, requests move to
 * an unused range of keys. The stale replica is a second range of keys that gets a copy of each
 * write for a while. Unique IDs have no key, so their responses are patched instead. */
#include "breakage.h"

#define MS             INT64_C(1000000)
#define KEY_RANGE      (UINT64_C(1) << 16)
#define CONSTANT_VALUE 987654321
#define FORGET_PERIOD  (100 * MS)
#define TTL_FACTOR     1000
#define DROP_PERIOD    3
#define REPLICA_LAG    (300 * MS)
#define FLAPPING       (400 * MS) /* for this long every third read is still fresh */

/* Of the workloads watch and lock, only put, delete and swap count as writes. */
#define COORDINATION_READS                                                                         \
    (1U << SQ_STEP_GET | 1U << SQ_STEP_WATCH | 1U << SQ_STEP_POLL | 1U << SQ_STEP_PROGRESS |       \
     1U << SQ_STEP_CANCEL | 1U << SQ_STEP_RENEW)
#define COORDINATION_OTHERS                                                                        \
    (1U << SQ_STEP_COMPACT | 1U << SQ_STEP_GRANT | 1U << SQ_STEP_REVOKE | 1U << SQ_STEP_LOCK)

/* Moves a step to another range of keys. A lease moves with its lock. */
static void move(struct sq_step *step, uint64_t offset)
{
    step->key += step->key != SQ_KEY_ALL ? offset : 0;
    step->value +=
        (SQ_LEASE_STEPS >> step->kind & 1) != 0 && step->kind != SQ_STEP_SWAP ? offset : 0;
}

/* Taking the head of a queue and generating an ID are both reads and writes. */
static bool is_read(const struct sq_step *step)
{
    return step->kind == SQ_STEP_READ || step->kind == SQ_STEP_LIST || step->kind == SQ_STEP_ID ||
           (step->kind == SQ_STEP_TAKE && step->value == 0) ||
           (COORDINATION_READS >> step->kind & 1) != 0;
}

static bool is_write(const struct sq_step *step)
{
    return step->kind != SQ_STEP_READ && step->kind != SQ_STEP_LIST &&
           ((COORDINATION_READS | COORDINATION_OTHERS) >> step->kind & 1) == 0;
}

/* The steps that change a key, moved by `offset` keys. */
static struct transaction writes_of(const struct transaction *request, uint64_t offset)
{
    struct transaction writes = {.count = 0};
    for (uint32_t i = 0; i < request->count; i++) {
        if (is_write(&request->steps[i]) && request->steps[i].kind != SQ_STEP_ID) {
            writes.steps[writes.count] = request->steps[i];
            writes.steps[writes.count++].key += offset;
        }
    }
    return writes;
}

static void forget(struct breakage *breakage, sq_time now, struct breakage_plan *plan)
{
    const uint64_t epoch = 1 + (breakage->onset == 0 ? (uint64_t)(now / FORGET_PERIOD) : 0);
    if (epoch != breakage->epoch) {
        breakage->epoch = epoch;
        breakage->last_id = 0;
    }
    for (uint32_t i = 0; i < plan->request.count; i++) {
        struct sq_step *step = &plan->request.steps[i];
        move(step, epoch * KEY_RANGE);
        plan->patches[i] = step->kind == SQ_STEP_ID ? PATCH_NEXT_ID : PATCH_NONE;
    }
}

/* Turns a write into a read, whose results are patched to look like those of the write. A write
 * that returns a revision or an old value goes to an unused key instead. */
static enum breakage_patch drop(struct sq_step *step)
{
    const uint32_t kind = step->kind;
    if (kind == SQ_STEP_ID) {
        return PATCH_SAME_ID;
    }
    if (kind == SQ_STEP_PUT || kind == SQ_STEP_DELETE || kind == SQ_STEP_SWAP) {
        *step = (struct sq_step){.kind = kind, .key = KEY_RANGE, .value = step->value};
        return PATCH_NONE;
    }
    const bool is_list = kind == SQ_STEP_APPEND || kind == SQ_STEP_INCLUDE || kind == SQ_STEP_TAKE;
    *step = (struct sq_step){.kind = is_list ? SQ_STEP_LIST : SQ_STEP_READ, .key = step->key};
    return kind == SQ_STEP_APPEND ? PATCH_LENGTH : PATCH_EMPTY;
}

static void repeat(struct breakage *breakage, struct breakage_plan *plan)
{
    const struct transaction writes = writes_of(&plan->request, 0);
    if (writes.count > 0) {
        struct transaction *oldest = &breakage->recent[breakage->writes++ % BREAKAGE_REPLAY_DELAY];
        plan->extra = *oldest;
        *oldest = writes;
    }
}

static enum breakage_patch break_step(struct breakage *breakage, sq_time now, struct sq_step *step)
{
    switch (breakage->kind) {
    case BREAKAGE_CONSTANT:
        if ((COORDINATION_READS >> step->kind & 1) != 0) {
            return PATCH_VALUES;
        }
        return is_read(step) || step->kind == SQ_STEP_SWAP ? PATCH_CONSTANT : PATCH_NONE;
    case BREAKAGE_OTHER_KEY:
        step->key ^= (is_read(step) && step->key != SQ_KEY_ALL) || step->kind == SQ_STEP_SWAP;
        return PATCH_NONE;
    case BREAKAGE_DROPS_WRITES:
        if (step->kind == SQ_STEP_TAKE || !is_write(step)) {
            return PATCH_NONE;
        }
        return breakage->writes_by_key[step->key % BREAKAGE_KEY_SLOTS]++ % DROP_PERIOD == 1
                   ? drop(step)
                   : PATCH_NONE;
    case BREAKAGE_STALE:
        if (!is_read(step) || (++breakage->reads % 3 == 0 && now < breakage->onset + FLAPPING)) {
            return PATCH_NONE;
        }
        move(step, KEY_RANGE);
        return step->kind == SQ_STEP_ID ? PATCH_SAME_ID : PATCH_NONE;
    case BREAKAGE_KEEPS_LEASES:
        step->other *= step->kind == SQ_STEP_GRANT ? TTL_FACTOR : 1;
        return step->kind == SQ_STEP_GRANT ? PATCH_TTL : PATCH_NONE;
    default:
        return PATCH_NONE;
    }
}

static struct breakage_plan respond(enum sq_status status)
{
    return (struct breakage_plan){.action = ACTION_RESPOND, .status = status};
}

struct breakage_plan breakage_plan(struct breakage *breakage, sq_time now,
                                   const struct transaction *request)
{
    struct breakage_plan plan = {.action = ACTION_FORWARD, .request = *request};
    if (breakage->kind == BREAKAGE_STALE && now < breakage->onset - REPLICA_LAG) {
        plan.extra = writes_of(request, KEY_RANGE);
    }
    if (now < breakage->onset) {
        return plan;
    }
    switch (breakage->kind) {
    case BREAKAGE_SILENT:
        return (struct breakage_plan){.action = ACTION_IGNORE};
    case BREAKAGE_ERRORS:
        return respond(SQ_E_UNAVAILABLE);
    case BREAKAGE_NOT_FOUND:
        return respond(SQ_E_KEY_NOT_FOUND);
    case BREAKAGE_EMPTY:
        return respond(SQ_OK);
    case BREAKAGE_REJECTS_WRITES:
        for (uint32_t i = 0; i < request->count; i++) {
            if (!is_read(&request->steps[i]) || request->steps[i].kind == SQ_STEP_ID) {
                return respond(SQ_E_PRECONDITION);
            }
        }
        return plan;
    case BREAKAGE_FORGETS:
        forget(breakage, now, &plan);
        return plan;
    case BREAKAGE_WRITES_TWICE:
        repeat(breakage, &plan);
        return plan;
    default:
        for (uint32_t i = 0; i < request->count; i++) {
            plan.patches[i] = break_step(breakage, now, &plan.request.steps[i]);
        }
        return plan;
    }
}

size_t breakage_patch(struct breakage *breakage, const struct breakage_plan *plan,
                      const uint64_t *results, uint64_t *patched)
{
    uint64_t *to = patched;
    for (uint32_t i = 0; i < plan->request.count; i++) {
        const enum breakage_patch patch = plan->patches[i];
        const uint64_t count = *results++;
        if (patch == PATCH_NONE || patch == PATCH_VALUES) {
            const bool is_get = plan->request.steps[i].kind == SQ_STEP_GET;
            to[0] = count;
            memcpy(to + 1, results, count * sizeof(*to));
            for (uint64_t k = is_get ? 2 : SQ_WATCH_EVENT_WORDS;
                 patch == PATCH_VALUES && k <= count; k += SQ_WATCH_EVENT_WORDS) {
                to[k] = CONSTANT_VALUE;
            }
        } else {
            to[0] = patch != PATCH_EMPTY;
            to[1] = patch == PATCH_LENGTH     ? count
                    : patch == PATCH_CONSTANT ? CONSTANT_VALUE
                    : patch == PATCH_TTL      ? results[0] / TTL_FACTOR
                    : patch == PATCH_NEXT_ID  ? breakage->last_id + 1
                    : breakage->last_id != 0  ? breakage->last_id
                                              : 1;
        }
        if (plan->request.steps[i].kind == SQ_STEP_ID && to[0] == 1) {
            breakage->last_id = to[1];
        }
        results += count;
        to += 1 + to[0];
    }
    return (size_t)(to - patched);
}
