/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The NodeChaos actions on pods. No node has a pod yet, so they report that they had no effect. */
#include "sim/fault/process.h"

void strike_pods(struct fault_process *process, struct node *node)
{
    (void)process;
    (void)node;
}

void revert_drain(struct fault_process *process, struct node *node)
{
    (void)process;
    (void)node;
}
