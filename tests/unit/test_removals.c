/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * When a removed element may be seen again. */
#include "analysis/history/removals.h"

#include "tests/unit/harness.h"
#include "tests/unit/scribe.h"

/* Each client has its own node. */
static bool is_back(const char *history, enum removals_server server)
{
    struct op_history op_history;
    struct finding finding;
    op_history_init(&op_history);
    finding_init(&finding);
    scribe_write(&op_history, history);
    for (uint32_t i = 0; i < op_history.operations.count; i++) {
        op_history_at(&op_history, i)->answered_by =
            (sq_node)op_history_at(&op_history, i)->process;
    }
    removals_judge(&op_history, server, &finding);
    const bool is_violated = finding.verdict == FINDING_VIOLATED;
    finding_release(&finding);
    op_history_release(&op_history);
    return is_violated;
}

TEST(removals, a_node_must_keep_its_own)
{
    CHECK(is_back("ix1; >1tx1; >1tx1", REMOVALS_RESPONDER));
    CHECK(is_back("ix1; >1tx1; >1lx1", REMOVALS_RESPONDER));
    CHECK(is_back("ix1; >1tx1; >2tx1", REMOVALS_ONLY_NODE));
}

TEST(removals, other_nodes_concurrent_reads_and_late_additions_are_allowed)
{
    CHECK(!is_back("ix1; >1tx1; >2tx1", REMOVALS_RESPONDER));
    CHECK(!is_back("ix1; >1tx1; >1tx1", REMOVALS_UNKNOWN));
    CHECK(!is_back("ix1; >tx1; lx1", REMOVALS_ONLY_NODE));
    CHECK(!is_back("?ix1; >tx1; >lx1", REMOVALS_ONLY_NODE));
    CHECK(!is_back("ix1; >tx1; >ix1; >lx1", REMOVALS_ONLY_NODE));
}
