/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Parts of the answer's sentences: counts, lists, configurations and faults. */
#include "analysis/outcome/answer.h"

#include "analysis/outcome/label.h"
#include "sim/base/base.h"

#include <math.h>
#include <string.h>

#define FAULTS_NAMED 4
#define DECIMALS_MAX 9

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
    /* Two significant digits of the distance to the nearer end. */
    const double distance = 100 * fmin(fraction, 1 - fraction);
    const int decimals =
        distance > 0 ? (int)fmin(fmax(1 - floor(log10(distance)), 0), DECIMALS_MAX) : 0;
    return arena_printf(answering->arena, "%.*f%%", decimals, 100 * fraction);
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
    const char *name = answering->outcome->cells[cell].name;
    return strchr(name, '=') != NULL ? name : arena_printf(answering->arena, "'%s'", name);
}

const char *answer_with(struct answering *answering, uint32_t cell)
{
    return cell == OUTCOME_WHOLE || answering->outcome->cell_count == 1
               ? ""
               : arena_printf(answering->arena, "with %s, ", answer_name(answering, cell));
}

static bool has_setting(const char *name, const char *setting, size_t length)
{
    for (const char *at = name; *at != '\0'; at = label_next(at)) {
        if (label_setting_length(at) == length && strncmp(at, setting, length) == 0) {
            return true;
        }
    }
    return false;
}

/* The setting of cell `first` that all members have, and no other cell; NULL: there is none. */
static const char *common_setting(struct answering *answering, const bool *is_member,
                                  uint32_t first)
{
    const struct outcome *outcome = answering->outcome;
    for (const char *at = outcome->cells[first].name; *at != '\0'; at = label_next(at)) {
        const size_t length = label_setting_length(at);
        uint32_t i = 0;
        while (i < outcome->cell_count &&
               has_setting(outcome->cells[i].name, at, length) == is_member[i]) {
            i++;
        }
        if (i == outcome->cell_count) {
            return arena_printf(answering->arena, "%.*s", (int)length, at);
        }
    }
    return NULL;
}

const char *answer_with_all(struct answering *answering, const bool *is_member)
{
    const uint32_t all = answering->outcome->cell_count;
    uint32_t count = 0;
    uint32_t first = 0;
    uint32_t last = 0;
    for (uint32_t i = 0; i < all; i++) {
        if (is_member[i]) {
            first = count++ == 0 ? i : first;
            last = i;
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
    const char *setting = common_setting(answering, is_member, first);
    if (setting != NULL) {
        return arena_printf(answering->arena, "with %s, ", setting);
    }
    if (count == 2) {
        return arena_printf(answering->arena, "with %s and with %s, ",
                            answer_name(answering, first), answer_name(answering, last));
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
