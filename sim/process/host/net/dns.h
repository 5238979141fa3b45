/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The name server of a node, over UDP and TCP. It has a loopback address (shm_dns.h), so network
 * faults do not affect it, and a lookup takes no time unless DNSChaos delays it. The records come
 * from the engine (sim/host/program/dns_zone.h). */
#ifndef SQUALL_PROCESS_DNS_H
#define SQUALL_PROCESS_DNS_H

#include "sim/process/host/process.h"

/* Copies the settings of the resolver files to the shared memory. */
void dns_configure(struct process *process);
/* Handles a RECORD_QUERY. */
void dns_receive_datagram(struct process *process, const void *data, size_t size);
/* Sees each record about a TCP socket. False: tcp_record must handle it too. */
bool dns_take_record(struct process *process, const struct shm_record *record, const void *data);
/* Sends the delayed responses that are due, at TIMER_DNS. */
void dns_expire(struct process *process);

#endif
