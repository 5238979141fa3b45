/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Adds the kubelet's part to a story: the latest kill, the failures of the probe that caused it,
 * and what became of the container afterwards. They may be much older than the story's subject. */
#ifndef SQUALL_WORKER_POD_STORY_H
#define SQUALL_WORKER_POD_STORY_H

#include "analysis/story/story.h"
#include "sim/core/world.h"

struct pod_story {
    struct trace_sink sink;
    struct world *world;
    struct story lines; /* has a lane for each node */
};

/* Call before the run, and pod_story_end after it. */
void pod_story_begin(struct pod_story *pods, struct world *world);
void pod_story_end(struct pod_story *pods);
void pod_story_release(struct pod_story *pods);
/* Adds pinned events of the pods of these nodes. `story` has a lane for each node. */
void pod_story_write(const struct pod_story *pods, const struct node_set *nodes, int64_t until_ns,
                     struct story *story);

#endif
