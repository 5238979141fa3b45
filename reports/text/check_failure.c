/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "reports/text/check_failure.h"

#include <string.h>

bool check_failure_is_expected(const struct outcome *outcome, const struct outcome_check *check)
{
    for (uint32_t i = 0; i < outcome->claim_count; i++) {
        const struct outcome_claim *claim = &outcome->claims[i];
        if (claim->kind == OUTCOME_CHECK && claim->status == EXIT_CHECK_FAILED &&
            strcmp(claim->name, check->name) == 0) {
            return false;
        }
    }
    return strcmp(check->name, "verdict") != 0; /* its failures are compared with a share */
}

bool check_failure_is_withdrawn(const struct outcome *outcome, const struct outcome_check *check)
{
    bool is_unknown = false;
    for (uint32_t i = 0; i < outcome->claim_count && check->violated > 0; i++) {
        const struct outcome_claim *claim = &outcome->claims[i];
        if (claim->kind == OUTCOME_CHECK && strcmp(claim->name, check->name) == 0) {
            if (claim->status == EXIT_CHECK_FAILED || claim->is_expected) {
                return false;
            }
            is_unknown = is_unknown || claim->status == EXIT_UNKNOWN;
        }
    }
    return is_unknown;
}
