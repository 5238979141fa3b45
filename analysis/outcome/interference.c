/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Applies the rule of each kind of interference. Only passing verdicts are doubted, so a failure
 * stays a failure, and so does a failure that the scenario expects. */
#include "analysis/outcome/interference.h"

#include "analysis/measure/freshness.h"
#include "sim/base/base.h"
#include "sim/spec/judging.h"
#include "sim/spec/part.h"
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
        const struct check_row *row = judging_find_row(judging, cell, check->name);
        if (check->word == word && row != NULL && row->violated == 0) {
            return word == SPEC_ALWAYS
                       ? "the checks"
                       : arena_printf(&judging->outcome->arena, "the check '%s'", check->name);
        }
    }
    /* A threshold on lost writes has a row too. */
    return word == SPEC_ALWAYS && judging_find_row(judging, cell, FRESHNESS_LOST) != NULL &&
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
    return NULL;
}

static const char *doubted_by_requests(struct judging *judging, uint32_t cell,
                                       const struct interference *interference)
{
    const char *doubted = interference_doubted_recovery_test(judging, cell);
    if (doubted == NULL && (interference_row_of(interference->kind)->rule == RULE_UNSENT ||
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
    switch (interference->is_harmless ? RULE_NEVER
                                      : interference_row_of(interference->kind)->rule) {
    case RULE_NEVER:
        return NULL;
    case RULE_ALWAYS:
        return "";
    case RULE_CHECKS:
        return doubted_check(judging, cell, SPEC_ALWAYS);
    case RULE_RECOVERY:
        return interference_doubted_recovery_test(judging, cell);
    case RULE_NAMED:
        return interference->doubted;
    case RULE_ESTIMATE:
        return doubted_estimate(judging, cell);
    case RULE_REJECTED:
    case RULE_UNSENT:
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
    return is_released || part_of_interference(kind) == PART_KIND_COUNT ? OUTCOME_INTERFERENCE
                                                                        : OUTCOME_UNTESTED;
}

void judging_interference(struct judging *judging, uint32_t cell,
                          const struct interference *interference)
{
    ASSERT(cell < judging->asked->cell_count);
    ASSERT(interference->kind < INTERFERENCE_KIND_COUNT);
    struct arena *arena = &judging->outcome->arena;
    const struct interference_row *row = interference_row_of(interference->kind);
    const char *subject = interference->subject == NULL ? "" : interference->subject;
    const char *entry =
        subject[0] == '\0' ? row->word : judging_accept_entry(judging, row->word, subject);
    const bool is_accepted = spec_accepts(judging->asked->cells[cell].spec, row->word, subject);
    const char *doubted = is_accepted ? NULL : doubted_verdict(judging, cell, interference);
    const char *remark = is_accepted ? " (accepted)" : "";
    if (doubted != NULL && doubted[0] != '\0') {
        remark = arena_printf(arena, ", so %s may have passed wrongly", doubted);
    }
    judging_claim(
        judging,
        (struct outcome_claim){
            .kind = claim_kind_of(interference->kind),
            .line = interference->line,
            .cell = cell,
            .topic = row->word,
            .name = entry,
            .observed = arena_printf(arena, "%s%s", interference->text, remark),
            .status = doubted != NULL ? EXIT_UNKNOWN : EXIT_HELD,
            .is_expected = is_accepted,
            .is_open = true,
            .message = is_accepted
                           ? ""
                           : arena_printf(arena, "%s. To tolerate this, add `accept: [%s]`",
                                          interference->remedy != NULL ? interference->remedy
                                                                       : row->remedy,
                                          entry),
            .replay = judging_replay(judging, cell, interference->seed),
        });
}
