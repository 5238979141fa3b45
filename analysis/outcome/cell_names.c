/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Readable names of cells. */
#include "analysis/outcome/judging.h"

void judge_names(struct judging *judging)
{
    for (uint32_t i = 0; i < judging->outcome->cell_count; i++) {
        judging->outcome->cells[i].name = judging->outcome->cells[i].label;
    }
}
