/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The ports of network faults and of real programs. */
#ifndef SQUALL_SPEC_FAULT_PORTS_H
#define SQUALL_SPEC_FAULT_PORTS_H

#include "sim/spec/program.h"

/* True if the key `ports` is absent or includes the port. Port 0 means that there is no port. */
static inline bool spec_fault_has_port(const struct spec_fault *fault, uint16_t port)
{
    for (uint32_t i = 0; i < fault->port_count; i++) {
        if (fault->ports[i].first <= port && port <= fault->ports[i].last) {
            return true;
        }
    }
    return fault->port_count == 0;
}

/* True if the nodes of the group communicate over sockets. Maelstrom nodes use pipes. */
static inline bool spec_has_sockets(const struct spec_group *group)
{
    return spec_runs_programs(group) &&
           protocol_traits[spec_program_of(group)->protocol].has_sockets;
}

/* The port that simulated clients connect to; 0: their requests use no port. */
static inline uint16_t spec_client_port(const struct spec_group *group)
{
    const enum spec_protocol protocol = spec_program_of(group)->protocol;
    const uint16_t port = (uint16_t)spec_program_of(group)->port;
    const uint16_t usual = protocol_traits[protocol].port;
    return port != 0 && usual != 0 ? port : usual;
}

#endif
