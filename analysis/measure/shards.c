/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Success rate per shard, for a load whose keys are spread over copies of a group. It records the
 * lowest rate and its shard, the median, the number of shards without a failure, and the number of
 * shards down simultaneously. A shard is down in a second if it had requests and none succeeded.
 * Shards without any request are ignored. */
#include "analysis/measure/measure.h"
#include "sim/base/units.h"

struct shard {
    uint32_t group;
    uint32_t offered;
    uint32_t ok;
};

#define SPANS_MAX (UINT32_C(1) << 24) /* of all shards; of longer runs they are longer */

/* The results of a shard's operations that began in a time span. */
enum { SPAN_ASKED = 1, SPAN_ANSWERED = 2 };

struct shards {
    struct vec all;   /* struct shard, by group of the spec */
    struct vec spans; /* uint8_t, for each shard in the first one, then in the next ... */
    int64_t span_ns;
};

static void init(void *state)
{
    struct shards *shards = state;
    vec_init(&shards->all, sizeof(struct shard), NODE_SET_MAX);
    vec_init(&shards->spans, sizeof(uint8_t), SPANS_MAX + NODE_SET_MAX);
}

static void release(void *state)
{
    struct shards *shards = state;
    vec_release(&shards->all);
    vec_release(&shards->spans);
}

static bool begin(struct measure *measure)
{
    struct shards *shards = measure->state;
    const struct run_spec *spec = measure->run->spec;
    const bool is_any = spec_has_shards(spec);
    vec_clear(&shards->all);
    vec_clear(&shards->spans);
    const int64_t least_ns = spec->limit_ns / (SPANS_MAX / (spec->group_count + 1)) + 1;
    shards->span_ns = least_ns > NS_PER_S ? least_ns : NS_PER_S;
    for (uint32_t i = 0; i < spec->group_count && is_any; i++) {
        const struct shard shard = {.group = i};
        vec_append(&shards->all, &shard);
    }
    return is_any;
}

static void mark_span(struct shards *shards, uint32_t group, int64_t at_ns, bool is_ok)
{
    const uint64_t index = (uint64_t)(at_ns / shards->span_ns) * shards->all.count + group;
    while (shards->spans.count <= index) {
        vec_push(&shards->spans);
    }
    *(uint8_t *)vec_at(&shards->spans, (uint32_t)index) |=
        is_ok ? SPAN_ASKED | SPAN_ANSWERED : SPAN_ASKED;
}

static void on_complete(struct measure *measure, const struct sq_operation *operation)
{
    struct shards *shards = measure->state;
    const struct run_spec *spec = measure->run->spec;
    const bool is_ok = sq_is_answered(operation);
    const bool is_cut_off = !is_ok && operation->completed >= spec->limit_ns;
    if (measure_is_audit(spec, operation) || spec_is_detector(spec, operation->load) ||
        spec_copies(&spec->loads[operation->load].client) == 1 ||
        operation->intended < spec->warmup_ns || is_cut_off) {
        return;
    }
    const uint32_t group = spec_group_of(&spec->loads[operation->load].client, operation->key);
    struct shard *shard = vec_at(&shards->all, group);
    mark_span(shards, group, operation->intended, is_ok);
    shard->offered++;
    shard->ok += is_ok ? 1 : 0;
}

static double share_of(const struct shard *shard)
{
    return (double)shard->ok / shard->offered;
}

/* Sorts by success rate, then by group. Shards without requests come last. */
static int by_share(const void *left, const void *right)
{
    const struct shard *one = left;
    const struct shard *other = right;
    const uint64_t ours = (uint64_t)one->ok * other->offered;
    const uint64_t theirs = (uint64_t)other->ok * one->offered;
    if ((one->offered == 0) != (other->offered == 0)) {
        return one->offered == 0 ? 1 : -1;
    }
    return ours != theirs ? (ours > theirs) - (ours < theirs)
                          : (one->group > other->group) - (one->group < other->group);
}

/* The most shards that were out in the same span. */
static uint32_t count_out(const struct shards *shards)
{
    uint32_t most = 0;
    uint32_t out = 0;
    for (uint32_t i = 0; i < shards->spans.count; i++) {
        out = i % shards->all.count == 0 ? 0 : out;
        out += *(const uint8_t *)vec_at(&shards->spans, i) == SPAN_ASKED ? 1 : 0;
        most = out > most ? out : most;
    }
    return most;
}

static void finish(struct measure *measure, sq_time, struct run_result *result)
{
    struct shards *shards = measure->state;
    uint32_t asked = 0;
    uint32_t whole = 0;
    vec_sort(&shards->all, by_share);
    for (uint32_t i = 0; i < shards->all.count; i++) {
        const struct shard *shard = vec_at(&shards->all, i);
        asked += shard->offered > 0 ? 1 : 0;
        whole += shard->offered > 0 && shard->ok == shard->offered ? 1 : 0;
    }
    if (asked > 0) {
        const struct shard *worst = vec_at(&shards->all, 0);
        result_add_metric(result, "worst_shard", share_of(worst));
        result_add_metric(result, "worst_shard_group", worst->group);
        result_add_metric(result, "median_shard", share_of(vec_at(&shards->all, asked / 2)));
        result_add_metric(result, "whole_shards", (double)whole / asked);
        result_add_metric(result, "shards_out", (double)count_out(shards) / asked);
    }
}

const struct measure_ops measure_shards = {.state_size = sizeof(struct shards),
                                           .init = init,
                                           .release = release,
                                           .begin = begin,
                                           .on_complete = on_complete,
                                           .finish = finish};
