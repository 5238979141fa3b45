/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Parts of the answer's sentences: counts, lists, configurations and faults. */
#include "analysis/outcome/answer.h"

#include "sim/base/base.h"

#include <string.h>

#define FAULTS_NAMED 4
#define TERMS_MAX    3 /* that describe a set of configurations */

const char *answer_total(struct answering *answering, int64_t runs)
{
    return arena_printf(answering->arena, "%lld runs", (long long)runs);
}

const char *answer_runs(struct answering *answering, int64_t runs)
{
    return arena_printf(answering->arena, "%lld %s", (long long)runs, runs == 1 ? "run" : "runs");
}

const char *answer_percent(struct answering *answering, double fraction)
{
    return question_percent(answering->arena, fraction);
}

const char *answer_list(struct answering *answering, const char *const *items, uint32_t count)
{
    const char *list = "";
    for (uint32_t i = 0; i < count; i++) {
        const char *separator = i == 0 ? "" : i + 1 == count ? " and " : ", ";
        list = arena_printf(answering->arena, "%s%s%s", list, separator, items[i]);
    }
    return list;
}

/* ------------------------------------------------------------------------------ configurations */

const char *answer_name(struct answering *answering, uint32_t cell)
{
    return question_settings_name(answering->arena, &answering->outcome->cells[cell], 0,
                                  UINT32_MAX);
}

const char *answer_with(struct answering *answering, uint32_t cell)
{
    return cell == OUTCOME_WHOLE || answering->outcome->cell_count == 1
               ? ""
               : arena_printf(answering->arena, "with %s, ", answer_name(answering, cell));
}

static bool has_setting(const struct outcome_cell *cell, const struct outcome_setting *setting)
{
    for (uint32_t i = 0; i < cell->setting_count; i++) {
        if (strcmp(cell->settings[i].key, setting->key) == 0) {
            return strcmp(cell->settings[i].value, setting->value) == 0;
        }
    }
    return false;
}

/* Names the member `first` together with as many unnamed members as one of its settings covers,
 * with at most one exception: "sync=full (except journal=delete)". Marks those members as named. */
static const char *take_term(struct answering *answering, const bool *is_member, bool *is_named,
                             uint32_t first)
{
    struct arena *arena = answering->arena;
    const struct outcome *outcome = answering->outcome;
    const struct outcome_setting *best = NULL;
    const char *term = answer_name(answering, first);
    int64_t best_gain = 1;
    for (uint32_t k = 0; k < outcome->cells[first].setting_count; k++) {
        const struct outcome_setting *setting = &outcome->cells[first].settings[k];
        const struct outcome_cell *exception = NULL;
        uint32_t exceptions = 0;
        int64_t gain = 0;
        for (uint32_t i = 0; i < outcome->cell_count; i++) {
            if (has_setting(&outcome->cells[i], setting) && !is_named[i]) {
                gain += is_member[i] ? 1 : -1;
                exceptions += !is_member[i];
                exception = is_member[i] ? exception : &outcome->cells[i];
            }
        }
        if (exceptions > 1 || gain <= best_gain) {
            continue;
        }
        best = setting;
        best_gain = gain;
        term = question_setting_name(arena, setting);
        if (exception != NULL) {
            term = arena_printf(
                arena, "%s (except %s)", term,
                question_join(arena, question_settings_name(arena, exception, 0, k),
                              question_settings_name(arena, exception, k + 1, UINT32_MAX)));
        }
    }
    for (uint32_t i = 0; i < outcome->cell_count && best != NULL; i++) {
        is_named[i] |= is_member[i] && has_setting(&outcome->cells[i], best);
    }
    is_named[first] = true;
    return question_join(arena, "with", term);
}

const char *answer_with_all(struct answering *answering, const bool *is_member)
{
    const uint32_t all = answering->outcome->cell_count;
    uint32_t count = 0;
    uint32_t first = 0;
    for (uint32_t i = 0; i < all; i++) {
        if (is_member[i]) {
            first = count++ == 0 ? i : first;
        }
    }
    ASSERT(count > 0);
    if (count == 1) {
        return answer_with(answering, first);
    }
    if (count == all) {
        return arena_printf(answering->arena,
                            all == 2 ? "in both configurations, " : "in all %u configurations, ",
                            all);
    }
    if (count + 1 == all && count > TERMS_MAX) {
        const bool *other = memchr(is_member, false, all);
        return arena_printf(answering->arena, "in all configurations except %s, ",
                            answer_name(answering, (uint32_t)(other - is_member)));
    }
    bool *is_named = arena_alloc_array(answering->arena, all, sizeof(bool));
    const char *terms[TERMS_MAX + 1];
    uint32_t term_count = 0;
    for (uint32_t i = first; i < all && term_count <= TERMS_MAX; i++) {
        if (is_member[i] && !is_named[i]) {
            terms[term_count++] = take_term(answering, is_member, is_named, i);
        }
    }
    if (term_count <= TERMS_MAX) {
        return arena_printf(answering->arena, "%s, ", answer_list(answering, terms, term_count));
    }
    return arena_printf(answering->arena, "in %u of %u configurations, such as %s, ", count, all,
                        answer_name(answering, first));
}

/* -------------------------------------------------------------------------------------- faults */

const char *answer_action_noun(const char *action)
{
    static const char *const words[] = {
#define FAULT(action, kind, word, ...) [SPEC_ACTION_##action] = (word),
#include "sim/spec/fault.def"
    };
    static const char *const nouns[] = {
#define FAULT_HOOKS(action, reader, meter, noun) [SPEC_ACTION_##action] = (noun),
#include "sim/spec/fault.def"
    };
    for (uint32_t i = 0; i < ARRAY_COUNT(nouns); i++) {
        if (strcmp(words[i], action) == 0) {
            return nouns[i];
        }
    }
    return NULL;
}

const char *answer_fault_noun(struct answering *answering, const char *action)
{
    const char *noun = answer_action_noun(action);
    return noun != NULL ? noun : arena_printf(answering->arena, "'%s' fault", action);
}

const char *answer_faults(struct answering *answering)
{
    const struct outcome *outcome = answering->outcome;
    const char **nouns = arena_alloc_array(answering->arena, outcome->fault_count, sizeof(*nouns));
    uint32_t count = 0;
    for (uint32_t i = 0; i < outcome->fault_count; i++) {
        const char *noun = answer_fault_noun(answering, outcome->faults[i].action);
        bool is_new = outcome->faults[i].changed > 0;
        for (uint32_t k = 0; k < count && is_new; k++) {
            is_new = strcmp(nouns[k], noun) != 0;
        }
        if (is_new) {
            nouns[count++] = noun;
        }
    }
    if (count > FAULTS_NAMED) {
        nouns[FAULTS_NAMED - 1] =
            arena_printf(answering->arena, "%u other kinds of fault", count - FAULTS_NAMED + 1);
        count = FAULTS_NAMED;
    }
    return answer_list(answering, nouns, count);
}
