/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/tables/outage_review.h"

#include "analysis/check/evidence.h"
#include "analysis/check/names.h"
#include "analysis/figures/stores.h"
#include "analysis/tables/tabling.h"
#include "sim/base/order.h"
#include "sim/base/units.h"
#include "sim/spec/check_kind.h"
#include "sim/spec/outage_test.h"
#include "sim/spec/reached.h"
#include "sim/spec/verdict.h"

#include <string.h>

#define PROMPT_NS (5 * NS_PER_S) /* failures that begin this soon are due to the fault */

/* --------------------------------------------------------------------------------------- loads */

const struct outage_load *outage_hardest_hit(const struct outage_case *outage)
{
    const struct outage_load *worst = NULL;
    for (uint32_t i = 0; i < outage->spec->load_count; i++) {
        const struct outage_load *load = &outage->loads[i];
        if ((load->has_failures || load->worst.away_failed > 0) &&
            (worst == NULL || load->has_failures > worst->has_failures ||
             (load->has_failures == worst->has_failures &&
              load->worst.away_failed > worst->worst.away_failed))) {
            worst = load;
        }
    }
    return worst;
}

int64_t outage_recovery_ns(const struct outage_case *outage)
{
    const int64_t loads_ns = outage->slowest != NULL ? outage->slowest->worst.recovery_ns : -1;
    return loads_ns < 0 ? -1 : max_i64(loads_ns, outage->late_calls_ns);
}

bool outage_is_slow_restart(const struct outage_case *outage)
{
    return outage != NULL && outage->kind == OUTAGE_RESTART &&
           outage_recovery_ns(outage) > VERDICT_LONG_GRACE_NS;
}

enum outage_impact outage_impact_on(const struct outage_case *outage, uint32_t load)
{
    const struct outage_load *own = outage != NULL ? &outage->loads[load] : NULL;
    return own != NULL && own->is_measured && own->worst.recovery != RECOVERY_UNHEALTHY
               ? (enum outage_impact)own->worst.impact
               : IMPACT_NO_REQUEST;
}

/* --------------------------------------------------------------------------------------- cases */

static enum outage_data data_of(const struct check_row *row)
{
    if (row->violated + row->known > 0) {
        return strcmp(row->name, SPEC_LOST_WRITES_CHECK) == 0 ? DATA_LOST : DATA_DAMAGED;
    }
    return row->unknown > 0 || row->comparisons == 0 ? DATA_UNKNOWN : DATA_KEPT;
}

static bool checks_data(const char *check)
{
    return (checks_evidence(check) & EVIDENCE_READ_BACK) != 0;
}

static void review_checks(struct tabling *tabling, uint32_t cell, struct outage_case *outage)
{
    for (uint32_t i = 0; i < outage->spec->check_count; i++) {
        const struct spec_check *check = &outage->spec->checks[i];
        const struct check_row *row = figures_check(tabling->figures, cell, check->name);
        if (check->word == SPEC_ALWAYS && checks_data(check->name)) {
            const enum outage_data data = row != NULL ? data_of(row) : DATA_UNKNOWN;
            outage->data = data > outage->data ? data : outage->data;
        }
    }
    const struct check_row *counted = figures_check(tabling->figures, cell, SPEC_LOST_WRITES_CHECK);
    const struct outcome_writes *writes = &tabling->outcome->cells[cell].writes;
    if (outage->spec->counts_writes && writes->acknowledged > 0) {
        const enum outage_data data = counted != NULL                            ? data_of(counted)
                                      : writes->missed + writes->unconfirmed > 0 ? DATA_UNKNOWN
                                                                                 : DATA_KEPT;
        outage->data = data > outage->data ? data : outage->data;
    }
    for (uint32_t i = 0; i < outage->spec->group_count && outage->data == DATA_KEPT; i++) {
        if (stores_observation(tabling->query, cell, outage->spec->groups[i].name, REACHED_UNREAD) >
            0) {
            outage->data = DATA_UNKNOWN;
        }
    }
    for (uint32_t i = 0; i < tabling->figures->rows.count; i++) {
        const struct check_row *row = vec_at(&tabling->figures->rows, i);
        if (row->cell == cell && row->violated > 0 && !checks_data(row->name) &&
            strcmp(row->name, SPEC_OUTAGE_CHECK) != 0 &&
            outcome_withdrawn_by(tabling->outcome, cell, row->name) == NULL) {
            outage->other_failure = row->name;
        }
    }
}

/* The check does not blame the system for a program that squall made fail, or for the bug of an
 * image. */
static void find_slowest(const struct check_row *check, struct outage_case *outage)
{
    const bool is_violated =
        check != NULL && outage->withdrawn_by == NULL &&
        (check->violated > 0 || (check->known > 0 && outage->image_defect == NULL));
    for (uint32_t i = 0; i < outage->spec->load_count; i++) {
        struct outage_load *load = &outage->loads[i];
        if (load->worst.recovery >= RECOVERY_LATE
                ? !is_violated
                : load->worst.recovery == RECOVERY_IN_TIME &&
                      (outage->has_broken_service || outage->withdrawn_by != NULL)) {
            load->worst.recovery = RECOVERY_UNDECIDED;
            load->worst.recovery_ns = -1;
        }
        if (load->is_measured &&
            (outage->slowest == NULL || outage_is_slower(load, outage->slowest))) {
            outage->slowest = load;
        }
    }
    if (is_violated && outage->slowest != NULL && outage->slowest->worst.recovery < RECOVERY_LATE) {
        static const struct outage_load hidden = {
            .worst = {.recovery = RECOVERY_NEVER, .recovery_ns = -1}};
        outage->slowest = &hidden;
    }
}

/* ------------------------------------------------------------------------------------ services */

static const struct outage_case *any_case(const struct outage_service *service)
{
    uint32_t kind = 0;
    while (kind + 1 < OUTAGE_FRESH && service->cases[kind] == NULL) {
        kind++;
    }
    return service->cases[kind];
}

uint32_t outage_service_loads(const struct outage_service *service)
{
    return any_case(service)->spec->load_count;
}

enum outage_impact outage_service_impact(const struct outage_service *service, uint32_t load)
{
    const enum outage_impact killed = outage_impact_on(service->cases[OUTAGE_KILL], load);
    const enum outage_impact cut_off = outage_impact_on(service->cases[OUTAGE_PARTITION], load);
    return killed > cut_off ? killed : cut_off;
}

/* A store's client tries the other members. If some of its requests still fail, no replica has the
 * member's data. */
static enum outage_role role_of(const struct outage_service *service, const struct spec_parts *at,
                                bool is_called)
{
    enum outage_impact worst = IMPACT_NO_REQUEST;
    bool is_shard = false;
    for (uint32_t i = 0; i < outage_service_loads(service); i++) {
        const enum outage_impact impact = outage_service_impact(service, i);
        const struct spec_load *load = &at->spec->loads[i];
        worst = impact > worst ? impact : worst;
        is_shard |= impact == IMPACT_PARTIAL && load->requests == NULL &&
                    load->client.target_group == at->group &&
                    load->client.route == SPEC_ROUTE_LEADER;
    }
    const bool has_replicas = service->replicas > 1;
    switch (worst) {
    case IMPACT_NO_REQUEST:
        return ROLE_UNKNOWN;
    case IMPACT_NONE:
        return has_replicas && is_called ? ROLE_REDUNDANT : ROLE_NOT_NEEDED;
    case IMPACT_SLOWER:
    case IMPACT_FAILOVER:
        return has_replicas ? ROLE_REDUNDANT : ROLE_TOLERATED;
    case IMPACT_PARTIAL:
        return has_replicas && !is_shard ? ROLE_DEGRADED : ROLE_SINGLE_POINT;
    case IMPACT_DOWN:
        return ROLE_SINGLE_POINT;
    }
    UNREACHABLE();
}

/* True if a load that targets the service failed even before a fault. */
static bool has_unhealthy_load(const struct outage_case *outage, uint32_t group)
{
    bool is_found = false;
    for (uint32_t i = 0; i < outage->spec->load_count; i++) {
        const struct outage_load *load = &outage->loads[i];
        is_found |= load->spec->client.target_group == group && load->is_measured &&
                    load->worst.recovery == RECOVERY_UNHEALTHY;
    }
    return is_found;
}

/* True if requests began to fail long after the service had gone, and still failed after its
 * return. They may have another cause. */
static bool fails_by_itself(const struct outage_case *outage)
{
    const struct outage_load *load = outage->slowest;
    return load != NULL && load->worst.recovery >= RECOVERY_LATE &&
           load->worst.first_failure_ns > PROMPT_NS;
}

bool outage_skips_application(const struct run_spec *spec)
{
    bool has_http = false;
    bool has_writes = false;
    for (uint32_t i = 0; i < spec->load_count; i++) {
        has_http |= spec->loads[i].requests != NULL;
        has_writes |= spec->loads[i].requests != NULL && spec_load_writes(&spec->loads[i]);
    }
    return has_http && !has_writes;
}

/* Limits the conclusions to what the application's requests have shown. */
static void limit_claims(struct tabling *tabling, const struct outage_review *review,
                         struct outage_service *service, const struct spec_parts *at)
{
    const char *group = at->spec->groups[at->group].name;
    const bool has_own_load = stores_has_own_load(at->spec, at->group);
    for (uint32_t kind = 0; kind < OUTAGE_FRESH; kind++) {
        if (service->cases[kind] != NULL) {
            const uint32_t cell = (uint32_t)(service->cases[kind] - review->cases);
            service->unsaved = max_i64(
                service->unsaved, stores_observation(tabling->query, cell, group, REACHED_UNSAVED));
        }
    }
    const bool is_store =
        has_own_load || service->unsaved > 0 ||
        (service->cases[OUTAGE_POWER_LOSS] != NULL && outage_skips_application(at->spec)) ||
        stores_dependent(at->spec, at->group, tabling->arena) != NULL;
    service->is_unreached = is_store && stores_is_unreached(tabling->query, group);
    if (service->is_unreached && !has_own_load) {
        const bool is_unnoticed =
            service->role == ROLE_NOT_NEEDED || service->role == ROLE_REDUNDANT;
        service->role = is_unnoticed ? ROLE_NOT_REACHED : service->role;
        service->data = service->data == DATA_KEPT ? DATA_NOT_TESTED : service->data;
    }
    service->is_tested_alone = service->data == DATA_KEPT && has_own_load &&
                               (service->is_unreached || outage_skips_application(at->spec));
}

/* A passing check says something about a service only if the checked writes can reach it. They may
 * pass through other services if the test treats this one as a store. */
static void conclude_service(struct outage_service *service, const struct spec_parts *at)
{
    bool is_called = false;
    bool is_written = false;
    bool is_store = false;
    bool is_doubtful = false;
    for (uint32_t kind = 0; kind < OUTAGE_FRESH; kind++) {
        const struct outage_case *outage = service->cases[kind];
        if (outage != NULL) {
            service->was_unhealthy |= has_unhealthy_load(outage, at->group);
            is_called = is_called || outage->is_called[at->group];
            is_written = is_written || outage->is_written[at->group];
            is_doubtful = is_doubtful || fails_by_itself(outage);
            is_store = is_store || kind == OUTAGE_POWER_LOSS || kind == OUTAGE_RECREATE ||
                       kind == OUTAGE_DELETE;
            service->data = outage->data > service->data ? outage->data : service->data;
        }
    }
    service->role = role_of(service, at, is_called);
    if (!is_called && is_doubtful && service->role >= ROLE_DEGRADED) {
        service->role = ROLE_UNKNOWN;
    }
    if (service->was_unhealthy) {
        service->role = service->role < ROLE_DEGRADED ? ROLE_UNKNOWN : service->role;
        service->data = service->data == DATA_KEPT ? DATA_UNKNOWN : service->data;
    }
    if (service->data <= DATA_UNKNOWN && !spec_is_written(at->spec, at->part->name) &&
        !(is_store && is_written)) {
        service->data = DATA_NOT_TESTED;
    }
}

/* A member of a cluster may have its own case and the cluster's. `first` may be NULL. */
static const struct outage_case *worse_of(const struct outage_case *first,
                                          const struct outage_case *second)
{
    if (first == NULL || first->data != second->data) {
        return first != NULL && first->data > second->data ? first : second;
    }
    if ((first->other_failure != NULL) != (second->other_failure != NULL)) {
        return first->other_failure != NULL ? first : second;
    }
    return first->slowest == NULL ||
                   (second->slowest != NULL && outage_is_slower(second->slowest, first->slowest))
               ? second
               : first;
}

static struct outage_service service_of(const struct outage_review *review,
                                        const struct spec_parts *at, const char *setting,
                                        struct arena *arena)
{
    const struct spec_group *group = &at->spec->groups[at->group];
    struct outage_service service = {
        .name = *setting == '\0' ? at->part->name
                                 : arena_printf(arena, "%s (%s)", at->part->name, setting),
        .replicas = group->count - group->spare_count};
    for (uint32_t i = 0; i < review->case_count; i++) {
        const struct outage_case *outage = &review->cases[i];
        const char *name = outage->spec->outage->service;
        if (name != NULL && !outage->is_of_job && strcmp(outage->setting, setting) == 0 &&
            (strcmp(name, at->part->name) == 0 || strcmp(name, group->name) == 0)) {
            ASSERT(outage->kind < OUTAGE_FRESH);
            service.cases[outage->kind] = worse_of(service.cases[outage->kind], outage);
        }
    }
    return service;
}

/* The other axes of a sweep repeat the services. */
static void list_services(struct tabling *tabling, struct outage_review *review)
{
    struct arena *arena = tabling->arena;
    struct vec services;
    vec_init(&services, sizeof(struct outage_service), UINT32_MAX);
    for (uint32_t i = 0; i < review->case_count; i++) {
        const struct outage_case *outage = &review->cases[i];
        uint32_t first = 0;
        while (strcmp(review->cases[first].setting, outage->setting) != 0) {
            first++;
        }
        for (struct spec_parts at = {.spec = outage->spec}; first == i && spec_next_part(&at);) {
            struct outage_service service = service_of(review, &at, outage->setting, arena);
            if (any_case(&service) != NULL) {
                conclude_service(&service, &at);
                limit_claims(tabling, review, &service, &at);
                vec_append(&services, &service);
            }
        }
    }
    review->service_count = services.count;
    review->services =
        arena_memdup(arena, services.items, services.count * sizeof(struct outage_service));
    vec_release(&services);
}

static struct outage_case review_case(struct tabling *tabling, uint32_t cell)
{
    struct outage_case outage = tabling->figures->outages[cell];
    outage.loads =
        arena_memdup(tabling->arena, outage.loads, outage.spec->load_count * sizeof(*outage.loads));
    outage.withdrawn_by = outcome_withdrawn_by(tabling->outcome, cell, SPEC_OUTAGE_CHECK);
    review_checks(tabling, cell, &outage);
    find_slowest(figures_check(tabling->figures, cell, SPEC_OUTAGE_CHECK), &outage);
    const struct outage_load *load = outage.slowest;
    if (load != NULL && load->worst.recovery == RECOVERY_IN_TIME &&
        outage.last_calls_ns > load->worst.recovery_ns + VERDICT_RELAPSE_NS) {
        outage.late_calls = outage.last_calls;
        outage.late_calls_ns = outage.last_calls_ns;
    }
    return outage;
}

struct outage_review outage_review_of(struct tabling *tabling)
{
    if (tabling->figures->outages == NULL) {
        return (struct outage_review){0};
    }
    const uint32_t count = tabling->asked->cell_count;
    struct outage_case *cases = arena_alloc_array(tabling->arena, count, sizeof(*cases));
    struct outage_review review = {.cases = cases};
    for (uint32_t i = 0; i < count; i++) {
        cases[i] = review_case(tabling, i);
        review.case_count = cases[i].slowest != NULL ? count : review.case_count;
    }
    list_services(tabling, &review);
    return review;
}
