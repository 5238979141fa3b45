/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The expected verdicts and the baseline tolerances of a scenario, part of run_spec. */
#ifndef SQUALL_SPEC_EXPECT_H
#define SQUALL_SPEC_EXPECT_H

#include "sim/spec/place.h"

enum spec_expect {
    SPEC_EXPECT_PASS,
    SPEC_EXPECT_VIOLATED, /* at least one seed must violate the named check, and no other check may
                             be violated */
};

/* The four-arm verdicts that a scenario can expect. Undecided is never one of them. */
enum spec_verdict {
    SPEC_VERDICT_STABLE,
    SPEC_VERDICT_METASTABLE,
    SPEC_VERDICT_UNSTABLE,
    SPEC_VERDICT_PERMANENT,
    SPEC_VERDICT_DEGRADED,
    SPEC_VERDICT_COUNT
};

/* The cells expected to have one verdict: those whose label contains one of the texts. The text
 * "all" selects the cells that no other text of any verdict matches. */
struct spec_verdict_cells {
    const char **texts;
    uint32_t count;
    struct spec_place place;
};

/* The metrics compared with a baseline campaign. Tolerances are millionths: absolute for fractions,
 * otherwise relative to the baseline; INT64_MAX: unlimited. */
enum spec_baseline {
    SPEC_BASELINE_AVAILABILITY,
    SPEC_BASELINE_SUCCESS,
    SPEC_BASELINE_GOODPUT,
    SPEC_BASELINE_LATENCY,
    SPEC_BASELINE_RECOVERY,
    SPEC_BASELINE_COUNT
};

#endif
