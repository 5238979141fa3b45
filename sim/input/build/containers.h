/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads the options for the names, networks and published ports of all programs. */
#ifndef SQUALL_INPUT_CONTAINERS_H
#define SQUALL_INPUT_CONTAINERS_H

#include "sim/input/build/build.h"
#include "sim/spec/dns.h"

/* NULL: no node has an image or one of these options. Call it when the faults have been read. */
const struct spec_topology *containers_read(struct build *build);

#endif
