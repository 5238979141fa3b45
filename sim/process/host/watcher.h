/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * How a debugger (sim/process/debug) takes part in the turns of all nodes. */
#ifndef SQUALL_PROCESS_WATCHER_H
#define SQUALL_PROCESS_WATCHER_H

#include "sim/process/host/process.h"

struct watcher {
    /* squall is about to give the turn to a thread of the node. */
    void (*on_turn)(struct process *process);
    /* Replaces squall's wait for the turn. True: the programs have run for the whole time. */
    bool (*wait)(struct process *process, int64_t timeout_ns);
    /* squall is about to kill the node's processes. */
    void (*on_kill)(struct process *process);
    /* False while the programs' CPU time must not count toward time.cpuLimit. */
    bool (*counts_cpu)(void);
};

/* NULL: there is no debugger. */
extern const struct watcher *run_watcher;

#endif
