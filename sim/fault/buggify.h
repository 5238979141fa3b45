/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The fault `buggify`, after FoundationDB's macro of that name. Each seed enables a random subset
 * of the named sites in the code under test. While the fault is active on a node, an enabled site
 * fires in a fraction of its calls. */
#ifndef SQUALL_FAULT_BUGGIFY_H
#define SQUALL_FAULT_BUGGIFY_H

#include "squall.h"

/* sq_trace_ops.buggify */
bool buggify_call(struct sq_env *env, const char *name);

#endif
