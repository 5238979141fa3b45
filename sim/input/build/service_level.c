/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/input/build/service_level.h"

#include "sim/base/text.h"
#include "sim/input/language.h"

#include <string.h>

#define FAILURES_USUAL 3
#define THREE_NINES    ((int64_t)(RNG_ALWAYS - (RNG_ALWAYS / 1000)))

void build_detector(struct build *build, struct view view)
{
    struct spec_detector *detector = &build->spec->availability.detector;
    const char *load = view_text(view, "load");
    *detector = (struct spec_detector){
        .is_asked = true,
        .load = UINT32_MAX,
        .failures = (uint32_t)view_number(view, "failures", FAILURES_USUAL),
        .gauge = view_text(view, "gauge"),
        .gauge_min = (uint64_t)view_number(view, "atLeast", 1),
    };
    const char **names =
        arena_alloc_array(build->arena, build->spec->load_count + 1, sizeof(*names));
    for (uint32_t i = 0; load != NULL && i < build->spec->load_count; i++) {
        names[i] = build->spec->loads[i].name;
        if (strcmp(names[i], load) == 0) {
            detector->load = i;
        }
    }
    build_check_shown(build, view_node(view, "gauge"), SQ_NAME_GAUGE, detector->gauge);
    if ((load == NULL) == (detector->gauge == NULL)) {
        build_complain(build, view, NULL, MISTAKE_MISSING_KEY,
                       "a detector needs either 'load' or 'gauge'");
    } else if (load != NULL && detector->load == UINT32_MAX) {
        const char *nearest = text_nearest(load, names, build->spec->load_count);
        build_complain(build, view, "load", err_suggest(MISTAKE_UNKNOWN_LOAD, nearest),
                       nearest != NULL ? "there is no load '%s'; did you mean '%s'?"
                                       : "there is no load '%s'",
                       load, nearest);
    } else if (load != NULL && build->spec->load_count == 1) {
        build_complain(build, view, "load", MISTAKE_INVALID_DETECTOR,
                       "'%s' is the only load: add another load for the clients", load);
    } else if (load != NULL && view_has(view, "atLeast")) {
        build_complain(build, view, "atLeast", MISTAKE_MISSING_PREREQUISITE,
                       "'atLeast' is valid only with 'gauge'");
    } else if (load == NULL && !view_has(view, "atLeast")) {
        build_complain(build, view, "gauge", MISTAKE_MISSING_PREREQUISITE,
                       "'gauge' needs 'atLeast', the value below which the detector reports down");
    } else if (load == NULL && view_has(view, "failures")) {
        build_complain(build, view, "failures", MISTAKE_MISSING_PREREQUISITE,
                       "'failures' is valid only with 'load'");
    }
}

static uint64_t read_level(struct build *build, struct view view, const char *key)
{
    const uint64_t share = (uint64_t)view_number(view, key, THREE_NINES);
    if (share == 0 || share >= RNG_ALWAYS) {
        build_complain(build, view, key, MISTAKE_OUT_OF_RANGE,
                       "%s: the value must be above 0%% and below 100%%", key);
    }
    return share;
}

void build_objective(struct build *build, struct view view)
{
    build->spec->fleet.objective = (struct spec_objective){
        .is_stated = view.node != NULL,
        .is_by_time = view_number(view, "by", 0) != 0,
        .target = read_level(build, view, "target"),
        .period_ns = view_number(view, "period", 30 * DAY),
    };
}

static bool has_rates(const struct run_spec *spec, const char *name)
{
    bool is_found = spec->group_count > 0 && strcmp(spec->groups[0].name, name) == 0;
    for (uint32_t i = 0; i < spec->fleet.node_group_count; i++) {
        is_found |= strcmp(spec->fleet.node_groups[i].name, name) == 0;
    }
    return is_found;
}

void build_externals(struct build *build, struct view view)
{
    struct spec_fleet *fleet = &build->spec->fleet;
    const uint32_t count = view_count(view, "dependencies");
    const char *names[SPEC_EXTERNALS_MAX];
    if (count > SPEC_EXTERNALS_MAX) {
        build_complain(build, view, "dependencies", MISTAKE_TOO_MANY,
                       "there are %u dependencies, but at most %d are supported", count,
                       SPEC_EXTERNALS_MAX);
    }
    if (count == 0 || count > SPEC_EXTERNALS_MAX) {
        return;
    }
    struct spec_external *externals = arena_alloc_array(build->arena, count, sizeof(*externals));
    for (uint32_t i = 0; i < count; i++) {
        const struct view item = view_item(view, "dependencies", i);
        names[i] = view_text(item, "name");
        externals[i] =
            (struct spec_external){names[i], RNG_ALWAYS - read_level(build, item, "availability"),
                                   view_number(item, "mttr", 1)};
        if (has_rates(build->spec, names[i])) {
            build_complain(build, item, "name", MISTAKE_CONFLICTING_KEYS,
                           "the group '%s' already has failure rates: remove them or this entry",
                           names[i]);
        }
    }
    build_check_unique(build, view, "dependencies", names, count);
    fleet->externals = externals;
    fleet->external_count = count;
    if (fleet->estimator == SPEC_ESTIMATOR_AUTO) {
        fleet->estimator = SPEC_ESTIMATOR_EXACT;
    } else if (fleet->estimator != SPEC_ESTIMATOR_EXACT &&
               fleet->estimator != SPEC_ESTIMATOR_DECOMPOSE) {
        build_complain(build, view, "estimator", MISTAKE_UNSUPPORTED_ESTIMATOR,
                       "'dependencies' works only with the estimators exact and decompose");
    }
}
