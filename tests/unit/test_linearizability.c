/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The linearizability checker on every workload: compared with an exhaustive checker, and on
 * histories that violate one rule each. */
#include "analysis/history/linearizability.h"
#include "tests/unit/harness.h"
#include "tests/unit/small_histories.h"
#include "tests/unit/snapshot.h"

#define ROUNDS 2000U /* of each type; 100,000 in `bench judged-linear` */

TEST(linearizability, agrees_with_every_order_of_small_histories)
{
    for (enum small_type type = 0; type < SMALL_TYPES; type++) {
        const struct small_score score = small_compare(type, ROUNDS);
        unit_check_equal(score.wrong, 0, small_names[type], __FILE__, __LINE__);
        CHECK(score.valid >= ROUNDS / 4);
        CHECK(score.valid <= ROUNDS / 4 * 3);
    }
}

/* ------------------------------------------------------------------------------- one rule broken
 */

#define LATE    0 /* a finish: nobody heard of it */
#define UNKNOWN {0}, OP_HISTORY_UNKNOWN

/* One operation of one step, on key 7 unless it has another one. */
struct row {
    uint64_t start;
    uint64_t finish;
    enum sq_step_kind kind;
    int64_t value;
    int64_t other;
    int64_t results[4];
    uint32_t count;
    int64_t key;
};

static void fill(struct op_history *op_history, const struct row *rows, uint32_t count)
{
    op_history_init(op_history);
    for (uint32_t i = 0; i < count; i++) {
        const struct row *row = &rows[i];
        struct op_history_operation *operation = op_history_add(op_history, i, row->start);
        operation->outcome = row->finish == LATE ? SQ_OUTCOME_INFO : SQ_OUTCOME_OK;
        operation->finish = row->finish == LATE ? OP_HISTORY_PENDING : row->finish;
        struct op_history_step *step = op_history_add_step(
            op_history, row->kind, row->key == 0 ? 7 : row->key, row->value, row->other);
        if (row->finish != LATE && row->count != OP_HISTORY_UNKNOWN) {
            op_history_set_results(op_history, step, row->results, row->count);
        }
    }
}

/* Judges the history and keeps what was found, to be released. */
static void judge(const struct row *rows, uint32_t count, struct finding *finding)
{
    const struct linearizability_options options = {.step_budget = 100000,
                                                    .initial = OP_HISTORY_NIL};
    struct op_history op_history;
    fill(&op_history, rows, count);
    finding_init(finding);
    linearizability_judge(&op_history, &options, finding);
    op_history_release(&op_history);
}

/* The history is fine as it is, and is not once the last answer is `wrong`. */
static void check_last(struct row *rows, uint32_t count, const int64_t *wrong, uint32_t wrong_count,
                       int line)
{
    struct finding finding;
    judge(rows, count, &finding);
    unit_check_equal(finding.verdict, FINDING_NONE, text_of(&finding.text), __FILE__, line);
    finding_release(&finding);
    memcpy(rows[count - 1].results, wrong, wrong_count * sizeof(*wrong));
    rows[count - 1].count = wrong_count;
    judge(rows, count, &finding);
    unit_check_equal(finding.verdict, FINDING_VIOLATED, "the wrong answer", __FILE__, line);
    CHECK(finding.operation_count > 0);
    CHECK(finding.text.length > 0);
    finding_release(&finding);
}
#define CHECK_LAST(rows, ...)                                                                      \
    check_last((rows), ARRAY_COUNT(rows), (const int64_t[]){__VA_ARGS__},                          \
               ARRAY_COUNT(((const int64_t[]){__VA_ARGS__})), __LINE__)

TEST(linearizability, a_value_is_what_was_written_compared_and_added_last)
{
    struct row written[] = {{0, 1, SQ_STEP_WRITE, 5, 0, UNKNOWN, 0},
                            {2, 3, SQ_STEP_WRITE, 5, 0, UNKNOWN, 0},
                            {4, 5, SQ_STEP_READ, 0, 0, {5}, 1, 0}};
    CHECK_LAST(written, 6);
    struct row compared[] = {{0, 1, SQ_STEP_COMPARE, 5, 0, UNKNOWN, 0},
                             {2, 3, SQ_STEP_COMPARE, 6, 5, UNKNOWN, 0},
                             {4, 5, SQ_STEP_READ, 0, 0, {6}, 1, 0}};
    CHECK_LAST(compared, 5);
    struct row added[] = {{0, 1, SQ_STEP_ADD, 5, 0, UNKNOWN, 0},
                          {2, 3, SQ_STEP_ADD, -2, 1, UNKNOWN, 0},
                          {4, 5, SQ_STEP_READ, 0, 0, {3}, 1, 0}};
    CHECK_LAST(added, 5);
}

TEST(linearizability, what_could_not_be_done_was_not)
{
    struct finding finding;
    const struct row locked[] = {{0, 1, SQ_STEP_COMPARE, 1, OP_HISTORY_NIL, UNKNOWN, 0},
                                 {2, 3, SQ_STEP_COMPARE, 1, OP_HISTORY_NIL, UNKNOWN, 0}};
    judge(locked, 2, &finding);
    CHECK_EQUAL(finding.verdict, FINDING_VIOLATED);
    CHECK_SNAPSHOT(text_of(&finding.text), "#1 ... 1 ... change ... 7 ... nil ... 1 ... 1 ... #0 "
                                           "... 1 ... #0 ... 0 ... change ... 7 ... nil ... 1");
    finding_release(&finding);
    const struct row poor[] = {{0, 1, SQ_STEP_ADD, 1, 0, UNKNOWN, 0},
                               {2, 3, SQ_STEP_ADD, -2, 1, UNKNOWN, 0}};
    judge(poor, 2, &finding);
    CHECK_EQUAL(finding.verdict, FINDING_VIOLATED);
    finding_release(&finding);
}

TEST(linearizability, lists_keep_their_order_and_sets_have_none)
{
    struct row list[] = {{0, 1, SQ_STEP_APPEND, 5, 0, {0}, 1, 0},
                         {2, 3, SQ_STEP_APPEND, 6, 0, UNKNOWN, 0},
                         {4, 5, SQ_STEP_LIST, 0, 0, {5, 6}, 2, 0}};
    CHECK_LAST(list, 6, 5);
    struct row place[] = {{0, 1, SQ_STEP_APPEND, 5, 0, {0}, 1, 0},
                          {2, 3, SQ_STEP_APPEND, 6, 0, {1}, 1, 0}};
    CHECK_LAST(place, 2);
    struct row part[] = {{0, 1, SQ_STEP_APPEND, 5, 0, {0}, 1, 0},
                         {2, 3, SQ_STEP_APPEND, 6, 0, {1}, 1, 0},
                         {4, 5, SQ_STEP_LIST, 1, 1, {6}, 1, 0}};
    CHECK_LAST(part, 5);
    struct row set[] = {{0, 1, SQ_STEP_INCLUDE, 5, 0, UNKNOWN, 0},
                        {2, 3, SQ_STEP_INCLUDE, 6, 0, UNKNOWN, 0},
                        {4, 5, SQ_STEP_INCLUDE, 5, 0, UNKNOWN, 0},
                        {6, 7, SQ_STEP_LIST, 0, 0, {6, 5}, 2, 0}};
    CHECK_LAST(set, 5, 6, 5);
    struct row lost[] = {{0, 1, SQ_STEP_INCLUDE, 5, 0, UNKNOWN, 0},
                         {2, LATE, SQ_STEP_INCLUDE, 6, 0, UNKNOWN, 0},
                         {4, 5, SQ_STEP_LIST, 0, 0, {5}, 1, 0}};
    CHECK_LAST(lost, 6);
}

TEST(linearizability, a_scan_sees_all_keys_at_once)
{
    struct row scan[] = {{0, 1, SQ_STEP_WRITE, 5, 0, UNKNOWN, 10},
                         {2, 3, SQ_STEP_WRITE, 6, 0, UNKNOWN, 9},
                         {4, 5, SQ_STEP_SCAN, 5, 0, {9, 6, 10, 5}, 4, 8}};
    CHECK_LAST(scan, 10, 5);
}

TEST(linearizability, nobody_gets_the_number_of_another_one)
{
    struct row ids[] = {{0, 3, SQ_STEP_ID, 0, 0, {5}, 1, 0}, {1, 2, SQ_STEP_ID, 0, 0, {6}, 1, 8}};
    CHECK_LAST(ids, 5);
}

TEST(linearizability, a_queue_gives_what_came_first_once)
{
    struct row order[] = {{0, 1, SQ_STEP_APPEND, 5, 0, UNKNOWN, 0},
                          {2, 3, SQ_STEP_APPEND, 6, 0, UNKNOWN, 0},
                          {4, 5, SQ_STEP_TAKE, 0, 0, {5}, 1, 0},
                          {6, 7, SQ_STEP_TAKE, 0, 0, {6}, 1, 0}};
    CHECK_LAST(order, 5); /* twice */
    order[2].results[0] = 6;
    struct finding finding;
    judge(order, 4, &finding);
    CHECK_SNAPSHOT(text_of(&finding.text),
                   "#0 ... 0 ... append ... 5 ... 7 ... #1 ... 1 ... append ... 6 ... 7 ... #3 ... "
                   "3 ... take ... 7 -> 5 ... #2 ... 2 ... take ... 7 -> 6");
    finding_release(&finding);
    order[3] = (struct row){6, 7, SQ_STEP_TAKE, 0, 0, {8}, 1, 0};
    judge(order, 4, &finding);
    CHECK_SNAPSHOT(text_of(&finding.text), "#3 ... 3 ... take ... 7 -> 8");
    finding_release(&finding);
    judge(order, 3, &finding); /* 5 is never taken, though 6 is */
    CHECK_SNAPSHOT(text_of(&finding.text), "#2");
    finding_release(&finding);
}

TEST(linearizability, a_queue_is_empty_only_while_nothing_is_there)
{
    /* 5 is there until 6 is, so the second take must find one of them. */
    struct row rows[] = {{0, 1, SQ_STEP_APPEND, 5, 0, UNKNOWN, 0},
                         {2, 7, SQ_STEP_TAKE, 0, 0, {0}, 0, 0},
                         {3, 4, SQ_STEP_APPEND, 6, 0, UNKNOWN, 0},
                         {5, 6, SQ_STEP_TAKE, 0, 0, {5}, 1, 0},
                         {8, 9, SQ_STEP_TAKE, 0, 0, {6}, 1, 0}};
    struct finding finding;
    judge(rows, 5, &finding);
    CHECK_EQUAL(finding.verdict, FINDING_VIOLATED);
    CHECK_SNAPSHOT(text_of(&finding.text));
    finding_release(&finding);
    rows[2].start = 6; /* now it may come when 5 has gone */
    rows[2].finish = 10;
    const struct row later[] = {
        rows[0], rows[1], {3, 5, SQ_STEP_TAKE, 0, 0, {5}, 1, 0}, rows[2], rows[4]};
    judge(later, 5, &finding);
    CHECK_EQUAL(finding.verdict, FINDING_NONE);
    finding_release(&finding);
}

TEST(linearizability, a_take_that_nobody_heard_of_may_have_taken_one)
{
    const struct row rows[] = {
        {0, 1, SQ_STEP_APPEND, 5, 0, UNKNOWN, 0},  {2, 3, SQ_STEP_APPEND, 6, 0, UNKNOWN, 0},
        {4, LATE, SQ_STEP_TAKE, 0, 0, UNKNOWN, 0}, {5, 6, SQ_STEP_TAKE, 0, 0, {6}, 1, 0},
        {7, 8, SQ_STEP_APPEND, 8, 0, UNKNOWN, 0},  {9, 10, SQ_STEP_TAKE, 0, 0, {0}, 0, 0}};
    struct finding finding;
    judge(rows, 5, &finding);
    CHECK_EQUAL(finding.verdict, FINDING_NONE);
    finding_release(&finding);
    judge(rows, 6, &finding); /* but not two */
    CHECK_EQUAL(finding.verdict, FINDING_VIOLATED);
    finding_release(&finding);
}

TEST(linearizability, a_queue_is_decided_without_a_search)
{
    const struct row before[] = {{0, 1, SQ_STEP_TAKE, 0, 0, {5}, 1, 0},
                                 {2, 3, SQ_STEP_APPEND, 5, 0, UNKNOWN, 0}};
    struct finding finding;
    judge(before, 2, &finding);
    CHECK_SNAPSHOT(text_of(&finding.text));
    CHECK_EQUAL(finding.spent, 0);
    finding_release(&finding);
    /* A take that nobody heard of is too late for 5, which came before 6. */
    const struct row late[] = {{0, 1, SQ_STEP_APPEND, 5, 0, UNKNOWN, 0},
                               {2, 3, SQ_STEP_APPEND, 6, 0, UNKNOWN, 0},
                               {4, 5, SQ_STEP_TAKE, 0, 0, {6}, 1, 0},
                               {6, LATE, SQ_STEP_TAKE, 0, 0, UNKNOWN, 0}};
    judge(late, 4, &finding);
    CHECK_SNAPSHOT(text_of(&finding.text));
    CHECK_EQUAL(finding.spent, 0);
    finding_release(&finding);
    const struct row gone[] = {{0, 1, SQ_STEP_APPEND, 5, 0, UNKNOWN, 0},
                               {2, LATE, SQ_STEP_TAKE, 0, 0, UNKNOWN, 0},
                               {4, 5, SQ_STEP_TAKE, 0, 0, {0}, 0, 0}};
    judge(gone, 3, &finding);
    CHECK_EQUAL(finding.verdict, FINDING_NONE);
    CHECK_EQUAL(finding.spent, 0);
    finding_release(&finding);
}

TEST(linearizability, a_violation_names_the_few_that_contradict_each_other)
{
    struct row rows[20];
    for (uint32_t i = 0; i < 20; i++) {
        rows[i] = (struct row){
            2 * (uint64_t)i, 2 * (uint64_t)i + 1, SQ_STEP_WRITE, i % 3 + 1, 0, UNKNOWN, 0};
    }
    rows[15] = (struct row){30, 31, SQ_STEP_READ, 0, 0, {9}, 1, 0};
    rows[3] = (struct row){6, 7, SQ_STEP_WRITE, 9, 0, UNKNOWN, 0};
    struct finding finding;
    judge(rows, 20, &finding);
    CHECK_SNAPSHOT(text_of(&finding.text),
                   "#15 ... 15 ... read ... 7 -> 9 ... 15 ... #11 ... #12 ... #13 ... #14 ... 3 "
                   "... #3 ... 3 ... write ... 9 ... 7 ... #14 ... 14 ... write ... 3 ... 7");
    CHECK_EQUAL(finding.operation_count, 3);
    CHECK_EQUAL(finding.operations[0], 15);
    CHECK_TEXT(finding.breaks, "linearizable");
    finding_release(&finding);
}

TEST(linearizability, a_budget_that_is_used_up_decides_nothing)
{
    struct row rows[21];
    for (uint32_t i = 0; i < 20; i++) {
        rows[i] = (struct row){i, 100 + i, SQ_STEP_ADD, 2 << i, 0, UNKNOWN, 0};
    }
    rows[20] = (struct row){50, 60, SQ_STEP_READ, 0, 0, {(1 << 20) + 1}, 1, 0};
    struct finding finding;
    judge(rows, 21, &finding);
    CHECK_EQUAL(finding.verdict, FINDING_UNKNOWN);
    CHECK_SNAPSHOT(text_of(&finding.text), "7 ... 100000");
    CHECK(finding.spent >= 100000);
    finding_release(&finding);
}

TEST(linearizability, a_history_without_answers_is_not_put_to_the_test)
{
    const struct row rows[] = {{0, 1, SQ_STEP_WRITE, 5, 0, UNKNOWN, 0},
                               {2, LATE, SQ_STEP_READ, 0, 0, UNKNOWN, 0}};
    struct finding finding;
    judge(rows, 2, &finding);
    CHECK_EQUAL(finding.verdict, FINDING_NONE);
    CHECK_EQUAL(finding.compared, 0);
    finding_release(&finding);
}
