/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The recording of a run's operations as a history for the checkers. */
#include "analysis/history/chronicle.h"
#include "analysis/history/record.h"
#include "tests/unit/harness.h"

#include <string.h>

static const struct run_spec spec = {0};

static const char *told(const struct chronicle *chronicle, uint32_t index, struct text *text)
{
    text_clear(text);
    chronicle_print(text, chronicle, index);
    return text_of(text);
}

TEST(chronicle, a_run_becomes_a_chronicle_whose_words_say_what_was_answered)
{
    struct chronicle chronicle;
    struct text text;
    chronicle_init(&chronicle);
    text_init(&text);
    struct sq_operation read = {
        .process = 3, .kind = SQ_KV_READ, .key = 7, .outcome = SQ_OUTCOME_OPEN};
    record_on_invoke(&chronicle, &spec, &read);
    const struct sq_step steps[] = {{.kind = SQ_STEP_APPEND, .key = 1, .value = 5},
                                    {.kind = SQ_STEP_LIST, .key = 2}};
    struct sq_operation both = {
        .id = 1, .kind = SQ_KV_STEPS, .invoke_order = 1, .steps = steps, .step_count = 2};
    record_on_invoke(&chronicle, &spec, &both);
    read.outcome = SQ_OUTCOME_OK;
    read.complete_order = 2;
    record_on_complete(&chronicle, &read);
    CHECK_TEXT(told(&chronicle, 0, &text), "#0 (client 3): read key 7 -> nil");
    CHECK_TEXT(told(&chronicle, 1, &text), "#1 (client 0): append 5 to key 1, list key 2");
    const uint64_t words[] = {1, 4, 2, 8, 9};
    both.outcome = SQ_OUTCOME_OK;
    both.complete_order = 3;
    both.words = words;
    both.word_count = 5;
    record_on_complete(&chronicle, &both);
    CHECK_TEXT(told(&chronicle, 1, &text),
               "#1 (client 0): append 5 to key 1 -> 4, list key 2 -> [8 9]");
    CHECK_EQUAL(chronicle_at(&chronicle, 1)->finish, 3);
    text_release(&text);
    chronicle_release(&chronicle);
}

TEST(chronicle, an_answer_that_does_not_fit_its_steps_says_nothing)
{
    struct chronicle chronicle;
    chronicle_init(&chronicle);
    const struct sq_step step = {.kind = SQ_STEP_LIST, .key = 2};
    const uint64_t words[] = {3, 8, 9};
    struct sq_operation list = {.kind = SQ_KV_STEPS, .steps = &step, .step_count = 1};
    record_on_invoke(&chronicle, &spec, &list);
    list.outcome = SQ_OUTCOME_OK;
    list.complete_order = 1;
    list.words = words;
    list.word_count = 3;
    record_on_complete(&chronicle, &list);
    const struct chronicle_operation *made = chronicle_at(&chronicle, 0);
    CHECK_EQUAL(chronicle_step_at(&chronicle, made, 0)->count, CHRONICLE_UNKNOWN);
    chronicle_release(&chronicle);
}

/* Two loads ask all shards, or the second one alone, which has the odd keys. */
TEST(chronicle, keys_of_shards_are_named_as_those_of_one_store)
{
    static const struct {
        uint32_t first; /* shard */
        uint32_t load;
        uint64_t key;
        const char *told;
    } rows[] = {
        {0, 0, 4, "#0 (client 0): read key 4"},     {0, 0, 5, "#0 (client 0): read key 5"},
        {0, 1, 5, "#0 (client 0): read key 5"},     {0, 1, 4, "#0 (client 0): read key b/4"},
        {1, 0, 4, "#0 (client 0): read key all/4"}, {1, 1, 5, "#0 (client 0): read key all/5"},
    };
    struct spec_group groups[] = {{.name = "a"}, {.name = "b"}, {.name = "c"}};
    struct text text;
    text_init(&text);
    for (uint32_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        const uint32_t first = rows[i].first;
        struct spec_load loads[] = {
            {.client = {.target = "all", .target_group = first, .copies = 2}},
            {.client = {.target = "one", .target_group = first + 1}}};
        const struct run_spec sharded = {
            .groups = groups, .group_count = 3, .loads = loads, .load_count = 2};
        const struct sq_operation read = {
            .load = rows[i].load, .kind = SQ_KV_READ, .key = rows[i].key};
        struct chronicle chronicle;
        chronicle_init(&chronicle);
        record_on_invoke(&chronicle, &sharded, &read);
        CHECK_TEXT(told(&chronicle, 0, &text), rows[i].told);
        chronicle_release(&chronicle);
    }
    text_release(&text);
}

TEST(chronicle, keys_and_values_may_be_texts)
{
    struct chronicle chronicle;
    struct text text;
    chronicle_init(&chronicle);
    text_init(&text);
    const int64_t x = chronicle_text(&chronicle, "x");
    CHECK(x != chronicle_text(&chronicle, "y"));
    CHECK_EQUAL(x, chronicle_text(&chronicle, "x"));
    CHECK_EQUAL(chronicle_key(&chronicle, x), chronicle_key(&chronicle, x));
    chronicle_add(&chronicle, 0, 0);
    chronicle_add_step(&chronicle, SQ_STEP_COMPARE, x, 1, CHRONICLE_NIL);
    CHECK_TEXT(told(&chronicle, 0, &text), "#0 (client 0): change key x from nil to 1");
    text_clear(&text);
    chronicle_print_value(&text, &chronicle, INT64_MAX);
    CHECK_TEXT(text_of(&text), "9223372036854775807");
    text_release(&text);
    chronicle_release(&chronicle);
}
