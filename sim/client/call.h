/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Calls in progress, as the stub keeps them: slots of a slab whose addresses never change, names on
 * the wire, attempts that are out, and the lines in which calls wait. What happens to a call is the
 * stub's affair. */
#ifndef SQUALL_SIM_CALL_H
#define SQUALL_SIM_CALL_H

#include "sim/base/vec.h"
#include "sim/client/backoff.h"
#include "sim/core/sched.h"
#include "sim/spec/run.h"

struct stub;
struct stub_result;

enum call_phase {
    CALL_QUEUED,      /* waits to begin: too many operations are under way */
    CALL_PACED,       /* an attempt waits for the pacer */
    CALL_PENDING,     /* an attempt waits for a connection */
    CALL_WAITING,     /* attempts are out */
    CALL_BACKING_OFF, /* none is out */
    CALL_REFUSED,     /* ends when its timer fires, which is due */
};

/* What a Service does with an attempt (service_pool.h). */
enum call_fate {
    CALL_FATE_SENT,
    CALL_FATE_REJECTED, /* it has no endpoints, or has picked a pod outside the target */
    CALL_FATE_LOST,     /* the endpoint's address no longer exists */
};

/* An attempt that is out: sent, not answered and not timed out. */
struct call_attempt {
    uint32_t ordinal; /* on the wire, from 1 */
    sq_node node;
    int64_t sent_ns;
    uint32_t permit;   /* of the circuit breaker, 0 = none */
    uint32_t previous; /* attempts of the call before it */
    bool is_retry;     /* or a hedge: counts against the budget of retries */
    bool is_held;      /* it has not left: there is no connection yet */
    bool is_lost;      /* its connection is, or will not be: it is about to fail */
    uint8_t fate;      /* enum call_fate; unless it is sent, it stays held */
    uint32_t close_count; /* with a Service: endpoints_close_count when its connection opened */
};

/* A slot of the slab. The payload's buffer stays with the slot when a call ends. */
struct call {
    struct stub *stub;
    uint64_t id;      /* name on the wire; 0 = the slot is free */
    uint64_t late_id; /* of the call whose timer fired while its process was stopped */
    sched_handle timer;
    int64_t deadline_at_ns;
    int64_t excused_ns;     /* the sum of its waits in stub_excuse */
    int64_t excused_ns_max; /* the longest of them */
    enum call_phase phase;
    uint32_t out_count; /* attempts that are out */
    struct backoff backoff;
    uint32_t attempts; /* sends so far */
    uint32_t tries;    /* the same without redirects and transparent retries */
    uint32_t redirects;
    uint32_t asking;     /* the attempt that follows an ASK of Redis Cluster; 0: none */
    uint32_t reconnects; /* sends that found no connection: no attempts to the policy */
    uint32_t deaf_until; /* answers to attempts up to this one are lost: a reset */
    uint32_t refusals;   /* attempts that the circuit breaker did not permit */
    uint32_t slot;
    sq_node node;          /* where the last attempt went */
    uint64_t tried;        /* where any went: bit = node modulo 64 */
    bool is_pinned;        /* every attempt goes to `node` */
    bool is_running;       /* counts among the operations under way */
    bool is_retry;         /* what it does next is a retry: counts against the budget */
    bool is_tainted;       /* an attempt may have taken effect, or may yet */
    bool is_unrepeatable;  /* its target would apply a second attempt again */
    bool is_resent;        /* its one transparent retry was made */
    bool is_hedged;        /* decided at its start */
    bool has_condition;    /* SQ_E_PRECONDITION is an answer */
    uint32_t hedges;       /* hedged: attempts without redirects */
    int64_t hedge_at_ns;   /* hedged: when the next one leaves; INT64_MAX = never */
    uint64_t cost_milli;   /* tokens that its last retry took */
    enum sq_status status; /* of the last attempt that ended */
    uint32_t http_status;  /* that caused it; 0: none did */
    enum spec_ending ending; /* of that attempt */
    enum sq_priority priority;
    uint32_t size;
    uint32_t capacity;
    unsigned char *data;
    void (*on_attempt)(void *context, uint64_t word);
    void (*on_done)(void *context, uint64_t word, const struct stub_result *result);
    void *context;
    uint64_t word;
    struct call_line *line; /* it waits in, or NULL */
    struct call *after;     /* in the line */
    struct call *before;
    struct call *next_free;
    struct call_attempt
        out[SPEC_HEDGES_MAX]; /* in order of sending; mostly one, so they come last */
};

/* First come, first served; anyone may leave. */
struct call_line {
    struct call *first;
    struct call *last;
    uint32_t count;
};

struct call_slab {
    struct vec chunks; /* struct call * */
    struct call *free;
    uint64_t ordinal;   /* in the name of the last call */
    uint32_t in_flight; /* slots in use */
};

/* Names on the wire differ between the clients of a load, of whose index only the lowest bits fit
 * into them as the incarnation: the others begin to count elsewhere. */
void call_slab_init(struct call_slab *slab, uint32_t client);
/* Cancels the timers of what is in use. */
void call_slab_release(struct call_slab *slab, struct sched *sched);
/* A slot with a name of its own. Its counts and marks are 0, the rest is as the last user left it.
 * Asserts a limit of 2^24. */
struct call *call_take(struct call_slab *slab, struct stub *stub, uint32_t incarnation);
/* Gives the slot back. Its timer must not be pending, and it must wait in no line. */
void call_give(struct call_slab *slab, struct call *call);
/* The call of this name, whether it goes on or not (compare the id); NULL: there never was one. */
struct call *call_find(const struct call_slab *slab, uint64_t id);
/* All slots, in use or not, from 0 to the size. */
uint32_t call_slab_size(const struct call_slab *slab);
struct call *call_slab_at(const struct call_slab *slab, uint32_t slot);
void call_set_payload(struct call *call, const void *data, size_t size);
/* Is an attempt out at the node? */
bool call_is_at(const struct call *call, sq_node node);

void call_line_join(struct call_line *line, struct call *call);
/* Nothing when it waits in none. */
void call_line_leave(struct call *call);

#endif
