/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/check/losses.h"

#include "sim/base/order.h"

void losses_init(struct losses *losses)
{
    vec_init(&losses->writes, sizeof(struct losses_write), UINT32_MAX);
    map_init(&losses->missed);
    vec_init(&losses->stops, sizeof(struct sq_life_event), UINT32_MAX);
}

void losses_release(struct losses *losses)
{
    vec_release(&losses->writes);
    map_release(&losses->missed);
    vec_release(&losses->stops);
}

void losses_begin(struct losses *losses, const struct run_spec *spec)
{
    losses->spec = spec;
    losses->first_miss_ns = INT64_MAX;
    vec_clear(&losses->writes);
    map_clear(&losses->missed);
    vec_clear(&losses->stops);
}

void losses_on_life(struct losses *losses, const struct sq_life_event *life)
{
    if (losses->spec->outage != NULL && life->what >= SQ_LIFE_CRASH) {
        vec_append(&losses->stops, life);
    }
}

void losses_on_complete(struct losses *losses, const struct sq_operation *operation,
                        struct freshness_verdict verdict)
{
    if (losses->spec->outage == NULL) {
        return;
    }
    if (operation->kind == SQ_KV_UPDATE && operation->outcome == SQ_OUTCOME_OK) {
        const struct losses_write write = {operation->id,
                                           operation->load % losses->spec->load_count,
                                           operation->invoked, operation->completed};
        vec_append(&losses->writes, &write);
    } else if (verdict.is_stale && map_find(&losses->missed, verdict.update) == NULL) {
        map_put(&losses->missed, verdict.update, (uint64_t)operation->invoked);
        losses->first_miss_ns = min_i64(losses->first_miss_ns, operation->invoked);
    }
}
