/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Request helpers for stores that support steps (SQ_KV_STEPS) as well as reads and updates. */
#ifndef SQUALL_MODELS_SHARED_REQUEST_H
#define SQUALL_MODELS_SHARED_REQUEST_H

#include "squall.h"

/* All steps that squall.h knows, for sq_model.steps. */
#define REQUEST_STEP_BIT(code, number, name) | 1U << (number)
#define REQUEST_STEPS                        (0U SQ_STEP_MAP(REQUEST_STEP_BIT))

/* The index-th step of those that follow the request. */
static inline struct sq_step request_step(const void *steps, uint32_t index)
{
    struct sq_step step;
    memcpy(&step, (const char *)steps + (size_t)index * sizeof(step), sizeof(step));
    return step;
}

/* The number of steps in the request. */
static inline uint32_t request_step_count(const struct sq_kv_request *request)
{
    return request->kind == SQ_KV_STEPS ? request->padding / (uint32_t)sizeof(struct sq_step) : 0;
}

/* Decodes a request. True if sq_kv_decode accepts it, or if it has steps of known kinds. */
static inline bool request_decode(const void *data, size_t size, struct sq_kv_request *request)
{
    const uint32_t count = sq_steps_count(data, size, request);
    for (uint32_t i = 0; i < count; i++) {
        const uint32_t kind = sq_steps_at(data, i).kind;
        if (kind >= 32 || (REQUEST_STEPS >> kind & 1) == 0) {
            return false;
        }
    }
    return count > 0 || sq_kv_decode(data, size, request);
}

static inline bool request_step_only_looks(const struct sq_step *step)
{
    return step->kind == SQ_STEP_READ || step->kind == SQ_STEP_LIST || step->kind == SQ_STEP_SCAN;
}

/* Is the request read-only, whatever the store contains? `steps` follow the request. */
static inline bool request_only_looks(const struct sq_kv_request *request, const void *steps)
{
    bool only_looks = request->kind != SQ_KV_UPDATE;
    for (uint32_t i = 0; i < request_step_count(request); i++) {
        const struct sq_step step = request_step(steps, i);
        only_looks = only_looks && request_step_only_looks(&step);
    }
    return only_looks;
}

/* Could both requests modify the same key? */
static inline bool request_collide(const struct sq_kv_request *one, const void *steps_of_one,
                                   const struct sq_kv_request *other, const void *steps_of_other)
{
    for (uint32_t i = 0; i < request_step_count(one); i++) {
        const struct sq_step step = request_step(steps_of_one, i);
        for (uint32_t j = 0; j < request_step_count(other) && !request_step_only_looks(&step);
             j++) {
            const struct sq_step rival = request_step(steps_of_other, j);
            if (rival.key == step.key && !request_step_only_looks(&rival)) {
                return true;
            }
        }
    }
    return false;
}

#endif
