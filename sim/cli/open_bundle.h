/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Opens the bundle of a run (sim/image/run_bundle.h) in place of a scenario. */
#ifndef SQUALL_CLI_OPEN_BUNDLE_H
#define SQUALL_CLI_OPEN_BUNDLE_H

#include "sim/cli/cli.h"
#include "sim/image/run_bundle.h"

/* The start of a scenario whose files are in a bundle. The bundle's path follows. */
#define BUNDLE_LINE "# squall bundle: "

/* True if the file begins like a bundle. */
bool is_bundle(const char *path);
/* True for a bundle, and for a scenario that begins with BUNDLE_LINE. */
bool needs_bundle(const char *path);
/* As open_plan, or as open_stored_plan unless `yaml` is NULL. If the file needs a bundle, the
 * process sees the bundle's files from now on instead of the host's (sim/base/host_view.h). It
 * warns if this squall or this machine may give another run. */
int open_input(struct opened *opened, const char *path, const char *yaml,
               const struct plan_options *options);
/* The bundle that open_input has opened, or NULL. */
const struct run_bundle *bundle_in_use(void);
/* Appends BUNDLE_LINE for that bundle, if there is one. */
void bundle_add_line(struct text *scenario);
/* True if another release or engine version has made that bundle, so that its run may differ. */
bool bundle_is_foreign(void);
/* The digest that a run must have, or NULL. `asked` is the value of --expect-hash, or NULL. */
const char *bundle_expected_digest(const char *asked, bool is_packed_run);
/* The member `models` of a bundle of this run. */
const char *bundle_models(const struct run_spec *spec, struct arena *arena);

#endif
