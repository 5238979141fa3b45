/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Transitions are faults of the language: power losses by mask, role and number. Machines that come
 * back are held down by a fault that ends at the transition.
 *
 * Who is down is drawn evenly, which is right for machines that are alike to the code, however long
 * they live; of a group that is lost,
 * so many members are up as the class says. A single machine that fails or returns is drawn without
 * replacement, so that a round of episodes covers all machines.
 *
 * Several failures go through all sets of machines, because only a few sets may hold a whole shard.
 * The episodes of such a round share the seed of their world, and thus the roles of their nodes. */
#include "analysis/fleet/episode.h"

#include "sim/base/base.h"
#include "sim/base/hash.h"
#include "sim/base/order.h"
#include "sim/base/units.h"
#include "sim/fault/fleet.h"
#include "sim/spec/check_kind.h"
#include "sim/spec/controller.h"
#include "sim/spec/judging.h"
#include "sim/spec/part.h"
#include "sim/spec/pinning.h"
#include "sim/spec/readiness.h"
#include "sim/spec/threshold.h"
#include "sim/spec/verdict.h"

#include <string.h>

/* A cheap system is watched for its whole window. These events cost about 0.5 and 2 boots. */
#define EVENTS_MIN       5000
#define EVENTS_MIN_FIRST 25000 /* of the first episode of a frequent class */
/* Before the first failure, so that it does not meet the first boot or an empty store. */
#define RUNNING_NS_MIN   (2 * NS_PER_S)
#define FAULTS           4
#define PATIENCE_MAX_NS (60 * NS_PER_S)

/* ------------------------------------------------------------------------------------- the plan */

int64_t episode_grace_ns(const struct run_spec *spec)
{
    return spec_has_pods(spec) ? SPEC_MACHINE_GRACE_NS : 0;
}

int64_t episode_operator_ns(const struct spec_episodes *asked)
{
    return min_i64(asked->operator_after_ns, asked->wait_ns / 2);
}

int64_t episode_window_ns(const struct run_spec *spec, const struct decompose_class *class_)
{
    const bool is_failover = class_->after < class_->before &&
                             (class_->after > 0 || decompose_is_up(class_, 1));
    return spec->fleet.episodes.window_ns + episode_operator_ns(&spec->fleet.episodes) +
           (is_failover ? episode_grace_ns(spec) : 0);
}

static uint64_t bit(uint32_t machine)
{
    return UINT64_C(1) << machine;
}

/* `count` random members of `mask`, all when it has fewer. */
static uint64_t choose(struct rng *rng, uint64_t mask, uint32_t count)
{
    uint64_t chosen = 0;
    for (; count > 0 && mask != 0; count--) {
        uint64_t rest = mask;
        for (uint64_t skip = rng_below(rng, (uint64_t)__builtin_popcountll(mask)); skip > 0;
             skip--) {
            rest &= rest - 1;
        }
        const uint64_t one = rest & (~rest + 1);
        chosen |= one;
        mask &= ~one;
    }
    return chosen;
}

/* The member of `mask` whose turn it is. Each round has its own random order. */
static uint64_t take_turn(uint64_t class_key, uint32_t number, uint64_t mask)
{
    const uint32_t size = (uint32_t)__builtin_popcountll(mask);
    struct rng order = rng_keyed(hash_mix(class_key, number / size), 0, 0, hash_text("order"));
    uint64_t one = 0;
    for (uint32_t turn = 0; turn <= number % size; turn++) {
        mask &= ~one;
        one = choose(&order, mask, 1);
    }
    return one;
}

static uint32_t moving_of(const struct decompose_class *class_)
{
    return class_->before > class_->after ? class_->before - class_->after
                                          : class_->after - class_->before;
}

/* A group that can lose, or give back, so many machines while so many others are down. */
static uint64_t choose_group(const struct spec_fleet *fleet, const struct episode *episode,
                             uint64_t class_key, uint32_t others)
{
    const uint32_t moving = moving_of(&episode->class_);
    uint64_t groups = 0;
    for (uint32_t g = 0; g < fleet_group_count(fleet); g++) {
        const uint32_t size = (uint32_t)__builtin_popcountll(fleet_group_members(fleet, g));
        groups |= size >= moving && size - moving <= others ? bit(g) : 0;
    }
    if (groups == 0) {
        return 0;
    }
    return fleet_group_members(
        fleet, (uint32_t)__builtin_ctzll(take_turn(class_key, episode->number, groups)));
}


/* Does it take a whole group? One machine more or less is taken as a machine. A shock does where
 * groups have shocks of their own; one of all machines is too large for a group. */
static bool is_about_group(const struct spec_fleet *fleet, const struct decompose_class *class_)
{
    bool are_struck = false;
    for (uint32_t k = 0; fleet->groups[k].count > 0; k++) {
        are_struck = are_struck || fleet->groups[k].shock_share > 0;
    }
    return class_->group == 0 && fleet->groups[0].count > 0 &&
           (class_->kind != DECOMPOSE_SHOCK || are_struck) &&
           (class_->kind == DECOMPOSE_GROUP_LOST || moving_of(class_) > 1);
}

uint32_t episode_machines_of(const struct spec_fleet *fleet, const struct decompose_class *class_)
{
    const struct spec_node_group *group = spec_find_node_group(fleet, class_->group);
    return class_->group == 0 ? fleet->machines : group != NULL ? group->nodes : 0;
}

bool episode_has_loss_limit(const struct run_spec *spec)
{
    return part_has_threshold(spec, THRESHOLD_DATA_LOSS);
}

bool episode_is_first_loss(const struct spec_fleet *fleet, const struct decompose_class *class_)
{
    return class_->before == episode_machines_of(fleet, class_) &&
           class_->after + 1 == class_->before;
}

bool episode_is_single_loss(const struct spec_fleet *fleet, const struct decompose_class *class_)
{
    return episode_is_first_loss(fleet, class_) && class_->after > 0;
}

struct machine_sets episode_sets_of(const struct spec_fleet *fleet,
                                    const struct decompose_class *class_)
{
    const uint32_t machines = episode_machines_of(fleet, class_);
    return (struct machine_sets){machines,
                                 machines - (uint32_t)min_i64(class_->before, class_->after)};
}

bool episode_tries_sets(const struct spec_fleet *fleet, const struct decompose_class *class_)
{
    return moving_of(class_) == 1 && episode_sets_of(fleet, class_).size > 1 &&
           (class_->kind == DECOMPOSE_MACHINE_LOST || class_->kind == DECOMPOSE_QUORUM_LOST ||
            class_->kind == DECOMPOSE_SHARD_BACK);
}

bool episode_is_possible(const struct run_spec *spec, const struct decompose_class *class_)
{
    const uint32_t machines = episode_machines_of(&spec->fleet, class_);
    if (decompose_is_planned(class_->kind)) {
        const int64_t every_ns = class_->kind == DECOMPOSE_ROLLOUT ? spec->fleet.rollout_every_ns
                                                                   : spec->fleet.drain_every_ns;
        return every_ns > 0 && class_->group == 0 && class_->before == machines;
    }
    if (class_->kind == DECOMPOSE_SHARD_BACK && !episode_tries_sets(&spec->fleet, class_)) {
        return false;
    }
    return class_->before <= machines && class_->after <= machines &&
           class_->before != class_->after;
}


uint64_t episode_key(const struct episode_id *id)
{
    char name[DECOMPOSE_NAME_SIZE];
    decompose_class_name(&id->class_, name);
    const uint64_t key =
        hash_mix(hash_mix(hash_mix(id->seed, id->stage), hash_text(name)), id->number);
    if (id->is_aimed) {
        return hash_mix(key, hash_text("aimed"));
    }
    return id->longer_ns > 0 ? hash_mix(key, (uint64_t)id->longer_ns) : key;
}

/* With an automatic window, the first episodes of a class take the whole wait. They show a slow
 * failover without a quorum, rare failures, and relapses. */
static bool is_long(const struct run_spec *spec, const struct decompose_class *class_,
                    uint32_t number)
{
    const bool is_first_loss = class_->before == episode_machines_of(&spec->fleet, class_) &&
                               class_->after < class_->before;
    const uint32_t count = !is_first_loss                          ? 1
                           : class_->kind == DECOMPOSE_QUORUM_LOST ? VERDICT_EPISODE_PROBES
                                                                   : decompose_round_size(class_);
    return spec->fleet.episodes.is_window_automatic && part_has_user_code(spec) &&
           (class_->after > 0 || class_->group > 0) && number < count;
}

static uint64_t root_of(enum episode_stage stage, uint64_t seed)
{
    return hash_mix(stage == EPISODE_PILOT ? 0 : seed,
                    hash_text(stage == EPISODE_PILOT ? "pilot" : "episode"));
}

static void draw_machines(const struct spec_fleet *fleet, uint64_t class_key,
                          struct episode *episode)
{
    const struct decompose_class *class_ = &episode->class_;
    struct rng who = rng_keyed(episode->seed, 0, 0, hash_text("who"));
    const uint32_t machines = episode_machines_of(fleet, class_);
    const uint64_t all = machines == 64 ? UINT64_MAX : bit(machines) - 1;
    const uint32_t moving = moving_of(class_);
    const uint32_t others =
        episode_sets_of(fleet, class_).size - moving; /* down before and after */
    const uint64_t group =
        is_about_group(fleet, class_) ? choose_group(fleet, episode, class_key, others) : 0;
    const uint64_t chosen = group != 0 ? choose(&who, group, moving) : 0;
    /* Whoever of the group is not moving is down; the rest of the others are anybody. */
    episode->down = group & ~chosen;
    /* A leader that nobody replaces cannot be lost while it is down. So the machines take turns,
     * and it is up in one of two episodes. */
    for (uint32_t i = 0; i < others && class_->kind == DECOMPOSE_LEADER_LOST; i++) {
        episode->down |= take_turn(class_key, (episode->number * others) + i, all);
    }
    episode->down |= choose(&who, all & ~group & ~episode->down,
                            others - (uint32_t)__builtin_popcountll(episode->down));
    const uint64_t rest = group != 0 ? chosen : all & ~episode->down;
    const uint64_t turn =
        decompose_round_size(class_) > 1 ? take_turn(class_key, episode->number, rest) : 0;
    if (class_->after < class_->before) {
        episode->preferred = turn;
        episode->lost = rest;
        episode->lost_count = moving;
        return;
    }
    episode->back = turn != 0 ? turn : choose(&who, rest, moving);
    if (class_->kind == DECOMPOSE_QUORUM_BACK && moving == 1 && others == 1) {
        episode->back = take_turn(class_key, episode->number / 2, all);
        episode->down = choose(&who, all & ~episode->back, 1);
        episode->later =
            episode->number % 2 == 0 ? episode->down : episode->back; /* else it is outdated */
    }
}

/* In each further round, another machine of a set fails last. */
static void take_set(const struct spec_fleet *fleet, uint64_t root, struct episode *episode)
{
    const struct machine_sets sets = episode_sets_of(fleet, &episode->class_);
    const bool returns = episode->class_.kind == DECOMPOSE_SHARD_BACK;
    const uint32_t number = episode->number / (returns ? sets.size : 1);
    const uint32_t round = (uint32_t)(number / machine_sets_count(sets));
    episode->seed = hash_mix(hash_mix(root, sets.size), round);
    const uint64_t set =
        machine_sets_at(sets, rng_keyed(episode->seed, 0, 0, hash_text("sets")), number);
    const uint64_t last = take_turn(hash_mix(root, set), round, set);
    if (returns) {
        episode->back = take_turn(root, episode->number, set);
        episode->later = last;
    } else {
        episode->lost = last;
        episode->lost_count = 1;
        episode->later = sets.size > 2 ? take_turn(root, number, set & ~last) : 0;
    }
    episode->down = set & ~(episode->back | episode->lost);
}

/* The first round of a frequent class takes the usual window, because an effect may come late. One
 * follower stands for the others in that, since they have the same role. */
static void allow_early_end(const struct run_spec *spec, struct episode *episode)
{
    const struct decompose_class *class_ = &episode->class_;
    const uint32_t count =
        class_->kind == DECOMPOSE_FOLLOWER_LOST ? 1 : decompose_round_size(class_);
    const bool is_thorough = episode->down == 0 && episode->number < count;
    if (spec->fleet.episodes.is_window_automatic && spec_has_programs(spec)) {
        episode->window_ns_min =
            is_thorough || spec_has_pods(spec) ? episode_window_ns(spec, class_) : 1;
        episode->events_min = is_thorough && episode->number == 0 ? EVENTS_MIN_FIRST : EVENTS_MIN;
    }
}

/* All episodes boot alike, so a short phase would keep missing a periodic task, such as a
 * compaction. The further episodes of a threshold on lost data therefore cover a longer time. */
static int64_t phase_of(const struct run_spec *spec, const struct decompose_class *class_,
                        uint32_t number)
{
    const struct spec_episodes *asked = &spec->fleet.episodes;
    const bool is_spread = asked->is_settle_automatic && episode_has_loss_limit(spec) &&
                           episode_is_first_loss(&spec->fleet, class_) &&
                           number >= VERDICT_EPISODE_PROBES * decompose_round_size(class_);
    return max_i64(asked->phase_ns, is_spread ? asked->wait_ns / 4 : 0);
}

void episode_plan(const struct run_spec *spec, enum episode_stage stage, uint64_t seed,
                  const struct decompose_class *class_, uint32_t number, struct episode *episode)
{
    const struct spec_fleet *fleet = &spec->fleet;
    char name[DECOMPOSE_NAME_SIZE];
    ASSERT(episode_is_possible(spec, class_));
    decompose_class_name(class_, name);
    const uint64_t class_key = hash_mix(root_of(stage, seed), hash_text(name));
    const uint64_t key = hash_mix(class_key, number);
    struct rng when = rng_keyed(key, 0, 0, hash_text("when"));
    *episode = (struct episode){.class_ = *class_, .number = number, .seed = key};
    episode->window_ns = max_i64(episode_window_ns(spec, class_),
                                 is_long(spec, class_, number) ? fleet->episodes.wait_ns : 0);
    const int64_t phase_ns = phase_of(spec, class_, number);
    episode->at_ns = spec->warmup_ns + fleet->episodes.settle_ns +
                     (phase_ns > 0 ? (int64_t)rng_below(&when, (uint64_t)phase_ns) : 0);
    if (decompose_is_planned(class_->kind)) {
        return;
    }
    if (episode_tries_sets(fleet, class_)) {
        take_set(fleet,
                 class_->kind == DECOMPOSE_SHARD_BACK ? root_of(EPISODE_MAIN, 1)
                                                      : root_of(stage, seed),
                 episode);
    } else {
        draw_machines(fleet, class_key, episode);
    }
    const int64_t operator_ns = episode_operator_ns(&fleet->episodes);
    const int64_t failover_ns = episode_grace_ns(spec) + operator_ns;
    const bool is_stateless =
        pinning_replacement_ns(spec, &spec->groups[class_->group]) != INT64_MAX;
    episode->gap_ns =
        episode->later != 0 && !is_stateless ? fleet->episodes.settle_ns + failover_ns : 0;
    episode->at_ns += episode->gap_ns + ((episode->down | episode->back) != 0 ? failover_ns : 0);
    if ((episode->down | episode->back) != 0 && spec_has_programs(spec)) {
        episode->delay_ns = max_i64(RUNNING_NS_MIN - spec->warmup_ns, 0);
        episode->at_ns += episode->delay_ns;
    }
    allow_early_end(spec, episode);
}

/* ------------------------------------------------------------------------------------ the spec */

int64_t episode_deadline_ns(const struct run_spec *spec)
{
    int64_t longest_ns = 0;
    for (uint32_t i = 0; i < spec->load_count; i++) {
        const int64_t deadline_ns = spec->loads[i].client.deadline_ns;
        longest_ns = deadline_ns > longest_ns ? deadline_ns : longest_ns;
    }
    return longest_ns < PATIENCE_MAX_NS ? longest_ns : PATIENCE_MAX_NS;
}

/* A load that lasts to the end of the scenario lasts to the end of an episode. */
static void extend_loads(const struct run_spec *spec, struct arena *arena, struct run_spec *derived)
{
    derived->loads = arena_alloc_array(arena, spec->load_count + 1, sizeof(*derived->loads));
    for (uint32_t i = 0; i < spec->load_count; i++) {
        struct spec_load *load = &derived->loads[i];
        *load = spec->loads[i];
        if (load->duration_ns >= spec->limit_ns - load->start_ns) {
            load->duration_ns = INT64_MAX;
        }
    }
}

/* Leaves room for FAULTS more. */
static void keep_faults(const struct run_spec *spec, struct arena *arena, struct run_spec *derived)
{
    derived->faults =
        arena_alloc_array(arena, spec->fault_count + FAULTS, sizeof(*derived->faults));
    derived->fault_count = 0;
    for (uint32_t i = 0; i < spec->fault_count; i++) {
        if (spec_fault_is_permanent(&spec->faults[i], spec->warmup_ns)) {
            derived->faults[derived->fault_count++] = spec->faults[i];
        }
    }
}

void episode_derive_base(const struct run_spec *spec, int64_t limit_ns, struct arena *arena,
                         struct run_spec *derived)
{
    *derived = *spec;
    derived->check_count = 0;
    derived->counts_writes = false;
    derived->threshold_count = 0;
    derived->metastability.is_asked = false;
    derived->limit_ns = limit_ns;
    const int64_t times = limit_ns / spec->limit_ns + 1;
    derived->event_limit = spec->event_limit > UINT64_MAX / (uint64_t)times
                               ? UINT64_MAX
                               : spec->event_limit * (uint64_t)times;
    derived->cpu_limit_ns = spec->cpu_limit_ns * times;
    extend_loads(spec, arena, derived);
    keep_faults(spec, arena, derived);
}

/* An image may lack a health check, and a pod without probes is ready as soon as it starts. */
static bool tells_readiness(const struct spec_program *program)
{
    return program->pod[0] != '\0'
               ? program->readiness_probe.count > 0 || program->startup_probe.count > 0
               : spec_readiness_of(program, SPEC_START_RESTART, false, false).is_awaited;
}

bool episode_needs_readiness(const struct run_spec *spec, const struct spec_check *check)
{
    bool needs = false;
    for (uint32_t i = 0; i < spec->group_count; i++) {
        const struct spec_group *group = &spec->groups[i];
        needs = needs || (pinning_group_fails(spec, i) && spec_runs_programs(group) &&
                          !tells_readiness(spec_program_of(group)));
    }
    return needs && check->command != NULL && check->command->is_at_end;
}

bool episode_evaluates(const struct run_spec *spec, const struct spec_check *check)
{
    static const char *const excluded[] = {"leader-stays", "members-caught-up", "stays-writable"};
    bool evaluates =
        check->word == SPEC_ALWAYS && (check->command == NULL || check->command->is_at_end) &&
        !episode_needs_readiness(spec, check) &&
        !(spec->fleet.episodes.tolerates_loss && strcmp(check->name, SPEC_LOST_WRITES_CHECK) == 0);
    for (uint32_t i = 0; i < ARRAY_COUNT(excluded); i++) {
        evaluates = evaluates && strcmp(check->name, excluded[i]) != 0;
    }
    return evaluates;
}

static void keep_checks(const struct run_spec *spec, const struct episode *episode,
                        struct arena *arena, struct run_spec *derived)
{
    derived->checks = arena_alloc_array(arena, spec->check_count + 1, sizeof(*derived->checks));
    for (uint32_t i = 0; i < spec->check_count; i++) {
        if (!episode_evaluates(spec, &spec->checks[i])) {
            continue;
        }
        struct spec_check *check = &derived->checks[derived->check_count++];
        *check = spec->checks[i];
        if (check->command != NULL) { /* a periodic one would meet the outage */
            struct spec_command *command = arena_memdup(arena, check->command, sizeof(*command));
            command->every_ns = INT64_MAX;
            check->command = command;
        }
    }
    if (episode->checks_loss && !spec_has_check(derived, SPEC_LOST_WRITES_CHECK)) {
        derived->checks[derived->check_count++] =
            (struct spec_check){.word = SPEC_ALWAYS, .name = SPEC_LOST_WRITES_CHECK};
    }
}

/* The loss of all pinned pods of a group is that of their machine, with its other pods. */
static struct node_set nodes_of(const struct run_spec *spec, const struct episode *episode,
                                uint64_t machines)
{
    const struct decompose_class *class_ = &episode->class_;
    const struct spec_group *group = &spec->groups[class_->group];
    struct node_set nodes = {{0}};
    if (machines != 0 && moving_of(class_) == episode_machines_of(&spec->fleet, class_)) {
        nodes = pinning_nodes(spec, class_->group);
    }
    for (; machines != 0; machines &= machines - 1) {
        node_set_add(&nodes, group->first + (uint32_t)__builtin_ctzll(machines));
    }
    return nodes;
}

static void add_loss(struct run_spec *derived, const char *name, struct node_set nodes,
                     int64_t at_ns, int64_t duration_ns)
{
    if (node_set_is_empty(&nodes)) {
        return;
    }
    derived->faults[derived->fault_count++] = (struct spec_fault){
        .name = name,
        .kind = SPEC_NODE_CHAOS,
        .action = SPEC_ACTION_POWER_LOSS,
        .mode = SPEC_MODE_ALL,
        .selector = {.nodes = nodes, .role = SQ_ROLE_NONE},
        .has_at = true,
        .at_ns = at_ns,
        .duration = {.kind = DIST_CONSTANT, .a = duration_ns},
        .has_no_end = duration_ns == INT64_MAX,
    };
}

static void add_planned(struct run_spec *derived, const struct episode *episode)
{
    const struct spec_group *group = &derived->groups[0];
    const bool is_drain = episode->class_.kind == DECOMPOSE_DRAIN;
    derived->faults[derived->fault_count++] = (struct spec_fault){
        .name = EPISODE_FAULT_PLANNED,
        .kind = SPEC_NODE_CHAOS,
        .action = is_drain ? SPEC_ACTION_DRAIN : SPEC_ACTION_ROLLOUT,
        .mode = is_drain ? SPEC_MODE_ROLLING : SPEC_MODE_ALL,
        .batch = 1,
        .selector = {.nodes = node_set_range(group->first, group->count), .role = SQ_ROLE_NONE},
        .has_at = true,
        .at_ns = episode->at_ns,
        .duration = {.kind = DIST_CONSTANT},
    };
}

/* The repair must not rescue the last requests of the window. */
static int64_t until_repair(const struct run_spec *spec, const struct episode *episode,
                            int64_t from_ns)
{
    return episode->is_repaired
               ? episode->at_ns + episode->window_ns + episode_deadline_ns(spec) - from_ns
               : INT64_MAX;
}

int64_t episode_end_ns(const struct run_spec *spec, const struct episode *episode)
{
    const struct spec_episodes *asked = &spec->fleet.episodes;
    if (!episode->is_repaired) {
        return episode->at_ns + episode->window_ns;
    }
    return until_repair(spec, episode, 0) + episode->start_ns + asked->settle_ns +
           asked->window_ns + episode->window_ns / 2;
}

/* One round gives each node its turn. */
bool episode_checks_return(const struct run_spec *spec, const struct episode *episode)
{
    return (episode->down | episode->lost) == 0 && part_has_user_code(spec) &&
           episode->number <
               max_i64(decompose_round_size(&episode->class_), VERDICT_EPISODE_PROBES);
}

/* Applies to the fault that was added last. */
static void set_failure(struct run_spec *derived, enum spec_failure failure)
{
    static const enum spec_fault_action actions[SPEC_FAILURE_COUNT] = {
        SPEC_ACTION_POWER_LOSS, SPEC_ACTION_PAUSE, SPEC_ACTION_PARTITION, SPEC_ACTION_WIPE};
    struct spec_fault *fault = &derived->faults[derived->fault_count - 1];
    fault->action = actions[failure];
    if (failure == SPEC_FAILURE_PARTITION) {
        fault->kind = SPEC_NETWORK_CHAOS;
        fault->targets_clients = true;
        fault->target = (struct spec_selector){.nodes = node_set_all(), .role = SQ_ROLE_NONE};
    }
}

static void add_faults(const struct run_spec *spec, const struct episode *episode,
                       struct run_spec *derived)
{
    const struct spec_group *group = &spec->groups[episode->class_.group];
    const int64_t later_ns = derived->warmup_ns + episode->gap_ns;
    const int64_t away_ns = (episode->back & episode->later) != 0 ? later_ns : derived->warmup_ns;
    add_loss(derived, "episode.down", nodes_of(spec, episode, episode->down & ~episode->later),
             derived->warmup_ns,
             episode->down_ns > 0 ? episode->down_ns
                                  : until_repair(spec, episode, derived->warmup_ns));
    add_loss(derived, "episode.later", nodes_of(spec, episode, episode->down & episode->later),
             later_ns, until_repair(spec, episode, later_ns));
    add_loss(derived, EPISODE_FAULT_BACK, nodes_of(spec, episode, episode->back), away_ns,
             episode->at_ns - away_ns);
    add_loss(derived, EPISODE_FAULT_LOST, nodes_of(spec, episode, episode->lost), episode->at_ns,
             episode->away_ns > 0 ? episode->away_ns : until_repair(spec, episode, episode->at_ns));
    set_failure(derived, episode->class_.failure);
    if (episode->lost == 0) {
        return;
    }
    struct spec_fault *lost = &derived->faults[derived->fault_count - 1];
    lost->survival = episode->loses_unsynced ? SPEC_SURVIVAL_NOTHING : SPEC_SURVIVAL_DRAWN;
    lost->mode = SPEC_MODE_FIXED;
    lost->mode_value =
        episode->class_.after == 0 ? node_set_count(&lost->selector.nodes) : episode->lost_count;
    if (episode->preferred != 0) {
        lost->has_preferred = true;
        lost->preferred = group->first + (uint32_t)__builtin_ctzll(episode->preferred);
    }
    if (episode->class_.kind == DECOMPOSE_LEADER_LOST) {
        lost->selector.role = SQ_ROLE_LEADER;
    } else if (episode->class_.kind == DECOMPOSE_FOLLOWER_LOST) {
        lost->selector.role = SQ_ROLE_FOLLOWER;
    }
}

void episode_derive(const struct run_spec *spec, const struct episode *episode, struct arena *arena,
                    struct run_spec *derived)
{
    const struct spec_episodes *asked = &spec->fleet.episodes;
    const bool checks_return = episode_checks_return(spec, episode);
    struct episode planned = *episode;
    planned.window_ns += planned.unused_ns;
    episode_derive_base(spec, episode_end_ns(spec, &planned) + episode_deadline_ns(spec), arena,
                        derived);
    keep_checks(spec, episode, arena, derived);
    derived->warmup_ns += planned.delay_ns;
    derived->fleet.episodes.checks_return = checks_return;
    derived->fleet.episodes.run = (struct spec_episode_run){
        .at_ns = planned.at_ns,
        .earliest_ns = planned.window_ns_min > 0 ? planned.at_ns + planned.window_ns_min : 0,
        .end_ns = planned.at_ns + planned.window_ns,
        .hold_ns = asked->window_ns / (checks_return ? 2 : 4),
        .events_min = planned.events_min,
        .tail_ns = min_i64(episode_deadline_ns(spec), NS_PER_S / 2),
        .operator_after_ns = episode_operator_ns(asked)};
    if (decompose_is_planned(planned.class_.kind)) {
        add_planned(derived, &planned);
    } else {
        add_faults(spec, &planned, derived);
    }
}

void episode_add_quiet_time(struct run_spec *derived, int64_t quiet_ns)
{
    const int64_t end_ns = derived->limit_ns;
    for (uint32_t i = 0; i < derived->load_count; i++) {
        struct spec_load *load = &derived->loads[i];
        load->duration_ns = min_i64(load->duration_ns, max_i64(end_ns - load->start_ns, 0));
    }
    for (uint32_t i = 0; i < derived->fault_count; i++) {
        struct spec_fault *fault = &derived->faults[i];
        if (fault->has_no_end) {
            fault->has_no_end = false;
            fault->duration = (struct dist){.kind = DIST_CONSTANT, .a = end_ns - fault->at_ns};
        }
    }
    derived->fleet.episodes.run.earliest_ns = 0;
    derived->limit_ns += quiet_ns;
}
