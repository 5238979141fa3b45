/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Collects the doubts, and decides them in one pass. That pass doubts only passing verdicts, so a
 * failure stays a failure, and so does a failure that the scenario expects. */
#include "analysis/doubt/interference.h"

#include "analysis/figures/error_budget.h"
#include "analysis/figures/replay_commands.h"
#include "analysis/measure/freshness.h"
#include "sim/base/base.h"
#include "sim/spec/check_kind.h"
#include "sim/spec/group_title.h"
#include "sim/spec/judging.h"
#include "sim/spec/threshold.h"

const char *interference_doubted_recovery_test(const struct judging *judging, uint32_t cell)
{
    const struct asked_cell *asked = &judging->asked->cells[cell];
    const uint32_t expected = asked->spec->verdicts_expected;
    const bool is_stable_wanted =
        expected == 0 ? !expects_violations(asked) : (expected & 1U << OUTCOME_STABLE) != 0;
    return is_stable_wanted && judging->outcome->cells[cell].arms.verdicts[OUTCOME_STABLE] > 0
               ? "the recovery test"
               : NULL;
}

static const char *doubted_check(struct judging *judging, uint32_t cell, enum spec_check_word word)
{
    const struct asked_cell *asked = &judging->asked->cells[cell];
    for (uint32_t i = 0; i < asked->spec->check_count && !expects_violations(asked); i++) {
        const struct spec_check *check = &asked->spec->checks[i];
        const struct check_row *row = figures_check(judging->figures, cell, check->name);
        if (check->word == word && row != NULL && row->violated == 0) {
            return word == SPEC_ALWAYS
                       ? "the checks"
                       : arena_printf(&judging->outcome->arena, "the check '%s'", check->name);
        }
    }
    /* A threshold on lost writes has a row too. */
    return word == SPEC_ALWAYS && figures_check(judging->figures, cell, FRESHNESS_LOST) != NULL &&
                   !expects_violations(asked)
               ? "the threshold on lost writes"
               : NULL;
}

static const char *threshold_named(struct judging *judging, const char *name)
{
    return name == NULL ? NULL : arena_printf(&judging->outcome->arena, "the threshold '%s'", name);
}

static const char *doubted_estimate(struct judging *judging, uint32_t cell)
{
    const struct run_spec *spec = judging->asked->cells[cell].spec;
    for (uint32_t i = 0; i < spec->threshold_count; i++) {
        const struct outcome_claim *claim =
            interference_passed_threshold(judging, cell, &spec->thresholds[i]);
        if (claim != NULL && spec->thresholds[i].estimate.service != NULL) {
            return threshold_named(judging, claim->name);
        }
    }
    const struct spec_objective *objective = &spec->fleet.objective;
    return objective->is_stated &&
                   error_budget_of_cell(judging->outcome, cell, objective) == BUDGET_MET
               ? "the objective"
               : NULL;
}

static const char *doubted_by_requests(struct judging *judging, uint32_t cell,
                                       const struct interference *interference)
{
    const char *doubted = interference_doubted_recovery_test(judging, cell);
    if (doubted == NULL && (interference_row_of(interference->kind)->reach == REACH_UNSENT ||
                            interference_is_about_overload(judging->asked->cells[cell].spec))) {
        doubted = doubted_check(judging, cell, SPEC_EVENTUALLY);
    }
    return doubted != NULL ? doubted
                           : threshold_named(judging, interference_doubted_threshold(judging, cell,
                                                                                     interference));
}

/* Names a verdict that the interference could have changed. "": any verdict; NULL: none. */
static const char *doubted_verdict(struct judging *judging, uint32_t cell,
                                   const struct interference *interference)
{
    if (interference->is_harmless) {
        return NULL;
    }
    switch (interference_row_of(interference->kind)->reach) {
    case REACH_NONE:
        return NULL;
    case REACH_RECOVERY:
    case REACH_PASSES:
    case REACH_TIMING:
    case REACH_SERVICE:
    case REACH_CUT:
    case REACH_VOID:
    case REACH_LOST:
        return interference->doubted;
    case REACH_CHECKS:
        return doubted_check(judging, cell, SPEC_ALWAYS);
    case REACH_ESTIMATE:
        return doubted_estimate(judging, cell);
    case REACH_REJECTED:
    case REACH_UNSENT:
        return doubted_by_requests(judging, cell, interference);
    }
    UNREACHABLE();
}

/* Three kinds of untested part were released as interference. */
static enum outcome_kind claim_kind_of(enum interference_kind kind)
{
    const bool is_released = kind == INTERFERENCE_NOTHING_CHECKED ||
                             kind == INTERFERENCE_UNFINISHED_WORKLOAD ||
                             kind == INTERFERENCE_UNTESTED_RESTART;
    const enum interference_family family = interference_row_of(kind)->family;
    return family == FAMILY_UNMET                      ? OUTCOME_UNMET
           : family == FAMILY_UNTESTED && !is_released ? OUTCOME_UNTESTED
                                                       : OUTCOME_INTERFERENCE;
}

const char *judging_group(struct judging *judging, const char *name)
{
    return query_text(judging->query, spec_group_title(judging->asked->cells[0].spec, name).text);
}

static const char *entry_of(struct judging *judging, const struct interference *found)
{
    const char *word = interference_row_of(found->kind)->word;
    return found->subject[0] == '\0' ? word : judging_accept_entry(judging, word, found->subject);
}

void judging_interference(struct judging *judging, uint32_t cell,
                          const struct interference *interference)
{
    ASSERT(cell < judging->asked->cell_count);
    const struct interference_row *row = interference_row_of(interference->kind);
    struct interference found = *interference;
    found.subject = found.subject != NULL ? query_text(judging->query, found.subject) : "";
    found.doubted = found.doubted != NULL ? query_text(judging->query, found.doubted) : "";
    found.remedy = found.remedy != NULL ? query_text(judging->query, found.remedy) : NULL;
    found.text = found.seed = NULL; /* the claim has them */
    vec_append(&judging->doubts,
               &(struct judging_doubt){found, cell, judging->claims.count, false});
    judging_claim(judging, (struct outcome_claim){
                               .kind = claim_kind_of(found.kind),
                               .line = found.line,
                               .cell = cell,
                               .topic = row->word,
                               .name = entry_of(judging, &found),
                               .observed = query_text(judging->query, interference->text),
                               .is_open = row->family != FAMILY_UNMET,
                               .is_idle = row->family == FAMILY_UNMET,
                               .replay = query_replay(judging->query, cell, interference->seed),
                           });
}

bool judging_accepts(const struct judging *judging, uint32_t cell, enum interference_kind kind,
                     const char *subject)
{
    return spec_accepts(judging->asked->cells[cell].spec, interference_row_of(kind)->word, subject);
}

bool judging_is_doubted(struct judging *judging, uint32_t cell, enum interference_kind kind)
{
    for (uint32_t i = 0; i < judging->doubts.count; i++) {
        const struct judging_doubt *doubt = vec_at(&judging->doubts, i);
        if (doubt->cell == cell && (kind == INTERFERENCE_KIND_COUNT || kind == doubt->found.kind) &&
            !judging_accepts(judging, doubt->cell, doubt->found.kind, doubt->found.subject) &&
            doubted_verdict(judging, cell, &doubt->found) != NULL &&
            !judging_has_effect(judging, interference_row_of(doubt->found.kind)->word,
                                entry_of(judging, &doubt->found))) {
            return true;
        }
    }
    return false;
}

/* Does the claim ask how the cell recovers, though only other cells have what to recover from? */
static bool is_spared(const struct outcome *outcome, const struct outcome_claim *claim)
{
    const bool is_recovery =
        claim->kind == OUTCOME_THRESHOLD
            ? strcmp(claim->topic, "recovery") == 0
            : strcmp(claim->topic, "eventually") == 0 || check_has(claim->name, CHECK_OF_RECOVERY);
    bool is_struck = false; /* any cell */
    for (uint32_t i = 0; i < outcome->cell_count && is_recovery && !is_struck; i++) {
        is_struck = outcome->cells[i].struck > 0;
    }
    return is_struck && claim->cell != OUTCOME_WHOLE && outcome->cells[claim->cell].struck == 0;
}

static bool needs_effect(const struct outcome_claim *claim)
{
    return claim->kind == OUTCOME_FAULT || claim->kind == OUTCOME_LOAD ||
           claim->kind == OUTCOME_UNMET;
}

/* A fault may have nothing to act on in one configuration. But if its trigger never came, that
 * configuration has not been tested. */
bool judging_has_waited(const struct outcome_claim *claim)
{
    return claim != NULL && claim->gap != NULL && strcmp(claim->gap, OUTCOME_NOT_INJECTED) == 0;
}

bool judging_is_excused(const struct judging *judging, const struct outcome_claim *claim)
{
    return claim->is_idle && !judging_has_waited(claim) && claim->status == EXIT_UNKNOWN &&
           (needs_effect(claim) ? judging_has_effect(judging, claim->topic, claim->name)
                                : is_spared(judging->outcome, claim));
}

static const char *advice_of(struct judging *judging, const struct interference *found)
{
    struct arena *arena = &judging->outcome->arena;
    const char *remedy =
        found->remedy != NULL ? found->remedy : interference_row_of(found->kind)->remedy;
    const char *entry = spec_is_unnamed(judging->asked->cells[0].spec, found->subject)
                            ? interference_row_of(found->kind)->word
                            : entry_of(judging, found);
    return remedy[0] != '\0'
               ? arena_printf(arena, "%s. To tolerate this, add `accept: [%s]`", remedy, entry)
               : arena_printf(arena, "If this is intended, add to the scenario: accept: [%s]",
                              entry);
}

static void decide(struct judging *judging, const struct judging_doubt *doubt)
{
    struct arena *arena = &judging->outcome->arena;
    struct outcome_claim *claim = vec_at(&judging->claims, doubt->claim);
    if (doubt->is_adopted && claim->status != EXIT_UNKNOWN) {
        return; /* it has failed, or the part of another cell has accepted it */
    }
    if (judging_accepts(judging, doubt->cell, doubt->found.kind, doubt->found.subject)) {
        claim->status = EXIT_HELD;
        claim->is_expected = claim->kind != OUTCOME_CHECK; /* that would mean a violation */
        claim->is_open = true;
        claim->observed = arena_printf(arena, "%s (accepted)", claim->observed);
        return;
    }
    const char *doubted =
        doubt->is_adopted ? "" : doubted_verdict(judging, doubt->cell, &doubt->found);
    claim->status = doubted != NULL ? EXIT_UNKNOWN : EXIT_HELD;
    claim->message = claim->message[0] != '\0' ? claim->message : advice_of(judging, &doubt->found);
    if (doubted != NULL && doubted[0] != '\0') {
        claim->observed =
            arena_printf(arena, "%s, so %s may have passed wrongly", claim->observed, doubted);
    }
}

void judge_doubts(struct judging *judging)
{
    for (uint32_t i = 0; i < judging->doubts.count; i++) {
        decide(judging, vec_at(&judging->doubts, i));
    }
    for (uint32_t i = 0; i < judging->claims.count; i++) {
        struct outcome_claim *claim = vec_at(&judging->claims, i);
        if (!judging_is_excused(judging, claim)) {
            continue;
        }
        claim->status = EXIT_HELD;
        if (needs_effect(claim)) {
            claim->is_open = true;
            claim->observed =
                arena_printf(&judging->outcome->arena, "has no effect in this configuration: %s",
                             claim->observed);
        }
    }
}
