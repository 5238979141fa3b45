/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Stall: notices the commit stall of libraft 0.15, and reports it as the doubt `commit-stall`.
 * It only reads the library's state, and changes no event of a run. */
#ifndef SQUALL_MODELS_RAFT_STALL_H
#define SQUALL_MODELS_RAFT_STALL_H

#include "library.h"
#include "squall.h"

/* All zero at boot. */
struct stall {
    raft_term term;
    raft_index commit_index;
    raft_index awaited; /* the end of the log when the current round began */
    uint32_t missed;    /* rounds that have ended without a commit */
    sq_time since;      /* monotonic: the end of the first of them */
    bool is_reported;
};

/* Call at the end of each event. */
void stall_watch(struct stall *stall, struct sq_env *env, struct raft *raft);

#endif
