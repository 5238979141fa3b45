/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/outcome/asked.h"

#include "analysis/metastability/metastability.h"
#include "sim/spec/judging.h"

#include <string.h>

bool expects_violations(const struct asked_cell *cell)
{
    const struct run_spec *spec = cell->spec;
    if (spec->expect != SPEC_EXPECT_VIOLATED || spec->expect_cell_count == 0) {
        return spec->expect == SPEC_EXPECT_VIOLATED;
    }
    for (uint32_t i = 0; i < spec->expect_cell_count; i++) {
        if (strstr(cell->label, spec->expect_cells[i]) != NULL) {
            return true;
        }
    }
    return false;
}

static bool is_named(const struct run_spec *spec, const char *check)
{
    for (uint32_t i = 0; i < spec->expect_check_count; i++) {
        if (strcmp(spec->expect_checks[i], check) == 0) {
            return true;
        }
    }
    return false;
}

/* A run that did not recover and has no label is metastable or permanent, so it does not contradict
 * a scenario that expects either. */
bool expects_violation(const struct run_spec *spec, const char *check)
{
    return is_named(spec, check) || (strcmp(check, METASTABILITY_NO_RECOVERY) == 0 &&
                                     (is_named(spec, "metastable") || is_named(spec, "permanent")));
}

bool asked_is_confirmed_by(const struct run_spec *spec, const char *check)
{
    return is_named(spec, check) || (strcmp(check, METASTABILITY_NO_RECOVERY) == 0 &&
                                     is_named(spec, "metastable") && is_named(spec, "permanent"));
}

bool asked_is_meant(const struct asked_cell *cell, const char *check)
{
    return (expects_violations(cell) && expects_violation(cell->spec, check)) ||
           (cell->spec->verdicts_expected != 0 && strcmp(check, "verdict") == 0);
}

const struct spec_check *asked_check(const struct run_spec *spec, const char *name)
{
    for (uint32_t i = 0; i < spec->check_count; i++) {
        if (strcmp(spec->checks[i].name, name) == 0) {
            return &spec->checks[i];
        }
    }
    return NULL;
}

bool asked_has_episodes(const struct run_spec *spec)
{
    return spec->fleet.is_asked && spec->fleet.estimator == SPEC_ESTIMATOR_DECOMPOSE;
}

bool asked_has_weak_disk(const struct asked_cell *cell, uint64_t seed)
{
    const struct run_spec *spec = cell->spec;
    bool is_weak = false;
    for (sq_node node = 0; node < (spec->disk_rule_count > 0 ? spec->node_count : 1); node++) {
        is_weak |= !spec_disk_of(spec, node, seed)->journal.exists;
    }
    return is_weak;
}
