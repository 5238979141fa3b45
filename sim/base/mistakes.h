/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Declares a constant, such as MISTAKE_UNKNOWN_KEY, for each row of mistakes.def. */
#ifndef SQUALL_BASE_MISTAKES_H
#define SQUALL_BASE_MISTAKES_H

#include "sim/base/err.h"

#define MISTAKE_GROUP(title)
#define MISTAKE(name, id, meaning) extern const struct err_kind MISTAKE_##name;
#include "sim/base/mistakes.def"

#endif
