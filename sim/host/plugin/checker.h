/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Checker plugins: shared objects that export squall_checker_v1. */
#ifndef SQUALL_SIM_CHECKER_H
#define SQUALL_SIM_CHECKER_H

#include "sim/base/err.h"
#include "squall_check.h"

/* Loads a checker as plugin_load loads a model. */
[[nodiscard]] const struct sq_checker *checker_load(const char *path, struct err *err);

#endif
