/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The log of the pauses that the fault `stall` has made inside the computation of real programs.
 * It is plain data in the run's arena. Stories, shrinking and gdb read it. */
#ifndef SQUALL_SIM_PAUSES_H
#define SQUALL_SIM_PAUSES_H

#include "sim/host/program/stacks.h"
#include "sim/spec/fault.h"

#define PAUSES_LOGGED_MAX (1U << 17)
#define PAUSES_OTHERS     3
#define PAUSES_NAMED      6
#define PAUSES_PACE_ONE   65536

struct pause_thread {
    int32_t pid;
    int32_t tid;
    const char *name;
};

struct pause {
    struct pause *earlier;
    uint32_t number; /* in the run, from 1 */
    sq_node node;
    int64_t time_ns;
    uint64_t event;
    int64_t length_ns;
    struct pause_thread thread;
    struct spec_code_place place; /* its file is "" in generated code */
    const struct stack_frame *frames;
    uint32_t frame_count;
    /* What the node has done meanwhile. */
    bool has_ended;
    uint64_t calls;
    uint32_t other_count; /* threads that have made these system calls */
    struct pause_thread others[PAUSES_OTHERS];
};

/* A control run (sim/worker/run/control/breakpoint_control.c). None of them measures coverage. */
enum pauses_control {
    PAUSES_NO_CONTROL,
    PAUSES_NO_COVERAGE,
    PAUSES_INERT, /* it has the pause points, but no thread stalls or pauses */
    PAUSES_NO_BREAKPOINTS,
};

struct pause_log {
    enum pauses_control control;
    bool has_pause_points; /* some node has been told to set such breakpoints */
    bool has_coverage;
    struct pause *latest;
    uint32_t named[PAUSES_NAMED]; /* the numbers of the pauses that are to get frames */
};

/* The log of the current run. */
struct pause_log *pauses_log(struct world *world);
enum pauses_control pauses_control_of(struct sq_env *env);
void pauses_on_pause_points(struct sq_env *env);
void pauses_on_coverage(struct sq_env *env);
/* Adds a pause that begins now, and sets its members up to `event`. NULL: the log is full. */
struct pause *pauses_add(struct sq_env *env);
/* A pause may end before its planned length. */
void pauses_end(struct sq_env *env, struct pause *pause);
bool pauses_is_named(struct sq_env *env, const struct pause *pause);
/* NULL: the run has no pause with this number. */
const struct pause *pauses_find(struct world *world, uint64_t number);
/* The pause of a thread that has not ended yet, or NULL. */
struct pause *pauses_find_open(struct sq_env *env, int32_t tid);

/* The factor from the host's CPU time to that of a standard machine, out of PAUSES_PACE_ONE. It
 * belongs to the process, and affects no event of a run (sim/worker/stall_pace.h). */
void pauses_set_pace(int64_t factor);
int64_t pauses_standard_ns(int64_t host_ns);

#endif
