/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Makes the response to a DNS query, and reports lookups of names outside the simulation. */
#ifndef SQUALL_PROCESS_DNS_ANSWER_H
#define SQUALL_PROCESS_DNS_ANSWER_H

#include "sim/process/host/process.h"

#include <arpa/nameser.h>

/* The latest refused lookup of a node. */
struct dns_refusal {
    char name[SHM_NAME];
    sq_time time;
};

struct dns_reply {
    uint8_t data[NS_MAXMSG];
    size_t size; /* 0: the query gets no response */
    int64_t delay_ns;
};

void dns_answer(struct process *process, struct dns_refusal *refusal, struct sq_buffer message,
                bool is_tcp, struct dns_reply *reply);

#endif
