/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Warns of an entry of `accept` whose subject cannot occur in the scenario. Kinds whose subjects
 * only a run can show, such as host names, are not checked. */
#ifndef SQUALL_INPUT_ACCEPT_SUBJECT_H
#define SQUALL_INPUT_ACCEPT_SUBJECT_H

#include "sim/input/build/build.h"

/* Call it after unmet_find. */
void accept_subject_check(struct build *build);

#endif
