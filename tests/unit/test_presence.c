/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Model `presence` in full simulations without message delay: when a user appears on and disappears
 * from other nodes. All times follow from Phoenix Tracker's periods: a tick every 1.5 s; an idle
 * broadcast every 11 ticks, 16.5 s; down at the first tick more than 30 s after the last broadcast
 * received. User 7 connects to n1 after 1 s. */
#include "tests/unit/server_lab.h"

#include "analysis/measure/measure.h"
#include "analysis/measure/presence.h"
#include "squall_check.h"
#include "tests/unit/harness.h"
#include "tests/unit/result_metric.h"

#define S         NS_PER_S
#define TICK      (1500 * NS_PER_MS)
#define SILENCE   (11 * TICK)
#define SIGHT_MAX 4096
#define NEVER     INT64_MAX

/* n2 says whether 7 is online; n1 sends a heartbeat to n2. */
static struct {
    sq_time shown[SIGHT_MAX];
    bool is_shown[SIGHT_MAX];
    uint32_t shown_count;
    sq_time sent[SIGHT_MAX];
    uint32_t sent_count;
    uint64_t bytes;
    uint32_t violations;
} sight;

static void on_seen(void *, const struct sq_seen *seen)
{
    if (seen->what == SQ_SEE_PRESENT && seen->node == 1 && seen->a == 7) {
        REQUIRE(sight.shown_count < SIGHT_MAX);
        sight.is_shown[sight.shown_count] = seen->c != 0;
        sight.shown[sight.shown_count++] = seen->time;
    }
    if (seen->what == SQ_SEE_COUNTER && strcmp(seen->text, "gossip.sent-bytes") == 0) {
        sight.bytes += seen->a;
        const bool is_again =
            sight.sent_count > 0 && sight.sent[sight.sent_count - 1] == seen->time;
        if (seen->node == 0 && !is_again && sight.sent_count < SIGHT_MAX) {
            sight.sent[sight.sent_count++] = seen->time;
        }
    }
}

static void on_always(void *, sq_node, sq_time, uint64_t, const char *, const char *)
{
    sight.violations++;
}

/* The first time from then on at which n2 shows 7, or does not. */
static sq_time first(bool is_shown, sq_time from)
{
    for (uint32_t i = 0; i < sight.shown_count; i++) {
        if (sight.shown[i] >= from && sight.is_shown[i] == is_shown) {
            return sight.shown[i];
        }
    }
    return NEVER;
}

/* The last heartbeat of n1 before then. */
static sq_time last_sent(sq_time before)
{
    sq_time last = 0;
    for (uint32_t i = 0; i < sight.sent_count && sight.sent[i] < before; i++) {
        last = sight.sent[i];
    }
    return last;
}

#define JOINS "1000000u7"

static void run(const char *options, const char *requests, const char *faults, double limit_s)
{
    static const struct sq_observer observer = {.on_seen = on_seen, .on_always = on_always};
    struct lab lab;
    char groups[512];
    char load[256];
    memset(&sight, 0, sizeof(sight));
    snprintf(groups, sizeof(groups),
             "system:\n  model: presence\n  nodes: 3\n  options: {%s}\n  " LAB_HOST "\n", options,
             1);
    snprintf(load, sizeof(load),
             "{executor: replay, replay: {requests: %s}, client: {route: first}}", requests);
    REQUIRE(lab_run(&lab,
                    (struct lab_options){.groups = groups,
                                         .load = load,
                                         .faults = faults,
                                         .limit_s = limit_s,
                                         .timeout_s = 1,
                                         .seed = 3},
                    &observer));
    CHECK_EQUAL(sight.violations, 0);
    lab_free(&lab);
}

#define CRASH(duration)                                                                            \
    "  - {name: crash, kind: NodeChaos, action: kill, selector: {node: n1}, at: 20s, "             \
    "duration: " duration "}\n"
#define CUT(from, duration)                                                                        \
    "  - {name: cut, kind: NetworkChaos, action: partition, selector: {node: n1}, mode: all, "     \
    "at: " from ", duration: " duration "}\n"

/* Each of three nodes has a heartbeat at once and three more in a minute, to two others, of 17
 * bytes. */
TEST(presence, silent_nodes_are_heard_of_each_eleven_periods)
{
    run("", "1000000r7", NULL, 60);
    REQUIRE(sight.sent_count >= 4);
    CHECK(sight.sent[0] <= TICK / 4);
    for (uint32_t i = 1; i < 4; i++) {
        CHECK_EQUAL(sight.sent[i] - sight.sent[i - 1], SILENCE);
    }
    CHECK_EQUAL(sight.shown_count, 0);
}

TEST(presence, who_comes_and_goes_is_told_with_the_next_tick)
{
    run("stay: 10s", JOINS, NULL, 20);
    const sq_time shown = first(true, 0);
    const sq_time gone = first(false, shown);
    CHECK(shown > S && shown <= S + TICK);
    CHECK(gone > 11 * S && gone <= 11 * S + TICK);
    CHECK_EQUAL((gone - shown) % TICK, 0);
}

TEST(presence, people_of_a_dead_node_are_ghosts_until_it_is_down)
{
    run("stay: 1h", JOINS, CRASH("1m"), 70);
    const sq_time heard = last_sent(20 * S);
    const sq_time gone = first(false, 20 * S);
    CHECK_EQUAL(heard, first(true, 0) + SILENCE);
    CHECK(gone > heard + 30 * S && gone <= heard + 30 * S + TICK);
}

TEST(presence, a_new_process_ends_the_ghosts_of_the_old_one)
{
    run("stay: 1h", JOINS, CRASH("1s"), 30);
    const sq_time gone = first(false, 20 * S);
    CHECK(gone >= 21 * S && gone <= 21 * S + TICK / 4);
    CHECK_EQUAL(first(true, gone), NEVER);
}

TEST(presence, a_node_that_says_goodbye_leaves_no_ghosts)
{
    run("stay: 1h", JOINS,
        "  - {name: stop, kind: AppChaos, action: signal, signal: stop, selector: {node: n1}, at: "
        "20s, duration: 1m}\n",
        30);
    CHECK_EQUAL(first(false, 0), 20 * S);
}

/* Hidden and not forgotten: the first heartbeat brings all back. */
TEST(presence, people_beyond_a_partition_are_back_with_the_first_heartbeat)
{
    run("stay: 1h", JOINS, CUT("20s", "40s"), 80);
    const sq_time heard = first(true, 0) + SILENCE;
    const sq_time gone = first(false, 0);
    CHECK(gone > heard + 30 * S && gone <= heard + 30 * S + TICK);
    CHECK_EQUAL(first(true, gone), heard + 3 * SILENCE);
}

/* They are asked for at the end of two periods. */
TEST(presence, what_was_forgotten_for_good_is_asked_for_again)
{
    run("stay: 1h, permdownPeriod: 40s", JOINS, CUT("20s", "60s"), 100);
    const sq_time heard = first(true, 0) + 5 * SILENCE;
    const sq_time back = first(true, 30 * S);
    CHECK(heard > 80 * S);
    CHECK(back > heard && back <= heard + 2 * TICK);
}

/* The heartbeat that told of him was lost. The next one has clocks that are ahead. */
TEST(presence, news_that_were_lost_are_asked_for)
{
    run("stay: 1h", JOINS, CUT("500ms", "5s"), 30);
    const sq_time lost = last_sent(5 * S);
    const sq_time heard = lost + SILENCE;
    const sq_time back = first(true, 0);
    CHECK(lost > S && lost <= S + TICK);
    CHECK(back > heard && back <= heard + 2 * TICK);
}

/* ------------------------------------------------------------------------------------- measure */

static struct measures measures;

static void see(sq_node node, uint64_t who, bool is_here, bool is_shown)
{
    measures_on_seen(&measures, &(struct sq_seen){.time = S,
                                                  .node = node,
                                                  .what = SQ_SEE_PRESENT,
                                                  .a = who,
                                                  .b = is_here,
                                                  .c = is_shown});
}

static void call_the_roll(sq_time time)
{
    for (sq_node node = 0; node < 2; node++) {
        measures_on_seen(&measures, &(struct sq_seen){.time = time,
                                                      .node = node,
                                                      .what = SQ_SEE_GAUGE,
                                                      .text = PRESENCE_SHOWN});
    }
}

/* 1 is at n1 and 2 at n2, who knows both; then 3 comes to n1, and n1 dies with both. */
TEST(presence, ghosts_are_shown_and_gone_and_missing_are_there_and_not_shown)
{
    static const struct sq_node_info nodes[] = {{.name = "n1", .group_size = 2},
                                                {.name = "n2", .group_size = 2}};
    static struct spec_threshold asked[] = {
        {.metric = "gauge",
         .gauge = {.name = PRESENCE_GHOSTS, .node = "n2"},
         .expression = "last < 9"},
        {.metric = "gauge",
         .gauge = {.name = PRESENCE_MISSING, .node = "n1"},
         .expression = "last < 9"},
        {.metric = "gauge",
         .gauge = {.name = PRESENCE_MISSING, .node = "n2"},
         .expression = "max < 9"},
    };
    static const char *const texts[] = {"ghosts", "missing-n1", "missing-n2"};
    struct kv_history history;
    struct run_result result;
    for (uint32_t i = 0; i < ARRAY_COUNT(asked); i++) {
        asked[i].gauge.until_ns = INT64_MAX;
        asked[i].text = texts[i];
        CHECK(threshold_read(&asked[i], NULL));
    }
    const struct run_spec spec = {.limit_ns = 10 * S,
                                  .window_ns = S,
                                  .node_count = 2,
                                  .thresholds = asked,
                                  .threshold_count = ARRAY_COUNT(asked)};
    measures_init(&measures);
    kv_history_init(&history);
    result_init(&result);
    kv_history_begin(&history, &spec);
    measures_begin(&measures, &spec, nodes, &history);
    see(0, 1, true, true);
    see(1, 2, true, true);
    see(1, 1, false, true);
    see(0, 3, true, true);
    call_the_roll(2 * S); /* n1 misses 2, n2 misses 3 */
    measures_on_life(&measures, &(struct sq_life_event){.time = 3 * S, .what = SQ_LIFE_CRASH});
    call_the_roll(4 * S); /* n2 shows 1, who is gone; n1, which nobody would ask, still misses 2 */
    metrics_finish(&measures.run.metrics, spec.limit_ns, &result);
    measures_finish(&measures, spec.limit_ns, &result);
    CHECK(metric_of(&result, "ghosts last") == 1);
    CHECK(metric_of(&result, "missing-n1 last") == 1);
    CHECK(metric_of(&result, "missing-n2 max") == 1);
    result_release(&result);
    kv_history_release(&history);
    measures_release(&measures);
}
