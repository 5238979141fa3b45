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
 * Not here: how long a machine was down before it is back. In the fleet it is an hour, here it is
 * `settle`, so what it has missed is less. */
#include "analysis/fleet/episode.h"

#include "analysis/measure/recovery_rule.h"
#include "sim/base/base.h"
#include "sim/base/hash.h"
#include "sim/base/map.h"
#include "sim/base/order.h"
#include "sim/base/units.h"
#include "sim/fault/fleet.h"
#include "sim/spec/controller.h"
#include "sim/spec/judging.h"
#include "sim/spec/part.h"
#include "sim/spec/readiness.h"
#include "sim/spec/verdict.h"

#include <string.h>

#define TRANSITION_LOST "episode.lost"
#define TRANSITION_BACK EPISODE_FAULT_BACK
#define FAULTS          3
#define PATIENCE_MAX_NS (60 * NS_PER_S)

/* ------------------------------------------------------------------------------------- the plan */

/* Kubernetes sends requests to a lost machine until its grace period is over. */
static int64_t grace_of(const struct run_spec *spec)
{
    return spec_has_pods(spec) ? SPEC_MACHINE_GRACE_NS : 0;
}

int64_t episode_window_ns(const struct run_spec *spec, const struct decompose_class *class_)
{
    const bool is_failover = class_->after < class_->before &&
                             (class_->after > 0 || decompose_is_up(class_, 1));
    return spec->fleet.episodes.window_ns + (is_failover ? grace_of(spec) : 0);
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

/* A group that can lose, or give back, so many machines while so many others are down. */
static uint64_t choose_group(const struct spec_fleet *fleet, struct rng *rng, uint32_t moving,
                             uint32_t others)
{
    uint64_t groups = 0;
    for (uint32_t g = 0; g < fleet_group_count(fleet); g++) {
        const uint32_t size = (uint32_t)__builtin_popcountll(fleet_group_members(fleet, g));
        groups |= size >= moving && size - moving <= others ? bit(g) : 0;
    }
    if (groups == 0) {
        return 0;
    }
    return fleet_group_members(fleet, (uint32_t)__builtin_ctzll(choose(rng, groups, 1)));
}

static uint32_t moving_of(const struct decompose_class *class_)
{
    return class_->before > class_->after ? class_->before - class_->after
                                          : class_->after - class_->before;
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

/* 0: the group never fails. */
static uint32_t machines_of(const struct spec_fleet *fleet, const struct decompose_class *class_)
{
    const struct spec_node_group *group = spec_find_node_group(fleet, class_->group);
    return class_->group == 0 ? fleet->machines : group != NULL ? group->nodes : 0;
}

bool episode_is_possible(const struct run_spec *spec, const struct decompose_class *class_)
{
    const uint32_t machines = machines_of(&spec->fleet, class_);
    if (decompose_is_planned(class_->kind)) {
        const int64_t every_ns = class_->kind == DECOMPOSE_ROLLOUT ? spec->fleet.rollout_every_ns
                                                                   : spec->fleet.drain_every_ns;
        return every_ns > 0 && class_->group == 0 && class_->before == machines;
    }
    return class_->before <= machines && class_->after <= machines &&
           class_->before != class_->after;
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

uint64_t episode_key(const struct episode_id *id)
{
    char name[DECOMPOSE_NAME_SIZE];
    decompose_class_name(&id->class_, name);
    return hash_mix(hash_mix(hash_mix(id->seed, id->stage), hash_text(name)), id->number);
}

/* With an automatic window, the first episodes of a class take the whole wait. They show a slow
 * failover without a quorum, rare failures, and relapses. */
static bool is_long(const struct run_spec *spec, const struct decompose_class *class_,
                    uint32_t number)
{
    const bool is_first_loss =
        class_->before == machines_of(&spec->fleet, class_) && class_->after < class_->before;
    const uint32_t count = class_->kind == DECOMPOSE_QUORUM_LOST ? EPISODE_PROBES
                           : is_first_loss                       ? decompose_round_size(class_)
                                                                 : 1;
    return spec->fleet.episodes.is_window_automatic && part_has_user_code(spec) &&
           (class_->after > 0 || class_->group > 0) && number < count;
}

void episode_plan(const struct run_spec *spec, enum episode_stage stage, uint64_t seed,
                  const struct decompose_class *class_, uint32_t number, struct episode *episode)
{
    const struct spec_fleet *fleet = &spec->fleet;
    char name[DECOMPOSE_NAME_SIZE];
    ASSERT(episode_is_possible(spec, class_));
    decompose_class_name(class_, name);
    const uint64_t root = hash_mix(stage == EPISODE_PILOT ? 0 : seed,
                                   hash_text(stage == EPISODE_PILOT ? "pilot" : "episode"));
    const uint64_t class_key = hash_mix(root, hash_text(name));
    const uint64_t key = hash_mix(class_key, number);
    struct rng when = rng_keyed(key, 0, 0, hash_text("when"));
    struct rng who = rng_keyed(key, 0, 0, hash_text("who"));
    const uint32_t machines = machines_of(fleet, class_);
    const uint64_t all = machines == 64 ? UINT64_MAX : bit(machines) - 1;
    const uint32_t moving = moving_of(class_);
    const uint32_t more = class_->before > class_->after ? class_->before : class_->after;
    const uint32_t others = machines - more; /* down before and after */
    const uint64_t group =
        is_about_group(fleet, class_) ? choose_group(fleet, &who, moving, others) : 0;
    const uint64_t chosen = group != 0 ? choose(&who, group, moving) : 0;
    *episode = (struct episode){.class_ = *class_, .number = number, .seed = key};
    episode->window_ns = max_i64(episode_window_ns(spec, class_),
                                 is_long(spec, class_, number) ? fleet->episodes.wait_ns : 0);
    const int64_t phase_ns = fleet->episodes.phase_ns;
    episode->at_ns = spec->warmup_ns + fleet->episodes.settle_ns +
                     (phase_ns > 0 ? (int64_t)rng_below(&when, (uint64_t)phase_ns) : 0);
    if (decompose_is_planned(class_->kind)) {
        return;
    }
    episode->at_ns += class_->before < machines ? grace_of(spec) : 0;
    /* Whoever of the group is not moving is down; the rest of the others are anybody. */
    episode->down = group & ~chosen;
    episode->down |= choose(&who, all & ~group & ~episode->down,
                            others - (uint32_t)__builtin_popcountll(episode->down));
    const uint64_t rest = group != 0 ? chosen : all & ~episode->down;
    const uint64_t turn = decompose_round_size(class_) > 1 ? take_turn(class_key, number, rest) : 0;
    if (class_->after > class_->before) {
        episode->back = turn != 0 ? turn : choose(&who, rest, moving);
    } else {
        episode->preferred = turn;
        episode->lost = rest;
        episode->lost_count = moving;
    }
}

/* ------------------------------------------------------------------------------------ the spec */

/* The longest that an operation of a load may wait. */
static int64_t patience(const struct run_spec *spec)
{
    int64_t longest_ns = 0;
    for (uint32_t i = 0; i < spec->load_count; i++) {
        const int64_t deadline_ns = spec->loads[i].client.deadline_ns;
        longest_ns = deadline_ns > longest_ns ? deadline_ns : longest_ns;
    }
    return longest_ns < PATIENCE_MAX_NS ? longest_ns : PATIENCE_MAX_NS;
}

/* How long before the transition an operation may start and still fail because of it. */
static int64_t lead_of(const struct run_spec *spec)
{
    const int64_t half_ns = spec->fleet.episodes.settle_ns / 2;
    return patience(spec) < half_ns ? patience(spec) : half_ns;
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

/* A run of its own length, without checks and other questions. */
static void derive(const struct run_spec *spec, int64_t limit_ns, struct arena *arena,
                   struct run_spec *derived)
{
    *derived = *spec;
    derived->check_count = 0;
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
        needs = needs || ((i == 0 || spec_find_node_group(&spec->fleet, i) != NULL) &&
                          spec_runs_programs(group) && !tells_readiness(spec_program_of(group)));
    }
    return needs && check->command != NULL && check->command->is_at_end;
}

bool episode_evaluates(const struct run_spec *spec, const struct spec_check *check)
{
    static const char *const excluded[] = {"leader-stays", "members-caught-up", "stays-writable"};
    bool evaluates = check->word == SPEC_ALWAYS &&
                     (check->command == NULL || check->command->is_at_end) &&
                     !episode_needs_readiness(spec, check);
    for (uint32_t i = 0; i < ARRAY_COUNT(excluded); i++) {
        evaluates = evaluates && strcmp(check->name, excluded[i]) != 0;
    }
    return evaluates;
}

static void keep_checks(const struct run_spec *spec, struct arena *arena, struct run_spec *derived)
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
}

static struct node_set nodes_of(const struct spec_group *group, uint64_t machines)
{
    struct node_set nodes = {{0}};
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
    return episode->is_repaired ? episode->at_ns + episode->window_ns + patience(spec) - from_ns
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
           episode->number < max_i64(decompose_round_size(&episode->class_), EPISODE_PROBES);
}

void episode_derive(const struct run_spec *spec, const struct episode *episode, struct arena *arena,
                    struct run_spec *derived)
{
    const struct spec_group *group = &spec->groups[episode->class_.group];
    derive(spec, episode_end_ns(spec, episode) + patience(spec), arena, derived);
    keep_checks(spec, arena, derived);
    derived->fleet.episodes.checks_return = episode_checks_return(spec, episode);
    if (decompose_is_planned(episode->class_.kind)) {
        add_planned(derived, episode);
    }
    add_loss(derived, "episode.down", nodes_of(group, episode->down), spec->warmup_ns,
             until_repair(spec, episode, spec->warmup_ns));
    add_loss(derived, TRANSITION_BACK, nodes_of(group, episode->back), spec->warmup_ns,
             episode->at_ns - spec->warmup_ns);
    add_loss(derived, TRANSITION_LOST, nodes_of(group, episode->lost), episode->at_ns,
             until_repair(spec, episode, episode->at_ns));
    if (episode->lost == 0) {
        return;
    }
    struct spec_fault *lost = &derived->faults[derived->fault_count - 1];
    lost->mode = SPEC_MODE_FIXED;
    lost->mode_value = episode->lost_count;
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

/* ----------------------------------------------------------------------------------- the verdict
 */

/* When the transition came; false: it did not. */
static bool find_transition(const struct run_result *run, int64_t *at_ns)
{
    for (uint32_t i = 0; i < run->faults.count; i++) {
        const struct result_fault *fault = vec_at(&run->faults, i);
        if (strcmp(fault->name, TRANSITION_LOST) == 0 ||
            strcmp(fault->name, EPISODE_FAULT_PLANNED) == 0) {
            *at_ns = fault->start_ns;
            return true;
        }
        if (strcmp(fault->name, TRANSITION_BACK) == 0 && fault->end_ns != INT64_MAX) {
            *at_ns = fault->end_ns;
            return true;
        }
    }
    return false;
}

bool episode_is_planned_active(const struct run_result *run, int64_t at_ns)
{
    bool is_active = false;
    for (uint32_t i = 0; i < run->faults.count; i++) {
        const struct result_fault *fault = vec_at(&run->faults, i);
        is_active |= strcmp(fault->name, EPISODE_FAULT_PLANNED) == 0 && fault->end_ns > at_ns;
    }
    return is_active;
}

/* `share_min` is out of 2^32. The test takes it for the share of a very large sample. */
static enum episode_service service_by(uint64_t good, uint64_t all, uint64_t share_min)
{
    const struct recovery_count count = {(int64_t)all, (int64_t)good};
    const struct recovery_count allowed = {1 << 20, (int64_t)(share_min >> 12)};
    if ((unsigned __int128)good << 32 >= (unsigned __int128)share_min * all) {
        return EPISODE_UP;
    }
    return 2 * good <= all || (all - good >= VERDICT_FAILURES_MIN &&
                               recovery_is_worse(count, allowed, VERDICT_ODDS_DEAD))
               ? EPISODE_DOWN
               : EPISODE_UNCLEAR;
}

enum episode_service episode_service_of(const struct run_spec *spec, struct client_span span)
{
    const uint64_t answered = span.ok + span.slow;
    return (enum episode_service)max_i64(
        service_by(answered, span.asked, spec->availability.success_min),
        service_by(span.ok, answered, RNG_ALWAYS / 100 * 99));
}

enum episode_service episode_service_in(const struct run_spec *spec, const struct client_view *view,
                                        int64_t from_ns, int64_t until_ns)
{
    const struct client_span last = client_view_span(view, from_ns, until_ns);
    const int64_t recent_ns = from_ns - (3 * (until_ns - from_ns));
    if (last.asked == 0 &&
        (last.down_ns > 0 || client_view_span(view, recent_ns, from_ns).ok == 0)) {
        return EPISODE_DOWN;
    }
    return episode_service_of(spec, last);
}

static bool is_served(const struct run_spec *spec, const struct client_view *view, int64_t from_ns,
                      int64_t until_ns)
{
    return episode_service_in(spec, view, from_ns, until_ns) != EPISODE_DOWN;
}

int64_t episode_evidence_from_ns(const struct run_spec *spec, const struct episode *episode,
                                 const struct client_view *view)
{
    const int64_t end_ns = episode->at_ns + episode->window_ns;
    const int64_t late_ns = end_ns - spec->fleet.episodes.window_ns / 2;
    const struct client_span late = client_view_span(view, late_ns, end_ns);
    return late.ok < late.asked ? late_ns : episode->at_ns - (episode->back ? 0 : lead_of(spec));
}

bool episode_was_calm(const struct run_spec *spec, const struct episode *episode,
                      const struct client_view *view)
{
    const int64_t from_ns = episode->at_ns - spec->fleet.episodes.settle_ns * 2 / 3;
    const int64_t until_ns = episode->at_ns - (episode->back != 0 ? 0 : lead_of(spec));
    return (episode->down | episode->back) == 0 ||
           episode->class_.kind == DECOMPOSE_QUORUM_BACK ||
           episode_service_of(spec, client_view_span(view, from_ns, until_ns)) == EPISODE_UP;
}

struct episode_limits episode_limits_of(const struct run_spec *spec,
                                        const struct decompose_class *class_)
{
    const uint32_t needed = spec->fleet.services[0].needed;
    const int64_t window_ns = episode_window_ns(spec, class_);
    const int64_t up_ns = (decompose_was_up(class_, needed) ? lead_of(spec) : 0) +
                          (decompose_is_up(class_, needed) ? window_ns : 0);
    return (struct episode_limits){up_ns - lead_of(spec) - window_ns, up_ns};
}

void episode_judge(const struct run_spec *spec, const struct episode *episode,
                   const struct run_result *run, const struct client_view *view,
                   struct result_episode *row)
{
    const struct spec_episodes *asked = &spec->fleet.episodes;
    const uint32_t needed = spec->fleet.services[0].needed;
    const bool was_up = decompose_was_up(&episode->class_, needed);
    const bool is_up = decompose_is_up(&episode->class_, needed);
    *row = (struct result_episode){.number = episode->number,
                                   .at_ns = episode->at_ns,
                                   .recovery_ns = RESULT_RECOVERY_NEVER,
                                   .digest = run->digest,
                                   .events = run->events,
                                   .sim_ns = run->sim_ns};
    char name[DECOMPOSE_NAME_SIZE];
    decompose_class_name(&episode->class_, name);
    result_copy_text(row->class_, sizeof(row->class_), name);
    row->has_struck = find_transition(run, &row->at_ns);
    if (!row->has_struck) {
        return;
    }
    const int64_t before_ns = lead_of(spec);
    const int64_t from_ns = row->at_ns - before_ns;
    const int64_t end_ns = episode->at_ns + episode->window_ns;
    const int64_t until_ns = end_ns > row->at_ns ? end_ns : row->at_ns;
    const struct client_span span = client_view_span(view, from_ns, until_ns);
    row->up_ns = (was_up ? before_ns : 0) + (is_up ? until_ns - row->at_ns : 0);
    row->outage_ns = span.down_ns - (until_ns - from_ns - row->up_ns);
    /* A state that is down although it keeps serving some requests gets no credit for them. */
    if (!is_up && client_view_span(view, (row->at_ns + until_ns) / 2, until_ns).ok > 0) {
        row->outage_ns = max_i64(row->outage_ns, 0);
    } else if (!was_up && client_view_span(view, spec->warmup_ns, from_ns).ok > 0 &&
               before_ns == patience(spec)) {
        row->outage_ns = client_view_span(view, row->at_ns, until_ns).down_ns;
    }
    const bool was_whole = episode->class_.before == machines_of(&spec->fleet, &episode->class_);
    /* Requests to a lost machine keep failing until Kubernetes has noticed it. */
    const int64_t settling_ns = from_ns - spec->warmup_ns - (was_whole ? 0 : grace_of(spec));
    row->is_settled = !was_up || is_served(spec, view, from_ns - settling_ns / 4, from_ns);
    row->is_recovered =
        !run->is_cut &&
        (!is_up || is_served(spec, view, until_ns - asked->window_ns / 4, until_ns));
    /* Requests that fail during a slow rollout say nothing about its recovery. */
    row->has_struck =
        row->is_recovered || !episode_is_planned_active(run, until_ns - asked->window_ns / 4);
    if (is_up && row->is_settled && row->is_recovered) {
        row->recovery_ns = span.last_down_ns > row->at_ns ? span.last_down_ns - row->at_ns : 0;
    }
    if (was_up && was_whole) {
        row->steady_ns = from_ns - spec->warmup_ns; /* nothing was wrong up to here */
        row->steady_down_ns = client_view_span(view, spec->warmup_ns, from_ns).down_ns;
    }
}

void episode_add(struct decompose_sums *sums, const struct result_episode *row)
{
    if (row->has_struck) {
        const struct decompose_episode episode = {
            .outage_h = (double)row->outage_ns / 3.6e12,
            .up_h = (double)row->up_ns / 3.6e12,
            .recovery_h = row->recovery_ns > 0 ? (double)row->recovery_ns / 3.6e12 : 0,
            .is_settled = row->is_settled,
            .is_recovered = row->is_recovered || episode_is_lasting(row),
        };
        decompose_add(sums, &episode);
    } else {
        sums->idle++;
    }
}

/* ------------------------------------------------------------------------------- the validation
 */

uint64_t episode_validation_seed(uint64_t seed)
{
    return hash_mix(seed, hash_text("validation"));
}

/* Goes on to the end of the cycle in progress; false: that is later than `until_ns`. `explained_ns`
 * gets the time in it without a quorum. */
static bool next_cycle(struct fleet *fleet, int64_t until_ns, int64_t *explained_ns)
{
    const uint32_t needed = fleet->spec->services[0].needed;
    bool was_whole = true;
    *explained_ns = 0;
    while (fleet_next(fleet) <= until_ns) {
        const int64_t before_ns = fleet->now_ns;
        const bool has_quorum = fleet_available_count(fleet) >= needed;
        fleet_step(fleet);
        *explained_ns += has_quorum ? 0 : fleet->now_ns - before_ns;
        const bool is_whole = fleet_is_whole(fleet);
        if (is_whole && !was_whole) {
            return true;
        }
        was_whole = is_whole;
    }
    return false;
}

/* The latest end of a run, after its warm-up. */
static int64_t latest(const struct spec_fleet *fast)
{
    const int64_t asked_ns = fast->episodes.validate_ns;
    return asked_ns > INT64_MAX / 2 / EPISODE_VALIDATION_MAX ? asked_ns
                                                             : EPISODE_VALIDATION_MAX * asked_ns;
}

void episode_validation_derive(const struct run_spec *spec, uint64_t seed, struct arena *arena,
                               struct run_spec *derived)
{
    const struct spec_episodes *asked = &spec->fleet.episodes;
    struct spec_fleet *fast = arena_alloc(arena, sizeof(*fast));
    struct fleet fleet;
    int64_t explained_ns;
    ASSERT(asked->validate_ns > 0);
    *fast = decompose_accelerated(&spec->fleet);
    fleet_begin(&fleet, fast, seed);
    const int64_t latest_ns = latest(fast);
    int64_t end_ns = 0;
    while (end_ns < asked->validate_ns && next_cycle(&fleet, latest_ns, &explained_ns)) {
        end_ns = fleet.now_ns;
    }
    end_ns = end_ns > 0 ? end_ns : asked->validate_ns;
    derive(spec, spec->warmup_ns + end_ns + patience(spec), arena, derived);
    derived->fleet = *fast;
    derived->injected = fast;
}

/* The requests that one set of running machines got, long after its transitions. */
static struct client_span *tally_of(struct map *indexes, struct vec *tallies, uint64_t machines)
{
    if (map_find(indexes, machines) == NULL) {
        map_put(indexes, machines, tallies->count);
        vec_push(tallies);
    }
    return vec_at(tallies, (uint32_t)*map_find(indexes, machines));
}

void episode_validation_mark(const struct run_spec *derived, uint64_t seed, const struct vec *rows,
                             struct client_view *view)
{
    int64_t effect_ns = derived->fleet.episodes.window_ns + grace_of(derived);
    for (uint32_t i = 0; i < rows->count; i++) {
        const struct result_episode *row = vec_at(rows, i);
        effect_ns = max_i64(effect_ns, row->is_recovered ? 2 * row->recovery_ns : 0);
    }
    struct map indexes;
    struct vec tallies;
    map_init(&indexes);
    vec_init(&tallies, sizeof(struct client_span), UINT32_MAX);
    for (uint32_t pass = 0; pass < 2; pass++) {
        struct fleet fleet;
        fleet_begin(&fleet, derived->injected, seed);
        for (uint32_t i = 0; i < view->moments.count; i++) {
            struct client_moment *moment = vec_at(&view->moments, i);
            const int64_t at_ns = moment->intended_ns - derived->warmup_ns;
            while (fleet_next(&fleet) <= at_ns) {
                fleet_step(&fleet);
            }
            struct client_span *tally = tally_of(&indexes, &tallies, fleet_available(&fleet));
            if (pass == 0 && at_ns - fleet.now_ns > effect_ns && !fleet_is_whole(&fleet) &&
                at_ns + patience(derived) < fleet_next(&fleet)) {
                tally->asked++;
                tally->ok += moment->is_ok;
                tally->slow += moment->is_slow;
            } else if (pass == 1 && tally->ok > 0 && moment->is_ok) {
                moment->is_ok = episode_service_of(derived, *tally) != EPISODE_DOWN;
            }
        }
    }
    vec_release(&tallies);
    map_release(&indexes);
}

void episode_validation_judge(const struct run_spec *derived, uint64_t seed, double down,
                              const struct client_view *view, struct estimate_sums *crude,
                              struct estimate_sums *controlled)
{
    const struct spec_fleet *spec = derived->injected;
    const int64_t latest_ns = latest(spec);
    struct fleet fleet;
    int64_t explained_ns = 0;
    double all_h = 0;
    fleet_begin(&fleet, spec, seed);
    bool goes_on = next_cycle(&fleet, latest_ns, &explained_ns);
    while (goes_on && fleet.now_ns < spec->episodes.validate_ns) {
        const int64_t from_ns = fleet.now_ns;
        goes_on = next_cycle(&fleet, latest_ns, &explained_ns);
        if (!goes_on) {
            break;
        }
        const struct client_span span =
            client_view_span(view, derived->warmup_ns + from_ns, derived->warmup_ns + fleet.now_ns);
        const double hours = (double)(fleet.now_ns - from_ns) / 3.6e12;
        const double excess_h = (double)(span.down_ns - explained_ns) / 3.6e12;
        estimate_add_pair(crude, (double)span.down_ns / 3.6e12, hours, (double)span.outages);
        estimate_add_pair(controlled, excess_h + down * hours, hours, (double)span.outages);
        all_h += hours;
    }
    crude->simulated_h += all_h;
    controlled->simulated_h += all_h;
}

void episode_validation_fleet(const struct spec_fleet *fast, uint64_t seed, uint32_t cycles,
                              struct estimate_sums *sums)
{
    struct fleet fleet;
    int64_t explained_ns;
    int64_t from_ns = 0;
    fleet_begin(&fleet, fast, seed);
    while (cycles > 0 && fleet.events < EPISODE_VALIDATION_EVENTS &&
           next_cycle(&fleet, FLEET_NEVER / 2, &explained_ns)) {
        estimate_add_pair(sums, (double)explained_ns / 3.6e12,
                          (double)(fleet.now_ns - from_ns) / 3.6e12, explained_ns > 0 ? 1 : 0);
        fleet_rebase(&fleet);
        from_ns = fleet.now_ns;
        cycles--;
    }
}
