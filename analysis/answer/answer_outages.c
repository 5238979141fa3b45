/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The answer of an outage test: lost data, failed recoveries, dropped requests and single points of
 * failure. */
#include "analysis/answer/answering.h"
#include "analysis/check/evidence.h"
#include "analysis/check/names.h"
#include "analysis/tables/outage_review.h"
#include "sim/spec/check_kind.h"
#include "sim/spec/outage_test.h"
#include "sim/spec/verdict.h"

static bool has_lost_data(const struct outage_case *outage)
{
    return outage->data == DATA_LOST;
}

static bool has_damaged_data(const struct outage_case *outage)
{
    return outage->data == DATA_DAMAGED;
}

static bool has_hidden_failure(const struct outage_case *outage)
{
    return outage->slowest != NULL && outage->slowest->spec == NULL;
}

static bool has_not_recovered(const struct outage_case *outage)
{
    return outage->slowest != NULL && outage->slowest->worst.recovery >= RECOVERY_LATE &&
           !has_hidden_failure(outage);
}

static bool has_dropped_requests(const struct outage_case *outage)
{
    const struct outage_load *load = outage_hardest_hit(outage);
    return outage->kind >= OUTAGE_ROLLOUT && outage->kind <= OUTAGE_NODE_LOSS && load != NULL &&
           load->has_failures;
}

static bool has_failed_service(const struct outage_case *outage)
{
    return outage->other_failure != NULL && strcmp(outage->other_failure, SPEC_RUNS_CHECK) == 0;
}

static bool has_same_service(const struct outage_case *left, const struct outage_case *right)
{
    const char *a = left->spec->outage->service;
    const char *b = right->spec->outage->service;
    return left == right || (a != NULL && b != NULL && strcmp(a, b) == 0 &&
                             strcmp(left->setting, right->setting) == 0);
}

/* "the kill and power loss of db, and the random faults"; NULL: no case matches. */
static const char *list_cases(struct answering *answering, const struct outage_review *review,
                              bool (*matches)(const struct outage_case *outage))
{
    struct arena *arena = answering->arena;
    bool *is_said = arena_alloc_array(arena, review->case_count, sizeof(bool));
    struct vec groups;
    struct vec kinds;
    vec_init(&groups, sizeof(const char *), UINT32_MAX);
    vec_init(&kinds, sizeof(const char *), UINT32_MAX);
    for (uint32_t i = 0; i < review->case_count; i++) {
        const struct outage_case *first = &review->cases[i];
        for (uint32_t k = i; k < review->case_count; k++) {
            if (!is_said[k] && matches(&review->cases[k]) &&
                has_same_service(first, &review->cases[k])) {
                *(const char **)vec_push(&kinds) = outage_case_noun(&review->cases[k]);
                is_said[k] = true;
            }
        }
        const char *service = first->spec->outage->service;
        if (kinds.count > 0) {
            *(const char **)vec_push(&groups) = arena_printf(
                arena, "the %s%s%s%s", outage_list(arena, &kinds), service != NULL ? " of " : "",
                service != NULL ? service : "",
                *first->setting != '\0' ? arena_printf(arena, " (%s)", first->setting) : "");
        }
    }
    const char *list = groups.count > 0 ? outage_list(arena, &groups) : NULL;
    vec_release(&groups);
    vec_release(&kinds);
    return list;
}

/* "in 3 of 9 configurations, " for the cells in which the claim's check failed. */
static const char *with_failed_cells(struct answering *answering, const struct outcome_claim *claim)
{
    const uint32_t count = answering->outcome->cell_count;
    bool *is_member = arena_alloc_array(answering->arena, count, sizeof(bool));
    for (uint32_t cell = 0; cell < count; cell++) {
        const struct check_row *row = figures_check(answering->figures, cell, claim->name);
        is_member[cell] = cell == claim->cell ||
                          (row != NULL && row->violated > 0 &&
                           outcome_withdrawn_by(answering->outcome, cell, claim->name) == NULL);
    }
    return answer_with_all(answering, is_member);
}

/* Cites the failed claims that earlier sentences cover, and states the first of the others. */
static void cite_failures(struct answering *answering, bool has_said_services)
{
    bool has_others = false;
    for (uint32_t i = 0; i < answering->outcome->claim_count; i++) {
        const struct outcome_claim *claim = &answering->outcome->claims[i];
        if (claim->kind != OUTCOME_CHECK ||
            (claim->status != EXIT_CHECK_FAILED && !claim->is_expected)) {
            continue;
        }
        if (strcmp(claim->name, SPEC_OUTAGE_CHECK) == 0) {
            answer_cite(answering, OUTCOME_ASKS_RECOVERY, claim);
        } else if ((checks_evidence(claim->name) & EVIDENCE_READ_BACK) != 0 ||
                   (has_said_services && strcmp(claim->name, SPEC_RUNS_CHECK) == 0)) {
            answer_cite(answering, OUTCOME_ASKS_CORRECTNESS, claim);
        } else if (!has_others) {
            has_others = true;
            answer_cite(answering, OUTCOME_ASKS_CORRECTNESS, claim);
            answer_head(answering, "%s%s", with_failed_cells(answering, claim),
                        answer_failed_phrase(answering, claim->name));
        }
    }
}

/* These fail no check, because even a correct server drops its lasting connections. */
static void say_dropped_requests(struct answering *answering, const struct outage_review *review)
{
    const struct load_outage *worst = NULL;
    for (uint32_t i = 0; i < review->case_count; i++) {
        if (has_dropped_requests(&review->cases[i])) {
            const struct load_outage *own = &outage_hardest_hit(&review->cases[i])->worst;
            worst = worst == NULL || own->away_failed > worst->away_failed ? own : worst;
        }
    }
    if (worst != NULL) {
        answer_head(answering, "requests were dropped in %s%s",
                    list_cases(answering, review, has_dropped_requests),
                    worst->away_failed > 0
                        ? arena_printf(answering->arena, " (at worst, %s)",
                                       outage_away_phrase(answering->arena, worst))
                        : "");
    }
}

/* Says what held in all cases, unless a run is missing, died or may have passed wrongly. */
static void say_survival(struct answering *answering, const struct outage_review *review)
{
    const struct outage_load *slowest = review->cases[0].slowest;
    const char *kept = outage_skips_application(review->cases[0].spec)
                           ? "no write of squall's own keys was lost"
                           : "no acknowledged write was lost";
    bool is_kept = true;
    for (uint32_t i = 0; i < review->case_count; i++) {
        const struct outage_case *outage = &review->cases[i];
        const struct outcome_cell *cell = &answering->outcome->cells[i];
        if (cell->status == EXIT_UNKNOWN || cell->error > 0 || cell->runs == 0 ||
            outage->other_failure != NULL) {
            return;
        }
        slowest = outage_is_slower(outage->slowest, slowest) ? outage->slowest : slowest;
        is_kept = is_kept && outage->data == DATA_KEPT;
    }
    if (slowest != NULL && slowest->worst.recovery == RECOVERY_IN_TIME) {
        const int64_t recovery_ns = slowest->worst.recovery_ns;
        answer_head(
            answering, "requests recovered %s%s after %s%s%s",
            recovery_ns > 0 ? "within " : "immediately",
            recovery_ns > 0 ? outage_seconds(answering->arena, recovery_ns) : "",
            review->case_count == 1
                ? "the fault"
                : arena_printf(answering->arena, "the faults of all %u cases", review->case_count),
            is_kept ? ", and " : "", is_kept ? kept : "");
    } else if (is_kept) {
        answer_head(answering, "%s", kept);
    }
}

static bool has_lost_redundancy(const struct outage_case *outage)
{
    return outage->has_lost_redundancy;
}

static void say_background(struct answering *answering, const struct outage_review *review)
{
    const struct outage_case *latest = review->cases;
    const char *unused = list_cases(answering, review, has_lost_redundancy);
    for (uint32_t i = 0; i < review->case_count; i++) {
        latest =
            review->cases[i].late_calls_ns > latest->late_calls_ns ? &review->cases[i] : latest;
    }
    if (latest->late_calls_ns > VERDICT_LONG_GRACE_NS) {
        answer_say(answering, "in the case %s, %s resumed only after %s",
                   latest->spec->outage->name, latest->late_calls,
                   outage_seconds(answering->arena, latest->late_calls_ns));
    }
    if (unused != NULL) {
        answer_say(answering, "a member was not used again after %s", unused);
    }
}

static void say_single_points(struct answering *answering, const struct outage_review *review)
{
    struct vec names;
    vec_init(&names, sizeof(const char *), UINT32_MAX);
    for (uint32_t i = 0; i < review->service_count; i++) {
        if (review->services[i].role == ROLE_SINGLE_POINT) {
            vec_append(&names, (const void *)&review->services[i].name);
        }
    }
    if (names.count > 0) {
        const char *subject = names.count == 1 ? "point of failure is" : "points of failure are";
        answer_head(answering, "the single %s %s", subject, outage_list(answering->arena, &names));
    }
    vec_release(&names);
}

/* "the node app-1", which need not be the one that a case took away */
static const char *name_failed_nodes(struct answering *answering)
{
    struct vec names;
    vec_init(&names, sizeof(const char *), UINT32_MAX);
    vec_append_all(&names, answering->figures->failed_nodes.items,
                   answering->figures->failed_nodes.count);
    const char *text = names.count == 0 ? "a service"
                                        : arena_printf(answering->arena, "the node%s %s",
                                                       names.count > 1 ? "s" : "",
                                                       outage_list(answering->arena, &names));
    vec_release(&names);
    return text;
}

bool answer_outages(struct answering *answering)
{
    const struct outage_review review = *answering->outages;
    if (review.case_count == 0) {
        return false;
    }
    const char *lost = list_cases(answering, &review, has_lost_data);
    const char *damaged = list_cases(answering, &review, has_damaged_data);
    const char *stuck = list_cases(answering, &review, has_not_recovered);
    const char *failed = list_cases(answering, &review, has_failed_service);
    const char *hidden = list_cases(answering, &review, has_hidden_failure);
    if (lost != NULL) {
        answer_head(answering, "acknowledged writes were lost in %s", lost);
    }
    if (damaged != NULL) {
        answer_head(answering, "a check of the data failed in %s", damaged);
    }
    if (failed != NULL) {
        answer_head(answering, "%s exited or did not recover in %s", name_failed_nodes(answering),
                    failed);
    }
    if (stuck != NULL) {
        answer_head(answering, "requests did not recover in time after %s", stuck);
    }
    if (hidden != NULL) {
        answer_head(answering, "the loads recovered, but a node or its traffic did not, after %s",
                    hidden);
    }
    cite_failures(answering, failed != NULL);
    say_dropped_requests(answering, &review);
    say_survival(answering, &review);
    say_background(answering, &review);
    say_single_points(answering, &review);
    if (answering->outcome->status == EXIT_HELD) {
        answer_about(answering, OUTCOME_ASKS_RECOVERY, OUTCOME_WHOLE, NULL);
    }
    return true;
}
