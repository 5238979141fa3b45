/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Operator signals to a real libraft cluster: each has its named effect, and service continues. */
#include "models/raft/library.h"
#include "sim/base/base.h"
#include "sim/base/units.h"
#include "sim/run.h"
#include "tests/unit/harness.h"
#include "tests/unit/planned.h"

#define SCENARIO(model, nodes, options, faults)                                                    \
    "squall: 2\nname: operator\n"                                                                  \
    "time: {warmup: 1s, limit: 14s}\n"                                                             \
    "system: {model: " model ", nodes: " nodes ", options: {" options "}}\n"                       \
    "load: {w: {rate: 50/s, workload: {updateProportion: 50%, recordCount: 10}}}\n"                \
    "faults: [" faults "]\n"

/* With each of the models. */
#define SCENARIOS(...) {SCENARIO("raft", __VA_ARGS__), SCENARIO("raft-sqlite", __VA_ARGS__)}

#define TOLD(signal, value, when)                                                                  \
    "{name: " signal #value ", kind: AppChaos, signal: " signal ", value: " #value                 \
    ", selector: {role: leader}, at: " when "}, "

#define NODES_MAX 8
#define SETTLED   (10 * NS_PER_S)

struct seen {
    uint64_t voters[NODES_MAX]; /* as each node knows them at last */
    uint64_t applied[NODES_MAX];
    sq_node leader;
    uint32_t leaders;
    uint32_t changed;     /* probes: raft.membership-changed, */
    uint32_t transferred; /* raft.transferred */
    uint32_t ok;          /* operations answered after SETTLED */
    uint32_t broken;      /* invariants of the model */
    uint32_t exits;
    uint32_t boots;
};

static void on_seen(void *context, const struct sq_seen *event)
{
    struct seen *seen = context;
    if (event->what == SQ_SEE_CONFIG) {
        seen->voters[event->node] = event->b;
    } else if (event->what == SQ_SEE_LEADER) {
        seen->leader = event->node;
        seen->leaders++;
    } else if (event->what == SQ_SEE_APPLY) {
        seen->applied[event->node] = event->a;
    }
}

static void on_sometimes(void *context, sq_node, sq_time, const char *name)
{
    struct seen *seen = context;
    seen->changed += strcmp(name, "raft.membership-changed") == 0;
    seen->transferred += strcmp(name, "raft.transferred") == 0;
}

static void on_complete(void *context, const struct sq_operation *operation)
{
    struct seen *seen = context;
    seen->ok += operation->outcome == SQ_OUTCOME_OK && operation->completed > SETTLED;
}

static void on_always(void *context, sq_node, sq_time, uint64_t, const char *, const char *)
{
    struct seen *seen = context;
    seen->broken++;
}

static void on_life(void *context, const struct sq_life_event *life)
{
    struct seen *seen = context;
    seen->exits += life->what == SQ_LIFE_EXIT;
    seen->boots += life->what == SQ_LIFE_BOOT;
}

static struct seen run(const char *yaml)
{
    struct seen seen = {0};
    const struct sq_observer observer = {.context = &seen,
                                         .on_seen = on_seen,
                                         .on_sometimes = on_sometimes,
                                         .on_complete = on_complete,
                                         .on_life = on_life,
                                         .on_always = on_always};
    struct planned planned;
    bool is_fine = planned_open(&planned, yaml, NULL, &planned_catalog);
    ASSERT(is_fine);
    struct world *world = world_new();
    world_reset(world, &planned.plan.cells[0].spec, 1, &observer);
    CHECK_EQUAL(world_run(world, INT64_MAX, UINT64_MAX), WORLD_TIME_LIMIT);
    world_finish(world);
    world_free(world);
    planned_close(&planned);
    CHECK_EQUAL(seen.broken, 0);
    CHECK(seen.ok > 150); /* of 200 */
    return seen;
}

TEST(raft_operator, a_group_grows_by_a_member_that_catches_up)
{
    static const char *const scenarios[] =
        SCENARIOS("4", "founders: 3", TOLD("add", 4, "3s") TOLD("assign", 4, "4s"));
    for (int i = 0; i < 2; i++) {
        struct seen seen = run(scenarios[i]);
        CHECK_EQUAL(seen.changed, 2);
        CHECK_EQUAL(seen.voters[seen.leader], 0xf);
        CHECK_EQUAL(seen.voters[3], 0xf);
        CHECK(seen.applied[3] > seen.applied[seen.leader] - 20);
    }
}

TEST(raft_operator, who_is_not_added_hears_nothing)
{
    struct seen seen = run(SCENARIO("raft", "4", "founders: 3", ""));
    CHECK_EQUAL(seen.voters[seen.leader], 0x7);
    CHECK_EQUAL(seen.applied[3], 0);
}

TEST(raft_operator, a_standby_has_the_log_and_no_vote_and_a_spare_neither)
{
    struct seen standby = run(SCENARIO("raft", "4", "", TOLD("assign-standby", 4, "3s")));
    CHECK_EQUAL(standby.changed, 1);
    CHECK_EQUAL(standby.voters[standby.leader], 0x7);
    CHECK(standby.applied[3] > standby.applied[standby.leader] - 20);
    struct seen spare = run(SCENARIO("raft", "4", "", TOLD("assign-spare", 4, "3s")));
    CHECK_EQUAL(spare.changed, 1);
    CHECK_EQUAL(spare.voters[spare.leader], 0x7);
    CHECK(spare.applied[3] < spare.applied[spare.leader] / 2);
}

TEST(raft_operator, a_removed_member_gets_no_more)
{
    static const char *const scenarios[] = SCENARIOS("4", "", TOLD("remove", 4, "3s"));
    for (int i = 0; i < 2; i++) {
        struct seen seen = run(scenarios[i]);
        CHECK_EQUAL(seen.changed, 1);
        CHECK_EQUAL(seen.voters[seen.leader], 0x7);
        CHECK(seen.applied[3] < seen.applied[seen.leader] / 2);
    }
}

TEST(raft_operator, leadership_goes_to_whom_it_is_handed)
{
    static const char *const without[] = SCENARIOS("3", "", "");
    static const char *const with[] = SCENARIOS("3", "", TOLD("transfer", 0, "3s"));
    for (int i = 0; i < 2; i++) {
        struct seen before = run(without[i]);
        struct seen any = run(with[i]);
        CHECK_EQUAL(before.leaders, 1);
        CHECK_EQUAL(any.leaders, 2);
        CHECK_EQUAL(any.transferred, 1);
        CHECK(any.leader != before.leader);
    }
}

TEST(raft_operator, requests_that_make_no_sense_change_nothing)
{
    struct seen seen = run(SCENARIO("raft", "3", "",
                                    TOLD("remove", 9, "3s") TOLD("add", 0, "4s")
                                        TOLD("assign", 2, "5s") TOLD("transfer", 9, "6s")));
    CHECK_EQUAL(seen.changed, 0);
    CHECK_EQUAL(seen.leaders, 1);
    CHECK_EQUAL(seen.voters[seen.leader], 0x7);
}

/* One after the other, each for a second: the leader is among them. */
TEST(raft_operator, nodes_that_stop_in_order_start_again)
{
    static const char *const scenarios[] =
        SCENARIOS("3", "snapshotThreshold: 30, snapshotTrailing: 10",
                  "{name: it, kind: AppChaos, signal: stop, mode: rolling, interval: 1s, "
                  "duration: 1s, at: 2s}");
    for (int i = 0; i < 2; i++) {
        struct seen seen = run(scenarios[i]);
        CHECK_EQUAL(seen.exits, 3);
        CHECK_EQUAL(seen.boots, 6);
        CHECK_EQUAL(seen.voters[seen.leader], 0x7);
        for (uint32_t node = 0; node < 3; node++) {
            CHECK(seen.applied[node] > seen.applied[seen.leader] - 20);
        }
    }
}

TEST(raft_operator, who_stops_without_a_duration_is_back_at_once)
{
    struct seen seen = run(SCENARIO("raft", "3", "", TOLD("stop", 0, "3s")));
    CHECK_EQUAL(seen.exits, 1);
    CHECK_EQUAL(seen.boots, 4);
}

TEST(raft_operator, a_survivor_goes_on_alone_when_the_others_are_given_up)
{
    static const char *const scenarios[] = SCENARIOS(
        "3", "",
        "{name: lost, kind: NodeChaos, action: kill, mode: all, selector: {node: [n1, n2]}, "
        "at: 3s, duration: forever}, "
        "{name: it, kind: AppChaos, signal: recover, selector: {node: n3}, at: 6s, duration: 1s}");
    for (int i = 0; i < 2; i++) {
        struct seen seen = run(scenarios[i]);
        CHECK_EQUAL(seen.leader, 2);
        CHECK_EQUAL(seen.voters[2], 0x4);
    }
}

#define GONE(how)                                                                                  \
    SCENARIO("raft", "4", "founders: 3" how,                                                       \
             TOLD("add", 4, "2s") "{name: gone, kind: NodeChaos, action: kill, selector: "         \
                                  "{node: n4}, at: 3s, duration: forever}, " TOLD(                 \
                                      "assign", 4, "4s") TOLD("remove", 4, "7s"))

/* A member that is gone cannot catch up. Until the leader has given it up nothing else can be
 * changed. */
TEST(raft_operator, a_leader_waits_for_a_member_as_long_as_a_round_may_take)
{
    CHECK_EQUAL(run(GONE(", catchUpRoundDuration: 1s")).changed, 2);
    CHECK_EQUAL(run(GONE("")).changed, 1);
}

#define AGAIN(how)                                                                                 \
    SCENARIO("raft", "3", "snapshotThreshold: 20, snapshotTrailing: 4" how,                        \
             "{name: away, kind: NodeChaos, action: kill, selector: {role: follower}, at: 3s, "    \
             "duration: 2s}, {name: again, kind: NodeChaos, action: kill, selector: {as: away}, "  \
             "when: {event: recovered, after: 90ms}, between: [5s, 14s], duration: 100ms}")        \
    "network: {default: {transport: datagram, latency: 20ms}}\n"

static uint64_t least_applied(struct seen seen)
{
    uint64_t least = seen.applied[0];
    for (uint32_t node = 1; node < 3; node++) {
        least = seen.applied[node] < least ? seen.applied[node] : least;
    }
    return least;
}

/* Killed while its snapshot was on the way, which nobody tells the leader. libraft 0.22 also
 * abandons the snapshot when the follower does not respond. */
TEST(raft_operator, a_lost_snapshot_is_sent_again_after_its_timeout)
{
    CHECK(least_applied(run(AGAIN(", installSnapshotTimeout: 2s"))) > 500);
    const uint64_t applied = least_applied(run(AGAIN("")));
    CHECK(LIBRARY_HAS_STEPS ? applied > 500 : applied < 300);
}
