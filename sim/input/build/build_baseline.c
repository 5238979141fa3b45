/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads the tolerances for the comparison with an earlier campaign (`--baseline`). */
#include "sim/input/build/build.h"
#include "sim/input/language.h"

#define SLIGHTLY "1%"

/* In the order of enum spec_baseline. */
static const struct schema_key baseline_keys[] = {
    {.name = "availability",
     .type = SCHEMA_RATIO,
     .initial = "0%",
     .word = "any",
     .description = "Allowed drop in availability from the baseline results, in percentage points",
     .example = "0.01%"},
    {.name = "success",
     .type = SCHEMA_RATIO,
     .initial = "0%",
     .word = "any",
     .description = "Allowed drop in the success rate from the baseline results, in percentage "
                    "points",
     .example = "0.01%"},
    {.name = "goodput",
     .type = SCHEMA_RATIO,
     .initial = SLIGHTLY,
     .word = "any",
     .description = "Allowed drop in goodput, as a percentage of the goodput in the baseline "
                    "results",
     .example = "5%"},
    {.name = "latency",
     .type = SCHEMA_RATIO,
     .initial = SLIGHTLY,
     .word = "any",
     .description =
         "Allowed rise in latency, relative to the baseline. The allowed rise applies to both the "
         "median and the p99 latency",
     .example = "5%"},
    {.name = "recovery",
     .type = SCHEMA_RATIO,
     .initial = SLIGHTLY,
     .word = "any",
     .description = "Allowed rise in recovery time, as a percentage of the recovery time in the "
                    "baseline results",
     .example = "20%"},
};
static_assert(ARRAY_COUNT(baseline_keys) == SPEC_BASELINE_COUNT, "one key for each");
const struct schema_object baseline_object = OBJECT("baseline", baseline_keys);

void build_baseline(struct build *build)
{
    struct view view = view_at(build->root, "baseline");
    for (uint32_t i = 0; i < SPEC_BASELINE_COUNT; i++) {
        int64_t usual = 0;
        schema_read(&baseline_keys[i], baseline_keys[i].initial, &usual, NULL);
        build->spec->baseline_allows[i] = view_number(view, baseline_keys[i].name, usual);
    }
}
