/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/run/fact.h"

#include "sim/base/base.h"

#include <stdio.h>
#include <string.h>

const char *fact_name(enum fact fact, const char *subject, char name[RESULT_METRIC_SIZE])
{
    static const char *const kinds[FACT_COUNT] = {
        [FACT_PARTIAL_RECOVERY] = "partial-recovery", [FACT_MISSING_EVIDENCE] = "missing-evidence",
        [FACT_STOPPED_CALLS] = "stopped-calls",       [FACT_FAILED_EPISODE] = "failed-episode",
        [FACT_LOST_ELEMENTS] = "lost-elements",       [FACT_SLOW_RECOVERY] = "slow-recovery",
        [FACT_SPOILED_FAULTS] = "spoiled-faults",
    };
    ASSERT(fact < FACT_COUNT);
    (void)snprintf(name, RESULT_METRIC_SIZE, "fact.%s%s%s", kinds[fact],
                   subject[0] != '\0' ? " " : "", subject);
    return name;
}

void fact_set(struct run_result *result, enum fact fact, const char *subject, size_t value)
{
    char name[RESULT_METRIC_SIZE];
    fact_name(fact, subject, name);
    if (value > 0) {
        result_set_metric(result, name, (double)value);
    } else {
        result_remove_metric(result, name);
    }
}
