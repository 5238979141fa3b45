/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Observe: tells the checkers what changed inside a raft instance, by comparing its public fields
 * with what was told last. Called wherever raft lets something out (a message, a write, an applied
 * command) and after every event. */
#ifndef SQUALL_MODELS_RAFT_OBSERVE_H
#define SQUALL_MODELS_RAFT_OBSERVE_H

#include "library.h"
#include "squall.h"

struct observer {
    bool is_started; /* raft_start has returned */
    unsigned state;
    raft_term term;
    raft_index commit_index;
    raft_index configuration_index;
    raft_index uncommitted_index;
    uint64_t disk_errors; /* counted by the owner: the only excuse for giving up */
};

void observe_change(struct sq_env *env, const struct raft *raft, struct observer *observer,
                    raft_index commit_index);

static inline void observe_with(struct sq_env *env, const struct raft *raft,
                                struct observer *observer, raft_index commit_index)
{
    if (library_state(raft) != observer->state || raft->current_term != observer->term ||
        commit_index != observer->commit_index ||
        library_configuration_index(raft) != observer->configuration_index ||
        raft->configuration_uncommitted_index != observer->uncommitted_index) {
        observe_change(env, raft, observer, commit_index);
    }
}

static inline void observe(struct sq_env *env, const struct raft *raft, struct observer *observer)
{
    observe_with(env, raft, observer, raft->commit_index);
}

/* For the calls that write to the disk. libraft 0.22 may have committed entries that it is only
 * about to append, so its commit index is reported with the next message or applied entry. */
static inline void observe_before_write(struct sq_env *env, const struct raft *raft,
                                        struct observer *observer)
{
    observe_with(env, raft, observer,
                 LIBRARY_HAS_STEPS ? observer->commit_index : raft->commit_index);
}

/* True if the log in libraft's memory is well-formed and has this last index. */
bool observe_log_ends_at(const struct raft *raft, raft_index last_index);
/* The entry that raft's memory holds at `index`, or NULL. */
const struct raft_entry *observe_entry(const struct raft *raft, raft_index index);

#endif
