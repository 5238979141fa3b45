/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Checks that the :ok record of an operation repeats the request of its invocation. The reader
 * takes the steps from the completion, so a step that is dropped or changed there would escape
 * every check.
 */
#ifndef SQUALL_ANALYSIS_JEPSEN_MATCH_H
#define SQUALL_ANALYSIS_JEPSEN_MATCH_H

#include "analysis/history/edn.h"
#include "analysis/history/jepsen.h"

struct jepsen_mismatch {
    const char *member; /* "f", "key" or "value" */
    const struct edn *invoked;
    const struct edn *completed;
};

/* Both records are maps. A member that either record omits or leaves nil matches anything, and so
 * do the results of reads. Returns false and fills `mismatch` if the requests differ. */
bool jepsen_match(enum jepsen_model model, const struct edn *invocation,
                  const struct edn *completion, struct jepsen_mismatch *mismatch);

#endif
