/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The option `cacheFirstBoot`: a node whose first boot only initializes its disk starts every run
 * from that disk.
 *
 * A trial finds out whether that is safe. It is a setup run (startup.h) of the node's own program,
 * while all other nodes are down. The trial is declined as soon as the program does something that
 * a disk cannot reproduce. The node then boots from an empty disk in every run. */
#ifndef SQUALL_SIM_FIRST_BOOT_H
#define SQUALL_SIM_FIRST_BOOT_H

#include "squall.h"

#define FIRST_BOOT_LIMIT_NS INT64_C(180000000000) /* of virtual time, for one boot of a trial */

struct node;
struct spec_fault;

/* ------------------------------------------------------------------------------- for the model */

bool first_boot_is_trial(struct sq_env *env);
/* True if the trial ends without a stop signal. */
bool first_boot_is_abrupt(void);
/* True for `cacheFirstBoot: true`. */
bool first_boot_is_demanded(struct sq_env *env);
/* Ends a trial after the current event. It has no effect in other runs. `reason` is a sentence
 * about "the node". */
void first_boot_decline(struct sq_env *env, const char *reason);
/* Call at each boot, before the disk is mounted. True: the disk has been filled from the cache. */
bool first_boot_install(struct sq_env *env);

/* ------------------------------------------------------------------------------ for the engine */

void first_boot_set_abrupt(bool is_abrupt);
/* True if the node's options ask for a trial. A pod keeps nothing on its nodes' disks. */
bool first_boot_is_wanted(const struct node *node);
/* True if the node starts the run from a cached disk. */
bool first_boot_is_cached(const struct node *node);
/* False if the kernel writes back the files of a first boot before time 0. */
bool first_boot_is_at_risk(const struct node *node);
/* Records interference if a real first boot would still have had data at risk that matters. */
void first_boot_on_power_loss(struct node *node, const struct spec_fault *fault);

#endif
