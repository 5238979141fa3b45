/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The answer of a campaign that estimates availability. */
#include "analysis/outcome/answer.h"

bool answer_availability(struct answering *answering)
{
    if (!answering->judging->asked->cells[0].spec->fleet.is_asked) {
        return false;
    }
    answer_about(answering, OUTCOME_ASKS_AVAILABILITY, OUTCOME_WHOLE, NULL);
    answer_say(answering, "Availability was estimated from %lld runs",
               (long long)answering->outcome->runs);
    return true;
}
