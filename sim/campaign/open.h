/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Opens a scenario and its plan together. Errors are printed to stderr and returned as exit
 * statuses. */
#ifndef SQUALL_CAMPAIGN_OPEN_H
#define SQUALL_CAMPAIGN_OPEN_H

#include "analysis/outcome/status.h"
#include "sim/input/plan.h"

struct opened {
    struct scenario *scenario;
    struct plan plan;
    /* If it could not be opened: its first error, "FILE:LINE:COLUMN: TEXT", and that line if it is
     * in the scenario's own file, else 0. */
    struct err error;
    uint32_t error_line;
};
/* Resolves `name` to a scenario file: the name itself, `name`.yaml, or a file in scenarios/, the
 * installed scenarios or their subdirectories, with or without ".yaml". Returns NULL if there is
 * none. The result may be stored in `room`. */
const char *find_scenario(const char *name, char *room, size_t size);
/* Opens the file that find_scenario finds. Returns EXIT_HELD, EXIT_USAGE or EXIT_INTERNAL. */
int open_plan(struct opened *opened, const char *path, const struct plan_options *options);
/* From now on, a plan that only calculates availability needs no permission for its programs. Only
 * commands that start no node of such a plan may call this. */
void open_allow_calculations(void);
/* As open_plan, with the text that a results file has kept of the scenario `path`. */
int open_stored_plan(struct opened *opened, const char *path, const char *yaml,
                     const struct plan_options *options);
/* For a scenario that squall wrote itself, with paths from the working directory. It prints
 * nothing. False: `diag` says why. */
bool open_plan_silently(struct opened *opened, const char *yaml, struct diag *diag);
/* Configures SQLite, unless a plugin of the scenario may have done that. It must precede SQLite's
 * first use, because the built-in models cannot configure it later. */
void open_prepare_sqlite(const struct run_spec *spec);
void close_plan(struct opened *opened);

/* The path PREFIX/share/squall/`what` of `make install`, whether it exists or not. */
void installed_path(const char *what, char *path, size_t size);
/* The directory of the installed scenarios. */
const char *installed_scenarios(void);

/* Prints "squall: <text>" to stderr, and returns the error's exit status. */
int fail(const struct err *err);

#endif
