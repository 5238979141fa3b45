/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads a client's connection settings. The defaults are gRPC's. */
#include "sim/input/build/build.h"

#include "sim/input/language.h"

static const struct schema_key connection_keys[] = {
    {.name = "enabled",
     .type = SCHEMA_BOOLEAN,
     .initial = "false",
     .description =
         "Simulate connection setup. A client connects to a node before sending, and reconnects "
         "after the node's process dies. With false, a connection always exists",
     .example = "true"},
    {.name = "roundTrips",
     .type = SCHEMA_COUNT,
     .initial = "1",
     .min = 1,
     .max = SPEC_ROUND_TRIPS_MAX,
     .description =
         "Handshake round trips before the first request. A handshake takes 1 round trip with "
         "plain TCP, 2 with TLS 1.3 and 3 with TLS 1.2. In the last round trip of the handshake, "
         "the server spends the CPU time set by 'cpu.perConnection'",
     .example = "2"},
    {.name = "timeout",
     .type = SCHEMA_DURATION,
     .initial = "20s",
     .min = 1,
     .max = DAY,
     .description = "Timeout of a connection attempt. It corresponds to gRPC's "
                    "MIN_CONNECT_TIMEOUT, which is 20s. Each attempt gets this timeout or the "
                    "current reconnection backoff, whichever is longer. For example, once the "
                    "backoff has grown to 60s, an attempt may take 60s",
     .example = "1s"},
    {.name = "initialBackoff",
     .type = SCHEMA_DURATION,
     .initial = "1s",
     .min = 1,
     .max = HOUR,
     .description = "Initial reconnect backoff, measured from the start of the failed connection "
                    "attempt (gRPC's initial backoff is 1s)",
     .example = "100ms"},
    {.name = "backoffMultiplier",
     .type = SCHEMA_DECIMAL,
     .initial = "1.6",
     .min = 1000,
     .max = 100000,
     .description = "Growth factor of the reconnect backoff (gRPC uses 1.6)",
     .example = "2"},
    {.name = "maxBackoff",
     .type = SCHEMA_DURATION,
     .initial = "2m",
     .min = 1,
     .max = DAY,
     .description = "Maximum reconnect backoff, before jitter (gRPC uses 120s)",
     .example = "5s"},
    {.name = "jitter",
     .type = SCHEMA_PERCENT,
     .initial = "20%",
     .description = "Maximum random deviation of the reconnect backoff, relative to its length "
                    "(gRPC uses 20%)",
     .example = "0%"},
    {.name = "waitForReady",
     .type = SCHEMA_BOOLEAN,
     .initial = "false",
     .description =
         "Make requests wait until a connection is established instead of failing, like gRPC's "
         "wait-for-ready. With false, a failed connection attempt makes requests fail with "
         "'temporarily-unavailable' until the next connection attempt starts. To retry these "
         "requests, list either that error or 'connection-refused' in 'retryOn'",
     .example = "true"},
};
const struct schema_object connection_object = OBJECT("connection", connection_keys);

void build_connection(struct view view, struct spec_connection *connection)
{
    *connection = (struct spec_connection){
        .is_enabled = view_number(view, "enabled", 0) == 1,
        .is_awaited = view_number(view, "waitForReady", 0) == 1,
        .round_trips = (uint32_t)view_number(view, "roundTrips", 1),
        .timeout_ns = view_number(view, "timeout", 1),
        .backoff_initial_ns = view_number(view, "initialBackoff", 1),
        .backoff_max_ns = view_number(view, "maxBackoff", 1),
        .backoff_multiplier_milli = (uint32_t)view_number(view, "backoffMultiplier", 1000),
        .jitter = (uint64_t)view_number(view, "jitter", 0),
    };
}
