/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The summary's list of tested programs. */
#ifndef SQUALL_REPORTS_TEXT_SOFTWARE_H
#define SQUALL_REPORTS_TEXT_SOFTWARE_H

#include "analysis/outcome/outcome.h"

#include <stdio.h>

/* With `is_quiet`, it prints only the warnings. */
void text_software(const struct outcome *outcome, bool is_quiet, FILE *out);

#endif
