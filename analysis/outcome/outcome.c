/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/outcome/outcome.h"

#include "sim/base/base.h"
#include "sim/spec/check_kind.h"

#include <string.h>

const char *outcome_kind_name(enum outcome_kind kind)
{
    static const char *const names[] = {"check",         "probe",        "threshold", "expectation",
                                        "decomposition", "fault",        "load",      "runs",
                                        "seeds",         "determinism",  "baseline",  "unmet",
                                        "finding",       "interference", "untested"};
    static_assert(ARRAY_COUNT(names) == OUTCOME_KIND_COUNT, "one name for each");
    ASSERT(kind < OUTCOME_KIND_COUNT);
    return names[kind];
}

const char *outcome_question_name(enum outcome_question question)
{
    static const char *const names[] = {"other", "correctness", "recovery", "availability",
                                        "threshold"};
    static_assert(ARRAY_COUNT(names) == OUTCOME_QUESTION_COUNT, "one name for each");
    ASSERT(question < OUTCOME_QUESTION_COUNT);
    return names[question];
}

const char *outcome_verdict_name(uint32_t verdict)
{
    static_assert(METASTABILITY_STABLE + OUTCOME_VERDICT_COUNT == METASTABILITY_COUNT,
                  "the same verdicts in the same order, but for none");
    ASSERT(verdict < OUTCOME_VERDICT_COUNT);
    return metastability_name((enum metastability)(METASTABILITY_STABLE + verdict));
}

const char *outcome_withdrawn_by(const struct outcome *outcome, uint32_t cell, const char *check)
{
    const struct outcome_cell *own = &outcome->cells[cell];
    if (check_has(check, CHECK_OF_ARMS)) {
        return own->arms.standing.doubt;
    }
    for (uint32_t i = 0; standing_is_withdrawn(own->standing) && i < outcome->claim_count; i++) {
        const struct outcome_claim *claim = &outcome->claims[i];
        if (claim->cell == cell && claim->kind == OUTCOME_CHECK &&
            strcmp(claim->name, check) == 0) {
            return claim->withdrawn_by;
        }
    }
    return NULL;
}

const char *outcome_topic_name(enum outcome_topic topic)
{
    static const char *const names[TOPIC_COUNT] = {"requests", "goodput", "latency", "recovery",
                                                   "writes",   "nodes",   "faults",  "known bugs"};
    return names[topic];
}

const char *outcome_row_text(const struct outcome *outcome, enum outcome_topic topic,
                             bool has_symbols, struct arena *arena)
{
    static const char *const blocks[] = {"▁", "▂", "▃", "▄", "▅", "▆", "▇", "█"};
    static const char *const letters[] = {"_", ".", ".", ":", ":", "+", "+", "#"};
    const struct outcome_goodput *goodput = &outcome->answer.goodput;
    const char *text = outcome->answer.rows[topic];
    if (topic != TOPIC_GOODPUT || text == NULL) {
        return text;
    }
    const char *chart = "";
    for (uint32_t i = 0; i < goodput->step_count; i++) {
        /* Only a step without any success has the lowest level. */
        const double rate = goodput->per_second[i];
        const uint32_t level = rate > 0 ? 1 + (uint32_t)((6 * rate / goodput->peak) + 0.5) : 0;
        chart = arena_printf(arena, "%s%s", chart, (has_symbols ? blocks : letters)[level]);
    }
    return arena_printf(arena, "%s  %s", chart, text);
}

struct outcome_claim *outcome_amend_claims(struct outcome *outcome)
{
    struct outcome_claim *claims =
        arena_memdup(&outcome->arena, outcome->claims, outcome->claim_count * sizeof(*claims));
    if (outcome->answer.claim != NULL) {
        outcome->answer.claim = &claims[outcome->answer.claim - outcome->claims];
    }
    outcome->claims = claims;
    return claims;
}

void outcome_release(struct outcome *outcome)
{
    arena_release(&outcome->arena);
}

void outcome_set_error(struct outcome *outcome, const char *message, uint32_t line)
{
    const char *text = arena_strdup(&outcome->arena, message);
    outcome->answer = (struct outcome_answer){
        .headline = text, .notes = "", .text = text, .cell = OUTCOME_WHOLE, .remark = ""};
    outcome->error_line = line;
}

const char *outcome_needed_text(struct arena *arena, uint64_t count, const char *unit,
                                uint64_t boots)
{
    const char *text = arena_printf(arena, "%llu %s", (unsigned long long)count, unit);
    return boots == 0 ? text
                      : arena_printf(arena, "%llu boots (%s)", (unsigned long long)boots, text);
}

const char *outcome_commonest_error(const struct outcome_cell *cells, uint32_t count)
{
    int64_t sums[STATUS_FAILURE_COUNT] = {0};
    uint32_t most = 0;
    for (uint32_t i = 0; i < STATUS_FAILURE_COUNT; i++) {
        for (uint32_t k = 0; k < count; k++) {
            sums[i] += cells[k].unanswered[i];
        }
        most = sums[i] > sums[most] ? i : most;
    }
    return sums[most] > 0 ? status_failure_label(most) : "no response";
}

const struct decompose_report *outcome_episodes(const struct outcome *outcome, uint32_t cell,
                                                const struct estimate_sums *sums)
{
    const bool is_estimate =
        sums->method == ESTIMATE_DECOMPOSE && strchr(sums->service, '@') == NULL;
    for (uint32_t i = 0; i < outcome->decomposition_count && is_estimate; i++) {
        const struct outcome_decomposition *part = &outcome->decompositions[i];
        if (part->cell == cell) {
            return part->report;
        }
    }
    return NULL;
}
