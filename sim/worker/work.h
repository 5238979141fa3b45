/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The worker side of the pool: executes orders and sends responses. */
#ifndef SQUALL_WORKER_WORK_H
#define SQUALL_WORKER_WORK_H

#include "sim/host/program/snapshot.h"
#include "sim/worker/ledger.h"
#include "sim/worker/pool.h"

#include <sys/types.h>

enum answer_kind {
    ANSWER_RESULT,    /* an encoded result follows */
    ANSWER_VIOLATION, /* the same with one violation; the run continues */
    /* the host refuses a resource that the run needs; a text of REFUSAL_SIZE follows */
    ANSWER_REFUSAL,
    ANSWER_BUG, /* the same text follows, and says where squall's own code has failed */
};
#define REFUSAL_SIZE 256

struct answer {
    uint64_t number;
    uint64_t digest_again;
    int64_t took_ns; /* real time for the order; > 0 */
    struct cpu_account account;
    enum answer_kind kind;
    enum snapshot_obstacle obstacle; /* to forking the runs of the order */
    bool is_last;                    /* the worker now exits normally */
};

/* Serves orders from the socket until it is closed. The worker ends when `parent` does. */
[[noreturn]] void work_serve(const struct pool_options *options, struct ledger *ledger, int socket,
                             pid_t parent);

#endif
