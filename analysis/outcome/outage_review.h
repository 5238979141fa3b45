/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Sums up the stored runs of an outage test by case and by service. Each figure is that of the
 * worst run. The tables and the answer are written from this review, which needs the rows of the
 * checks.
 */
#ifndef SQUALL_ANALYSIS_OUTAGE_REVIEW_H
#define SQUALL_ANALYSIS_OUTAGE_REVIEW_H

#include "analysis/recovery/load_outage.h"
#include "analysis/outcome/judging.h"
#include "sim/spec/image_defect.h"
#include "sim/spec/outage.h"

#define OUTAGE_RUNS_CHECK "process.runs"

/* In ascending order of severity. */
enum outage_data {
    DATA_NOT_TESTED,
    DATA_KEPT,
    DATA_UNKNOWN,
    DATA_DAMAGED, /* a durability check other than no-lost-acked-write failed */
    DATA_LOST,
};

enum outage_role {
    ROLE_UNKNOWN,     /* no healthy load ran while one of its nodes was away */
    ROLE_NOT_REACHED, /* it is a store, and no request has tested the need for it */
    ROLE_NOT_NEEDED,  /* no tested request depends on it */
    ROLE_TOLERATED,   /* it has one node, without which requests were slower or failed briefly */
    ROLE_REDUNDANT,   /* requests reach it, and survived the loss of one of its nodes */
    ROLE_DEGRADED,    /* it has replicas, but some requests failed while one was away */
    ROLE_SINGLE_POINT,
};

struct outage_load {
    const struct spec_load *spec;
    bool is_measured;  /* in some run */
    bool has_failures; /* in some run, during or after the fault, and more than before it */
    struct load_outage worst;
};

struct outage_case {
    const struct run_spec *spec;
    enum spec_outage_kind kind;
    bool is_of_job;
    bool has_broken_service;   /* at the end of a run, even if all requests succeeded */
    bool has_lost_redundancy;  /* a member got none of its earlier calls */
    const char *setting;       /* its label without the case: "nodes=3" or "" */
    struct outage_load *loads; /* as in the spec */
    /* To recover; NULL: no load was measured. Without a `spec`, it stands for a node or a hop. */
    const struct outage_load *slowest;
    /* The calls between programs that resumed last, if that was well after the loads; else NULL. */
    const char *late_calls;
    int64_t late_calls_ns;                   /* from the end of the faults */
    const struct image_defect *image_defect; /* that a run has met; or NULL */
    enum outage_data data;
    const char *other_failure; /* a failed check that is about neither recovery nor data; or NULL */
    bool *calls;               /* by calling and called group */
    bool *is_called;           /* by group: traffic leads to it from a load */
    bool *is_written;          /* likewise from a load that writes */
};

struct outage_service {
    const char *name; /* with the setting of its cases: "db", "db (nodes=3)" */
    uint32_t replicas;
    const struct outage_case *cases[OUTAGE_FRESH]; /* by kind; NULL: there is none */
    bool was_unhealthy;                            /* its own load failed before the fault */
    bool is_unreached;                             /* it is a store that no HTTP request reached */
    bool is_tested_alone; /* only squall's own keys were checked, although an application runs */
    int64_t unsaved;      /* REACHED_UNSAVED */
    enum outage_role role;
    enum outage_data data;
};

struct outage_review {
    struct outage_case *cases; /* one for each cell */
    uint32_t case_count;       /* 0: there is no outage test, or no load met a fault */
    struct outage_service *services;
    uint32_t service_count;
};

/* True if the cell's case found its service completed in every run. Only a run can tell a job of a
 * Compose file from a server. Such a case tests nothing, and has no row. It cannot be the only
 * case. The part `service` still reports a program that is down without having completed. */
bool outage_is_of_job(struct judging *judging, uint32_t cell);
/* The review belongs to the outcome's arena. */
struct outage_review outage_review_load(struct judging *judging);

/* True if the scenario has HTTP loads, and none of them has checked writes. */
bool outage_skips_application(const struct run_spec *spec);
/* The effect on a load. It is IMPACT_NO_REQUEST without a case, or if the load was unhealthy. */
enum outage_impact outage_impact_on(const struct outage_case *outage, uint32_t load);
/* The worse effect of the service's kill and its partition. */
enum outage_impact outage_service_impact(const struct outage_service *service, uint32_t load);
/* The number of loads in the service's cases. */
uint32_t outage_service_loads(const struct outage_service *service);
/* The load with the most failed or hung requests during the fault. One that `has_failures` goes
 * first, even if they all came later. NULL: the fault hit no load. */
const struct outage_load *outage_hardest_hit(const struct outage_case *outage);
/* True if `left` recovered more slowly. NULL stands for an undecided recovery. */
bool outage_is_slower(const struct outage_load *left, const struct outage_load *right);

/* The time until the loads and the calls between programs had recovered; -1: they did not. */
int64_t outage_recovery_ns(const struct outage_case *outage);
/* True for a short restart that clients needed far longer to recover from. `outage` may be NULL. */
bool outage_is_slow_restart(const struct outage_case *outage);

/* outage_phrases.c: words for people, in the arena. */
/* "kill", "power loss", ... */
const char *outage_kind_noun(enum spec_outage_kind kind);
/* The same, but the last case may have fixed faults instead of random ones. */
const char *outage_case_noun(const struct outage_case *outage);
/* "0.4s", "12s" */
const char *outage_seconds(struct arena *arena, int64_t ns);
/* "100% HTTP 502", "timeouts for 3.2s", "no effect" */
const char *outage_away_phrase(struct arena *arena, const struct load_outage *outage);
/* "immediate", "3.2s", "never"; `load` may be NULL. */
const char *outage_recovery_phrase(struct arena *arena, const struct outage_load *load);
/* "a, b and c" for a vector of texts, or "a, b and 3 more" for a long one. Clears the vector. */
const char *outage_list(struct arena *arena, struct vec *items);

/* Identifiers for JSON. */
const char *outage_data_word(enum outage_data data);
const char *outage_impact_word(enum outage_impact impact);
const char *outage_recovery_word(const struct outage_load *load);

#endif
