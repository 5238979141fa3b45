/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The programs and files of the host that a scenario names in the options `requires`, `command`,
 * `setup` and `upgrade`. */
#ifndef SQUALL_WORKER_PROGRAMS_H
#define SQUALL_WORKER_PROGRAMS_H

#include "sim/base/text.h"
#include "sim/base/vec.h"
#include "sim/input/plan.h"

struct named_program {
    const char *name;       /* as the scenario writes it */
    const char *path;       /* "": it is not installed */
    const char *to_install; /* its value in `requires`; NULL: another option names it */
    bool is_selected;       /* the scenario chose its path or its directory */
};

/* Appends a struct named_program for each distinct name and path. Required ones come first. */
void programs_list(const struct run_spec *spec, struct vec *programs, struct arena *arena);
/* Appends a struct software_image for each image and bind mount of each group. */
void programs_list_images(const struct run_spec *spec, struct vec *images);
/* Reports every missing requirement, and every directory of `programPath` that has no effect. */
bool programs_check(const struct run_spec *spec, struct diag *diag);
/* Appends "NAME VERSION" for each requirement whose upstream version is known, after ", " unless
 * the text is empty. NAME is the last component of the key in `requires`. */
void programs_add_versions(const struct spec_group *group, struct text *text);
/* The distinct versions in all configurations. The text belongs to the plan. */
const char *programs_tested_versions(struct plan *plan);
/* What the runs execute, with versions: "etcd 3.4.23", or "squall's model raft on libraft 0.15.0".
 */
const char *programs_describe(const struct plan *plan, struct arena *arena);
/* Sets `matches_programs` in the scenario's known bugs. Warns of an entry that names a program
 * whose version is unknown. Such an entry does not apply. */
void programs_match_known(const struct run_spec *spec, struct diag *diag);
/* Another program that the user's PATH has for the name of the one at `path`; "": there is none. */
const char *programs_find_other(const char *path, struct arena *arena);

#endif
