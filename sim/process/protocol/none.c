/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The protocol of a program without clients. Every request is unsupported. */
#include "sim/process/protocol/protocol.h"

const struct protocol_ops protocol_none = {.name = "none", .transport = TRANSPORT_TCP};
