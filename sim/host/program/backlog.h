/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Measures the programs' real CPU time, and the part that their costs do not cover. Each node is a
 * queue that its cores drain in virtual time. The figures depend on the host's speed, so they must
 * never affect the run. */
#ifndef SQUALL_SIM_BACKLOG_H
#define SQUALL_SIM_BACKLOG_H

#include "sim/spec/computation.h"
#include "squall.h"

struct world;
struct spec_group;

/* What a node's programs have computed since the previous report. */
struct backlog_work {
    int64_t real_ns;
    int64_t charged_ns; /* the virtual CPU time that the run has already spent on it */
    int64_t ahead_ns;   /* how far the node has run ahead of the virtual time */
    uint32_t jobs;      /* equal parts, evenly spaced since the previous report; at least 1 */
    uint32_t requests;  /* that they have read meanwhile */
    uint32_t cores;     /* that the programs can use; at least 1 */
    int64_t quota_ns;   /* the option `cpuQuota` */
};

/* Charged work of a thread, and how much later it would have ended under a lock. */
struct backlog_lock {
    int64_t work_ns;
    int64_t delay_ns;
};

/* A probe or health check that has just succeeded. */
struct backlog_probe {
    enum {
        BACKLOG_PROBE_LATER,
        BACKLOG_PROBE_FIRST,   /* since the node's start */
        BACKLOG_PROBE_STARTUP, /* the same, and the other probes have waited for it */
        BACKLOG_PROBE_READY,   /* a delay would only have postponed it */
    } kind;
    int64_t grace_ns;      /* in which failures would not have counted */
    int64_t failures_left; /* that would have had no consequence after that */
    int64_t period_ns;
    int64_t timeout_ns;
};

/* True if the node's CPU time needs reports. With a quota, that includes the first start. */
bool backlog_needs_work(struct sq_env *env);
void backlog_on_probe(struct sq_env *env, const struct backlog_probe *probe);
/* False before time 0 and after the time limit. */
bool backlog_is_measured(struct sq_env *env);
bool backlog_is_after_warmup(struct sq_env *env);
/* The node boots. If it has listened before, it counts as starting until it listens again. */
void backlog_on_boot(struct sq_env *env);
void backlog_on_listen(struct sq_env *env);
/* A program with measured CPU time has had a turn. It has no backlog. */
void backlog_on_measured_turn(struct sq_env *env);
/* Adds to a figure on measured time, or raises it if it is a maximum. */
void backlog_add_misorder(struct sq_env *env, enum computation_figure figure, int64_t value);
void backlog_add(struct sq_env *env, const struct backlog_work *work);
void backlog_add_lock_delay(struct sq_env *env, struct backlog_lock lock);
/* The figures of a group's nodes, at the end of the run. */
void backlog_summarize(const struct world *world, const struct spec_group *group,
                       struct computation *summary);

#endif
