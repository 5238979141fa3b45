/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "tests/bugs/plants.h"
#include "tests/unit/harness.h"
#include "tests/unit/merge_lab.h"
#include "tests/unit/snapshot.h"

/* The same files with the bugs of tests/bugs/plants.h (tests/tests.mk). */
const struct merge_type *planted_type_find(const char *name);

static enum plant planted;

bool plant_is(const struct sq_env *, enum plant plant)
{
    return plant == planted;
}

#define SEEDS 60

static void try_type(const char *name, bool has_conflicts)
{
    uint64_t conflicts = 0;
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        const char *fault = merge_lab_run(merge_type_find(name), seed, &conflicts);
        CHECK_TEXT(fault == NULL ? "" : fault, "");
        if (fault != NULL) {
            printf("%s, seed %d\n", name, (int)seed);
            return;
        }
    }
    CHECK_EQUAL(conflicts > 0, has_conflicts);
}

TEST(merge, counters_are_the_sum_of_all_additions)
{
    try_type("counter", false);
}

TEST(merge, registers_hold_the_writes_that_no_other_saw)
{
    try_type("register", true);
}

TEST(merge, sets_lose_what_was_removed_by_who_saw_it)
{
    try_type("set", false);
}

TEST(merge, logs_have_all_entries_behind_their_causes)
{
    try_type("log", false);
}

TEST(merge, queues_neither_lose_nor_repeat)
{
    try_type("queue", false);
}

TEST(merge, ropes_neither_lose_nor_repeat)
{
    try_type("rope", true);
}

TEST(merge, trees_merge_each_value_by_its_type)
{
    try_type("tree", false);
}

TEST(merge, histories_find_a_bug_in_each_merge)
{
    static const struct {
        enum plant plant;
        const char *type;
        const char *fault;
    } bugs[] = {
        {PLANT_EQUAL_SUMS_ARE_ONE, "counter", "nothing is lost, repeated or back"},
        {PLANT_RIVALS_DROPPED, "register", "merge.laws: register: ... associative"},
        {PLANT_ONE_NAME_FOR_EACH, "set", "nothing is lost, repeated or back"},
        {PLANT_ONE_ENTRY_A_HEIGHT, "log", "nothing is lost, repeated or back"},
        {PLANT_TAKEN_COMES_BACK, "queue", "nothing is lost, repeated or back"},
        {PLANT_ONE_INSERTION_A_PLACE, "rope", "nothing is lost, repeated or back"},
        {PLANT_REMOVAL_WINS, "tree", "nothing is lost, repeated or back"},
    };
    for (uint32_t i = 0; i < ARRAY_COUNT(bugs); i++) {
        const struct merge_type *type = planted_type_find(bugs[i].type);
        const char *fault = NULL;
        uint64_t conflicts = 0;
        planted = PLANT_NONE;
        CHECK_TEXT(merge_lab_run(type, 1, &conflicts) == NULL ? "" : "fault", "");
        planted = bugs[i].plant;
        for (uint64_t seed = 1; seed <= SEEDS && fault == NULL; seed++) {
            fault = merge_lab_run(type, seed, &conflicts);
        }
        CHECK_MENTIONS(fault == NULL ? bugs[i].type : fault, bugs[i].fault);
    }
    planted = PLANT_NONE;
}

/* The state after a step on it, as text; what the step answered goes to `word`. */
static const char *step(const char *type, const char *state, struct merge_update update,
                        enum sq_status expected)
{
    static char text[512];
    struct merge_buffer out = {.env = &merge_lab_env};
    struct merge_buffer answer = {.env = &merge_lab_env};
    const struct merge_bytes before = {state, strlen(state)};
    CHECK_EQUAL(merge_type_find(type)->apply(&out, &answer, before, &update), expected);
    snprintf(text, sizeof(text), "%.*s", (int)out.size, out.size == 0 ? "" : out.data);
    merge_buffer_release(&out);
    merge_buffer_release(&answer);
    return text;
}

static const char *merged(const char *type, const char *const *states, enum merge_outcome expected)
{
    static char text[512];
    struct merge_buffer out = {.env = &merge_lab_env};
    CHECK_EQUAL(merge_type_find(type)->merge(&out,
                                             (struct merge_bytes){states[0], strlen(states[0])},
                                             (struct merge_bytes){states[1], strlen(states[1])},
                                             (struct merge_bytes){states[2], strlen(states[2])}),
                expected);
    CHECK_EQUAL(out.conflicts, expected == MERGE_CONFLICT);
    snprintf(text, sizeof(text), "%.*s", (int)out.size, out.size == 0 ? "" : out.data);
    merge_buffer_release(&out);
    return text;
}

TEST(merge, an_update_that_is_sent_again_changes_nothing)
{
    static const struct {
        const char *type;
        uint32_t step;
        const char *state;
    } cases[] = {
        {"register", SQ_STEP_WRITE, "1 3.17 5\n2 3.18 6\n"},
        {"set", SQ_STEP_INCLUDE, "3.17 5\n"},
        {"log", SQ_STEP_APPEND, "1 3.17 5\n2 3.18 6\n"},
        {"queue", SQ_STEP_APPEND, "7 3.17 5\n"},
        {"rope", SQ_STEP_APPEND, "3.18 6\n3.17 5\n"},
    };
    for (uint32_t i = 0; i < ARRAY_COUNT(cases); i++) {
        const struct merge_update update = {
            .step = {.kind = cases[i].step, .value = 5}, .session = 3, .sequence = 17};
        CHECK_TEXT(step(cases[i].type, cases[i].state, update, SQ_OK), cases[i].state);
    }
}

TEST(merge, states_are_lines_that_people_can_read)
{
    struct merge_update update = {
        .step = {.kind = SQ_STEP_APPEND, .value = 5}, .session = 3, .sequence = 17, .place = 2};
    CHECK_TEXT(step("log", "4 1.1 9\n", update, SQ_OK), "4 1.1 9\n5 3.17.2 5\n");
    CHECK_TEXT(step("rope", "1.1 9\n", update, SQ_OK), "1.1 9\n3.17.2 5\n");
    update.step.other = 9;
    update.text = (struct merge_bytes){"of text", 7};
    CHECK_TEXT(step("rope", "1.1 9\n", update, SQ_OK), "3.17.2 of text\n1.1 9\n");
    update.text = (struct merge_bytes){"two\nlines", 9};
    CHECK_TEXT(step("rope", "1.1 9\n", update, SQ_E_MALFORMED), "");
    update = (struct merge_update){.step = {.kind = SQ_STEP_ADD, .value = -(uint64_t)5}};
    CHECK_TEXT(step("counter", "", update, SQ_OK), "-5 0\n");
    update.step.other = 1;
    CHECK_TEXT(step("counter", "4 7\n", update, SQ_E_PRECONDITION), "");
    update.step.key = 8;
    CHECK_TEXT(step("tree", "7 counter\n\t1 0\n9 counter\n\t1 0\n", update, SQ_E_PRECONDITION), "");
    update.step.other = 0;
    CHECK_TEXT(step("tree", "7 counter\n\t1 0\n9 counter\n\t1 0\n", update, SQ_OK),
               "7 counter\n\t1 0\n8 counter\n\t-5 0\n9 counter\n\t1 0\n");
}

TEST(merge, a_value_is_written_only_if_it_is_what_was_expected)
{
    struct merge_update update = {.step = {.kind = SQ_STEP_COMPARE, .value = 5}, .sequence = 9};
    CHECK_TEXT(step("register", "", update, SQ_OK), "1 0.9 5\n");
    CHECK_TEXT(step("register", "1 0.1 4\n", update, SQ_E_PRECONDITION), "");
    update.step.other = 4;
    CHECK_TEXT(step("register", "", update, SQ_E_PRECONDITION), "");
    CHECK_TEXT(step("register", "1 0.1 3\n2 0.1 4\n", update, SQ_OK), "3 0.9 5\n");
    CHECK_TEXT(step("register", "1 0.1 4\n2 0.1 3\n", update, SQ_E_PRECONDITION), "");
}

TEST(merge, whoever_saw_more_writes_wins_and_the_other_stays_beside_it)
{
    CHECK_TEXT(
        merged("register", (const char *[]){"1 1.1 5\n", "3 1.3 7\n", "2 2.1 6\n"}, MERGE_CONFLICT),
        "2 2.1 6\n3 1.3 7\n");
    CHECK_TEXT(
        merged("register", (const char *[]){"1 1.1 5\n", "2 1.3 6\n", "2 2.1 6\n"}, MERGE_CLEAN),
        "2 1.3 6\n2 2.1 6\n");
}

TEST(merge, a_value_with_two_types_is_a_conflict_until_it_is_written)
{
    const char *states[] = {"", "a/b counter\n\t5 0\n", "a/b register\n\t1 1.1 6\n"};
    const char *both = "a/b counter\n\t5 0\na/b register\n\t1 1.1 6\n";
    struct merge_update update = {.step = {.kind = SQ_STEP_ADD, .value = 1}, .path = {"a/b", 3}};
    CHECK_TEXT(merged("tree", states, MERGE_CONFLICT), both);
    CHECK_TEXT(step("tree", both, update, SQ_OK), "a/b counter\n\t6 0\na/b register\n\t1 1.1 6\n");
    update.step = (struct sq_step){.kind = SQ_STEP_WRITE, .value = 7};
    update.sequence = 9;
    CHECK_TEXT(step("tree", both, update, SQ_OK), "a/b register\n\t2 0.9 7\n");
    CHECK_TEXT(step("tree", states[1], update, SQ_OK), "a/b register\n\t1 0.9 7\n");
    update.step.kind = SQ_STEP_INCLUDE;
    CHECK_TEXT(step("tree", states[1], update, SQ_E_NOT_SUPPORTED), "");
}

TEST(merge, what_is_no_state_of_the_type_is_refused)
{
    static const char *const cases[][2] = {
        {"counter", "5 0"},
        {"counter", "5\n"},
        {"counter", "5 \n"},
        {"counter", "05 0\n"},
        {"counter", "-0 0\n"},
        {"counter", "- 0\n"},
        {"counter", "9223372036854775808 0\n"},
        {"counter", "1 1.1 5\n"},
        {"log", "5\n"},
        {"log", "0 1.1 5\n"},
        {"log", "1 1.1.0 5\n"},
        {"log", "1 1.1"},
        {"log", "1 1.1\n"},
        {"log", "2 1.1 5\n1 1.2 5\n"},
        {"log", "1 1.1 5\n2 1.1 5\n"},
        {"log", "18446744073709551616 1.1 5\n"},
        {"set", "1 1.1 5\n"},
        {"set", "1.1 10\n1.2 9\n"},
        {"rope", "1.1 5\n1.1 5\n"},
        {"tree", "a\n"},
        {"tree", "a counter\n"},
        {"tree", "a nothing\n\t1\n"},
        {"tree", "a tree\n\tb counter\n\t\t1\n"},
        {"tree", "b counter\n\t1 0\na counter\n\t1 0\n"},
        {"tree", "a counter\n\tx\n"},
    };
    for (uint32_t i = 0; i < ARRAY_COUNT(cases); i++) {
        const bool is_tree = strcmp(cases[i][0], "tree") == 0;
        const char *good = is_tree                               ? "a counter\n\t7 0\n"
                           : strcmp(cases[i][0], "counter") == 0 ? "7 0\n"
                           : strcmp(cases[i][0], "log") == 0     ? "9 9.9 9\n"
                                                                 : "9.9 9\n";
        const char *states[] = {good, cases[i][1], ""};
        CHECK_TEXT(merged(cases[i][0], states, MERGE_MALFORMED), "");
    }
    CHECK(merge_type_find("nothing") == NULL);
}

/* A type of somebody else's: the longer text. */
static enum merge_outcome merge_longest(struct merge_buffer *out, struct merge_bytes,
                                        struct merge_bytes left, struct merge_bytes right)
{
    const struct merge_bytes longest = left.size > right.size ? left : right;
    merge_buffer_append(out, longest.data, longest.size);
    return MERGE_SAME;
}

static const struct merge_type longest = {.name = "longest", .merge = merge_longest};
const struct merge_type *const merge_types_more[] = {&longest, NULL};

TEST(merge, a_plug_in_adds_types_of_its_own)
{
    const char *states[] = {"", "a longest\n\tx\n", "a longest\n\txy\n"};
    CHECK(merge_type_find("longest") == &longest);
    CHECK(merge_type_find("tree") != NULL);
    CHECK_TEXT(merged("tree", states, MERGE_SAME), states[2]);
}

TEST(merge, a_law_that_a_run_breaks_is_named)
{
    const struct merge_bytes left = {"ab", 2};
    const struct merge_bytes right = {"cd", 2};
    struct merge_buffer out = {.env = &merge_lab_env};
    (void)merge_lawfully(merge_type_find("longest"), &out, (struct merge_bytes){0}, left, right);
    CHECK_SNAPSHOT(merge_lab_broken, "merge.laws", "longest",
                   "merge(old, a, b) = merge(old, b, a)");
    merge_lab_broken[0] = 0;
    merge_buffer_release(&out);
}

/* Of two rivals stone beats scissors, these paper, and paper stone: fair to both sides, but who is
 * left of three is a matter of who meets first. */
static enum merge_outcome play(struct merge_buffer *out, struct merge_bytes old,
                               struct merge_bytes left, struct merge_bytes right)
{
    const char one = *(const char *)left.data;
    const char other = *(const char *)right.data;
    const char before = *(const char *)old.data;
    const bool is_left =
        one == other || other == before || (one != before && (one - other + 3) % 3 == 1);
    merge_buffer_append(out, is_left ? &one : &other, 1);
    return MERGE_SAME;
}

static enum sq_status choose(struct merge_buffer *out, struct merge_buffer *, struct merge_bytes,
                             const struct merge_update *update)
{
    merge_buffer_append(out, update->step.value == 1 ? "1" : "0", 1);
    return SQ_OK;
}

TEST(merge, three_sides_find_what_two_cannot)
{
    struct merge_type game = {
        .name = "game", .is_order_free = true, .merge = play, .apply = choose};
    struct merge_buffer out = {.env = &merge_lab_env};
    const struct merge_bytes old = {"9", 1};
    merge_lab_broken[0] = '\0';
    merge_lawfully(&game, &out, old, (struct merge_bytes){"0", 1}, (struct merge_bytes){"2", 1});
    CHECK_MENTIONS(merge_lab_broken, "merge.laws: game: ... associative");
    merge_lab_broken[0] = '\0';
    game.is_order_free = false;
    merge_lawfully(&game, &out, old, (struct merge_bytes){"0", 1}, (struct merge_bytes){"2", 1});
    CHECK_TEXT(merge_lab_broken, "");
    merge_buffer_release(&out);
}
