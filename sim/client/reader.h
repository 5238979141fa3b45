/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Sends squall's own reads to the target of a load: the final reads (audit.h) and the reads after a
 * restart (read_back.h). They enter the history under spec_reader_load, so checkers see them and
 * the load's metrics do not. */
#ifndef SQUALL_SIM_READER_H
#define SQUALL_SIM_READER_H

#include "sim/client/stub.h"
#include "squall_check.h"

struct reader {
    struct world *world;
    uint32_t load;
    enum spec_reader kind;
    /* The load's routing, without limits, budgets or hedging. The owner sets timeouts and retries
     * before the first read. */
    struct spec_client policy;
    struct stub_count *counts;
    struct stub **stubs; /* by copy of the target; NULL: not used yet */
};

void reader_init(struct reader *reader, struct world *world, uint32_t load, enum spec_reader kind);
void reader_release(struct reader *reader);
struct stub *reader_stub(struct reader *reader, uint32_t group);
/* The workload's read of a key. `steps` has room for SQ_STEPS_MAX. */
struct sq_operation reader_read_of(const struct spec_load *spec, uint64_t key,
                                   struct sq_step *steps);
/* `operation.process` must be new in the run. `options.context` is the reader, and the low half of
 * `options.word` becomes the operation's place in the history. */
void reader_send(struct reader *reader, struct sq_operation operation,
                 struct stub_call_options options);

#endif
