/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Benchmarks commits of a small tree on the simulated disk, as model `branch` makes them: a value,
 * the tree, the commit and the ref. Disks take no time, so only squall's own work is measured. */
#include "models/merging/objects/draft.h"
#include "sim/base/base.h"
#include "sim/base/units.h"
#include "sim/run.h"
#include "tests/bench/bench.h"

#include <stdio.h>

#define COMMITS 20000

static enum sq_status boot(struct sq_env *env)
{
    const struct repository_options options = {.cached_count = 4096};
    struct repository *repository;
    struct object_name tip = {0};
    struct commit commit = {.author = "n1", .message = "key 5"};
    ASSERT(repository_open(env, &options, &repository) == SQ_OK);
    for (uint32_t i = 0; i < COMMITS; i++) {
        char text[16];
        char name[2] = {(char)('0' + i % 10), '\0'};
        struct draft draft;
        struct tree_entry entry = {.name = name};
        struct object value = {.kind = OBJECT_BLOB, .data = (uint8_t *)text};
        value.size = (size_t)snprintf(text, sizeof(text), "%u\n", i);
        ASSERT(repository_put(repository, &value, &entry.object) == SQ_OK);
        ASSERT(draft_begin(&draft, repository, &commit.tree) == SQ_OK);
        draft_set(&draft, DRAFT_ROOT, &entry);
        ASSERT(draft_write(&draft, &commit.tree) == SQ_OK);
        draft_release(&draft);
        commit.parents[0] = tip;
        commit.parent_count = i > 0 ? 1 : 0;
        commit.generation = i + 1;
        struct object_name next;
        ASSERT(commit_put(repository, &commit, &next) == SQ_OK);
        ASSERT(repository_swap(repository, REPOSITORY_MAIN, &tip, &next) == SQ_OK);
        tip = next;
    }
    return SQ_OK;
}

struct repetition {
    struct world *world;
    struct run_spec spec;
};

/* Nodes boot when the world is reset. */
static void work(void *context, uint64_t operations)
{
    (void)operations;
    struct repetition *repetition = context;
    world_reset(repetition->world, &repetition->spec, 1, NULL);
    world_run(repetition->world, NS_PER_S, UINT64_MAX);
}

void bench_commits(const struct bench *bench)
{
    const struct sq_model model = {.abi_version = SQ_ABI_VERSION,
                                   .size = sizeof(struct sq_model),
                                   .name = "commits",
                                   .boot = boot};
    struct spec_group group = {.name = "store",
                               .model = &model,
                               .model_name = "commits",
                               .count = 1,
                               .nodes_per_host = 1,
                               .host = {.cores = 1, .queue_limit = 1000}};
    struct repetition repetition = {
        .world = world_new(),
        .spec = {.name = "commits",
                 .limit_ns = NS_PER_S,
                 .event_limit = UINT64_MAX,
                 .groups = &group,
                 .group_count = 1,
                 .node_count = 1,
                 .disk = {.capacity_bytes = INT64_MAX, .sector_bytes = 512}},
    };
    const size_t before = bench_resident_bytes();
    double ns = bench_least(1, COMMITS, &repetition, work);
    const size_t after = bench_resident_bytes();
    const double again = bench_least(2, COMMITS, &repetition, work);
    ns = again < ns ? again : ns;
    world_free(repetition.world);
    bench_print(&(struct bench_row){.name = bench->name,
                                    .what = "commit",
                                    .ns = ns,
                                    .bytes = (double)(after - before) / COMMITS});
}
