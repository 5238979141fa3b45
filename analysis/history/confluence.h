/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Confluence checker (Hellerstein & Alvaro, "Keeping CALM: when distributed consistency is easy",
 * 2020): only monotone queries need no coordination. The same updates are delivered in several
 * orders. A query is monotone if these conditions are met in each order:
 *
 *   two-answers   its final result is the same
 *   taken-back    intermediate results stay true: the final result contains them
 *   shrunk        no replica returns less than it returned before
 *   first-come    an update's response (the element taken, or whether the condition was met) does
 *                 not depend on arrival order
 * A violation has the name of the condition, and is shown with two orders that disagree.
 *
 * Counters grow upwards, lists and sets grow by elements, and a register grows once, from nil to a
 * value. Requests must not depend on responses: if they differ in another order, the result is
 * unknown. The keys of an operation with an unknown or differing outcome are excluded. */
#ifndef SQUALL_ANALYSIS_CONFLUENCE_H
#define SQUALL_ANALYSIS_CONFLUENCE_H

#include "analysis/history/finding.h"
#include "analysis/history/ordering.h"

struct confluence {
    const struct ordering *orders; /* the first one is the run itself */
    uint32_t count;                /* at least 2 */
    const struct sq_node_info *nodes;
    uint32_t node_count;
};

/* `finding` must be initialised and empty. Its operations refer to the first order. */
void confluence_judge(const struct confluence *confluence, struct finding *finding);

#endif
