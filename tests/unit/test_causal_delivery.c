/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Causal delivery: a replica must get causes no later than their effects. Tested on handwritten
 * cases, and on random runs against a reference checker that stores each update's full past. */
#include "tests/unit/judge_fixture.h"
#include "tests/unit/snapshot.h"

#include "sim/base/rng.h"

#define NODES   3U
#define UPDATES 14U
#define STEPS   14U
#define ROUNDS  3000

static struct fixture f;

/* Of authors 1, 2 ..., as nodes n1, n2 ... are. */
static void make(sq_node node, uint64_t number)
{
    fixture_see(&f, node, SQ_SEE_UPDATED, node + 1, number, 0);
}
static void hear(sq_node node, uint64_t author, uint64_t number)
{
    fixture_see(&f, node, SQ_SEE_HEARD, author, number, 0);
}

/* In the same event as what the node heard before, and by a process of its own. */
static void hear_too(sq_node node, uint32_t incarnation, uint64_t author, uint64_t number)
{
    const struct sq_seen seen = {.time = f.now,
                                 .event = f.event,
                                 .node = node,
                                 .incarnation = incarnation,
                                 .what = SQ_SEE_HEARD,
                                 .a = author,
                                 .b = number};
    f.observer->on_seen(f.observer->context, &seen);
}

/* n1 asks, and n2 has heard that when it answers. */
static void play(void)
{
    fixture_start(&f, NODES, "causal-delivery");
    make(0, 1);
    hear(1, 1, 1);
    make(1, 1);
}

TEST(causal_delivery, an_effect_comes_with_its_cause_or_after_it)
{
    play();
    hear(2, 1, 1);
    hear(2, 2, 1);
    CHECK_SOUND(&f);
    play();
    hear(2, 2, 1);
    hear_too(2, 1, 1, 1);
    CHECK_SOUND(&f);
    play();
    hear(2, 2, 1);
    hear(2, 1, 1);
    CHECK_BROKEN(&f, "causal-delivery");
    play();
    hear(2, 2, 1); /* and never the cause */
    CHECK_BROKEN(&f, "causal-delivery");
}

TEST(causal_delivery, what_came_to_the_maker_later_is_no_cause)
{
    fixture_start(&f, NODES, "causal-delivery");
    make(0, 1);
    make(1, 1);
    hear(1, 1, 1);
    make(1, 2);
    hear(2, 2, 1);
    hear(2, 1, 1);
    hear(2, 2, 2);
    CHECK_SOUND(&f);
}

TEST(causal_delivery, what_a_node_made_itself_is_no_test)
{
    fixture_start(&f, NODES, "causal-delivery");
    make(0, 1);
    make(0, 2);
    CHECK_IDLE(&f);
}

TEST(causal_delivery, nothing_is_known_of_nodes_that_do_not_say_what_they_have)
{
    fixture_start(&f, NODES, "causal-delivery");
    fixture_write(&f, 1, 10, SQ_OUTCOME_OK);
    CHECK_EQUAL(fixture_finish(&f), VERDICT_UNKNOWN);
    fixture_release(&f);
}

TEST(causal_delivery, a_process_that_begins_anew_has_nothing)
{
    play();
    hear(2, 1, 1);
    hear(2, 2, 1);
    fixture_tick(&f);
    hear_too(2, 2, 2, 1);
    fixture_finish(&f);
    CHECK_SNAPSHOT(fixture_message(&f), "n3 ... n2");
    fixture_release(&f);
}

TEST(causal_delivery, names_the_requests)
{
    fixture_start(&f, NODES, "causal-delivery");
    fixture_write(&f, 1, 10, SQ_OUTCOME_OK); /* each by a client of its own */
    fixture_write(&f, 2, 20, SQ_OUTCOME_OK);
    fixture_see(&f, 0, SQ_SEE_UPDATED, 1, 4, UINT64_C(1) << 32 | 1);
    hear(1, 1, 4);
    fixture_see(&f, 1, SQ_SEE_UPDATED, 2, 1, UINT64_C(2) << 32 | 1);
    hear(2, 1, 3); /* not all of it */
    hear(2, 2, 1);
    fixture_finish(&f);
    CHECK_SNAPSHOT(fixture_message(&f), "n3 ... #1 ... #0 ... n2");
    fixture_release(&f);
}

/* -------------------------------------------------------------------------------- side by side */

struct facts {
    uint64_t has[NODES][NODES];             /* how many of whose updates */
    uint64_t causes[NODES][UPDATES][NODES]; /* what the maker of an update had before it */
};

static bool is_closed(const struct facts *facts, uint32_t node)
{
    bool is = true;
    for (uint32_t author = 0; author < NODES; author++) {
        for (uint64_t number = 0; number < facts->has[node][author]; number++) {
            for (uint32_t other = 0; other < NODES; other++) {
                is = is && facts->has[node][other] >= facts->causes[author][number][other];
            }
        }
    }
    return is;
}

/* Plays a step, and says whether all is well after it. */
static bool step(struct facts *facts, struct rng *rng)
{
    const uint32_t node = (uint32_t)rng_below(rng, NODES);
    const uint32_t other = (uint32_t)rng_below(rng, NODES);
    const bool is_whole = rng_below(rng, 2) != 0;
    if (node == other) {
        memcpy(facts->causes[node][facts->has[node][node]], facts->has[node],
               sizeof(facts->has[node]));
        make(node, ++facts->has[node][node]);
        return true;
    }
    fixture_tick(&f); /* all the other one has, or what it made itself */
    for (uint32_t author = 0; author < NODES; author++) {
        const uint64_t number = facts->has[other][author];
        if ((is_whole || author == other) && number > facts->has[node][author]) {
            facts->has[node][author] = number;
            hear_too(node, 1, author + 1, number);
        }
    }
    return is_closed(facts, node);
}

TEST(causal_delivery, agrees_with_all_causes_written_down)
{
    struct rng rng = rng_stream(15, "delivery", 0, "runs");
    uint32_t broken = 0;
    uint32_t wrong = 0;
    fixture_init(&f, NODES);
    fixture_add_check(&f, SPEC_ALWAYS, "causal-delivery");
    for (uint32_t round = 0; round < ROUNDS; round++) {
        struct facts facts = {0};
        bool is_sound = true;
        fixture_begin(&f);
        for (uint32_t i = 0; i < STEPS && is_sound; i++) {
            is_sound = step(&facts, &rng);
        }
        const bool is_broken = fixture_finish(&f) == VERDICT_FAIL;
        broken += is_broken;
        wrong += is_broken == is_sound;
    }
    CHECK_EQUAL(wrong, 0);
    CHECK(broken > ROUNDS / 20);
    CHECK(broken < ROUNDS / 2);
    fixture_release(&f);
}
