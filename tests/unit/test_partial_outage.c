/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The downtime of random requests whose probability of failure changes every 30 s. */
#include "analysis/fleet/partial_outage.h"
#include "sim/base/rng.h"
#include "sim/base/units.h"
#include "tests/unit/harness.h"

#include <stdlib.h>

enum { PHASES = 5, PHASE_S = 30, SEEDS = 20 };

struct example {
    uint64_t up_percent;
    uint64_t failing_percent[PHASES];
    int64_t down_s;
};

static int64_t mean_down_s(const struct example *example, int64_t rate)
{
    const struct run_spec spec = {
        .availability = {.window_ns = NS_PER_S,
                         .success_min = RNG_ALWAYS / 100 * example->up_percent}};
    const int64_t end_ns = NS_PER_S * PHASES * PHASE_S;
    int64_t sum_ns = 0;
    for (uint64_t seed = 0; seed < SEEDS; seed++) {
        struct rng rng = rng_keyed(seed, 0, 0, 0);
        struct client_view view;
        client_view_init(&view);
        for (int64_t at_ns = 0; at_ns < end_ns; at_ns += NS_PER_S / rate) {
            const uint64_t percent = example->failing_percent[at_ns / NS_PER_S / PHASE_S];
            const struct client_moment moment = {at_ns, .is_ok = rng_below(&rng, 100) >= percent};
            vec_append(&view.moments, &moment);
        }
        sum_ns += client_view_span(&view, 0, end_ns).down_ns +
                  partial_outage_added_ns(&spec, &view, 0, end_ns);
        client_view_release(&view);
    }
    return sum_ns / SEEDS / NS_PER_S;
}

TEST(partial_outage, downtime_is_the_time_below_up_at_any_rate)
{
    static const struct example examples[] = {
        {99, {0, 33, 33, 0, 0}, 60}, {99, {0, 10, 10, 10, 0}, 90},
        {99, {0, 50, 0, 50, 0}, 60}, {99, {100, 0, 100, 0, 100}, 90},
        {20, {0, 33, 33, 0, 0}, 0},  {20, {100, 33, 33, 0, 0}, 30}};
    for (uint32_t i = 0; i < ARRAY_COUNT(examples); i++) {
        const struct example *example = &examples[i];
        CHECK(llabs(mean_down_s(example, 2) - example->down_s) <= example->down_s / 10);
        CHECK(llabs(mean_down_s(example, 100) - example->down_s) <= example->down_s / 10);
    }
}

TEST(partial_outage, brief_total_outages_stay_apart)
{
    const struct run_spec spec = {
        .availability = {.window_ns = NS_PER_S, .success_min = RNG_ALWAYS / 100 * 99}};
    struct client_view view;
    client_view_init(&view);
    for (int64_t i = 0; i < 100; i++) {
        const struct client_moment moment = {i * NS_PER_S, .is_ok = i % 20 >= 2};
        vec_append(&view.moments, &moment);
    }
    CHECK_EQUAL(partial_outage_added_ns(&spec, &view, 0, 100 * NS_PER_S), 0);
    client_view_release(&view);
}
