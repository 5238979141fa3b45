/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/input/inherited_test.h"

#include "sim/base/base.h"
#include "sim/input/convert.h"
#include "sim/input/scenario_private.h"
#include "sim/spec/lookup.h"
#include "sim/spec/threshold.h"

#include <string.h>

struct omission {
    struct scenario *scenario;
    const struct run_spec *spec;
    const char *recipe; /* the file of the faults */
};

typedef bool is_of_test_fn(const struct omission *omission, const struct yaml_node *item);

static bool is_inherited(const struct omission *omission, const struct yaml_node *item)
{
    return item != NULL && item->place.file != NULL &&
           strcmp(item->place.file, omission->recipe) == 0;
}

static bool is_temporary_fault(const struct omission *omission, const struct yaml_node *item)
{
    const char *name = convert_text(item, "name");
    const struct spec_fault *fault = name != NULL ? spec_find_fault(omission->spec, name) : NULL;
    return fault != NULL && !spec_fault_is_permanent(fault, omission->spec->warmup_ns);
}

static bool expects_faults(const struct omission *omission, const struct yaml_node *item)
{
    return is_inherited(omission, item) && convert_at(item, "always") == NULL;
}

/* Removes such items from a list or a mapping of the scenario. */
static void omit(const struct omission *omission, const char *key, is_of_test_fn *is_of_test)
{
    struct scenario *scenario = omission->scenario;
    struct arena *arena = &scenario->arena;
    const struct yaml_node *node = yaml_find(scenario->tree, key);
    if (node == NULL || node->count == 0) {
        return;
    }
    const struct yaml_node *rest = node;
    const struct yaml_node **items =
        arena_alloc_array(arena, node->count, sizeof(const struct yaml_node *));
    uint32_t count = 0;
    for (uint32_t i = 0; i < node->count; i++) {
        if (!is_of_test(omission, node->items[i])) {
            items[count++] = node->items[i];
        } else if (node->kind == YAML_MAPPING) {
            rest = yaml_with(arena, rest, node->keys[i], NULL);
        }
    }
    if (node->kind == YAML_SEQUENCE) {
        rest = yaml_sequence_new(arena, node->place, items, count);
    }
    scenario->tree = yaml_with(arena, scenario->tree, yaml_find_key(scenario->tree, key),
                               count > 0 ? rest : NULL);
}

/* An override or an axis may change any part of the test, which must then exist. */
static bool is_mentioned(const struct scenario *scenario, const struct plan_options *options)
{
    return yaml_find(scenario->own, "faults") != NULL ||
           plan_varies(scenario, options, "faults*") || plan_varies(scenario, options, "checks*");
}

/* At the recipe's own size, its test is as valid as in the recipe. */
static bool varies_size(const struct scenario *scenario, const struct plan_options *options)
{
    return plan_varies(scenario, options, "system*.nodes*") ||
           plan_varies(scenario, options, "system*.replicas*");
}

/* The test of such a file was written for the estimate. */
static bool asks_for_estimate(const struct omission *omission)
{
    bool is_asked = is_inherited(omission, yaml_find(omission->scenario->tree, "availability"));
    for (uint32_t i = 0; i < omission->spec->threshold_count; i++) {
        const struct spec_threshold *threshold = &omission->spec->thresholds[i];
        is_asked |= threshold->estimate.service != NULL && threshold->place.file != NULL &&
                    strcmp(threshold->place.file, omission->recipe) == 0;
    }
    return is_asked;
}

void inherited_test_omit(struct scenario *scenario, const struct run_spec *spec,
                         const struct plan_options *options, struct diag *diag)
{
    const struct yaml_node *faults = yaml_find(scenario->tree, "faults");
    if (faults == NULL || faults->kind != YAML_SEQUENCE || faults->place.file == NULL ||
        yaml_find(scenario->tree, "availability") == NULL || spec->mix != NULL ||
        spec->metastability.is_asked || is_mentioned(scenario, options) ||
        !varies_size(scenario, options)) {
        return;
    }
    const struct omission omission = {scenario, spec, faults->place.file};
    bool has_test = false;
    for (uint32_t i = 0; i < faults->count; i++) {
        has_test |= is_temporary_fault(&omission, faults->items[i]);
    }
    if (!has_test || asks_for_estimate(&omission)) {
        return;
    }
    omit(&omission, "faults", is_temporary_fault);
    omit(&omission, "checks", expects_faults);
    omit(&omission, "thresholds", is_inherited);
    static const char *const keys[] = {"expect", "seedsPerBoot"};
    for (uint32_t i = 0; i < ARRAY_COUNT(keys); i++) {
        if (is_inherited(&omission, yaml_find(scenario->tree, keys[i]))) {
            scenario->tree = scenario_without(&scenario->arena, scenario->tree, keys[i]);
        }
    }
    diag_warn(diag, faults->place, 1, MISTAKE_INEFFECTIVE_FAULT,
              "the availability curve omits these inherited faults, and their file's thresholds, "
              "'expect', 'seedsPerBoot' and checks other than 'always'. To keep all of them, copy "
              "the faults to the scenario that has 'availability'");
}
