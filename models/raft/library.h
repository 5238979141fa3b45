/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Compatibility layer for the supported libraft releases: 0.15 (Debian 12), 0.18 (from source) and
 * 0.22 (Debian 13). library.mk keeps other releases out of the build.
 *
 * In 0.22, the core is a function (raft_step) that performs no I/O. An adapter, src/legacy.c,
 * drives struct raft_io with the result of each step. That changes the contract of struct raft_io:
 *
 * - libraft queues the callbacks of completed requests, and the I/O backend must run them.
 * - A write of the log or of a snapshot must not fail. The backend retries it.
 * - The backend reports its free disk space, and responses carry that figure to the leader.
 * - Every append is preceded by a call of truncate, which usually removes nothing.
 * - The commit index advances before the entries of the same step are appended. */
#ifndef SQUALL_MODELS_RAFT_LIBRARY_H
#define SQUALL_MODELS_RAFT_LIBRARY_H

#include "squall.h"

#include <raft.h>

#if defined(RAFT_VERSION_NUMBER) && RAFT_VERSION_NUMBER >= 2200
#define LIBRARY_HAS_STEPS 1
#else
#define LIBRARY_HAS_STEPS 0
#endif

/* Only 0.15 has the commit stall (stall.c), and only it lacks this macro. */
#ifdef RAFT_VERSION_NUMBER
#define LIBRARY_STALLS 0
#else
#define LIBRARY_STALLS 1
#endif

/* Whether a vote result responds to a pre-vote request or to a vote request. */
enum library_pre_vote {
    LIBRARY_NOT_SAID,
    LIBRARY_PRE_VOTE,
    LIBRARY_VOTE,
};

#ifdef RAFT_LOG_HEADER
#include RAFT_LOG_HEADER
#elif LIBRARY_HAS_STEPS
/* The first members of the ring buffer in libraft's src/log.h, which is not installed. Each boot
 * verifies this layout (observe_log_ends_at). */
struct raft_log {
    struct raft_entry *entries;
    size_t size;
    size_t front;
    size_t back;
    raft_index offset;
};
#endif

#if LIBRARY_HAS_STEPS
#define RAFT_IO_APPEND_ENTRIES        RAFT_APPEND_ENTRIES
#define RAFT_IO_APPEND_ENTRIES_RESULT RAFT_APPEND_ENTRIES_RESULT
#define RAFT_IO_REQUEST_VOTE          RAFT_REQUEST_VOTE
#define RAFT_IO_REQUEST_VOTE_RESULT   RAFT_REQUEST_VOTE_RESULT
#define RAFT_IO_INSTALL_SNAPSHOT      RAFT_INSTALL_SNAPSHOT
#define RAFT_IO_TIMEOUT_NOW           RAFT_TIMEOUT_NOW
#endif

/* Call after raft_init. libraft's messages then go to the run's trace through `tracer`, which must
 * stay where it is. The default tracer would read the real clock. */
void library_attach(struct raft *raft, struct raft_tracer *tracer, struct sq_env *env);
/* Runs the queued callbacks of completed requests. Releases before 0.22 queue none. */
void library_complete_requests(struct raft *raft);
/* Tells libraft whether the disk has room for more entries. */
void library_set_disk_full(struct raft_io *io, bool is_full);
/* True if this leader and a majority of the voters have stored the entry. Always false without
 * LIBRARY_STALLS, because later releases hide the progress of the followers. */
bool library_could_commit(const struct raft *raft, raft_index index);

enum library_pre_vote library_pre_vote(const struct raft_request_vote_result *result);
void library_set_pre_vote(struct raft_request_vote_result *result, enum library_pre_vote pre_vote);
/* The features and the free disk space that a response reports, in one word. Other messages, and
 * releases before 0.22, have 0. */
uint32_t library_capacity(const struct raft_message *message);
void library_set_capacity(struct raft_message *message, uint32_t word);

#if LIBRARY_HAS_STEPS

static inline const struct raft_log *library_log(const struct raft *raft)
{
    return raft->legacy.log;
}

/* After raft_close, libraft 0.22 keeps its last state but has freed that state's memory. */
static inline bool library_is_closed(const struct raft *raft)
{
    return raft->legacy.closing;
}

/* For use in snapshot_put: true for the node's own snapshot, false for one from the leader. */
static inline bool library_puts_own_snapshot(const struct raft *raft)
{
    return !raft->snapshot.installing;
}

static inline bool library_is_taking_snapshot(const struct raft *raft)
{
    return raft->legacy.snapshot_taking;
}

#else

static inline const struct raft_log *library_log(const struct raft *raft)
{
#ifdef RAFT_VERSION_NUMBER
    return raft->log;
#else
    return &raft->log;
#endif
}

/* These releases enter the state RAFT_UNAVAILABLE instead, in which every call is safe. */
static inline bool library_is_closed(const struct raft *)
{
    return false;
}

static inline bool library_is_taking_snapshot(const struct raft *raft)
{
    return raft->snapshot.pending.term != 0;
}

static inline bool library_puts_own_snapshot(const struct raft *raft)
{
    return library_is_taking_snapshot(raft);
}

#endif

/* RAFT_FOLLOWER, RAFT_CANDIDATE or RAFT_LEADER. After raft_close, it is RAFT_UNAVAILABLE. */
static inline unsigned library_state(const struct raft *raft)
{
    return library_is_closed(raft) ? RAFT_UNAVAILABLE : raft->state;
}

static inline raft_index library_configuration_index(const struct raft *raft)
{
#ifdef RAFT_VERSION_NUMBER
    return raft->configuration_committed_index;
#else
    return raft->configuration_index;
#endif
}

#endif
