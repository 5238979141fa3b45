/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Observe reads fields of struct raft and struct raft_log (library.h). Nothing
 * is corrected or left out: when libraft breaks its own rules, the checkers are to see it.
 *
 * Only the commit index that raft_start sets is not told: it is the index of the snapshot, or 1,
 * for the entry that founded the group and that every member is given. Nobody decided it then. */
#include "observe.h"

static enum sq_role role_of(unsigned state)
{
    switch (state) {
    case RAFT_FOLLOWER:
        return SQ_ROLE_FOLLOWER;
    case RAFT_CANDIDATE:
        return SQ_ROLE_CANDIDATE;
    case RAFT_LEADER:
        return SQ_ROLE_LEADER;
    default:
        return SQ_ROLE_NONE;
    }
}

static void see_configuration(struct sq_env *env, const struct raft_configuration *configuration)
{
    uint64_t voters = 0;
    uint64_t mask = 0;
    for (unsigned i = 0; i < configuration->n; i++) {
        const struct raft_server *server = &configuration->servers[i];
        if (server->role == RAFT_VOTER) {
            voters++;
            mask |= server->id >= 1 && server->id <= 64 ? UINT64_C(1) << (server->id - 1) : 0;
        }
    }
    env->trace->see(env, SQ_SEE_CONFIG, voters, mask, 0, NULL);
}

void observe_change(struct sq_env *env, const struct raft *raft, struct observer *observer,
                    raft_index commit_index)
{
    const unsigned state = library_state(raft);
    bool was_leader = observer->state == RAFT_LEADER && observer->term == raft->current_term;
    bool gave_up =
        observer->is_started && state == RAFT_UNAVAILABLE && observer->state != RAFT_UNAVAILABLE;
    if (library_configuration_index(raft) != observer->configuration_index ||
        raft->configuration_uncommitted_index != observer->uncommitted_index) {
        observer->configuration_index = library_configuration_index(raft);
        observer->uncommitted_index = raft->configuration_uncommitted_index;
        see_configuration(env, &raft->configuration);
    }
    const bool is_new_state = state != observer->state;
    if (is_new_state) {
        env->trace->role(env, role_of(state));
    }
    observer->state = state;
    observer->term = raft->current_term;
    if (state == RAFT_LEADER && !was_leader) {
        env->trace->see(env, SQ_SEE_LEADER, raft->current_term, 0, 0, NULL);
    }
    if (commit_index != observer->commit_index) {
        observer->commit_index = commit_index;
        if (observer->is_started) {
            env->trace->see(env, SQ_SEE_COMMIT, commit_index, raft->current_term,
                            state == RAFT_LEADER, NULL);
        }
    }
    if (is_new_state) {
        env->trace->always(env, !gave_up || observer->disk_errors > 0, "raft.stays-available",
                           "libraft became unavailable although no disk operation had failed");
    }
}

static size_t entry_count(const struct raft_log *log)
{
    return log->front <= log->back ? log->back - log->front : log->size - log->front + log->back;
}

bool observe_log_ends_at(const struct raft *raft, raft_index last_index)
{
    const struct raft_log *log = library_log(raft);
    return log->front <= log->size && log->back <= log->size &&
           log->offset + entry_count(log) == last_index;
}

const struct raft_entry *observe_entry(const struct raft *raft, raft_index index)
{
    const struct raft_log *log = library_log(raft);
    if (log->entries == NULL || log->size == 0 || index <= log->offset) {
        return NULL;
    }
    size_t count = entry_count(log);
    size_t place = (size_t)(index - log->offset - 1);
    return place < count ? &log->entries[(log->front + place) % log->size] : NULL;
}
