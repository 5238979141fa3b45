/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The element checkers: a handwritten history per rule that violates only that rule, and small
 * random histories against reference checkers (elements_lab.h). */
#include "analysis/history/elements.h"

#include "tests/unit/elements_lab.h"
#include "tests/unit/harness.h"
#include "tests/unit/scribe.h"
#include "tests/unit/small_histories.h"
#include "tests/unit/snapshot.h"

#define ROUNDS 2000

struct example {
    const char *judge;
    const char *history;
    const char *anomaly; /* "": none; "idle": nothing was compared */
};

static void check_example(const struct example *example)
{
    struct op_history op_history;
    struct finding finding;
    op_history_init(&op_history);
    finding_init(&finding);
    scribe_write(&op_history, example->history);
    elements_find(example->judge)(&op_history, &finding);
    const char *found = finding.verdict == FINDING_VIOLATED ? finding.anomaly
                        : finding.compared == 0             ? "idle"
                                                            : "";
    unit_check_text(found, example->anomaly, example->history, __FILE__, __LINE__);
    finding_release(&finding);
    op_history_release(&op_history);
}

TEST(elements, each_rule_is_broken_alone)
{
    static const struct example examples[] = {
        {"set", "ix1; >lx", "lost"},
        {"set", "?ix1; >lx1; >lx", "lost"},
        {"set", "lx1", "unexpected"},
        {"set", "!ix1; >lx1", "unexpected"},
        {"set", "lx1; >ix1", "unexpected"},
        {"set", "ix1; >lx11", "duplicate"},
        {"queue", "ax1; >tx", "lost"},
        {"queue", "ax1; ax2; >?tx; >tx", "lost"},
        {"queue", "tx1", "unexpected"},
        {"queue", "!ax1; >tx1", "unexpected"},
        {"queue", "ax1; >tx1; >tx1", "duplicate"},
        {"log", "ax1=0; >lx", "lost-write"},
        {"log", "ax1; >lx", "lost-write"},
        {"log", "ax1=0; >ax2=1; >lx12; >lx1", "lost-write"},
        {"log", "ax1=0; ax2=0", "inconsistent-offsets"},
        {"log", "ax1=0; >ax2=1; >lx2", "poll-skip"},
        {"log", "ax1=0; >ax2=1; >lx1@1", "poll-repeat"},
        {"log", "?ax1; >lx1@1; >lx1@2", "duplicate"},
        {"log", "?ax1; >lx11", "duplicate"},
        {"log", "lx1", "unexpected"},
        {"counter", "px5; >rx", "out-of-bounds"},
        {"counter", "px5; rx6", "out-of-bounds"},
        {"counter", "!px5; rx5", "out-of-bounds"},
        {"counter", "px5; >?nx2; >rx2", "out-of-bounds"},
        {"bank", "mx5 py5; >rx ry5", "wrong-total"},
        {"bank", "px5 my5; >rx5 oy5", "negative"},
        {"bank", "nx5 py5; >rx ry", "wrong-balance"},
        {"bank", "nx2 py2; >ox4 ry4", "wrong-balance"},
        {"bank", "nx2 py2; !nx3 py3; >ox5 ry5", "wrong-balance"},
        {"bank", "nx2 py2; ?nx3 py3; >ox3 ry3", "wrong-balance"}, /* within the bounds */
        {"unique-ids", "ux1; ux1", "duplicate"},
    };
    for (uint32_t i = 0; i < sizeof(examples) / sizeof(examples[0]); i++) {
        check_example(&examples[i]);
    }
}

TEST(elements, what_is_allowed_is_not_told)
{
    static const struct example examples[] = {
        /* Late, but there in the end; never added for certain; not looked for since. */
        {"set", "ix1; >lx; >lx1", ""},
        {"set", "?ix1; >lx; >ix2; >lx2", ""},
        {"set", "lx; ix1", "idle"},
        {"set", "ix1; >ix1; >lx1; !ix2", ""},
        {"set", "ax1; >lx", "idle"},
        /* Who got no answer may have taken it; it was empty before; it comes later. */
        {"queue", "ax1; >?tx; >tx", ""},
        {"queue", "tx; >ax1; >tx1", ""},
        {"queue", "ax1; >tx; >tx1", ""},
        {"queue", "ax1; ?ax2", "idle"},
        {"log", "ax1=0; >ax2=1; >lx2@1; >lx1#1", ""},
        {"log", "ax1=0; >lx; >lx1", ""},
        {"log", "?ax1; >lx", "idle"},
        {"counter", "px5; rx; rx5; >?mx2; rx3; rx5", ""},
        {"counter", "px5", "idle"},
        {"counter", "px5; wx1; >rx1", "idle"},
        /* The bank's own account may owe; a read of one account says nothing of the sum. */
        {"bank", "nx5 py5; >ox5 ry5; >ry5", ""},
        {"bank", "nx5 py5; >rx ry; >ox5 ry5", ""}, /* a stale read */
        {"bank", "nx2 py2; ?nx3 py3; ?nx4 py4; >ox6 ry6", ""},
        {"bank", "nx5 py5; rx ry", ""},
        {"bank", "nx5 py5; >ry5", "idle"},
        {"bank", "px5; >rx5", "idle"},
        {"unique-ids", "ux1; !ux2; ux3", ""},
        {"unique-ids", "!ux2", "idle"},
    };
    for (uint32_t i = 0; i < sizeof(examples) / sizeof(examples[0]); i++) {
        check_example(&examples[i]);
    }
    CHECK(elements_find("register") == NULL);
}

static void check_words(const char *judge, const char *history, const char *words)
{
    struct op_history op_history;
    struct finding finding;
    op_history_init(&op_history);
    finding_init(&finding);
    scribe_write(&op_history, history);
    for (uint32_t i = 0; i < op_history.operations.count; i++) {
        struct op_history_operation *operation = op_history_at(&op_history, i);
        operation->invoked = (sq_time)operation->start * 1000000;
        operation->completed = (sq_time)operation->finish * 1000000;
    }
    elements_find(judge)(&op_history, &finding);
    CHECK_SNAPSHOT(text_of(&finding.text), words);
    finding_release(&finding);
    op_history_release(&op_history);
}

TEST(elements, the_element_is_named_in_words)
{
    check_words("set", "?ix7; >lx7; >lx", "#0 ... 7 ... #1 ... #2");
    check_words("set", "!ix7; >lx7", "#1 ... 7 ... #0");
    check_words("queue", "ax1; >tx", "#0 ... 1 ... #1");
    check_words("log", "ax1=0; >ax2=1; >lx2", "#2 ... 2 ... 0 ... #1 ... 1");
    check_words("counter", "px5; >rx6", "#1 ... 101 ... 6 ... 5 ... 5");
    check_words("bank", "px5 my5; >rx5 oy5", "#1 ... -5");
    check_words("set", "ix1; ix2; >lx2; >lx12; ix3", "2 ... 1 ... 1 ... 1 ... 2ms");
}

/* -------------------------------------------------------------------------------- side by side */

TEST(elements, agree_with_the_words_of_their_contract)
{
    static const char *const judges[] = {"set", "queue", "log", "counter", "bank"};
    for (uint32_t i = 0; i < sizeof(judges) / sizeof(judges[0]); i++) {
        const struct small_score score = lab_compare_elements(judges[i], ROUNDS);
        unit_check_equal(score.wrong, 0, judges[i], __FILE__, __LINE__);
        CHECK(score.valid >= ROUNDS / 4);
        CHECK(score.valid <= ROUNDS / 4 * 3);
    }
}
