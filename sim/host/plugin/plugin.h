/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Plug-ins: a user's own model in a shared object that exports squall_plugin_v1. */
#ifndef SQUALL_SIM_PLUGIN_H
#define SQUALL_SIM_PLUGIN_H

#include "sim/base/arena.h"
#include "sim/base/err.h"
#include "sim/host/plugin/statics.h"
#include "squall.h"

/* Loads `path` and finds what it exports; NULL: `err` is set. */
void *plugin_open(const char *path, const char *symbol, struct err *err);
/* Loads `path`, checks ABI version, size and the table. The object stays loaded for the life of
 * the process. NULL: `err` is set (ERR_INPUT when the file is not there or is no plug-in,
 * ERR_SYSTEM when the loader failed otherwise). */
const struct sq_model *plugin_load(const char *path, struct err *err);
/* Checks a plugin's table, and returns a copy. NULL: `err` is set. */
const struct sq_model *plugin_copy(const struct sq_model *table, const char *path,
                                   struct arena *arena, struct err *err);
/* Has plugin_load loaded a model in this process? */
bool plugin_is_any_loaded(void);
/* False: the model is built in. */
bool plugin_has_model(const struct sq_model *model);
/* Static variables of the plug-in that has the model. NULL: the model is built in. */
struct statics *plugin_statics(const struct sq_model *model);
/* What a new process does first, on its main fiber. */
void plugin_begin(const struct sq_model *model);
/* Names of its calls that are not simulated, NULL-terminated; none when the model is built in. */
const char *const *plugin_foreign_calls(const struct sq_model *model);
/* Does it call the SQLite that squall has loaded, and expect it to work on the simulated disk? */
bool plugin_is_on_sqlite(const struct sq_model *model);

#endif
