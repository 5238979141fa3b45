/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * dqlite's page replication in small simulations: every node gets the same database, also from a
 * snapshot, and after the leader had to discard its writes. */
#include "models/raft/heap.h"
#include "models/raft/library.h"
#include "sim/base/base.h"
#include "sim/run.h"
#include "tests/unit/harness.h"
#include "tests/unit/planned.h"

#include <dlfcn.h>
#include <string.h>

#define SCENARIO(faults)                                                                           \
    "squall: 2\nname: pages\n"                                                                     \
    "time: {warmup: 1s, limit: 12s}\n"                                                             \
    "system: {model: raft-dqlite, nodes: 3, options: {snapshotThreshold: 50, snapshotTrailing: 5," \
    " checkpointPages: 40}}\n"                                                                     \
    "load: {w: {rate: 100/s, workload: {updateProportion: 90%, recordCount: 10}}}\n"               \
    "faults: [" faults "]\n"

#define NODES         3
#define POSITIONS_MAX 4096

struct seen {
    uint64_t digests[POSITIONS_MAX]; /* of the tables, by position; 0: nobody has looked */
    uint64_t applied[NODES];
    uint32_t same;
    uint32_t different;
    uint32_t corrupt;
    uint32_t restored;    /* probes: raft.restored-snapshot, */
    uint32_t checkpoints; /* raft-dqlite.checkpoint, */
    uint32_t aborted;     /* raft-dqlite.aborted */
    uint32_t ok;
};

static void on_seen(void *context, const struct sq_seen *event)
{
    struct seen *seen = context;
    if (event->what == SQ_SEE_STATE) {
        ASSERT(event->a < POSITIONS_MAX);
        uint64_t *digest = &seen->digests[event->a];
        seen->same += *digest == event->b;
        seen->different += *digest != 0 && *digest != event->b;
        *digest = event->b;
    } else if (event->what == SQ_SEE_INTEGRITY) {
        seen->corrupt += event->a == 0;
    } else if (event->what == SQ_SEE_APPLY) {
        seen->applied[event->node] = event->a;
    }
}

static void on_sometimes(void *context, sq_node, sq_time, const char *name)
{
    struct seen *seen = context;
    seen->restored += strcmp(name, "raft.restored-snapshot") == 0;
    seen->checkpoints += strcmp(name, "raft-dqlite.checkpoint") == 0;
    seen->aborted += strcmp(name, "raft-dqlite.aborted") == 0;
}

static void on_complete(void *context, const struct sq_operation *operation)
{
    struct seen *seen = context;
    seen->ok += operation->outcome == SQ_OUTCOME_OK;
}

static void run(const char *yaml, struct seen *seen)
{
    *seen = (struct seen){0};
    const struct sq_observer observer = {.context = seen,
                                         .on_seen = on_seen,
                                         .on_sometimes = on_sometimes,
                                         .on_complete = on_complete};
    struct planned planned;
    bool is_fine = planned_open(&planned, yaml, NULL, &planned_catalog);
    ASSERT(is_fine);
    struct world *world = world_new();
    world_reset(world, &planned.plan.cells[0].spec, 1, &observer);
    CHECK_EQUAL(world_run(world, INT64_MAX, UINT64_MAX), WORLD_TIME_LIMIT);
    world_finish(world);
    world_free(world);
    planned_close(&planned);
    CHECK_EQUAL(seen->different, 0);
    CHECK_EQUAL(seen->corrupt, 0);
    CHECK(seen->same > 10);
    CHECK(seen->checkpoints > 10);
    for (uint32_t node = 0; node < NODES; node++) {
        CHECK(seen->applied[node] + 10 > seen->applied[(node + 1) % NODES]);
    }
}

TEST(raft_dqlite, replicas_have_the_same_tables)
{
    static struct seen seen;
    run(SCENARIO(""), &seen);
    CHECK(seen.ok > 1000);
    CHECK_EQUAL(seen.restored, 0);
    CHECK_EQUAL(seen.aborted, 0);
}

TEST(raft_dqlite, a_node_that_was_away_takes_over_a_snapshot_of_pages)
{
    static struct seen seen;
    run(SCENARIO("{name: away, kind: NodeChaos, action: kill, selector: {role: follower}, at: 3s, "
                 "duration: 4s}"),
        &seen);
    CHECK(seen.restored >= 2); /* its own, and the leader's */
    CHECK(seen.ok > 1000);
}

TEST(raft_dqlite, a_leader_that_is_cut_off_gives_up_its_transaction)
{
    static struct seen seen;
    run(SCENARIO(
            "{name: cut, kind: NetworkChaos, action: partition, selector: {role: leader}, at: 3s, "
            "duration: 4s}"),
        &seen);
    CHECK(seen.aborted >= 1);
    CHECK(seen.ok > 500);
}

/* dqlite 1.18 has its own copy of libraft's heap functions. dqlite 1.11 uses those of libraft. */
TEST(raft_dqlite, both_libraries_have_the_same_heap)
{
    raft_heap_install();
    Dl_info info;
    CHECK(dladdr(dlsym(RTLD_DEFAULT, "dqlite_vfs_init"), &info) != 0);
    void *library = dlopen(info.dli_fname, RTLD_NOW | RTLD_NOLOAD);
    const void *found = dlsym(library, "raft_heap_get");
    CHECK(found != NULL || !LIBRARY_HAS_STEPS);
#if LIBRARY_HAS_STEPS
    const struct raft_heap *(*get)(void);
    memcpy((void *)&get, (const void *)&found, sizeof(get));
    CHECK(get != raft_heap_get);
    CHECK(get() == raft_heap_get());
#endif
    dlclose(library);
}
