/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/outcome/tested.h"

#include "analysis/outcome/judging.h"
#include "sim/base/base.h"

static struct outcome_tested *tested_of(struct outcome *outcome)
{
    if (outcome->tested == NULL) {
        outcome->tested = arena_alloc(&outcome->arena, sizeof(*outcome->tested));
    }
    return outcome->tested;
}

void judging_observation(struct judging *judging, const char *topic, const char *text)
{
    struct outcome_tested *tested = tested_of(judging->outcome);
    ASSERT(tested->line_count < TESTED_LINES_MAX);
    tested->lines[tested->line_count++] =
        (struct tested_line){judging_text(judging, topic), judging_text(judging, text)};
}

void judge_tested(struct judging *judging)
{
    const struct outcome *outcome = judging->outcome;
    long long offered = 0;
    long long ok = 0;
    for (uint32_t i = 0; i < outcome->cell_count; i++) {
        offered += outcome->cells[i].offered;
        ok += outcome->cells[i].ok;
    }
    if (offered > 0) {
        judging_observation(
            judging, "requests",
            arena_printf(&judging->outcome->arena, "%lld of %lld succeeded", ok, offered));
    }
}
