/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Convergence time: how long until all nodes of a group report the same state again (SQ_SEE_STATE).
 * It is recorded only if a threshold uses it:
 *
 *   AGREEMENT_TIME  gauge, set at each convergence: microseconds since the nodes diverged, or since
 *                   the last fault ended if that was later
 * Under continuous writes the nodes may never converge. Nodes without a process are ignored. */
#ifndef SQUALL_ANALYSIS_AGREEMENT_H
#define SQUALL_ANALYSIS_AGREEMENT_H

#define AGREEMENT_TIME "nodes.agreed-after-us"

#endif
