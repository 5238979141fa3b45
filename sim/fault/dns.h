/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * DNSChaos: faults that change, delay or drop the answers of the name server. */
#ifndef SQUALL_SIM_FAULT_DNS_H
#define SQUALL_SIM_FAULT_DNS_H

#include "sim/host/program/dns_zone.h"

struct fault_set;

/* Applies the faults that are active on the node that has sent the query. */
void fault_change_answer(struct fault_set *set, sq_node node, const struct dns_question *question,
                         struct dns_answer *answer);

#endif
