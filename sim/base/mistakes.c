/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Defines the constants of mistakes.h. */
#include "sim/base/mistakes.h"

#include <stddef.h>

#define MISTAKE_GROUP(title)
#define MISTAKE(name, id, meaning) const struct err_kind MISTAKE_##name = {(id), NULL};
#include "sim/base/mistakes.def"
