/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The meaning of faults and policies, from scenario text to effect. Terms mean the same as in
 * other tools. A stored scenario of format version 1 keeps its own meaning. */
#include "sim/base/base.h"
#include "sim/base/units.h"
#include "sim/run.h"
#include "tests/unit/mistake.h"
#include "tests/unit/planned.h"

#ifdef HAVE_RAFT
#include "models/raft/library.h"
#endif

#include <stdio.h>

/* ------------------------------------------------------------------------------- what is refused
 */

struct refused {
    const char *body;
    const char *why;
};

static void check_refused(const struct refused *row)
{
    static const struct plan_options none = {0};
    char text[1024];
    struct diag diag;
    struct plan plan;
    diag_init(&diag);
    snprintf(text, sizeof(text), "squall: 2\nname: t\n%s\n", row->body);
    struct scenario *scenario =
        scenario_parse("test.yaml", text, strlen(text), &planned_catalog, &diag);
    const bool is_sound = scenario != NULL && plan_build(&plan, scenario, &none, &diag);
    CHECK(!is_sound);
    CHECK_ERROR(&diag, row->why);
    if (is_sound) {
        plan_release(&plan);
    }
    scenario_free(scenario);
    diag_release(&diag);
}

#define ONE_SERVER "system: {model: server, nodes: 1}\nload: {a: {rate: 1/s}}\n"
#define TIMED_SERVER                                                                               \
    "system: {model: server, nodes: 1, options: {uses: time}}\nload: {a: {rate: 1/s}}\n"
#define THREE_SERVERS "system: {model: server, nodes: 3}\nload: {a: {rate: 1/s}}\n"

TEST(meanings, what_has_no_effect_is_refused)
{
    static const struct refused rows[] = {
        {ONE_SERVER "client: {retry: {maxAttempts: 5, initialBackoff: 500ms, maxBackoff: 5s}}",
         "no-effect 5:50 | 'initialBackoff' | 'backoff: exponential'"},
        {ONE_SERVER "client: {circuitBreaker: {slidingWindowSize: 10}}",
         "no-effect 5:46 | 'slidingWindowSize' | 'enabled: true'"},
        {ONE_SERVER "client: {hedging: {hedgingDelay: 100ms}}",
         "no-effect 5:34 | 'hedgingDelay' | 'enabled: true'"},
        {ONE_SERVER "faults: [{name: f, kind: NetworkChaos, action: delay, delay: 1s, at: 1s, "
                    "duration: 1s}]",
         "empty-selection 5:10"},
        {THREE_SERVERS "faults: [{name: f, kind: NetworkChaos, action: partition, selector: {node: "
                       "n1}, target: {node: n1}, at: 1s, duration: 1s}]",
         "empty-selection 5:89 | n1"},
        {"system: {model: bolt-log, nodes: 1}\nload: {a: {rate: 1/s}}\n"
         "faults: [{name: f, kind: AppChaos, signal: remove-voter, at: 1s}]",
         "unsupported-by-model 5:44 | 'bolt-log' | 'remove-voter'"},
        {TIMED_SERVER "faults: [{name: f, kind: StressChaos, slowdown: 4x, at: 1s, duration: 1s}]",
         "ineffective-fault 5:49"},
    };
    for (uint32_t i = 0; i < ARRAY_COUNT(rows); i++) {
        check_refused(&rows[i]);
    }
}

/* -------------------------------------------------------------------------------- what is measured
 */

/* What a run shows. */
struct seen {
    uint32_t strikes;
    int64_t booted_ns;  /* n1, for the last time */
    int64_t applied_ns; /* n1, for the first time since then */
};

static void on_fault(void *context, const struct sq_fault_event *fault)
{
    struct seen *seen = context;
    seen->strikes += fault->end == INT64_MAX ? 1 : 0;
}

static void on_life(void *context, const struct sq_life_event *life)
{
    struct seen *seen = context;
    if (life->node == 0 && life->what == SQ_LIFE_BOOT) {
        seen->booted_ns = life->time;
        seen->applied_ns = INT64_MAX;
    }
}

static void on_seen(void *context, const struct sq_seen *what)
{
    struct seen *seen = context;
    if (what->node == 0 && what->what == SQ_SEE_APPLY && what->time < seen->applied_ns) {
        seen->applied_ns = what->time;
    }
}

/* Of all that ended, answered or not, in ms. */
static double median_ms(const struct world *world, const struct seen *)
{
    struct vec times;
    vec_init(&times, sizeof(int64_t), UINT32_MAX);
    for (uint32_t i = 0; i < world->history.operations.count; i++) {
        const struct sq_operation *operation = vec_at(&world->history.operations, i);
        if (operation->load == 0 && operation->completed < INT64_MAX) {
            vec_append(&times, &(int64_t){operation->completed - operation->intended});
        }
    }
    vec_sort(&times, compare_i64);
    const uint32_t middle = times.count / 2;
    const double median = times.count == 0 ? -1 : (double)*(int64_t *)vec_at(&times, middle) / 1e6;
    vec_release(&times);
    return median;
}

static double strikes(const struct world *, const struct seen *seen)
{
    return seen->strikes;
}

/* From the boot of n1 until it applies again, in ms. */
static double back_ms(const struct world *, const struct seen *seen)
{
    return (double)(seen->applied_ns - seen->booted_ns) / 1e6;
}

/* From 15 s, when the fault is over, to the first answer to what was asked then, in ms. */
static double healed_ms(const struct world *world, const struct seen *)
{
    int64_t first_ns = INT64_MAX;
    for (uint32_t i = 0; i < world->history.operations.count; i++) {
        const struct sq_operation *operation = vec_at(&world->history.operations, i);
        const bool is_meant = operation->intended > 15 * NS_PER_S &&
                              operation->outcome == SQ_OUTCOME_OK && operation->load == 0;
        first_ns = is_meant && operation->completed < first_ns ? operation->completed : first_ns;
    }
    return (double)(first_ns - 15 * NS_PER_S) / 1e6;
}

struct measured {
    const char *body;
    const char *network[2]; /* of version 1 and 2 */
    double (*measure)(const struct world *world, const struct seen *seen);
    uint32_t seeds;
    struct {
        double least;
        double most;
    } expected[2]; /* of version 1 and 2; mean over the seeds */
};

static double measure(const struct measured *row, uint32_t version)
{
    struct planned planned;
    char text[2048];
    double sum = 0;
    snprintf(text, sizeof(text), "squall: %u\nname: t\n%s%s", version, row->body,
             row->network[version - 1]);
    if (!planned_open(&planned, text, NULL, &planned_catalog)) {
        return -1;
    }
    struct world *world = world_new();
    for (uint64_t seed = 1; seed <= row->seeds; seed++) {
        struct seen seen = {0};
        const struct sq_observer observer = {
            .context = &seen, .on_fault = on_fault, .on_life = on_life, .on_seen = on_seen};
        world_reset(world, &planned.plan.cells[0].spec, seed, &observer);
        world_run(world, INT64_MAX, UINT64_MAX);
        sum += row->measure(world, &seen);
    }
    world_free(world);
    planned_close(&planned);
    return sum / row->seeds;
}

static void check_measured(const struct measured *rows, uint32_t count)
{
    for (uint32_t i = 0; i < 2 * count; i++) {
        const struct measured *row = &rows[i / 2];
        const uint32_t version = i % 2 + 1;
        const double value = measure(row, version);
        const bool is_right =
            value >= row->expected[version - 1].least && value <= row->expected[version - 1].most;
        if (!is_right) {
            printf("row %u in version %u: %f\n", i / 2, version, value);
        }
        CHECK(is_right);
    }
}

TEST(meanings, chaos_mesh_and_tcp_have_their_effect)
{
    static const struct measured rows[] = {
        /* A delay is of one way, unless it says otherwise. */
        {ONE_SERVER "time: {limit: 30s}\nnetwork: {clients: {latency: 0ms}}\nfaults: [{name: f, "
                    "kind: NetworkChaos, action: delay, delay: 90ms, clients: true, at: 0s, "
                    "duration: forever}]\n",
         {"", ""},
         median_ms,
         1,
         {{179, 181}, {89, 91}}},
        /* "@every 5s" counts from start to start, as often as it fits into 31 s. */
        {THREE_SERVERS "time: {limit: 31s}\nfaults: [{name: f, kind: NodeChaos, action: pause, "
                       "every: 5s, duration: 4s}]\n",
         {"", ""},
         strikes,
         1,
         {{3, 3}, {6, 6}}},
        /* Of three nodes up to 20 % is one, unless the percentage that is drawn is 0. */
        {THREE_SERVERS
         "time: {warmup: 0s, limit: 2s}\nfaults: [{name: f, kind: NodeChaos, action: kill, mode: "
         "random-max-percent, value: 20%, at: 1s, duration: 100ms}]\n",
         {"", ""},
         strikes,
         200,
         {{0.91, 0.99}, {0.91, 0.99}}},
        /* The kernel closes the connections of a process that dies. */
        {"time: {warmup: 0s, limit: 20s}\nsystem: {model: server, nodes: 1, options: {serviceTime: "
         "9s, uses: time}}\nload: {a: {rate: 1/s, arrivals: uniform, duration: 2s}}\n"
         "client: {timeout: 8s, deadline: none, retry: {preset: none}}\n"
         "faults: [{name: f, kind: NodeChaos, action: kill, at: 3s, duration: forever}]\n",
         {"network: {}\n", "network: {clients: {transport: tcp}}\n"},
         median_ms,
         1,
         {{8000, 8000}, {1900, 3100}}},
    };
    check_measured(rows, ARRAY_COUNT(rows));
}

#ifdef HAVE_RAFT
TEST(meanings, a_store_comes_back_when_tcp_lets_it)
{
    static const struct measured rows[] = {
        /* The retransmission timer has doubled for ten seconds. */
        {"time: {warmup: 1s, limit: 40s}\nsystem: {model: raft, nodes: 3}\nload: {a: {rate: "
         "20/s}}\n"
         "faults: [{name: f, kind: NetworkChaos, action: partition, mode: each, at: 5s, duration: "
         "10s}]\n",
         {"network: {}\n", "network: {default: {transport: tcp}}\n"},
         healed_ms,
         4,
         {{0, 2000}, {2000, 12000}}},
        /* A follower is killed while a snapshot is on its way; its leader is told only by TCP.
         * libraft 0.22 notices the silence by itself. */
        {"time: {warmup: 1s, limit: 60s}\n"
         "system: {model: raft, nodes: 3, options: {snapshotThreshold: 200, snapshotTrailing: "
         "20}}\n"
         "load: {a: {rate: 100/s, arrivals: poisson, workload: {updateProportion: 100%}}}\n"
         "faults:\n"
         "- {name: f, kind: NodeChaos, action: kill, selector: {node: n1}, at: 10s, duration: "
         "10s}\n"
         "- {name: g, kind: NodeChaos, action: kill, selector: {node: n1}, at: 20150ms, duration: "
         "100ms}\n",
         {"network: {default: {latency: 20ms}}\n",
          "network: {default: {latency: 20ms, transport: tcp}}\n"},
         back_ms,
         8,
         {{LIBRARY_HAS_STEPS ? 0 : 5000, LIBRARY_HAS_STEPS ? 2000 : 40000}, {0, 2000}}},
    };
    check_measured(rows, ARRAY_COUNT(rows));
}
#endif
