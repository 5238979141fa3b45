/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Stub: how anyone calls a group of nodes: routing (leader, redirects), a time-out per attempt, an
 * overall deadline, retries with back-off, jitter and a budget, or hedging; a circuit breaker, a
 * limited rate, limits of what is under way. Loads use it, and nodes that call another group; the
 * policy is a struct spec_client. One stub serves all calls of one caller, so belief about the
 * leader, budget, breaker, rate and limits are shared.
 *
 * An operation that its client dropped, or did not permit, ends with 0 attempts, definite, and
 * SQ_E_OVERLOADED or SQ_E_UNAVAILABLE.
 *
 * Every random draw is from the stub's own streams (jitter; routing), so the policy of one caller
 * moves nothing elsewhere. */
#ifndef SQUALL_SIM_STUB_H
#define SQUALL_SIM_STUB_H

#include "sim/base/rng.h"
#include "sim/spec/run.h"

struct world;
struct packet;
struct sq_env;

/* How a call ended. */
struct stub_result {
    enum sq_status
        status;       /* SQ_OK, or of the last attempt; SQ_E_TIMEOUT when the deadline passed */
    bool is_definite; /* false when any attempt may have taken effect (indefinite error or lost
                         answer) and the status is not SQ_OK */
    uint32_t attempts;
    uint32_t http_status; /* that caused `status`; 0: none did */
    sq_node replied_by;   /* or SQ_NODE_NONE */
    sq_node sent_to;      /* by the last attempt, or SQ_NODE_NONE */
    const void *data;     /* of the answer; good during the call-back only */
    size_t size;
    int64_t excused_ns;     /* the sum of its waits in stub_excuse */
    int64_t excused_ns_max; /* the longest of them */
};

struct stub_call_options {
    const void *data; /* copied */
    size_t size;
    int64_t intended_ns; /* the deadline counts from here */
    bool has_end;        /* end_ns means something: */
    int64_t end_ns;      /* the call ends then at the latest */
    bool has_index; /* all attempts go to this node of the group, and redirects are not followed: */
    uint32_t index;
    bool has_condition; /* SQ_E_PRECONDITION is an answer like SQ_OK: it is no failure of whoever
                           gives it, and nothing is sent again */
    enum sq_priority priority;                        /* unless the policy says another */
    void (*on_attempt)(void *context, uint64_t word); /* may be NULL; called at each send */
    void (*on_done)(void *context, uint64_t word,
                    const struct stub_result *result); /* exactly once unless reset */
    void *context;
    uint64_t word;
};

struct stub;

/* Requests of a caller to one group that left between the end of the warm-up and the time limit,
 * and those of them that were answered with SQ_OK before their time-out. */
struct stub_count {
    uint64_t sent;
    uint64_t ok;
    uint64_t calls; /* that were begun, at any time */
};

/* Who calls: a load, or a process that may crash and be stopped. */
struct stub_caller {
    uint32_t endpoint; /* its address on the network: a node, or node_count + load */
    uint32_t slot;     /* which of its stubs this is */
    const char *name;  /* names the random streams, together with */
    uint32_t incarnation;
    uint32_t client;           /* of a load: which of its clients it is */
    uint32_t copy;             /* which of the groups it calls that the policy has */
    struct stub_count *counts; /* by group called */
    void *process;             /* NULL: a load, and none of the following */
    const bool *is_stopped;    /* the process is, at present */
    /* Has `run` called when the process goes on. */
    void (*put_off)(void *process, void (*run)(struct sq_env *env, void *argument), void *argument);
};

struct stub *stub_new(struct world *world, const struct stub_caller *caller,
                      const struct spec_client *policy);
/* Calls are made by this policy from now on; it must outlive the stub and call the same group. Of
 * a call under way the attempt that is out keeps its time-out, and the call its deadline; what
 * comes after that attempt (whether, when and where to it is sent again, how long it waits then) is
 * up to the new policy. Back-off starts anew; a budget keeps its tokens, as far as they fit, and
 * one that was not enabled before is full. */
void stub_set_policy(struct stub *stub, const struct spec_client *policy);
void stub_renew_chance(struct stub *stub, uint64_t chance); /* rng_renew */
/* Calls in progress are forgotten. NULL is fine. The world's scheduler must still exist. */
void stub_free(struct stub *stub);
/* Starts a call; the first attempt leaves now. on_done never runs from inside it; on_done may
 * start the next call. */
void stub_call(struct stub *stub, const struct stub_call_options *options);
/* An answer arrived for this stub (packet->reply_to.call and .attempt name the attempt; late or
 * unknown ones are ignored). */
void stub_on_reply(struct stub *stub, const struct packet *packet);
/* squall has held this request of the stub back for `ns`. Unless the attempt has already ended, it
 * counts as sent that much later, and so gets its whole timeout and deadline. */
void stub_excuse(struct stub *stub, struct packet *request, int64_t ns);
/* The connections to a node are closed: attempts that went there before that instant will not be
 * answered, and nobody knows what became of them. Here and below a node that the stub never calls
 * changes nothing. */
void stub_on_hang_up(struct stub *stub, sq_node node, int64_t before_ns);
/* Connections to the node are reset on the way, those of which `is_hit` says so; it is asked about
 * each that stands. */
void stub_on_reset(struct stub *stub, sq_node node, bool (*is_hit)(void *context), void *context);
/* Calls in progress. */
uint32_t stub_in_flight(const struct stub *stub);

#endif
