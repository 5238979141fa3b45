/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A node sends messages only to members of its configuration. Adapters report SQ_SEE_STRAY when the
 * code under test asks for a message to an address that stands for nobody; such a message is lost
 * silently on a real network, and with it a vote or an acknowledgement. Each incarnation that loads
 * a Raft log counts as one comparison: the report is made only when something is wrong, so the
 * number of Raft nodes watched is all that can be said. */
#include "analysis/check/check.h"

#include "sim/base/base.h"

#include <inttypes.h>

static void on_seen(struct check *check, const struct sq_seen *seen)
{
    check->comparisons++;
    if (seen->what == SQ_SEE_LOADED) {
        return;
    }
    ASSERT(seen->what == SQ_SEE_STRAY);
    struct check_place place = check_place_of(seen);
    check_violate(check, &place,
                  "%s sent a message to id %" PRIu64 ", which is not in its configuration",
                  check_node_name(check, seen->node), seen->a);
}

const struct check_ops check_raft_no_stray_message = {
    .sees = 1u << SQ_SEE_STRAY | 1u << SQ_SEE_LOADED,
    .on_seen = on_seen,
};
