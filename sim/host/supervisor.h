/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Supervisor: restarts a process that exited by itself, as systemd, Kubernetes or an Erlang
 * supervisor does, following its host's policy (spec_host.restart). A process killed by a fault is
 * left to that fault. */
#ifndef SQUALL_SIM_SUPERVISOR_H
#define SQUALL_SIM_SUPERVISOR_H

#include <stdint.h>

struct node;

/* Restart state of one node. */
struct supervisor {
    int64_t window_ns; /* start of the current interval of the start limit */
    uint32_t starts;   /* starts in that interval, from any cause; 0: none yet */
    int64_t started_ns;
    int64_t delay_ns;   /* delay before the last restart; 0: the next restart begins a new series */
    uint32_t retries;   /* restarts by the supervisor since any other start */
    bool is_pending;    /* a restart is scheduled */
    bool is_restarting; /* the supervisor is starting the process now */
};

/* Records a start of the node's process. */
void supervisor_started(struct node *node);
/* True if the policy would restart the process, should it exit now. */
bool supervisor_will_restart(const struct node *node);
/* Applies the restart policy to a process that exited by itself and is down. */
void supervisor_ended(struct node *node);
/* The kubelet restarts the containers of pods itself (pod/pod.h). Call this when one has ended.
 * Returns the time until its restart, and doubles the next one. */
int64_t supervisor_back_off(struct node *node);

#endif
