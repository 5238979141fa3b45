/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Decides which plugin interfaces load. A user can rebuild a plugin, so the oldest interface is the
 * first with today's tables. A bundle contains its plugins as binaries, so there all of them load,
 * although the run may differ. */
#ifndef SQUALL_MIGRATE_PLUGIN_H
#define SQUALL_MIGRATE_PLUGIN_H

#include "sim/base/arena.h"
#include "sim/base/err.h"
#include "squall.h"

/* Checks the interface of a model or checker. */
[[nodiscard]] bool migrate_check_interface(uint32_t version, const char *path, struct err *err);
/* Returns a copy of the model's table with today's members. Those that it lacks are zero. NULL: the
 * table has the wrong size. */
const struct sq_model *migrate_model(const struct sq_model *model, struct arena *arena);
/* Has the model's struct sq_call_options a priority? */
bool migrate_has_priority(const struct sq_model *model);

#endif
