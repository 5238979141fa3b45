/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The pinpoint search considers the instants at which the run has events. It samples a few, evenly
 * spaced in time, then bisects the gap with the steepest rise until it contains no event. Random
 * choices at a point's own instant are resampled, so the earlier end of the gap is the deciding
 * one. Failure counts alone choose the half, and a tie chooses the later one. A failure that was
 * likely from the start may have no significant rise. The gap is then the last one before which a
 * continuation could still pass. */
#include "sim/search/pinpoint.h"

#include "analysis/statistics/statistics.h"
#include "sim/base/base.h"
#include "sim/worker/run/seed_run.h"

#include <stdlib.h>
#include <string.h>

#define GRID       12
#define CONFIDENCE 0.95

struct instants {
    struct trace_sink sink; /* first */
    struct vec times;       /* int64_t, rising */
};

struct pinpoint {
    const struct pinpoint_options *options;
    struct pinpoint_found *found;
    struct trials trials;
    struct instants instants;
    struct cell *cells; /* the continuations of one instant */
    bool *breaks;
};

static void on_record(struct trace_sink *sink, uint64_t, const struct trace_record *record,
                      const void *)
{
    struct vec *times = &((struct instants *)sink)->times;
    if (times->count == 0 || *(const int64_t *)vec_at(times, times->count - 1) != record->time_ns) {
        vec_append(times, &record->time_ns);
    }
}

static int64_t time_at(const struct pinpoint *pinpoint, uint32_t instant)
{
    return *(const int64_t *)vec_at(&pinpoint->instants.times, instant);
}

/* The last instant that is not after `time_ns`, or the first. */
static uint32_t find_instant(const struct pinpoint *pinpoint, int64_t time_ns)
{
    uint32_t low = 0;
    uint32_t high = pinpoint->instants.times.count - 1;
    while (low < high) {
        const uint32_t middle = high - (high - low) / 2;
        if (time_at(pinpoint, middle) <= time_ns) {
            low = middle;
        } else {
            high = middle - 1;
        }
    }
    return low;
}

struct listener {
    struct world *world;
    struct trace_sink *sink;
};

static void stop_listening(void *context, struct run_result *)
{
    const struct listener *listener = context;
    trace_sink_remove(&listener->world->trace, listener->sink);
}

/* Makes the original run, and records its instants. Returns false if it violates no check. */
static bool run_once(struct pinpoint *pinpoint)
{
    const struct pinpoint_options *options = pinpoint->options;
    struct runner runner;
    struct run_result result;
    result_init(&result);
    runner_init_watched(&runner, NULL, 0, RUNNER_CLOCK_OFF);
    const struct seed_request request = runner_request(&runner, options->cell, options->seed);
    struct listener listener = {runner.world, &pinpoint->instants.sink};
    trace_sink_add(&runner.world->trace, listener.sink);
    seed_run(&request, (struct seed_options){.on_judged = stop_listening, .context = &listener},
             &result);
    if (options->on_original != NULL) {
        options->on_original(request.spec, &result);
    }
    const struct result_violation *violation =
        trials_violation(options->check != NULL ? options->check : "", &result);
    if (violation != NULL) {
        pinpoint->found->violation = *violation;
        snprintf(pinpoint->trials.check, sizeof(pinpoint->trials.check), "%s", violation->check);
    }
    result_release(&result);
    runner_release(&runner);
    return violation != NULL;
}

/* Continues the run from an instant with other random choices, and adds the point. */
static bool add_point(struct pinpoint *pinpoint, uint32_t instant)
{
    const struct pinpoint_options *options = pinpoint->options;
    struct vec *points = &pinpoint->found->points;
    struct pinpoint_point point = {.at_ns = time_at(pinpoint, instant)};
    for (uint32_t i = 0; i < options->continuations; i++) {
        pinpoint->cells[i] = *options->cell;
        pinpoint->cells[i].spec.renewal = (struct spec_renewal){point.at_ns, i + 1};
        pinpoint->cells[i].control_key = 0; /* the renewal changes the control arm too */
    }
    if (!trials_each(&pinpoint->trials, pinpoint->cells, options->continuations, options->seed,
                     pinpoint->breaks)) {
        return false;
    }
    for (uint32_t i = 0; i < options->continuations; i++) {
        point.failed += pinpoint->breaks[i] ? 1 : 0;
    }
    vec_append(points, &point);
    for (uint32_t i = points->count - 1; i > 0; i--) {
        struct pinpoint_point *later = vec_at(points, i);
        struct pinpoint_point *earlier = vec_at(points, i - 1);
        if (earlier->at_ns > later->at_ns) {
            const struct pinpoint_point moved = *earlier;
            *earlier = *later;
            *later = moved;
        }
    }
    return true;
}

static int64_t rise_after(const struct vec *points, uint32_t index)
{
    const struct pinpoint_point *earlier = vec_at(points, index);
    const struct pinpoint_point *later = vec_at(points, index + 1);
    return (int64_t)later->failed - (int64_t)earlier->failed;
}

/* The point before the steepest rise among [from, until). */
static uint32_t find_step(const struct vec *points, uint32_t from, uint32_t until)
{
    uint32_t step = from;
    for (uint32_t i = from; i < until; i++) {
        step = rise_after(points, i) >= rise_after(points, step) ? i : step;
    }
    return step;
}

/* Could the rise after this point be random noise? */
static bool is_insignificant(const struct vec *points, uint32_t index, uint32_t continuations)
{
    const struct pinpoint_point *earlier = vec_at(points, index);
    const struct pinpoint_point *later = vec_at(points, index + 1);
    return interval_wilson(earlier->failed, continuations, CONFIDENCE).high >=
           interval_wilson(later->failed, continuations, CONFIDENCE).low;
}

/* The last point among [from, until) from which not all continuations fail, or `from`. */
static uint32_t find_last_passing(const struct vec *points, uint32_t from, uint32_t until,
                                  uint32_t continuations)
{
    uint32_t step = from;
    for (uint32_t i = from; i < until; i++) {
        const struct pinpoint_point *point = vec_at(points, i);
        step = point->failed < continuations ? i : step;
    }
    return step;
}

bool pinpoint_is_inevitable(const struct pinpoint_found *found,
                            const struct pinpoint_options *options)
{
    const struct pinpoint_point *first = found->points.count > 0 ? vec_at(&found->points, 0) : NULL;
    return first != NULL && first->failed == options->continuations;
}

static void search(struct pinpoint *pinpoint)
{
    struct pinpoint_found *found = pinpoint->found;
    const uint32_t last = find_instant(pinpoint, found->violation.time_ns);
    const int64_t end_ns = time_at(pinpoint, last);
    uint32_t before = 0;
    bool is_going = add_point(pinpoint, 0) && !pinpoint_is_inevitable(found, pinpoint->options);
    for (uint32_t i = 1; i <= GRID && is_going; i++) {
        const uint32_t instant = find_instant(pinpoint, end_ns / GRID * i);
        const uint32_t next = i == GRID ? last : instant;
        is_going = next == before || add_point(pinpoint, next);
        before = next;
    }
    if (found->points.count < 2) {
        return;
    }
    const uint32_t continuations = pinpoint->options->continuations;
    found->step = find_step(&found->points, 0, found->points.count - 1);
    const bool is_by_hope = is_insignificant(&found->points, found->step, continuations);
    if (is_by_hope) {
        found->step = find_last_passing(&found->points, 0, found->points.count - 1, continuations);
    }
    while (is_going) {
        const struct pinpoint_point *earlier = vec_at(&found->points, found->step);
        const struct pinpoint_point *later = vec_at(&found->points, found->step + 1);
        const uint32_t low = find_instant(pinpoint, earlier->at_ns);
        const uint32_t high = find_instant(pinpoint, later->at_ns);
        if (high - low <= 1) {
            break;
        }
        is_going = add_point(pinpoint, low + (high - low) / 2);
        if (is_going) {
            found->step = is_by_hope ? find_last_passing(&found->points, found->step,
                                                         found->step + 2, continuations)
                                     : find_step(&found->points, found->step, found->step + 2);
        }
    }
    found->is_doubtful = is_insignificant(&found->points, found->step, continuations);
}

bool pinpoint_run(const struct pinpoint_options *options, struct pinpoint_found *found,
                  struct err *err)
{
    struct pinpoint pinpoint = {
        .options = options,
        .found = found,
        .trials = {.file = options->cell->spec.file,
                   .jobs = options->jobs,
                   .runs_max = UINT64_MAX,
                   .deadline_ns = options->deadline_ns},
        .instants = {.sink = {.on_record = on_record}},
        .cells = calloc(options->continuations, sizeof(struct cell)),
        .breaks = calloc(options->continuations, sizeof(bool)),
    };
    if (pinpoint.cells == NULL || pinpoint.breaks == NULL) {
        machine_refused("out of memory (%u continuations)", options->continuations);
    }
    *found = (struct pinpoint_found){0};
    vec_init(&found->points, sizeof(struct pinpoint_point), UINT32_MAX);
    vec_init(&pinpoint.instants.times, sizeof(int64_t), UINT32_MAX);
    if (run_once(&pinpoint)) {
        search(&pinpoint);
    }
    memcpy(found->lacking, pinpoint.trials.lacking, sizeof(found->lacking));
    found->runs = pinpoint.trials.runs;
    found->is_whole = !pinpoint.trials.is_over;
    *err = pinpoint.trials.err;
    vec_release(&pinpoint.instants.times);
    free(pinpoint.breaks);
    free(pinpoint.cells);
    return err->code == ERR_NONE;
}

void pinpoint_found_release(struct pinpoint_found *found)
{
    vec_release(&found->points);
}
