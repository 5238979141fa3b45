/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The commands that faults run on real programs. This module raises the event `command` inside
 * each, and counts those during which another fault begins. */
#ifndef SQUALL_SIM_COMMANDS_H
#define SQUALL_SIM_COMMANDS_H

#include <stdint.h>

struct fault_process;
struct fault_set;
struct node;
struct operator_job;

/* The part of a fault process. */
struct commands {
    const struct operator_job *latest; /* NULL: none */
    bool is_latest_hit;
    int64_t length_ns; /* of the latest one that succeeded undisturbed */
    uint64_t count;
    uint64_t hit_count;
};

void commands_run(struct fault_process *process, struct node *node);
/* Call before an injection takes effect. */
void commands_on_injection(const struct fault_process *process);
/* Reports the metrics of sim/spec/operations.h, if the scenario has the mix. */
void commands_export(const struct fault_set *set,
                     void (*add)(void *context, const char *metric, uint64_t value), void *context);

#endif
