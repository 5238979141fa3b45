/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A scenario and its plan, opened together. What goes wrong is told to the user on stderr, and
 * comes back as the exit status that it stands for. */
#ifndef SQUALL_CAMPAIGN_OPEN_H
#define SQUALL_CAMPAIGN_OPEN_H

#include "analysis/outcome/status.h"
#include "sim/input/plan.h"

struct opened {
    struct scenario *scenario;
    struct plan plan;
};
/* The file of the scenario that `name` means: itself, `name`.yaml, or one in scenarios/, in its
 * folders, in the installed scenarios or in their folders, with or without ".yaml". NULL: there is
 * none. It may be in `room`. */
const char *find_scenario(const char *name, char *room, size_t size);
/* Opens the file that find_scenario finds. Returns EXIT_HELD, EXIT_USAGE or EXIT_INTERNAL. */
int open_plan(struct opened *opened, const char *path, const struct plan_options *options);
/* The same with the text that a results file has kept of the scenario `path`. */
int open_stored_plan(struct opened *opened, const char *path, const char *yaml,
                     const struct plan_options *options);
void close_plan(struct opened *opened);

/* Where `make install` puts what belongs to squall, PREFIX/share/squall/`what`, whether it exists
 * or not. */
void installed_path(const char *what, char *path, size_t size);
/* The folder of the installed scenarios. */
const char *installed_scenarios(void);

/* Prints "squall: <text>" to stderr and gives the exit status that the error stands for. */
int fail(const struct err *err);

#endif
