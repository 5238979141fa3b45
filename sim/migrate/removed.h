/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Names the upgrade step for a command-line word that only earlier releases take. */
#ifndef SQUALL_MIGRATE_REMOVED_H
#define SQUALL_MIGRATE_REMOVED_H

#include "sim/base/err.h"

/* `words` begins with the command, and ends with NULL. False: one of them was removed. */
[[nodiscard]] bool migrate_check_words(char *const *words, struct err *err);

#endif
