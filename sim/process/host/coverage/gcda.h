/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Adds up the .gcda files of GCC and Clang. */
#ifndef SQUALL_PROCESS_GCDA_H
#define SQUALL_PROCESS_GCDA_H

#include "sim/base/text.h"

/* Initializes `words` with a file in which all counters are written out, even if they are 0. The
 * other functions take such files. False: it is damaged or incomplete, and `words` is empty. */
bool gcda_expand(struct text *words, const struct text *file);
/* Adds the counters of `other` to `sum`, or with the sign -1 subtracts them. False: the files are
 * from different builds, and nothing has changed. */
bool gcda_add(struct text *sum, const struct text *other, int sign);

#endif
