/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The gauge of redeliveries is 1 for a queue element that a client had already taken, and otherwise
 * 0. The final reads are not counted. */
#ifndef SQUALL_ANALYSIS_REDELIVERIES_H
#define SQUALL_ANALYSIS_REDELIVERIES_H

#define REDELIVERIES_GAUGE "client.taken-again"

#endif
