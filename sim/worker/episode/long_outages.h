/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Episodes restore a quorum after seconds. After minutes, the surviving nodes may have backed off
 * for about as long again, as TCP does. Further episodes test that, if it could matter to the
 * estimate. */
#ifndef SQUALL_WORKER_LONG_OUTAGES_H
#define SQUALL_WORKER_LONG_OUTAGES_H

#include "sim/worker/episode/episodes.h"

#define LONG_OUTAGE_PROBES 8

struct long_outage {
    int64_t phase_ns; /* with which episodes lose the quorum for as long as the fleet does */
    double usual_h;   /* the mean recovery in the episodes of the estimate, ... */
    double longer_h;  /* ... and in those with that phase */
};

/* The phase for the class with this index; 0: the class needs no test at this unavailability. With
 * an unavailability of 0, it gives each class that any estimate could need. */
int64_t long_outages_phase_ns(const struct episodes *episodes, uint32_t index,
                              double unavailability);
/* The episode with the phase for that of the estimate. Its number is below LONG_OUTAGE_PROBES. */
struct episode_id long_outages_probe(struct episode_id id, int64_t phase_ns);
/* True if a slower recovery makes `episodes->estimate` too low. It fetches the probes. */
bool long_outages_find(struct episodes *episodes, uint64_t seed, struct long_outage *found);

#endif
