/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The option `healthcheck` and an image's HEALTHCHECK, with Docker's rules. The check runs on the
 * node for as long as its program does. Each start of the node begins as HEALTH_STARTING. */
#ifndef SQUALL_PROCESS_HEALTH_H
#define SQUALL_PROCESS_HEALTH_H

#include "sim/process/host/process.h"

enum health_status {
    HEALTH_NONE, /* the node has no health check */
    HEALTH_STARTING,
    HEALTH_HEALTHY,
    HEALTH_UNHEALTHY,
};

/* Returns a message if the options rely on a check that the imported image lacks, else NULL. */
const char *health_refuse_image(const struct spec_program *options);
/* Call at each boot, after the main program has been started. */
void health_begin(struct process *process);
/* Handles TIMER_HEALTH. The caller runs the program afterwards. */
void health_probe(struct process *process);
enum health_status health_status(const struct process *process);
/* How the latest check of this start failed, as in struct shell_result; NULL: none has failed. */
const char *health_failure(const struct process *process);

#endif
