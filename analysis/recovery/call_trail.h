/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Follows the requests that did not recover from one service to the next, and says where they end.
 * It compares the later half of the failure with the time before the faults. It states only what
 * the traffic shows, and changes no verdict. */
#ifndef SQUALL_ANALYSIS_CALL_TRAIL_H
#define SQUALL_ANALYSIS_CALL_TRAIL_H

#include "analysis/recovery/recovery_review.h"

struct unrecovered {
    struct recovery_terms terms;
    struct recovery_finding finding; /* without a flow: everything has recovered */
};

struct call_trail {
    const char *kind; /* an identifier of the list `causes` in JSON */
    uint32_t group;   /* at fault */
    sq_node node;     /* of that group; SQ_NODE_NONE: no single one is known */
    uint32_t witness; /* the group whose output may explain it */
    char text[RESULT_WORDS_SIZE];
};

/* The result must have its notes, and the windows of its hops. */
struct call_trail call_trail_follow(const struct unrecovered *unrecovered,
                                    const struct run_result *result);

#endif
