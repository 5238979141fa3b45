/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Checker plugins, tested without a shared object. */
#include "tests/unit/judge_fixture.h"
#include "tests/unit/snapshot.h"

static struct fixture f;
static const struct sq_judge *judge;
static char told[64]; /* a letter for each call */
static sq_time look_at;

static void note(char letter)
{
    const size_t length = strlen(told);
    told[length < sizeof(told) - 1 ? length : 0] = letter;
}

static void on_invoke(void *context, const struct sq_operation *operation)
{
    CHECK(context == &f);
    CHECK(operation->outcome == SQ_OUTCOME_OPEN);
    note('i');
}

static void on_complete(void *, const struct sq_operation *operation)
{
    note('c');
    judge->compare(judge->context, 2);
    if (operation->key == 7) {
        judge->violate(judge->context, operation->completed, 1, "seven");
    }
}

static void on_seen(void *, const struct sq_seen *seen)
{
    note('s');
    if (seen->a == 13) {
        judge->violate(judge->context, seen->time, seen->node, "thirteen");
    }
}

static void on_life(void *, const struct sq_life_event *life)
{
    note('l');
    look_at = life->time;
}

static void on_look(void *, const struct sq_look *look)
{
    note('L');
    look_at = look->time < 50 * NS_PER_S ? INT64_MAX : look->time;
}

static bool wants_updates;

static void begin(const struct sq_checked_run *run, struct sq_observer *observer)
{
    CHECK_EQUAL(run->seed, 42);
    CHECK_EQUAL(run->node_count, 2);
    CHECK_TEXT(run->nodes[1].name, "n2");
    CHECK_TEXT(run->options, "some");
    judge = run->judge;
    told[0] = '\0';
    memset(told, 0, sizeof(told));
    look_at = INT64_MAX;
    *observer = (struct sq_observer){.context = &f,
                                     .on_invoke = on_invoke,
                                     .on_complete = on_complete,
                                     .on_seen = on_seen,
                                     .on_life = on_life,
                                     .look_at = &look_at,
                                     .on_look = on_look,
                                     .wants_updates = wants_updates};
}

static void end(void *context, const struct sq_look *look)
{
    CHECK(context == &f);
    note(look == NULL ? 'e' : 'E');
}

static bool is_crashing;

static bool call(void (*function)(void *argument), void *argument, char *how, size_t size)
{
    if (is_crashing) {
        snprintf(how, size, "died");
        return false;
    }
    function(argument);
    return true;
}

static void start(void)
{
    static const struct sq_checker table = {.begin = begin, .end = end};
    static const struct spec_checker checker = {.table = &table, .options = "some", .call = call};
    static const struct sq_disks disks;
    is_crashing = false;
    fixture_init(&f, 2);
    fixture_add_check(&f, SPEC_ALWAYS, "mine");
    f.checks[0].checker = &checker;
    f.disks = &disks;
    fixture_begin(&f);
}

TEST(check_plugin, it_is_told_who_has_which_updates_when_it_asks)
{
    for (uint32_t i = 0; i < 2; i++) {
        wants_updates = i > 0;
        start();
        CHECK_EQUAL(f.observer->wants_updates, wants_updates);
        fixture_finish(&f);
        fixture_release(&f);
    }
    wants_updates = false;
}

TEST(check_plugin, it_sees_what_happens_and_looks_when_it_wants_to)
{
    start();
    fixture_write(&f, 1, 2, SQ_OUTCOME_OK);
    fixture_see(&f, 0, SQ_SEE_LEADER, 1, 0, 0);
    CHECK_EQUAL(*f.observer->look_at, INT64_MAX);
    fixture_life(&f, 1, SQ_LIFE_READY);
    CHECK_EQUAL(*f.observer->look_at, f.now);
    const struct sq_look look = {f.now, f.event, f.disks};
    f.observer->on_look(f.observer->context, &look);
    CHECK_EQUAL(*f.observer->look_at, INT64_MAX);
    CHECK_EQUAL(fixture_finish(&f), VERDICT_PASS);
    CHECK_TEXT(told, "icslLE");
    CHECK_EQUAL(fixture_row(&f)->comparisons, 2);
    fixture_release(&f);
}

TEST(check_plugin, its_first_violation_is_that_of_the_check)
{
    start();
    fixture_see(&f, 1, SQ_SEE_LEADER, 13, 0, 0);
    const uint64_t event = f.event;
    fixture_write(&f, 7, 2, SQ_OUTCOME_OK);
    CHECK_EQUAL(fixture_finish(&f), VERDICT_FAIL);
    const struct result_violation *first = result_first_violation(&f.result);
    CHECK_TEXT(first->check, "mine");
    CHECK_TEXT(first->message, "thirteen");
    CHECK_TEXT(first->node_name, "n2");
    CHECK_EQUAL(first->event, event);
    CHECK_EQUAL(f.result.violations.count, 1);
    fixture_release(&f);
}

TEST(check_plugin, a_run_that_is_cut_short_has_nothing_to_look_at)
{
    start();
    f.disks = NULL;
    fixture_finish(&f);
    CHECK_TEXT(told, "e");
    CHECK_EQUAL(fixture_row(&f)->comparisons, 0);
    fixture_release(&f);
}

TEST(check_plugin, one_that_crashes_is_a_violation_of_its_own_and_decides_nothing)
{
    start();
    is_crashing = true;
    fixture_see(&f, 1, SQ_SEE_LEADER, 13, 0, 0);
    is_crashing = false;
    fixture_see(&f, 1, SQ_SEE_LEADER, 13, 0, 0);
    CHECK_EQUAL(fixture_finish(&f), VERDICT_FAIL);
    CHECK_TEXT(result_first_violation(&f.result)->check, "crash:mine");
    CHECK_SNAPSHOT(fixture_message(&f));
    CHECK(fixture_row(&f)->is_unknown);
    CHECK_TEXT(told, "");
    fixture_release(&f);
}

TEST(check_plugin, one_that_never_stops_to_look_is_stopped)
{
    start();
    look_at = 60 * NS_PER_S;
    const struct sq_look look = {60 * NS_PER_S, 1, f.disks};
    f.observer->on_look(f.observer->context, &look);
    CHECK_EQUAL(*f.observer->look_at, INT64_MAX);
    CHECK_EQUAL(fixture_finish(&f), VERDICT_UNKNOWN);
    fixture_release(&f);
}
