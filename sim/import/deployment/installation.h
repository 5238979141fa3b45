/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Manifests leave open in which order they are applied, and which pods share a machine. If the test
 * depends on either, the scenario states its assumption, and `import` warns. */
#ifndef SQUALL_IMPORT_INSTALLATION_H
#define SQUALL_IMPORT_INSTALLATION_H

#include "sim/import/deployment/explore.h"
#include "sim/import/import.h"

/* The plan of a test at one time. */
struct installation_plan {
    struct explore explore;
    struct deployment deployment;
    const struct service *services;
};

struct installation_plan installation_save(const struct explore *explore);
void installation_restore(struct explore *explore, const struct installation_plan *plan);
/* Counts what has failed in the surveys, and may work if the stores are installed first. */
uint32_t installation_count_failures(const struct explore *explore);
/* Adds the option `after`, if the deployment has `installs_stores_first`. */
void installation_put_order(const struct deployment *deployment, struct outline *scenario);
/* Lets a rollout run two pods on one ReadWriteOnce claim, which is the riskier of its outcomes. */
void installation_put_claims(struct import *import, const struct deployment *deployment,
                             struct outline *scenario);

#endif
