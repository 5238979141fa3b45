/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The longest outage of a run: a time in which clients wanted service and no operation succeeded.
 * An outage begins when an operation starts, or at a success that leaves others in flight. It ends
 * with the next success, so idle time after a success never counts.
 *
 * The value is infinite if the run ends in its longest outage. Operations that are merely in
 * flight at the end do not cause this, unless they have waited twice as long as any outage.
 * Their wait so far still counts as an outage. */
#include "analysis/measure/measure.h"

#include <math.h>

#define NO_OUTAGE INT64_MAX

struct outage {
    int64_t since_ns;
    int64_t longest_ns;
    uint64_t in_flight;
    bool has_failure; /* in the current outage */
    bool has_operation;
};

static bool begin(struct measure *measure)
{
    *(struct outage *)measure->state = (struct outage){.since_ns = NO_OUTAGE};
    return measure_is_asked(measure->run->spec, "outage", NULL);
}

static bool counts(const struct run_spec *spec, const struct sq_operation *operation)
{
    return !measure_is_audit(spec, operation) && !spec_is_detector(spec, operation->load) &&
           operation->intended >= spec->warmup_ns;
}

static void on_invoke(struct measure *measure, const struct sq_operation *operation)
{
    struct outage *outage = measure->state;
    if (counts(measure->run->spec, operation)) {
        outage->since_ns = outage->since_ns == NO_OUTAGE ? operation->invoked : outage->since_ns;
        outage->in_flight++;
        outage->has_operation = true;
    }
}

static void on_complete(struct measure *measure, const struct sq_operation *operation)
{
    struct outage *outage = measure->state;
    const struct run_spec *spec = measure->run->spec;
    if (!counts(spec, operation) || operation->completed >= spec->limit_ns) {
        return;
    }
    ASSERT(outage->in_flight > 0 && outage->since_ns != NO_OUTAGE);
    outage->in_flight--;
    outage->has_failure = !sq_is_answered(operation);
    if (!outage->has_failure) {
        const int64_t length_ns = operation->completed - outage->since_ns;
        outage->longest_ns = length_ns > outage->longest_ns ? length_ns : outage->longest_ns;
        outage->since_ns = outage->in_flight > 0 ? operation->completed : NO_OUTAGE;
    }
}

static void finish(struct measure *measure, sq_time now, struct run_result *result)
{
    const struct outage *outage = measure->state;
    const int64_t limit_ns = measure->run->spec->limit_ns;
    const int64_t end_ns = now < limit_ns ? now : limit_ns;
    const int64_t last_ns = outage->since_ns == NO_OUTAGE ? 0 : end_ns - outage->since_ns;
    const bool is_unfinished = last_ns > outage->longest_ns * (outage->has_failure ? 1 : 2);
    const int64_t seen_ns = last_ns > outage->longest_ns ? last_ns : outage->longest_ns;
    if (outage->has_operation) {
        result_add_metric(result, "outage_ns", is_unfinished ? (double)INFINITY : (double)seen_ns);
    }
}

const struct measure_ops measure_outage = {.state_size = sizeof(struct outage),
                                           .begin = begin,
                                           .on_invoke = on_invoke,
                                           .on_complete = on_complete,
                                           .finish = finish};
