/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Which services of a deployment call which: by their settings, and by a survey's connections. A
 * set of services has one bit for each of the first 64. Numbered servers share the bit of the
 * first. */
#ifndef SQUALL_IMPORT_DEPENDENCIES_H
#define SQUALL_IMPORT_DEPENDENCIES_H

#include "sim/import/survey.h"

struct deployment;
struct service;

/* Sets `callees` from `after`, and from the names in variables, commands and inline files. */
void dependencies_read(struct deployment *deployment);
void dependencies_learn(struct deployment *deployment, const struct survey *survey);

uint64_t dependencies_bit(const struct deployment *deployment, const struct service *service);
/* `nodes` has a flag for each node of the survey. */
uint64_t dependencies_of_nodes(const struct deployment *deployment, const struct survey *survey,
                               const bool *nodes);
/* The services that it calls, also through others that are no stores. */
uint64_t dependencies_behind(const struct deployment *deployment, const struct service *service);
/* The database servers and brokers, without replicas. */
uint64_t dependencies_stores(const struct deployment *deployment);
/* The servers without an HTTP load that are behind no service with one. */
uint64_t dependencies_unused(const struct deployment *deployment);
/* True if the host seems to be a store outside the deployment, or a program failed without it. */
bool dependencies_need_host(const struct deployment *deployment,
                            const struct survey_lookup *lookup);

#endif
