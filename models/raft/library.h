/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Compatibility layer for the supported libraft releases. Debian ships 0.15. The last release,
 * 0.18, is built from source (make RAFT_PREFIX=...), because its struct raft_log is private. */
#ifndef SQUALL_MODELS_RAFT_LIBRARY_H
#define SQUALL_MODELS_RAFT_LIBRARY_H

#include "squall.h"

#include <raft.h>

/* Whether a vote result responds to a pre-vote request or to a vote request. */
enum library_pre_vote {
    LIBRARY_NOT_SAID,
    LIBRARY_PRE_VOTE,
    LIBRARY_VOTE,
};

#ifdef RAFT_VERSION_NUMBER

#include RAFT_LOG_HEADER

/* A tracer that writes to the run's trace; its `impl` is the env. libraft's default tracer would
 * read the environment and the real clock. */
static inline void library_tell(struct raft_tracer *tracer, const char *file, unsigned line,
                                const char *function, unsigned level, const char *message)
{
    struct sq_env *env = tracer->impl;
    env->trace->detail(env, message);
    (void)file;
    (void)line;
    (void)function;
    (void)level;
}

static inline const struct raft_log *library_log(const struct raft *raft)
{
    return raft->log;
}

static inline raft_index library_configuration_index(const struct raft *raft)
{
    return raft->configuration_committed_index;
}

static inline enum library_pre_vote library_pre_vote(const struct raft_request_vote_result *result)
{
    return result->pre_vote ? LIBRARY_PRE_VOTE : LIBRARY_VOTE;
}

static inline void library_set_pre_vote(struct raft_request_vote_result *result,
                                        enum library_pre_vote pre_vote)
{
    result->version = pre_vote == LIBRARY_NOT_SAID ? 1 : RAFT_REQUEST_VOTE_RESULT_VERSION;
    result->pre_vote = pre_vote == LIBRARY_PRE_VOTE;
}

#else

static inline void library_tell(struct raft_tracer *tracer, const char *file, int line,
                                const char *message)
{
    struct sq_env *env = tracer->impl;
    env->trace->detail(env, message);
    (void)file;
    (void)line;
}

static inline const struct raft_log *library_log(const struct raft *raft)
{
    return &raft->log;
}

static inline raft_index library_configuration_index(const struct raft *raft)
{
    return raft->configuration_index;
}

static inline enum library_pre_vote library_pre_vote(const struct raft_request_vote_result *result)
{
    return result->pre_vote == raft_tribool_true    ? LIBRARY_PRE_VOTE
           : result->pre_vote == raft_tribool_false ? LIBRARY_VOTE
                                                    : LIBRARY_NOT_SAID;
}

static inline void library_set_pre_vote(struct raft_request_vote_result *result,
                                        enum library_pre_vote pre_vote)
{
    result->pre_vote = pre_vote == LIBRARY_NOT_SAID ? raft_tribool_unknown
                                                    : TO_RAFT_TRIBOOL(pre_vote == LIBRARY_PRE_VOTE);
}

#endif

#endif
