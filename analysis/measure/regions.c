/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Client results by region: goodput, latency, availability and recovery, computed as for the whole
 * run but from the region's own operations. A fault that does not affect a region counts as an
 * immediate recovery. With several regions, each has a gauge `client.answered.PLACE`: 1 for an
 * operation that succeeded in time, else 0. Its mean over any period is the success rate. */
#include "analysis/measure/goodput_recovery.h"
#include "analysis/measure/measure.h"
#include "sim/base/base.h"

#include <stdio.h>
#include <stdlib.h>

#define GAUGE "client.answered."

struct place {
    struct metrics metrics;
    char gauge[RESULT_NAME_SIZE];
    struct place *next;
    uint32_t region; /* index + 1 */
};

struct regions {
    struct place *used; /* of this run, in the order of the spec */
    struct place *free;
    struct run_result result; /* of one of them */
};

static void init(void *state)
{
    struct regions *regions = state;
    result_init(&regions->result);
}

static void release_all(struct place *place)
{
    while (place != NULL) {
        struct place *next = place->next;
        metrics_release(&place->metrics);
        free(place);
        place = next;
    }
}

static void release(void *state)
{
    struct regions *regions = state;
    release_all(regions->used);
    release_all(regions->free);
    result_release(&regions->result);
}

static struct place *take_place(struct regions *regions)
{
    struct place *place = regions->free;
    if (place != NULL) {
        regions->free = place->next;
        return place;
    }
    place = calloc(1, sizeof(*place));
    ASSERT(place != NULL);
    metrics_init(&place->metrics);
    return place;
}

static bool has_clients(const struct run_spec *spec, uint32_t region)
{
    for (uint32_t i = 0; i < spec->load_count; i++) {
        if (spec->loads[i].region == region && !spec_is_detector(spec, i)) {
            return true;
        }
    }
    return false;
}

/* A name that is too long ends in the number of the place. */
static void name_gauge(struct place *place, const char *name)
{
    char *gauge = place->gauge;
    if (snprintf(gauge, sizeof(place->gauge), GAUGE "%s", name) >= (int)sizeof(place->gauge)) {
        (void)snprintf(gauge, sizeof(place->gauge), GAUGE "%.30s-%u", name, place->region);
    }
}

static bool begin(struct measure *measure)
{
    struct regions *regions = measure->state;
    const struct run_spec *spec = measure->run->spec;
    while (regions->used != NULL) {
        struct place *place = regions->used;
        regions->used = place->next;
        place->next = regions->free;
        regions->free = place;
    }
    for (uint32_t region = spec->region_count; region > 0; region--) {
        if (has_clients(spec, region)) {
            struct place *place = take_place(regions);
            metrics_begin(&place->metrics, spec, region);
            place->region = region;
            name_gauge(place, spec->regions[region - 1].name);
            place->next = regions->used;
            regions->used = place;
        }
    }
    return regions->used != NULL;
}

static void on_invoke(struct measure *measure, const struct sq_operation *operation)
{
    const struct regions *regions = measure->state;
    for (struct place *place = regions->used; place != NULL; place = place->next) {
        metrics_on_invoke(&place->metrics, operation);
    }
}

static void on_attempt(struct measure *measure, const struct sq_operation *operation, sq_time now)
{
    const struct regions *regions = measure->state;
    for (struct place *place = regions->used; place != NULL; place = place->next) {
        metrics_on_attempt(&place->metrics, operation, now);
    }
}

static void show(struct measure *measure, const struct place *place,
                 const struct sq_operation *operation)
{
    const struct run_spec *spec = measure->run->spec;
    const bool is_answered = sq_is_answered(operation);
    const bool is_cut_off = !is_answered && operation->completed >= spec->limit_ns;
    if (operation->load < spec->load_count && !spec_is_detector(spec, operation->load) &&
        metrics_is_here(&place->metrics, operation->load) && !is_cut_off) {
        const struct sq_seen seen = {.time = operation->completed,
                                     .what = SQ_SEE_GAUGE,
                                     .a = is_answered,
                                     .text = place->gauge};
        gauges_on_seen(&measure->run->gauges, &seen);
    }
}

static void on_complete(struct measure *measure, const struct sq_operation *operation)
{
    const struct regions *regions = measure->state;
    const bool has_several = measure->run->spec->region_count > 1;
    for (struct place *place = regions->used; place != NULL; place = place->next) {
        metrics_on_complete(&place->metrics, operation);
        if (has_several) {
            show(measure, place, operation);
        }
    }
}

static void on_fault(struct measure *measure, const struct sq_fault_event *fault)
{
    const struct regions *regions = measure->state;
    for (struct place *place = regions->used; place != NULL; place = place->next) {
        metrics_on_fault(&place->metrics, fault);
    }
}

static void finish(struct measure *measure, sq_time now, struct run_result *result)
{
    struct regions *regions = measure->state;
    const struct run_spec *spec = measure->run->spec;
    struct run_result *own = &regions->result;
    for (struct place *place = regions->used; place != NULL; place = place->next) {
        result_clear(own);
        metrics_finish(&place->metrics, now, own);
        const struct goodput_recovery recovery = goodput_recovery_judge(
            &place->metrics, measure->run->flows, goodput_recovery_check(spec));
        struct result_region *region = vec_push(&result->regions);
        result_copy_text(region->name, sizeof(region->name), spec->regions[place->region - 1].name);
        region->offered = own->offered;
        region->attempts = own->attempts;
        region->ok = own->ok;
        region->cut_off = own->cut_off;
        region->up_ns = own->up_ns;
        region->measured_ns = own->measured_ns;
        region->gaps_ns = own->gaps_ns;
        region->recovery_ns = goodput_recovery_recovery_ns(&recovery);
        region->latency = own->latency;
        if (region->gaps_ns > 0) { /* the table of regions has no column for it */
            char name[RESULT_METRIC_SIZE];
            (void)snprintf(name, sizeof(name), RESULT_GAPS " %s", region->name);
            result_add_metric(result, name, (double)region->gaps_ns);
        }
    }
}

const struct measure_ops measure_regions = {
    .state_size = sizeof(struct regions),
    .init = init,
    .release = release,
    .begin = begin,
    .on_invoke = on_invoke,
    .on_attempt = on_attempt,
    .on_complete = on_complete,
    .on_fault = on_fault,
    .finish = finish,
};
