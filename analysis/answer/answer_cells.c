/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Names a set of configurations by the settings that decide which ones belong to it. */
#include "analysis/answer/answering.h"
#include "analysis/answer/question_build.h"
#include "analysis/figures/setting_names.h"
#include "sim/base/base.h"

#include <string.h>

#define TERMS_MAX      3 /* that describe a set of configurations */
#define TERMS_LAST_MAX 5 /* if only an example could describe it otherwise */
#define VALUES_MAX     6 /* of one key in a term */
#define KEYS_MAX       16

static bool has_setting(const struct outcome_cell *cell, const struct outcome_setting *setting)
{
    for (uint32_t i = 0; i < cell->setting_count; i++) {
        if (strcmp(cell->settings[i].key, setting->key) == 0) {
            return strcmp(cell->settings[i].value, setting->value) == 0;
        }
    }
    return false;
}

/* Names the member `first`, by the setting that covers the most unnamed members and no other cell.
 * Marks those members as named. */
static const char *take_term(struct answering *answering, const bool *is_member, bool *is_named,
                             uint32_t first)
{
    const struct outcome *outcome = answering->outcome;
    const struct outcome_setting *best = NULL;
    uint32_t best_gain = 1;
    for (uint32_t k = 0; k < outcome->cells[first].setting_count; k++) {
        const struct outcome_setting *setting = &outcome->cells[first].settings[k];
        bool has_others = false;
        uint32_t gain = 0;
        for (uint32_t i = 0; i < outcome->cell_count; i++) {
            gain += has_setting(&outcome->cells[i], setting) && !is_named[i];
            has_others |= has_setting(&outcome->cells[i], setting) && !is_member[i];
        }
        if (!has_others && gain > best_gain) {
            best = setting;
            best_gain = gain;
        }
    }
    for (uint32_t i = 0; i < outcome->cell_count && best != NULL; i++) {
        is_named[i] |= has_setting(&outcome->cells[i], best);
    }
    is_named[first] = true;
    return best != NULL ? names_of_setting(answering->arena, best) : answer_name(answering, first);
}

/* "with A and with B", if each term is preceded by `word`; NULL: it takes too many terms. */
static const char *terms_of(struct answering *answering, const bool *is_member, const char *word,
                            uint32_t most)
{
    const uint32_t all = answering->outcome->cell_count;
    bool *is_named = arena_alloc_array(answering->arena, all, sizeof(bool));
    const char *terms[TERMS_LAST_MAX + 1];
    uint32_t count = 0;
    for (uint32_t i = 0; i < all && count <= most; i++) {
        if (is_member[i] && !is_named[i]) {
            terms[count++] = names_join_words(answering->arena, word,
                                              take_term(answering, is_member, is_named, i));
        }
    }
    return count <= most ? answer_list(answering, terms, count) : NULL;
}

/* The values that the members have for one key. */
struct choice {
    const struct outcome_setting *values[VALUES_MAX];
    uint32_t count; /* 0: the key does not restrict the set */
};

static bool is_chosen(const struct choice *choice, const struct outcome_cell *cell)
{
    for (uint32_t i = 0; i < choice->count; i++) {
        if (has_setting(cell, choice->values[i])) {
            return true;
        }
    }
    return false;
}

static struct choice choice_of(const struct outcome *outcome, const bool *is_member, uint32_t key)
{
    struct choice choice = {.count = 0};
    for (uint32_t i = 0; i < outcome->cell_count; i++) {
        const struct outcome_cell *cell = &outcome->cells[i];
        if (!is_member[i] || is_chosen(&choice, cell)) {
            continue;
        }
        if (choice.count == VALUES_MAX || key >= cell->setting_count) {
            return (struct choice){.count = 0};
        }
        choice.values[choice.count++] = &cell->settings[key];
    }
    return choice;
}

/* True if the choices together select exactly the members. */
static bool selects(const struct outcome *outcome, const bool *is_member,
                    const struct choice choices[KEYS_MAX])
{
    for (uint32_t i = 0; i < outcome->cell_count; i++) {
        bool is_selected = true;
        for (uint32_t key = 0; key < KEYS_MAX && is_selected; key++) {
            is_selected = choices[key].count == 0 || is_chosen(&choices[key], &outcome->cells[i]);
        }
        if (is_selected != is_member[i]) {
            return false;
        }
    }
    return true;
}

/* "rate=160/s or 280/s" */
static const char *choice_text(struct arena *arena, const struct choice *choice)
{
    const char *first = names_of_setting(arena, choice->values[0]);
    const size_t key = strcspn(first, "='") + 1;
    const char *text = first;
    for (uint32_t i = 1; i < choice->count; i++) {
        const char *name = names_of_setting(arena, choice->values[i]);
        const bool has_same_key = first[key - 1] == '=' && strncmp(name, first, key) == 0;
        text = arena_printf(arena, "%s%s%s", text, i + 1 == choice->count ? " or " : ", ",
                            name + (has_same_key ? key : 0));
    }
    return text;
}

struct product {
    /* "with sessions=false and workload=queue or log"; NULL: the set is no such combination */
    const char *text;
    bool has_alternatives; /* some key has several values */
};

static struct product product_of(struct answering *answering, const bool *is_member)
{
    const struct outcome *outcome = answering->outcome;
    struct choice choices[KEYS_MAX];
    for (uint32_t key = 0; key < KEYS_MAX; key++) {
        choices[key] = choice_of(outcome, is_member, key);
    }
    if (!selects(outcome, is_member, choices)) {
        return (struct product){.text = NULL};
    }
    const char *text = NULL;
    bool has_alternatives = false;
    for (uint32_t key = KEYS_MAX; key-- > 0;) {
        const struct choice choice = choices[key];
        choices[key].count = 0;
        if (!selects(outcome, is_member, choices)) {
            choices[key] = choice;
            has_alternatives |= choice.count > 1;
            const char *own = choice_text(answering->arena, &choice);
            text = text == NULL ? own
                                : arena_printf(answering->arena, "%s%s and %s", own,
                                               choice.count > 1 ? "," : "", text);
        }
    }
    return (struct product){names_join_words(answering->arena, "with", text), has_alternatives};
}

/* A set that has neither one cell nor all. */
static const char *name_some(struct answering *answering, const bool *is_member, uint32_t count)
{
    struct arena *arena = answering->arena;
    const uint32_t all = answering->outcome->cell_count;
    bool *is_other = arena_alloc_array(arena, all, sizeof(bool));
    for (uint32_t i = 0; i < all; i++) {
        is_other[i] = !is_member[i];
    }
    const struct product product = product_of(answering, is_member);
    const bool is_rest = answering->named != NULL && memcmp(answering->named, is_other, all) == 0;
    if (is_rest && (product.text == NULL || (count > TERMS_MAX && product.has_alternatives))) {
        return arena_printf(arena, "in the other %u configurations", count);
    }
    if (product.text != NULL) {
        return product.text;
    }
    const char *terms = terms_of(answering, is_member, "with", TERMS_MAX);
    const char *exceptions = terms_of(answering, is_other, "", TERMS_MAX);
    if (exceptions != NULL && (terms == NULL || (count + 1 == all && count > TERMS_MAX))) {
        return arena_printf(arena, "in all configurations except %s", exceptions);
    }
    const bool *first = memchr(is_member, true, all);
    terms = terms_of(answering, is_member, "with", TERMS_LAST_MAX);
    return terms != NULL ? terms
                         : arena_printf(arena, "in %u of %u configurations, such as %s", count, all,
                                        answer_name(answering, (uint32_t)(first - is_member)));
}

const char *answer_settings(struct answering *answering, const bool *is_member)
{
    const uint32_t all = answering->outcome->cell_count;
    uint32_t count = 0;
    uint32_t last = 0;
    for (uint32_t i = 0; i < all; i++) {
        count += is_member[i];
        last = is_member[i] ? i : last;
    }
    ASSERT(count > 0);
    const char *text =
        count == 1    ? names_join_words(answering->arena, "with", answer_name(answering, last))
        : count < all ? name_some(answering, is_member, count)
        : all == 2    ? "in both configurations"
                      : arena_printf(answering->arena, "in all %u configurations", all);
    answering->named = arena_memdup(answering->arena, is_member, all * sizeof(bool));
    return text;
}

const char *answer_with_all(struct answering *answering, const bool *is_member)
{
    const char *settings = answer_settings(answering, is_member);
    return answering->outcome->cell_count == 1 ? ""
                                               : arena_printf(answering->arena, "%s, ", settings);
}
