/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Harvest and yield (Fox and Brewer, HotOS 1999). Harvest is the fraction of the data covered by
 * the responses, for models that report it. Yield is the fraction of the possible responses that
 * were given. */
#include "analysis/measure/measure.h"

#define HARVEST_GAUGE "harvest" /* permille of the data that is in an answer */

static bool begin(struct measure *)
{
    return true;
}

static void finish(struct measure *measure, sq_time, struct run_result *result)
{
    const struct run_spec *spec = measure->run->spec;
    const struct spec_gauge gauge = {
        .name = HARVEST_GAUGE, .from_ns = spec->warmup_ns, .until_ns = spec->limit_ns};
    const struct gauges_question question = {.gauge = &gauge,
                                             .aggregation = THRESHOLD_AVG,
                                             .nodes = measure->run->nodes,
                                             .end_ns = spec->limit_ns};
    double permille = 0;
    if (gauges_value(&measure->run->gauges, &question, &permille)) {
        result_add_metric(result, "harvest", permille / 1000);
    }
    if (result->offered > 0) {
        result_add_metric(result, "yield", (double)result->ok / (double)result->offered);
    }
}

const struct measure_ops measure_answers = {.begin = begin, .finish = finish};
