/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The request or event that a node's process is working on, as far as it is visible from
 * outside. */
#ifndef SQUALL_DEBUG_CAUSE_H
#define SQUALL_DEBUG_CAUSE_H

#include "sim/base/text.h"
#include "sim/base/vec.h"
#include "sim/core/world.h"

struct cause {
    struct text item; /* the event that its main fiber is handling */
    struct vec asked; /* struct asked: updates in progress, without a response yet */
};

void cause_init(struct cause *cause);
void cause_release(struct cause *cause);
/* Handles a trace record of this node. Call it from a trace sink. */
void cause_on_record(struct cause *cause, const struct world *world,
                     const struct trace_record *record, const void *subject);
/* Describes the cause, "update key 7 := 596", or "" if unknown. Call it on the working fiber, or
 * outside any fiber. */
const char *cause_of(struct cause *cause, const struct node *node);

#endif
