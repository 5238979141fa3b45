/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A leader of libraft 0.15 only ever tries to commit the last entry that it has stored. It commits
 * nothing as long as each acknowledgement finds a newer entry in its log.
 *
 * The rule: a round begins at the end of the leader's log, and ends when the leader and a majority
 * have stored that entry. Raft commits it then. A round is missed if the commit index has not moved
 * at all. A stall is 3 or more missed rounds in a row that span at least 100 ms. A partition, a
 * slow disk or a busy CPU makes a round long, but does not make it a missed one.
 *
 * Example: with a round trip of 20 ms and a write every 5 ms, the acknowledgement of entry 10 finds
 * entry 14 in the log, that of 14 finds 18, and so on. */
#include "stall.h"

/* Overlapping writes often miss a round or two, and the next gap between writes commits them. */
#define STALL_ROUNDS_MIN      3
#define STALL_DURATION_NS_MIN INT64_C(100000000)

void stall_watch(struct stall *stall, struct sq_env *env, struct raft *raft)
{
    if (!LIBRARY_STALLS || library_state(raft) != RAFT_LEADER) {
        return;
    }
    const bool has_moved =
        raft->current_term != stall->term || raft->commit_index != stall->commit_index;
    if (has_moved || stall->awaited <= raft->commit_index) {
        *stall = (struct stall){.term = raft->current_term,
                                .commit_index = raft->commit_index,
                                .awaited = raft_last_index(raft)};
        return;
    }
    if (stall->is_reported || !library_could_commit(raft, stall->awaited) ||
        raft_last_index(raft) <= stall->awaited) {
        return;
    }
    const sq_time now = env->clock->monotonic(env);
    stall->awaited = raft_last_index(raft);
    stall->since = stall->missed++ == 0 ? now : stall->since;
    if (stall->missed >= STALL_ROUNDS_MIN && now - stall->since >= STALL_DURATION_NS_MIN) {
        stall->is_reported = true;
        env->trace->note(env, SQ_NOTE_SERVER_ERROR, "commit-stall",
                         "a known bug of libraft 0.15 (libraft-commit-stall) stopped all "
                         "commits while new requests kept arriving in the group");
    }
}
