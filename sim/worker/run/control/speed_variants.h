/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Repeats some runs with measured CPU time or derived costs at half or double speed or with
 * preemption, and adds the answers to the questions of analysis/doubt/speed_question.h to their
 * results. A variant is not stored, and cannot be replayed. */
#ifndef SQUALL_WORKER_SPEED_VARIANTS_H
#define SQUALL_WORKER_SPEED_VARIANTS_H

#include "analysis/doubt/speed_question.h"
#include "analysis/run/result.h"
#include "sim/base/arena.h"
#include "sim/base/map.h"
#include "sim/input/plan.h"

/* Makes the run of the variant, with its arms. The cell stays valid until the next variant ends. */
typedef void speed_variants_run_fn(void *context, const struct cell *variant,
                                   struct run_result *result);

struct speed_variants {
    struct map counts;      /* of the variants so far, by cell, question and kind */
    struct arena arenas[2]; /* used in turn, because a world refers to the spec of its last run */
    uint32_t turn;
    struct run_result result;
    speed_variants_run_fn *run;
    void *context;
};

void speed_variants_init(struct speed_variants *variants, speed_variants_run_fn *run,
                         void *context);
/* `result` is that of a run of the cell, with its arms. */
void speed_variants_run(struct speed_variants *variants, const struct cell *cell,
                        enum point_figure figure, struct run_result *result);

#endif
