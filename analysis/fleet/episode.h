/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Episode: seconds of the real system of a scenario around one transition of its fleet. The
 * machines are the nodes of the class's group. All boot and warm up; those that are down already
 * before the transition lose their power at the end of the warm-up, at random; after `settle`, at a
 * random phase, the transition comes; the clients are watched for `window`. An episode is a derived
 * run_spec like any other, with a seed and streams of its own, so it has a digest and can be had
 * again by (class, number, seed).
 *
 * The outage is the time that clients saw the service down (client_view.h), from as long
 * before the transition as an operation may wait to the end of the window, minus what of that the
 * missing quorum explains. Recovered: the last quarter of the window is not shown to violate
 * `availability.up`. Where it was not answered shortly before the transition either, the
 * system had not settled, and the episode tells nothing of the transition.
 *
 * The faults of the scenario are a test of their own and no part of an episode, which would meet
 * them in the middle; but for those that are there from the warm-up on and never end: these are the
 * world that the fleet lives in. */
#ifndef SQUALL_ANALYSIS_EPISODE_H
#define SQUALL_ANALYSIS_EPISODE_H

#include "analysis/fleet/decompose.h"
#include "analysis/measure/client_view.h"
#include "analysis/run/result.h"
#include "sim/base/arena.h"
#include "sim/spec/run.h"

/* Check that an episode violates that did not recover. */
#define EPISODE_CHECK "metastable-candidate"
/* The check that it violates instead if a repair ends its outage (sim/worker/episode_run.h). */
#define EPISODE_CHECK_LASTING "outage-until-repair"
/* A figure of uncharged CPU time: the seconds per year in which it would overload a group. */
#define EPISODE_FIGURE_OVERLOAD "overload_s"
/* This many episodes of a class test a quorum or a role. */
#define EPISODE_PROBES 2
/* Up to this many machines, programs have episodes for each number of running ones. */
#define EPISODE_SMALL_FLEET 5
/* The names of the faults that an episode adds. */
#define EPISODE_FAULT_PREFIX "episode."
#define EPISODE_FAULT_PLANNED EPISODE_FAULT_PREFIX "planned"
#define EPISODE_FAULT_BACK   EPISODE_FAULT_PREFIX "back"

/* Stages have different episodes: those of the pilot decide how many of the others there are. */
enum episode_stage { EPISODE_PILOT, EPISODE_MAIN };

struct episode_id {
    enum episode_stage stage;
    uint64_t seed; /* of the campaign */
    struct decompose_class class_;
    uint32_t number;
};
uint64_t episode_key(const struct episode_id *id);

struct episode {
    struct decompose_class class_;
    uint32_t number;
    uint64_t seed; /* of the world */
    int64_t at_ns; /* the transition, if somebody can be struck then */
    /* Masks of machines, which are the nodes of the group: down before and after; back at the
     * transition; of whom some are lost. */
    uint64_t down;
    uint64_t back;
    uint64_t lost;
    uint32_t lost_count;
    uint64_t preferred; /* the one to lose, unless it lacks the role; 0: any */
    int64_t window_ns;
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
bool episode_is_planned_active(const struct run_result *run, int64_t at_ns);

/* Whether requests meet `availability.up`. It is unclear if chance can explain that they do not. */
enum episode_service { EPISODE_UP, EPISODE_UNCLEAR, EPISODE_DOWN };
enum episode_service episode_service_of(const struct run_spec *spec, struct client_span span);
/* If a light load starts no request in that time, the previous request decides, unless that is
 * older than three such spans. */
enum episode_service episode_service_in(const struct run_spec *spec, const struct client_view *view,
                                        int64_t from_ns, int64_t until_ns);
/* The start of the requests that show the outage best. That is the second half of the window if
 * requests still fail there, and else the time from which the transition can affect a request. */
int64_t episode_evidence_from_ns(const struct run_spec *spec, const struct episode *episode,
                                 const struct client_view *view);
/* False if the failover for the nodes that were down may have lasted until the transition. */
bool episode_was_calm(const struct run_spec *spec, const struct episode *episode,
                      const struct client_view *view);
/* The range of `outage_ns` in the episodes of a class. */
struct episode_limits {
    int64_t outage_ns_min;
    int64_t outage_ns_max;
};
struct episode_limits episode_limits_of(const struct run_spec *spec,
                                        const struct decompose_class *class_);
/* From the result of its run and the operations of the world. */
void episode_judge(const struct run_spec *spec, const struct episode *episode,
                   const struct run_result *run, const struct client_view *view,
                   struct result_episode *row);
void episode_add(struct decompose_sums *sums, const struct result_episode *row);

/* The run that checks a decomposition: machines fail and come back by accelerated clocks. It ends
 * with the first cycle of the fleet, from all machines up to all machines up, that is over after
 * the `duration` that is asked for. (A run that ends at an instant fixed beforehand leaves the
 * cycle in progress out, which is longer than others, and so finds too few or too many outages
 * however many seeds there are: for one machine, and ten cycles in a run, 6 % too many.) If that is
 * not before EPISODE_VALIDATION_MAX times the duration, it ends with the last cycle before all the
 * same. `seed` of the world is episode_validation_seed. */
#define EPISODE_VALIDATION_MAX 4
uint64_t episode_validation_seed(uint64_t seed);
void episode_validation_derive(const struct run_spec *spec, uint64_t seed, struct arena *arena,
                               struct run_spec *derived);
/* A set of running machines that lastingly violates `availability.up` is down as a whole, so all
 * requests to it become failures. `rows` tell how long the effects of a transition take. */
void episode_validation_mark(const struct run_spec *derived, uint64_t seed, const struct vec *rows,
                             struct client_view *view);
/* What the clients saw of it, a cycle being one observation: fills `crude`. The first cycle is left
 * out, for it begins with a boot and not with a machine that comes back. When the run ends is
 * decided by the cycles so far alone, so the sums over cycles of time down and of time are right in
 * expectation (Wald's equation; exactly so where cycles are independent, that is with exponential
 * laws), and their ratio over many seeds is.
 *
 * `controlled` gets the same with the time without a quorum, which is known of every cycle,
 * replaced by its expectation, the share `down` of the cycle: a control variate whose mean is known
 * and whose coefficient is 1 and not fitted, so it adds no error of its own as long as `down` is
 * right. The luck of few long repairs is gone from it, what the code made of them is not. For the
 * same reason it says nothing about `down`, which the decomposition has as well: that is for the
 * plain one. */
void episode_validation_judge(const struct run_spec *derived, uint64_t seed, double down,
                              const struct client_view *view, struct estimate_sums *crude,
                              struct estimate_sums *controlled);
/* The same fleet by itself, without the code: adds (time without a quorum, time) of so many cycles,
 * or of those in EPISODE_VALIDATION_EVENTS events. */
#define EPISODE_VALIDATION_EVENTS 1000000
void episode_validation_fleet(const struct spec_fleet *fast, uint64_t seed, uint32_t cycles,
                              struct estimate_sums *sums);

#endif
