/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/doubt/doubts.h"

#include "analysis/doubt/interference.h"

/* The answer names the first doubt of a cell, so causes come before their consequences. */
void doubts_apply(struct judging *judging)
{
    vec_init(&judging->doubts, sizeof(struct judging_doubt), UINT32_MAX);
    judge_threshold_limits(judging);
    judge_estimate_flaws(judging);
    judge_episodes(judging);
    judge_downtime_interference(judging);
    judge_calls(judging);
    judge_unmet(judging);
    judge_interference(judging);
    judge_notes(judging);
    judge_timing(judging);
    judge_tested(judging);
    judge_doubts(judging);
    judge_regression(judging);
    vec_release(&judging->doubts);
}
