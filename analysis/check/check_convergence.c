/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Checks strong eventual consistency (Shapiro, Preguica, Baquero & Zawirski 2011): replicas with
 * the same updates have the same state, in any delivery order, and finally all have all updates.
 * The final state is taken after faults have healed, loads have ended and replicas have been idle
 * for a while (sim/client/audit.c).
 *
 * Replicas that apply commands sequentially report their position and state (SQ_SEE_STATE).
 * state-machine-agreement compares the intermediate positions. Replicas that get updates in any
 * order also report the set of their updates, as one number. Others report which writes of a key
 * reached them, and which they keep (SQ_SEE_STORED); their set of updates is the sum of the values'
 * hashes. Every replica that has a key is checked. A restarted process reports everything again. */
#include "analysis/check/check.h"

#include "sim/base/hash.h"

#include <inttypes.h>
#include <string.h>

#define REPLICAS_MAX (UINT32_C(1) << 28)

/* A key as one process has it. */
struct replica {
    uint64_t key;
    uint64_t value;
    uint64_t got; /* the values that reached it */
    sq_node node;
    uint32_t incarnation;
};

struct convergence {
    struct vec replicas;   /* struct replica */
    struct map replica_of; /* (process, key) -> index in replicas */
    struct map known;      /* (process, key, value): it has reached it */
    struct map first_of;   /* (group, key, got) -> hash of what the first one held then, its node */
    uint64_t position[NODE_SET_MAX];
    uint64_t digest[NODE_SET_MAX];
    uint64_t voters[NODE_SET_MAX]; /* as bits, of the first 64 of its group; 0: it has not said */
    uint32_t incarnation[NODE_SET_MAX];
    bool has_state[NODE_SET_MAX];
    bool is_away[NODE_SET_MAX];
    bool is_begun;
};

static void release(struct check *check)
{
    struct convergence *state = check->state;
    if (state->is_begun) {
        vec_release(&state->replicas);
        map_release(&state->replica_of);
        map_release(&state->known);
        map_release(&state->first_of);
    }
}

static void begin(struct check *check)
{
    struct convergence *state = check->state;
    release(check);
    memset(state, 0, sizeof(*state));
    vec_init(&state->replicas, sizeof(struct replica), REPLICAS_MAX);
    map_init(&state->replica_of);
    map_init(&state->known);
    map_init(&state->first_of);
    state->is_begun = true;
}

static struct replica *replica_of(struct convergence *state, const struct sq_seen *seen)
{
    const uint64_t process = hash_mix(seen->node, seen->incarnation);
    const uint64_t name = hash_mix(process, seen->a);
    const uint64_t *index = map_find(&state->replica_of, name);
    if (index == NULL) {
        map_put(&state->replica_of, name, state->replicas.count);
        vec_append(&state->replicas, &(struct replica){.key = seen->a,
                                                       .node = seen->node,
                                                       .incarnation = seen->incarnation});
        return vec_at(&state->replicas, state->replicas.count - 1);
    }
    return vec_at(&state->replicas, (uint32_t)*index);
}

/* The value of the first replica that received the same updates; `value` if this one is the
 * first. */
static uint64_t held_before(struct check *check, const struct sq_seen *seen, uint64_t got,
                            uint64_t value)
{
    struct convergence *state = check->state;
    const uint64_t group = check->run->nodes[seen->node].group;
    const uint64_t key = seen->what == SQ_SEE_STORED ? seen->a : UINT64_MAX;
    const uint64_t same = hash_mix(hash_mix(group, key), got);
    const uint64_t *first = map_find(&state->first_of, same);
    if (first == NULL) {
        map_put(&state->first_of, same, value);
        return value;
    }
    check->comparisons++;
    return *first;
}

/* A write of a key has reached a replica. */
static void store(struct check *check, const struct sq_seen *seen)
{
    struct convergence *state = check->state;
    struct replica *replica = replica_of(state, seen);
    const uint64_t process = hash_mix(seen->node, seen->incarnation);
    const uint64_t write = hash_mix(hash_mix(process, seen->a), seen->b);
    replica->value = seen->c != 0 ? seen->b : replica->value;
    if (map_find(&state->known, write) == NULL) {
        map_put(&state->known, write, 1);
        replica->got += hash_mix(seen->b, 1);
    }
    const uint64_t first = held_before(check, seen, replica->got, replica->value);
    if (first != replica->value) {
        const struct check_place place = check_place_of(seen);
        check_violate(check, &place,
                      "%s has value %" PRIu64 " for key %" PRIu64
                      ", but another replica had %" PRIu64 " after the same writes",
                      check_node_name(check, seen->node), replica->value, seen->a, first);
    }
}

/* Updates have reached a replica that says which. */
static void compare_at_once(struct check *check, const struct sq_seen *seen)
{
    const uint64_t first = held_before(check, seen, seen->c, seen->b);
    if (first != seen->b) {
        const struct check_place place = check_place_of(seen);
        check_violate(check, &place,
                      "%s has state %016" PRIx64 ", but another replica had %016" PRIx64
                      " after the same updates",
                      check_node_name(check, seen->node), seen->b, first);
    }
}

static void on_seen(struct check *check, const struct sq_seen *seen)
{
    struct convergence *state = check->state;
    state->incarnation[seen->node] = seen->incarnation;
    if (seen->what == SQ_SEE_STORED) {
        store(check, seen);
        return;
    }
    if (seen->what == SQ_SEE_CONFIG) {
        state->voters[seen->node] = seen->b;
        return;
    }
    if (seen->c != 0) {
        compare_at_once(check, seen);
    }
    state->position[seen->node] = seen->a;
    state->digest[seen->node] = seen->b;
    state->has_state[seen->node] = true;
}

static void on_life(struct check *check, const struct sq_life_event *life)
{
    struct convergence *state = check->state;
    const bool is_same =
        life->what == SQ_LIFE_PAUSE || life->what == SQ_LIFE_RESUME || life->what == SQ_LIFE_READY;
    state->is_away[life->node] = life->what != SQ_LIFE_RESUME && life->what != SQ_LIFE_READY;
    state->incarnation[life->node] = life->incarnation;
    state->has_state[life->node] = state->has_state[life->node] && is_same;
}

/* Is the node to be compared with the farthest of its group? */
static bool is_asked(const struct check *check, sq_node node, sq_node best)
{
    const struct convergence *state = check->state;
    const sq_node place = node - check->run->nodes[node].group_first;
    const bool has_vote = best != SQ_NODE_NONE && (state->voters[best] == 0 || place >= 64 ||
                                                   (state->voters[best] >> place & 1) != 0);
    return has_vote && node != best && state->has_state[node] && !state->is_away[node];
}

/* Compares each replica that applies commands with the most advanced one of its group. */
static void compare_states(struct check *check)
{
    const struct convergence *state = check->state;
    const struct check_run *run = check->run;
    sq_node farthest[NODE_SET_MAX];
    memset(farthest, 0xFF, sizeof(farthest));
    for (sq_node node = 0; node < run->node_count; node++) {
        sq_node *best = &farthest[run->nodes[node].group];
        if (state->has_state[node] && !state->is_away[node] &&
            (*best == SQ_NODE_NONE || state->position[node] > state->position[*best])) {
            *best = node;
        }
    }
    for (sq_node node = 0; node < run->node_count; node++) {
        const sq_node best = farthest[run->nodes[node].group];
        if (!is_asked(check, node, best)) {
            continue;
        }
        check->comparisons++;
        if (state->position[node] != state->position[best] ||
            state->digest[node] != state->digest[best]) {
            const struct check_place place = {
                .time = run->end, .event = RESULT_EVENT_NONE, .node = node};
            check_violate(check, &place,
                          "replicas did not converge: %s has state %016" PRIx64
                          " at position %" PRIu64 ", but %s has %016" PRIx64
                          " at position %" PRIu64,
                          check_node_name(check, node), state->digest[node], state->position[node],
                          check_node_name(check, best), state->digest[best], state->position[best]);
        }
    }
}

/* For replicas that report their stored values, compares each key with its first replica. */
static void compare_replicas(struct check *check)
{
    const struct convergence *state = check->state;
    struct map first;
    map_init(&first);
    for (uint32_t i = 0; i < state->replicas.count; i++) {
        const struct replica *replica = vec_at(&state->replicas, i);
        const uint64_t name = hash_mix(check->run->nodes[replica->node].group, replica->key);
        if (state->is_away[replica->node] ||
            state->incarnation[replica->node] != replica->incarnation) {
            continue;
        }
        const uint64_t *index = map_find(&first, name);
        if (index == NULL) {
            map_put(&first, name, i);
            continue;
        }
        const struct replica *other = vec_at(&state->replicas, (uint32_t)*index);
        check->comparisons++;
        if (other->value != replica->value) {
            const struct check_place place = {
                .time = check->run->end, .event = RESULT_EVENT_NONE, .node = replica->node};
            check_violate(check, &place,
                          "replicas did not converge: %s has value %" PRIu64 " for key %" PRIu64
                          ", but %s has %" PRIu64,
                          check_node_name(check, replica->node), replica->value, replica->key,
                          check_node_name(check, other->node), other->value);
        }
    }
    map_release(&first);
}

static void finish(struct check *check)
{
    if (check->run->end >= 0) {
        compare_states(check);
        compare_replicas(check);
    }
}

const struct check_ops check_convergence = {
    .needs_time = true,
    .sees = 1u << SQ_SEE_STATE | 1u << SQ_SEE_STORED | 1u << SQ_SEE_CONFIG,
    .state_size = sizeof(struct convergence),
    .release = release,
    .begin = begin,
    .on_seen = on_seen,
    .on_life = on_life,
    .finish = finish,
};
