/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A trace sink that builds a story (analysis/story/story.h): either all events between two
 * instants, or only those related to a violation. */
#ifndef SQUALL_WORKER_RECORDER_H
#define SQUALL_WORKER_RECORDER_H

#include "analysis/story/story.h"
#include "sim/base/map.h"
#include "sim/core/world.h"
#include "sim/worker/story/focus.h"

struct recorder {
    struct trace_sink sink; /* first */
    struct world *world;
    struct story *story;
    const struct focus *focus; /* NULL: everything */
    int64_t from_ns;
    int64_t until_ns;
    uint64_t order;
    struct map messages;             /* number of the record of its sending -> event */
    struct map calls;                /* hash of a call -> id of the operation that it is for */
    struct map operations;           /* id -> event */
    struct map faults;               /* id -> event */
    struct map written;              /* hash of a file that such an operation wrote -> where */
    uint64_t attempted;              /* id + 1 of the operation whose request leaves next */
    uint64_t write_path;             /* hash of the file of the latest event for writes */
    uint64_t write_offset;           /* of that event's first write */
    uint32_t shown;                  /* in-flight operations that show the violation */
    uint32_t handling[NODE_SET_MAX]; /* each node's current event, or STORY_NOBODY */
    uint32_t booting[NODE_SET_MAX];  /* each node's boot event while it boots, or STORY_NOBODY */
    uint32_t serving[NODE_SET_MAX];  /* requests of such operations at each node */
    uint32_t waiting[NODE_SET_MAX];  /* each node's input queue, as last observed */
    uint8_t roles[NODE_SET_MAX];     /* each node's enum sq_role, as last observed */
    struct text words;
    bool *is_over; /* is set after until_ns; by default, it stops the world */
};

/* Call before the run, after the world was reset for it. Attaches to the trace, ends the run after
 * until_ns, and creates the story's lanes. */
void recorder_begin(struct recorder *recorder, struct world *world, struct story *story,
                    const struct focus *focus);
/* Call after the run. */
void recorder_end(struct recorder *recorder, struct world *world);

#endif
