/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * An availability estimate multiplies failure rates by the outages that short runs (episodes) have
 * measured. It means nothing if those runs show one of these flaws:
 *
 *   untested-group       a group has failure rates, but the load never reached it
 *   no-steady-state      the error rate kept changing while all nodes were up
 *   untested-load        no request of a load succeeded
 *   wrong-quorum         the service needed more or fewer nodes than the scenario says
 *   discarded-episodes   no episode got as far as its failure, which no scenario can accept
 *
 * Unless the scenario accepts the flaw, the estimate is withheld. Its figures are then not loaded
 * at all, so no threshold, table or chart can use them.
 *
 * For example, a scenario says that 2 of 3 nodes are needed, but requests succeed with 1. The
 * downtime would include hours in which the service works, so squall gives none. */
#ifndef SQUALL_ANALYSIS_ESTIMATE_FLAWS_H
#define SQUALL_ANALYSIS_ESTIMATE_FLAWS_H

#include "sim/spec/interference.h"
#include "sim/spec/run.h"

struct estimate_flaw {
    uint32_t cell;
    enum interference_kind kind;
    const char *subject;                 /* the group or load; "": none */
    int64_t unsteady_ns;                 /* no-steady-state: how long the episodes waited */
    const struct spec_node_group *group; /* wrong-quorum; NULL: the first group */
    uint32_t needed;                     /* wrong-quorum: the nodes that the requests needed */
};

/* The path of a probe or health check, if the loads call nothing else; otherwise NULL. */
const char *estimate_probe_path(const struct run_spec *spec);

#endif
