/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The distinct steps (sim/spec/step.h) of a run, and how often each occurs. Each kind of request on
 * a hop has up to 8: its caller and its callee send one message and receive one. The taps fill this
 * table without changing the run. */
#ifndef SQUALL_SIM_STEPS_H
#define SQUALL_SIM_STEPS_H

#include "sim/host/traffic/request_kind.h"
#include "sim/host/traffic/traffic.h"
#include "sim/spec/step.h"

#define STEPS_KINDS_MAX      256
#define STEPS_PER_KIND       (2 * STEP_POINTS)
#define STEPS_MAX            (STEPS_KINDS_MAX * STEPS_PER_KIND)
#define STEPS_EXPIRY_CLASSES 17 /* the bits of STEP_EXPIRY_MS_MAX */

struct step_kind {
    const struct traffic_hop *hop;
    char name[REQUEST_KIND_SIZE];
    uint64_t messages[2]; /* requests and replies since time 0 */
    uint32_t hits[STEPS_PER_KIND];
    bool sets_expiry;
};

struct step {
    struct step_kind *kind;
    bool is_callee;
    enum step_point point;
};

/* A thread of `node` is at a step. */
struct step_visit {
    struct step step;
    sq_node node;
    sq_node peer; /* SQ_NODE_NONE: a load */
    struct traffic_end end;
};

/* The expiry times that a node has sent: the longest for each power of 2. */
struct step_expiries {
    uint32_t ms[STEPS_EXPIRY_CLASSES];
};

struct steps {
    struct step_kind kinds[STEPS_KINDS_MAX];
    uint32_t kind_count;
    bool *calls_others;             /* by group: it has sent a request to another group */
    struct step_expiries *expiries; /* by node */
};

/* Finds or adds a kind. On a hop with many kinds, new ones keep only their verb. NULL: the table is
 * full. */
struct step_kind *steps_kind(struct steps *steps, const struct traffic_hop *hop, const char *name);
/* Steps are numbered from 0 to `kind_count * STEPS_PER_KIND`. */
struct step steps_at(struct steps *steps, uint32_t number);
uint32_t steps_number(const struct steps *steps, struct step step);
/* 0 for the side of a load, which is no program. */
uint64_t steps_occurrences(struct step step);
/* The group whose program takes the step. */
uint32_t steps_group(struct step step);
void steps_add_expiry(struct step_expiries *expiries, uint32_t ms);
/* The longest expiry time that is shorter than the limit; 0: there is none. */
int64_t steps_expiry_ns(const struct step_expiries *expiries, int64_t limit_ns);
/* "before api-1 receives the reply to 'COMMIT' from db", in the world's arena. */
const char *steps_describe(struct world *world, struct step step, const char *subject);

/* ------------------------------------------------------------------------------------ traffic.c */

/* The taps count steps from the first call on. */
struct steps *traffic_steps(struct world *world);
/* True if the node awaits or owes a reply. */
bool traffic_is_busy(const struct world *world, sq_node node);
/* True if the node's programs must report their steps. */
bool traffic_wants_steps(struct sq_env *env);
/* Tells the faults of a step. `head` has the first bytes for STEP_BEFORE_SEND. */
void traffic_visit(struct traffic_end end, enum step_point point, struct sq_buffer head);
/* True while threads must stay at their steps, because a fault is due. */
bool traffic_holds_steps(struct sq_env *env);
/* Tells how many bytes a thread at STEP_BEFORE_RECEIVE has yet to read. Call it before the visit.
 */
void traffic_set_unread(struct traffic_end end, uint32_t unread);
/* Of the unread bytes of a connection, those that the program still gets before a reset. */
struct traffic_cut {
    uint32_t kept;
    uint32_t unread;
};
/* A fault marks a connection, and the thread that waits at its step resets it. A `draw` other than
 * 0 chooses a part of the unread bytes to keep. */
struct traffic_cut traffic_order_reset(struct traffic_end end, uint32_t draw);
bool traffic_must_reset(struct traffic_end end);
/* Returns the bytes that the reset keeps, and tells the listener of a cut. */
uint32_t traffic_apply_cut(struct traffic_end end);

#endif
