/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds the fixed paths (sim/base/fixed_path.h) of the files that the options of programs name. */
#ifndef SQUALL_INPUT_BUILD_PATHS_H
#define SQUALL_INPUT_BUILD_PATHS_H

#include "sim/input/build/build.h"

/* Sets `paths` of a spec whose groups have been built, if any of them runs programs. */
void build_paths(struct build *build);

#endif
