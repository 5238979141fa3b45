/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Restarts the services of `afterRestartOf` before the final reads. One node is away at a time, so
 * that a proxy finds its servers when it starts. The restart is no fault, and only the checks of
 * the data are meant to notice it. */
#ifndef SQUALL_HOST_FINAL_RESTART_H
#define SQUALL_HOST_FINAL_RESTART_H

#include <stdint.h>

struct node;
struct world;

struct final_restart {
    enum { FINAL_RESTART_NONE, FINAL_RESTART_BEGUN, FINAL_RESTART_DONE } phase;
    bool was_listening;
    uint32_t incarnation; /* that it stops */
    int64_t started_ns;   /* of that incarnation */
    int64_t due_ns;       /* the wait for the next one ends then */
};

/* Call after each event, until it returns true: all restarts are then over. */
bool final_restart_advance(struct world *world);
/* True while it stops or starts the node. */
bool final_restart_is_active(const struct node *node);
/* The node's latest start apart from that restart. */
int64_t final_restart_earlier_start_ns(const struct node *node);

/* services.c has these, for runs with programs. */
struct final_restart *services_final_restart(const struct node *node);
bool services_is_sound(struct node *node);
bool services_is_listening(struct node *node);

#endif
