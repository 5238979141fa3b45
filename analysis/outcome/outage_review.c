/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/outcome/outage_review.h"

#include "analysis/check/evidence.h"
#include "analysis/check/names.h"
#include "analysis/doubt/stores.h"
#include "analysis/measure/goodput_recovery.h"
#include "analysis/outcome/label.h"
#include "analysis/recovery/call_notes.h"
#include "sim/base/order.h"
#include "sim/base/units.h"
#include "sim/spec/outage_test.h"
#include "sim/spec/reached.h"
#include "sim/spec/verdict.h"

#define PROMPT_NS (5 * NS_PER_S) /* failures that begin this soon are due to the fault */

#define LOST_WRITES "no-lost-acked-write"

/* --------------------------------------------------------------------------------------- loads */

struct reading {
    struct outage_case *cases;
    struct outage_load *load; /* whose run is being read; NULL: none */
    int64_t run_id;
    struct load_outage run;
};

static bool recovers_later(const struct load_outage *left, const struct load_outage *right)
{
    return left->recovery != right->recovery ? left->recovery > right->recovery
                                             : left->recovery_ns > right->recovery_ns;
}

static bool suffers_more(const struct load_outage *left, const struct load_outage *right)
{
    if (left->impact != right->impact) {
        return left->impact > right->impact;
    }
    if (left->impact == IMPACT_FAILOVER) {
        return left->failover_ns > right->failover_ns;
    }
    return left->impact <= IMPACT_SLOWER
               ? left->slowest_ns > right->slowest_ns
               : left->away_failed * right->away > right->away_failed * left->away;
}

/* A rollout or drain can end before its failures begin, so those after the fault count too. */
static bool has_failures(const struct load_outage *run)
{
    return run->recovery != RECOVERY_UNHEALTHY &&
           (run->before_failed == 0 ? run->error != OUTAGE_ERROR_WAITED
                                    : run->first_failure_ns >= 0);
}

static void end_run(struct reading *reading)
{
    struct outage_load *load = reading->load;
    if (load == NULL) {
        return;
    }
    const struct load_outage *run = &reading->run;
    const struct load_outage slower =
        !load->is_measured || recovers_later(run, &load->worst) ? *run : load->worst;
    if (!load->is_measured || suffers_more(run, &load->worst)) {
        load->worst = *run;
    }
    load->worst.recovery = slower.recovery;
    load->worst.recovery_ns = slower.recovery_ns;
    load->worst.observed_ns = slower.observed_ns;
    load->worst.before = slower.before;
    load->worst.before_failed = slower.before_failed;
    load->has_failures |= has_failures(run);
    load->is_measured = true;
}

/* cell, run, load, member, value */
static void take_metric(struct reading *reading, const struct judging_rows *row)
{
    const struct outage_case *outage = &reading->cases[row->cell];
    struct outage_load *load = NULL;
    for (uint32_t i = 0; i < outage->spec->load_count; i++) {
        const bool is_named = strcmp(outage->spec->loads[i].name, row->values[2].text) == 0;
        load = is_named ? &outage->loads[i] : load;
    }
    if (load != reading->load || row->values[1].integer != reading->run_id) {
        end_run(reading);
        *reading = (struct reading){reading->cases, load, row->values[1].integer, {0}};
    }
#define MEMBER(name)                                                                               \
    if (strcmp(row->values[3].text, OUTAGE_METRIC_PREFIX #name) == 0) {                            \
        reading->run.name = row->values[4].integer;                                                \
    }
    LOAD_OUTAGE_MEMBERS(MEMBER)
#undef MEMBER
}

/* Like the check, this leaves out a run whose random faults ended too late, if another passed. */
static void load_metrics(struct judging *judging, struct outage_case *cases)
{
    struct reading reading = {.cases = cases};
    struct judging_rows row = judging_select(
        judging, OUTCOME_WHOLE,
        "SELECT r.cell_id, r.run_id, substr(m.name, instr(m.name, ':') + 1), "
        "substr(m.name, 1, instr(m.name, ':') - 1), m.value FROM run r CROSS JOIN metric m "
        "ON m.run_id=r.run_id AND m.name GLOB '" OUTAGE_METRIC_PREFIX "*:*' "
        "WHERE NOT (r.verdict='unknown' AND EXISTS (SELECT 1 FROM metric l WHERE "
        "l.run_id=r.run_id AND l.name='" GOODPUT_RECOVERY_METRIC_LATE "') AND EXISTS "
        "(SELECT 1 FROM run o WHERE o.cell_id=r.cell_id AND o.verdict='pass')) "
        "ORDER BY 1, r.seed, 3");
    while (judging_next(&row)) {
        take_metric(&reading, &row);
    }
    end_run(&reading);
}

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

bool outage_is_slower(const struct outage_load *left, const struct outage_load *right)
{
    static const struct load_outage undecided = {.recovery = RECOVERY_UNDECIDED, .recovery_ns = -1};
    return recovers_later(left != NULL ? &left->worst : &undecided,
                          right != NULL ? &right->worst : &undecided);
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

/* ------------------------------------------------------------------------------------- traffic */

/* cell, caller, callee */
static void take_call(struct outage_case *cases, const struct judging_rows *row)
{
    const struct outage_case *outage = &cases[row->cell];
    const size_t count = outage->spec->group_count;
    const size_t caller = spec_group_of_service(outage->spec, row->values[1].text);
    const size_t callee = spec_group_of_service(outage->spec, row->values[2].text);
    if (caller < count && callee < count) {
        outage->calls[(caller * count) + callee] = true;
    }
}

/* Marks the groups that the marked ones call, directly or through others. */
static void follow_calls(const struct outage_case *outage, bool *is_marked)
{
    const size_t count = outage->spec->group_count;
    for (bool has_grown = true; has_grown;) {
        has_grown = false;
        for (size_t i = 0; i < count * count; i++) {
            if (outage->calls[i] && is_marked[i / count] && !is_marked[i % count]) {
                is_marked[i % count] = true;
                has_grown = true;
            }
        }
    }
}

static void follow_loads(const struct outage_case *outage)
{
    for (uint32_t i = 0; i < outage->spec->load_count; i++) {
        const struct spec_load *load = &outage->spec->loads[i];
        outage->is_called[load->client.target_group] = true;
        outage->is_written[load->client.target_group] |= spec_load_writes(load);
    }
    follow_calls(outage, outage->is_called);
    follow_calls(outage, outage->is_written);
}

/* --------------------------------------------------------------------------------------- cases */

bool outage_is_of_job(struct judging *judging, uint32_t cell)
{
    const struct run_spec *spec = judging->asked->cells[cell].spec;
    const struct spec_group *group = spec->outage != NULL && spec->outage->service != NULL
                                         ? spec_find_part(spec, spec->outage->service)
                                         : NULL;
    if (group != NULL && !group->host.restart.is_always && judging->asked->cell_count > 1) {
        return judging_sum(judging_select(
                   judging, cell,
                   "SELECT coalesce(min(e.reach=%d AND EXISTS (SELECT 1 FROM probe p WHERE "
                   "p.cell_id=r.cell_id AND p.name='process.completed' AND p.hits>0)), 0) FROM "
                   "run r CROSS JOIN fault_effect e USING(run_id) WHERE r.cell_id=?1",
                   FAULT_NO_NODE)) > 0;
    }
    return false;
}

static const char *setting_of(struct arena *arena, const char *name)
{
    const char *setting = "";
    for (const char *at = name; *at != '\0'; at = label_next(at)) {
        if (strncmp(at, "outage=", strlen("outage=")) != 0) {
            setting = arena_printf(arena, "%s%s%.*s", setting, *setting != '\0' ? " " : "",
                                   (int)label_setting_length(at), at);
        }
    }
    return setting;
}

static enum outage_data data_of(const struct check_row *row)
{
    if (row->violated + row->known > 0) {
        return strcmp(row->name, LOST_WRITES) == 0 ? DATA_LOST : DATA_DAMAGED;
    }
    return row->unknown > 0 || row->comparisons == 0 ? DATA_UNKNOWN : DATA_KEPT;
}

static bool checks_data(const char *check)
{
    return (checks_evidence(check) & EVIDENCE_READ_BACK) != 0;
}

static void review_checks(struct judging *judging, uint32_t cell, struct outage_case *outage)
{
    for (uint32_t i = 0; i < outage->spec->check_count; i++) {
        const struct spec_check *check = &outage->spec->checks[i];
        const struct check_row *row = judging_find_row(judging, cell, check->name);
        if (check->word == SPEC_ALWAYS && checks_data(check->name)) {
            const enum outage_data data = row != NULL ? data_of(row) : DATA_UNKNOWN;
            outage->data = data > outage->data ? data : outage->data;
        }
    }
    for (uint32_t i = 0; i < outage->spec->group_count && outage->data == DATA_KEPT; i++) {
        if (stores_observation(judging, cell, outage->spec->groups[i].name, REACHED_UNREAD) > 0) {
            outage->data = DATA_UNKNOWN;
        }
    }
    for (uint32_t i = 0; i < judging->rows.count; i++) {
        const struct check_row *row = vec_at(&judging->rows, i);
        if (row->cell == cell && row->violated > 0 && !checks_data(row->name) &&
            strcmp(row->name, SPEC_OUTAGE_CHECK) != 0) {
            outage->other_failure = row->name;
        }
    }
}

/* cell, group, the number of cells in which the group is broken. A service that is broken in every
 * case says nothing about the outages of others. */
static void take_broken(struct judging *judging, struct outage_case *cases,
                        const struct judging_rows *row)
{
    struct outage_case *outage = &cases[row->cell];
    const char *service = outage->spec->outage->service;
    outage->has_broken_service |= service == NULL || strcmp(service, row->values[1].text) == 0 ||
                                  judging->asked->cell_count == 1 ||
                                  row->values[2].integer < judging->asked->cell_count;
}

/* The check does not blame the system for a program that squall made fail, or for the bug of an
 * image. */
static void find_slowest(const struct check_row *check, struct outage_case *outage)
{
    const bool is_violated = check != NULL && (check->violated > 0 ||
                                               (check->known > 0 && outage->image_defect == NULL));
    for (uint32_t i = 0; i < outage->spec->load_count; i++) {
        struct outage_load *load = &outage->loads[i];
        if (load->worst.recovery >= RECOVERY_LATE
                ? !is_violated
                : load->worst.recovery == RECOVERY_IN_TIME && outage->has_broken_service) {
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

static void review_background(struct judging *judging, uint32_t cell, struct outage_case *outage)
{
    struct judging_rows row = judging_select(judging, cell,
                                             "SELECT m.name, CAST(m.value AS INTEGER) FROM run r "
                                             "CROSS JOIN metric m USING(run_id) WHERE "
                                             "r.cell_id=?1 AND m.name GLOB '" CALL_METRIC_RESUMED
                                             "*' ORDER BY 2 DESC, 1 LIMIT 1");
    while (judging_next(&row)) {
        const struct outage_load *load = outage->slowest;
        if (load != NULL && load->worst.recovery == RECOVERY_IN_TIME &&
            row.values[1].integer > load->worst.recovery_ns + VERDICT_RELAPSE_NS) {
            outage->late_calls =
                judging_text(judging, row.values[0].text + strlen(CALL_METRIC_RESUMED));
            outage->late_calls_ns = row.values[1].integer;
        }
    }
    outage->has_lost_redundancy =
        judging_sum(judging_select(judging, cell,
                                   "SELECT count(*) FROM run r CROSS JOIN note n USING(run_id) "
                                   "WHERE r.cell_id=?1 AND n.kind='lost-redundancy'")) > 0;
}

static void load_image_defects(struct judging *judging, struct outage_case *cases)
{
    struct judging_rows row = judging_select(
        judging, OUTCOME_WHOLE, "SELECT cell_id, name FROM probe WHERE hits>0 ORDER BY 1, 2");
    while (judging_next(&row)) {
        struct outage_case *outage = &cases[row.cell];
        if (outage->image_defect == NULL) {
            outage->image_defect = image_defect_accepted(outage->spec, row.values[1].text);
        }
    }
}

static struct outage_case *load_cases(struct judging *judging)
{
    struct arena *arena = &judging->outcome->arena;
    const uint32_t count = judging->asked->cell_count;
    struct outage_case *cases = arena_alloc_array(arena, count, sizeof(*cases));
    for (uint32_t cell = 0; cell < count; cell++) {
        const struct run_spec *spec = judging->asked->cells[cell].spec;
        const size_t groups = spec->group_count;
        cases[cell] = (struct outage_case){
            .spec = spec,
            .kind = spec->outage->kind,
            .is_of_job = outage_is_of_job(judging, cell),
            .setting = setting_of(arena, judging->outcome->cells[cell].name),
            .loads = arena_alloc_array(arena, spec->load_count + 1, sizeof(struct outage_load)),
            .calls = arena_alloc_array(arena, groups * groups, sizeof(bool)),
            .is_called = arena_alloc_array(arena, groups, sizeof(bool)),
            .is_written = arena_alloc_array(arena, groups, sizeof(bool))};
        for (uint32_t i = 0; i < spec->load_count; i++) {
            cases[cell].loads[i].spec = &spec->loads[i];
        }
    }
    load_metrics(judging, cases);
    load_image_defects(judging, cases);
    struct judging_rows row = judging_select(
        judging, OUTCOME_WHOLE,
        "SELECT cell_id, caller, callee FROM call_count WHERE sent>0 AND NOT is_load UNION "
        "SELECT r.cell_id, h.caller, h.callee FROM run r CROSS JOIN hop h USING(run_id) "
        "WHERE h.bytes_sent>0 AND NOT h.is_load");
    while (judging_next(&row)) {
        take_call(cases, &row);
    }
    row = judging_select(
        judging, OUTCOME_WHOLE,
        "SELECT cell_id, subject, count(*) OVER (PARTITION BY subject) FROM (SELECT DISTINCT "
        "r.cell_id, n.subject FROM run r CROSS JOIN note n USING(run_id) "
        "WHERE n.kind='untested-service')");
    while (judging_next(&row)) {
        take_broken(judging, cases, &row);
    }
    for (uint32_t cell = 0; cell < count; cell++) {
        follow_loads(&cases[cell]);
        review_checks(judging, cell, &cases[cell]);
        find_slowest(judging_find_row(judging, cell, SPEC_OUTAGE_CHECK), &cases[cell]);
        review_background(judging, cell, &cases[cell]);
    }
    return cases;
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
static void limit_claims(struct judging *judging, const struct outage_review *review,
                         struct outage_service *service, const struct spec_parts *at)
{
    const char *group = at->spec->groups[at->group].name;
    const bool has_own_load = stores_has_own_load(at->spec, at->group);
    for (uint32_t kind = 0; kind < OUTAGE_FRESH; kind++) {
        if (service->cases[kind] != NULL) {
            const uint32_t cell = (uint32_t)(service->cases[kind] - review->cases);
            service->unsaved = max_i64(service->unsaved,
                                       stores_observation(judging, cell, group, REACHED_UNSAVED));
        }
    }
    const bool is_store =
        has_own_load || service->unsaved > 0 ||
        (service->cases[OUTAGE_POWER_LOSS] != NULL && outage_skips_application(at->spec)) ||
        stores_dependent(at->spec, at->group, &judging->outcome->arena) != NULL;
    service->is_unreached = is_store && stores_is_unreached(judging, group);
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
static void list_services(struct judging *judging, struct outage_review *review)
{
    struct arena *arena = &judging->outcome->arena;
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
                limit_claims(judging, review, &service, &at);
                vec_append(&services, &service);
            }
        }
    }
    review->service_count = services.count;
    review->services =
        arena_memdup(arena, services.items, services.count * sizeof(struct outage_service));
    vec_release(&services);
}

struct outage_review outage_review_load(struct judging *judging)
{
    struct outage_review review = {0};
    for (uint32_t i = 0; i < judging->asked->cell_count; i++) {
        if (judging->asked->cells[i].spec->outage == NULL) {
            return review;
        }
    }
    review.cases = load_cases(judging);
    for (uint32_t i = 0; i < judging->asked->cell_count; i++) {
        review.case_count =
            review.cases[i].slowest != NULL ? judging->asked->cell_count : review.case_count;
    }
    list_services(judging, &review);
    return review;
}
