/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds the error that a program keeps logging after the faults have ended. Lines that differ only
 * in their numbers count as one. A line is an error if it has a word such as "failed" or "unable".
 * The most frequent error wins, and otherwise the node's last line stands in.
 *
 * Example: each second, a Redis replica logs "Connecting to MASTER" and "Unable to AUTH to MASTER".
 * The second line is quoted. */
#ifndef SQUALL_SIM_RECURRING_H
#define SQUALL_SIM_RECURRING_H

#include "squall.h"

struct node;
struct recurring;

bool recurring_is_error(const char *line);
/* Equal for lines that differ only in their numbers. */
uint64_t recurring_shape(const char *line);
/* Counts a line of the node's log. */
void recurring_add(const struct node *node, const char *line);
/* The end of a message, such as "; n2 keeps logging:" with the line. "": it has logged nothing. */
const char *recurring_quote(const struct node *node);

#endif
