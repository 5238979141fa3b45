/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The patience of the rule for recovery with a backlog. The faults last from 20 to 30 s. */
#include "analysis/recovery/recovery_review.h"

#include "sim/core/request_flows.h"
#include "sim/spec/verdict.h"
#include "tests/unit/harness.h"

static struct flows own;
static const struct run_spec spec;
static const struct recovery_terms terms = {.spec = &spec,
                                            .flows = &own,
                                            .start_ns = 20 * NS_PER_S,
                                            .end_ns = 30 * NS_PER_S,
                                            .ratio_millionths = UNITS_RATIO_ONE};

/* The argument has the backlog in each quarter of the 40 s after the faults. */
static bool drains(const uint32_t backlogs[4])
{
    flows_init(&own);
    own.until_ns = 70 * NS_PER_S;
    for (uint32_t at = 0; at < 70; at++) {
        vec_append(&own.backlog, &backlogs[at < 30 ? 0 : (at - 30) / 10]);
    }
    const bool is_draining = recovery_is_draining(&terms);
    flows_release(&own);
    return is_draining;
}

TEST(recovery_review, a_backlog_drains_by_over_a_tenth_and_without_levelling_off)
{
    CHECK(drains((uint32_t[]){0, 122, 111, 100}));
    CHECK(!drains((uint32_t[]){130, 120, 110, 100}));
    CHECK(!drains((uint32_t[]){240, 160, 120, 100}));
    CHECK(!drains((uint32_t[]){4, 3, 2, 1}));
}
