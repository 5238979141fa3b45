/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A step is the moment just before or after a program sends or receives one kind of message. */
#ifndef SQUALL_SPEC_STEP_H
#define SQUALL_SPEC_STEP_H

/* In the order of the key `when.step`. */
enum step_point { STEP_BEFORE_SEND, STEP_AFTER_SEND, STEP_BEFORE_RECEIVE, STEP_AFTER_RECEIVE };

#define STEP_POINTS     4
#define STEP_HEAD_BYTES 256 /* of a request, which decide its kind */

/* The bits of a trigger that follow those of the points: `step: in-use` and `outlastExpiry`. */
#define STEP_IN_USE          (1U << STEP_POINTS)
#define STEP_OUTLASTS_EXPIRY (1U << (STEP_POINTS + 1))
/* A longer expiry time is rarely that of a lock or a lease. */
#define STEP_EXPIRY_MS_MAX 120000

/* The description of a step follows. The value is the number of faults that hit it. */
#define STEP_METRIC_PREFIX "step: "
/* The kills, pauses and power losses, and those that met a request in progress. */
#define STEP_METRIC_STOPS "stops"
#define STEP_METRIC_BUSY  "stops.busy"
/* The longest expiry time in the calls of a run. */
#define STEP_METRIC_EXPIRY "expiry_ms"

static inline bool step_is_send(enum step_point point)
{
    return point == STEP_BEFORE_SEND || point == STEP_AFTER_SEND;
}

#endif
