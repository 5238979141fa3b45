/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The fault table (sim/spec/fault.def) matches the scenario format: a scenario can request each
 * row, and each accepted word has a row. */
#include "sim/base/base.h"
#include "sim/base/text.h"
#include "sim/input/scenario.h"
#include "sim/input/schema.h"
#include "tests/unit/harness.h"
#include "tests/unit/input_catalog.h"

#include <stdio.h>

static const struct fault_row {
    enum spec_fault_action action;
    enum spec_fault_kind kind;
    const char *word;
    const char *needed;
    const char *allowed;
} rows[] = {
#define FAULT(action, kind, word, needed, allowed, strike, revert)                                 \
    {SPEC_ACTION_##action, SPEC_##kind, (word), (needed), (allowed)},
#include "sim/spec/fault.def"
};

static const struct {
    const char *name;
    const char *actions;
} kinds[] = {
#define FAULT_KIND(kind, name, actions, is_usual) [SPEC_##kind] = {(name), (actions)},
#include "sim/spec/fault.def"
};

static const struct schema_object *fault_object(void)
{
    return schema_key_of(schema_root(), "faults")->object;
}

/* Adds ", key: example" for each of the keys between blanks. */
static void add_keys(struct text *text, const char *keys)
{
    char copy[128];
    snprintf(copy, sizeof(copy), "%s", keys);
    char *rest = copy;
    for (const char *key = strtok_r(rest, " ", &rest); key != NULL;
         key = strtok_r(rest, " ", &rest)) {
        text_printf(text, ", %s: %s", key, schema_key_of(fault_object(), key)->example);
    }
}

/* The fault of a scenario that asks for the row and writes no more keys than it must. */
static void check_row(const struct fault_row *row)
{
    const struct fault_traits *traits = &fault_traits[row->action];
    const bool needs_programs = traits->needs != FAULT_NEEDS_ANY;
    const bool needs_pods = traits->needs == FAULT_NEEDS_PODS;
    struct text text;
    text_init(&text);
    text_printf(&text,
                "squall: 2\nname: t\nsystem: {model: %s}\nload: {a: {rate: 1/s}}\n"
                "faults:\n  - {name: f, at: 9s, kind: %s, action: %s",
                row->action == SPEC_ACTION_JOIN ? "process, spares: 1"
                : needs_pods                    ? "process, options: {pod: main}"
                : needs_programs                ? "process, options: {upgrade: [new]}"
                                                : "raft",
                kinds[row->kind].name, row->word);
    const bool is_instant = traits->duration == FAULT_DURATION_NONE;
    text_add(&text, is_instant ? "" : ", duration: 1h");
    add_keys(&text, row->action == SPEC_ACTION_CLOCK ? row->allowed : row->needed);
    text_add(&text, "}\n");
    struct arena arena;
    struct diag diag;
    struct run_spec spec = {0};
    arena_init(&arena);
    diag_init(&diag);
    struct scenario *scenario =
        scenario_parse("t.yaml", text_of(&text), text.length, &test_catalog, &diag);
    diag_print(&diag, stdout);
    CHECK(scenario != NULL);
    if (scenario != NULL && scenario_compile(scenario, NULL, 0, &arena, &spec, &diag)) {
        CHECK_EQUAL(spec.fault_count, 1);
        CHECK_EQUAL(spec.faults[0].kind, row->kind);
        CHECK_EQUAL(spec.faults[0].action, row->action);
    }
    scenario_free(scenario);
    diag_release(&diag);
    arena_release(&arena);
    text_release(&text);
}

TEST(fault_table, a_scenario_can_ask_for_each_row)
{
    for (uint32_t i = 0; i < ARRAY_COUNT(rows); i++) {
        CHECK_EQUAL(rows[i].action, i);
        check_row(&rows[i]);
    }
}

TEST(fault_table, each_word_of_the_language_has_a_row)
{
    const struct schema_key *actions = schema_key_of(fault_object(), "action");
    const struct schema_key *names = schema_key_of(fault_object(), "kind");
    for (uint32_t i = 0; i < ARRAY_COUNT(rows); i++) {
        int64_t number = -1;
        CHECK(schema_read(actions, rows[i].word, &number, NULL));
        CHECK_EQUAL(number, rows[i].action);
    }
    for (uint32_t i = 0; i < ARRAY_COUNT(kinds); i++) {
        int64_t number = -1;
        CHECK(schema_read(names, kinds[i].name, &number, NULL));
        CHECK_EQUAL(number, i);
    }
    uint32_t words = 1;
    for (const char *at = actions->choices; *at != '\0'; at++) {
        words += *at == '|' ? 1 : 0;
    }
    CHECK_EQUAL(words, ARRAY_COUNT(rows));
}

TEST(fault_table, each_kind_lists_the_words_of_its_rows)
{
    for (uint32_t kind = 0; kind < ARRAY_COUNT(kinds); kind++) {
        struct text words;
        text_init(&words);
        for (uint32_t i = 0; i < ARRAY_COUNT(rows); i++) {
            if (rows[i].kind == kind) {
                text_printf(&words, "%s%s", words.length > 0 ? ", " : "", rows[i].word);
            }
        }
        CHECK_TEXT(kinds[kind].actions, text_of(&words));
        text_release(&words);
    }
}

TEST(fault_table, the_keys_of_each_row_are_keys_of_the_language)
{
    struct text text;
    text_init(&text);
    for (uint32_t i = 0; i < ARRAY_COUNT(rows); i++) {
        add_keys(&text, rows[i].needed); /* asserts that they are */
        add_keys(&text, rows[i].allowed);
    }
    CHECK(text.length > 0);
    text_release(&text);
}
