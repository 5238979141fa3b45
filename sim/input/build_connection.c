/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads a client's connection settings. The defaults are gRPC's. */
#include "sim/input/build.h"

#include "sim/input/language.h"

static const struct schema_key connection_keys[] = {
    {.name = "enabled",
     .type = SCHEMA_BOOLEAN,
     .initial = "false",
     .description =
         "a client makes a connection to a node before it sends anything there, and again when the "
         "process has died; false: there always is one",
     .example = "true"},
    {.name = "roundTrips",
     .type = SCHEMA_COUNT,
     .initial = "1",
     .min = 1,
     .max = SPEC_ROUND_TRIPS_MAX,
     .description =
         "messages there and back before the first request: 1 for TCP (RFC 9293), 2 with TLS 1.3 "
         "(RFC 8446), 3 with TLS 1.2 (RFC 5246); the last one costs the node cpu.perConnection",
     .example = "2"},
    {.name = "timeout",
     .type = SCHEMA_DURATION,
     .initial = "20s",
     .min = 1,
     .max = DAY,
     .description = "a try takes no longer, unless the next one is due later (gRPC, "
                    "connection-backoff.md: MIN_CONNECT_TIMEOUT, 20s)",
     .example = "1s"},
    {.name = "initialBackoff",
     .type = SCHEMA_DURATION,
     .initial = "1s",
     .min = 1,
     .max = HOUR,
     .description = "from the start of a try that fails to that of the next (gRPC: "
                    "INITIAL_BACKOFF, 1s)",
     .example = "100ms"},
    {.name = "backoffMultiplier",
     .type = SCHEMA_DECIMAL,
     .initial = "1.6",
     .min = 1000,
     .max = 100000,
     .description = "growth of that time from try to try (gRPC: MULTIPLIER, 1.6)",
     .example = "2"},
    {.name = "maxBackoff",
     .type = SCHEMA_DURATION,
     .initial = "2m",
     .min = 1,
     .max = DAY,
     .description = "the longest, before jitter (gRPC: MAX_BACKOFF, 120s)",
     .example = "5s"},
    {.name = "jitter",
     .type = SCHEMA_PERCENT,
     .initial = "20%",
     .description = "it is longer or shorter by up to this share (gRPC: JITTER, 0.2)",
     .example = "0%"},
    {.name = "waitForReady",
     .type = SCHEMA_BOOLEAN,
     .initial = "false",
     .description =
         "attempts wait until there is a connection; false: they end with "
         "'temporarily-unavailable' when it could not be made, and at once until the next try "
         "(gRPC, wait-for-ready.md); retryOn: [connection-refused] means these, too",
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
