/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The functions of library.h, once for libraft 0.22 and once for the earlier releases. */
#include "library.h"

#include <assert.h>

#if LIBRARY_HAS_STEPS

#define TRACER_VERSION   2
#define RESPONSE_VERSION 2                 /* src/message.h */
#define REQUEST_TRANSFER (RAFT_CHANGE + 1) /* src/membership.h */

static void emit(struct raft_tracer *tracer, int type, const void *data)
{
    struct sq_env *env = tracer->impl;
    const struct raft_tracer_info *info = data;
    if (type == RAFT_TRACER_DIAGNOSTIC) {
        env->trace->detail(env, info->diagnostic.message);
    }
}

void library_attach(struct raft *raft, struct raft_tracer *tracer, struct sq_env *env)
{
    *tracer = (struct raft_tracer){.impl = env, .version = TRACER_VERSION, .emit = emit};
    /* With any tracer, libraft formats every message. */
    raft->tracer = env->trace->detail(env, NULL) ? tracer : NULL;
    /* A deposed leader must abort its transaction before it applies the new leader's entries. */
    raft->legacy.step_cb = library_complete_requests;
    /* Earlier releases have no limit. With the default of 32, an overloaded leader collects
     * uncommitted entries without bound, and libraft scans all of them after each write. */
    raft_set_max_inflight_entries(raft, UINT32_MAX);
}

static void complete(void *request)
{
    struct raft_apply *apply = request;
    struct raft_barrier *barrier = request;
    struct raft_change *change = request;
    struct raft_transfer *transfer = request;
    /* All requests start with the same members. */
    const int type = *(const int *)((char *)request + offsetof(struct raft_apply, type));
    if (type == RAFT_COMMAND) {
        apply->cb(apply, apply->status, apply->result);
    } else if (type == RAFT_BARRIER) {
        barrier->cb(barrier, barrier->status);
    } else if (type == RAFT_CHANGE) {
        change->cb(change, change->status);
    } else {
        assert(type == REQUEST_TRANSFER);
        transfer->cb(transfer);
    }
}

/* libraft's own backend calls LegacyFireCompletedRequests, which is not exported. The queue is a
 * circular list of {next, previous} pairs. */
void library_complete_requests(struct raft *raft)
{
    void **head = raft->legacy.requests;
    while (head[0] != (void *)head) {
        void **link = (void **)head[0];
        void **next = (void **)link[0];
        head[0] = (void *)next;
        next[1] = (void *)head;
        complete((char *)link - offsetof(struct raft_apply, queue));
    }
}

/* libraft's own backend reports its preallocated segments in KiB. The store preallocates none. */
void library_set_disk_full(struct raft_io *io, bool is_full)
{
    io->capacity = is_full ? 0 : UINT16_MAX;
}

uint32_t library_capacity(const struct raft_message *message)
{
    if (message->type == RAFT_APPEND_ENTRIES_RESULT) {
        const struct raft_append_entries_result *result = &message->append_entries_result;
        return (uint32_t)result->features << 16 | result->capacity;
    }
    if (message->type == RAFT_REQUEST_VOTE_RESULT) {
        const struct raft_request_vote_result *result = &message->request_vote_result;
        return (uint32_t)result->features << 16 | result->capacity;
    }
    return 0;
}

void library_set_capacity(struct raft_message *message, uint32_t word)
{
    if (message->type == RAFT_APPEND_ENTRIES_RESULT) {
        message->append_entries_result.version = RESPONSE_VERSION;
        message->append_entries_result.features = (uint16_t)(word >> 16);
        message->append_entries_result.capacity = (uint16_t)word;
    } else if (message->type == RAFT_REQUEST_VOTE_RESULT) {
        message->request_vote_result.features = (uint16_t)(word >> 16);
        message->request_vote_result.capacity = (uint16_t)word;
    }
}

#else

#ifdef RAFT_VERSION_NUMBER

#define RESPONSE_VERSION RAFT_REQUEST_VOTE_RESULT_VERSION

static void emit(struct raft_tracer *tracer, const char *, unsigned, const char *, unsigned,
                 const char *message)
{
    struct sq_env *env = tracer->impl;
    env->trace->detail(env, message);
}

#else

static void emit(struct raft_tracer *tracer, const char *, int, const char *message)
{
    struct sq_env *env = tracer->impl;
    env->trace->detail(env, message);
}

#endif

void library_attach(struct raft *raft, struct raft_tracer *tracer, struct sq_env *env)
{
    *tracer =
        (struct raft_tracer){.impl = env, .enabled = env->trace->detail(env, NULL), .emit = emit};
    raft->tracer = tracer;
}

void library_complete_requests(struct raft *)
{
}

void library_set_disk_full(struct raft_io *, bool)
{
}

uint32_t library_capacity(const struct raft_message *)
{
    return 0;
}

void library_set_capacity(struct raft_message *, uint32_t)
{
}

#endif

#ifdef RAFT_VERSION_NUMBER

bool library_could_commit(const struct raft *, raft_index)
{
    return false;
}

enum library_pre_vote library_pre_vote(const struct raft_request_vote_result *result)
{
    if (LIBRARY_HAS_STEPS && result->version < RESPONSE_VERSION) {
        return LIBRARY_NOT_SAID;
    }
    return result->pre_vote ? LIBRARY_PRE_VOTE : LIBRARY_VOTE;
}

void library_set_pre_vote(struct raft_request_vote_result *result, enum library_pre_vote pre_vote)
{
    result->version = pre_vote == LIBRARY_NOT_SAID ? 1 : RESPONSE_VERSION;
    result->pre_vote = pre_vote == LIBRARY_PRE_VOTE;
}

#else

bool library_could_commit(const struct raft *raft, raft_index index)
{
    assert(raft->state == RAFT_LEADER);
    unsigned voters = 0;
    unsigned holders = 0;
    for (unsigned i = 0; i < raft->configuration.n; i++) {
        if (raft->configuration.servers[i].role == RAFT_VOTER) {
            voters++;
            holders += raft->leader_state.progress[i].match_index >= index;
        }
    }
    return raft->last_stored >= index && holders > voters / 2;
}

enum library_pre_vote library_pre_vote(const struct raft_request_vote_result *result)
{
    if (result->pre_vote == raft_tribool_true) {
        return LIBRARY_PRE_VOTE;
    }
    return result->pre_vote == raft_tribool_false ? LIBRARY_VOTE : LIBRARY_NOT_SAID;
}

void library_set_pre_vote(struct raft_request_vote_result *result, enum library_pre_vote pre_vote)
{
    result->pre_vote = pre_vote == LIBRARY_NOT_SAID ? raft_tribool_unknown
                                                    : TO_RAFT_TRIBOOL(pre_vote == LIBRARY_PRE_VOTE);
}

#endif
