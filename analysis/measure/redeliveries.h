/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A gauge of duplicate work: 1 for a queue element that had been taken before, else 0. Takes of the
 * audit are not counted. */
#ifndef SQUALL_ANALYSIS_TAKES_H
#define SQUALL_ANALYSIS_TAKES_H

#define TAKES_AGAIN "client.taken-again"

#endif
