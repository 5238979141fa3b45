/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The table of an outage test by service, and the one by case and load. */
#include "analysis/tables/outages.h"

#include "analysis/tables/outage_review.h"
#include "analysis/tables/tabling.h"
#include "sim/base/order.h"
#include "sim/base/units.h"
#include "sim/spec/check_kind.h"
#include "sim/spec/interference.h"

#include <math.h>

static union table_value seconds_of(int64_t ns)
{
    return (union table_value){.number = ns < 0 ? (double)NAN : (double)ns / NS_PER_S};
}

static union table_value share_of(int64_t part, int64_t whole)
{
    return (union table_value){.number = whole > 0 ? (double)part / (double)whole : (double)NAN};
}

/* ---------------------------------------------------------------------------------- by service */

static const struct table_column service_columns[] = {
    {COLUMN_NAME, "service", NULL, "service", 0},
    {COLUMN_COUNT, "nodes", NULL, "nodes", 0},
    {COLUMN_TEXT, "role", NULL, NULL, 0},
    {COLUMN_TEXT, "kill", NULL, NULL, 0},
    {COLUMN_TEXT, "kill_text", "while killed", "while killed", 0},
    {COLUMN_TEXT, "partition", NULL, NULL, 0},
    {COLUMN_TEXT, "partition_text", "while partitioned", "while partitioned", 0},
    {COLUMN_TEXT, NULL, "loads hit", "loads hit", 0},
    {COLUMN_TEXT, "recovery", NULL, NULL, 0},
    {COLUMN_SECONDS, "recovery_s", NULL, NULL, 0},
    {COLUMN_TEXT, "recovery_text", "recovery", "recovery", 0},
    {COLUMN_TEXT, "data", NULL, NULL, 0},
    [OUTAGES_DATA_TEXT] = {COLUMN_TEXT, "data_text", "data", "data", 0},
    {COLUMN_TEXT, "lost_in", NULL, NULL, 0},
    {COLUMN_SECONDS, "restart_recovery_s", NULL, NULL, 0},
};

static const char *const role_words[] = {[ROLE_UNKNOWN] = "unknown",
                                         [ROLE_NOT_REACHED] = "not-reached",
                                         [ROLE_NOT_NEEDED] = "not-needed",
                                         [ROLE_TOLERATED] = "tolerated",
                                         [ROLE_REDUNDANT] = "redundant",
                                         [ROLE_DEGRADED] = "degraded",
                                         [ROLE_SINGLE_POINT] = "single-point-of-failure"};

static const char *const kind_words[] = {[OUTAGE_KILL] = "kill",
                                         [OUTAGE_PARTITION] = "partition",
                                         [OUTAGE_POWER_LOSS] = "power-loss",
                                         [OUTAGE_RECREATE] = "recreate",
                                         [OUTAGE_RESTART] = "restart",
                                         [OUTAGE_FAILOVER] = "failover",
                                         [OUTAGE_DELETE] = "delete",
                                         [OUTAGE_ROLLOUT] = "rollout",
                                         [OUTAGE_DRAIN] = "drain",
                                         [OUTAGE_NODE_LOSS] = "node-loss",
                                         [OUTAGE_RESET] = "reset",
                                         [OUTAGE_FRESH] = "fresh-power-loss",
                                         [OUTAGE_RANDOM] = "random"};

/* The load that the case hit hardest. Among equals, users see the HTTP loads. NULL: no healthy load
 * sent a request. */
static const struct outage_load *hardest_hit(const struct outage_case *outage)
{
    const struct outage_load *found = NULL;
    uint32_t highest = 0;
    for (uint32_t i = 0; outage != NULL && i < outage->spec->load_count; i++) {
        const enum outage_impact impact = outage_impact_on(outage, i);
        const uint32_t rank = 2 * impact + (outage->loads[i].spec->requests != NULL ? 1 : 0);
        if (impact != IMPACT_NO_REQUEST && rank > highest) {
            found = &outage->loads[i];
            highest = rank;
        }
    }
    return found;
}

static const char *away_word(const struct outage_case *outage)
{
    const struct outage_load *load = hardest_hit(outage);
    return outage == NULL ? "not-tested"
                          : outage_impact_word(load != NULL ? (enum outage_impact)load->worst.impact
                                                            : IMPACT_NO_REQUEST);
}

static const char *away_text(struct arena *arena, const struct outage_service *service,
                             enum spec_outage_kind kind)
{
    const struct outage_load *load = hardest_hit(service->cases[kind]);
    if (load == NULL || (service->was_unhealthy && load->worst.impact == IMPACT_NONE)) {
        return service->cases[kind] == NULL ? "not tested" : "unknown";
    }
    if (service->role == ROLE_NOT_REACHED) {
        return "not reached";
    }
    return load->worst.impact == IMPACT_NONE && service->role >= ROLE_REDUNDANT &&
                   service->replicas > 1
               ? "replicas served"
               : outage_away_phrase(arena, &load->worst);
}

static const char *loads_text(struct arena *arena, const struct outage_service *service)
{
    uint32_t hit = 0;
    for (uint32_t i = 0; i < outage_service_loads(service); i++) {
        hit += outage_service_impact(service, i) > IMPACT_NONE ? 1 : 0;
    }
    return service->role == ROLE_UNKNOWN
               ? "-"
               : arena_printf(arena, "%u of %u", hit, outage_service_loads(service));
}

/* "lost (kill +1)": the result, the first of the cases `kinds` (bits), and the number of others. */
static const char *with_cases(struct arena *arena, const char *result, uint32_t kinds)
{
    const char *first = outage_kind_noun((enum spec_outage_kind)__builtin_ctz(kinds));
    const int others = __builtin_popcount(kinds) - 1;
    return others > 0 ? arena_printf(arena, "%s (%s +%d)", result, first, others)
                      : arena_printf(arena, "%s (%s)", result, first);
}

static const struct outage_load *slowest_of(const struct outage_service *service)
{
    const struct outage_case *slowest = NULL;
    for (uint32_t kind = 0; kind < OUTAGE_FRESH; kind++) {
        const struct outage_case *outage = service->cases[kind];
        if (outage != NULL &&
            (slowest == NULL || outage_is_slower(outage->slowest, slowest->slowest))) {
            slowest = outage;
        }
    }
    return slowest != NULL ? slowest->slowest : NULL;
}

/* The time until the loads and the calls between programs had recovered; -1: they did not. */
static int64_t recovery_ns_of(const struct outage_service *service)
{
    const struct outage_load *slowest = slowest_of(service);
    int64_t recovery_ns = slowest != NULL ? slowest->worst.recovery_ns : -1;
    for (uint32_t kind = 0; kind < OUTAGE_FRESH && recovery_ns >= 0; kind++) {
        if (service->cases[kind] != NULL) {
            recovery_ns = max_i64(recovery_ns, service->cases[kind]->late_calls_ns);
        }
    }
    return recovery_ns;
}

/* For a service whose loads have recovered. */
static const char *background_text(struct arena *arena, const struct outage_service *service,
                                   const struct outage_load *slowest)
{
    const int64_t recovery_ns = recovery_ns_of(service);
    for (uint32_t kind = 0; kind < OUTAGE_FRESH; kind++) {
        if (service->cases[kind] != NULL && service->cases[kind]->has_lost_redundancy) {
            return "redundancy lost";
        }
    }
    const struct outage_case *restart = service->cases[OUTAGE_RESTART];
    if (outage_is_slow_restart(restart)) {
        return arena_printf(arena, "%s (short restart: %s)", outage_seconds(arena, recovery_ns),
                            outage_seconds(arena, outage_recovery_ns(restart)));
    }
    return recovery_ns > slowest->worst.recovery_ns ? outage_seconds(arena, recovery_ns)
                                                    : outage_recovery_phrase(arena, slowest);
}

/* The doubt that has withdrawn a failed recovery of the service; NULL: there is none. */
static const char *withdrawn_by(const struct outage_service *service)
{
    for (uint32_t kind = 0; kind < OUTAGE_FRESH; kind++) {
        if (service->cases[kind] != NULL && service->cases[kind]->withdrawn_by != NULL) {
            return service->cases[kind]->withdrawn_by;
        }
    }
    return NULL;
}

/* True if squall could not follow some calls to the service, which then may not have recovered. */
static bool has_untested_calls(const struct tabling *tabling, const struct outage_service *service)
{
    const struct outcome *outcome = tabling->outcome;
    const char *entry =
        arena_printf(tabling->arena, "%s: */%s",
                     interference_row_of(INTERFERENCE_UNTESTED_CALLS)->word, service->name);
    for (uint32_t i = 0; i < outcome->claim_count; i++) {
        if (text_glob(entry, outcome->claims[i].name)) {
            return true;
        }
    }
    return false;
}

static const char *recovery_text(const struct tabling *tabling,
                                 const struct outage_service *service)
{
    struct arena *arena = tabling->arena;
    const struct outage_load *slowest = slowest_of(service);
    const char *text = outage_recovery_phrase(arena, slowest);
    if (slowest == NULL || slowest->worst.recovery < RECOVERY_LATE) {
        for (uint32_t kind = 0; kind < OUTAGE_FRESH; kind++) {
            const char *check =
                service->cases[kind] != NULL ? service->cases[kind]->other_failure : NULL;
            if (check != NULL) {
                const bool is_service = strcmp(check, SPEC_RUNS_CHECK) == 0;
                return with_cases(arena, is_service ? "a service failed" : "a check failed",
                                  1U << kind);
            }
        }
        if (withdrawn_by(service) != NULL) {
            return arena_printf(arena, "in doubt: %s", withdrawn_by(service));
        }
        const bool has_recovered = slowest != NULL && slowest->worst.recovery == RECOVERY_IN_TIME;
        if (has_recovered && recovery_ns_of(service) == 0 && has_untested_calls(tabling, service)) {
            return "not checked";
        }
        return has_recovered ? background_text(arena, service, slowest) : text;
    }
    uint32_t kinds = 0;
    for (uint32_t kind = 0; kind < OUTAGE_FRESH; kind++) {
        const struct outage_case *outage = service->cases[kind];
        if (outage != NULL && outage->slowest != NULL &&
            outage->slowest->worst.recovery == slowest->worst.recovery) {
            kinds |= 1U << kind;
        }
    }
    return slowest->worst.recovery == RECOVERY_NEVER ? with_cases(arena, text, kinds) : text;
}

static void add_service(struct tabling *tabling, const struct outage_service *service)
{
    struct arena *arena = tabling->arena;
    const struct outage_load *slowest = slowest_of(service);
    const char *data = service->data == DATA_NOT_TESTED ? "not tested"
                       : service->is_tested_alone       ? "kept (store alone)"
                                                        : outage_data_word(service->data);
    const struct outage_case *restart = service->cases[OUTAGE_RESTART];
    const char *lost_in = "";
    uint32_t kinds = 0;
    for (uint32_t kind = 0; kind < OUTAGE_FRESH; kind++) {
        if (service->cases[kind] != NULL && service->cases[kind]->data >= DATA_DAMAGED) {
            lost_in =
                arena_printf(arena, "%s%s%s", lost_in, kinds != 0 ? " " : "", kind_words[kind]);
            kinds |= 1U << kind;
        }
    }
    const union table_value values[] = {
        {.text = service->name},
        {.count = service->replicas},
        {.text = role_words[service->role]},
        {.text = away_word(service->cases[OUTAGE_KILL])},
        {.text = away_text(arena, service, OUTAGE_KILL)},
        {.text = away_word(service->cases[OUTAGE_PARTITION])},
        {.text = away_text(arena, service, OUTAGE_PARTITION)},
        {.text = loads_text(arena, service)},
        {.text = outage_recovery_word(slowest)},
        seconds_of(recovery_ns_of(service)),
        {.text = recovery_text(tabling, service)},
        {.text = outage_data_word(service->data)},
        {.text = kinds != 0 ? with_cases(arena, data, kinds) : data},
        {.text = lost_in},
        seconds_of(restart != NULL ? outage_recovery_ns(restart) : -1),
    };
    outcome_table_add(tabling->table, arena, OUTCOME_WHOLE, values, ARRAY_COUNT(values));
}

static void load_services(struct tabling *tabling)
{
    const struct outage_review review = tabling->outages;
    for (uint32_t i = 0; i < review.service_count; i++) {
        add_service(tabling, &review.services[i]);
    }
}

const struct table_schema outages_table = {
    .name = "outages",
    .text_title = "OUTAGES",
    .html_title = "Outages",
    .columns = service_columns,
    .column_count = ARRAY_COUNT(service_columns),
    .load_all = load_services,
};

/* ---------------------------------------------------------------------------- by case and load */

static const struct table_column load_columns[OUTAGE_LOAD_COLUMNS] = {
    [OUTAGE_LOAD_NAME] = {COLUMN_NAME, "load", NULL, "load", 0},
    [OUTAGE_LOAD_CASE] = {COLUMN_TEXT, "case", NULL, NULL, 0},
    [OUTAGE_LOAD_KIND] = {COLUMN_TEXT, "kind", NULL, NULL, 0},
    [OUTAGE_LOAD_BEFORE] = {COLUMN_SHARE, "success_before", "success before", "success rate before",
                            0},
    [OUTAGE_LOAD_IMPACT] = {COLUMN_TEXT, "impact", NULL, NULL, 0},
    [OUTAGE_LOAD_FAILED] = {COLUMN_SHARE, "failed", NULL, NULL, 0},
    [OUTAGE_LOAD_ERROR] = {COLUMN_TEXT, "error", NULL, NULL, 0},
    [OUTAGE_LOAD_AWAY_TEXT] = {COLUMN_TEXT, NULL, "during the fault", "during the fault", 0},
    [OUTAGE_LOAD_RECOVERY] = {COLUMN_TEXT, "recovery", NULL, NULL, 0},
    [OUTAGE_LOAD_RECOVERY_TEXT] = {COLUMN_TEXT, NULL, "recovery", "recovery", 0},
    [OUTAGE_LOAD_AWAY_S] = {COLUMN_SECONDS, "away_s", NULL, NULL, 0},
    [OUTAGE_LOAD_SLOWEST_S] = {COLUMN_SECONDS, "slowest_s", NULL, NULL, 0},
    [OUTAGE_LOAD_FIRST_FAILURE_S] = {COLUMN_SECONDS, "first_failure_s", NULL, NULL, 0},
    [OUTAGE_LOAD_FAILOVER_S] = {COLUMN_SECONDS, "failover_s", NULL, NULL, 0},
    [OUTAGE_LOAD_RECOVERY_S] = {COLUMN_SECONDS, "recovery_s", NULL, NULL, 0},
    [OUTAGE_LOAD_OBSERVED_S] = {COLUMN_SECONDS, "observed_s", NULL, NULL, 0},
    [OUTAGE_LOAD_DATA] = {COLUMN_TEXT, "data", NULL, NULL, 0},
};

static void add_load(struct tabling *tabling, uint32_t cell, const struct outage_case *outage,
                     const struct outage_load *load)
{
    struct arena *arena = tabling->arena;
    const struct load_outage *worst = &load->worst;
    const bool has_error = worst->away_failed > 0 || worst->first_failure_ns >= 0;
    const union table_value values[OUTAGE_LOAD_COLUMNS] = {
        [OUTAGE_LOAD_NAME] = {.text = load->spec->name},
        [OUTAGE_LOAD_CASE] = {.text = outage->spec->outage->name},
        [OUTAGE_LOAD_KIND] = {.text = kind_words[outage->kind]},
        [OUTAGE_LOAD_BEFORE] = share_of(worst->before - worst->before_failed, worst->before),
        [OUTAGE_LOAD_IMPACT] = {.text = outage_impact_word(
                                    outage_impact_on(outage, (uint32_t)(load - outage->loads)))},
        [OUTAGE_LOAD_FAILED] = share_of(worst->away_failed, worst->away),
        [OUTAGE_LOAD_ERROR] = {.text = has_error ? outage_error_name(worst->error) : ""},
        [OUTAGE_LOAD_AWAY_TEXT] = {.text = outage_away_phrase(arena, worst)},
        [OUTAGE_LOAD_RECOVERY] = {.text = outage_recovery_word(load)},
        [OUTAGE_LOAD_RECOVERY_TEXT] = {.text = outage_recovery_phrase(arena, load)},
        [OUTAGE_LOAD_AWAY_S] = seconds_of(worst->away_ns),
        [OUTAGE_LOAD_SLOWEST_S] = seconds_of(worst->slowest_ns),
        [OUTAGE_LOAD_FIRST_FAILURE_S] = seconds_of(worst->first_failure_ns),
        [OUTAGE_LOAD_FAILOVER_S] = seconds_of(worst->failover_ns),
        [OUTAGE_LOAD_RECOVERY_S] = seconds_of(worst->recovery_ns),
        [OUTAGE_LOAD_OBSERVED_S] = seconds_of(worst->observed_ns),
        [OUTAGE_LOAD_DATA] = {.text = outage_data_word(outage->data)},
    };
    outcome_table_add(tabling->table, arena, cell, values, ARRAY_COUNT(values));
}

static void load_loads(struct tabling *tabling)
{
    const struct outage_review review = tabling->outages;
    for (uint32_t i = 0; i < review.case_count; i++) {
        const struct outage_case *outage = &review.cases[i];
        for (uint32_t k = 0; k < outage->spec->load_count; k++) {
            if (outage->loads[k].is_measured) {
                add_load(tabling, i, outage, &outage->loads[k]);
            }
        }
    }
}

const struct table_schema outage_loads_table = {
    .name = "outage_loads",
    .text_title = "OUTAGES BY LOAD",
    .html_title = "Outages by load",
    .columns = load_columns,
    .column_count = ARRAY_COUNT(load_columns),
    .load_all = load_loads,
};
