/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Writes the stack traces of a run (sim/host/program/stacks.h) as text. */
#ifndef SQUALL_WORKER_STACK_TEXT_H
#define SQUALL_WORKER_STACK_TEXT_H

#include "analysis/run/result.h"
#include "sim/base/text.h"
#include "sim/core/world.h"
#include "sim/host/program/stacks.h"

/* Adds all threads and frames of a report, as indented lines. */
void stack_text_add(const struct world *world, const struct stack_report *report, struct text *out);
/* Adds "thread 1001 (worker) of n1 in parse (server.c:12)" for the first thread of a report. */
void stack_text_add_place(const struct world *world, const struct stack_report *report,
                          struct text *out);
/* Continues that text with the next two frames. */
void stack_text_add_callers(const struct stack_report *report, struct text *out);
/* Adds "parse at server.c:12". */
void stack_text_add_frame(const struct stack_frame *frame, struct text *out);
/* Gives each violation that a report explains the top of its stack. */
void stack_text_explain(const struct world *world, struct run_result *result);

#endif
