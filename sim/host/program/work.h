/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Records the work of programs (sim/spec/work_log.h) from time 0 to the time limit. It schedules no
 * event, so a run is the same with and without it. */
#ifndef SQUALL_SIM_WORK_H
#define SQUALL_SIM_WORK_H

#include "sim/host/program/last_output.h"
#include "sim/spec/work_log.h"

struct node;
struct world;

/* Sets world->work, if the run can have the arms of a recovery test. */
void work_begin(struct world *world);
void work_release(struct world *world);
/* struct work_series. The run must record its work. */
const struct vec *work_series_of(const struct world *world);

/* `peer` is the node itself if the kind has none. */
void work_add(const struct node *node, enum work_kind kind, const struct node *peer,
              uint64_t amount);
void work_add_line(const struct node *node, struct output_news news);
void work_add_probe(const struct node *node, const char *name);
/* A sample after the time limit counts as the last one before it. */
void work_add_lag(const struct node *node, int64_t lag_ns);

#endif
