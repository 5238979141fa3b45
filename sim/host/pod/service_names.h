/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The records of the cluster domain, as CoreDNS's plugin `kubernetes` serves them, and the resolver
 * files of pods. They are a part of the zone (dns_zone.h). Names are normalized. */
#ifndef SQUALL_SIM_SERVICE_NAMES_H
#define SQUALL_SIM_SERVICE_NAMES_H

#include "sim/base/text.h"
#include "sim/host/program/dns_zone.h"
#include "sim/spec/service.h"

/* The most records that one answer can have. */
uint32_t service_names_record_count_max(const struct spec_services *services);
/* Adds the records at a time of kernel_now, and sets the response code. An alias only sets
 * `answer->alias`. False: the cluster has no such name. */
bool service_names_answer(const struct world *world, const struct dns_question *question,
                          int64_t time_ns, struct dns_answer *answer);
/* True if the name belongs to a Service or pod, as it is or in a search domain of the asker. It may
 * have no records at present. */
bool service_names_has(const struct spec_services *services, sq_node asker, const char *name);

/* For the model: these append a whole file. They append nothing if the usual one applies. */
void service_names_write_hosts(struct sq_env *env, struct text *file);
void service_names_write_resolver(struct sq_env *env, struct text *file);

#endif
