/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Decides which episodes a cell needs (episodes.h): it finds the quorums, whether a node leads, and
 * the number of episodes for each class. All of that depends on the cell alone. Its probes are
 * episodes of seed 1, which most campaigns need anyway. A probe that is still missing is assumed to
 * confirm the expectation, so that the next ones need not wait. */
#include "sim/spec/verdict.h"
#include "sim/worker/episode/episodes.h"

#include "sim/base/order.h"
#include "sim/base/units.h"

#include <string.h>

#define PARTIAL_LOSSES_MAX 3
#define DAY_NS             (86400 * NS_PER_S)

static const struct run_result *probe(struct episodes *episodes,
                                      const struct decompose_class *class_, uint32_t number)
{
    return episodes_fetch(episodes,
                          &(struct episode_id){EPISODE_MAIN, 1, *class_, .number = number});
}

/* ------------------------------------------------------------------------------------- quorums */

static bool is_served_by(struct episodes *episodes, struct fleet_quorum quorum, uint32_t nodes)
{
    const struct decompose_class class_ = {DECOMPOSE_QUORUM_LOST, nodes + 1, nodes,
                                           .group = quorum.group};
    /* A state that serves some requests needs episodes of its own, unless it is very rare. */
    const bool may_be_partial =
        quorum.is_observed && nodes > 0 && nodes + PARTIAL_LOSSES_MAX >= quorum.nodes;
    bool is_served = false;
    for (uint32_t number = 0; number < VERDICT_EPISODE_PROBES && !is_served; number++) {
        const struct run_result *record = probe(episodes, &class_, number);
        is_served =
            record != NULL && (episode_fact(record, EPISODE_IS_SERVED) ||
                               (may_be_partial && episode_fact(record, EPISODE_IS_PARTLY_SERVED)));
    }
    return is_served;
}

/* True if no request gets a response with these nodes, whichever they are. */
static bool is_dead_with(struct episodes *episodes, struct fleet_quorum quorum, uint32_t nodes)
{
    bool is_dead = false;
    for (uint32_t i = 0; i < episodes->fleet.class_count; i++) {
        const struct decompose_class *class_ = &episodes->fleet.classes[i];
        const bool leaves_them = class_->group == quorum.group && class_->after == nodes &&
                                 class_->kind <= DECOMPOSE_MACHINE_LOST;
        for (uint32_t number = 0; leaves_them && number < decompose_round_size(class_); number++) {
            const struct run_result *record = probe(episodes, class_, number);
            if (record == NULL ||
                (episodes_row(record)->has_struck && !episode_fact(record, EPISODE_IS_TOTAL))) {
                return false;
            }
            is_dead |= episodes_row(record)->has_struck;
        }
    }
    return is_dead;
}

/* The first group keeps a quorum of 1, so a load that does not depend on it is reported. */
static void support(struct episodes *episodes, uint32_t slot, struct fleet_quorum quorum)
{
    episodes->supported[slot] = quorum.needed;
    if (quorum.is_observed) {
        fleet_set_quorum(&episodes->spec.fleet, slot, &episodes->arena,
                         slot == 0 && quorum.needed == 0 ? 1 : quorum.needed);
    }
}

static void lower_quorums(struct episodes *episodes)
{
    for (uint32_t slot = 0; slot <= episodes->spec.fleet.node_group_count; slot++) {
        struct fleet_quorum quorum = fleet_quorum_of(&episodes->spec, slot);
        while (quorum.needed > 0 && is_served_by(episodes, quorum, quorum.needed - 1)) {
            quorum.needed--;
        }
        support(episodes, slot, quorum);
    }
}

static void raise_quorums(struct episodes *episodes, const struct run_spec *stated)
{
    for (uint32_t slot = 0; slot <= stated->fleet.node_group_count; slot++) {
        struct fleet_quorum quorum = fleet_quorum_of(stated, slot);
        if (episodes->supported[slot] == quorum.needed) {
            while (is_dead_with(episodes, quorum, quorum.needed)) {
                quorum.needed++;
            }
            support(episodes, slot, quorum);
        }
    }
}

/* -------------------------------------------------------------------------------------- leaders */

/* True if the first transition of this kind finds a node with its role, or if there is none. */
static bool finds_node(struct episodes *episodes, enum decompose_kind kind)
{
    uint32_t index = 0;
    while (index < episodes->fleet.class_count && episodes->fleet.classes[index].kind != kind) {
        index++;
    }
    bool is_found = index == episodes->fleet.class_count;
    for (uint32_t number = 0; number < VERDICT_EPISODE_PROBES && !is_found; number++) {
        const struct run_result *record = probe(episodes, &episodes->fleet.classes[index], number);
        is_found = record == NULL || episodes_row(record)->has_struck;
    }
    return is_found;
}

/* ---------------------------------------------------------------------------------- allocation */

/* Stored episodes must serve other failure and repair rates, so typical rates distribute them. */
static const struct decompose_fleet *allocating_fleet(struct episodes *episodes)
{
    struct spec_fleet typical = episodes->spec.fleet;
    struct spec_node_group groups[SPEC_NODE_GROUPS_MAX];
    struct err ignored = {0};
    if (!episodes_are_stored(&episodes->spec) || decompose_is_simulated(&typical)) {
        return &episodes->fleet;
    }
    typical.each = NULL;
    typical.life = (struct dist){.kind = DIST_EXPONENTIAL, .a = 90 * DAY_NS};
    typical.repair = (struct dist){.kind = DIST_EXPONENTIAL, .a = DAY_NS / 6};
    for (uint32_t i = 0; typical.groups[i].count > 0; i++) {
        if (dist_mean(&typical.groups[i].life) > 0) {
            typical.groups[i].life = (struct dist){.kind = DIST_EXPONENTIAL, .a = 365 * DAY_NS};
            typical.groups[i].repair = typical.repair;
        }
    }
    for (uint32_t i = 0; i < typical.node_group_count; i++) {
        groups[i] = typical.node_groups[i];
        groups[i].mttf_ns = typical.life.a;
        groups[i].mttr_ns = typical.repair.a;
    }
    typical.node_groups = groups;
    typical.zones.mttf_ns = 365 * DAY_NS;
    typical.zones.mttr_ns = typical.zones.replaced_ns = typical.repair.a;
    return decompose_fleet(&typical, 0, episodes->is_led, 0, &episodes->own, &ignored) &&
                   episodes->own.class_count == episodes->fleet.class_count
               ? &episodes->own
               : &episodes->fleet;
}

/* A class that is rare in the fleet may be common in its validation, or at the next rates that the
 * user tries. */
static uint32_t least_episodes(const struct episodes *episodes, uint32_t index)
{
    const struct spec_episodes *asked = &episodes->spec.fleet.episodes;
    const struct decompose_class *class_ = &episodes->fleet.classes[index];
    const bool is_small =
        episodes->fleet.machines <= VERDICT_SMALL_FLEET && class_->group == 0 &&
        (class_->before + 1 == class_->after || class_->after + 1 == class_->before);
    if (asked->validate_ns > 0) {
        return asked->pilot > 0 ? asked->pilot : VERDICT_EPISODE_PROBES;
    }
    return decompose_matters(&episodes->fleet, index) ||
                   (is_small && episodes_are_stored(&episodes->spec))
               ? VERDICT_EPISODE_PROBES
               : 0;
}

static void allocate(struct episodes *episodes)
{
    const struct spec_episodes *asked = &episodes->spec.fleet.episodes;
    const struct decompose_fleet *fleet = allocating_fleet(episodes);
    memset(episodes->sums, 0, sizeof(episodes->sums));
    for (uint32_t i = 0; i < fleet->class_count; i++) {
        for (uint32_t number = 0; number < asked->pilot && decompose_matters(fleet, i); number++) {
            const struct run_result *record =
                episodes_fetch(episodes, &(struct episode_id){EPISODE_PILOT, 0, fleet->classes[i],
                                                              .number = number});
            if (record != NULL) {
                episode_add(&episodes->sums[i], episodes_row(record));
            }
        }
    }
    decompose_allocate(fleet, asked->pilot > 0 ? episodes->sums : NULL, asked->count,
                       episodes->allocation);
    for (uint32_t i = 0; i < fleet->class_count; i++) {
        episodes->allocation[i] =
            (uint32_t)max_i64(episodes->allocation[i], least_episodes(episodes, i));
    }
}

static bool solve(struct episodes *episodes, struct err *err)
{
    return decompose_fleet(&episodes->spec.fleet, 0, episodes->is_led, 0, &episodes->fleet, err);
}

bool episodes_design(struct episodes *episodes, const struct cell *cell, struct err *err)
{
    episodes->is_incomplete = false;
    if (episodes->cell == cell) {
        return true;
    }
    episodes->cell = NULL;
    episodes->stated = &cell->spec;
    episodes->spec = cell->spec;
    episodes->is_led = true;
    arena_reset(&episodes->arena);
    lower_quorums(episodes);
    if (!solve(episodes, err)) {
        return false;
    }
    /* Where each node calls itself a leader, this order spares a costly episode. */
    episodes->is_led = finds_node(episodes, DECOMPOSE_FOLLOWER_LOST) &&
                       finds_node(episodes, DECOMPOSE_LEADER_LOST);
    if (episodes->is_incomplete || !solve(episodes, err)) {
        return false;
    }
    raise_quorums(episodes, &cell->spec);
    if (episodes->is_incomplete || !solve(episodes, err)) {
        return false;
    }
    allocate(episodes);
    episodes->cell = episodes->is_incomplete ? NULL : cell;
    return !episodes->is_incomplete;
}
