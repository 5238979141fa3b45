/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Where a scenario is on the host, and where its programs see the files that it names
 * (sim/base/fixed_path.h). The options of programs have host paths. */
#ifndef SQUALL_SPEC_PROGRAM_PATHS_H
#define SQUALL_SPEC_PROGRAM_PATHS_H

#include "sim/base/fixed_path.h"
#include "sim/spec/run.h"

/* A file that the options name by a relative path. */
struct spec_path {
    const char *real;
    const char *fixed;
};

struct spec_paths {
    const char *directory; /* of the scenario, as in struct fixed_roots */
    uint32_t umask;        /* the permissions that the checkout has taken from its files */
    uint32_t count;
    const struct spec_path *items;
};

/* All members are empty for a scenario without programs. */
const struct spec_paths *spec_paths_of(const struct run_spec *spec);
/* True if some program is not in a container. */
bool spec_runs_host_programs(const struct run_spec *spec);
/* The fixed path if the scenario has written this text of the options as a relative path, or else
 * the text itself. */
const char *spec_paths_show(const struct spec_paths *paths, const char *text);
/* The host's name for a path below FIXED_PATH_TOP, in `out`. Any other path is returned. */
const char *spec_paths_locate(const struct spec_paths *paths, const char *path,
                              char out[ROOTED_PATH_SIZE]);

#endif
