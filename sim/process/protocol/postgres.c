/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The protocol postgres. */
#include "sim/process/protocol/protocol.h"

const struct protocol_ops protocol_postgres = {.name = "postgres", .transport = TRANSPORT_TCP};
