/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The sentences below the table of an outage test. They name the services of each role, and give
 * the results of the cases that concern the whole system. */
#include "analysis/results/facts.h"
#include "analysis/tables/outage_review.h"
#include "analysis/tables/outages.h"
#include "analysis/tables/tabling.h"
#include "sim/base/order.h"
#include "sim/spec/interference.h"
#include "sim/spec/outage_test.h"
#include "sim/spec/verdict.h"

#include <inttypes.h>

static const struct table_column columns[] = {
    [OUTAGE_NOTE_TOPIC] = {COLUMN_NAME, "topic", NULL, NULL, 0},
    [OUTAGE_NOTE_TEXT] = {COLUMN_TEXT, "text", NULL, NULL, 0},
};

static void add_note(struct tabling *tabling, const char *topic, const char *text)
{
    struct arena *arena = tabling->arena;
    const union table_value values[] = {{.text = topic}, {.text = arena_one_line(arena, text)}};
    outcome_table_add(tabling->table, arena, OUTCOME_WHOLE, values, ARRAY_COUNT(values));
}

/* True if the load failed mostly by guessed checks while the service was away. */
static bool only_changes_page(const struct outage_service *service, uint32_t load)
{
    bool is_found = true;
    for (uint32_t kind = OUTAGE_KILL; kind <= OUTAGE_PARTITION; kind++) {
        const struct outage_case *outage = service->cases[kind];
        is_found &= outage == NULL || outage_impact_on(outage, load) < IMPACT_PARTIAL ||
                    outage->loads[load].worst.error == SPEC_HTTP_CHANGED_CONTENT;
    }
    return is_found;
}

/* "db (the loads site and rows)". Users notice only the HTTP loads, if there are any. */
static const char *with_loads(struct arena *arena, const struct outage_service *service)
{
    const struct outage_case *outage =
        service->cases[service->cases[OUTAGE_KILL] != NULL ? OUTAGE_KILL : OUTAGE_PARTITION];
    bool is_guess = true;
    bool has_http = false;
    enum outage_impact on_http = IMPACT_NO_REQUEST;
    struct vec names;
    vec_init(&names, sizeof(const char *), UINT32_MAX);
    for (uint32_t i = 0; i < outage->spec->load_count; i++) {
        const struct spec_load *load = outage->loads[i].spec;
        const enum outage_impact impact = outage_service_impact(service, i);
        if (impact >= IMPACT_PARTIAL) {
            vec_append(&names, (const void *)&load->name);
            is_guess = is_guess && only_changes_page(service, i);
        }
        has_http = has_http || load->requests != NULL;
        on_http = load->requests != NULL && impact > on_http ? impact : on_http;
    }
    const char *remark = "";
    if (is_guess) {
        remark = "; if the changed page is an error";
    } else if (service->is_unreached) {
        remark = "; not reached by HTTP";
    } else if (has_http && on_http != IMPACT_NO_REQUEST && on_http < IMPACT_PARTIAL) {
        remark = on_http == IMPACT_FAILOVER ? "; HTTP failed only briefly"
                 : on_http == IMPACT_SLOWER ? "; HTTP only slower"
                                            : "; HTTP unaffected";
    }
    const char *noun = names.count == 1 ? "load" : "loads";
    const char *text = arena_printf(arena, "%s (%s %s%s)", service->name, noun,
                                    outage_list(arena, &names), remark);
    vec_release(&names);
    return text;
}

/* The services that have the role; NULL: none has. */
static const char *list_role(struct arena *arena, const struct outage_review *review,
                             enum outage_role role)
{
    const char *list = NULL;
    for (uint32_t i = 0; i < review->service_count; i++) {
        const struct outage_service *service = &review->services[i];
        if (service->role == role) {
            const char *name = role >= ROLE_DEGRADED ? with_loads(arena, service) : service->name;
            list = list == NULL ? name : arena_printf(arena, "%s, %s", list, name);
        }
    }
    return list;
}

static void add_roles(struct tabling *tabling, const struct outage_review *review)
{
    static const struct {
        enum outage_role role;
        const char *topic;
        const char *label;
    } rows[] = {
        {ROLE_SINGLE_POINT, "single-point-of-failure", "Single points of failure"},
        {ROLE_DEGRADED, "degraded", "Replicated, but some requests kept failing"},
        {ROLE_REDUNDANT, "redundant", "Survived thanks to other replicas"},
        {ROLE_NOT_REACHED, "not-reached",
         "Not reached by any HTTP request, so the effect of an outage is unknown"},
        {ROLE_NOT_NEEDED, "not-needed",
         "Not needed by any tested request, which is no proof of redundancy"},
    };
    struct arena *arena = tabling->arena;
    const char *unknown = list_role(arena, review, ROLE_UNKNOWN);
    uint32_t known = 0;
    for (uint32_t i = 0; i < review->service_count; i++) {
        known += review->services[i].role != ROLE_UNKNOWN ? 1 : 0;
    }
    for (uint32_t i = 0; i < ARRAY_COUNT(rows) && known > 0; i++) {
        const char *list = list_role(arena, review, rows[i].role);
        if (list == NULL && rows[i].role == ROLE_SINGLE_POINT) {
            list = unknown == NULL ? "none among the tested services and requests"
                                   : arena_printf(arena, "none found, but unknown for %s", unknown);
        }
        if (list != NULL) {
            add_note(tabling, rows[i].topic, arena_printf(arena, "%s: %s.", rows[i].label, list));
        }
    }
}

static void add_data_limits(struct tabling *tabling, const struct outage_review *review)
{
    struct arena *arena = tabling->arena;
    bool is_alone = false;
    for (uint32_t i = 0; i < review->service_count; i++) {
        const struct outage_service *service = &review->services[i];
        is_alone |= service->is_tested_alone;
        if (service->unsaved > 0 && service->data == DATA_NOT_TESTED) {
            add_note(tabling, "unsaved-writes",
                     arena_printf(arena,
                                  "%s stopped without saving %" PRId64
                                  " of the application's writes, which had no expiry. Unless it is "
                                  "a cache, set `appendonly yes`.",
                                  service->name, service->unsaved));
        }
    }
    for (uint32_t i = 0; i < review->case_count; i++) {
        is_alone |=
            review->cases[i].data == DATA_KEPT && outage_skips_application(review->cases[i].spec);
    }
    if (is_alone) {
        add_note(tabling, "store-alone",
                 "squall's own keys test the store alone. `operation: insert` tests the "
                 "application's data.");
    }
}

static const char *recovery_clause(struct arena *arena, const struct outage_load *slowest)
{
    const int64_t recovery = slowest != NULL ? slowest->worst.recovery : RECOVERY_UNDECIDED;
    if (recovery == RECOVERY_IN_TIME) {
        return slowest->worst.recovery_ns == 0
                   ? "requests recovered immediately"
                   : arena_printf(arena, "requests recovered within %s",
                                  outage_seconds(arena, slowest->worst.recovery_ns));
    }
    if (recovery < RECOVERY_LATE) {
        return "the recovery is unknown";
    }
    if (slowest->spec == NULL) {
        return "a node or its traffic never recovered";
    }
    return arena_printf(arena, "the load %s %s", slowest->spec->name,
                        recovery == RECOVERY_NEVER
                            ? "never recovered"
                            : arena_printf(arena, "recovered only after %s",
                                           outage_seconds(arena, slowest->worst.recovery_ns)));
}

static void add_case(struct tabling *tabling, const struct outage_case *outage)
{
    static const char *const data[] = {[DATA_NOT_TESTED] = "",
                                       [DATA_KEPT] = "; data kept",
                                       [DATA_UNKNOWN] = "; data unknown",
                                       [DATA_DAMAGED] = "; data damaged",
                                       [DATA_LOST] = "; data lost"};
    struct arena *arena = tabling->arena;
    const bool is_fresh = outage->kind == OUTAGE_FRESH;
    const bool has_failed =
        outage->other_failure != NULL ||
        (outage->slowest != NULL && outage->slowest->worst.recovery >= RECOVERY_LATE);
    const char *noun = outage_case_noun(outage);
    add_note(
        tabling,
        is_fresh                       ? "fresh-power-loss"
        : outage->kind == OUTAGE_RESET ? "reset"
                                       : "random",
        arena_printf(
            arena, "%c%s%s: %s%s%s.%s", noun[0] - 'a' + 'A', noun + 1,
            *outage->setting != '\0' ? arena_printf(arena, " (%s)", outage->setting) : "",
            recovery_clause(arena, outage->slowest), data[outage->data],
            outage->other_failure != NULL
                ? arena_printf(arena, "; the check %s failed", outage->other_failure)
                : "",
            is_fresh && has_failed
                ? " To accept a failure in the first 35 s, set outages.freshPowerLoss to false."
            : is_fresh && outage->image_defect == NULL
                ? " Files older than 30 s were on disk by then."
                : ""));
}

static void add_image_defect(struct tabling *tabling, const struct outage_case *outage)
{
    if (outage->image_defect != NULL) {
        add_note(tabling, "image-defect",
                 arena_printf(tabling->arena,
                              "Known bug of the image in %s: %s. To repair it, %s. A run that "
                              "it spoils is repeated with other times.",
                              outage->spec->outage->name, outage->image_defect->reason,
                              outage->image_defect->repair));
    }
}

/* The table has no columns for the cases of pods, in which requests should hardly fail. */
static void add_pod_case(struct tabling *tabling, const struct outage_case *outage)
{
    struct arena *arena = tabling->arena;
    const struct outage_load *worst = outage_hardest_hit(outage);
    if (worst != NULL) {
        const bool is_during = worst->worst.away_failed > 0;
        add_note(tabling, "pod-case",
                 arena_printf(arena, "Load %s %s the %s of %s: %s.", worst->spec->name,
                              is_during ? "during" : "after", outage_case_noun(outage),
                              outage->spec->outage->service,
                              is_during ? outage_away_phrase(arena, &worst->worst)
                                        : "some requests failed"));
    }
}

static void add_slow_restart(struct tabling *tabling, const struct outage_case *outage)
{
    struct arena *arena = tabling->arena;
    add_note(tabling, "slow-restart",
             arena_printf(arena,
                          "After a short restart of %s, %s took %s to recover. Look for a slow "
                          "start, or a long backoff in its clients.",
                          outage->spec->outage->service,
                          outage->late_calls != NULL ? outage->late_calls : "requests",
                          outage_seconds(arena, outage_recovery_ns(outage))));
}

static void add_omitted(struct tabling *tabling, const struct spec_outage *outage)
{
    add_note(tabling, "omitted",
             arena_printf(tabling->arena,
                          "This smoke test omitted random faults, the scenario's own faults, the "
                          "power loss just after installation, short restarts, the failover "
                          "cases%s%s, and kills and "
                          "partitions over 10 s. A full test adds them.",
                          tabling->asked->seeds.count == 1 ? ", further seeds" : "",
                          outage->may_end_early ? ", the wait for late crashes" : ""));
}

/* A note that quotes the server may add advice for a wrong login. */
static void add_server_error(struct tabling *tabling, uint32_t cell)
{
    struct query_rows row =
        query_select(tabling->query, cell,
                     "SELECT n.text, run_id, n.ord FROM run r CROSS JOIN note n USING(run_id) "
                     "WHERE r.cell_id=?1 AND r.verdict='fail' AND n.kind='server-error' "
                     "ORDER BY n.n DESC, r.seed, n.ord LIMIT 1");
    while (query_next(&row)) {
        struct query *query = tabling->query;
        char reply[RESULT_WORDS_SIZE];
        query->is_fine = facts_read_reply(query->results, row.values[1].integer,
                                          (uint32_t)row.values[2].integer, reply, query->err);
        add_note(tabling, "server-error",
                 arena_printf(tabling->arena, "Most frequent error of a server in %s: %s.",
                              tabling->asked->cells[row.cell].spec->outage->name,
                              reply[0] != '\0' ? reply : row.values[0].text));
    }
}

static void add_changed_page(struct tabling *tabling, uint32_t cell)
{
    struct query_rows row = query_select(
        tabling->query, cell,
        "SELECT substr(n.subject, instr(n.subject, ' ')+1), n.text FROM run r CROSS "
        "JOIN note n USING(run_id) WHERE r.cell_id=?1 AND n.kind='" NOTE_HTTP_RESPONSE_WORD
        "' AND n.subject GLOB 'changed-content *' ORDER BY n.n DESC, r.seed, n.ord LIMIT 1");
    while (query_next(&row)) {
        add_note(tabling, "changed-page",
                 arena_printf(tabling->arena, "Changed page in %s, for %s: %s",
                              tabling->asked->cells[row.cell].spec->outage->name,
                              row.values[0].text, row.values[1].text));
    }
}

static void add_backoff(struct tabling *tabling, uint32_t cell)
{
    struct query_rows row = query_select(
        tabling->query, cell,
        "SELECT CAST(m.value AS INTEGER) FROM run r CROSS JOIN metric m USING(run_id) "
        "WHERE r.cell_id=?1 AND m.name='" OUTAGE_BACKOFF_METRIC "' ORDER BY 1 DESC LIMIT 1");
    while (query_next(&row)) {
        struct arena *arena = tabling->arena;
        add_note(tabling, "restart-backoff",
                 arena_printf(
                     arena,
                     "In the case %s, a restart backoff kept a node down for %s after the faults.",
                     tabling->asked->cells[row.cell].spec->outage->name,
                     outage_seconds(arena, row.values[0].integer)));
    }
}

/* No seed runs a short restart at full length. */
static void add_observed(struct tabling *tabling, const struct spec_outage *outage)
{
    struct arena *arena = tabling->arena;
    bool has_restarts = false;
    int64_t full_s = INT64_MAX;
    int64_t other_s = INT64_MAX;
    struct query_rows row = query_select(tabling->query, OUTCOME_WHOLE,
                                         "SELECT r.cell_id, r.seed='0x%016" PRIx64
                                         "', CAST(min(m.value)/1e9 AS INTEGER) FROM run r "
                                         "CROSS JOIN metric m USING(run_id) WHERE m.name GLOB "
                                         "'%sobserved_ns:*' AND m.value>0 GROUP BY 1, 2",
                                         outage->full_seed, OUTAGE_METRIC_PREFIX);
    while (query_next(&row)) {
        int64_t *least_s = row.values[1].integer != 0 ? &full_s : &other_s;
        const bool is_restart =
            tabling->asked->cells[row.cell].spec->outage->kind == OUTAGE_RESTART;
        has_restarts |= is_restart && outage->may_end_early;
        *least_s = is_restart && outage->may_end_early ? *least_s
                                                       : min_i64(*least_s, row.values[2].integer);
    }
    const bool has_full = full_s != INT64_MAX;
    if (!has_full && other_s == INT64_MAX) {
        return;
    }
    const bool is_cut = outage->may_end_early && !outage->is_smoke &&
                        other_s < min_i64(full_s, outage->within_ns / NS_PER_S);
    const char *rest = !is_cut    ? ""
                       : has_full ? arena_printf(arena, ", and %" PRId64 "s with seed %" PRIu64,
                                                 full_s, outage->full_seed)
                                  : arena_printf(arena,
                                                 ". To find later crashes, also run seed %" PRIu64
                                                 " (outages.fullSeed)",
                                                 outage->full_seed);
    add_note(tabling, is_cut && !has_full ? "observed-briefly" : "observed",
             arena_printf(arena,
                          "Each run continued for at least %" PRId64 "s after its faults%s%s.",
                          min_i64(full_s, other_s), rest,
                          has_restarts ? ", except after short restarts" : ""));
}

static const struct spec_outage *first_full_case(const struct outage_review *review)
{
    uint32_t i = 0;
    while (i + 1 < review->case_count && review->cases[i].kind == OUTAGE_RESTART) {
        i++;
    }
    return review->cases[i].spec->outage;
}

static void load(struct tabling *tabling)
{
    const struct outage_review review = tabling->outages;
    add_roles(tabling, &review);
    add_data_limits(tabling, &review);
    for (uint32_t i = 0; i < review.case_count; i++) {
        if (review.cases[i].kind >= OUTAGE_RESET) {
            add_case(tabling, &review.cases[i]);
        } else if (review.cases[i].kind >= OUTAGE_ROLLOUT) {
            add_pod_case(tabling, &review.cases[i]);
        } else if (outage_is_slow_restart(&review.cases[i])) {
            add_slow_restart(tabling, &review.cases[i]);
        }
        add_image_defect(tabling, &review.cases[i]);
        const struct outage_load *slowest = review.cases[i].slowest;
        if (slowest != NULL && slowest->worst.recovery_ns > VERDICT_WITHIN_NS) {
            add_backoff(tabling, i);
        }
        if (slowest != NULL && slowest->worst.recovery == RECOVERY_NEVER) {
            add_server_error(tabling, i);
        }
        if (slowest != NULL &&
            (slowest->worst.recovery != RECOVERY_IN_TIME || review.cases[i].kind == OUTAGE_KILL)) {
            add_changed_page(tabling, i);
        }
    }
    const struct spec_outage *outage = tabling->asked->cells[0].spec->outage;
    if (outage != NULL && outage->is_smoke) {
        add_omitted(tabling, outage);
    }
    if (review.case_count > 0) {
        add_observed(tabling, first_full_case(&review));
    }
}

const struct table_schema outage_notes_table = {
    .name = "outage_notes",
    .columns = columns,
    .column_count = ARRAY_COUNT(columns),
    .load_all = load,
};
