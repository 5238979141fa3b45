/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The timer behind a node's /dev/watchdog, after Linux's softdog. It runs on the node's monotonic
 * clock, also while the programs are paused or gone. When it expires, it resets the host
 * (sim/fault/reset.h). The node's kernel has the device (sim/process/preload/core/watchdog.c). */
#ifndef SQUALL_SIM_WATCHDOG_H
#define SQUALL_SIM_WATCHDOG_H

#include <stdint.h>

#define WATCHDOG_TIMEOUT_S 60

struct node;
struct sched_event;
struct sq_env;

struct watchdog_device {
    int32_t timeout_s; /* 0: WATCHDOG_TIMEOUT_S */
    bool is_running;
    bool is_open;
    bool expects_close; /* the latest write had the magic character */
    bool was_pinged;    /* since the latest WDIOC_GETSTATUS */
    bool has_keepalive; /* a program has written to it, or has called WDIOC_KEEPALIVE */
};

struct watchdog {
    struct watchdog_device device; /* it lasts until the host loses power */
    uint64_t timer;                /* a sched_handle; 0: none */
    bool has_keepalive;            /* in any boot */
    bool has_excused_reset;
};

static inline int32_t watchdog_timeout_s(const struct watchdog_device *device)
{
    return device->timeout_s != 0 ? device->timeout_s : WATCHDOG_TIMEOUT_S;
}

/* The last descriptor is closed. The caller pings a watchdog that keeps running. */
static inline void watchdog_close(struct watchdog_device *device)
{
    device->is_running = device->is_running && !device->expects_close;
    device->is_open = device->expects_close = false;
}

struct watchdog *operator_watchdog(struct node *node);

/* The state that a new process of the node finds. */
struct watchdog_device watchdog_device_of(struct sq_env *env);
/* A program has changed the device. With `is_ping`, a running timer restarts. */
void watchdog_update(struct sq_env *env, struct watchdog_device device, bool is_ping);
/* The node's processes end, or its host loses power. */
void watchdog_on_stop(struct node *node, bool has_power);
/* The run ends. Records interference if a program may have stopped pinging by itself. */
void watchdog_finish(struct node *node);
bool watchdog_is_timer(const struct node *node, const struct sched_event *event);

#endif
