/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds the manifest or Compose file in which a scenario differs from a stored one. Results keep
 * only the normalized scenario, so the file is the source of the first value that differs. */
#ifndef SQUALL_CAMPAIGN_CHANGED_FILE_H
#define SQUALL_CAMPAIGN_CHANGED_FILE_H

#include "sim/input/scenario.h"

/* `current` is a spec of `scenario`, whose life the result shares. NULL: no such file is known. */
const char *changed_file_find(const struct scenario *scenario, const struct run_spec *stored,
                              const struct run_spec *current);

#endif
