/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The results of a power loss after every I/O (`crashAt: every-io`), per cell. */
#ifndef SQUALL_REPORTS_TEXT_CRASHES_H
#define SQUALL_REPORTS_TEXT_CRASHES_H

#include "analysis/outcome/asked.h"
#include "analysis/outcome/outcome.h"
#include "analysis/results/results.h"

/* One cell's count of disk images that a node restarted from, and of those it did not survive. */
struct crashes {
    int64_t images;
    int64_t lost;
    int64_t detected;
    int64_t died;
    bool is_all; /* a later seed found no further images */
};

bool crashes_are_asked(const struct asked *asked);
/* `crashes` must have one element per cell of the outcome. */
bool crashes_read(struct results *results, const struct outcome *outcome, struct crashes *crashes,
                  struct err *err);
/* Adds "survives all 400", or "loses 12, detects 3 of 400"; and "there are" when there are no more.
 */
void crashes_tell(const struct crashes *crashes, struct text *text);

#endif
