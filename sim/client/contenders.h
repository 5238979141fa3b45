/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Generates the workload `lock`. A contender gets a lease and tries to acquire a lock with it. As
 * the holder, it alternates between renewing the lease and writing to the protected resource, and
 * then revokes the lease. Each arrival of the load is the next operation of one idle contender.
 *
 * A few more contenders test expiry, each with a lock of its own. A tester acquires its lock, and
 * leaves the lease alone until it must have ended. It then acquires the lock with a new lease, and
 * tries to renew the old one. Testers start in turn, so that their leases expire at different
 * times. */
#ifndef SQUALL_SIM_CONTENDERS_H
#define SQUALL_SIM_CONTENDERS_H

#include "sim/client/workload.h"

struct contenders;

/* `workload` supplies keys and unique values, and must outlive the result. */
struct contenders *contenders_new(struct workload *workload);
void contenders_free(struct contenders *contenders); /* NULL is fine */
/* Generates the next operation, which the caller must send. Returns false if every contender is
 * busy or paused. */
bool contenders_draw(struct contenders *contenders, struct workload_source *source, int64_t now_ns,
                     struct workload_call *call);
void contenders_complete(struct contenders *contenders, uint32_t actor,
                         const struct sq_operation *operation);

#endif
