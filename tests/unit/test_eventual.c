/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The final-state checker for merging stores: a handwritten history per rule that violates only
 * that rule. */
#include "analysis/history/eventual.h"

#include "tests/unit/harness.h"
#include "tests/unit/scribe.h"

struct example {
    const char *history; /* its last operations look at the end */
    uint32_t looks;
    const char *anomaly; /* "": none; "idle": nothing was compared */
};

static void check_examples(const struct example *examples, uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        struct op_history op_history;
        struct finding finding;
        op_history_init(&op_history);
        finding_init(&finding);
        scribe_write(&op_history, examples[i].history);
        eventual_judge(&op_history, op_history.operations.count - examples[i].looks, NULL,
                       &finding);
        const char *found = finding.verdict == FINDING_VIOLATED ? finding.anomaly
                            : finding.compared == 0             ? "idle"
                                                                : "";
        unit_check_text(found, examples[i].anomaly, examples[i].history, __FILE__, __LINE__);
        finding_release(&finding);
        op_history_release(&op_history);
    }
}

TEST(eventual, each_rule_is_broken_alone)
{
    static const struct example examples[] = {
        {"ix1; ix2; >lx1", 1, "lost"},
        {"ax1; >lx", 1, "lost"},
        {"ix1; >lx; >lx1", 2, "lost"},
        {"ax1; >tx", 1, "lost"},
        {"ax1; ax2; >?tx; >tx", 1, "lost"},
        {"wx1; >rx", 1, "lost"},
        {"lx1", 1, "unexpected"},
        {"!ix1; >lx1", 1, "unexpected"},
        {"ax1; >tx1; >tx2; >tx", 2, "unexpected"},
        {"wx1; >rx2", 1, "unexpected"},
        {"ix1; >lx11", 1, "repeated"},
        {"ax1; >tx1; >tx1; >tx", 2, "back"},
        {"ax1; >tx1; >lx1", 1, "back"},
        {"px5; px5; >rx5", 1, "wrong-sum"},
        {"px5; >rx6", 1, "wrong-sum"},
        {"px5; ?nx2; >rx2", 1, "wrong-sum"},
        {"!px5; >rx5", 1, "wrong-sum"},
    };
    check_examples(examples, sizeof(examples) / sizeof(examples[0]));
}

TEST(eventual, what_was_seen_on_the_way_does_not_matter)
{
    static const struct example examples[] = {
        /* Old reads, elements taken on two sides, and what nobody knows the outcome of. */
        {"px5; >rx; >rx5", 1, ""},       {"ix1; >lx; >lx1", 1, ""},
        {"ax1; >tx1; >tx1; >tx", 1, ""}, {"ax1; ax2; >?tx; >tx2; >tx", 2, ""},
        {"?ix1; ix2; >lx12", 1, ""},     {"?ix1; ix2; >lx2", 1, ""},
        {"px5; ?nx2; >rx3", 1, ""},      {"px5; ?nx2; >rx5", 1, ""},
        {"tx1; ax1; >tx", 1, ""},        {"wx1; wx2; >rx1", 1, ""},
        {"wx1; px2; >rx1", 1, "idle"},   {"ax1; >lx1", 0, "idle"},
    };
    check_examples(examples, sizeof(examples) / sizeof(examples[0]));
}
