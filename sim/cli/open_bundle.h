/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Opens the bundle of a run (sim/image/run_bundle.h) in place of a scenario. */
#ifndef SQUALL_CLI_OPEN_BUNDLE_H
#define SQUALL_CLI_OPEN_BUNDLE_H

#include "sim/cli/cli.h"
#include "sim/image/run_bundle.h"

/* True if the file begins like a bundle. */
bool is_bundle(const char *path);
/* From now on, the process sees the bundle's files instead of the host's (sim/base/host_view.h).
 * Warns if this machine may give another run. Returns an exit status, as open_plan does. `bundle`
 * lasts as long as the process. */
int open_bundle(struct opened *opened, const char *path, const struct plan_options *options,
                const struct run_bundle **bundle);
/* The member `models` of a bundle of this run. */
const char *bundle_models(const struct run_spec *spec, struct arena *arena);

#endif
