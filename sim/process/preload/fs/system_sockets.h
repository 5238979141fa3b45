/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The socket tables of /proc/net, which ss, netstat and lsof read. */
#ifndef SQUALL_PRELOAD_SYSTEM_SOCKETS_H
#define SQUALL_PRELOAD_SYSTEM_SOCKETS_H

#include "sim/process/preload/fs/system_file.h"

void system_write_tcp(struct system_text *text);
void system_write_tcp6(struct system_text *text);
void system_write_udp(struct system_text *text);
void system_write_udp6(struct system_text *text);
void system_write_unix(struct system_text *text);
/* The multicast groups of each interface. */
void system_write_igmp(struct system_text *text);
void system_write_igmp6(struct system_text *text);
/* These tables are empty, even if the node has raw sockets. */
void system_write_raw(struct system_text *text);
void system_write_raw6(struct system_text *text);

/* TCP_LISTEN, TCP_ESTABLISHED and so on. */
uint8_t system_tcp_state(const struct shm_socket *socket);

#endif
