/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Lets a rerun omit injections. It equals the original run until the first omission. */
#ifndef SQUALL_SIM_FAULT_VETO_H
#define SQUALL_SIM_FAULT_VETO_H

struct fault_set;
struct spec_fault;

struct fault_veto {
    /* Is called just before each injection. A fault that is omitted does not repeat. */
    bool (*omits)(struct fault_veto *veto, const struct spec_fault *fault);
};

/* Call after the world was reset. The veto stays until the next reset, or a call with NULL. */
void fault_set_veto(struct fault_set *set, struct fault_veto *veto);

#endif
