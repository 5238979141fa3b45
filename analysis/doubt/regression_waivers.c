/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * In a regression test (sim/spec/regression.h), the doubt `untested-regression` replaces all others
 * that only say that a part was idle or untested. */
#include "analysis/doubt/interference.h"

#include "sim/spec/cpu_cost.h"
#include "sim/spec/judging.h"

#include <string.h>

static bool is_listed(const struct spec_regression_names *names, const char *name)
{
    for (uint32_t i = 0; i < names->count; i++) {
        if (strcmp(names->items[i], name) == 0) {
            return true;
        }
    }
    return false;
}

/* Only a load shows that a system is alive. Without one, its checks and assertions must. */
bool regression_waives(const struct run_spec *spec, const struct interference *found)
{
    if (found->kind == INTERFERENCE_FAILED_COMMAND || found->kind == INTERFERENCE_REJECTED_TELL) {
        return !spec_has_check(spec, found->subject) &&
               !is_listed(&spec->regression.faults, found->subject);
    }
    if (found->kind == INTERFERENCE_NO_CPU_COST) { /* an idle slowdown is like any idle fault */
        const size_t length = strlen(CPU_COST_FAULT_PREFIX);
        return found->subject != nullptr &&
               strncmp(found->subject, CPU_COST_FAULT_PREFIX, length) == 0 &&
               !is_listed(&spec->regression.faults, found->subject + length);
    }
    if (found->kind == INTERFERENCE_NOTHING_CHECKED || found->kind == INTERFERENCE_UNTESTED_CHECK ||
        found->kind == INTERFERENCE_UNTESTED_ASSERTION) {
        return spec->load_count > 0;
    }
    /* A threshold is the question of the test. */
    return found->kind == INTERFERENCE_PAST_END ||
           (interference_row_of(found->kind)->family == FAMILY_UNTESTED &&
            found->kind != INTERFERENCE_UNTESTED_REGRESSION &&
            found->kind != INTERFERENCE_UNTESTED_THRESHOLD);
}

/* If all runs have their verdict, a check can lack only the evidence of its configuration. */
static bool is_waived_claim(const struct judging *judging, const struct outcome_claim *claim,
                            uint32_t cell)
{
    const struct outcome_cell *counts = &judging->outcome->cells[cell];
    const bool has_load = judging->asked->cells[cell].spec->load_count > 0;
    return claim->kind == OUTCOME_FAULT || claim->kind == OUTCOME_LOAD ||
           (has_load && claim->kind == OUTCOME_PROBE) ||
           (has_load && claim->kind == OUTCOME_CHECK && counts->pass == counts->runs);
}

static void waive(struct judging *judging, struct outcome_claim *claim)
{
    if (claim->status == EXIT_UNKNOWN) {
        claim->status = EXIT_HELD;
        claim->is_open = claim->is_idle = false;
        claim->observed = arena_printf(&judging->outcome->arena,
                                       "%s (not needed in a regression test)", claim->observed);
    }
}

void judge_regression(struct judging *judging)
{
    for (uint32_t i = 0; i < judging->doubts.count; i++) {
        const struct judging_doubt *doubt = vec_at(&judging->doubts, i);
        const struct run_spec *spec = judging->asked->cells[doubt->cell].spec;
        if (spec->regression.is_asked && regression_waives(spec, &doubt->found)) {
            waive(judging, vec_at(&judging->claims, doubt->claim));
        }
    }
    for (uint32_t i = 0; i < judging->claims.count; i++) {
        struct outcome_claim *claim = vec_at(&judging->claims, i);
        const uint32_t cell = claim->cell != OUTCOME_WHOLE ? claim->cell : 0;
        if (judging->asked->cells[cell].spec->regression.is_asked &&
            is_waived_claim(judging, claim, cell)) {
            waive(judging, claim);
        }
    }
}
