/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The writes that a store may lose with `exceptLast`: those of the last period before a crash of a
 * node. A store cannot sync while it is paused or its disk is slow, so such time does not count.
 * An orderly stop is no crash, unless the program has had a disk error.
 *
 * Example: with `exceptLast: 2s`, a kill at 5 s may lose a write from 4 s, but none from 2 s. A
 * program that exits with status 0 after SIGTERM must keep both. */
#ifndef SQUALL_ANALYSIS_LOSS_WINDOW_H
#define SQUALL_ANALYSIS_LOSS_WINDOW_H

#include "analysis/check/check.h"

struct loss_windows {
    int64_t length_ns;
    struct vec stalls;       /* struct loss_period, in order. The last one may be open. */
    uint32_t open_count;     /* of the faults that make up that one */
    struct vec windows;      /* struct loss_period: each ends with a crash */
    struct node_set stopped; /* nodes whose next exit is an orderly stop */
    int64_t first_ack_ns;
    bool has_older_write; /* some crash came after a write that it must not lose */
};

void loss_windows_init(struct loss_windows *windows);
void loss_windows_release(struct loss_windows *windows);
void loss_windows_begin(struct loss_windows *windows, int64_t length_ns);
void loss_windows_on_ack(struct loss_windows *windows, int64_t time_ns);
void loss_windows_on_fault(struct loss_windows *windows, const struct check_run *run);
void loss_windows_on_probe(struct loss_windows *windows, sq_node node, const char *name);
void loss_windows_on_life(struct loss_windows *windows, const struct check_run *run,
                          const struct sq_life_event *life);
/* True if a crash so far may have lost the update. `windows` is a struct loss_windows. */
bool loss_windows_have(const void *windows, const struct kv_operation *update);

#endif
