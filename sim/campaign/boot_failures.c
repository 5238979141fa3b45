/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/campaign/boot_failures.h"

#include "sim/base/hash.h"
#include "sim/input/plan.h"
#include "sim/spec/check_kind.h"

#include <string.h>

constexpr uint32_t RUNS_MIN = 3;

/* Without a readiness condition, a server that cannot start exits just after time 0. */
static bool is_unbooted(const struct run_spec *spec, const struct run_result *result)
{
    const struct result_violation *failure = result_first_violation(result);
    const struct result_fault *faults = result->faults.items;
    const bool has_exited_early =
        failure != nullptr && strcmp(failure->check, SPEC_RUNS_CHECK) == 0 &&
        (result->faults.count == 0 || failure->time_ns < faults[0].start_ns);
    return result->is_unbooted || (has_exited_early && spec->load_count > 0 && result->ok == 0);
}

bool boot_failures_add(struct boot_failures *failures, const struct plan *plan, uint32_t cell,
                       const struct run_result *result)
{
    const struct run_spec *spec = &plan->cells[cell].spec;
    const struct result_violation *failure = result_first_violation(result);
    const uint64_t error = hash_text(failure != nullptr ? failure->signature.text : result->reason);
    const bool is_foreseen = spec->expect == SPEC_EXPECT_VIOLATED ||
                             (failure == nullptr && result->violations.count > 0);
    failures->has_other |= !is_unbooted(spec, result) || is_foreseen ||
                           result->verdict == VERDICT_PASS ||
                           (failures->run_count > 0 && error != failures->error);
    failures->error = error;
    failures->run_count++;
    failures->cell_count += cell == failures->cell_count ? 1 : 0;
    /* The cases of an outage test are one system. */
    const bool has_tried_all = failures->cell_count == plan->cell_count || spec->outage != nullptr;
    return !failures->has_other && failures->run_count >= RUNS_MIN && has_tried_all;
}
