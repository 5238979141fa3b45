/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * CRDTs on random multi-node histories. Each node exists twice: one copy receives deltas, the other
 * whole states. The expected value is derived from the operations alone (merge_lab.h). */
#include "models/merging/crdt/values.h"
#include "tests/unit/gossip_lab.h"
#include "tests/unit/harness.h"

#define REPLICAS 4
#define ACTIONS  100
#define SEEDS    30

#define REMOVALS_ALL 1000

struct twin {
    struct sq_env env;
    struct values values;
};

struct replica {
    struct twin by_delta;
    struct twin by_state;
    uint64_t seen; /* updates */
    struct merge_buffer saved;
    uint64_t seen_then;
};

static void twin_boot(struct twin *twin, enum values_kind kind, uint32_t removals)
{
    const struct gossip_options options = {.removals_max = removals, .on_change = values_on_change};
    twin->values = (struct values){&twin->env, gossip_new(&twin->env, &options), kind};
}

static struct sight look(const struct twin *twin)
{
    gossip_show(twin->values.gossip);
    return sight;
}

static bool is_same(struct sight left, struct sight right)
{
    return left.position == right.position && left.digest == right.digest &&
           left.heard == right.heard;
}

static struct merge_bytes value_of(struct twin *twin)
{
    struct object value = {0};
    const struct cells cells = values_cells(&twin->values);
    CHECK_EQUAL(cells.read(cells.store, 0, &value), SQ_OK);
    return (struct merge_bytes){value.data, value.size};
}

/* ------------------------------------------------------------------------------------ histories */

struct trial {
    struct merge_lab lab; /* the updates; its one commit is what is judged */
    enum values_kind kind;
    uint32_t removals; /* that nodes know that hear by deltas */
    struct replica replicas[REPLICAS];
};

/* Words that a request was answered with behind their number. */
static uint64_t apply(struct twin *twin, const struct sq_step *step, uint32_t name)
{
    const struct sq_kv_request request = {.kind = SQ_KV_STEPS,
                                          .padding = sizeof(*step),
                                          .value = 1,
                                          .session = name % 3,
                                          .sequence = name};
    struct object reply = {0};
    struct cells cells = values_cells(&twin->values);
    uint64_t words[3] = {0};
    CHECK(values_allow(twin->values.kind, &request, step));
    CHECK_EQUAL(cells_apply(&cells, &request, step, &reply), SQ_OK);
    values_write(&twin->values, &cells);
    memcpy(words, reply.data, reply.size < sizeof(words) ? reply.size : sizeof(words));
    return words[1] == 0 ? 0 : words[2];
}

static void judge(struct trial *trial, struct replica *replica)
{
    struct merge_lab *lab = &trial->lab;
    const struct merge_bytes value = value_of(&replica->by_delta);
    lab->commits[0] = (struct lab_commit){
        .state = (char *)(uintptr_t)value.data, .size = value.size, .seen = replica->seen};
    if (trial->kind != VALUES_LAST_WRITER) {
        lab_judge(lab, 0);
        return;
    }
    struct merge_buffer words = {.env = &merge_lab_env};
    uint64_t word = 0;
    bool stands = replica->seen == 0;
    lab_read_register(lab_state(lab, 0), &words);
    memcpy(&word, words.size == 0 ? (const void *)&word : words.data, sizeof(word));
    for (uint32_t i = 0; i < lab->update_count; i++) {
        stands =
            stands || (lab->updates[i].step.value == word && lab_stands(lab, replica->seen, i));
    }
    lab_blame(lab, stands && words.size <= sizeof(word), "one write that no later one saw is left");
    merge_buffer_release(&words);
}

static void update(struct trial *trial, struct replica *replica)
{
    struct merge_lab *lab = &trial->lab;
    const struct merge_bytes value = value_of(&replica->by_delta);
    const uint32_t original = lab_original(lab, replica->seen);
    const uint32_t index = lab->update_count++;
    struct lab_update *done = &lab->updates[index];
    if (original == index) {
        do {
            done->step = lab_draw(lab, value);
        } while (trial->kind == VALUES_GROW_ONLY_SET && done->step.kind == SQ_STEP_TAKE);
        done->seen = replica->seen;
    } else { /* a client has sent it again, to another node */
        lab->updates[original].seen &= replica->seen;
        *done = lab->updates[original];
    }
    const uint64_t word = apply(&replica->by_delta, &done->step, original);
    (void)apply(&replica->by_state, &done->step, original);
    done->taken = done->step.kind == SQ_STEP_TAKE ? word : 0;
    replica->seen |= UINT64_C(1) << index;
}

static void hear(struct trial *trial, struct replica *replica, const struct replica *other)
{
    struct merge_buffer context = {.env = &replica->by_delta.env};
    struct merge_buffer delta = {.env = &replica->by_delta.env};
    struct merge_buffer state = {.env = &replica->by_state.env};
    gossip_write_context(replica->by_delta.values.gossip, &context);
    gossip_write_delta(other->by_delta.values.gossip, merge_buffer_bytes(&context), &delta);
    gossip_write_state(other->by_state.values.gossip, &state);
    const enum gossip_join one =
        gossip_join(replica->by_delta.values.gossip, merge_buffer_bytes(&delta));
    lab_blame(&trial->lab,
              one == gossip_join(replica->by_state.values.gossip, merge_buffer_bytes(&state)) &&
                  one != GOSSIP_GAP,
              "a delta brings what a state does");
    replica->seen |= other->seen;
}

/* Both processes begin anew, with what was saved some time ago: what was done since is lost, unless
 * others have heard of it. */
static void restart(struct trial *trial, struct replica *replica)
{
    struct twin *const twins[] = {&replica->by_delta, &replica->by_state};
    for (uint32_t i = 0; i < ARRAY_COUNT(twins); i++) {
        const uint32_t removals = twins[i] == &replica->by_delta ? trial->removals : REMOVALS_ALL;
        twins[i]->env = node_env(twins[i]->env.self, twins[i]->env.incarnation + 1);
        twin_boot(twins[i], trial->kind, removals);
        lab_blame(&trial->lab,
                  gossip_join(twins[i]->values.gossip, merge_buffer_bytes(&replica->saved)) !=
                      GOSSIP_GAP,
                  "a state that was saved is read");
    }
    replica->seen = replica->seen_then;
}

static void save(struct replica *replica)
{
    replica->saved = (struct merge_buffer){.env = &replica->by_delta.env};
    gossip_write_delta(replica->by_delta.values.gossip, (struct merge_bytes){0}, &replica->saved);
    replica->seen_then = replica->seen;
}

/* Whoever has heard of the same holds the same. */
static void compare(struct trial *trial)
{
    for (uint32_t i = 0; i < REPLICAS; i++) {
        struct replica *one = &trial->replicas[i];
        const struct sight mine = look(&one->by_delta);
        lab_blame(&trial->lab, is_same(mine, look(&one->by_state)), "deltas equal states");
        for (uint32_t k = 0; k < i; k++) {
            struct replica *other = &trial->replicas[k];
            const struct merge_bytes left = value_of(&one->by_delta);
            const struct merge_bytes right = value_of(&other->by_state);
            lab_blame(&trial->lab,
                      look(&other->by_delta).heard != mine.heard ||
                          (is_same(mine, look(&other->by_delta)) && lab_equal(left, right)),
                      "equal updates make equal states");
        }
    }
}

/* A node that has nothing joins all states, in an order and then in another one. */
static void check_laws(struct trial *trial)
{
    struct sight first = {0};
    for (uint32_t order = 0; order < 2 * REPLICAS; order++) {
        struct twin fresh = {.env = node_env(REPLICAS, 1)};
        twin_boot(&fresh, trial->kind, REMOVALS_ALL);
        for (uint32_t i = 0; i < 2 * REPLICAS; i++) { /* each of them twice */
            const uint32_t place = order < REPLICAS ? order + i : 3 * REPLICAS + order - i;
            struct merge_buffer state = {.env = &fresh.env};
            gossip_write_state(trial->replicas[place % REPLICAS].by_delta.values.gossip, &state);
            const enum gossip_join outcome =
                gossip_join(fresh.values.gossip, merge_buffer_bytes(&state));
            lab_blame(&trial->lab, i < REPLICAS || outcome == GOSSIP_OLD, "merge(a, a) = a");
        }
        first = order == 0 ? look(&fresh) : first;
        lab_blame(&trial->lab, is_same(first, look(&fresh)), "the order of merges is free");
    }
}

static const char *run_history(enum values_kind kind, uint64_t seed)
{
    static const char *const types[] = {"counter", "set",      "set",     "log",
                                        "queue",   "register", "register"};
    static struct trial trial;
    merge_lab_broken[0] = '\0';
    memset(&trial, 0, sizeof(trial));
    trial.kind = kind;
    trial.removals = seed % 2 == 0 ? REMOVALS_ALL : 3;
    trial.lab.type = merge_type_find(types[kind]);
    trial.lab.rng = rng_keyed(seed, 0, 0, 0);
    for (uint32_t i = 0; i < REPLICAS; i++) {
        struct replica *replica = &trial.replicas[i];
        replica->by_delta.env = node_env(i, 1);
        replica->by_state.env = node_env(i, 1);
        twin_boot(&replica->by_delta, kind, trial.removals);
        twin_boot(&replica->by_state, kind, REMOVALS_ALL);
        save(replica);
    }
    for (uint32_t i = 0; i < ACTIONS && trial.lab.fault == NULL; i++) {
        now = i;
        const uint32_t one = (uint32_t)rng_below(&trial.lab.rng, REPLICAS);
        const uint32_t other =
            (one + 1 + (uint32_t)rng_below(&trial.lab.rng, REPLICAS - 1)) % REPLICAS;
        const uint64_t action = rng_below(&trial.lab.rng, 20);
        if (action == 0) {
            save(&trial.replicas[one]);
        } else if (action == 1) {
            restart(&trial, &trial.replicas[one]);
        } else if (action < 11 && trial.lab.update_count < MERGE_LAB_UPDATES) {
            update(&trial, &trial.replicas[one]);
        } else {
            hear(&trial, &trial.replicas[one], &trial.replicas[other]);
        }
        judge(&trial, &trial.replicas[one]);
        compare(&trial);
    }
    check_laws(&trial);
    lab_blame(&trial.lab, merge_lab_broken[0] == '\0', merge_lab_broken);
    return trial.lab.fault;
}

static void try_kind(enum values_kind kind)
{
    arena_init(&memory);
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        const char *fault = run_history(kind, seed);
        CHECK_TEXT(fault == NULL ? "" : fault, "");
        if (fault != NULL) {
            printf("kind %d, seed %d\n", (int)kind, (int)seed);
            break;
        }
        arena_reset(&memory);
    }
    arena_release(&memory);
}

TEST(crdt, counters_are_the_sum_of_all_additions)
{
    try_kind(VALUES_COUNTER);
}

TEST(crdt, sets_that_only_grow_lose_nothing)
{
    try_kind(VALUES_GROW_ONLY_SET);
}

TEST(crdt, sets_lose_what_was_removed_by_who_saw_it)
{
    try_kind(VALUES_SET);
}

TEST(crdt, logs_have_all_entries_behind_their_causes)
{
    try_kind(VALUES_LOG);
}

TEST(crdt, queues_neither_lose_nor_repeat)
{
    try_kind(VALUES_QUEUE);
}

TEST(crdt, one_writer_wins_whom_no_later_one_saw)
{
    try_kind(VALUES_LAST_WRITER);
}

TEST(crdt, registers_hold_the_writes_that_no_other_saw)
{
    try_kind(VALUES_MULTI_VALUE);
}

TEST(crdt, what_is_no_state_is_refused_and_changes_nothing)
{
    arena_init(&memory);
    struct rng rng = rng_keyed(1, 0, 0, 0);
    struct twin from = {.env = node_env(0, 1)};
    struct merge_buffer whole = {.env = &from.env};
    twin_boot(&from, VALUES_SET, REMOVALS_ALL);
    for (uint32_t i = 1; i < 40; i++) {
        (void)apply(&from,
                    &(struct sq_step){i % 3 == 0 ? SQ_STEP_TAKE : SQ_STEP_INCLUDE, 0, 0,
                                      i % 3 == 0 ? 0 : i, 0},
                    i);
    }
    gossip_write_delta(from.values.gossip, (struct merge_bytes){0}, &whole);
    for (uint32_t i = 0; i < 5000; i++) {
        struct twin to = {.env = node_env(1, 1)};
        struct merge_buffer bytes = {.env = &from.env};
        merge_buffer_append(&bytes, whole.data, whole.size);
        twin_boot(&to, VALUES_SET, REMOVALS_ALL);
        const struct sight before = look(&to);
        if (i < whole.size) {
            bytes.size = i;
        } else {
            uint8_t *byte = (uint8_t *)bytes.data + rng_below(&rng, bytes.size);
            *byte = (uint8_t)(*byte ^ 1U << rng_below(&rng, 8));
        }
        if (gossip_join(to.values.gossip, merge_buffer_bytes(&bytes)) != GOSSIP_NEW) {
            CHECK(is_same(before, look(&to)));
        }
    }
    arena_release(&memory);
}

/* ------------------------------------------------------------------------------- who meets whom */

static uint64_t next_draw;

static uint64_t draw_below(struct sq_env *, uint64_t bound)
{
    return next_draw % bound;
}

/* Every node can hear of every other one, and whoever greets somebody is greeted by it, too. */
TEST(crdt, topologies_leave_nobody_out)
{
    enum { NODES_MAX = 30, DRAWS = 12 * NODES_MAX };
    static const struct sq_rand_ops rand = {.below = draw_below};
    for (uint32_t size = 2; size <= NODES_MAX; size++) {
        for (enum gossip_topology topology = GOSSIP_ALL; topology <= GOSSIP_TREE; topology++) {
            bool meets[NODES_MAX][NODES_MAX] = {0};
            uint32_t reached = 1;
            bool is_mutual = true;
            for (uint32_t i = 0; i < size * DRAWS; i++) {
                struct sq_env env = {
                    .self = 5 + i % size, .group_first = 5, .group_size = size, .rand = &rand};
                next_draw = i / size;
                const sq_node peer = gossip_peer(&env, topology);
                REQUIRE(peer >= 5 && peer < 5 + size && peer != env.self);
                meets[i % size][peer - 5] = true;
            }
            for (uint32_t round = 0; round < size; round++) {
                for (uint32_t one = 0; one < size; one++) {
                    for (uint32_t other = 0; other < size; other++) {
                        is_mutual = is_mutual && meets[one][other] == meets[other][one];
                        reached |= (reached >> one & 1) != 0 && meets[one][other] ? 1U << other : 0;
                    }
                }
            }
            CHECK(is_mutual);
            CHECK_EQUAL(reached, (1U << size) - 1);
        }
    }
    struct sq_env alone = {.group_size = 1, .rand = &rand};
    CHECK(gossip_peer(&alone, GOSSIP_RING) == SQ_NODE_NONE);
}
