/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Assertions in the code under test, in the JSON lines that the Antithesis SDKs write. Programs and
 * plugins find the file for them in their environment. The file is a device: it is not on the
 * simulated disk, takes no time and suffers no faults.
 *
 * A failed Always or AlwaysOrUnreachable and a reached Unreachable violate the check `antithesis`,
 * as does a malformed line. Each Always, Sometimes and Reachable is a probe. */
#ifndef SQUALL_SIM_ASSERTIONS_H
#define SQUALL_SIM_ASSERTIONS_H

#include "sim/host/program/assertions_names.h"
#include "squall.h"

/* Names and values of environment variables, by turns, up to a NULL. */
const char *const *assertions_variables(const struct sq_env *env);
/* Evaluates a line without its line ending. It passes setup_complete and requests to stop the
 * faults to templates.h. Lines about other things are ignored. */
void assertions_read_line(struct sq_env *env, const char *line);
/* Lists a probe in the results even if no run hits it. */
void assertions_declare_probe(struct sq_env *env, const char *name);

#endif
