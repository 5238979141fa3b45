/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Sums up an outage test by service. Each service has several cases, such as its kill and its
 * partition, and gets the worst result among them:
 *
 *   * Its role says how the requests fared while it was away.
 *   * Its recovery counts as failed only if the recovery check failed, and no doubt withdrew that
 *     failure. Otherwise, requests that never recovered give "unknown".
 *   * Its data counts as kept only if checked writes could reach it.
 *
 * For example, all requests fail while db is killed, and recover 2 s after its return. Its power
 * loss loses a write. db is then a single point of failure, with a recovery of 2 s and lost
 * data. */
#ifndef SQUALL_ANALYSIS_OUTAGE_REVIEW_H
#define SQUALL_ANALYSIS_OUTAGE_REVIEW_H

#include "analysis/figures/outage_cases.h"
#include "analysis/recovery/load_outage.h"
#include "sim/base/arena.h"
#include "sim/base/vec.h"
#include "sim/spec/outage.h"

struct tabling;

enum outage_role {
    ROLE_UNKNOWN,     /* no healthy load ran while one of its nodes was away */
    ROLE_NOT_REACHED, /* it is a store, and no request has tested the need for it */
    ROLE_NOT_NEEDED,  /* no tested request depends on it */
    ROLE_TOLERATED,   /* it has one node, without which requests were slower or failed briefly */
    ROLE_REDUNDANT,   /* requests reach it, and survived the loss of one of its nodes */
    ROLE_DEGRADED,    /* it has replicas, but some requests failed while one was away */
    ROLE_SINGLE_POINT,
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
    const struct outage_case *cases; /* one for each cell */
    uint32_t case_count;             /* 0: there is no outage test, or no load met a fault */
    const struct outage_service *services;
    uint32_t service_count;
};

/* The review belongs to the outcome's arena. */
struct outage_review outage_review_of(struct tabling *tabling);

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
