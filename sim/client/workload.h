/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Workload generator: chooses the operations of a load. Each source (an open load, or a virtual
 * user of a closed one) has its own random streams. Generation never depends on responses, and
 * checkers get no information from here. The workloads `watch` and `lock` do depend on responses,
 * and have generators of their own (watchers.h, contenders.h).
 *
 * Workloads and their keywords are in sim/spec/workload.def. */
#ifndef SQUALL_SIM_WORKLOAD_H
#define SQUALL_SIM_WORKLOAD_H

#include "sim/base/rng.h"
#include "sim/client/keys.h"
#include "sim/client/values.h"
#include "squall_check.h"

/* Generator state of one source. */
struct workload_source {
    struct rng keys;
    struct rng kinds;
    struct rng amounts; /* numbers of steps, lengths, sums */
    uint32_t count;     /* operations so far */
    bool is_reading;    /* update-then-read: the next operation reads `key` */
    uint64_t key;
};

/* An active key. */
struct workload_key {
    uint64_t key;  /* 0: the slot's first key, whose number is the slot index */
    uint64_t last; /* the last value generated for the key */
    uint64_t last_but_one;
    uint32_t writes; /* writes generated so far */
};

/* Generator state of one load. */
struct workload {
    const struct spec_load *spec;
    uint32_t load; /* index of the load */
    struct keys law;
    uint64_t count;                     /* operations generated so far */
    uint64_t values;                    /* values written by their steps */
    uint64_t key_count;                 /* keys used so far */
    struct workload_key *keys;          /* record_count entries; NULL for reads and updates */
    struct sq_step steps[SQ_STEPS_MAX]; /* steps of the last generated operation */
    uint32_t value_bytes; /* value size of the last generated operation, if it is an update */
    /* If the last generated operation is a read: the value to write to its key after the response.
     * 0: none. */
    uint64_t next_value;
    struct spec_http_wire http; /* the HTTP request of the last generated operation */
    struct session *session;    /* of an HTTP load (session.h); NULL: it has none */
    struct values stored; /* in the first load: those that any load has sent to a real program */
};

#define WORKLOAD_NO_ACTOR     UINT32_MAX
#define WORKLOAD_ORDINAL_BITS 40 /* of a value. The index of its load is above them. */

/* An operation of the workloads `watch` and `lock`. */
struct workload_call {
    struct sq_step *steps; /* in struct workload, and valid until the next call begins */
    uint32_t step_count;
    uint32_t actor; /* the watcher or contender that waits for it */
    bool has_node;  /* every attempt must go to: */
    uint32_t node;  /* this index in the target group */
};

/* The tables of the key distribution belong to the cache. */
void workload_init(struct workload *workload, const struct spec_load *spec, uint32_t load,
                   struct zipf_cache *cache);
void workload_release(struct workload *workload);
/* Size of the longest value that the load writes. */
uint32_t workload_bytes_max(const struct spec_load *spec);
/* Generates the source's next operation. Sets load, kind, key, argument and steps, and zeroes the
 * rest. The steps are valid until the next call. */
void workload_draw(struct workload *workload, struct workload_source *source,
                   struct sq_operation *operation);
/* The HTTP request that reads a key, for squall's own reads. It is zeroed if the load has none. */
struct spec_http_wire workload_http_read(const struct run_spec *spec, uint32_t load, uint64_t key);
/* A value or ID that is unique in the run. */
uint64_t workload_new_value(struct workload *workload);
/* A call without steps. */
struct workload_call workload_begin_call(struct workload *workload);
struct sq_step *workload_add_step(struct workload_call *call, uint32_t kind, uint64_t key);
/* The call as an operation, filled in as by workload_draw. */
struct sq_operation workload_end_call(struct workload *workload, const struct workload_call *call);

/* Has the source begun the listed requests, and not finished them? As k6 finishes an iteration,
 * such a user continues after its load or stage has ended. */
bool workload_is_amid(const struct spec_load *spec, const struct workload_source *source);

#endif
