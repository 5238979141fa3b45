/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The availability estimates of an outcome, as every format shows them: downtime per year, its
 * causes, and the gain over the next smaller replica count. Times are seconds per year. */
#ifndef SQUALL_ANALYSIS_DOWNTIME_H
#define SQUALL_ANALYSIS_DOWNTIME_H

#include "analysis/fleet/causes.h"
#include "analysis/fleet/data_loss.h"
#include "analysis/fleet/precision.h"
#include "analysis/fleet/savings.h"
#include "analysis/outcome/outcome.h"

struct downtime_cause {
    enum cause_kind kind;
    const char *group; /* "zone"; as in struct cause */
    const char *title; /* "zone outages" */
    double share;
    double seconds;
};

/* One service in one cell. */
struct outcome_downtime {
    uint32_t cell;
    const char *service;
    /* The sweep's values apart from the replica count, "crews=1"; "": the sweep has no others */
    const char *variant;
    uint32_t replicas;
    double confidence;
    /* A placement: `estimate.unavailability` is the probability of data loss, and the members after
     * it are unset. */
    bool is_loss;
    const struct estimate_sums *sums;
    struct estimate estimate;
    struct outcome_range seconds; /* never negative */
    struct downtime_cause *causes;
    uint32_t cause_count;   /* 0: `cause_note` gives the reason */
    const char *cause_note; /* a sentence on the origin or absence of the causes; "": none */
    const char *advice;     /* a sentence; "": none */
    /* If the interval of a decomposition is wider than the scenario wants: sentences on how to
     * narrow it, and their figures. "": there is no such advice. */
    const char *precision_note;
    struct precision_advice precision;
    /* The same service and variant with the next smaller replica count; NULL: there is none */
    const struct outcome_downtime *fewer;
    /* Its downtime minus this one's. NaN: one of the two has only a bound. */
    struct outcome_range gain;
    struct data_loss lost_data;
    const double *extras;        /* by enum episode_extra; NULL: it has no episodes */
                                 /* error_budget.c sets the rest. */
    struct outcome_range failed; /* the time that the failed requests amount to; NaN: unknown */
    const char *partial; /* a clause on why that is not the downtime; "": it is about the same */
    double miss_chance;  /* of the objective; NaN: unknown */
    const struct saving *savings; /* the largest first */
    uint32_t saving_count;
};

/* The cause with the largest share; NULL: there are no causes. */
const struct downtime_cause *downtime_largest_cause(const struct outcome_downtime *row);
/* The row's cause with this title; NULL: it has none. */
const struct downtime_cause *downtime_find_cause(const struct outcome_downtime *row,
                                                 const char *title);
/* The distinct titles of all causes, in the arena. */
const char **downtime_cause_titles(const struct outcome *outcome, struct arena *arena,
                                   uint32_t *count);
/* The distinct `cause_note` and `advice` sentences of all rows, in the arena. */
const char **downtime_notes(const struct outcome *outcome, struct arena *arena, uint32_t *count);

/* True if a setting may vary with the replica count without changing the system: it sets the count,
 * names the service, or only evaluates the result. */
bool downtime_follows_count(const char *set);
/* True if an outage was not observed to its end, so that the downtime may be much longer. */
bool downtime_is_lower_bound(const struct outcome_downtime *row);
/* The service's downtime with instant failover; NaN: the fleet has no exact model. */
double downtime_ideal_s(struct spec_fleet fleet, struct spec_service service);
/* The mean length of the outage after the leader fails; NaN: it was not measured. */
double downtime_failover_s(const struct outcome *outcome, const struct outcome_downtime *row);
/* The downtime of `from` minus that of `to`. Neither may be a bound. */
struct outcome_range downtime_difference(const struct outcome_downtime *from,
                                         const struct outcome_downtime *to);
/* True if the estimate assumes that this group of servers never fails. */
bool downtime_is_spared(const struct run_spec *spec, uint32_t group);
/* The server groups that never fail in an estimate, as "'a' and 'b'"; "": there are none. */
const char *downtime_spared_groups(struct arena *arena, const struct run_spec *spec);

/* Texts that all formats share. They are allocated in the arena. */
/* "2.5 minutes" */
const char *downtime_words(struct arena *arena, double seconds);
/* "2.5 min" */
const char *downtime_brief(struct arena *arena, double seconds);
/* "1.4 min (57%)" */
const char *downtime_cause_text(struct arena *arena, const struct downtime_cause *cause);
/* "4.9 minutes less" for a gain, "2.6 hours more" for a negative one. */
const char *downtime_change_text(struct arena *arena, double gain_s);
/* "3.6 minutes less to 5.2 minutes less"; "": the gain is unknown, or its rounded ends are equal.
 */
const char *downtime_gain_interval(struct arena *arena, const struct outcome_downtime *row);
/* "99.99852%", or "20.0 nines" where a percentage would be too long. */
const char *downtime_availability_text(struct arena *arena, double unavailability);
/* "3.1 min to 3.6 min", the interval of downtime_sampled; one figure if both ends have it. */
const char *downtime_observed_text(struct arena *arena, const struct outcome_downtime *row);
/* The estimate in seconds per year. */
struct outcome_range downtime_seconds(const struct estimate *estimate);
/* `seconds`, with an interval for the observed variation alone. Outages that no episode has shown
 * would otherwise hide every difference between two campaigns. */
struct outcome_range downtime_sampled(const struct outcome_downtime *row);

/* "4.5%", "none seen" or "not measured" */
const char *downtime_loss_text(struct arena *arena, const struct data_loss *loss);
/* What the episodes rule out: "a chance above 22% per year" or "more than 7.2 losses per year" */
const char *downtime_loss_bound(struct arena *arena, const struct data_loss *loss);
/* True if reads and writes both occur, and that figure of theirs differs much. */
bool downtime_differs_by_access(const struct outcome_downtime *row, enum episode_extra figure);

#endif
