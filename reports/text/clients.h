/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The part of a summary that is about what counts as up to those who use the system. */
#ifndef SQUALL_REPORTS_TEXT_CLIENTS_H
#define SQUALL_REPORTS_TEXT_CLIENTS_H

#include "analysis/outcome/outcome.h"
#include "analysis/results/results.h"

#include <stdio.h>

/* Prints user-uptime, MCR, harvest and yield of all cells when a threshold asks for one of them or
 * a model showed a harvest, the table of a detector's view against the clients' when there is a
 * detector, and how soon reads see a write where nodes told; else nothing. */
bool text_clients(struct results *results, const struct asked *asked, const struct outcome *outcome,
                  FILE *out, struct err *err);

#endif
