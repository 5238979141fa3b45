/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Benchmarks large clusters: the time per event compared with three nodes that do the same, and the
 * memory per node. A larger cluster runs for proportionally less time, so the event count is about
 * equal. Metrics and one check are on, as in `squall run`. */
#include "tests/bench/bench.h"

#include "sim/base/text.h"
#include "sim/campaign/open.h"
#include "sim/worker/run/seed_run.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

struct crowd {
    const char *name;
    void (*write)(struct text *yaml, uint32_t nodes);
    uint32_t nodes[3]; /* 0: no more */
};

static void write_head(struct text *yaml, double node_seconds, uint32_t nodes)
{
    text_printf(yaml,
                "squall: 2\nname: wide\nseeds: 1..1\n"
                "time: {warmup: 100ms, limit: %.0fms, eventLimit: 1000000000}\n",
                1000 * node_seconds / nodes + 200);
}

/* Three of libraft in each group, and clients of all. */
static void write_groups(struct text *yaml, uint32_t nodes)
{
    write_head(yaml, 10000, nodes);
    text_printf(yaml,
                "client: {timeout: 1s}\nchecks: [always: raft.election-safety]\n"
                "system: {groups: [{name: shard, model: raft, nodes: 3, copies: %u}]}\n"
                "load: {users: {rate: %u/s}}\n",
                nodes / 3, 20 * (nodes / 3));
}

static void write_gossip(struct text *yaml, uint32_t nodes)
{
    write_head(yaml, 40000, nodes);
    text_printf(yaml,
                "system: {model: crdt, nodes: %u, options: {interval: 100ms}}\n"
                "network: {default: {transport: datagram}}\n"
                "client: {route: random}\nchecks: [always: convergence]\n"
                "load: {users: {rate: 1/s, workload: {recordCount: 10}}}\n",
                nodes);
}

/* Each of them asks one of three others twice a second. */
static void write_leases(struct text *yaml, uint32_t nodes)
{
    write_head(yaml, 100000, nodes);
    text_printf(yaml,
                "system:\n  groups:\n"
                "    - {name: manager, model: server, nodes: 3,\n"
                "       options: {servers: 4, serviceTime: 10us}, host: {cores: 4}}\n"
                "    - {name: machine, model: fleet, nodes: %u,\n"
                "       options: {members: 1, target: manager, grantTime: 1s, renewBefore: 500ms,\n"
                "                 joinTime: 100ms},\n"
                "       client: {target: manager, route: random, timeout: 1s}}\n"
                "client: {route: random}\nchecks: [always: linearizable]\n"
                "load:\n  users: {rate: 10/s, target: machine,\n"
                "          workload: {readProportion: 100%%, updateProportion: 0%%}}\n",
                nodes);
}

/* As a file, since that is how the models of a scenario are made ready. */
static void open_crowd(const struct crowd *crowd, uint32_t nodes, struct opened *opened)
{
    char path[] = "/tmp/squall-wide-XXXXXX";
    struct plan_options options = {0};
    struct text yaml;
    const int handle = mkstemp(path);
    FILE *file = handle < 0 ? NULL : fdopen(handle, "w");
    text_init(&yaml);
    crowd->write(&yaml, nodes);
    const bool is_written = file != NULL &&
                            fwrite(text_of(&yaml), 1, yaml.length, file) == yaml.length &&
                            fclose(file) == 0;
    if (!is_written || open_plan(opened, path, &options) != EXIT_HELD) {
        fprintf(stderr, "%s: cannot be run\n", crowd->name);
        exit(2);
    }
    (void)unlink(path);
    text_release(&yaml);
}

/* Nanoseconds an event, and the bytes that each node takes. */
static double run(const struct crowd *crowd, uint32_t nodes, double *bytes)
{
    struct opened opened;
    struct runner runner;
    struct run_result result;
    open_crowd(crowd, nodes, &opened);
    const size_t before = bench_resident_bytes();
    runner_init(&runner, NULL, 0);
    result_init(&result);
    const int64_t started = bench_cpu_ns();
    const struct seed_request request = runner_request(&runner, &opened.plan.cells[0], 1);
    seed_run(&request, (struct seed_options){.extent = SEED_WITHOUT_CONTROLS}, &result);
    const double ns = (double)(bench_cpu_ns() - started) / (double)result.events;
    *bytes = (double)(bench_resident_bytes() - before) / nodes;
    if (result.verdict != VERDICT_PASS) {
        fprintf(stderr, "%s, %u nodes: %s\n", crowd->name, nodes, result.reason);
    }
    result_release(&result);
    runner_release(&runner);
    close_plan(&opened);
    return ns;
}

void bench_wide(const struct bench *bench)
{
    static const struct crowd crowds[] = {
        {"raft", write_groups, {3, 999}},
        {"gossip", write_gossip, {3, 1000, 10000}},
        {"leases", write_leases, {3, 1000, 10000}},
    };
    (void)bench;
    for (uint32_t i = 0; i < sizeof(crowds) / sizeof(crowds[0]); i++) {
        const struct crowd *crowd = &crowds[i];
        double few_ns = 0;
        for (uint32_t k = 0; k < 3 && crowd->nodes[k] > 0; k++) {
            char name[40];
            double bytes;
            const double ns = run(crowd, crowd->nodes[k], &bytes);
            (void)snprintf(name, sizeof(name), "wide %s %u", crowd->name, crowd->nodes[k]);
            bench_print(&(struct bench_row){.name = name,
                                            .what = "event",
                                            .ns = ns,
                                            .bytes = k == 0 ? 0 : bytes,
                                            .reference = "among three",
                                            .reference_ns = few_ns});
            few_ns = k == 0 ? ns : few_ns;
        }
    }
}
