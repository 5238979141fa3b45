/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads the key `regression`. A name that the scenario lacks is no error, but makes the test
 * UNKNOWN: an override may have removed that fault or load. */
#include "sim/input/build/build.h"
#include "sim/input/language.h"

static const struct schema_key regression_keys[] = {
    {.name = "faults",
     .form = SCHEMA_LIST,
     .type = SCHEMA_TEXT,
     .description = "Names of the faults that must take effect",
     .example = "[crash]"},
    {.name = "loads",
     .form = SCHEMA_LIST,
     .type = SCHEMA_TEXT,
     .description = "Names of the loads that must send requests",
     .example = "[writes]"},
    {.name = "served",
     .form = SCHEMA_LIST,
     .type = SCHEMA_TEXT,
     .description = "Kinds of request, as LOAD/REQUEST, of which one must succeed before the first "
                    "fault",
     .example = "[writes/update]"},
    {.name = "within",
     .type = SCHEMA_DURATION,
     .min = 1,
     .max = 365 * DAY,
     .initial = "30s",
     .description = "Time that the system gets after 'time.limit' to show that it is alive. A "
                    "second run ends all faults at that limit, and sends a light load until each "
                    "kind of request has succeeded",
     .example = "2m"},
};
const struct schema_object regression_object = OBJECT("regression", regression_keys);

static struct spec_regression_names read_names(struct build *build, struct view view,
                                               const char *key)
{
    const uint32_t count = view_count(view, key);
    const char **items = (const char **)arena_alloc_array(build->arena, count, sizeof(*items));
    for (uint32_t i = 0; i < count; i++) {
        items[i] = view_item_text(view, key, i);
    }
    return (struct spec_regression_names){items, count};
}

void build_regression(struct build *build)
{
    if (!view_has(build->root, "regression")) {
        return;
    }
    if (build->spec->fleet.is_asked) {
        build_complain(build, build->root, "regression", MISTAKE_CONFLICTING_KEYS,
                       "an availability estimate cannot be a regression test: remove 'regression'");
    }
    const struct view view = view_at(build->root, "regression");
    build->spec->regression = (struct spec_regression){
        .is_asked = true,
        .is_observed = true,
        .faults = read_names(build, view, "faults"),
        .loads = read_names(build, view, "loads"),
        .served = read_names(build, view, "served"),
        .within_ns = view_number(view, "within", 0),
    };
}
