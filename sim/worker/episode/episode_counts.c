/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/worker/episode/episode_counts.h"

#include "analysis/fleet/fleet_exact.h"
#include "sim/base/order.h"
#include "sim/fault/fleet.h"
#include "sim/spec/verdict.h"
#include "sim/worker/episode/hidden_losses.h"

#include <string.h>

#define DAY_NS              (86400 * NS_PER_S)
#define HOUR_NS             3.6e12
#define SETS_MAX            128   /* of one size, which includes the pairs of 16 nodes */
#define SETS_SHARE_MIN      0.2   /* of the known downtime, that the sets of one size could add */
#define SETS_SHARE_FINE     0.001 /* the same if the confidence interval decides */
#define ERROR_MAX           0.15  /* the relative standard error of a precise figure */
#define FAILOVERS_MIN       4     /* two similar ones may be chance */
#define LOSS_EPISODES       60    /* they find a loss in 1 of 20 failures with a chance of 95% */
#define LOSSES_PER_YEAR_MIN 1e-4  /* of a class whose share of losses is worth measuring */
/* Of the default count, for one share of losses. A share of 40% needs 64 episodes to be precise. */
#define PROGRAM_FACTOR 2
#define MODEL_FACTOR   10
/* A few losses in a row may be chance, so a part of an episode without a loss is assumed. It then
 * takes 8 losses to end the search, or 4 if no node survives the failure. */
#define KEPT_ASSUMED             0.5
#define KEPT_ASSUMED_NO_SURVIVOR 0.3

/* The first episodes of a class in seed 1. */
struct tally {
    uint32_t asked;
    uint32_t count; /* that have a record */
    uint32_t lasting;
    uint32_t lasting_numbers[EPISODES_FATAL_SETS];
    uint32_t read_back;
    uint32_t lost;
    double outage_h; /* without the lasting ones */
    double outage2_h2;
    double round_h;    /* in the current round, which gives each node its turn */
    double rounds2_h2; /* the squares of the complete ones */
};

static void extend_tally(struct episodes *episodes, const struct decompose_class *class_,
                         uint32_t count, struct tally *tally)
{
    for (; tally->asked < count; tally->asked++) {
        const struct run_result *record = episodes_probe(episodes, class_, tally->asked);
        if (record == NULL || !episodes_row(record)->has_struck) {
            continue;
        }
        tally->count++;
        tally->read_back += episode_fact(record, EPISODE_IS_READ_BACK) != 0;
        tally->lost += episode_fact(record, EPISODE_HAS_LOSS) != 0;
        if (decompose_is_up(class_, episodes->fleet.needed) &&
            episode_lasts(&episodes->spec, record)) {
            tally->lasting_numbers[tally->lasting++ % EPISODES_FATAL_SETS] = tally->asked;
        } else {
            const double outage_h = (double)episode_downtime_ns(record) / HOUR_NS;
            tally->outage_h += outage_h;
            tally->outage2_h2 += outage_h * outage_h;
            tally->round_h += outage_h;
        }
        if (tally->count % decompose_round_size(class_) == 0) {
            tally->rounds2_h2 += tally->round_h * tally->round_h;
            tally->round_h = 0;
        }
    }
}

/* The share of the time that the states after the class's transitions take. */
static double time_after(const struct episodes *episodes, const struct decompose_class *class_)
{
    return class_->rate * (double)fleet_stay_ns(&episodes->spec.fleet, &episodes->fleet, class_) /
           HOUR_NS;
}

static double cost_of(const struct episodes *episodes, const struct decompose_class *class_,
                      const struct tally *tally)
{
    const double lasting = tally->lasting > 0 ? tally->lasting * time_after(episodes, class_) : 0;
    return tally->count > 0 ? (class_->rate * tally->outage_h + lasting) / tally->count : 0;
}

/* ---------------------------------------------------------------------------------------- sets */

static bool has_sets(const struct episodes *episodes, const struct decompose_class *class_)
{
    return class_->kind == DECOMPOSE_MACHINE_LOST &&
           episode_tries_sets(&episodes->spec.fleet, class_);
}

/* The downtime that is known before any set is tried. Returns false if a single failure in the
 * first group is an outage, which then explains that of each larger set. */
static bool survives_single_losses(struct episodes *episodes, double *known)
{
    bool survives = true;
    *known = episodes->fleet.down;
    for (uint32_t i = 0; i < episodes->fleet.class_count; i++) {
        const struct decompose_class *class_ = &episodes->fleet.classes[i];
        struct tally tally = {0};
        if (class_->kind <= DECOMPOSE_MACHINE_LOST &&
            episode_is_single_loss(&episodes->spec.fleet, class_)) {
            extend_tally(episodes, class_, decompose_round_size(class_), &tally);
            *known += cost_of(episodes, class_, &tally);
            survives &=
                tally.lasting == 0 || class_->group > 0 || class_->failure != SPEC_FAILURE_POWER;
        }
    }
    return survives;
}

/* A single leader suggests one shard, so only the pairs are tried then. Untried sets widen the
 * confidence interval, which more seeds would never make up for, so a scenario that asks for the
 * interval tries more of them. */
void episode_counts_try_sets(struct episodes *episodes)
{
    struct spec_fleet *fleet = &episodes->spec.fleet;
    const bool asks_interval = fleet->episodes.asks_interval;
    const double share_min = asks_interval ? SETS_SHARE_FINE : SETS_SHARE_MIN;
    double known = 0;
    bool is_first = true;
    bool survives = false;
    for (uint32_t i = 0; i < episodes->fleet.class_count; i++) {
        const struct decompose_class *class_ = &episodes->fleet.classes[i];
        if (!has_sets(episodes, class_) || class_->failure != SPEC_FAILURE_POWER) {
            continue;
        }
        survives = is_first ? survives_single_losses(episodes, &known) : survives;
        is_first = false;
        const struct machine_sets sets = episode_sets_of(fleet, class_);
        const bool has_one_leader =
            class_->group == 0 && episodes->is_led && fleet->layout.leaders == 1;
        const bool may_matter =
            fleet->episodes.validate_ns > 0 || (time_after(episodes, class_) > share_min * known &&
                                                decompose_matters(&episodes->fleet, i));
        const bool may_lose_data =
            fleet->episodes.measures_loss && sets.size == 2 && survives && !has_one_leader;
        const bool is_unlikely = has_one_leader && sets.size > 2 && !asks_interval;
        if (episodes->is_incomplete || !(may_matter || may_lose_data) || is_unlikely) {
            continue;
        }
        struct tally tally = {0};
        extend_tally(episodes, class_,
                     (uint32_t)min_i64((int64_t)machine_sets_count(sets), SETS_MAX), &tally);
        episodes->found.tried_sets[fleet_slot_of(fleet, class_->group)][sets.size] = tally.asked;
        known += cost_of(episodes, class_, &tally);
        if (survives && class_->group == 0 && tally.lasting > 0 && tally.lasting < tally.count) {
            fleet->layout =
                (struct spec_layout){fleet->layout.leaders, sets.size, tally.lasting, tally.count};
            memcpy(episodes->found.fatal_numbers, tally.lasting_numbers,
                   sizeof(tally.lasting_numbers));
        }
        survives &= tally.lasting == 0;
    }
}

double episode_counts_untried(const struct episodes *episodes)
{
    double sum = 0;
    for (uint32_t i = 0; i < episodes->fleet.class_count; i++) {
        const struct decompose_class *class_ = &episodes->fleet.classes[i];
        const double sets =
            (double)machine_sets_count(episode_sets_of(&episodes->spec.fleet, class_));
        if (has_sets(episodes, class_) && episodes->allocation[i] < sets) {
            sum += time_after(episodes, class_) * (1 - episodes->allocation[i] / sets);
        }
    }
    return sum;
}

/* ----------------------------------------------------------------------------------- precision */

static bool starts_small(const struct episodes *episodes)
{
    return episodes->spec.fleet.episodes.is_count_automatic && episodes_are_stored(&episodes->spec);
}

/* Raises a count so that each set, each failure domain or each order has its turn. */
static uint32_t complete_round(const struct episodes *episodes,
                               const struct decompose_class *class_, uint32_t count)
{
    const struct spec_fleet *fleet = &episodes->spec.fleet;
    const uint32_t size = episode_sets_of(fleet, class_).size;
    uint32_t round = 1;
    if (class_->kind == DECOMPOSE_SHARD_BACK) {
        return size * (uint32_t)min_i64(fleet->layout.fatal_sets, EPISODES_FATAL_SETS);
    }
    if (has_sets(episodes, class_)) {
        round = (uint32_t)max_i64(
            episodes->found.tried_sets[fleet_slot_of(fleet, class_->group)][size], 1);
    } else if (class_->kind == DECOMPOSE_QUORUM_BACK && size == 2) {
        round = 2 * size; /* two nodes, each in both orders */
    } else if (class_->kind == DECOMPOSE_GROUP_LOST && class_->before == fleet->machines) {
        round = fleet_group_count(fleet);
    } else if (class_->kind == DECOMPOSE_LEADER_LOST && starts_small(episodes)) {
        round = FAILOVERS_MIN;
    }
    return (count + round - 1) / round * round;
}

static double variance_of_mean(double sum, double squares, double count)
{
    const double spread = count > 1 ? squares - (sum * sum / count) : 0;
    return spread > 0 ? spread / (count - 1) / count : 0;
}

/* Differences between nodes add no error to complete rounds. For example, only the failure of the
 * clients' own node may cost anything. */
static double variance_of(const struct decompose_class *class_, const struct tally *tally)
{
    const uint32_t size = decompose_round_size(class_);
    const uint32_t rounds = tally->count % size == 0 ? tally->count / size : 0;
    const double variance =
        rounds > 1 ? variance_of_mean(tally->outage_h, tally->rounds2_h2, rounds) / size / size
                   : variance_of_mean(tally->outage_h, tally->outage2_h2, tally->count);
    return class_->rate * class_->rate * variance;
}

/* Adds rounds to the class with the largest variance, up to the default count in all. */
static void narrow_downtime(struct episodes *episodes)
{
    struct tally *tallies =
        arena_alloc_array(&episodes->arena, episodes->fleet.class_count, sizeof(*tallies));
    for (uint32_t added = 0; added < episodes->spec.fleet.episodes.count;) {
        double total = episodes->fleet.down;
        double variance = 0;
        double largest = 0;
        uint32_t next = 0;
        for (uint32_t i = 0; i < episodes->fleet.class_count; i++) {
            const struct decompose_class *class_ = &episodes->fleet.classes[i];
            extend_tally(episodes, class_, episodes->allocation[i], &tallies[i]);
            const double own =
                class_->kind == DECOMPOSE_SHARD_BACK ? 0 : variance_of(class_, &tallies[i]);
            total += cost_of(episodes, class_, &tallies[i]);
            variance += own;
            if (own > largest) {
                largest = own;
                next = i;
            }
        }
        if (episodes->is_incomplete || variance <= ERROR_MAX * ERROR_MAX * total * total) {
            return;
        }
        const struct decompose_class *class_ = &episodes->fleet.classes[next];
        const uint32_t step =
            complete_round(episodes, class_, (uint32_t)max_i64(decompose_round_size(class_), 2));
        episodes->allocation[next] += step;
        added += step;
    }
}

/* Doubles the episodes of a failure while it loses writes only sometimes, unless it is too rare to
 * add much to the losses per hour that are `known`. A threshold must not hold merely because a few
 * episodes have missed the critical moment, so it is a reason to look for a first loss too. Returns
 * the losses per hour of the class. */
static double narrow_loss(struct episodes *episodes, uint32_t index, double known)
{
    const struct spec_fleet *fleet = &episodes->spec.fleet;
    const struct decompose_class *class_ = &episodes->fleet.classes[index];
    const uint32_t count_max =
        fleet->episodes.count * (starts_small(episodes) ? PROGRAM_FACTOR : MODEL_FACTOR);
    const bool is_first = episode_is_first_loss(fleet, class_);
    const bool is_suspect = hidden_losses_suspects(episodes, class_);
    const bool is_limited = is_first && class_->kind != DECOMPOSE_FOLLOWER_LOST &&
                            class_->failure == SPEC_FAILURE_POWER &&
                            episode_has_loss_limit(&episodes->spec);
    const bool may_matter = class_->after < class_->before && episodes->allocation[index] > 0 &&
                            class_->rate > ERROR_MAX * known &&
                            class_->rate * HOURS_IN_A_YEAR > LOSSES_PER_YEAR_MIN;
    uint32_t *count = &episodes->allocation[index];
    struct tally tally = {0};
    while (is_first || may_matter) {
        extend_tally(episodes, class_, *count, &tally);
        const double kept = tally.count - tally.lost +
                            (class_->after > 0 ? KEPT_ASSUMED : KEPT_ASSUMED_NO_SURVIVOR);
        const bool is_precise = tally.lost == 0
                                    ? !is_suspect
                                    : kept <= ERROR_MAX * ERROR_MAX * tally.lost * tally.count;
        if (episodes->is_incomplete || tally.count == 0) {
            break;
        }
        if (!is_precise && 2 * *count <= count_max) {
            *count *= 2;
        } else if (is_limited && tally.lost == 0 && tally.read_back > 0 && *count < LOSS_EPISODES) {
            const uint32_t round = decompose_round_size(class_);
            *count = (uint32_t)min_i64(2 * (int64_t)*count,
                                       (LOSS_EPISODES + round - 1) / round * (int64_t)round);
        } else {
            break;
        }
    }
    return tally.lost > 0 ? class_->rate * tally.lost / tally.count : 0;
}

double episode_counts_provisional(struct episodes *episodes)
{
    double total = episodes->fleet.down;
    bool has_failure = false;
    ASSERT(episodes->runner == NULL);
    for (uint32_t i = 0; i < episodes->fleet.class_count; i++) {
        const struct decompose_class *class_ = &episodes->fleet.classes[i];
        struct tally tally = {0};
        extend_tally(episodes, class_, complete_round(episodes, class_, SETS_MAX), &tally);
        total += cost_of(episodes, class_, &tally);
        has_failure |= tally.count > 0 && class_->before == episodes->fleet.machines &&
                       class_->kind != DECOMPOSE_FOLLOWER_LOST;
    }
    return has_failure ? total : -1;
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
                   (is_small && episodes_are_stored(&episodes->spec) && !asked->is_count_automatic)
               ? VERDICT_EPISODE_PROBES
               : 0;
}

void episode_counts_allocate(struct episodes *episodes)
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
    decompose_allocate(fleet, asked->pilot > 0 ? episodes->sums : NULL,
                       starts_small(episodes) ? 0 : asked->count, episodes->allocation);
    for (uint32_t i = 0; i < fleet->class_count; i++) {
        const uint32_t count =
            (uint32_t)max_i64(episodes->allocation[i], least_episodes(episodes, i));
        episodes->allocation[i] = complete_round(episodes, &episodes->fleet.classes[i], count);
    }
    if (starts_small(episodes)) {
        narrow_downtime(episodes);
    }
    double losses = 0; /* the frequent classes come first */
    for (uint32_t i = 0;
         asked->is_count_automatic && asked->measures_loss && i < episodes->fleet.class_count;
         i++) {
        losses += narrow_loss(episodes, i, losses);
    }
}
