/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The catalog of models and checks that the input layer queries. */
#ifndef SQUALL_WORKER_CATALOG_H
#define SQUALL_WORKER_CATALOG_H

#include "sim/input/plan.h"

/* Models and names of checks, for the input layer. */
const struct catalog *catalog_get(void);
/* The same for scenarios that are evaluated but not run. Plugins are not loaded, and models that
 * this build lacks are accepted. */
const struct catalog *catalog_for_judging(void);
/* False, with the reason and the remedy, if this build omits the built-in model `name`. */
[[nodiscard]] bool catalog_check_built(const char *name, struct err *err);

/* From now on plugins are refused before they are opened, because opening one runs its code. */
void catalog_refuse_plugins(void);
bool catalog_refuses_plugins(void);

/* True if some nodes are host programs. */
bool catalog_runs_programs(const struct run_spec *spec);
/* From now on scenarios may run programs of this machine (model process). */
void catalog_allow_programs(void);
bool catalog_allows_programs(void);
/* From now on scenarios are only parsed, so their runtime requirements are not checked. */
void catalog_run_nothing(void);
bool catalog_runs_nothing(void);
/* Checks that these nodes are able and permitted to run here. */
bool catalog_check_nodes(const struct run_spec *spec, struct diag *diag);
/* True if that check has failed because of the host, for example for lack of disk space. The
 * call resets this. */
bool catalog_take_host_failure(void);

#endif
