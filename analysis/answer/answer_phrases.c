/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Parts of the answer's sentences: counts, lists, configurations and faults. */
#include "analysis/answer/answering.h"
#include "analysis/answer/question_build.h"
#include "analysis/figures/captions.h"
#include "analysis/figures/setting_names.h"
#include "analysis/outcome/action_nouns.h"
#include "sim/spec/mix.h"

#include <string.h>

#define FAULTS_NAMED 4

const char *answer_total(struct answering *answering, int64_t runs)
{
    return arena_printf(answering->arena, "%lld runs", (long long)runs);
}

const char *answer_runs(struct answering *answering, int64_t runs)
{
    return arena_printf(answering->arena, "%lld %s", (long long)runs, runs == 1 ? "run" : "runs");
}

const char *answer_count(struct arena *arena, int64_t count)
{
    const char *groups = "";
    for (; count >= 1000; count /= 1000) {
        groups = arena_printf(arena, ",%03d%s", (int)(count % 1000), groups);
    }
    return arena_printf(arena, "%lld%s", (long long)count, groups);
}

const char *answer_capitalized(struct arena *arena, const char *sentence)
{
    char *copy = arena_one_line(arena, sentence);
    if (copy[0] >= 'a' && copy[0] <= 'z' && copy[strcspn(copy, " =")] != '=') {
        copy[0] = (char)(copy[0] - 'a' + 'A');
    }
    return copy;
}

static const char *list_with(struct answering *answering, const char *const *items, uint32_t count,
                             const char *conjunction)
{
    const char *list = "";
    for (uint32_t i = 0; i < count; i++) {
        const char *separator = i == 0 ? "" : i + 1 == count ? conjunction : ", ";
        list = arena_printf(answering->arena, "%s%s%s", list, separator, items[i]);
    }
    return list;
}

const char *answer_list(struct answering *answering, const char *const *items, uint32_t count)
{
    return list_with(answering, items, count, " and ");
}

/* ------------------------------------------------------------------------------ configurations */

const char *answer_name(struct answering *answering, uint32_t cell)
{
    return names_of_settings(answering->arena, &answering->outcome->cells[cell], 0, UINT32_MAX);
}

const char *answer_with(struct answering *answering, uint32_t cell)
{
    return cell == OUTCOME_WHOLE || answering->outcome->cell_count == 1
               ? ""
               : arena_printf(answering->arena, "with %s, ", answer_name(answering, cell));
}

/* -------------------------------------------------------------------------------------- faults */

const char *answer_fault_noun(struct answering *answering, const char *action)
{
    const char *noun = action_noun(action);
    return noun != NULL ? noun : arena_printf(answering->arena, "'%s' fault", action);
}

/* The mix also restarts nodes to repair them, which is no fault. */
static bool is_only_repair(const struct asked *asked, const char *action)
{
    bool has_repair = false;
    for (uint32_t cell = 0; cell < asked->cell_count; cell++) {
        const struct run_spec *spec = asked->cells[cell].spec;
        for (uint32_t i = 0; i < spec->fault_count; i++) {
            const bool is_same = strcmp(action_word(spec->faults[i].action), action) == 0;
            if (is_same && !spec_mix_is_repair(&spec->faults[i])) {
                return false;
            }
            has_repair |= is_same;
        }
    }
    return has_repair;
}

int64_t answer_runs_with_faults(const struct outcome *outcome)
{
    int64_t runs = 0;
    for (uint32_t i = 0; i < outcome->cell_count; i++) {
        runs += outcome->cells[i].struck;
    }
    return runs;
}

const char *answer_some_faults(struct answering *answering, uint64_t actions,
                               const char *conjunction)
{
    const struct outcome *outcome = answering->outcome;
    const char **nouns = arena_alloc_array(answering->arena, outcome->fault_count, sizeof(*nouns));
    uint32_t count = 0;
    for (uint32_t i = 0; i < outcome->fault_count; i++) {
        const char *noun = captions_find(answering->asked, outcome->faults[i].name);
        noun = noun != NULL ? noun : answer_fault_noun(answering, outcome->faults[i].action);
        bool is_new = outcome->faults[i].changed > 0 &&
                      (actions & action_bit(outcome->faults[i].action)) != 0 &&
                      !is_only_repair(answering->asked, outcome->faults[i].action);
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
    return list_with(answering, nouns, count, conjunction);
}
