/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Describes the kinds of doubt (sim/spec/doubt.def) for `squall explain` and the manual. */
#ifndef SQUALL_CLI_DOUBTS_H
#define SQUALL_CLI_DOUBTS_H

#include "sim/base/err.h"

/* False, with no output, if no kind has this word. */
bool doubts_explain(const char *word);
/* Prints the body of docs/reference/doubts.md. */
[[nodiscard]] bool doubts_print_page(struct err *err);

#endif
