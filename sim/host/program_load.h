/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * What a node that runs the user's client needs to know about the scenario and its peers. */
#ifndef SQUALL_SIM_PROGRAM_LOAD_H
#define SQUALL_SIM_PROGRAM_LOAD_H

#include "squall.h"

/* The name of the workload that a request's key belongs to. It is never "mixed". */
const char *program_workload(struct sq_env *env, const struct sq_request *request, uint64_t key);
/* True if a check of the run depends on the order of each client's own operations. */
bool program_needs_sessions(struct sq_env *env);
/* env->state of the index-th node of the group; NULL: it is not running. */
void *program_peer_state(struct sq_env *env, uint32_t index);

#endif
