/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The measure is active in every run, so that a new threshold can reuse stored runs. */
#include "analysis/measure/waits.h"

#include "analysis/measure/measure.h"

#include <inttypes.h>
#include <stdio.h>

struct request {
    int64_t intended_ns;
    int64_t completed_ns;
    uint32_t load;
};

struct waits {
    struct vec requests; /* struct request */
    struct histogram timeouts;
    struct histogram unfinished;
};

static void init(void *state)
{
    vec_init(&((struct waits *)state)->requests, sizeof(struct request), UINT32_MAX);
}

static void release(void *state)
{
    vec_release(&((struct waits *)state)->requests);
}

static bool begin(struct measure *measure)
{
    vec_clear(&((struct waits *)measure->state)->requests);
    return true;
}

static void on_complete(struct measure *measure, const struct sq_operation *operation)
{
    const struct run_spec *spec = measure->run->spec;
    if (waits_has_timed_out(operation) && operation->intended >= spec->warmup_ns &&
        operation->load < spec->load_count && !spec_is_detector(spec, operation->load)) {
        vec_append(&((struct waits *)measure->state)->requests,
                   &(struct request){operation->intended, operation->completed, operation->load});
    }
}

void waits_add_bins(const char *prefix, const struct histogram *histogram, const char *scope,
                    struct run_result *result)
{
    const struct histogram_span span = histogram_span(histogram);
    for (uint32_t bin = span.first; bin < span.end; bin++) {
        if (histogram->bins[bin] > 0) {
            char name[RESULT_METRIC_SIZE];
            (void)snprintf(name, sizeof(name), "%s%" PRIu64 "%s%s", prefix, histogram_bin_lo(bin),
                           scope[0] != '\0' ? " " : "", scope);
            result_add_metric(result, name, histogram->bins[bin]);
        }
    }
}

/* Region 0 stands for all clients. */
static void finish(struct measure *measure, sq_time now, struct run_result *result)
{
    struct waits *waits = measure->state;
    const struct run_spec *spec = measure->run->spec;
    for (uint32_t region = 0; region <= spec->region_count && waits->requests.count > 0; region++) {
        histogram_clear(&waits->timeouts);
        histogram_clear(&waits->unfinished);
        for (uint32_t i = 0; i < waits->requests.count; i++) {
            const struct request *request = vec_at(&waits->requests, i);
            const bool is_unfinished = request->completed_ns >= now;
            const bool is_cut_off =
                is_unfinished &&
                cut_off_has(&measure->run->metrics.cut_off, request->load, request->intended_ns);
            if (!is_cut_off && (region == 0 || spec->loads[request->load].region == region)) {
                histogram_record(is_unfinished ? &waits->unfinished : &waits->timeouts,
                                 (uint64_t)(request->completed_ns - request->intended_ns));
            }
        }
        const char *name = region > 0 ? spec->regions[region - 1].name : "";
        waits_add_bins(WAITS_TIMEOUT, &waits->timeouts, name, result);
        waits_add_bins(WAITS_UNFINISHED, &waits->unfinished, name, result);
    }
}

const struct measure_ops measure_waits = {
    .state_size = sizeof(struct waits),
    .init = init,
    .release = release,
    .begin = begin,
    .on_complete = on_complete,
    .finish = finish,
};
