/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Views of a living database on minimal nodes with any delivery order, compared with the sum of
 * their changes. */
#include "models/merging/living/view.h"
#include "tests/unit/gossip_lab.h"
#include "tests/unit/harness.h"

#define REPLICAS 4
#define ACTIONS  150
#define SEEDS    20
#define KEYS     2

struct replica {
    struct sq_env env;
    struct views views;
};

static void on_change(struct sq_env *env, struct gossip_key *key, const struct gossip_entry *entry,
                      bool is_added)
{
    CHECK(is_added);
    views_on_change(env->state, key, entry);
}

static void begin(struct replica *replica, uint32_t self, const char *type)
{
    const struct gossip_options options = {.on_change = on_change};
    replica->env = node_env(self, 1);
    replica->views = (struct views){.env = &replica->env, .type = merge_type_find(type)};
    replica->env.state = &replica->views;
    replica->views.gossip = gossip_new(&replica->env, &options);
    views_init(&replica->views);
}

/* As the model does it; returns the first word of the answer. */
static uint64_t ask_again(struct replica *replica, struct sq_step step, uint64_t sequence,
                          bool is_again)
{
    const struct sq_kv_request request = {
        .kind = SQ_KV_STEPS, .padding = sizeof(step), .session = 1, .sequence = sequence};
    struct cells cells = views_cells(&replica->views);
    struct object reply = {0};
    uint64_t words[3] = {0};
    CHECK_EQUAL(cells_apply(&cells, &request, &step, &reply), SQ_OK);
    if (step.kind != SQ_STEP_READ && step.kind != SQ_STEP_LIST) {
        views_log(&replica->views, &(struct views_request){&request, &step, is_again}, &reply);
        (void)views_update(&replica->views);
    }
    memcpy(words, reply.data, reply.size < sizeof(words) ? reply.size : sizeof(words));
    return words[1] == 0 ? 0 : words[2];
}

static uint64_t ask(struct replica *replica, struct sq_step step, uint64_t sequence)
{
    return ask_again(replica, step, sequence, false);
}

static void hear(struct replica *replica, const struct replica *other)
{
    struct merge_buffer context = {.env = &replica->env};
    struct merge_buffer delta = {.env = &replica->env};
    gossip_write_context(replica->views.gossip, &context);
    gossip_write_delta(other->views.gossip, merge_buffer_bytes(&context), &delta);
    CHECK(gossip_join(replica->views.gossip, merge_buffer_bytes(&delta)) != GOSSIP_GAP);
    (void)views_update(&replica->views);
}

static bool is_equal(struct replica *one, struct replica *other, uint64_t key)
{
    struct cells left = views_cells(&one->views);
    struct cells right = views_cells(&other->views);
    struct object values[2] = {{0}, {0}};
    CHECK_EQUAL(left.read(left.store, key, &values[0]), SQ_OK);
    CHECK_EQUAL(right.read(right.store, key, &values[1]), SQ_OK);
    return values[0].size == values[1].size &&
           (values[0].size == 0 || memcmp(values[0].data, values[1].data, values[0].size) == 0);
}

/* Updates anywhere, and some hear of others; then all hear of all. Returns what was added. */
static uint64_t run(struct replica *replicas, const char *type, enum sq_step_kind kind,
                    uint64_t seed)
{
    struct rng rng = rng_keyed(seed, 0, 0, 0);
    uint64_t sum = 0;
    for (uint32_t i = 0; i < REPLICAS; i++) {
        begin(&replicas[i], i, type);
    }
    for (uint32_t i = 1; i <= ACTIONS; i++) {
        now = i;
        struct replica *one = &replicas[rng_below(&rng, REPLICAS)];
        const struct replica *other = &replicas[rng_below(&rng, REPLICAS)];
        if (rng_below(&rng, 3) > 0) {
            const struct sq_step step = {.kind = kind, .key = rng_below(&rng, KEYS), .value = i};
            (void)ask(one, step, i);
            sum += i;
        } else if (one != other) {
            hear(one, other);
        }
    }
    for (uint32_t i = 1; i < 2 * REPLICAS; i++) {
        hear(&replicas[i % REPLICAS], &replicas[(i - 1) % REPLICAS]);
    }
    return sum;
}

static void try_type(const char *type, enum sq_step_kind kind, enum sq_step_kind look)
{
    struct replica replicas[REPLICAS];
    arena_init(&memory);
    merge_lab_broken[0] = '\0';
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        const uint64_t added = run(replicas, type, kind, seed);
        uint64_t sum = 0;
        for (uint64_t key = 0; key < KEYS; key++) {
            for (uint32_t i = 1; i < REPLICAS; i++) {
                CHECK(is_equal(&replicas[0], &replicas[i], key));
            }
            sum += ask(&replicas[0], (struct sq_step){.kind = look, .key = key}, 0);
        }
        CHECK(kind != SQ_STEP_ADD || sum == added);
        CHECK_TEXT(merge_lab_broken, "");
        arena_reset(&memory);
    }
    arena_release(&memory);
}

TEST(living_views, views_of_registers_are_equal_where_logs_are)
{
    try_type("register", SQ_STEP_WRITE, SQ_STEP_READ);
}

TEST(living_views, views_of_counters_are_the_sum_of_all_changes)
{
    try_type("counter", SQ_STEP_ADD, SQ_STEP_READ);
}

TEST(living_views, views_of_logs_are_equal_where_logs_are)
{
    try_type("log", SQ_STEP_APPEND, SQ_STEP_LIST);
}

/* The second node's clock is ahead, and who has seen its write is later all the same. */
TEST(living_views, a_late_change_takes_its_place_in_time)
{
    struct replica replicas[2];
    const struct sq_step read = {.kind = SQ_STEP_READ};
    arena_init(&memory);
    now = 1;
    begin(&replicas[0], 0, "register");
    begin(&replicas[1], 1, "register");
    (void)ask(&replicas[1], (struct sq_step){.kind = SQ_STEP_WRITE, .value = 7}, 1);
    (void)ask(&replicas[0], (struct sq_step){.kind = SQ_STEP_WRITE, .value = 8}, 2);
    hear(&replicas[1], &replicas[0]);
    CHECK_EQUAL(ask(&replicas[1], read, 0), 7);
    hear(&replicas[0], &replicas[1]);
    CHECK_EQUAL(ask(&replicas[0], read, 0), 7);
    (void)ask(&replicas[0], (struct sq_step){.kind = SQ_STEP_WRITE, .value = 9}, 3);
    hear(&replicas[1], &replicas[0]);
    CHECK_EQUAL(ask(&replicas[1], read, 0), 9);
    arena_release(&memory);
}

/* To a node that had not heard of it, which passes it on before the first one comes. */
TEST(living_views, an_update_that_was_sent_again_counts_once)
{
    struct replica replicas[3];
    const struct sq_step add = {.kind = SQ_STEP_ADD, .value = 5};
    const struct sq_step read = {.kind = SQ_STEP_READ};
    arena_init(&memory);
    for (uint32_t i = 0; i < ARRAY_COUNT(replicas); i++) {
        begin(&replicas[i], i, "counter");
    }
    for (now = 1; now <= 2; now++) { /* the clock of the second one is ahead */
        struct replica *first = &replicas[now % 2];
        (void)ask(first, add, (uint64_t)now);
        (void)ask_again(first, add, (uint64_t)now, true);
        (void)ask_again(&replicas[2], add, (uint64_t)now, true);
        CHECK_EQUAL(ask(first, read, 0), 5);
        CHECK_EQUAL(ask(&replicas[2], read, 0), 5 * (uint64_t)now);
    }
    hear(&replicas[2], &replicas[0]);
    hear(&replicas[2], &replicas[1]);
    hear(&replicas[0], &replicas[2]);
    CHECK_EQUAL(ask(&replicas[2], read, 0), 10);
    CHECK_EQUAL(ask(&replicas[0], read, 0), 10);
    arena_release(&memory);
}

/* Whoever did not get the answer gets it now, and nothing else is gone. */
TEST(living_views, an_element_is_not_taken_twice_for_one_client)
{
    struct replica replica;
    const struct sq_step take = {.kind = SQ_STEP_TAKE};
    arena_init(&memory);
    now = 1;
    begin(&replica, 0, "queue");
    for (uint64_t i = 1; i <= 3; i++) {
        (void)ask(&replica, (struct sq_step){.kind = SQ_STEP_APPEND, .value = 10 * i}, i);
    }
    CHECK_EQUAL(ask(&replica, take, 4), 10);
    CHECK_EQUAL(ask_again(&replica, take, 4, true), 10);
    CHECK_EQUAL(ask(&replica, take, 5), 20);
    arena_release(&memory);
}
