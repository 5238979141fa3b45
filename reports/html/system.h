/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The topology diagram of a scenario: loads and node groups stacked vertically, with an arrow per
 * call and the faults of each. It has one column, so it looks the same on a phone and a desktop. */
#ifndef SQUALL_REPORTS_SYSTEM_H
#define SQUALL_REPORTS_SYSTEM_H

#include "reports/html/canonical.h"

#include "sim/base/text.h"
#include "sim/base/vec.h"

#define SYSTEM_ACTORS_MAX 256
#define SYSTEM_ARROWS_MAX 1024
#define SYSTEM_FAULTS_MAX 8 /* named at one actor; the others are counted */

/* A load or a group of nodes. */
struct system_actor {
    const char *name;   /* "store"; "store-*": all numbered groups of that name */
    const char *detail; /* "raft-sqlite, 3 nodes" */
    uint32_t groups;    /* number of groups that it represents */
    bool is_load;
    uint32_t depth; /* distance from the clients, in calls */
    uint32_t fault_count;
    const char *faults[SYSTEM_FAULTS_MAX];
};
struct system_arrow {
    uint32_t from; /* index of an actor */
    uint32_t to;
    double sent; /* requests, and the time in which they were counted; 0: not known */
    double measured_s;
    double bytes;      /* of hops, in both directions */
    bool is_uncounted; /* a hop's requests were not counted, so only the bytes are known */
};
struct system {
    struct arena *arena;
    struct vec actors; /* struct system_actor: loads, then groups, callers before those they call */
    struct vec arrows; /* struct system_arrow */
};

void system_read(struct system *system, struct arena *arena, const struct canonical *scenario);
/* The same, with an arrow for each of `hops` (struct system_call), which only a run can reveal. */
void system_read_hops(struct system *system, struct arena *arena, const struct canonical *scenario,
                      const struct vec *hops);
void system_release(struct system *system);
/* Measured traffic, added to an arrow if the scenario has that arrow. */
struct system_call {
    const char *caller;
    const char *callee;
    bool is_load;
    double sent;
    double measured_s;
    double bytes;
    bool is_uncounted;
};
void system_count(struct system *system, const struct system_call *call);
/* Adds the diagram as an SVG element. */
void system_draw(const struct system *system, struct text *out);

#endif
