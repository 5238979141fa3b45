/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads the option `ports`, and gives each node its ports on Docker's host. */
#ifndef SQUALL_INPUT_BUILD_PUBLISHED_H
#define SQUALL_INPUT_BUILD_PUBLISHED_H

#include "sim/base/map.h"
#include "sim/base/vec.h"
#include "sim/input/build/build.h"
#include "sim/spec/dns.h"

struct published {
    struct build *build;
    struct map owners;              /* by protocol, port and address: the node */
    struct vec ports;               /* struct spec_published */
    const struct yaml_node *warned; /* the options that had the last warning */
};

void published_init(struct published *published, struct build *build);
/* Reads [ADDRESS:]HOST_PORT[-LAST]:PORT[/PROTOCOL]. The node gets the first free port of a range.
 * `view` has the node's options. */
void published_add(struct published *published, struct view view, sq_node node, const char *text);
/* Stores the ports that containers can reach in the topology, and releases the rest. */
void published_finish(struct published *published, struct spec_topology *topology);

#endif
