/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The answer for every built-in check and every result that the check can have. */
#include "analysis/check/names.h"
#include "analysis/answer/check_phrases.h"
#include "sim/spec/judging.h"
#include "tests/unit/judged.h"
#include "tests/unit/snapshot.h"

#include <strings.h>

enum result { PASSED, FAILED, EXPECTED, UNDECIDED, IDLE, INTERRUPTED, RESULT_COUNT };

/* The first run has the result, and the others pass. */
static void add_runs(struct judged *judged, const char *check, enum result result)
{
    struct err err = {0};
    for (uint64_t seed = 1; seed <= (result == INTERRUPTED ? 3 : 4); seed++) {
        struct run_result *run = &judged->run;
        result_clear(run);
        run->seed = seed;
        struct result_check *row = result_check_row(run, check);
        row->comparisons = result == IDLE ? 0 : 5;
        if (seed == 1 && result == UNDECIDED) {
            row->is_unknown = true;
            run->verdict = VERDICT_UNKNOWN;
        } else if (seed == 1 && (result == FAILED || result == EXPECTED)) {
            struct result_violation *violation = vec_push(&run->violations);
            result_copy_text(violation->check, sizeof(violation->check), check);
            result_mark_violated(run);
            run->verdict = VERDICT_FAIL;
        }
        add_run(judged, 0, run);
    }
    CHECK(results_commit(judged->results, &err));
}

static bool starts_with(const char *text, const char *phrase)
{
    return strncasecmp(text, phrase, strlen(phrase)) == 0;
}

static void check_answer(const char *check, enum result result)
{
    static const int statuses[RESULT_COUNT] = {EXIT_HELD,    EXIT_CHECK_FAILED, EXIT_HELD,
                                               EXIT_UNKNOWN, EXIT_UNKNOWN,      EXIT_INTERRUPTED};
    const struct check_phrases *phrases = check_phrases_find(check);
    struct judged judged;
    REQUIRE(phrases != NULL);
    REQUIRE(open_judged(&judged, "squall: 2\nname: judged\nsystem: {model: server, nodes: 1}\n"
                                 "load: {web: {rate: 10/s}}\nseeds: 1..4\n"));
    struct spec_check asked = {.word = SPEC_ALWAYS, .name = check};
    struct run_spec spec = *judged.cells[0].spec;
    spec.checks = &asked;
    spec.check_count = 1;
    if (result == EXPECTED) {
        spec.expect = SPEC_EXPECT_VIOLATED;
        spec.expect_checks = &check;
        spec.expect_check_count = 1;
    }
    judged.cells[0].spec = &spec;
    judged.asked.end = result == INTERRUPTED ? ASKED_INTERRUPTED : ASKED_WHOLE;
    add_runs(&judged, check, result);
    CHECK_EQUAL(judge(&judged), statuses[result]);
    const struct outcome_answer *answer = &judged.outcome.answer;
    const char *const data[RESULT_COUNT] = {[PASSED] = "4",         [FAILED] = "1 ... 4",
                                            [EXPECTED] = "1 ... 4", [UNDECIDED] = check,
                                            [IDLE] = check,         [INTERRUPTED] = "3 ... 4"};
    CHECK_EQUAL(starts_with(answer->text, phrases->passed), result == PASSED);
    CHECK_EQUAL(starts_with(answer->text, phrases->failed), result == FAILED || result == EXPECTED);
    CHECK_MENTIONS(answer->text, data[result]);
    CHECK_EQUAL(answer->remark[0] != '\0', result == EXPECTED);
    if (strcmp(check, "linearizable") == 0) {
        CHECK_SNAPSHOT(answer->text);
        if (result == EXPECTED) {
            CHECK_SNAPSHOT(answer->remark);
        }
    }
    CHECK_EQUAL(answer->question == OUTCOME_ASKS_CORRECTNESS, result <= EXPECTED);
    outcome_release(&judged.outcome);
    close_judged(&judged);
}

TEST(answer, every_check_has_one_for_every_result)
{
    for (const char *const *name = checks_names; *name != NULL; name++) {
        for (enum result result = PASSED; result < RESULT_COUNT; result++) {
            check_answer(*name, result);
        }
    }
}
