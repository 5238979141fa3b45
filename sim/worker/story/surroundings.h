/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Records the faults, the lifecycle of nodes, the leader changes and one gauge of a run. It then
 * adds those to a story that surround one request or one moment. */
#ifndef SQUALL_WORKER_SURROUNDINGS_H
#define SQUALL_WORKER_SURROUNDINGS_H

#include "analysis/story/story.h"
#include "sim/base/map.h"
#include "sim/core/world.h"
#include "sim/spec/threshold.h"
#include "sim/worker/story/pod_story.h"

/* One report of a gauge or counter. */
struct surroundings_sample {
    bool is_seen;
    uint32_t node;
    int64_t time_ns;
    uint64_t order;
    uint64_t value;
};

struct surroundings {
    struct trace_sink sink;
    struct world *world;
    int64_t until_ns; /* the run is stopped after this time */
    struct story all; /* has the lanes of the story. A fault's `value` is its index in `targets` */
    struct vec targets; /* struct node_set */
    struct vec names;   /* uint64_t: the hash of each fault's name, in the same order */
    struct map faults;  /* id -> event */
    struct node_set leaders;
    const struct spec_threshold *watched; /* on a gauge or counter; NULL: none */
    struct surroundings_sample sample;    /* the gauge's worst value, or the counter's first */
    struct text words;
    struct pod_story pods;
};

/* What a story is about. */
struct surroundings_subject {
    const char *noun; /* follows "active": "during this request" */
    int64_t from_ns;
    int64_t until_ns;
    struct node_set nodes;
};

/* Adds a lane for each node, then for each load, and one for the final reads. */
void surroundings_add_lanes(const struct world *world, struct story *story);
/* Gives the event of a fault that begins now the lanes of its nodes. A partition has those of its
 * first side. */
void surroundings_set_targets(const struct world *world, const struct sq_fault_event *fault,
                              struct story_event *event);
/* Call after the world was reset, and then set `until_ns` and `watched`. */
void surroundings_begin(struct surroundings *surroundings, struct world *world);
void surroundings_end(struct surroundings *surroundings);
void surroundings_release(struct surroundings *surroundings);
/* Adds pinned events, and a line of the explanation that says which faults were active. */
void surroundings_write(const struct surroundings *surroundings,
                        const struct surroundings_subject *subject, struct story *story);
/* The same without the faults. */
void surroundings_write_nodes(const struct surroundings *surroundings,
                              const struct surroundings_subject *subject, struct story *story);

#endif
