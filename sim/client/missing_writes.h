/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The keys whose latest final read has missed an acknowledged write. The audit reads them again
 * while the replicas settle. */
#ifndef SQUALL_SIM_MISSING_WRITES_H
#define SQUALL_SIM_MISSING_WRITES_H

#include "sim/base/map.h"
#include "sim/client/history.h"
#include "sim/spec/run.h"

struct missing_writes {
    const struct run_spec *spec;
    struct map latest; /* (group, key) -> the last invocation of an acknowledged write */
    struct map ends; /* (group, key, value) -> the last moment at which it may have been written */
    uint64_t count;  /* of keys that are permanently missing */
    bool has_found;  /* some read has returned a value */
    bool has_missed; /* a read of the load has found nothing after a write */
    int64_t due_ns;  /* the replicas have settled by then; 0: no read has missed a write */
};

/* Takes the writes of the history so far. */
void missing_writes_init(struct missing_writes *missing, const struct run_spec *spec,
                         const struct history *history);
void missing_writes_release(struct missing_writes *missing);
/* For each successful final read of a register. True: repeat it later. */
bool missing_writes_await(struct missing_writes *missing, const struct sq_operation *read,
                          bool is_repeated);
/* The keys that are permanently missing. Faults are not blamed for a server that has never
 * returned a write, although the load has asked for some. */
uint64_t missing_writes_count(const struct missing_writes *missing);

#endif
