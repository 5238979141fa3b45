/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The recording of a run's operations as a history for the checkers. */
#include "analysis/history/op_history.h"
#include "analysis/history/record.h"
#include "tests/unit/harness.h"
#include "tests/unit/snapshot.h"

static const struct run_spec spec = {0};

static const char *told(const struct op_history *op_history, uint32_t index, struct text *text)
{
    text_clear(text);
    op_history_print(text, op_history, index);
    return text_of(text);
}

TEST(op_history, a_run_becomes_a_chronicle_whose_words_say_what_was_answered)
{
    struct op_history op_history;
    struct text text;
    op_history_init(&op_history);
    text_init(&text);
    struct sq_operation read = {
        .process = 3, .kind = SQ_KV_READ, .key = 7, .outcome = SQ_OUTCOME_OPEN};
    record_on_invoke(&op_history, &spec, &read);
    const struct sq_step steps[] = {{.kind = SQ_STEP_APPEND, .key = 1, .value = 5},
                                    {.kind = SQ_STEP_LIST, .key = 2}};
    struct sq_operation both = {
        .id = 1, .kind = SQ_KV_STEPS, .invoke_order = 1, .steps = steps, .step_count = 2};
    record_on_invoke(&op_history, &spec, &both);
    read.outcome = SQ_OUTCOME_OK;
    read.complete_order = 2;
    record_on_complete(&op_history, &read);
    CHECK_SNAPSHOT(told(&op_history, 0, &text), "#0 ... 3 ... read ... 7 -> nil");
    CHECK_SNAPSHOT(told(&op_history, 1, &text), "#1 ... 0 ... append ... 5 ... 1 ... list ... 2");
    const uint64_t words[] = {1, 4, 2, 8, 9};
    both.outcome = SQ_OUTCOME_OK;
    both.complete_order = 3;
    both.words = words;
    both.word_count = 5;
    record_on_complete(&op_history, &both);
    CHECK_SNAPSHOT(told(&op_history, 1, &text),
                   "#1 ... 0 ... append ... 5 ... 1 -> 4 ... list ... 2 -> [8 9]");
    CHECK_EQUAL(op_history_at(&op_history, 1)->finish, 3);
    text_release(&text);
    op_history_release(&op_history);
}

TEST(op_history, an_answer_that_does_not_fit_its_steps_says_nothing)
{
    struct op_history op_history;
    op_history_init(&op_history);
    const struct sq_step step = {.kind = SQ_STEP_LIST, .key = 2};
    const uint64_t words[] = {3, 8, 9};
    struct sq_operation list = {.kind = SQ_KV_STEPS, .steps = &step, .step_count = 1};
    record_on_invoke(&op_history, &spec, &list);
    list.outcome = SQ_OUTCOME_OK;
    list.complete_order = 1;
    list.words = words;
    list.word_count = 3;
    record_on_complete(&op_history, &list);
    const struct op_history_operation *made = op_history_at(&op_history, 0);
    CHECK_EQUAL(op_history_step_at(&op_history, made, 0)->count, OP_HISTORY_UNKNOWN);
    op_history_release(&op_history);
}

/* Two loads ask all shards, or the second one alone, which has the odd keys. */
TEST(op_history, keys_of_shards_are_named_as_those_of_one_store)
{
    static const struct {
        uint32_t first; /* shard */
        uint32_t load;
        uint64_t key;
        const char *told;
    } rows[] = {
        {0, 0, 4, "#0 ... 0 ... read ... 4"},     {0, 0, 5, "#0 ... 0 ... read ... 5"},
        {0, 1, 5, "#0 ... 0 ... read ... 5"},     {0, 1, 4, "#0 ... 0 ... read ... b/4"},
        {1, 0, 4, "#0 ... 0 ... read ... all/4"}, {1, 1, 5, "#0 ... 0 ... read ... all/5"},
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
        struct op_history op_history;
        op_history_init(&op_history);
        record_on_invoke(&op_history, &sharded, &read);
        CHECK_SNAPSHOT(told(&op_history, 0, &text), rows[i].told);
        op_history_release(&op_history);
    }
    text_release(&text);
}

TEST(op_history, keys_and_values_may_be_texts)
{
    struct op_history op_history;
    struct text text;
    op_history_init(&op_history);
    text_init(&text);
    const int64_t x = op_history_text(&op_history, "x");
    CHECK(x != op_history_text(&op_history, "y"));
    CHECK_EQUAL(x, op_history_text(&op_history, "x"));
    CHECK_EQUAL(op_history_key(&op_history, x), op_history_key(&op_history, x));
    op_history_add(&op_history, 0, 0);
    op_history_add_step(&op_history, SQ_STEP_COMPARE, x, 1, OP_HISTORY_NIL);
    CHECK_TEXT(told(&op_history, 0, &text), "#0 (client 0): change key x from nil to 1");
    text_clear(&text);
    op_history_print_value(&text, &op_history, INT64_MAX);
    CHECK_TEXT(text_of(&text), "9223372036854775807");
    text_release(&text);
    op_history_release(&op_history);
}
