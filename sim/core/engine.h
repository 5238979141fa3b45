/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The engine version. Two builds with the same number produce the same run for every seed, so their
 * results can be combined. `make golden` raises it when a golden digest changes.
 * tests/golden/digests.txt records which digests belong to which number. */
#ifndef SQUALL_SIM_ENGINE_H
#define SQUALL_SIM_ENGINE_H

#define ENGINE_NUMBER 40

#endif
