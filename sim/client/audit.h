/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Audit: when the load is over and the faults are healed, ordinary clients read back every key
 * that was written. The reads go into the history under load index + spec->load_count, so that
 * lost writes are seen by the checkers. */
#ifndef SQUALL_SIM_AUDIT_H
#define SQUALL_SIM_AUDIT_H

#include "sim/client/stub.h"

struct audit;

/* Does the spec ask for a check that needs it? */
bool audit_is_asked(const struct run_spec *spec);
/* The same, or the run counts its writes without a check. */
bool audit_is_wanted(const struct run_spec *spec);
/* The keys of such a run that still missed a write after the replicas had settled. */
uint64_t audit_missing_count(const struct audit *audit);
/* Begins; one audit a run. NULL: none is wanted. */
struct audit *audit_start(struct world *world);
/* To be called after every event: starts to read once the loads are at rest. True when all has been
 * read. */
bool audit_advance(struct audit *audit);
/* NULL is fine. */
/* The time at which the audit gives up, unless it is extended. */
int64_t audit_end_ns(const struct audit *audit);
/* Call at that time. True: reads still succeed or the system recovers, so the end has moved. */
bool audit_extend(struct audit *audit, bool is_recovering);
void audit_free(struct audit *audit);
struct stub *audit_stub(struct audit *audit, uint32_t load, uint32_t group);

#endif
