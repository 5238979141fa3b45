/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A twin is a fork of this process, made during a run, that finishes the run in its own way. It has
 * a copy-on-write copy of the whole simulation, including the memory of the code under test, while
 * the run stays paused in the parent. Runs that diverge at that instant thus compute their common
 * prefix only once. */
#ifndef SQUALL_WORKER_FORK_RUN_H
#define SQUALL_WORKER_FORK_RUN_H

#include "analysis/run/result.h"
#include "sim/host/program/snapshot.h"
#include "sim/worker/cpu_account.h"

#include <stdint.h>
#include <sys/types.h>

/* Called in the twin to finish the run in the given way. The twin's state afterwards is
 * irrelevant. */
typedef void fork_run_fn(void *context, uint32_t way, struct run_result *result);

struct fork_job {
    fork_run_fn *go_on;
    void *context;
    uint32_t way;
    int64_t cpu_limit_ns;
    const struct snapshot *snapshot; /* with copies for this twin; NULL: no programs run */
    /* These get the contents that they have at the twin's end. Each may be NULL. */
    struct vec *bytes;
    struct cpu_account *account;
};

/* Returns false if there is no result, for example because the code under test crashed or hung, or
 * fork failed. The finding is then the result of the same run made on its own. The verdict
 * becomes VERDICT_ERROR if squall or the host has failed in the twin, which has reported that. */
bool fork_run(const struct fork_job *job, struct run_result *result);

/* Makes this process end when its parent does. */
void fork_run_exit_with_parent(pid_t parent);

#endif
