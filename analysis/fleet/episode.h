/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Episode: seconds of the real system of a scenario around one transition of its fleet. The
 * machines are the nodes of the class's group. All boot and warm up; those that are down already
 * before the transition lose their power at the end of the warm-up, at random; after `settle`, at a
 * random phase, the transition comes; the clients are watched for `window`. An episode is a derived
 * run_spec like any other, with a seed and streams of its own, so it has a digest and can be had
 * again by (class, number, seed).
 *
 * The faults of the scenario are a test of their own and no part of an episode, which would meet
 * them in the middle; but for those that are there from the warm-up on and never end: these are the
 * world that the fleet lives in. */
#ifndef SQUALL_ANALYSIS_EPISODE_H
#define SQUALL_ANALYSIS_EPISODE_H

#include "analysis/fleet/decompose.h"
#include "analysis/fleet/machine_sets.h"
#include "analysis/run/result.h"
#include "sim/base/arena.h"
#include "sim/base/units.h"
#include "sim/spec/check_kind.h"
#include "sim/spec/run.h"

/* A figure of uncharged CPU time: the seconds per year in which it would overload a group. */
#define EPISODE_FIGURE_OVERLOAD "overload_s"
/* Metrics of a run. These two end with the index of an episode: the time that its failed requests
 * amount to, if that is not its outage, and the share of the requests that keep failing. */
#define EPISODE_METRIC_FAILED "episodes.failed_ns."
#define EPISODE_METRIC_SHARE  "episodes.failing."
/* The share that fails while all nodes are up, and its standard error. */
#define EPISODE_METRIC_STEADY       "episodes.steady_failing"
#define EPISODE_METRIC_STEADY_ERROR "episodes.steady_error"
/* The longer warm-up after which all loads were served. */
#define EPISODE_METRIC_WARMUP "episodes.warmup_ns"
/* The error rate was still changing after this time. */
#define EPISODE_METRIC_UNSTEADY "episodes.unsteady_ns"
/* It ends with a class after which the remaining nodes could serve only a lighter load. */
#define EPISODE_METRIC_OVERLOADED "episodes.overloaded."
/* The index of a group whose program has exited in an episode, and has no restart policy. */
#define EPISODE_METRIC_EXITED "episodes.exited"
/* The failed share of a validation's requests, as predicted and as observed. */
#define EPISODE_METRIC_PREDICTED "episodes.validation.predicted"
#define EPISODE_METRIC_OBSERVED  "episodes.validation.observed"
/* It ends with the index of an episode whose writes were read back. 1: one was lost. */
#define EPISODE_METRIC_LOST "episodes.lost."
/* It ends with the label of an episode that follows a return. 1: a write was lost that was
 * acknowledged during the absence. */
#define EPISODE_METRIC_MISSED "episodes.missed."
/* It ends with the label of an episode whose node returns early. 1: a write was lost. */
#define EPISODE_METRIC_EARLY "episodes.early."
/* It ends with a class that was tried at its worst. 1: that has lost a write. */
#define EPISODE_METRIC_WORST "episodes.worst."
/* The model in the table model_value that has the downtime of an unfinished estimate. */
#define EPISODE_PROVISIONAL "provisional"
/* The names of the faults that an episode adds. */
#define EPISODE_FAULT_PREFIX "episode."
#define EPISODE_FAULT_PLANNED EPISODE_FAULT_PREFIX "planned"
#define EPISODE_FAULT_LOST EPISODE_FAULT_PREFIX "lost"
#define EPISODE_FAULT_BACK   EPISODE_FAULT_PREFIX "back"

/* Stages have different episodes: those of the pilot decide how many of the others there are. */
enum episode_stage { EPISODE_PILOT, EPISODE_MAIN };

/* A flag in the number of an episode: the earlier losses end after `settle`, and the transition
 * comes half of `episodes.wait` later. The label of the episode then has the suffix. */
#define EPISODE_AFTER_RETURN        (UINT32_C(1) << 31)
#define EPISODE_AFTER_RETURN_SUFFIX "+return"

/* Another flag: the failed node returns after a time in milliseconds, which the number has above
 * its turn. The label then ends with that time, as in "leader-lost:3-2#2+1500ms". */
#define EPISODE_EARLY       (UINT32_C(1) << 30)
#define EPISODE_TURN_BITS   9
#define EPISODE_AWAY_NS_MAX (1000 * NS_PER_S)

static inline uint32_t episode_early_number(uint32_t turn, int64_t away_ns)
{
    return EPISODE_EARLY | ((uint32_t)(away_ns / NS_PER_MS) << EPISODE_TURN_BITS) | turn;
}

/* 0: the node does not return early. */
static inline int64_t episode_away_ns(uint32_t number)
{
    return (number & EPISODE_EARLY) != 0
               ? ((number & ~EPISODE_EARLY) >> EPISODE_TURN_BITS) * NS_PER_MS
               : 0;
}

/* The number without its flags and its time. */
static inline uint32_t episode_turn_of(uint32_t number)
{
    return number &
           ((number & EPISODE_EARLY) != 0 ? (1U << EPISODE_TURN_BITS) - 1 : ~EPISODE_AFTER_RETURN);
}

struct episode_id {
    enum episode_stage stage;
    uint64_t seed; /* of the campaign */
    struct decompose_class class_;
    uint32_t number;
    int64_t longer_ns; /* the transition comes that much later, so earlier losses last longer */
    /* It comes right after the acknowledgement of a write, and no unsynced data survives it. */
    bool is_aimed;
};
uint64_t episode_key(const struct episode_id *id);

struct episode {
    struct decompose_class class_;
    uint32_t number;
    uint64_t seed; /* of the world */
    int64_t at_ns; /* the transition, if somebody can be struck then */
    int64_t delay_ns; /* the warm-up is longer than `time.warmup` by this; `at_ns` includes it */
    /* Masks of machines, which are the nodes of the group: down before and after; back at the
     * transition; of whom some are lost. */
    uint64_t down;
    uint64_t back;
    uint64_t lost;
    uint32_t lost_count;
    uint64_t preferred; /* the one to lose, unless it lacks the role; 0: any */
    uint64_t later;     /* of `down` and `back`, those that fail `gap_ns` after the others */
    int64_t gap_ns;
    int64_t down_ns; /* for which `down` is away; 0: until the repair */
    int64_t away_ns; /* the same for `lost` */
    bool loses_unsynced;
    bool checks_loss; /* its run has the check for lost writes, even if the scenario lacks it */
    int64_t window_ns;
    /* The window may end early after this time, and this many events (sim/fault/episode_watch.h).
     */
    int64_t window_ns_min; /* 0: it may not */
    uint64_t events_min;
    int64_t unused_ns; /* the latest run has taken this from `window_ns` */
    bool is_repaired; /* all machines that are down come back after the window, ... */
    int64_t start_ns; /* ... and need this long to start */
};

/* True for an outage that lasts until a repair. Its `recovery_ns` is the mean time until then. */
static inline bool episode_is_lasting(const struct result_episode *row)
{
    return !row->is_recovered && row->recovery_ns >= 0;
}

/* The time within which an episode must recover, apart from starts and grace periods. */
static inline int64_t episode_patience_ns(const struct spec_fleet *fleet)
{
    const struct spec_episodes *asked = &fleet->episodes;
    return asked->is_window_automatic ? asked->wait_ns : asked->window_ns;
}

/* Seed of the worlds of the pilot is the same for all seeds of the campaign. The class must be
 * possible for the fleet (episode_is_possible). */
void episode_plan(const struct run_spec *spec, enum episode_stage stage, uint64_t seed,
                  const struct decompose_class *class_, uint32_t number, struct episode *episode);
bool episode_is_possible(const struct run_spec *spec, const struct decompose_class *class_);
/* The spec of its run, over the parts of `spec`, with what differs in `arena`. */
void episode_derive(const struct run_spec *spec, const struct episode *episode, struct arena *arena,
                    struct run_spec *derived);
/* Ends the loads and the failures of such a spec at its time limit, and delays the final reads. */
void episode_add_quiet_time(struct run_spec *derived, int64_t quiet_ns);
/* True for the checks that episodes keep: the invariants that must also hold during an outage, and
 * the commands that run after it. */
bool episode_evaluates(const struct run_spec *spec, const struct spec_check *check);
/* True for a command that episodes skip, because it would start before a repaired server is
 * ready. */
bool episode_needs_readiness(const struct run_spec *spec, const struct spec_check *check);
/* How long the clients are watched after the transition. With pods, a failover gets the grace
 * period of a lost machine in addition, and so does `settle` if a machine is down. */
int64_t episode_window_ns(const struct run_spec *spec, const struct decompose_class *class_);
/* The end of the window. A repair is followed by `settle`, a window, and half of the time that
 * the repair took. */
int64_t episode_end_ns(const struct run_spec *spec, const struct episode *episode);
/* True if the rules for recovery and for services apply to the end of the episode. */
bool episode_checks_return(const struct run_spec *spec, const struct episode *episode);

/* The machines of the class's group; 0: that group never fails. */
uint32_t episode_machines_of(const struct spec_fleet *fleet, const struct decompose_class *class_);
/* The sets of machines that are down after a loss, or before a return. */
struct machine_sets episode_sets_of(const struct spec_fleet *fleet,
                                    const struct decompose_class *class_);
/* True if the numbers of the class go through those sets. For DECOMPOSE_SHARD_BACK, each set has
 * one number for each of its machines, and the order is that of seed 1. */
bool episode_tries_sets(const struct spec_fleet *fleet, const struct decompose_class *class_);
/* The part of the operator's delay that episodes simulate. */
int64_t episode_operator_ns(const struct spec_episodes *asked);
/* True if the scenario has a threshold on `data-loss`. */
bool episode_has_loss_limit(const struct run_spec *spec);
/* True for the loss of one node while all are up. */
bool episode_is_first_loss(const struct spec_fleet *fleet, const struct decompose_class *class_);
/* True for the loss of one node while all are up, if another one remains. */
bool episode_is_single_loss(const struct spec_fleet *fleet, const struct decompose_class *class_);
/* For how long Kubernetes keeps sending requests to a lost machine; 0 without pods. */
int64_t episode_grace_ns(const struct run_spec *spec);
/* The longest time that a request of a load may wait. */
int64_t episode_deadline_ns(const struct run_spec *spec);
/* A run of this length, without checks, thresholds and temporary faults. */
void episode_derive_base(const struct run_spec *spec, int64_t limit_ns, struct arena *arena,
                         struct run_spec *derived);

#endif
